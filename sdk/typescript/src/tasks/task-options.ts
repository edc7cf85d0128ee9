import { checkedMs, TIMER_MS_MAX } from "../base/durations.js";
import { checkOptions, type OptionNames } from "../base/option-checks.js";
import { returnedError, ReturnedFailure } from "../base/returned-values.js";
import { checkRules } from "../base/step-rules.js";
import { withoutTemporal, type Duration, type WithoutTemporal } from "../base/temporal.js";
import { describe } from "../base/verdicts.js";
import { warnOnce } from "../base/warnings.js";
import type { QueueOptions } from "../client/queues.js";
import type { Limits } from "../steps/retries.js";
import type { StandardSchema } from "../values/type-check.js";

/** The settings of a task. Its schemas see values as JSON delivers them, so a `Date` is a string. */
export interface TaskOptions<P = unknown, R = unknown, PO = P, RO = R> {
  /**
   * Checks the payload in the producer and in the worker. A job that does not fit is rejected, or given back if it has steps.
   * A job is also given back if the schema would drop one of its fields. If extra fields are welcome, use a schema that keeps
   * them, such as `z.looseObject`.
   */
  payload?: StandardSchema<P, PO>;
  /** The arguments that the task no longer has, and that are ignored. `lines.discount` names a nested field. */
  retired?: readonly string[];
  /** Stores the body of a failed HTTP response in `Reject.failure`. */
  failureBody?: boolean;
  /** Checks what the handler returns, and what `Job.result` receives. */
  result?: StandardSchema<R, RO>;
  /** The worker rejects the job after so many attempts. It cannot be above the queue's limit, which is the default. */
  maxAttempts?: number;
  /** Replaces the worker's `maxRuntimeMs`. */
  maxRuntimeMs?: Duration;
  /** Replaces the queue's back-off. The delay doubles with each attempt, and is up to a tenth shorter at random. */
  retryDelayMs?: Duration;
  /** The longest back-off. Default: that in the options of `Tasks`, or an hour. */
  retryDelayMaxMs?: Duration;
  /**
   * Retries only the errors of these classes, or those for which the function returns true. Any other error rejects the
   * job. `RetryLater`, timeouts and crashes are always retried.
   */
  retryOn?: readonly (abstract new (...args: never[]) => unknown)[] | ((error: unknown) => boolean);
  /**
   * The worker declares a schedule that is named after the task. `false` pauses that schedule. If you only remove the
   * option, the schedule keeps running, and the worker logs a warning.
   */
  cron?: string | false;
  /** An interval of a second or more, in place of `cron`. */
  everyMs?: Duration;
  /** The payload of the schedule's jobs. Default: `{}`. */
  scheduledPayload?: P & {};
  /** The time zone of `cron`. Default: UTC. */
  timeZone?: string;
  /** As in `Schedule`. If you omit it, the schedule keeps its value. */
  overlap?: "skip" | "queue" | "allow";
  /** As in `Schedule`. If you omit it, the schedule keeps its value. */
  catchUpMs?: Duration;
  /** As in `Schedule`. If you omit it, the schedule keeps its value. */
  jitterMs?: Duration;
}

const TASK_OPTIONS: OptionNames<TaskOptions> = {
  payload: true,
  retired: true,
  failureBody: true,
  result: true,
  maxAttempts: true,
  maxRuntimeMs: true,
  retryDelayMs: true,
  retryDelayMaxMs: true,
  retryOn: true,
  cron: true,
  everyMs: true,
  scheduledPayload: true,
  timeZone: true,
  overlap: true,
  catchUpMs: true,
  jitterMs: true,
};
/** The defaults of a queue. */
const RETRY_DELAY_MS = 1000;
const RETRY_DELAY_MAX_MS = 3_600_000;

