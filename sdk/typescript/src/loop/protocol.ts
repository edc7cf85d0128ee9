// The messages between the main thread, which runs the handlers, and the thread of the work loop.
import type { CancelReason } from "../items.js";
import type { QueueLeaseItem } from "../messages.js";
import type { Output } from "../outputs.js";
import type { Settings } from "../settings.js";
import type { Carrier } from "../trace-context.js";
import type { Counts, Verdict } from "../verdicts.js";

export interface Plan {
  settings: Settings;
  queues: string[];
  concurrency: number;
  prefetch: number;
  /** See `Slots`. */
  slotMemory: SharedArrayBuffer;
  graceMs: number;
  maxRuntimeMs?: number;
}

export interface Result {
  verdict: Verdict;
  traceparent?: string;
  output?: Output;
}

/** An error loses its class and its fields on the way to another thread. */
export interface Failure {
  message: string;
  code?: number;
  details?: Record<string, string>;
}

export type Warn = (message: string, values: Record<string, unknown>) => void;

/** A `key` identifies one delivery. An id does not, because a released item comes back with the same id. */
export type Command =
  | { type: "handling"; key: number }
  | { type: "progress"; key: number; text: string }
  | { type: "handled"; key: number; result: Result }
  | { type: "stop"; graceMs: number };

export interface Start {
  type: "start";
  key: number;
  queue: string;
  partition: number;
  item: QueueLeaseItem;
}

export type Report =
  | { type: "began" }
  | { type: "received"; queue: string; headers: Carrier[]; waitedMs: number }
  | Start
  | { type: "cancel"; key: number; reason: CancelReason; message?: string }
  | { type: "settled"; key?: number; fate: keyof Counts }
  | { type: "warn"; message: string; values: Record<string, unknown> }
  | { type: "ended"; failure?: Failure };
