import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import type { QueueLeaseResponse } from "../../base/messages.js";
import { Intake } from "../intake.js";
import { leasesOf, type Lease } from "../lease-extension.js";
import type { Command, Plan, Report } from "../loop-protocol.js";
import { Loop, SLOT_WAIT_MS } from "../loop.js";
import { Monitor } from "../monitor.js";
import { Settler } from "../outcome-batching.js";
import { Prefetch } from "../prefetch.js";
import { QueueLimits } from "../queue-limits.js";
import { REFUSAL_MS } from "../running-handlers.js";
import { BatchCalls, RELEASED, type ItemOutcome } from "./batch-calls.js";
import { BatchFilling } from "./batch-filling.js";
import { BatchOutcomes, type Origin } from "./batch-outcomes.js";
import { BatchRecovery, isSuspect } from "./batch-recovery.js";
import { linksOf } from "./batch-runner.js";
import { RunningCalls, type RunningBatch } from "./running-calls.js";

/**
 * Leases items, gives each due batch a slot, and stops cleanly. The handlers run on the main thread.
 *
 * There are `concurrency` slots, and room for as many full batches. The loop leases only while a slot is free. An item that
 * a node marks as isolated may have crashed a worker before, so it runs while this worker holds no other item.
 */
export class BatchLoop extends Loop {
  readonly #intake: Intake;
  readonly #monitor: Monitor;
  readonly #filling: BatchFilling<Lease>;
  readonly #calls: RunningCalls;
  readonly #outcomes: BatchOutcomes;
  readonly #recovery = new BatchRecovery();
  readonly #freeSlots: number[];
  readonly #heldMax: number;
  /** How many items are leased and not settled. */
  #held = 0;
  /** How many of the tasks are batches that have a slot. */
  #running = 0;
  /** An isolated item that waits for the other lease calls to end. No batch runs meanwhile. */
  #isolated?: Lease;
  #isGraceOver = false;
  /** Set for the time at which a batch becomes due, or has waited too long for a slot. */
  #timer?: NodeJS.Timeout;

