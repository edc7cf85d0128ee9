import { endsWorker, QueratorError } from "../base/errors.js";
import { aboutJob } from "../base/log.js";
import type { Counts, Verdict } from "../base/verdicts.js";
import type { Connection } from "../transport/connection.js";
import type { Holds } from "./holds.js";
import { Inbox } from "./inbox.js";
import type { Lease, LeaseKeeper } from "./lease-extension.js";
import type { DeliveryCommand, Plan, Report, Result } from "./loop-protocol.js";
import type { Monitor } from "./monitor.js";
import { Settler, type Refiller } from "./outcome-batching.js";
import type { QueueLimits } from "./queue-limits.js";
import { RELEASE, Runs } from "./running-handlers.js";
import { Slots } from "./slots.js";

export const FATES = {
  complete: "completed",
  split: "completed",
  retry: "retried",
  release: "released",
  reject: "rejected",
} as const;
export const LEASE_LOST = "lease lost; the item may be delivered again";
const REFUSED = [400, 403, 413, 455];

/** One item on its way through a handler. */
export interface Delivery {
  /** Resolves when the handler has ended. A handler that ignores its cancellation ends after `removed` resolves. */
  handled: Promise<unknown>;
  /** Resolves when the result is reported: to true if a node has confirmed that the item has left the queue. */
  removed: Promise<boolean>;
}

interface Dependencies {
  connection: Connection;
  keeper: LeaseKeeper;
  refiller: Refiller;
  monitor: Monitor;
  limits: QueueLimits;
  holds: Holds;
}

/** Keeps the leases of items, passes the items to the main thread, and reports the results to the nodes. */
export class Deliveries {
  readonly #keeper: LeaseKeeper;
  readonly #settler: Settler;
  readonly #slots: Slots;
  readonly #inbox: Inbox;
  readonly #runs: Runs;
  readonly #limits: QueueLimits;
  readonly #holds: Holds;
  #delivered = 0;

  constructor(
    plan: Plan,
    { connection, keeper, refiller, monitor, limits, holds }: Dependencies,
    private readonly report: (report: Report) => void,
    private readonly fail: (error: unknown) => void,
  ) {
    this.#slots = new Slots(plan.slotMemory);
    this.#inbox = new Inbox(this.#slots);
    this.#runs = new Runs(plan, this.#slots, monitor, report);
    this.#limits = limits;
    this.#holds = holds;
    this.#keeper = keeper;
    this.#settler = new Settler(connection, refiller);
  }

  /** Resolves when the handlers of all delivered items have started. */
  started(): Promise<void> {
    return this.#inbox.started();
  }

  /** Cancels all handlers. Their items are released. */
  interruptAll(): void {
    this.#keeper.interruptAll();
    this.#runs.hurry();
  }

  /** Releases the delivered items whose handlers have not started. */
  revokeUnstarted(): void {
    this.#runs.revokeUnstarted();
  }

  /** Returns nothing if the item may start. Otherwise, pass the result to `skip`. */
  refusalOf(lease: Lease): Promise<Result> | undefined {
    return this.#runs.refusalOf(lease);
  }

  receive(command: DeliveryCommand): void {
    if (command.type === "handled") return this.#inbox.receive(command.key, command.result);
    if (command.type === "handling") return this.#runs.limit(command.key, command.maxRuntimeMs);
    const lease = this.#runs.leaseOf(command.key);
    if (lease) this.#keeper.report(lease, command.text);
  }

  /** The caller may use `slot` again when both promises of the delivery have resolved. */
  deliver(lease: Lease, slot: number): Delivery {
    const key = this.#delivered++ * this.#slots.count + slot;
    const { queue, partition, item } = lease;
    const handled = this.#inbox.expect(key);
    this.report({ type: "start", key, queue, partition, item, startBy: lease.deadline });
    const removed = this.#finish(key, lease, this.#runs.watch(key, lease, handled));
    // This reaction precedes those of the caller, which start other items.
    void handled.then(({ verdict }) => this.#holds.note(lease, verdict, removed));
    return { handled, removed };
  }

  /** Settles an item whose handler was not started, and counts it. By default, it is released. */
  async skip(lease: Lease, outcome = Promise.resolve(RELEASE)): Promise<void> {
    await this.#holds.covering(lease);
    await this.#finish(undefined, lease, outcome);
  }

  /** Releases an item behind another of its group. If the node has already taken it back, it has a new id and stays. */
  async drop(lease: Lease): Promise<void> {
    await this.#holds.covering(lease);
    this.#keeper.drop(lease);
    try {
      if (!lease.lost) await this.#settler.settle(lease, RELEASE);
    } catch (error) {
      this.#warn(lease, "cannot release; the item comes back when its lease ends", { error: String(error) });
    }
  }

  async #finish(key: number | undefined, lease: Lease, outcome: Promise<Result | undefined>): Promise<boolean> {
    const result = await outcome;
    const [fate, verdict] = await this.#settle(lease, result);
    this.#keeper.drop(lease);
    const hasFailed = (fate === "retried" || fate === "rejected") && lease.cancelMessage === undefined;
    if (hasFailed) this.report({ type: "settled", key, fate, death: await this.#limits.deathAfter(lease, verdict!) });
    else this.report({ type: "settled", key, fate });
    return lease.confirmed && result?.verdict.action !== "split" && (fate === "completed" || fate === "rejected");
  }

  /** Resolves to the fate of the item, and to the verdict if a node has accepted one. */
  async #settle(lease: Lease, result: Result | undefined): Promise<[keyof Counts, Verdict?]> {
    try {
      if (result && (await this.#settler.settle(lease, result))) return [FATES[result.verdict.action], result.verdict];
      if (lease.cancelMessage !== undefined) return ["released"];
      this.#warn(lease, LEASE_LOST);
    } catch (error) {
      if (result?.output && isRefusal(error)) {
        this.#warn(lease, "the node refused what the handler returned", { error: error.message });
        return this.#settle(lease, this.#runs.failure(lease, error.message));
      }
      this.#warn(lease, unreportedText(lease), { error: String(error) });
      if (endsWorker(error)) this.fail(error);
    }
    return ["lost"];
  }

  #warn(lease: Lease, message: string, more: object = {}): void {
    this.report({ type: "warn", message, values: { ...aboutJob(lease), ...more } });
  }
}

/** The warning for an item whose result no node has accepted. */
export function unreportedText({ cancelMessage }: Lease): string {
  const outlook = cancelMessage === undefined ? "the item may be delivered again" : "the job stays cancelled";
  return `cannot report the result; ${outlook}`;
}

function isRefusal(error: unknown): error is QueratorError {
  return (
    error instanceof QueratorError &&
    REFUSED.includes(error.code) &&
    error.outcome !== "unknown" &&
    error.reason !== "no-queue"
  );
}
