import { Buffer } from "node:buffer";
import { parseDuration, TIMER_MS_MAX } from "../base/durations.js";
import type { QueueExtendedItem, QueueExtendResponse, QueueLeaseItem, QueueLeaseResponse } from "../base/messages.js";
import { ITEMS_MAX } from "../client/batching.js";
import { PROGRESS_BYTES_MAX, type CancelReason } from "../steps/item.js";
import { ATTEMPT_MS, type Connection } from "../transport/connection.js";
import { CancelChecks } from "./cancel-checks.js";

const INTERVAL_MS_MIN = 50;
/** Most short jobs end within this time, and so never need to be watched. */
const YOUNG_MS = 200;
/** A lease with less time than this is watched at once. */
const SHORT_LEASE_MS = 3000;
const PROGRESS_MS = 1000;

type Arrival = Pick<Lease, "queue" | "partition" | "cancellable" | "askedAt" | "receivedAt">;

/** An item that the worker holds. Times are by `performance.now()`, so a wrong clock does no harm. */
export class Lease {
  /** How long to wait for one node, so that there is time to ask another. */
  readonly patienceMs: number;
  /** When its lease call began. */
  readonly askedAt: number;
  readonly receivedAt: number;
  readonly queue: string;
  readonly partition: number;
  /** The nodes support cancelling, so the worker can ask them about it. */
  readonly cancellable: boolean;
  deadline: number;
  lost = false;
  /** Set once a node has reported that the job was cancelled. The lease is still extended. */
  cancelMessage?: string;
  onCancel?: (lease: Lease) => void;
  onLoss?: (lease: Lease) => void;
  /** A node has confirmed the result. Otherwise another client may have released the item. */
  confirmed = false;
  extending = false;
  /** When it is next extended. */
  dueAt = Infinity;
  /** Its index among the leases that are not watched yet, or -1. */
  youngIndex = -1;
  progress = "";
  /** The progress that the last extension carried. */
  reported = "";
  reportedAt = -Infinity;
  #interrupted?: PromiseWithResolvers<CancelReason | "revoked">;

  constructor(
    { queue, partition, cancellable, askedAt, receivedAt }: Arrival,
    readonly item: QueueLeaseItem,
    left: number,
  ) {
    this.askedAt = askedAt;
    this.receivedAt = receivedAt;
    this.queue = queue;
    this.partition = partition;
    this.cancellable = cancellable;
    this.deadline = receivedAt + left;
    this.patienceMs = Math.min(Math.max(left / 4, 500), ATTEMPT_MS);
  }

  /** An item is revoked if its handler cannot start because the event loop is blocked. */
  get interrupted(): PromiseWithResolvers<CancelReason | "revoked"> {
    return (this.#interrupted ??= Promise.withResolvers());
  }

  /** It reads the clock, because after a pause of the process, the timer that sets `lost` may not have run yet. */
  get mayStart(): boolean {
    return !this.lost && this.cancelMessage === undefined && performance.now() < this.deadline;
  }
}

/** The call has taken `waitedMs`, and its answer may have been waiting in this process for the last `unreadMs` of that. */
export function leasesOf(
  queue: string,
  { partition = 0, items = [], cancellable = false }: QueueLeaseResponse,
  { waitedMs, unreadMs }: { waitedMs: number; unreadMs: number },
): Lease[] {
  const receivedAt = performance.now();
  const common = { queue, partition, cancellable, askedAt: receivedAt - waitedMs, receivedAt };
  let left = 0;
  return items.map((item, index) => {
    if (item.lease_left !== items[index - 1]?.lease_left) left = parseDuration(item.lease_left);
    return new Lease(common, item, left - Math.min(unreadMs, waitedMs));
  });
}

/** Identifies the item's tenant and group within its queue, if it has a group. */
export function groupKey({ tenant, group }: QueueLeaseItem): string | undefined {
  return group ? JSON.stringify([tenant, group]) : undefined;
}

/** The items of each tenant and group, in order. An item without a group is alone. */
export function byGroup(leases: Lease[]): Lease[][] {
  if (!leases.some((lease) => lease.item.group)) return leases.map((lease) => [lease]);
  const groups = new Map<unknown, Lease[]>();
  for (const lease of leases) {
    const key = groupKey(lease.item) ?? lease;
    const group = groups.get(key);
    if (group) group.push(lease);
    else groups.set(key, [lease]);
  }
  return [...groups.values()];
}

/** Extends all leases of a partition in one call when a third of one is over, and notices when one is lost. */
export class LeaseKeeper {
  readonly #watched = new Set<Lease>();
  readonly #checks: CancelChecks;
  readonly #young: (Lease | undefined)[] = [];
  #youngTimer?: NodeJS.Timeout;
  /** One timer serves all watched leases. It is set for the first time at which one is due or ends. */
  #timer?: NodeJS.Timeout;
  #timerAt = Infinity;

  constructor(
    private readonly connection: Connection,
    private readonly failed: (queue: string, error: unknown) => void,
  ) {
    this.#checks = new CancelChecks(connection, (lease, answer) => this.#note(lease, answer));
  }

  /** A lease that has run out on its way here is not watched, so that it does not count as lost before it is released. */
  hold(lease: Lease): void {
    if (lease.deadline <= lease.receivedAt) return;
    if (lease.deadline - lease.receivedAt < SHORT_LEASE_MS) return this.#watch(lease);
    lease.youngIndex = this.#young.push(lease) - 1;
    this.#youngTimer ??= setTimeout(() => this.#watchYoung(YOUNG_MS), YOUNG_MS);
  }

