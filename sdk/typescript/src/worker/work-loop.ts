import { setImmediate as nextTurn } from "node:timers/promises";
import type { QueueLeaseResponse } from "../base/messages.js";
import { Deliveries, type Delivery } from "./deliveries.js";
import { Intake } from "./intake.js";
import { byGroup, leasesOf, type Lease } from "./lease-extension.js";
import { Loop, SLOT_WAIT_MS } from "./loop.js";
import type { Command, Plan, Report, Result } from "./loop-protocol.js";
import { Monitor } from "./monitor.js";
import type { Refiller } from "./outcome-batching.js";
import { Prefetch } from "./prefetch.js";
import { QueueLimits } from "./queue-limits.js";

/** Time to get the stack of a child process, and to kill it. */
const KILL_MS = 3000;

/**
 * Assigns leased items to slots, and stops cleanly. The handlers run on the main thread.
 *
 * There are `concurrency` plus `prefetch` slots. An item keeps its slot until a node has its result.
 *
 * The items of one group share a slot. An item that a node marks as isolated may have crashed a worker before, so it runs
 * while this worker holds no other item.
 */
export class WorkLoop extends Loop {
  readonly #intake: Intake;
  readonly #deliveries: Deliveries;
  /** Groups that have arrived while no slot was free: at most one for each queue. */
  readonly #waiting: Lease[][] = [];
  readonly #monitor: Monitor;
  readonly #prefetch: Prefetch;
  /** The indexes of the slots that have been used and are free again. */
  readonly #spareSlots: number[] = [];
  /** Runs while a group waits for a slot. */
  #waitTimer?: NodeJS.Timeout;
  #slotsUsed = 0;
  /** How many slots must stay empty, because their child processes are not running. */
  #missing = 0;
  #isolated?: Lease;

