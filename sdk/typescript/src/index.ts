/// <reference lib="esnext.disposable" preserve="true" />
// In the order of the reference.
export { Tasks } from "./tasks/tasks.js";
export type { Task, TaskHandler, JobOptions } from "./tasks/task.js";
export type { TaskOptions } from "./tasks/task-options.js";
export type { Failed, FailedWithSignals, FailureOptions } from "./tasks/failed-job.js";
export { TaskWorker } from "./tasks/task-worker.js";
export type { Job } from "./client/job.js";
export type { StandardSchema } from "./values/type-check.js";
export { Client, type ProduceOptions } from "./client/client.js";
export type { ClientOptions, TlsOptions } from "./transport/settings.js";
export { Worker } from "./worker/worker.js";
export type { WorkerOptions } from "./worker/options.js";
export { BatchWorker } from "./worker/batches/batch-worker.js";
export type { BatchWorkerOptions } from "./worker/batches/batch-options.js";
export type { BatchHandler, BatchItem } from "./worker/batches/batch-handlers.js";
export type { StepRules } from "./base/step-rules.js";
export type { Logger } from "./base/log.js";
export type { HandlerModule } from "./worker/processes/handler-module.js";
export { inChildProcess } from "./worker/processes/tree.js";
export { type Attribute } from "./values/attributes.js";
export type { Item, JobItem } from "./steps/item.js";
export type { ItemOptions, NewItem, Produced } from "./client/items.js";
export { Cancelled, type CancelReason } from "./steps/item.js";
export type { Steps, StepOptions } from "./steps/step-methods.js";
export type { ValueOptions } from "./values/declared-types.js";
export type { LoopOptions, WaitOptions } from "./steps/step-methods.js";
export type { GatherOptions } from "./base/outputs.js";
export type { Stored, TypedItem } from "./steps/step-methods.js";
export type { Checkpoint } from "./client/stored-checkpoints.js";
export { Again, TimedOut, Waiting } from "./steps/step-methods.js";
export { newAlias, type JobRef, type JobStatus, type CancelOptions, type CancelResult } from "./client/jobs.js";
export type { JobPhase, SignalResult, RescheduleResult, OpenParts, OpenPart } from "./client/jobs.js";
export { outboxRow, type OutboxRow } from "./client/outbox.js";
export {
  GiveBack,
  Reject,
  RetryLater,
  type StepFailure,
  type StepRejection,
  type Counts,
  type Verdict,
} from "./base/verdicts.js";
export { retryAfterMs } from "./base/retry-after.js";
export {
  withBytes,
  withSchema,
  type Handler,
  type Handlers,
  type JobHandler,
  type JobHandlers,
  type Middleware,
  type Route,
  type Schema,
} from "./worker/handlers.js";
export { Done, Split, type NextItem } from "./base/outputs.js";
export type { Part, Parts } from "./base/parts.js";
export { Dead, JobCancelled, Gone, type ResultOptions } from "./client/results.js";
export type { Subscription, SubscriptionState } from "./client/subscriptions.js";
export type { PutResult } from "./client/queue-declaration.js";
export type { QueueOptions, QueueStats } from "./client/queues.js";
export type { Redrive, RedriveOptions, RedrivePreview } from "./client/redrives.js";
export type { Flow, FlowLimits, Tenant } from "./client/flow-control.js";
export type { Schedule, ScheduleRun, ScheduleState } from "./client/schedules.js";
export { tenantSecret, type Push } from "./client/push.js";
export type { Duration, Time, WithoutTemporal } from "./base/temporal.js";
export { QueratorError, type Outcome } from "./base/errors.js";
