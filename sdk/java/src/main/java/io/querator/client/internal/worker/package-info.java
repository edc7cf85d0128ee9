/// Leases items, runs their handlers, extends the leases, and reports the outcomes. Start with
/// `WorkLoop`, whose thread owns all state of a worker. This package is not part of the API.
///
/// # Classes
///
/// - The event loop and its settings: `WorkerSettings`, `WorkLoop`, `Mailbox`, `Pauses`
/// - Leases items: `Polls`, `Source`, `Prefetch`, `PrefetchRule`
/// - Extends leases (heartbeats), and detects lost ones: `LeaseHeartbeat`
/// - The items that the worker has leased, and their order within a group: `Held`, `Holder`,
///   `HeldItems`, `Followers`, `Group`, `Partition`
/// - Keeps leased items from starting after a handler has held their queue: `Holds`
/// - Finds an item's handler: `AttemptLimit`, `Handlers`
/// - Runs handlers: `RunningHandlers`, `Exclusive`, `OnDemandExecutor`
/// - Cancels handlers: `CancelChecks`, `Interrupts`, `StuckHandlers`
/// - Reports outcomes to the node, many in one call: `Settlements`, `Delivery`, `Batch`, `Release`,
///   `Receipts`
/// - Batch handlers, and their calls: `BatchRoute`, `BatchCalls`, `BatchCall`, `BatchLog`
/// - Fills, runs and reports the batches of a batch worker: `BatchLoop`, `LeasedBatch`,
///   `BatchFilling`, `BatchRecovery`, `RunningBatches`, `BatchOutcomes`
/// - Health, statistics and the log of failed jobs: `HealthProbes`, `Tally`, `LastFailures`
/// - Stops on SIGTERM and SIGINT: `Signals`
@NullMarked
package io.querator.client.internal.worker;

import org.jspecify.annotations.NullMarked;
