import { writeSync } from "node:fs";
import { inspect } from "node:util";
import { atMost } from "../base/durations.js";
import { aboutJob, type Level } from "../base/log.js";
import type { CancelReason } from "../steps/item.js";
import { Health } from "./health/state.js";
import type { Lease } from "./lease-extension.js";
import type { Plan, Report } from "./loop-protocol.js";
import { mainThreadStack } from "./main-stack.js";

const PING_MS = 500;
/** Intervals are counted instead of time, so a pause of the whole process does not look like a blocked event loop. */
const BLOCKED_INTERVALS = 4;
/** If this thread has done nothing for that long, it was paused. It then has as long to read the answers that are waiting. */
const PAUSE_MS = 2 * PING_MS;
const BLOCKED_WARNING_MS = 60_000;
const UNREACHABLE_MS = 10_000;
const STDERR = 2;

/** Notices pauses, a blocked event loop, stuck handlers and failing lease calls, and informs the log and the probes. */
export class Monitor {
  readonly #health: Health;
  readonly #timer = setInterval(() => this.#tick(), PING_MS);
  /** For how many intervals the last ping has had no answer, or -1 if it has one. */
  #silence = -1;
  #answer?: PromiseWithResolvers<void>;
  /** The stuck handlers, and from when each one counts against the worker's health. */
  readonly #stuck = new Map<Lease, number>();
  #warnedAt = -Infinity;
  #failedAt = -Infinity;
  #awakeAt = performance.now();
  #pause = { from: -Infinity, to: -Infinity };
  #closed = false;

  /** `changed` is called when `blocked` changes, or a handler becomes stuck. */
  constructor(
    private readonly plan: Plan,
    private readonly report: (report: Report) => void,
    private readonly changed: () => void,
  ) {
    this.#health = new Health(plan.healthMemory);
  }

  get blocked(): boolean {
    return this.#silence >= BLOCKED_INTERVALS;
  }

  get stuck(): number {
    return this.#stuck.size;
  }

  /** For how long an answer that is read now may have been waiting, because this thread or the whole process was paused. */
  unreadMs(): number {
    const now = this.#noteAwake();
    return now - this.#pause.to < PAUSE_MS ? now - this.#pause.from : 0;
  }

  /** The main thread has answered a ping. */
  answered(): void {
    const wasBlocked = this.blocked;
    this.#silence = -1;
    this.#answer = void this.#answer?.resolve();
    if (wasBlocked) this.changed();
    this.#publish();
  }

  /** A lease call has ended. */
  polled(succeeded: boolean): void {
    this.#failedAt = succeeded ? -Infinity : performance.now();
    this.#health.set("unreachable", !succeeded);
  }

  /**
   * Resolves when an interrupted handler has ended, or has been reported as stuck. An outage of the cluster must not make
   * busy workers dead, so a handler that has merely lost its lease counts in the probes only from `runtimeEnd`.
   * `about` names the handler's work in the log.
   */
  async awaitEnd(
    lease: Lease,
    reason: CancelReason,
    handled: Promise<unknown>,
    { runtimeEnd = Infinity, about = aboutJob(lease) },
  ): Promise<void> {
    let hasEnded = false;
    const over = Promise.withResolvers<void>();
    const timer = setTimeout(over.resolve, this.plan.cancelGraceMs).unref();
    await Promise.race([over.promise, handled.then(() => (hasEnded = true))]);
    clearTimeout(timer);
    if (hasEnded || this.#closed) return;
    const isBlocking = !(await this.#responds());
    // A handler that awaits a promise has no stack.
    const stack = isBlocking && this.plan.isMainThread ? await mainThreadStack() : "";
    if (hasEnded) return;
    const values = { ...about, reason, ...(stack && { stack }) };
    this.#stuck.set(lease, reason === "lease-lost" && lease.cancelMessage === undefined ? runtimeEnd : 0);
    this.#publish();
    this.#log("error", "a handler is stuck; it keeps its slot until it returns", values, isBlocking);
    if (this.stuck === this.plan.concurrency) {
      this.#log("error", "all handlers are stuck; the worker runs nothing until it is restarted", {}, isBlocking);
    }
    this.changed();
    void handled.then(() => {
      this.#stuck.delete(lease);
      this.#publish();
      this.report({ type: "warn", message: "a stuck handler has returned", values: about });
    });
  }

  close(): void {
    this.#closed = true;
    clearInterval(this.#timer);
  }

  async #responds(): Promise<boolean> {
    const answer = (this.#answer ??= Promise.withResolvers());
    this.report({ type: "ping" });
    await atMost(PING_MS, answer.promise);
    return this.#answer !== answer;
  }

  #noteAwake(): number {
    const now = performance.now();
    if (now - this.#awakeAt > PAUSE_MS) this.#pause = { from: this.#awakeAt, to: now };
    return (this.#awakeAt = now);
  }

  #tick(): void {
    this.#noteAwake();
    if (++this.#silence === 0) this.report({ type: "ping" });
    this.#publish();
    if (this.#silence !== BLOCKED_INTERVALS) return;
    this.changed();
    if (performance.now() - this.#warnedAt < BLOCKED_WARNING_MS) return;
    this.#warnedAt = performance.now();
    this.#log("warn", "the event loop is blocked; the worker leases nothing until it continues", {}, true);
  }

  #publish(): void {
    const overdue = [...this.#stuck.values()].filter((from) => from <= performance.now());
    this.#health.set("stuck", overdue.length >= (this.blocked ? 1 : this.plan.concurrency));
    this.#health.set("blocked", this.blocked);
    this.#health.set("unreachable", performance.now() - this.#failedAt < UNREACHABLE_MS);
  }

  /** The logger runs on the main thread. If that does not respond, the record is also written to standard error. */
  #log(level: Level, message: string, values: Record<string, unknown>, isBlocked: boolean): void {
    this.report({ type: level, message, values });
    if (!isBlocked) return;
    try {
      writeSync(STDERR, `querator: ${message} ${inspect({ queue: this.plan.queues.join(", "), ...values })}\n`);
    } catch {
      // Standard error is full or closed. The logger still gets the record if the main thread continues.
    }
  }
}
