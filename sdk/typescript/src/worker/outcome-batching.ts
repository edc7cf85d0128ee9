import { Buffer } from "node:buffer";
import { durationText } from "../base/durations.js";
import { QueratorError } from "../base/errors.js";
import type { QueueLeaseResponse, QueueRetryItem } from "../base/messages.js";
import { firstSampled } from "../base/trace-context.js";
import { ERROR_BYTES_MAX, holdMsOf, verbOf, type Verdict } from "../base/verdicts.js";
import { Gatherer, type Share } from "../client/batching.js";
import type { Call, Connection } from "../transport/connection.js";
import type { Lease } from "./lease-extension.js";
import type { Result } from "./loop-protocol.js";
import type { Completion } from "./polling.js";

export const CALL_BYTES_MAX = 200_000;
const TRY_MS_MIN = 60_000;

/** An item's share of a call. */
export interface Settlement extends Share, Result {
  lease: Lease;
  written: object | string;
}

/** Lets results share a call with the next lease. */
export interface Refiller {
  /** Resolves when the results that have been collected should be sent. */
  gather: () => Promise<void>;
  /** Returns nothing if the items need a call of their own. */
  refill: (completion: Completion) => Promise<QueueLeaseResponse> | undefined;
}

/** Reports the results of items to the nodes, in as few calls as possible. */
export class Settler {
  readonly #gatherer: Gatherer<Settlement, boolean>;

  constructor(
    private readonly connection: Connection,
    private readonly refiller?: Refiller,
  ) {
    this.#gatherer = new Gatherer((batch) => this.send(batch), CALL_BYTES_MAX, refiller?.gather);
  }

  /** Resolves to false if the item was no longer leased. */
  settle(lease: Lease, result: Result): Promise<boolean> {
    const settlement = settlementOf(lease, result);
    return this.#gatherer.add(laneOf(settlement), settlement);
  }

  /** Makes one call for items of the same lane. Resolves to false for each item that was no longer leased. */
  async send(batch: Settlement[]): Promise<boolean[]> {
    const { lease: first, verdict, output, written } = batch[0]!;
    const verb = verbOf(verdict);
    const fields: Record<string, unknown> = { queue_name: first.queue, partition: first.partition };
    if (verb === "split") Object.assign(fields, written);
    else fields[verb === "retry" ? "items" : output ? "done" : "ids"] = batch.map((each) => each.written);
    if (verb === "complete" || verb === "retry") fields.partial = true;
    if (verb === "release" && verdict.delayMs) fields.delay = durationText("delayMs", verdict.delayMs);
    if (holdMsOf(verdict) > 0) fields.hold = durationText("hold", holdMsOf(verdict));
    const call: Call = {
      name: `queue.${verb}`,
      fields,
      persistent: true,
      traceparent: firstSampled(batch.map((each) => each.traceparent)),
    };
    const leases = batch.map((each) => each.lease);
    // An item with a group may pass its slot on to the next item of that group.
    const freesSlots = this.refiller && verb === "complete" && !leases.some((lease) => lease.item.group);
    const gone = new Set((freesSlots && (await this.#refill(call, leases))) || (await this.#repeat(call, leases)));
    for (const { lease } of batch) lease.confirmed = !gone.has(lease.item.id);
    // If an item is gone while its lease lasts, the attempt whose answer was lost has settled it.
    return batch.map(({ lease }) => lease.confirmed || (call.uncertain === true && performance.now() < lease.deadline));
  }

  /** Resolves to the ids that were no longer leased, or to nothing if `call` still has to be made. */
  async #refill(call: Call, leases: Lease[]): Promise<string[] | undefined> {
    const { partition, patienceMs } = leases[0]!;
    const { ids, done } = call.fields!;
    const completion = { partition, count: leases.length, ids, done, traceparent: call.traceparent, patienceMs };
    try {
      const answer = await this.refiller?.refill(completion);
      noteCancelled(leases, answer?.cancelled);
      return answer && (answer.lost ?? []);
    } catch (error) {
      // Unlike this call, a plain complete can be repeated without leasing items twice. It reports a lasting error.
      call.uncertain = !(error instanceof QueratorError) || error.outcome === "unknown";
      return undefined;
    }
  }

  /** Resolves to the ids that were no longer leased. */
  async #repeat(call: Call, leases: Lease[]): Promise<string[]> {
    const deadline = Math.max(performance.now() + TRY_MS_MIN, ...leases.map((lease) => lease.deadline));
    try {
      const answer = await this.connection.repeat(call, deadline, leases[0]!.patienceMs);
      noteCancelled(leases, answer.details?.cancelled?.split(","));
      return answer.details?.ids?.split(",") ?? [];
    } catch (error) {
      if (!(error instanceof QueratorError)) throw error;
      if (call.name !== "queue.split" || error.reason !== "not-leased") throw error;
      noteCancelled(leases, error.details.cancelled?.split(","));
      return [leases[0]!.item.id];
    }
  }
}

export function settlementOf(lease: Lease, { verdict, traceparent, output }: Result): Settlement {
  const { id } = lease.item;
  const written = verbOf(verdict) === "retry" ? retryItem(id, verdict) : output ? { id, ...output } : id;
  const bytes = written === id ? id.length : Buffer.byteLength(JSON.stringify(written));
  return { lease, verdict, traceparent, output, written, bytes, count: 1 + (output?.then?.length ?? 0) };
}

/** Only the items of one lane can share a call. */
export function laneOf({ lease, verdict, output }: Settlement): string {
  const verb = verbOf(verdict);
  // A split takes a call of its own. A quota or permission of a follow-up's queue must not affect other items.
  const targets =
    output && (output.then?.length ?? 0) && JSON.stringify([...new Set(output.then!.map((each) => each.queue_name))]);
  const variant =
    verb === "release" ? `${verdict.delayMs} ${holdMsOf(verdict)}` : verb === "split" ? lease.item.id : targets;
  return `${verb} ${lease.queue} ${lease.partition} ${variant}`;
}

/** A job can be cancelled after the worker has last asked about it. */
function noteCancelled(leases: Lease[], cancelled: string[] | undefined): void {
  if (!cancelled) return;
  const ids = new Set(cancelled);
  for (const lease of leases) if (ids.has(lease.item.id)) lease.cancelMessage ??= "";
}

function retryItem(id: string, { action, error = "", delayMs }: Verdict): QueueRetryItem {
  const text = Buffer.alloc(ERROR_BYTES_MAX);
  const length = text.write(error.replaceAll("\0", " ")); // Whole characters only.
  const delay = delayMs === undefined ? undefined : durationText("delayMs", delayMs);
  return { id, dead: action === "reject", error: text.toString("utf8", 0, length), delay };
}
