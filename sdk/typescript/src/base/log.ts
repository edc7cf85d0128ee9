import { withoutCredentials } from "./credentials.js";
import type { QueueLeaseItem } from "./messages.js";
import { attempt, describe, isError, nestedIn } from "./verdicts.js";

const NESTED_MAX = 10;

export type Level = "info" | "warn" | "error";
export type Log = (level: Level, message: string, values: Record<string, unknown>) => void;
export type Warn = (message: string, values: Record<string, unknown>) => void;

/** Gets a worker's records. `values` has `queue`, `id`, `attempt`, `kind` and `error` where they apply. */
export interface Logger {
  warn(message: string, values: Record<string, unknown>): void;
  /**
   * Gets what a person must act on, such as a job's last failure or a stuck handler. `values.error` is what the handler
   * threw, or otherwise a text. Default: `warn`.
   */
  error?(message: string, values: Record<string, unknown>): void;
  /** Gets routine events, such as the planned replacement of a child process. Default: `warn`. */
  info?(message: string, values: Record<string, unknown>): void;
}

/** The values that identify a job in a record. */
export function aboutJob({ queue, item }: { queue: string; item: QueueLeaseItem }): Record<string, unknown> {
  return { queue, id: item.origin ?? item.id, attempt: item.attempts ?? 1, ...(item.kind && { kind: item.kind }) };
}

export function logTo(logger: Logger, queues: readonly string[]): Log {
  return (given, text, more) => {
    // `console.info` would write to standard output, which belongs to the program.
    const level = given === "info" && logger === console ? "warn" : given;
    const message = `querator: ${text}`;
    const values: Record<string, unknown> = { queue: queues.join(", "), ...more };
    if (logger === console && "error" in values) values.error = printable(values.error);
    const { error, ...others } = values;
    try {
      if (level === "warn" || !logger[level]) logger.warn(message, values);
      // Error trackers that watch the console only find an exception that is an argument of its own.
      else if (logger === console && error instanceof Error) console.error(message, others, error);
      else logger[level](message, values);
    } catch (failure) {
      // A logger can fail on an error that it cannot print. That must not end the worker.
      console[level](message, {
        ...others,
        error: describe(error),
        loggerFailure: describe(failure),
      });
    }
  };
}

/**
 * Copies only the name, message, stack and causes of an error. The console prints all other properties too, and those of
 * HTTP and database clients hold credentials and the parameters of queries.
 */
function printable(thrown: unknown, seen = new Set<unknown>()): unknown {
  if (typeof thrown === "string") return withoutCredentials(thrown);
  if (Object(thrown) !== thrown) return thrown;
  seen.add(thrown);
  const copy = attempt(() => {
    if (!isError(thrown)) return undefined;
    const isNew = (each: unknown) => each !== undefined && !seen.has(each) && seen.size < NESTED_MAX;
    const causes = nestedIn(thrown).flatMap((each) => (isNew(each) ? [printable(each, seen)] : []));
    const { name, stack } = thrown;
    const message = withoutCredentials(String(thrown.message));
    const error =
      causes.length > 1
        ? new AggregateError(causes, message)
        : new Error(message, causes.length === 1 ? { cause: causes[0] } : {});
    error.stack = stack && withoutCredentials(stack);
    return Object.defineProperty(error, "name", { value: name, writable: true, configurable: true });
  });
  return copy ?? describe(thrown);
}
