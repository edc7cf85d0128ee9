/// The durable steps, waits, joins and loops of a job. Start with `Attempt`. This package is not
/// part of the API.
///
/// # Classes
///
/// - The state of one attempt: `Attempt`, `Workflow`
/// - Runs a step, or replays it from its checkpoint: `Steps`
/// - One call of a step: `Step`, `RunningStep`
/// - Reads, names and writes checkpoints: `Records`, `Scope`, `JobStore`, `RemoteJobStore`,
///   `StepBatcher`
/// - Notices a step inside a transaction: `SpringTransactions`
/// - The values of steps: `StoredValues`
/// - The errors and retries of steps: `StepErrors`, `FailedSteps`, `QueueTimes`
/// - Reads the checkpoints `querator:failed:N:STEP`: `FailedRecords`, `FailedRecord`
/// - Pauses, and waits for signals: `Waits`, `AcceptedSignals`
/// - Joins: `Gathers`
/// - Loops: `Loops`
/// - The steps of earlier attempts, and those that this attempt has not reached: `Trail`,
///   `UnreachedSteps`
/// - Steps in futures and on other threads: `StepFutures`, `StraySteps`, `UnreadRejections`
/// - Gives back a job that this worker cannot read: `Unreadable`
@NullMarked
package io.querator.client.internal.steps;

import org.jspecify.annotations.NullMarked;
