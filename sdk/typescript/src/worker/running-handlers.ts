import { atMost } from "../base/durations.js";
import { aboutJob } from "../base/log.js";
import type { CancelReason } from "../steps/item.js";
import { limited, routeOf } from "../steps/retries.js";
import type { Lease } from "./lease-extension.js";
import type { Plan, Report, Result } from "./loop-protocol.js";
import type { Monitor } from "./monitor.js";
import { CANCELLED, COMPLETED, STARTED, type Slots } from "./slots.js";

export const LONG_RUN_MS = 3_600_000;
const LONG_RUN_CHECK_MS = 60_000;
export const CLEAN_UP_MS = 500;
/** A refused job is held for this long, so that a queue without a back-off does not make the worker spin. */
export const REFUSAL_MS = 1000;
export const STILL_RUNNING = "an earlier attempt of this job is still running in this worker";

export const RELEASE: Result = { verdict: { action: "release" } };

/** An item whose handler has not ended. */
interface Run {
  key: number;
  lease: Lease;
  handled: Promise<Result>;
  /** When to warn that the handler is still running. */
  warnAt: number;
  limit?: { ms: number; end: number; timer: NodeJS.Timeout };
  /** Set when the handler is interrupted. It resolves when the worker no longer waits for the handler. */
  givenUp?: Promise<unknown>;
  hasBlockedGroup?: boolean;
}

/** Tracks the running handlers, interrupts them, and keeps a job from running beside its own copy or its group. */
export class Runs {
  /** The runs whose results are still open, by the index of their slots. */
  readonly #open: (Run | undefined)[] = [];
  readonly #interrupted = new Set<Run>();
  /** Ends the waits for handlers that have exceeded their runtime. */
  readonly #hurries = new Set<() => void>();
  #longRunTimer?: NodeJS.Timeout;

  constructor(
    private readonly plan: Plan,
    private readonly slots: Slots,
    private readonly monitor: Monitor,
    private readonly report: (report: Report) => void,
  ) {}

  leaseOf(key: number): Lease | undefined {
    return this.#find(key)?.lease;
  }

  /** Starts the clock. A handler starts late if another one blocks the event loop, and that time does not count. */
  limit(key: number, ms: number): void {
    const run = this.#find(key);
    if (!run) return;
    const timer = setTimeout(() => run.lease.interrupted.resolve("max-runtime"), ms);
    run.limit = { ms, end: performance.now() + ms, timer };
  }

