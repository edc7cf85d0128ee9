import { setMaxListeners } from "node:events";
import { currentJob } from "../base/current-job.js";
import { checkedMs, durationText } from "../base/durations.js";
import type { QueueItem } from "../base/messages.js";
import { checkOptions } from "../base/option-checks.js";
import { readValue } from "../base/parts.js";
import type { Duration } from "../base/temporal.js";
import { mayStayUnhandled } from "../base/unhandled-rejections.js";

const WAIT_MS_MIN = 50;
const WAIT_MS_MAX = 20_000;

/** How to wait for a result. */
export interface ResultOptions {
  /** Default: no limit. */
  timeoutMs?: Duration;
  /** Gets each new text that the handler reports. */
  onProgress?: (progress: string) => void;
}

/** The item has died, so it has no result. */
export class Dead extends Error {
  override name = "Dead";

  /** `reason` is `attempts`, `expired`, `rejected` or `cancelled`, and `error` is the error of the last attempt. */
  constructor(
    readonly reason: string,
    readonly error: string,
  ) {
    super(`the item is dead (${reason})${error && `: ${error}`}`);
  }
}

/** The job was cancelled. `error` is the reason that was given. */
export class JobCancelled extends Dead {
  override name = "JobCancelled";

  constructor(error: string) {
    super("cancelled", error);
    this.message = `the job was cancelled${error && `: ${error}`}`;
  }
}

/** The item never existed, was removed, or ended more than the queue's `keepMs` ago. */
export class Gone extends Error {
  override name = "Gone";
}

/** `mayArrive` is for an alias, whose job may still be in the outbox. */
export async function waitForResult(
  wait: (fields: Record<string, unknown>) => Promise<QueueItem>,
  options: ResultOptions,
  mayArrive: boolean,
): Promise<unknown> {
  checkOptions("the options of result", options, { timeoutMs: true, onProgress: true });
  const { timeoutMs, onProgress } = options;
  const deadline = timeoutMs === undefined ? Infinity : performance.now() + checkedMs("timeoutMs", timeoutMs);
  const signal = currentJob()?.awaitsResult();
  let seen: string | undefined;
  let progress = "";
  for (;;) {
    const waitMs = Math.min(deadline - performance.now(), WAIT_MS_MAX);
    // The first call for progress returns at once, with the token for the next.
    const waits = waitMs > WAIT_MS_MIN && (seen !== undefined || !onProgress);
    const fields = { request_timeout: waits ? durationText("timeoutMs", waitMs) : undefined, seen };
    const answer = await (signal ? unlessAborted(signal, () => wait(fields)) : wait(fields));
    const { state, item = {} } = answer;
    if (state === "completed") return readValue(item.result);
    if (state === "dead" && item.dead_reason === "cancelled") throw new JobCancelled(item.error ?? "");
    if (state === "dead") throw new Dead(item.dead_reason ?? "", item.error ?? "");
    if (state === "gone" && !(mayArrive && waitMs > WAIT_MS_MIN))
      throw new Gone("the queue has no such item, or no longer keeps it");
    // Without any token, the next call would not return for the progress of a job that has yet to arrive.
    if (onProgress) seen = answer.seen ?? state;
    if (item.progress && item.progress !== progress) onProgress?.((progress = item.progress));
    if (waitMs <= WAIT_MS_MIN) throw new DOMException(`the item is still ${state}`, "TimeoutError");
  }
}

async function unlessAborted<A>(signal: AbortSignal, call: () => Promise<A>): Promise<A> {
  signal.throwIfAborted();
  // A handler may wait for many jobs at once.
  setMaxListeners(Infinity, signal);
  return new Promise((resolve, reject) => {
    const abort = () => reject(mayStayUnhandled(signal.reason as Error));
    signal.addEventListener("abort", abort);
    call()
      .finally(() => signal.removeEventListener("abort", abort))
      .then(resolve, reject);
  });
}
