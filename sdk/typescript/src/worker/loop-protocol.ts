// The messages between the main thread, which runs the handlers, and the thread of the work loop.
import type { Level } from "../base/log.js";
import type { FailureHandler, QueueLeaseItem } from "../base/messages.js";
import type { Output } from "../base/outputs.js";
import type { Operation } from "../base/telemetry.js";
import type { Counts, Verdict } from "../base/verdicts.js";
import type { CancelReason } from "../steps/item.js";
import type { RouteInfo } from "../steps/retries.js";
import type { Settings } from "../transport/settings.js";
import type { CallResult } from "./batches/batch-calls.js";
import type { Delivered } from "./batches/batch-runner.js";

export interface Plan {
  settings: Settings;
  queues: string[];
  concurrency: number;
  prefetch: number;
  /** The user has not asked for prefetching, so it applies only where the limits of the queues allow it. */
  prefetchesByDefault: boolean;
  /** Set for a batch worker. */
  batches?: { size: number; waitMs: number };
  /** See `Slots`. */
  slotMemory: SharedArrayBuffer;
  /** See `Health`. */
  healthMemory: SharedArrayBuffer;
  graceMs: number;
  cancelGraceMs: number;
  hasProcesses: boolean;
  /** False if the program runs the worker on a thread of its own. */
  isMainThread: boolean;
  routes: RouteInfo[];
  /** They are registered again if their queue is deleted and comes back. */
  failureHandlers?: { queue: string; entry: FailureHandler }[];
}

/** What the work loop's thread is started with. */
export interface ThreadData {
  plan: Plan;
  /** See `defaultCas`. */
  cas: string[] | undefined;
}

export interface Result {
  verdict: Verdict;
  traceparent?: string;
  output?: Output;
  /** Where the handler was when its process was killed. */
  stack?: string;
}

/** The last failure of a job. It is not `certain` if the queue's attempt limit is unknown. */
export interface Death {
  certain: boolean;
  /** The queue has `strict_order`, so the job stays at the head of its group. */
  blocksGroup?: boolean;
  values: Record<string, unknown>;
}

/** An error loses its class and its fields on the way to another thread. */
export interface Failure {
  message: string;
  code?: number;
  details?: Record<string, string>;
}

/** A `key` identifies one delivery. Previous release: its nodes deliver a released item under the same id. */
export type DeliveryCommand =
  | { type: "handling"; key: number; maxRuntimeMs: number }
  | { type: "progress"; key: number; text: string }
  | { type: "handled"; key: number; result: Result };

/** A `key` identifies one call of a batch handler, and an index one item of its batch. */
export type BatchCommand =
  | { type: "calling"; key: number; maxRuntimeMs: number }
  | { type: "item-progress"; key: number; index: number; text: string }
  | { type: "called"; key: number; result: CallResult; traceparent?: string };

export type BatchReport =
  /** Only the first call of a batch carries its items. `startBy` is as in `Start`, for the lease that ends first. */
  | { type: "call"; key: number; indexes: number[]; startBy: number; batch?: Delivered }
  /** Without an index, it applies to all items of the call. */
  | { type: "cancel-call"; key: number; reason: CancelReason; index?: number }
  /** Items that never had a call have no slot. */
  | { type: "batch-settled"; slot?: number; counts: Counts; deaths: [index: number, Death][] };

export type Command =
  | DeliveryCommand
  | BatchCommand
  | { type: "pong" }
  /** `missing` child processes cannot take jobs. */
  | { type: "capacity"; missing: number }
  | { type: "stop"; graceMs: number };

export interface Start {
  type: "start";
  key: number;
  queue: string;
  partition: number;
  item: QueueLeaseItem;
  /** When the lease ends unless it is extended, by `performance.now()`. The report of a lost lease can come too late. */
  startBy: number;
}

export type Report =
  | { type: "began" }
  | { type: "ping" }
  /** An operation that has just ended. OpenTelemetry is set up on the main thread only. */
  | { type: "span"; operation: Operation }
  | BatchReport
  | Start
  | { type: "cancel"; key: number; reason: CancelReason; message?: string }
  | { type: "settled"; key?: number; fate: keyof Counts; death?: Death }
  | { type: Level; message: string; values: Record<string, unknown> }
  | { type: "ended"; failure?: Failure };