  constructor(plan: Plan, report: (report: Report) => void) {
    super(plan, report);
    const { connection, keeper, holds } = this;
    const refiller: Refiller = {
      gather: async () => {
        await nextTurn();
        await this.#prefetch.halfStarted();
        await this.#intake.lingering;
      },
      refill: (completion) => (this.#mayStart ? this.#intake.refill(completion) : undefined),
    };
    this.#monitor = new Monitor(plan, report, () => {
      if (this.#monitor.blocked) this.#deliveries.revokeUnstarted();
      this.changed();
    });
    const limits = new QueueLimits(plan, connection);
    const dependencies = { connection, keeper, refiller, monitor: this.#monitor, limits, holds };
    this.#deliveries = new Deliveries(plan, dependencies, report, (error) => this.fail(error));
    this.#prefetch = new Prefetch(plan, plan.prefetchesByDefault ? () => limits.lastAttemptToPrefetch() : undefined);
    this.#intake = new Intake(plan, connection, this.#prefetch, {
      received: (queue, answer, waitedMs) => this.#accept(queue, answer, waitedMs),
      started: () => this.#deliveries.started(),
      changed: () => this.changed(),
      polled: (succeeded) => this.#monitor.polled(succeeded),
      failed: (error) => this.fail(error),
      warn: this.warn,
    });
    if (plan.hasProcesses) this.#setMissing(plan.concurrency);
  }

  receive(command: Command): void {
    switch (command.type) {
      case "pong":
        return this.#monitor.answered();
      case "capacity":
        return this.#setMissing(command.missing);
      case "stop":
        return this.stop(command.graceMs);
      case "handling":
      case "progress":
      case "handled":
        return this.#deliveries.receive(command);
    }
  }

  protected async work(): Promise<void> {
    void this.graceOver.promise.then(() => this.#deliveries.interruptAll());
    while (!this.stopping) {
      if (this.#isolated) {
        await this.#runAlone(this.#isolated);
        this.#isolated = undefined;
      } else {
        this.#assign();
        if (this.#canRun) this.#intake.fill();
        await this.nextChange();
        await nextTurn(); // The slots that one answer frees are filled by one call.
      }
    }
    await this.#windDown();
    this.#monitor.close();
  }

  #setMissing(missing: number): void {
    this.#intake.free -= missing - this.#missing;
    this.#missing = missing;
    this.changed();
  }

  get #canRun(): boolean {
    return !this.stopping && !this.#monitor.blocked && this.#missing + this.#monitor.stuck < this.plan.concurrency;
  }

  get #mayStart(): boolean {
    return this.#canRun && !this.#isolated;
  }

  #isStartable(lease: Lease): boolean {
    return lease.mayStart && !this.holds.covering(lease);
  }

  #accept(queue: string, answer: QueueLeaseResponse, waitedMs: number): void {
    const leases = leasesOf(queue, answer, { waitedMs, unreadMs: this.#monitor.unreadMs() });
    const links = leases.map((lease) => lease.item.headers ?? {});
    const operation = { queue, type: "receive", parent: {}, links, count: links.length, agoMs: waitedMs } as const;
    this.report({ type: "span", operation });
    this.#prefetch.note(answer.items ?? []);
    for (const lease of leases) this.keeper.hold(lease);
    if (this.#mayStart && leases[0]?.item.isolated) this.#isolated = leases.shift();
    this.#waiting.push(...byGroup(leases));
    this.#assign();
  }

  /** Starts the waiting groups for which there are slots, or releases them all if none may start. */
  #assign(): void {
    const mayStart = this.#mayStart;
    if (!mayStart) this.#prefetch.releaseAll();
    while (this.#waiting.length > 0 && (this.#intake.free > this.#prefetch.forbidden || !mayStart)) {
      const group = this.#waiting.shift()!;
      this.spawn(mayStart && this.#isStartable(group[0]!) ? this.#work(group) : this.#release(group));
    }
    this.#releaseOverdue();
  }

  #releaseOverdue(): void {
    this.#waitTimer = void clearTimeout(this.#waitTimer);
    for (let group; (group = this.#waiting[0]); this.#waiting.shift()) {
      const { queue, receivedAt } = group[0]!;
      const leftMs = receivedAt + SLOT_WAIT_MS - performance.now();
      if (leftMs > 0) return void (this.#waitTimer = setTimeout(() => this.changed(), leftMs));
      this.#intake.putFirst(queue);
      this.spawn(this.#release(group));
    }
  }

  /** Each item of a group starts when the node has removed the one before. */
  async #work(group: Lease[]): Promise<void> {
    const refusal = this.#deliveries.refusalOf(group[0]!);
    if (refusal) return this.#release(group, refusal);
    this.#intake.free--;
    if (!this.#prefetch.tryEnter(group[0] === this.#isolated)) {
      const entered = await this.#prefetch.wait(group[0]!.item.attempts ?? 1);
      if (!entered || !this.#mayStart || !this.#isStartable(group[0]!)) {
        if (entered) this.#prefetch.leave();
        await this.#release(group);
        this.#intake.free++;
        return;
      }
    }
    const slot = this.#spareSlots.pop() ?? this.#slotsUsed++;
    const leave = () => this.#prefetch.leave();
    let delivery: Delivery;
    do {
      delivery = this.#deliveries.deliver(group.shift()!, slot);
      // A prefetched item need not wait until a node has this result.
      if (group.length === 0) void delivery.handled.then(leave);
    } while ((await delivery.removed) && group[0] && this.#isStartable(group[0]) && this.#mayStart);
    if (group.length > 0) {
      void delivery.handled.then(leave);
      await Promise.all(group.map((lease) => this.#deliveries.drop(lease)));
    }
    // A handler that ignores its cancellation keeps its slot.
    void delivery.handled.then(() => {
      this.#spareSlots.push(slot);
      this.#intake.free++;
      this.changed();
    });
  }

  async #release([first, ...rest]: Lease[], refusal?: Promise<Result>): Promise<void> {
    await this.#deliveries.skip(first!, refusal);
    await Promise.all(rest.map((lease) => this.#deliveries.drop(lease)));
  }

  /** Returns early on a stop. */
  async #runAlone(lease: Lease): Promise<void> {
    this.#assign();
    await this.#intake.hangUp();
    await this.#settledOrStopping();
    this.spawn(!this.#canRun || !this.#isStartable(lease) ? this.#release([lease]) : this.#work([lease]));
    await this.#settledOrStopping();
  }

  async #settledOrStopping(): Promise<void> {
    while (this.tasks > 0 && !this.stopping) await this.nextChange();
  }

  async #settled(): Promise<void> {
    while (this.tasks > 0) await this.nextChange();
  }

  async #windDown(): Promise<void> {
    if (this.#isolated) this.#waiting.push([this.#isolated]);
    this.#assign();
    await this.#intake.hangUp();
    await this.finish(this.#settled(), this.plan.hasProcesses ? this.plan.cancelGraceMs + KILL_MS : 0);
  }
}
