import type { Connection } from "../connection.js";
import { endsWorker, QueratorError } from "../errors.js";
import { atMost } from "../time.js";
import type { Counts } from "../verdicts.js";
import { Inbox } from "./inbox.js";
import { LeaseKeeper, type Lease } from "./leases.js";
import type { Command, Plan, Report, Result } from "./protocol.js";
import { Settler, type Refiller } from "./settling.js";
import { CANCELLED, COMPLETED, Slots } from "./slots.js";

const LONG_RUN_MS = 3_600_000;
const LONG_RUN_CHECK_MS = 60_000;
const CLEAN_UP_MS = 500;
const FATES = {
  complete: "completed",
  split: "completed",
  retry: "retried",
  release: "released",
  reject: "rejected",
} as const;
const REFUSED = [400, 403, 413, 455];
const RELEASE: Result = { verdict: { action: "release" } };

/** One item on its way through a handler. */
export interface Delivery {
  /** Resolves when the handler has ended. A handler that ignores its cancellation ends after `removed` resolves. */
  handled: Promise<unknown>;
  /** Resolves when the result is reported: to true if a node has confirmed that the item has left the queue. */
  removed: Promise<boolean>;
}

/** An item whose handler has neither ended nor been cancelled. */
interface Run {
  key: number;
  lease: Lease;
  /** When to warn that the handler is still running. */
  warnAt: number;
  runtimeTimer?: NodeJS.Timeout;
}

/** Keeps the leases of items, passes the items to the main thread, and reports the results to the nodes. */
export class Deliveries {
  readonly #keeper: LeaseKeeper;
  readonly #settler: Settler;
  readonly #slots: Slots;
  readonly #inbox: Inbox;
  readonly #runs: (Run | undefined)[] = [];
  #longRunTimer?: NodeJS.Timeout;
  #delivered = 0;

