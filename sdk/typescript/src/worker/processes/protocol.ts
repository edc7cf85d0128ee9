// The messages between a worker and its child processes. They travel as JSON.
import { QueratorError } from "../../base/errors.js";
import type { StepRules } from "../../base/step-rules.js";
import { describe, isError } from "../../base/verdicts.js";
import { Cancelled, type CancelReason } from "../../steps/item.js";
import type { RouteInfo } from "../../steps/retries.js";
import type { Ending, ExecutionSettings } from "../handler-runner.js";
import type { Start } from "../loop-protocol.js";

/** The file descriptor of the socket between the worker and a child's watchdog. */
export const WATCHDOG_FD = 4;
/** A global with this key exists in a child process. */
export const IS_CHILD = Symbol.for("querator.child");
const CAUSES_MAX = 5;

export interface ChildSettings extends ExecutionSettings, Omit<StepRules, "inTransaction"> {
  /** The URL of the module that exports the handlers. */
  module: string;
  queues: string[];
  /** The handlers that the worker was given. If there are none, the child uses all that the module exports. */
  routes: RouteInfo[];
  /** How much middleware the worker was given. */
  middlewareCount: number;
  /** Whether the worker was given `inTransaction`. */
  checksTransactions: boolean;
  maxJobs?: number;
  maxMemoryBytes?: number;
  startTimeoutMs: number;
}

export type ToChild =
  | { type: "load"; settings: ChildSettings }
  | Start
  | { type: "interrupt"; reason: CancelReason; cancelMessage?: string }
  | { type: "answer"; id: number; value?: unknown; error?: PackedError }
  | { type: "exit" };

export type FromChild =
  | { type: "ready"; routes: RouteInfo[] }
  | { type: "started"; key: number; maxRuntimeMs?: number }
  | { type: "progress"; key: number; text: string }
  | { type: "call"; id: number; key: number; name: string; fields: Readonly<Record<string, unknown>> }
  | { type: "warn"; message: string; values: Record<string, unknown>; error?: PackedError }
  /** `ending.failure.thrown` is packed. `spent` says which of its limits the process has reached. */
  | { type: "ended"; ending: Ending; spent?: string }
  /** The process has started a program, or has seen its end. */
  | { type: "program"; pid: number; running: boolean }
  | { type: "exiting"; error: PackedError };

/** Tells a child's messages from those that the user's code sends, such as `process.send("ready")`. */
export interface Envelope {
  querator?: FromChild;
}

/** A thrown value that is not an error travels as its description. */
export type PackedError = string | { fields: Record<string, unknown>; cause?: PackedError };

/** Keeps an error's name, message, stack, causes and simple properties. Never throws. */
export function packError(thrown: unknown, depth = 0): PackedError {
  try {
    if (!isError(thrown)) return describe(thrown);
    const { name, message, stack, cause } = thrown;
    const isSimple = ([, value]: [string, unknown]) => ["string", "number", "boolean"].includes(typeof value);
    const fields: Record<string, unknown> = Object.fromEntries(
      Object.entries({ ...thrown, name, message, stack }).filter(isSimple),
    );
    if (thrown instanceof QueratorError) fields.details = thrown.details;
    return { fields, cause: cause === undefined || depth >= CAUSES_MAX ? undefined : packError(cause, depth + 1) };
  } catch {
    return describe(thrown); // A getter or a proxy has thrown.
  }
}

/** The errors of a job's calls get their classes back, because steps test for them. */
export function unpackError(packed: PackedError): Error | string {
  if (typeof packed === "string") return packed;
  const { fields, cause } = packed;
  const error = new Error("", cause === undefined ? {} : { cause: unpackError(cause) });
  if (fields.name === "QueratorError") Object.setPrototypeOf(error, QueratorError.prototype);
  if (fields.name === "Cancelled") Object.setPrototypeOf(error, Cancelled.prototype);
  return Object.assign(error, fields);
}
