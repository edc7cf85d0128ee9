import { Buffer } from "node:buffer";
import { hash, randomUUID } from "node:crypto";
import { QueratorError } from "../base/errors.js";
import type { QueueProduceItem } from "../base/messages.js";
import { firstSampled, traced, type Carrier } from "../base/trace-context.js";
import type { Call, Connection } from "../transport/connection.js";
import { NextKeys } from "../transport/idempotency-keys.js";
import { Gatherer, ITEMS_MAX, type Share } from "./batching.js";
import type { Produced } from "./items.js";

const CALL_BYTES_MAX = 900_000; // nginx takes 1 MiB by default.

interface Produce extends Share {
  queue: string;
  items: QueueProduceItem[];
  key?: string;
  traceparent?: string;
  deadline: number;
}

/** Turns the produces of many callers into few calls. */
export class Producer {
  readonly #gatherer = new Gatherer((shares: Produce[]) => this.#send(shares), CALL_BYTES_MAX);
  readonly #nextKeys = new NextKeys();

  constructor(
    private readonly connection: Connection,
    private readonly timeoutMs: number,
  ) {}

  produce(queue: string, items: QueueProduceItem[], key: string | undefined, trace: Carrier): Promise<Produced[]> {
    return items.length > ITEMS_MAX ? this.#addInParts(queue, items, key, trace) : this.#add(queue, items, key, trace);
  }

  async #addInParts(
    queue: string,
    items: QueueProduceItem[],
    key: string | undefined,
    trace: Carrier,
  ): Promise<Produced[]> {
    const produced: Produced[] = [];
    for (let start = 0; start < items.length; start += ITEMS_MAX) {
      const ownKey = key && start > 0 ? hash("sha256", `${start}:${key}`) : key;
      try {
        produced.push(...(await this.#add(queue, items.slice(start, start + ITEMS_MAX), ownKey, trace)));
      } catch (error) {
        throw start > 0 && error instanceof QueratorError ? afterStoring(start, error) : error;
      }
    }
    return produced;
  }

  #add(queue: string, items: QueueProduceItem[], key: string | undefined, trace: Carrier): Promise<Produced[]> {
    // A repeat under the caller's key must have the same items. These get the trace from the HTTP header.
    if (trace.traceparent && !key) items = items.map((item) => traced(item, trace));
    return this.#gatherer.add(queue, {
      queue,
      items,
      key,
      traceparent: trace.traceparent,
      deadline: performance.now() + this.timeoutMs,
      bytes: Buffer.byteLength(JSON.stringify(items)),
      count: items.length,
      alone: Boolean(key),
    });
  }

  async #send(shares: Produce[]): Promise<Produced[][]> {
    const { queue, key, deadline } = shares.at(-1)!;
    if (deadline <= performance.now()) {
      throw new QueratorError(`the timeout passed while earlier items for '${queue}' were being sent`);
    }
    const items: QueueProduceItem[] = [];
    for (const share of shares) items.push(...share.items);
    const offer = key ? undefined : this.#nextKeys.take(queue);
    const fields = { queue_name: queue, items, idempotency_key: key ?? offer?.key ?? randomUUID() };
    // The node would put the call's trace on items that have none.
    const traces = shares.map((share) => share.traceparent);
    const safe = shares.length === 1 || items.every((item) => item.headers?.traceparent);
    const traceparent = safe ? (firstSampled(traces) ?? traces[0]) : undefined;
    const call: Call = { name: "queue.produce", fields, traceparent, partition: offer?.partition };
    const answer = await this.connection.repeat(call, deadline);
    if (call.offer && !key) this.#nextKeys.put(queue, call.offer);
    const { ids = [], partition = 0 } = answer;
    const repeated = Boolean(key && answer.repeated);
    const duplicates = new Set(answer.duplicates);
    const produced = (index: number) => ({
      id: ids[index] ?? "",
      partition,
      repeated,
      duplicate: duplicates.has(index),
    });
    let next = 0;
    return shares.map((share) => share.items.map(() => produced(next++)));
  }
}

/** The error of a list whose first `count` items are stored. */
function afterStoring(count: number, cause: QueratorError): QueratorError {
  const others = cause.outcome === "unknown" ? "may or may not be" : "are not";
  const message = `the first ${count} items are stored, and the next ones ${others}: ${cause.message}`;
  const details = { ...cause.details, stored: String(count) };
  return new QueratorError(message, { code: cause.code, outcome: "unknown", details, cause });
}
