import { atMost } from "../../base/durations.js";
import { aboutJob } from "../../base/log.js";
import type { CancelReason } from "../../steps/item.js";
import { groupKey, type Lease, type LeaseKeeper } from "../lease-extension.js";
import type { BatchCommand, Plan, Report } from "../loop-protocol.js";
import type { Monitor } from "../monitor.js";
import { CLEAN_UP_MS, isSameJob, LONG_RUN_MS, STILL_RUNNING } from "../running-handlers.js";
import { CANCELLED, Slots, STARTED } from "../slots.js";
import { ABANDONED, RELEASED, type CallEnding, type CallResult, type ItemOutcome } from "./batch-calls.js";

const STOPPED: CallEnding = { type: "stopped" };

/** A batch that has a slot. */
export interface RunningBatch {
  readonly slot: number;
  readonly leases: readonly Lease[];
  /** The latest call. */
  call?: Call;
  /** Identifies the span of the latest call that has ended. */
  traceparent?: string;
}

interface Call {
  readonly key: number;
  readonly batch: RunningBatch;
  readonly indexes: number[];
  /** Resolves when the handler has ended, or the main thread has skipped the call. */
  readonly answered: PromiseWithResolvers<CallResult>;
  readonly interrupted: PromiseWithResolvers<CancelReason | "revoked">;
  /** Resolves when the grace period of a stop has ended. */
  readonly hurried: PromiseWithResolvers<void>;
  /** It ends the call at its limit, or warns if the call has no limit. */
  timer: NodeJS.Timeout;
  limit?: { ms: number; end: number };
  /** Set when the handler is interrupted. It resolves when the handler has ended, or is stuck. */
  givenUp?: Promise<void>;
  /** The origins and the groups of its items. */
  names?: Set<string | undefined>;
}

/** Passes the calls of batch handlers to the main thread, and interrupts them. It belongs to the loop's thread. */
export class RunningCalls {
  /** The calls that the main thread has not answered, by their keys. */
  readonly #calls = new Map<number, Call>();
  readonly #slots: Slots;
  #made = 0;
  #isOver = false;

  constructor(
    plan: Plan,
    private readonly keeper: LeaseKeeper,
    private readonly monitor: Monitor,
    private readonly report: (report: Report) => void,
  ) {
    this.#slots = new Slots(plan.slotMemory);
  }

