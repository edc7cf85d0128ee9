import { atMost } from "../base/durations.js";
import type { QueueLeaseItem } from "../base/messages.js";
import type { Plan } from "./loop-protocol.js";

const PERIOD_MS = 200;
/** With fewer items in a period, calls are not the bottleneck. */
const HANDLED_MIN = 20;
/** A worker has few processes, and each would be idle during a call. */
const HANDLED_IN_PROCESSES_MIN = 3;
const WAIT_MS_MAX = 1000;
const GATHER_MS_MAX = PERIOD_MS / 2;
const SUSPENSION_MS = 60_000;

/**
 * Limits how many handlers run at a time, and decides how many items may be leased beyond those. That is as many as the
 * worker has recently handled in one period. If `prefetch` is 0, no item ever waits here.
 */
export class Prefetch {
  readonly #waiting: { until: number; resolve: (mayRun: boolean) => void }[] = [];
  #timer?: NodeJS.Timeout;
  /** Resolves when no more than `level` items wait. */
  #low?: { level: number; promise: Promise<void>; resolve: () => void };
  #running = 0;
  #suspendedUntil = 0;
  #period = 0;
  #handledNow = 0;
  #handledBefore = 0;
  /** An item in a later attempt must not wait here. */
  #attemptMax: number;

  /** `readAttemptMax` is called only while the worker is busy. Without it, any item may be prefetched. */
  constructor(
    private readonly plan: Pick<Plan, "concurrency" | "prefetch" | "hasProcesses">,
    private readonly readAttemptMax?: () => number,
  ) {
    this.#attemptMax = readAttemptMax ? 0 : Infinity;
  }

  /** How many slots the worker cannot use at all, because its queues are not known to allow prefetching. */
  get forbidden(): number {
    return this.#attemptMax > 0 ? 0 : this.plan.prefetch;
  }

  /** How many of the slots for prefetched items must stay empty for now. */
  get withheld(): number {
    const now = performance.now();
    const period = Math.floor(now / PERIOD_MS);
    if (period !== this.#period) {
      this.#handledBefore = period === this.#period + 1 ? this.#handledNow : 0;
      this.#handledNow = 0;
      this.#period = period;
    }
    const handled = Math.max(this.#handledBefore, this.#handledNow);
    const handledMin = this.plan.hasProcesses ? HANDLED_IN_PROCESSES_MIN : HANDLED_MIN;
    if (handled < handledMin || now < this.#suspendedUntil) return this.plan.prefetch;
    this.#attemptMax = this.readAttemptMax?.() ?? Infinity;
    return Math.max(this.plan.prefetch - handled, this.forbidden);
  }

  /** An item that waits here would use up its tenant's limits and block its group, so such items suspend prefetching. */
  note(items: readonly QueueLeaseItem[]): void {
    if (items.some((item) => Boolean(item.tenant) || Boolean(item.group))) {
      this.#suspendedUntil = performance.now() + SUSPENSION_MS;
    }
  }

  /** Counts a handler as running, and returns true, if there is room for it or it is `forced`. */
  tryEnter(forced: boolean): boolean {
    if (this.#running >= this.plan.concurrency && !forced) return false;
    this.#running++;
    return true;
  }

  /** Resolves to true once the caller has taken the place of a handler, or to false if its item should be released. */
  wait(attempt: number): Promise<boolean> {
    if (attempt > this.#attemptMax) {
      // During this pause in prefetching, the item's next lease finds an idle handler.
      this.#suspendedUntil = Math.max(this.#suspendedUntil, performance.now() + WAIT_MS_MAX);
      return Promise.resolve(false);
    }
    this.#timer ??= setTimeout(() => this.#checkOldest(), WAIT_MS_MAX);
    return new Promise((resolve) => this.#waiting.push({ until: performance.now() + WAIT_MS_MAX, resolve }));
  }

  /**
   * Resolves when half of the waiting items have started, or after half a period. The results of child processes wait for
   * this, because a call for each result would take processor time from the handlers. Returns nothing if too few items wait.
   */
  halfStarted(): Promise<unknown> | undefined {
    const level = Math.max(this.plan.concurrency, Math.floor(this.#waiting.length / 2));
    if (!this.plan.hasProcesses || this.#waiting.length <= level) return undefined;
    const low = (this.#low ??= { level, ...Promise.withResolvers<void>() });
    return atMost(GATHER_MS_MAX, low.promise);
  }

  /** Passes the place of a handler that has ended to the item that has waited longest. */
  leave(): void {
    this.#handledNow++;
    const next = this.#running > this.plan.concurrency ? undefined : this.#waiting.shift();
    if (next) next.resolve(true);
    else this.#running--;
    this.#checkLevel();
  }

  releaseAll(): void {
    this.#timer = void clearTimeout(this.#timer);
    for (const { resolve } of this.#waiting.splice(0)) resolve(false);
    this.#checkLevel();
  }

  #checkLevel(): void {
    if (this.#low && this.#waiting.length <= this.#low.level) this.#low = void this.#low.resolve();
  }

  /** All items are released once the oldest is overdue, so that newer ones do not overtake it. */
  #checkOldest(): void {
    const leftMs = (this.#waiting[0]?.until ?? 0) - performance.now();
    if (leftMs > 0) this.#timer = setTimeout(() => this.#checkOldest(), leftMs);
    else this.releaseAll();
  }
}
