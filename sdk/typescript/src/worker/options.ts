import { availableParallelism } from "node:os";
import { isMainThread } from "node:worker_threads";
import { checkedMs, TIMER_MS_MAX } from "../base/durations.js";
import type { Logger } from "../base/log.js";
import { checkOptions, type OptionNames } from "../base/option-checks.js";
import { STEP_RULES, type StepRules } from "../base/step-rules.js";
import { withoutTemporal, type Duration } from "../base/temporal.js";
import { ITEMS_MAX } from "../client/batching.js";
import { Client } from "../client/client.js";
import { UNKNOWN_KIND_DELAY_MS } from "../steps/endings.js";
import type { ExecutionSettings } from "./handler-runner.js";
import type { Middleware } from "./handlers.js";
import { Health } from "./health/state.js";
import type { Plan } from "./loop-protocol.js";
import { newSlotMemory } from "./slots.js";

/** The settings of a worker. */
export interface WorkerOptions extends StepRules {
  /** Supplies the URL, the API key and the certificates. Default: `new Client()`. */
  client?: Client;
  /**
   * How many handlers run at a time, over all queues: 1 to 1,000. Default: 10. With `processes`, it is the number of child
   * processes, and defaults to the number of processor cores.
   */
  concurrency?: number;
  /**
   * Runs each job in a child process, so that a hang or a crash fails only that job. It is the path or file URL of a
   * `HandlerModule`, which each child imports. It does not work on Windows.
   */
  processes?: string | URL;
  /** A child process is replaced after this many jobs. Default: no limit. */
  maxJobsPerProcess?: number;
  /**
   * A child process is replaced if its resident memory is above this after a job. It is a number of bytes, or a text such
   * as `"500MB"` or `"2GiB"`. Default: no limit.
   */
  maxMemoryPerProcess?: number | string;
  /** A child process is replaced if it takes longer to load its module. Default: 600,000. */
  startTimeoutMs?: Duration;
  /**
   * How many more items to lease in advance, so that short handlers do not wait for calls: 0 to 1,000. If the process is
   * killed, each of them loses an attempt. By default, the worker prefetches only items that have two more attempts, and only
   * if its queues have no `rate` or `maxLeased`. A number skips these checks.
   */
  prefetch?: number;
  /** How long handlers may continue after a stop. Default: 25,000. */
  graceMs?: Duration;
  /** A handler that runs longer is cancelled, and its item is retried. A task can set its own limit. Default: none. */
  maxRuntimeMs?: Duration;
  /** How long a cancelled handler has to end. Then it is reported as stuck, or its process is killed. Default: 5,000. */
  cancelGraceMs?: Duration;
  /** Serves `/health/live` and `/health/ready` on this port of all interfaces, or on `"HOST:PORT"`. */
  health?: number | string;
  /**
   * An item whose kind has no handler, or that this code cannot read, is released for so long. It uses no attempt, and so
   * survives a rolling deploy. Default: 30,000.
   */
  unknownKindDelayMs?: Duration;
  /** The outermost comes first. With `processes`, that module must export the middleware. */
  middleware?: readonly Middleware[];
  /** `parent`, the default, continues the producer's trace. `link` starts a new trace that links to it. */
  trace?: "parent" | "link";
  /** False leaves SIGTERM and SIGINT to your program, which then calls `stop`. */
  signals?: boolean;
  /** False leaves the stack trace out of the `error` of a failed item. */
  stackTraces?: boolean;
  /** Default: `console`, which gets only the name, message, stack and causes of an error. Other loggers get the original. */
  logger?: Logger;
}

export const WORKER_OPTIONS: OptionNames<WorkerOptions> = {
  client: true,
  concurrency: true,
  processes: true,
  maxJobsPerProcess: true,
  maxMemoryPerProcess: true,
  startTimeoutMs: true,
  prefetch: true,
  graceMs: true,
  maxRuntimeMs: true,
  cancelGraceMs: true,
  health: true,
  unknownKindDelayMs: true,
  middleware: true,
  trace: true,
  signals: true,
  stackTraces: true,
  logger: true,
  ...STEP_RULES,
};
const QUEUES_MAX = 100;
const PREFETCH_PER_HANDLER = 32;
const CANCEL_GRACE_MS_MAX = 86_400_000;

export function planOf(queues: readonly string[], options: WorkerOptions): Plan {
  checkOptions("the options of a worker", options, WORKER_OPTIONS);
  const { client = new Client(), trace = "parent" } = options;
  const { graceMs = 25_000, cancelGraceMs = 5000, maxRuntimeMs } = withoutTemporal(options);
  const hasProcesses = options.processes !== undefined;
  const { concurrency = hasProcesses ? availableParallelism() : 10 } = options;
  const names = Array.isArray(queues) ? Array.from<unknown>(queues) : [];
  if (names.length === 0 || !names.every((name): name is string => typeof name === "string" && name.trim() !== "")) {
    throw new TypeError("queue must be a name, or an array of names");
  }
  if (names.length > QUEUES_MAX || new Set(names).size < names.length) {
    throw new RangeError(`a worker takes up to ${QUEUES_MAX} queues, each of them once`);
  }
  if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > ITEMS_MAX) {
    throw new RangeError(`concurrency must be a whole number from 1 to ${ITEMS_MAX}, not ${concurrency}`);
  }
  const prefetchesByDefault = options.prefetch === undefined;
  const { prefetch = Math.min(PREFETCH_PER_HANDLER * concurrency, ITEMS_MAX) } = options;
  if (!Number.isInteger(prefetch) || prefetch < 0 || prefetch > ITEMS_MAX) {
    throw new RangeError(`prefetch must be a whole number from 0 to ${ITEMS_MAX}, not ${prefetch}`);
  }
  if (!["parent", "link"].includes(trace)) throw new TypeError(`trace must be 'parent' or 'link', not '${trace}'`);
  if (!client?.settings) throw new TypeError("client must be a Client");
  checkedMs("graceMs", graceMs, 0, TIMER_MS_MAX);
  checkedMs("cancelGraceMs", cancelGraceMs, 0, CANCEL_GRACE_MS_MAX);
  if (maxRuntimeMs !== undefined) checkedMs("maxRuntimeMs", maxRuntimeMs, 1, TIMER_MS_MAX);
  checkedMs("unknownKindDelayMs", options.unknownKindDelayMs ?? 1, 1);
  // An isolated item runs even if handlers that ignore their cancellation have all other slots.
  const slotMemory = newSlotMemory(concurrency + prefetch + 1);
  return {
    settings: client.settings,
    queues: names,
    concurrency,
    prefetch,
    prefetchesByDefault,
    slotMemory,
    healthMemory: new Health().memory,
    graceMs,
    cancelGraceMs,
    hasProcesses,
    isMainThread,
    routes: [],
  };
}

export function executionSettingsOf({ settings }: Plan, options: WorkerOptions): ExecutionSettings {
  const { trace, maxRuntimeMs, unknownKindDelayMs = UNKNOWN_KIND_DELAY_MS, stackTraces } = withoutTemporal(options);
  return { url: settings.urls[0]!, trace, maxRuntimeMs, unknownKindDelayMs, stackTraces: stackTraces !== false };
}
