import { endsWorker } from "../../base/errors.js";
import { aboutJob } from "../../base/log.js";
import { verbOf, type Counts, type Verdict } from "../../base/verdicts.js";
import { FATES, LEASE_LOST, unreportedText } from "../deliveries.js";
import { groupKey, type Lease, type LeaseKeeper } from "../lease-extension.js";
import type { Death, Report } from "../loop-protocol.js";
import { CALL_BYTES_MAX, laneOf, settlementOf, type Settlement, type Settler } from "../outcome-batching.js";
import type { QueueLimits } from "../queue-limits.js";
import { ABANDONED, COMPLETED, RELEASED, type ItemOutcome } from "./batch-calls.js";

/** At most this many items of a batch are logged individually. */
const LOGGED_MAX = 10;

interface Entry {
  readonly index: number;
  readonly lease: Lease;
  outcome: ItemOutcome;
  /** It stays `lost` unless a node accepts the outcome. */
  fate: keyof Counts;
  /** Why the outcome could not be reported. */
  error?: string;
  death?: Death;
}

/** Where the outcomes come from. Items that never had a call have no slot. */
export interface Origin {
  slot?: number;
  calls: number;
  traceparent?: string;
}

/** Reports the outcomes of a batch to the nodes, counts them, and logs its failures. */
export class BatchOutcomes {
  readonly #settler: Settler;
  readonly #keeper: LeaseKeeper;
  readonly #limits: QueueLimits;

  constructor(
    dependencies: { settler: Settler; keeper: LeaseKeeper; limits: QueueLimits },
    private readonly report: (report: Report) => void,
    private readonly fail: (error: unknown) => void,
  ) {
    this.#settler = dependencies.settler;
    this.#keeper = dependencies.keeper;
    this.#limits = dependencies.limits;
  }

  /** The leases belong to one queue, and are at most 1,000. */
  async settle(leases: readonly Lease[], outcomes: ItemOutcome[], origin: Origin = { calls: 0 }): Promise<void> {
    const entries = leases.map((lease, index): Entry => ({ index, lease, outcome: outcomes[index]!, fate: "lost" }));
    const isSent = ({ lease, outcome }: Entry) => !lease.lost && outcome !== ABANDONED;
    for (const entry of entries) if (!isSent(entry)) this.#end(entry, false);
    const partitions = groupBy(entries.filter(isSent), ({ lease }) => lease.partition);
    await Promise.all(partitions.map((each) => this.#settlePartition(each, origin.traceparent)));
    const counts: Counts = { completed: 0, retried: 0, released: 0, rejected: 0, lost: 0 };
    for (const { fate } of entries) counts[fate]++;
    const deaths = counts.completed === entries.length ? [] : await this.#logItems(entries);
    this.report({ type: "batch-settled", slot: origin.slot, counts, deaths });
    const { retried, rejected, released, lost } = counts;
    if (retried + rejected + lost === 0) return;
    const about = { queue: leases[0]!.queue, items: leases.length, calls: origin.calls };
    const values = { ...about, retried, rejected, released, lost };
    this.report({ type: "warn", message: "a batch had failures", values });
  }

  /**
   * The order keeps each group in order. Its completed items leave in one request, its first other item gets its outcome
   * and its delay next, and only then are the items behind that one released.
   */
  async #settlePartition(entries: Entry[], traceparent?: string): Promise<void> {
    const completed = entries.filter(({ outcome }) => outcome === COMPLETED);
    const others = entries.filter(({ outcome }) => outcome !== COMPLETED);
    const settlement = ({ lease, outcome }: Entry) => settlementOf(lease, { verdict: outcome.verdict, traceparent });
    if (completed.length > 0) await this.#send(completed, completed.map(settlement));
    if (others.length === 0) return;
    const unfinished = new Set(
      completed.filter(({ fate }) => fate === "lost").map(({ lease }) => groupKey(lease.item)),
    );
    for (const entry of others) {
      if (entry.lease.item.group && unfinished.has(groupKey(entry.lease.item))) entry.outcome = RELEASED;
    }
    const shares = others.map((entry) => ({ entry, ...settlement(entry) }));
    const ordered = shares.sort((one, other) => rankOf(one.verdict) - rankOf(other.verdict));
    for (const request of groupBy(ordered, laneOf).flatMap(withinBodyLimit)) {
      const sent = request.map(({ entry }) => entry);
      await this.#send(sent, request);
    }
  }

  /** Makes one request. */
  async #send(entries: Entry[], settlements: Settlement[]): Promise<void> {
    const [began, { lease, verdict, traceparent }] = [performance.now(), settlements[0]!];
    try {
      const accepted = await this.#settler.send(settlements);
      // The node takes back the items behind a failed one of their group, so their release may find them gone.
      entries.forEach((entry, index) => this.#end(entry, accepted[index]! || rankOf(verdict) === PLAIN_RELEASE));
    } catch (error) {
      for (const entry of entries) this.#end(Object.assign(entry, { error: String(error) }), false);
      if (endsWorker(error)) this.fail(error);
    }
    const span = { queue: lease.queue, name: verbOf(verdict), count: entries.length, agoMs: performance.now() - began };
    this.report({ type: "span", operation: { ...span, type: "settle", parent: traceparent ? { traceparent } : {} } });
  }

  #end(entry: Entry, isAccepted: boolean): void {
    this.#keeper.drop(entry.lease);
    if (isAccepted) entry.fate = FATES[entry.outcome.verdict.action];
    else if (entry.lease.cancelMessage !== undefined && entry.error === undefined) entry.fate = "released";
  }

