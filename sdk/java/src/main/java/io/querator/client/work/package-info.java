/// The high-level API for producing and processing items.
///
/// Users start with [Worker][io.querator.client.work.Worker] and
/// [Producer][io.querator.client.work.Producer], whose threads end when they are closed.
/// Maintainers start with `WorkLoop`, whose thread owns all state of a worker. This package may use
/// the client and OpenTelemetry's API, and only the classes named `Json…` may use Jackson.
///
/// The headings below are the folders of the Python and TypeScript SDKs. Here the classes share one
/// package, so that most of them can be package-private.
///
/// # Base
///
/// Errors, logging, durations, and the outcomes that a handler can return or throw.
///
/// - What a handler throws to choose an outcome: `Verdict`, `GiveBack`, `Reject`, `RetryLater`
/// - The outcome of an attempt, with its result, follow-ups or parts: `Ending`, `Outputs`, `Parts`,
///   `SplitOptions`
/// - Failures and unfinished work that a handler has returned or dropped: `ReturnedValues`,
///   `DroppedWork`
/// - The texts of errors, and plain data about them: `Throwables`, `MaskedErrors`, `ErrorFacts`,
///   `StepFailure`
/// - The options for storing values and errors: `TaskRules`
/// - Logs, spans and metrics: `Log`, `Telemetry`, `TraceHeaders`
/// - Times and ranges: `Timestamps`, `Ranges`, `RetryAfter`
///
/// # Transport
///
/// Sends API calls to the nodes. HTTP, TLS, retries and routing are in [io.querator.client].
///
/// - The calls of a worker: `QueueCalls`, `Queues`
/// - How to react to a failed call: `Failures`
///
/// # Values
///
/// Converts payloads, results and other values to and from JSON, and checks them.
///
/// - Checks that a payload or another value will arrive as it was sent: `ValueChange`,
///   `ValueComparison`, `PlainRecords`
/// - Decodes a payload that has arrived, and checks it against the handler's type: `Payloads`,
///   `Codec`
/// - Checks that a class can hold a payload: `JsonTypes`
/// - Finds unknown and missing fields: `JsonFields`, `Retired`
/// - Reads and writes JSON: `Json`, `JsonValues`, `JsonFlags`, `JsonShapes`, `JsonSeries`
/// - The handles of jobs inside stored values: `JobHandle`, `StoredHandles`
///
/// # Client
///
/// Produces items, builds the rows of the outbox, and waits for results.
///
/// - Producing: `Producer`, `NewItem`, `Produced`
/// - Batches the items of many callers: `GatheringProducer`, `LongLists`, `SendBuffer`,
///   `PendingSend`, `ProduceCalls`
/// - The limits that a node would apply to a produce: `ProduceChecks`
/// - The outbox: `OutboxRow`, `OutboxOptions`
/// - Waits for the result of a job: `Results`
///
/// # Steps
///
/// The item that a handler receives, and its durable steps, waits, joins and loops.
///
/// - The item, and the state of one attempt: `Item`, `Attempt`, `Workflow`
/// - Runs a step, or replays it from its checkpoint: `Steps`
/// - One call of a step: `Step`, `StepOptions`, `RunningStep`
/// - Reads, names and writes checkpoints: `Records`, `Scope`, `JobStore`, `RemoteJobStore`,
///   `StepBatcher`
/// - Notices a step inside a transaction: `SpringTransactions`
/// - The values of steps: `StoredValues`
/// - The errors and retries of steps: `StepErrors`, `FailedSteps`, `QueueTimes`
/// - Reads the checkpoints `querator:failed:N:STEP`: `FailedRecords`, `FailedRecord`
/// - Pauses, and waits for signals: `Waits`, `AcceptedSignals`
/// - Joins: `Gathers`
/// - Loops: `Loop`, `Loops`
/// - The steps of earlier attempts, and those that this attempt has not reached: `Trail`,
///   `UnreachedSteps`
/// - Steps in futures and on other threads: `StepFutures`, `StraySteps`, `UnreadRejections`
/// - Gives back a job that this worker cannot read: `Unreadable`
///
/// # Worker
///
/// Leases items, runs their handlers, extends the leases, and reports the outcomes.
///
/// - The worker and its event loop: `Worker`, `WorkerSettings`, `WorkLoop`, `Mailbox`, `Pauses`
/// - Leases items: `Polls`, `Source`, `Prefetch`, `PrefetchRule`
/// - Extends leases (heartbeats), and detects lost ones: `Extensions`
/// - The items that the worker has leased, and their order within a group: `Held`, `Holder`,
///   `HeldItems`, `Followers`, `Group`, `Partition`
/// - Keeps leased items from starting after a handler has held their queue: `Holds`
/// - Finds an item's handler: `Handler`, `AttemptLimit`, `Handlers`, `Middleware`
/// - Runs handlers: `RunningHandlers`, `Exclusive`, `OnDemandExecutor`
/// - Cancels handlers: `CancelChecks`, `Cancellation`, `Interrupts`, `StuckHandlers`
/// - Reports outcomes to the node, many in one call: `Settlements`, `Delivery`, `Batch`, `Release`,
///   `Receipts`
/// - Batch handlers, and their calls: `BatchHandler`, `BatchRoute`, `BatchCalls`, `BatchCall`,
///   `BatchLog`
/// - Fills, runs and reports the batches of a batch worker: `BatchLoop`, `LeasedBatch`,
///   `BatchFilling`, `BatchRecovery`, `RunningBatches`, `BatchOutcomes`
/// - Health, statistics and the log of failed jobs: `HealthProbes`, `WorkerHealth`, `Summary`,
///   `Tally`, `LastFailures`
/// - Stops on SIGTERM and SIGINT: `Signals`
///
/// # Tasks
///
/// What the typed tasks of [io.querator.client.task] need from this package.
///
/// - Failure handlers: `Failed`, `FailedParts`
/// - Sets up a worker for tasks: `TaskWiring`, `PendingDeclarations`
///
/// # Testing
///
/// The fakes and the simulation, with which users test their code without a node.
///
/// - The fakes that users create: `FakeNode`, `FakeQueue`
/// - Their calls and their state: `FakeCalls`, `FakeQueueState`, `FakeItems`, `FakeJob`,
///   `FakeJobs`, `FakeCheckpoints`, `FakeFailureHandlers`, `FakeBatches`, `GivenPayload`
/// - Checks in a test that a handler is deterministic: `StraightRun`, `Replay`, `Probe`
/// - A real node in a process of its own: `LocalNode`
@NullMarked
package io.querator.client.work;

import org.jspecify.annotations.NullMarked;