  constructor(plan: Plan, report: (report: Report) => void) {
    super(plan, report);
    const { connection, keeper, warn } = this;
    this.#freeSlots = Array.from({ length: plan.concurrency }, (_, slot) => slot);
    this.#heldMax = plan.concurrency * plan.batches!.size;
    this.#filling = new BatchFilling(plan.batches!, plan.routes);
    this.#monitor = new Monitor(plan, report, () => {
      if (this.#monitor.blocked) this.#calls.revokeUnstarted();
      this.changed();
    });
    this.#calls = new RunningCalls(plan, keeper, this.#monitor, report);
    const dependencies = { settler: new Settler(connection), keeper, limits: new QueueLimits(plan, connection) };
    this.#outcomes = new BatchOutcomes(dependencies, report, (error) => this.fail(error));
    this.#intake = new Intake(plan, connection, new Prefetch(plan), {
      received: (queue, answer, waitedMs) => this.#accept(queue, answer, waitedMs),
      started: () => Promise.resolve(),
      changed: () => this.changed(),
      polled: (succeeded) => this.#monitor.polled(succeeded),
      failed: (error) => this.fail(error),
      warn,
    });
  }

  receive(command: Command): void {
    switch (command.type) {
      case "pong":
        return this.#monitor.answered();
      case "stop":
        this.#isGraceOver ||= command.graceMs === 0;
        return this.stop(command.graceMs);
      case "calling":
      case "item-progress":
      case "called":
        return this.#calls.receive(command);
    }
  }

  protected async work(): Promise<void> {
    void this.graceOver.promise.then(() => {
      this.#isGraceOver = true;
      this.#calls.interruptAll();
      this.changed();
    });
    while (!this.stopping) {
      this.#assign();
      if (this.#mayStart && !this.#recovery.pauses) this.#intake.fill();
      await this.nextChange();
      await nextTurn();
    }
    this.spawn(this.#intake.hangUp());
    await this.finish(this.#drain());
    this.#monitor.close();
  }

  async #drain(): Promise<void> {
    for (this.#assign(); this.tasks > 0 || !this.#filling.isEmpty; this.#assign()) await this.nextChange();
  }

  get #mayStart(): boolean {
    return this.#freeSlots.length > 0 && !this.#monitor.blocked && !this.#isGraceOver;
  }

  #accept(queue: string, answer: QueueLeaseResponse, agoMs: number): void {
    const leases = leasesOf(queue, answer, { waitedMs: agoMs, unreadMs: this.#monitor.unreadMs() });
    const links = linksOf(answer.items ?? []);
    this.report({
      type: "span",
      operation: { queue, type: "receive", parent: {}, links, count: leases.length, agoMs },
    });
    this.#addHeld(leases.length);
    for (const lease of leases) this.keeper.hold(lease);
    // The items of one answer share their partition and their deadline.
    const isStartable = leases[0]!.mayStart && !this.holds.covering(leases[0]!);
    if (this.stopping || this.#isolated || !isStartable) return this.#release(leases);
    const [refused, accepted]: [Lease[], Lease[]] = [[], []];
    for (const lease of leases) (this.#calls.overlaps(lease) ? refused : accepted).push(lease);
    if (refused.length > 0) this.spawn(this.#refuse(refused));
    if (accepted.length > 0) this.#admit(queue, accepted, performance.now());
    this.changed();
  }

  #admit(queue: string, leases: Lease[], now: number): void {
    const hasSuspects = leases.some(({ item }) => isSuspect(item));
    if (hasSuspects) this.#intake.focusOn(queue);
    if (this.#recovery.arrived(hasSuspects, now)) this.spawn(this.#intake.hangUp());
    // An isolated item is the only item in its response.
    if (!leases[0]!.item.isolated) return this.#release(this.#filling.add(queue, leases, now));
    // A crash of other batches would cost it an attempt. It is still isolated after a release.
    if (this.#running > 0 || !this.#filling.isEmpty) return this.#release(leases);
    this.#isolated = leases[0];
  }

  /** Starts the due batches for which there are slots, and releases those that have waited too long. */
  #assign(): void {
    const [filling, now] = [this.#filling, performance.now()];
    if (this.stopping || this.#recovery.pauses) filling.flush(now);
    else filling.advance(now);
    this.#startDue();
    // Without room for further items, no filling batch could become full.
    if (this.#held >= this.#heldMax && this.#mayStart) {
      filling.flush(now, 1);
      this.#startDue();
    }
    for (const { queue, members } of filling.takeDueBy(this.#isGraceOver ? now : now - SLOT_WAIT_MS)) {
      this.#intake.putFirst(queue);
      this.#release(members);
    }
    if (this.#isolated && (this.stopping || this.tasks === 0)) this.#runAlone(this.#isolated);
    if (this.#recovery.pauses && this.tasks === 0 && filling.isEmpty) this.#recovery.resume(now);
    clearTimeout(this.#timer);
    if (!filling.isEmpty) this.#timer = setTimeout(() => this.changed(), filling.nextTime(SLOT_WAIT_MS) - now);
  }

  #startDue(): void {
    // A lease call may bring an isolated item, and a release may still be returning one.
    if (this.#recovery.pauses && this.tasks > this.#running && !this.stopping) return;
    for (let batch; this.#mayStart && (batch = this.#filling.take());) this.spawn(this.#run(batch.members));
  }

  #runAlone(lease: Lease): void {
    this.#isolated = undefined;
    if (this.stopping || !this.#mayStart) return this.#release([lease]);
    this.spawn(this.#run([lease]));
  }

  async #run(leases: Lease[]): Promise<void> {
    const batch: RunningBatch = { slot: this.#freeSlots.pop()!, leases };
    const isHeld = (index: number) => this.holds.covering(leases[index]!) !== undefined;
    const calls = new BatchCalls(leases, (indexes) => this.#calls.make(batch, indexes), isHeld);
    this.#running++;
    const outcomes = await calls.run();
    const origin = { slot: batch.slot, calls: calls.count, traceparent: batch.traceparent };
    const settling = this.#settle(leases, outcomes, origin);
    outcomes.forEach(({ verdict }, index) => this.holds.note(leases[index]!, verdict, settling));
    await settling;
    this.#running--;
    this.#addHeld(-leases.length);
    // A handler that ignores its cancellation keeps its slot.
    void Promise.resolve(batch.call?.answered.promise).then(() => {
      this.#freeSlots.push(batch.slot);
      this.changed();
    });
  }

  #release(leases: Lease[]): void {
    if (leases.length > 0) this.spawn(this.#settleUncalled(leases, () => RELEASED));
  }

  async #refuse(leases: Lease[]): Promise<void> {
    await sleep(REFUSAL_MS);
    await this.#settleUncalled(leases, (lease) => this.#calls.refusalOf(lease));
  }

  async #settleUncalled(leases: Lease[], outcomeOf: (lease: Lease) => ItemOutcome): Promise<void> {
    await this.#settle(leases, leases.map(outcomeOf));
    this.#addHeld(-leases.length);
  }

  async #settle(leases: Lease[], outcomes: ItemOutcome[], origin?: Origin): Promise<void> {
    const released = leases.filter((_, index) => outcomes[index] === RELEASED);
    await Promise.all(released.flatMap((lease) => this.holds.covering(lease) ?? []));
    await this.#outcomes.settle(leases, outcomes, origin);
  }

  #addHeld(count: number): void {
    this.#held += count;
    this.#intake.free -= count;
  }
}
