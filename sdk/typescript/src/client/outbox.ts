import { Buffer } from "node:buffer";
import type { QueueProduceItem } from "../base/messages.js";
import { currentTrace } from "../base/telemetry.js";
import { traced } from "../base/trace-context.js";
import { checkItem, ITEM_OPTIONS, writeItem, type ItemOptions } from "./items.js";
import { BODY_BYTES_MAX, checkProduce, checkQueueName, demand, Refused } from "./node-checks.js";

const TEXT_FIELDS = ["reference", "tenant", "group", "unique_key", "alias"] as const;

/** The values of a row in the outbox table, by the names of their columns. */
export interface OutboxRow {
  queue: string;
  kind: string | null;
  /** JSON. It is null for a payload of bytes, which `options` then contains. */
  payload: string | null;
  /** A JSON object with the item's other fields. */
  options: string;
}

/**
 * Returns a row to insert into the outbox table in your own transaction. The item is added to its queue if and only if
 * that transaction commits. The row carries the trace of the active span. This function contacts neither a database nor
 * a node.
 *
 * It throws a `TypeError` for a row that every node refuses, and a `RangeError` for a row above 5 MB.
 */
export function outboxRow<T>(queue: string, payload: T, options: ItemOptions = {}): OutboxRow {
  if (typeof queue !== "string") throw new TypeError(`queue must be a name, not ${typeof queue}`);
  checkItem("the options of outboxRow", options, ITEM_OPTIONS);
  const item = writeItem(payload, options);
  const trace = currentTrace();
  const { kind, utf8, ...others } = trace.traceparent ? traced(item, trace) : item;
  const row = { queue, kind: kind || null, payload: utf8 ?? null, options: JSON.stringify(others) };
  readOutboxRow(row);
  if (Buffer.byteLength(row.payload ?? "") + Buffer.byteLength(row.options) > BODY_BYTES_MAX) {
    throw new RangeError("an outbox row can have up to 5 MB; store large files elsewhere and send their address");
  }
  return row;
}

/** The item that a node makes of a row. Throws a `TypeError` if every node would refuse the row. */
export function readOutboxRow({ queue, kind, payload, options }: OutboxRow): QueueProduceItem {
  const withoutNulls = options?.includes("null") ? (_: string, value: unknown) => value ?? undefined : undefined;
  const item = Object.assign({}, JSON.parse(options ?? "{}", withoutNulls) as QueueProduceItem);
  if (kind) item.kind = String(kind);
  if (payload !== null) item.utf8 = payload;
  // A node converts the types that the JSON functions of databases produce.
  for (const name of TEXT_FIELDS) if (item[name] !== undefined) item[name] = String(item[name]);
  if (item.priority !== undefined) item.priority = Number(item.priority);
  item.headers &&= Object.fromEntries(Object.entries(item.headers).map(([name, value]) => [name, String(value)]));
  try {
    checkQueueName(queue);
    checkProduce({ queue_name: queue, items: [item] });
    const isUnique = [item.unique, item.unique_key, item.replace].some(Boolean);
    demand(!item.alias || !isUnique, "alias is invalid; an outbox row cannot have both an alias and 'unique'");
  } catch (error) {
    throw error instanceof Refused ? new TypeError(error.message) : error;
  }
  return item;
}
