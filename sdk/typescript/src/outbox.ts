import { checkItem, ITEM_OPTIONS, writeItem, type ItemOptions } from "./items.js";
import { checkOptions } from "./options.js";
import { traced } from "./producing.js";
import { currentTrace } from "./telemetry.js";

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
 */
export function outboxRow<T>(queue: string, payload: T, options: ItemOptions = {}): OutboxRow {
  if (typeof queue !== "string") throw new TypeError(`queue must be a name, not ${typeof queue}`);
  checkItem("the options of outboxRow", options, ITEM_OPTIONS, checkOptions);
  const item = writeItem(payload, options);
  const trace = currentTrace();
  const { kind, utf8, ...others } = trace.traceparent ? traced(item, trace) : item;
  return { queue, kind: kind || null, payload: utf8 ?? null, options: JSON.stringify(others) };
}