  /** The items whose handlers have not started are released, and those handlers never start. */
  revokeUnstarted(): void {
    for (const run of this.#open) if (run && this.slots.revoke(run.key)) run.lease.interrupted.resolve("revoked");
  }

  /** Call it when the grace period of a stop has ended. */
  hurry(): void {
    for (const hurry of this.#hurries) hurry();
  }

  /** Resolves to the result to report, or to nothing if the lease is lost. */
  async watch(key: number, lease: Lease, handled: Promise<Result>): Promise<Result | undefined> {
    const run: Run = { key, lease, handled, warnAt: performance.now() + LONG_RUN_MS, limit: undefined };
    this.#open[this.slots.indexOf(key)] = run;
    this.#longRunTimer ??= setInterval(() => this.#warnOfLongRuns(), LONG_RUN_CHECK_MS).unref();
    // A cancelled job keeps its lease until its handler has ended, so that the next job of its group cannot overlap.
    lease.onCancel = () => this.#interrupt(run, "lease-lost");
    const first = await Promise.race([handled, lease.interrupted.promise]);
    clearTimeout(run.limit?.timer);
    this.#open[this.slots.indexOf(key)] = undefined;
    lease.onCancel = undefined;
    if (first === "revoked") return RELEASE;
    const result = typeof first === "string" ? await this.#abort(run, first) : first;
    return lease.cancelMessage === undefined ? result : RELEASE;
  }

  /** Returns the result for an item that must not start, because its job or its group still has a running handler. */
  refusalOf(lease: Lease): Promise<Result> | undefined {
    const { attempts = 1, releases, group } = lease.item;
    if (this.#interrupted.size === 0 && attempts === 1 && !releases && !group) return undefined;
    const overlaps = (run?: Run) => run && (isSameJob(run.lease, lease) || isSameGroup(run.lease, lease));
    // A node can deliver a job again before the worker has noticed that it has lost the earlier lease.
    const earlier = [...this.#interrupted].find(overlaps) ?? this.#open.find(overlaps);
    return earlier && this.#refuse(lease, earlier);
  }

  /** The result of an attempt that has failed although its handler threw nothing. */
  failure({ queue, item }: Lease, error: string): Result {
    const limits = routeOf(this.plan.routes, queue, item.kind)?.limits;
    return { verdict: limited({ action: "retry", error }, item.attempts ?? 1, limits) };
  }

  #find(key: number): Run | undefined {
    const run = this.#open[this.slots.indexOf(key)];
    return run?.key === key ? run : undefined;
  }

  #interrupt(run: Run, reason: CancelReason): void {
    const { key, lease, handled } = run;
    if (run.givenUp || !(this.slots.setFlag(key, CANCELLED) & STARTED)) return;
    this.report({ type: "cancel", key, reason, message: lease.cancelMessage });
    this.#interrupted.add(run);
    void handled.then(() => this.#interrupted.delete(run));
    // A child process always ends, because it is killed if necessary.
    run.givenUp = this.plan.hasProcesses
      ? handled
      : this.monitor.awaitEnd(lease, reason, handled, { runtimeEnd: run.limit?.end });
  }

  async #abort(run: Run, reason: CancelReason): Promise<Result | undefined> {
    const { key, lease, handled } = run;
    if (this.slots.setFlag(key, CANCELLED) & COMPLETED) return handled;
    this.#interrupt(run, reason);
    let stack = "";
    if (this.plan.hasProcesses) stack = (await handled).stack ?? "";
    else if (reason === "max-runtime") await this.#unlessHurried(run.givenUp);
    else await atMost(CLEAN_UP_MS, handled);
    if (lease.lost || lease.cancelMessage !== undefined) return undefined;
    this.#warn(lease, "handler cancelled", { reason });
    if (reason === "stopping") return RELEASE;
    return this.failure(lease, `the handler ran for more than ${run.limit?.ms} ms${stack}`);
  }

  async #unlessHurried(wait: Promise<unknown> | undefined): Promise<void> {
    const hurried = Promise.withResolvers<void>();
    this.#hurries.add(hurried.resolve);
    await Promise.race([wait, hurried.promise]);
    this.#hurries.delete(hurried.resolve);
  }

  async #refuse(lease: Lease, earlier: Run): Promise<Result> {
    await atMost(REFUSAL_MS, lease.interrupted.promise);
    // A child process is about to be killed, so its job need not lose an attempt.
    if (!this.#interrupted.has(earlier) || this.plan.hasProcesses) return RELEASE;
    if (isSameJob(earlier.lease, lease)) {
      this.#warn(lease, "job refused", { error: STILL_RUNNING });
      return this.failure(lease, STILL_RUNNING);
    }
    if (!earlier.hasBlockedGroup) {
      earlier.hasBlockedGroup = true;
      this.#warn(lease, "an earlier job of the group is still running; the job is given back");
    }
    return RELEASE;
  }

  #warnOfLongRuns(): void {
    const runs = this.#open.filter((run) => run !== undefined);
    if (runs.length === 0) this.#longRunTimer = void clearInterval(this.#longRunTimer);
    for (const run of runs.filter(({ limit, warnAt }) => !limit && warnAt <= performance.now())) {
      run.warnAt = Infinity;
      this.#warn(run.lease, "a handler has been running for an hour");
    }
  }

  #warn(lease: Lease, message: string, more: object = {}): void {
    this.report({ type: "warn", message, values: { ...aboutJob(lease), ...more } });
  }
}

export function isSameJob({ queue, item }: Lease, other: Lease): boolean {
  return (item.origin ?? item.id) === (other.item.origin ?? other.item.id) && queue === other.queue;
}

function isSameGroup({ queue, item }: Lease, other: Lease): boolean {
  const { group, tenant } = other.item;
  return Boolean(group) && item.group === group && item.tenant === tenant && queue === other.queue;
}