  /** Resolves to the last failures of jobs, which the main thread logs with their errors. They come before other lines. */
  async #logItems(entries: Entry[]): Promise<[number, Death][]> {
    for (const entry of entries) {
      const hasFailed = ["retried", "rejected"].includes(entry.fate) && entry.lease.cancelMessage === undefined;
      if (hasFailed) entry.death = await this.#limits.deathAfter(entry.lease, entry.outcome.verdict);
    }
    const notable = [
      ...entries.filter(({ death }) => death),
      ...entries.filter((each) => !each.death && warningOf(each)),
    ];
    const logged = notable.slice(0, LOGGED_MAX);
    for (const entry of logged) {
      const { message, values } = warningOf(entry) ?? {};
      if (message) this.report({ type: "warn", message, values: { ...aboutJob(entry.lease), ...values } });
    }
    return logged.flatMap(({ index, death }) => (death ? [[index, death]] : []));
  }
}

const [RETRY, DELAYED_RELEASE, PLAIN_RELEASE] = [0, 1, 2];

/** The place of an outcome among those that follow the completions. */
function rankOf({ action, delayMs, hold }: Verdict): number {
  if (action !== "release") return RETRY;
  return delayMs || hold ? DELAYED_RELEASE : PLAIN_RELEASE;
}

function warningOf({ lease, outcome, fate, error }: Entry): ItemOutcome["warning"] {
  if (error !== undefined) return { message: unreportedText(lease), values: { error } };
  return fate === "lost" ? { message: LEASE_LOST } : outcome.warning;
}

/** Keeps the order within each group, and orders the groups by their first values. */
function groupBy<V>(values: V[], keyOf: (value: V) => unknown): V[][] {
  return [...Map.groupBy(values, keyOf).values()];
}

/** The errors of many retries do not fit into one request. */
function withinBodyLimit<S extends Settlement>(lane: S[]): S[][] {
  const requests: S[][] = [];
  let bytes = Infinity;
  for (const settlement of lane) {
    bytes += settlement.bytes;
    if (bytes > CALL_BYTES_MAX) {
      requests.push([]);
      bytes = settlement.bytes;
    }
    requests.at(-1)!.push(settlement);
  }
  return requests;
}
