// In the order of the reference.
export { Client, type ProduceOptions } from "./client.js";
export type { ClientOptions, TlsOptions } from "./settings.js";
export { Worker, type WorkerOptions } from "./worker.js";
export { type Attribute } from "./attributes.js";
export { type Item, type ItemOptions, type NewItem, type Produced, Cancelled, type CancelReason } from "./items.js";
export { outboxRow, type OutboxRow } from "./outbox.js";
export { GiveBack, Reject, RetryLater, type Counts, type Verdict } from "./verdicts.js";
export {
  withBytes,
  withSchema,
  type Handler,
  type Handlers,
  type Middleware,
  type Route,
  type Schema,
} from "./handlers.js";
export { Done, Split, type NextItem } from "./outputs.js";
export type { Part, Parts } from "./parts.js";
export { Dead, Gone, type ResultOptions } from "./results.js";
export type { Subscription, SubscriptionState } from "./subscriptions.js";
export type { PutResult } from "./declaring.js";
export type { QueueOptions, QueueStats } from "./queues.js";
export type { Redrive, RedriveOptions, RedrivePreview } from "./redrives.js";
export type { Flow, FlowLimits, Tenant } from "./flow.js";
export type { Schedule, ScheduleRun, ScheduleState } from "./schedules.js";
export { tenantSecret, type Push } from "./push.js";
export { QueratorError, type Outcome } from "./errors.js";
