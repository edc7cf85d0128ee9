import type { QueueLeaseItem } from "./messages.js";
import { describe } from "./verdicts.js";

export type Level = "warn" | "error";
export type Log = (level: Level, message: string, values: Record<string, unknown>) => void;

/** Gets a worker's records. `values` has `queue`, `id`, `attempt`, `kind` and `error` where they apply. */
export interface Logger {
  warn(message: string, values: Record<string, unknown>): void;
  /**
   * Gets what a person must act on, such as a job's last failure or a stuck handler. `values.error` is what the handler
   * threw, or otherwise a text. Default: `warn`.
   */
  error?(message: string, values: Record<string, unknown>): void;
}

/** The values that identify a job in a record. */
export function aboutJob({ queue, item }: { queue: string; item: QueueLeaseItem }): Record<string, unknown> {
  return { queue, id: item.origin ?? item.id, attempt: item.attempts ?? 1, ...(item.kind && { kind: item.kind }) };
}

export function logTo(logger: Logger, queues: readonly string[]): Log {
  return (level, text, more) => {
    const message = `querator: ${text}`;
    const values: Record<string, unknown> = { queue: queues.join(", "), ...more };
    const { error, ...others } = values;
    try {
      if (level === "warn" || !logger.error) logger.warn(message, values);
      // Error trackers that watch the console only find an exception that is an argument of its own.
      else if (logger === console && error instanceof Error) console.error(message, others, error);
      else logger.error(message, values);
    } catch (failure) {
      // A logger can fail on an error that it cannot print. That must not end the worker.
      console[level](message, { ...others, error: describe(error), loggerFailure: describe(failure) });
    }
  };
}