  constructor(
    private readonly plan: Plan,
    connection: Connection,
    refiller: Refiller,
    private readonly report: (report: Report) => void,
    private readonly fail: (error: unknown) => void,
  ) {
    this.#slots = new Slots(plan.slotMemory);
    this.#inbox = new Inbox(this.#slots);
    this.#settler = new Settler(connection, refiller);
    this.#keeper = new LeaseKeeper(connection, (queue, error) => {
      report({ type: "warn", message: "cannot extend leases", values: { queue, error: String(error) } });
      if (endsWorker(error)) fail(error);
    });
  }

  /** Extends the lease until the item is delivered and settled, or released. */
  hold(lease: Lease): void {
    this.#keeper.hold(lease);
  }

  /** Resolves when the handlers of all delivered items have started. */
  started(): Promise<void> {
    return this.#inbox.started();
  }

  /** Cancels all handlers. Their items are released. */
  interruptAll(): void {
    this.#keeper.interruptAll();
  }

  receive(command: Exclude<Command, { type: "stop" }>): void {
    if (command.type === "handled") return this.#inbox.receive(command.key, command.result);
    const run = this.#runs[this.#slots.indexOf(command.key)];
    if (run?.key !== command.key) return;
    if (command.type === "progress") return this.#keeper.report(run.lease, command.text);
    // A handler starts late if another one blocks the event loop. That time does not count against it.
    run.runtimeTimer = setTimeout(() => run.lease.interrupted.resolve("max-runtime"), this.plan.maxRuntimeMs);
  }

  /** The caller may use `slot` again when both promises of the delivery have resolved. */
  deliver(lease: Lease, slot: number): Delivery {
    const key = this.#delivered++ * this.#slots.count + slot;
    const { queue, partition, item } = lease;
    const handled = this.#inbox.expect(key);
    this.report({ type: "start", key, queue, partition, item });
    return { handled, removed: this.#finish(key, lease, this.#watch(key, lease, handled)) };
  }

  /** Releases an item whose handler was not started, and counts it. */
  async release(lease: Lease): Promise<void> {
    await this.#finish(undefined, lease, Promise.resolve(RELEASE));
  }

  /** Releases an item behind another of its group. If the node has already taken it back, it has a new id and stays. */
  async drop(lease: Lease): Promise<void> {
    this.#keeper.drop(lease);
    try {
      if (!lease.lost) await this.#settler.settle(lease, RELEASE);
    } catch (error) {
      this.#warn(lease, "cannot release; the item comes back when its lease ends", { error: String(error) });
    }
  }

  async #finish(key: number | undefined, lease: Lease, outcome: Promise<Result | undefined>): Promise<boolean> {
    const result = await outcome;
    const fate = await this.#settle(lease, result);
    this.#keeper.drop(lease);
    this.report({ type: "settled", key, fate });
    return lease.confirmed && result?.verdict.action !== "split" && (fate === "completed" || fate === "rejected");
  }

  /** Resolves to the result to report, or to nothing if the lease is lost. */
  async #watch(key: number, lease: Lease, handled: Promise<Result>): Promise<Result | undefined> {
    const limit = this.plan.maxRuntimeMs;
    const run: Run = { key, lease, warnAt: performance.now() + LONG_RUN_MS, runtimeTimer: undefined };
    this.#runs[this.#slots.indexOf(key)] = run;
    if (!limit) this.#longRunTimer ??= setInterval(() => this.#warnOfLongRuns(), LONG_RUN_CHECK_MS).unref();
    // A cancelled job keeps its lease until its handler has ended, so that the next job of its group cannot overlap.
    lease.onCancel = () => {
      this.#slots.setFlag(key, CANCELLED);
      this.report({ type: "cancel", key, reason: "lease-lost", message: lease.cancelMessage });
    };
    const first = await Promise.race([handled, lease.interrupted.promise]);
    clearTimeout(run.runtimeTimer);
    this.#runs[this.#slots.indexOf(key)] = undefined;
    lease.onCancel = undefined;
    if (lease.cancelMessage !== undefined) return RELEASE;
    if (typeof first !== "string") return first;
    if (this.#slots.setFlag(key, CANCELLED) & COMPLETED) return handled;
    this.report({ type: "cancel", key, reason: first });
    await atMost(CLEAN_UP_MS, handled);
    if (lease.lost) return undefined;
    this.#warn(lease, "handler cancelled", { reason: first });
    return first === "stopping"
      ? RELEASE
      : { verdict: { action: "retry", error: `the handler ran for more than ${limit} ms` } };
  }

  #warnOfLongRuns(): void {
    const runs = this.#runs.filter((run) => run !== undefined);
    if (runs.length === 0) this.#longRunTimer = void clearInterval(this.#longRunTimer);
    for (const run of runs.filter(({ warnAt }) => warnAt <= performance.now())) {
      run.warnAt = Infinity;
      this.#warn(run.lease, "a handler has been running for an hour");
    }
  }

  async #settle(lease: Lease, result: Result | undefined): Promise<keyof Counts> {
    try {
      if (result && (await this.#settler.settle(lease, result))) return FATES[result.verdict.action];
      if (lease.cancelMessage !== undefined) return "released";
      this.#warn(lease, "lease lost; the item may be delivered again");
    } catch (error) {
      if (result?.output && isRefusal(error)) {
        this.#warn(lease, "the node refused what the handler returned", { error: error.message });
        return this.#settle(lease, { verdict: { action: "retry", error: error.message } });
      }
      const outlook = lease.cancelMessage === undefined ? "the item may be delivered again" : "the job stays cancelled";
      this.#warn(lease, `cannot report the result; ${outlook}`, { error: String(error) });
      if (endsWorker(error)) this.fail(error);
    }
    return "lost";
  }

  #warn({ queue, item }: Lease, message: string, more: object = {}): void {
    const values = { queue, id: item.origin ?? item.id, attempt: item.attempts, ...more };
    this.report({ type: "warn", message, values });
  }
}

function isRefusal(error: unknown): error is QueratorError {
  return (
    error instanceof QueratorError &&
    REFUSED.includes(error.code) &&
    error.outcome !== "unknown" &&
    error.reason !== "no-queue"
  );
}