  /** Starts to watch the young leases that have been held for at least `ageMs`. */
  #watchYoung(ageMs = 0): void {
    this.#youngTimer = void clearTimeout(this.#youngTimer);
    const now = performance.now();
    for (const lease of this.#young.splice(0)) {
      if (!lease) continue;
      if (now - lease.receivedAt >= ageMs) this.#watch(lease);
      else this.hold(lease);
    }
  }

  #watch(lease: Lease): void {
    lease.youngIndex = -1;
    this.#watched.add(lease);
    if (lease.cancellable) this.#checks.add(lease);
    this.#schedule(lease, performance.now() - lease.receivedAt);
  }

  /** `ageMs` is the time since the lease was granted or extended. */
  #schedule(lease: Lease, ageMs = 0): void {
    const now = performance.now();
    const left = Math.max(lease.deadline - now, 0);
    lease.extending = false;
    lease.dueAt = now + Math.max((left + ageMs) / 3 - ageMs, INTERVAL_MS_MIN);
    this.#wakeAt(Math.min(lease.dueAt, lease.deadline));
    if (lease.progress !== lease.reported) this.#reportSoon(lease);
  }

  #wakeAt(time: number): void {
    if (time >= this.#timerAt) return;
    clearTimeout(this.#timer);
    this.#timerAt = time;
    this.#timer = setTimeout(() => this.#wake(), Math.min(Math.max(time - performance.now(), 0), TIMER_MS_MAX));
  }

  #wake(): void {
    this.#timerAt = Infinity;
    const now = performance.now();
    let next = Infinity;
    for (const lease of this.#watched) {
      if (lease.dueAt <= now) this.#due(lease);
      if (lease.deadline <= now) this.#lose(lease);
      else next = Math.min(next, lease.deadline, lease.extending ? Infinity : lease.dueAt);
    }
    this.#wakeAt(next);
  }

  /** Brings the next extension forward, so that it carries the progress. */
  report(lease: Lease, text: string): void {
    if (lease.youngIndex >= 0) this.#watchYoung();
    const wasReported = lease.progress === lease.reported;
    const bytes = Buffer.alloc(PROGRESS_BYTES_MAX);
    lease.progress = bytes.toString("utf8", 0, bytes.write(text.replaceAll("\0", " ")));
    if (wasReported && lease.progress !== lease.reported && !lease.extending) this.#reportSoon(lease);
  }

  #reportSoon(lease: Lease): void {
    lease.dueAt = Math.min(lease.dueAt, lease.reportedAt + PROGRESS_MS);
    if (this.#watched.has(lease)) this.#wakeAt(lease.dueAt);
  }

  drop(lease: Lease): void {
    if (lease.youngIndex >= 0) {
      this.#young[lease.youngIndex] = undefined;
      lease.youngIndex = -1;
      return;
    }
    this.#watched.delete(lease);
    this.#checks.delete(lease);
    if (this.#watched.size > 0) return;
    clearTimeout(this.#timer);
    this.#timerAt = Infinity;
  }

  interruptAll(): void {
    this.#watchYoung();
    for (const lease of this.#watched) lease.interrupted.resolve("stopping");
  }

  #note(lease: Lease, { lost, cancelled, cancel_message = "" }: QueueExtendedItem): void {
    if (cancelled) {
      this.#checks.delete(lease);
      lease.cancelMessage = cancel_message;
      lease.onCancel?.(lease);
    } else if (lost) {
      this.#lose(lease);
    }
  }

  #lose(lease: Lease): void {
    this.drop(lease);
    lease.lost = true;
    lease.interrupted.resolve("lease-lost");
    lease.onLoss?.(lease);
  }

  #due(first: Lease): void {
    if (first.extending) return;
    const leases = [...this.#watched].filter(
      (lease) =>
        lease.queue === first.queue &&
        lease.partition === first.partition &&
        lease.progress === first.progress &&
        !lease.extending,
    );
    for (const lease of leases) {
      lease.extending = true;
      if (lease.reported !== lease.progress) lease.reportedAt = performance.now();
      lease.reported = lease.progress;
    }
    while (leases.length > 0) void this.#extend(first, leases.splice(0, ITEMS_MAX));
  }

  async #extend({ queue, partition, deadline, patienceMs, reported }: Lease, leases: Lease[]): Promise<void> {
    const fields = {
      queue_name: queue,
      partition,
      ids: leases.map((lease) => lease.item.id),
      progress: reported || undefined,
    };
    let answer: QueueExtendResponse = {};
    try {
      answer = await this.connection.repeat({ name: "queue.extend", fields, persistent: true }, deadline, patienceMs);
    } catch (error) {
      if (error instanceof Error && error.name === "AbortError") return; // The worker has ended.
      this.failed(queue, error);
    }
    const extensions = new Map(answer.items?.map((each) => [each.id, each]));
    for (const lease of leases.filter((each) => this.#watched.has(each))) {
      const extension = extensions.get(lease.item.id);
      if (extension) this.#note(lease, extension);
      if (lease.lost) continue;
      if (extension?.lease_left) lease.deadline = performance.now() + parseDuration(extension.lease_left);
      this.#schedule(lease);
    }
  }
}
