import type { QueueLeaseItem } from "../../base/messages.js";
import type { Verdict } from "../../base/verdicts.js";
import { groupKey } from "../lease-extension.js";

/** A batch ends after this many timed-out calls, which are enough to find one hanging item among 1,000. */
const TIMEOUTS_MAX = 11;

/** What becomes of one item. It is plain data, so it can pass between threads. */
export interface ItemOutcome {
  verdict: Verdict;
  /** The line that the log gets about the item, if this remains its outcome. */
  warning?: { message: string; values?: Record<string, unknown> };
}

export const COMPLETED: ItemOutcome = { verdict: { action: "complete" } };
export const RELEASED: ItemOutcome = { verdict: { action: "release" } };
/** Nothing is sent, and the lease runs out. The node then isolates the item, as it does after a crash. */
export const ABANDONED: ItemOutcome = { verdict: { action: "release" } };

type Marks = [index: number, ItemOutcome][];

/** How a call has ended, as the handler's thread sees it. */
export type CallResult =
  | { type: "returned"; marks: Marks }
  /** The handler was not called. The marked items cannot be passed to it, and the others need another call. */
  | { type: "not-called"; marks: Marks }
  /** The handler threw `RetryLater` or `GiveBack`. */
  | { type: "postponed"; outcome: ItemOutcome }
  | { type: "failed"; outcome: ItemOutcome };

export type CallEnding =
  | CallResult
  | { type: "timed-out"; outcome: ItemOutcome }
  /** `outcome` applies if the call has only one item. */
  | { type: "stuck"; outcome: ItemOutcome }
  /** The worker can make no further call. */
  | { type: "stopped" };

export const NOT_CALLED: CallResult = { type: "not-called", marks: [] };

export interface Member {
  readonly item: QueueLeaseItem;
  readonly partition?: number;
  /** False once the lease has ended or the job is cancelled. */
  readonly mayStart: boolean;
}

/**
 * Decides which calls a batch needs, and which outcome each item gets. It does no I/O, so the fakes use it too.
 *
 * A failed call is repeated with each half of its items. If only the third of four items is bad, the calls are 1234, 12,
 * 34, 3 and 4, and only that item uses an attempt. An item is *open* until it has an outcome.
 */
export class BatchCalls {
  /** How often the handler was called. */
  count = 0;
  readonly #outcomes: (ItemOutcome | undefined)[];
  readonly #groups: (string | undefined)[];
  /** The partitions that the marks of this batch hold. */
  readonly #held = new Set<Member["partition"]>();
  #timeouts = 0;

  /** `call` gets the indexes of the members for the handler. `isHeld` says whether another batch has held an item. */
  constructor(
    private readonly members: readonly Member[],
    private readonly call: (indexes: number[]) => Promise<CallEnding>,
    private readonly isHeld?: (index: number) => boolean,
  ) {
    this.#outcomes = members.map(() => undefined);
    this.#groups = members.map(({ item }) => groupKey(item));
  }

  /** Resolves to the outcome of each member. */
  async run(): Promise<ItemOutcome[]> {
    await this.#run(this.members.map((_, index) => index));
    this.#releaseBlocked();
    return this.#outcomes as ItemOutcome[];
  }

  /** Resolves when none of these items is open. */
  async #run(candidates: number[]): Promise<void> {
    for (const index of candidates) {
      if (this.#held.has(this.members[index]!.partition) || this.isHeld?.(index)) this.#outcomes[index] ??= RELEASED;
    }
    this.#releaseBlocked();
    const indexes = candidates.filter((index) => !this.#outcomes[index]);
    if (indexes.length === 0) return;
    const ending = await this.call(indexes);
    if (ending.type !== "not-called" && ending.type !== "stopped") this.count++;
    switch (ending.type) {
      case "not-called":
        this.#mark(ending.marks);
        return this.#run(indexes);
      case "returned":
        for (const index of indexes) this.#outcomes[index] = COMPLETED;
        return this.#mark(ending.marks);
      case "postponed":
        return this.#closeOpen(ending.outcome);
      case "failed":
      case "timed-out":
        if (indexes.length === 1) this.#outcomes[indexes[0]!] = ending.outcome;
        if (ending.type === "timed-out" && ++this.#timeouts >= TIMEOUTS_MAX) this.#closeOpen(RELEASED);
        return this.#runHalves(indexes);
      case "stuck":
        for (const index of indexes) this.#outcomes[index] = indexes.length === 1 ? ending.outcome : ABANDONED;
        return this.#closeOpen(RELEASED);
      case "stopped":
        return this.#closeOpen(RELEASED);
    }
  }

  async #runHalves(indexes: number[]): Promise<void> {
    const half = Math.ceil(indexes.length / 2);
    await this.#run(indexes.slice(0, half));
    await this.#run(indexes.slice(half));
  }

  #mark(marks: Marks): void {
    for (const [index, outcome] of marks) {
      this.#outcomes[index] = outcome;
      if (outcome.verdict.hold) this.#held.add(this.members[index]!.partition);
    }
  }

  #closeOpen(outcome: ItemOutcome): void {
    for (const index of this.#outcomes.keys()) this.#outcomes[index] ??= outcome;
  }

  /** Releases the items that may not run, and those behind an item of their group that is not completed. */
  #releaseBlocked(): void {
    const blocked = new Set<string>();
    this.members.forEach(({ mayStart }, index) => {
      const group = this.#groups[index];
      const isBlocked = !mayStart || (group !== undefined && blocked.has(group));
      // The handler of an abandoned item is still running, so no other worker may get that item at once.
      if (isBlocked && this.#outcomes[index] !== ABANDONED) this.#outcomes[index] = RELEASED;
      if (group && (this.#outcomes[index] ?? COMPLETED) !== COMPLETED) blocked.add(group);
    });
  }
}
