// An item that is to be produced, and its wire format.
import { types } from "node:util";
import { durationText, optionalDuration } from "../base/durations.js";
import type { QueueProduceItem } from "../base/messages.js";
import { checkOptions, finite, type OptionNames } from "../base/option-checks.js";
import { fromTemporal, type Duration, type Time } from "../base/temporal.js";
import { writeAttributes, type Attribute } from "../values/attributes.js";
import { encode } from "../values/payloads.js";

/** What an item can have besides its payload. */
export interface ItemOptions {
  /** Selects the handler, if the worker has several. */
  kind?: string;
  /** Your own name for the item, such as an order number. */
  reference?: string;
  /**
   * A name of 1 to 128 visible ASCII characters, which you can use in place of the id. It does not deduplicate. The
   * queue needs `keepMs`.
   */
  alias?: string;
  /** Carried with the item. Names consist of `a-z`, `0-9` and `-`; 4 KiB in all. */
  headers?: Readonly<Record<string, string>>;
  /** Up to 10 typed values of 1 MiB in all (SQS: message attributes). */
  attributes?: Readonly<Record<string, string | number | bigint | Uint8Array | Attribute>>;
  /** Hides the item for so long. */
  delayMs?: Duration;
  /** Hides the item until then, by the node's clock. */
  at?: Time;
  /** From 1, which is leased first, to 5. Without it, 3. */
  priority?: number;
  /** The customer or other party whose weight and limits apply to the item. */
  tenant?: string;
  /** Items of one tenant and group are worked on one after the other, in order. */
  group?: string;
  /**
   * The deduplication key: items with the same tenant, group and key are duplicates. With a key, `unique` defaults to
   * `waiting` and `group` to the key. Without a key, the duplicates are the items of the same tenant, group and kind
   * that also have `unique` or `replace` and no key.
   */
  uniqueKey?: string;
  /** Skips the item if a duplicate is `waiting`, is not `done`, or was added within this duration. */
  unique?: "waiting" | "done" | Duration;
  /** It replaces a waiting duplicate. With `delayMs`, this debounces. */
  replace?: boolean;
  /** With `replace`: how long the work may be put off, counted from the first item. */
  maxDelayMs?: Duration;
  /**
   * A duplicate that has begun its workflow counts as running, even while it waits for a signal or sleeps. It is not
   * replaced, and this item runs after it. Default: true. With false, `replace` deletes such a job.
   */
  protectStarted?: boolean;
}

/** An item to produce. */
export interface NewItem<T = unknown> extends ItemOptions {
  /** A `Uint8Array` or `ArrayBuffer` is sent as it is. Everything else becomes JSON, or throws a `TypeError`. */
  payload: T;
}

/** An item that is stored. */
export interface Produced {
  /** Handlers see it as `origin`. Empty if the call was a retry and the node no longer knows the id. */
  id: string;
  /** The partition of the batch's first item. An item with a tenant or a group may be stored in another one. */
  partition: number;
  /** The node had seen your `idempotencyKey` before, and added nothing. */
  repeated: boolean;
  /**
   * It was not added because of `unique`, and `id` is the current id of the existing item. If `id` is empty, this is
   * unknown and false.
   */
  duplicate: boolean;
}

export const ITEM_OPTIONS: OptionNames<ItemOptions> = {
  kind: true,
  reference: true,
  alias: true,
  headers: true,
  attributes: true,
  delayMs: true,
  at: true,
  priority: true,
  tenant: true,
  group: true,
  uniqueKey: true,
  unique: true,
  replace: true,
  maxDelayMs: true,
  protectStarted: true,
};
export const NEW_ITEM: OptionNames<NewItem> = { payload: true, ...ITEM_OPTIONS };

/** A leased item may be passed as it is, to forward it to another queue. */
export function checkItem(what: string, item: object, known: Readonly<Record<string, true>>): void {
  if (!isLeased(item)) checkOptions(what, item, known);
}

function isLeased(item: object): boolean {
  const { origin, data } = (item ?? {}) as { origin?: unknown; data?: unknown };
  return origin !== undefined && ArrayBuffer.isView(data);
}

export function writeItem(payload: unknown, item: ItemOptions): QueueProduceItem {
  const { kind, reference, headers, priority, tenant, group, replace } = item;
  if (headers && Symbol.iterator in Object(headers)) throw new TypeError("headers must be a plain object");
  // Fields that are `undefined` would make the item much slower to copy and to serialize.
  const written: QueueProduceItem = {};
  if (kind !== undefined) written.kind = kind;
  if (reference !== undefined) written.reference = reference;
  // A forwarded item is a new job, and its queue may not support aliases.
  if (item.alias !== undefined && !isLeased(item)) written.alias = item.alias;
  if (headers !== undefined) written.headers = headers && { ...headers };
  if (item.attributes !== undefined) written.attributes = item.attributes && writeAttributes(item.attributes);
  if (item.delayMs !== undefined || item.at !== undefined) Object.assign(written, writeTime(item));
  if (priority !== undefined) written.priority = finite("priority", priority ?? undefined);
  if (tenant !== undefined) written.tenant = tenant;
  if (group !== undefined) written.group = group;
  if (item.uniqueKey !== undefined) written.unique_key = item.uniqueKey;
  if (item.unique !== undefined) written.unique = uniqueText(fromTemporal("unique", item.unique));
  if (replace !== undefined) written.replace = replace;
  if (item.maxDelayMs !== undefined) written.max_delay = durationText("maxDelayMs", item.maxDelayMs);
  if (item.protectStarted !== undefined) written.protect_started = item.protectStarted;
  return Object.assign(written, encode(payload));
}

export function writeTime({ delayMs, at }: ItemOptions): Pick<QueueProduceItem, "delay" | "enqueue_at"> {
  return { delay: optionalDuration("delayMs", delayMs), enqueue_at: optionalTime("at", at) };
}

export function optionalTime(name: string, time: Time | undefined): string | undefined {
  if (time === undefined || time === null) return undefined;
  const date = fromTemporal(name, time);
  if (!isTime(date)) throw new TypeError(`${name} must be a valid Date, Temporal.Instant or Temporal.ZonedDateTime`);
  return date.toISOString();
}

/** Also true of the objects of libraries such as Day.js and Moment. */
function isTime(at: Pick<Date, "toISOString">): boolean {
  return types.isDate(at) ? Number.isFinite(at.getTime()) : typeof at.toISOString?.() === "string";
}

export function writeNewItem(item: NewItem): QueueProduceItem {
  checkItem("an item", item, NEW_ITEM);
  return writeItem(item.payload, item);
}

function uniqueText(unique: unknown): string | undefined {
  if (unique === undefined || unique === "waiting" || unique === "done") return unique;
  if (typeof unique === "number") return durationText("unique", unique);
  throw new TypeError(
    `unique must be 'waiting', 'done', milliseconds or a Temporal.Duration, not ${JSON.stringify(unique)}`,
  );
}