  async make(batch: RunningBatch, indexes: number[]): Promise<CallEnding> {
    if (this.#isOver) return STOPPED;
    const { slot, leases, call: earlier } = batch;
    const key = this.#made++ * this.#slots.count + slot;
    const timer = setTimeout(() => this.#warn(call, "a handler has been running for an hour"), LONG_RUN_MS);
    const call: Call = {
      key,
      batch,
      indexes,
      answered: Promise.withResolvers(),
      interrupted: Promise.withResolvers(),
      hurried: Promise.withResolvers(),
      timer,
    };
    this.#calls.set(key, (batch.call = call));
    this.#slots.clear(key);
    const startBy = Math.min(...indexes.map((index) => leases[index]!.deadline));
    const delivered = earlier ? undefined : this.#deliver(batch, leases[0]!.queue);
    this.report({ type: "call", key, indexes, startBy, batch: delivered });
    const first = await Promise.race([call.answered.promise, call.interrupted.promise]);
    clearTimeout(call.timer);
    if (first === "revoked") return STOPPED;
    return typeof first === "string" ? this.#abort(call, first) : first;
  }

  receive(command: BatchCommand): void {
    const call = this.#calls.get(command.key);
    if (!call) return;
    switch (command.type) {
      case "calling": {
        // The clock starts now, because the time in which another handler has blocked the event loop does not count.
        const ms = command.maxRuntimeMs;
        clearTimeout(call.timer);
        call.limit = { ms, end: performance.now() + ms };
        call.timer = setTimeout(() => call.interrupted.resolve("max-runtime"), ms).unref();
        return;
      }
      case "item-progress":
        return this.keeper.report(call.batch.leases[command.index]!, command.text);
      case "called":
        this.#calls.delete(call.key);
        call.batch.traceparent = command.traceparent ?? call.batch.traceparent;
        return call.answered.resolve(command.result);
    }
  }

  /** The calls that the main thread has not taken up never start, and their batches end. */
  revokeUnstarted(): void {
    for (const call of this.#calls.values()) if (this.#slots.revoke(call.key)) call.interrupted.resolve("revoked");
  }

  /** Cancels all calls, and refuses further ones. */
  interruptAll(): void {
    this.#isOver = true;
    for (const call of this.#calls.values()) {
      call.interrupted.resolve("stopping");
      call.hurried.resolve();
    }
  }

  /** Whether the item's job or group is still in a call. A node can deliver it again before the worker notices a lost lease. */
  overlaps({ queue, item }: Lease): boolean {
    if ((item.attempts ?? 1) === 1 && !item.releases && !item.group) return false;
    const [job, group] = [item.origin ?? item.id, groupKey(item)];
    for (const call of this.#calls.values()) {
      if (call.batch.leases[0]!.queue !== queue) continue;
      call.names ??= new Set(leasesOf(call).flatMap(({ item }) => [item.origin ?? item.id, groupKey(item)]));
      if (call.names.has(job) || (group && call.names.has(group))) return true;
    }
    return false;
  }

  /** The outcome of an item that overlaps a call. It is only to blame if it is the one item of an interrupted call. */
  refusalOf(lease: Lease): ItemOutcome {
    const isOwn = (call: Call) => call.givenUp && call.indexes.length === 1 && isSameJob(leasesOf(call)[0]!, lease);
    if (![...this.#calls.values()].some(isOwn)) return RELEASED;
    const error = STILL_RUNNING;
    return { verdict: { action: "retry", error }, warning: { message: "job refused", values: { error } } };
  }

  #deliver(batch: RunningBatch, queue: string) {
    const { leases } = batch;
    const onGone = (lease: Lease) => this.#cancelItem(batch.call!, lease);
    for (const lease of leases) lease.onCancel = lease.onLoss = onGone;
    return { queue, partitions: leases.map((lease) => lease.partition), items: leases.map((lease) => lease.item) };
  }

  /** The lease is lost, or the job is cancelled. */
  #cancelItem(call: Call, lease: Lease): void {
    const { key, batch, indexes } = call;
    const index = batch.leases.indexOf(lease);
    if (!this.#calls.has(key) || !indexes.includes(index)) return;
    // The main thread skips a call that has not started, and the next call leaves the item out.
    if (this.#slots.revoke(key) || !this.#slots.hasFlag(key, STARTED)) return;
    this.report({ type: "cancel-call", key, reason: "lease-lost", index });
    if (indexes.some((each) => batch.leases[each]!.mayStart)) return;
    const givenUp = this.#giveUp(call, "lease-lost");
    // A cancelled job that is alone keeps its lease until its handler has ended, so that its group cannot overlap.
    if (lease.lost || batch.leases.length > 1) void givenUp.then(() => call.interrupted.resolve("lease-lost"));
  }

  async #abort(call: Call, reason: CancelReason): Promise<CallEnding> {
    const { key } = call;
    const flags = this.#slots.setFlag(key, CANCELLED);
    if (!(flags & STARTED) || flags & CANCELLED) return STOPPED;
    if (reason === "lease-lost") return { type: "stuck", outcome: ABANDONED };
    this.report({ type: "cancel-call", key, reason });
    const givenUp = this.#giveUp(call, reason);
    if (reason === "stopping") await atMost(CLEAN_UP_MS, call.answered.promise);
    else await Promise.race([givenUp, call.hurried.promise]);
    this.#warn(call, "handler cancelled", { reason });
    if (reason === "stopping") return STOPPED;
    const outcome: ItemOutcome = {
      verdict: { action: "retry", error: `the handler ran for more than ${call.limit?.ms} ms` },
    };
    return { type: this.#calls.has(key) && !this.#isOver ? "stuck" : "timed-out", outcome };
  }

  #giveUp(call: Call, reason: CancelReason): Promise<void> {
    const facts = { runtimeEnd: call.limit?.end, about: aboutCall(call) };
    return (call.givenUp ??= this.monitor.awaitEnd(leasesOf(call)[0]!, reason, call.answered.promise, facts));
  }

  #warn(call: Call, message: string, more: object = {}): void {
    this.report({ type: "warn", message, values: { ...aboutCall(call), ...more } });
  }
}

function leasesOf({ batch, indexes }: Call): Lease[] {
  return indexes.map((index) => batch.leases[index]!);
}

function aboutCall(call: Call): Record<string, unknown> {
  const leases = leasesOf(call);
  return leases.length === 1 ? aboutJob(leases[0]!) : { queue: leases[0]!.queue, items: leases.length };
}