export function checkDefinition(kind: string, options: TaskOptions): void {
  if (typeof kind !== "string" || ["", "*"].includes(kind))
    throw new TypeError("a task needs a kind, such as 'invoice'");
  checkOptions("the options of a task", options, TASK_OPTIONS);
  checkRules(options);
  const { payload, result, maxAttempts = 1 } = options;
  if ([payload, result].some((schema) => schema && typeof schema["~standard"]?.validate !== "function")) {
    throw new TypeError("payload and result must be Standard Schema validators, such as those of Zod or Valibot");
  }
  if (!Number.isInteger(maxAttempts) || maxAttempts < 1) {
    throw new RangeError(`maxAttempts must be a whole number of 1 or more, not ${maxAttempts}`);
  }
  const { maxRuntimeMs = 1, retryDelayMs = 0, retryDelayMaxMs = retryDelayMs, retryOn = [] } = options;
  checkedMs("maxRuntimeMs", maxRuntimeMs, 1, TIMER_MS_MAX);
  checkedMs("retryDelayMaxMs", retryDelayMaxMs, checkedMs("retryDelayMs", retryDelayMs));
  const isValid = Array.isArray(retryOn)
    ? retryOn.every((type: unknown) => typeof type === "function" && type.prototype)
    : typeof retryOn === "function" && retryOn !== (Error as unknown) && !(retryOn.prototype instanceof Error);
  if (!isValid) {
    throw new TypeError(
      "retryOn must be an array of classes, such as [TimeoutError], or a function that tests an error",
    );
  }
  checkSchedule(options);
}

function checkSchedule({ cron, everyMs, scheduledPayload, overlap, catchUpMs, jitterMs }: TaskOptions): void {
  if (everyMs !== undefined) checkedMs("everyMs", everyMs, 1000);
  if (everyMs !== undefined && cron !== undefined) throw new TypeError("give a task either cron or everyMs, not both");
  if (catchUpMs !== undefined) checkedMs("catchUpMs", catchUpMs, 1000);
  if (jitterMs !== undefined) checkedMs("jitterMs", jitterMs);
  if (![undefined, "skip", "queue", "allow"].includes(overlap)) {
    throw new TypeError(`overlap must be 'skip', 'queue' or 'allow', not '${overlap}'`);
  }
  if (cron !== undefined || everyMs !== undefined) return;
  for (const [name, value] of Object.entries({ scheduledPayload, overlap, catchUpMs, jitterMs })) {
    if (value !== undefined) throw new TypeError(`${name} belongs to a schedule; also give cron or everyMs`);
  }
}

export function isPeriodic({ cron = false, everyMs }: TaskOptions): boolean {
  return cron !== false || everyMs !== undefined;
}

export function taskLimits(options: TaskOptions, queue: WithoutTemporal<QueueOptions>): Limits {
  const { maxAttempts, maxRuntimeMs, retryDelayMs, retryDelayMaxMs } = withoutTemporal(options);
  if (retryDelayMs === undefined && retryDelayMaxMs === undefined) return { maxAttempts, maxRuntimeMs };
  const firstMs = retryDelayMs ?? queue.retryDelayMs ?? RETRY_DELAY_MS;
  const longestMs = retryDelayMaxMs ?? Math.max(firstMs, queue.retryDelayMaxMs ?? RETRY_DELAY_MAX_MS);
  return { maxAttempts, maxRuntimeMs, backOff: { firstMs, longestMs } };
}

/** Never throws, because a mistake in `retryOn` must neither end the worker nor dead-letter the job. */
export function isRetried({ retryOn }: TaskOptions, thrown: unknown): boolean {
  try {
    if (thrown instanceof ReturnedFailure) {
      const error = returnedError(thrown);
      return !error || isRetried({ retryOn }, error);
    }
    if (typeof retryOn === "function") return Boolean(retryOn(thrown));
    return retryOn?.some((type) => thrown instanceof type) ?? true;
  } catch (error) {
    warnOnce(`retryOn has thrown, so the job is retried: ${describe(error)}`);
    return true;
  }
}
