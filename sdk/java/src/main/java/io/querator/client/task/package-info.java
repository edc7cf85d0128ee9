/// Typed tasks and job handles, as a thin layer over the package `work`.
///
/// Start with [Task][io.querator.client.task.Task]. This package owns no state of a worker.
///
/// # Tasks
///
/// - Defines tasks and enqueues their jobs: `Tasks`, `TaskQueue`, `Task`, `ObjectTask`
/// - A task's retries and schedule: `Retries`, `Timing`, `Overlap`
/// - The handle of a job: `Job`, `JobPhase`, `JobState`
/// - Builds a worker: `TaskWorkerBuilder`
/// - Declares queues, failure handlers and schedules when a worker starts: `Declarations`,
///   `Registration`, `ChangeLog`
@NullMarked
package io.querator.client.task;

import org.jspecify.annotations.NullMarked;
