import { Buffer } from "node:buffer";
import type { QueueLeaseItem, QueueProduceItem } from "./messages.js";
import { durationText, optionalDuration } from "./time.js";

/** What an item can have besides its payload. */
export interface ItemOptions {
  /** Selects the handler, if the worker has several. */
  kind?: string;
  /** Your own name for the item, such as an order number. */
  reference?: string;
  /** Carried with the item. Names consist of `a-z`, `0-9` and `-`; 4 KiB in all. */
  headers?: Readonly<Record<string, string>>;
  /** Hides the item for so long. */
  delayMs?: number;
  /** Hides the item until then, by the node's clock. */
  at?: Date;
  /** From 1, which is leased first, to 5. Without it, 3. */
  priority?: number;
  /** Whose share of the workers and whose limits it falls under, such as a customer. */
  tenant?: string;
  /** Items of one tenant and group are worked on one after the other, in order. */
  group?: string;
  /** It is not added while one of its group is `waiting`, is not `done`, or was added within so many milliseconds. */
  unique?: "waiting" | "done" | number;
  /** It takes the place of the item of its group that waits. With `delayMs`, that debounces. */
  replace?: boolean;
  /** With `replace`: how long the work may be put off, counted from the first item. */
  maxDelayMs?: number;
}

/** An item to produce. */
export interface NewItem<T = unknown> extends ItemOptions {
  /** A `Uint8Array` or `ArrayBuffer` is sent as it is. Everything else becomes JSON. */
  payload: T;
}

/** An item that is stored. */
export interface Produced {
  /** Handlers see it as `origin`. Empty if the call was a repeat and the node no longer knows it. */
  id: string;
  /** That of the first item of the call. Where items have tenants or groups, this one may lie in another. */
  partition: number;
  /** The node had seen your `idempotencyKey` before, and added nothing. */
  repeated: boolean;
  /**
   * It was not added, since it is `unique`. `id` is the present id of the item that stands for it. Unknown, and
   * false, if `id` is empty.
   */
  duplicate: boolean;
}

/** A leased item. */
export interface Item<T = unknown> {
  /** The parsed JSON, or bytes if bytes were produced. Only `withSchema` checks that it is a `T`. */
  readonly payload: T;
  /** The payload as it was stored. */
  readonly data: Uint8Array;
  readonly queue: string;
  readonly partition: number;
  /** Changes with each retry. */
  readonly id: string;
  /** The id that the producer got. It never changes, so use it to recognise work that is already done. */
  readonly origin: string;
  readonly kind: string;
  readonly reference: string;
  readonly encoding: string;
  readonly headers: Readonly<Record<string, string>>;
  /** From 1, which is leased first, to 5. */
  readonly priority: number;
  readonly tenant: string;
  readonly group: string;
  /** 1 on the first delivery. */
  readonly attempts: number;
  /** How often the item was given back. */
  readonly releases: number;
  /** Why the previous attempt failed. */
  readonly error: string;
  /** Aborted with a `Cancelled` when the handler should stop. Its result is then ignored. */
  readonly signal: AbortSignal;
}

/** Why a handler should stop. */
export type CancelReason = "lease-lost" | "stopping" | "max-runtime";

/** The `reason` of an item's `signal`. */
export class Cancelled extends Error {
  override name = "Cancelled";

  constructor(readonly reason: CancelReason) {
    super(reason);
  }
}

export function writeItem(item: NewItem): QueueProduceItem {
  const { payload, kind, reference, headers, at, priority, tenant, group, replace } = item;
  return {
    kind,
    reference,
    headers: headers && { ...headers },
    delay: optionalDuration("delayMs", item.delayMs),
    enqueue_at: at?.toISOString(),
    priority,
    tenant,
    group,
    unique: uniqueText(item.unique),
    replace,
    max_delay: optionalDuration("maxDelayMs", item.maxDelayMs),
    ...encode(payload),
  };
}

function uniqueText(unique: unknown): string | undefined {
  if (unique === undefined || unique === "waiting" || unique === "done") return unique;
  if (typeof unique === "number") return durationText("unique", unique);
  throw new TypeError(`unique must be 'waiting', 'done' or milliseconds, not ${JSON.stringify(unique)}`);
}

function encode(payload: unknown): QueueProduceItem {
  const view = payload instanceof ArrayBuffer ? new Uint8Array(payload) : payload;
  if (ArrayBuffer.isView(view)) {
    return { encoding: "bytes", bytes: Buffer.from(view.buffer, view.byteOffset, view.byteLength).toString("base64") };
  }
  // JSON would turn these into {}.
  const empty = payload instanceof Promise || payload instanceof Map || payload instanceof Set;
  const utf8 = empty ? undefined : JSON.stringify(payload);
  if (utf8 === undefined)
    throw new TypeError(`a payload is JSON or bytes, not ${Object.prototype.toString.call(payload)}`);
  return { encoding: "json", utf8 };
}

const UTF8 = new TextDecoder("utf-8", { fatal: true });

export function decode({ data, encoding }: { data: Uint8Array; encoding?: string }): unknown {
  if (encoding === "bytes") return data;
  if (encoding === "text") return UTF8.decode(data);
  return data.length > 0 ? JSON.parse(UTF8.decode(data)) : null;
}

/** The payload is decoded later, for the item's handler. */
export function readItem(queue: string, partition: number, leased: QueueLeaseItem, signal: AbortSignal): Item {
  return {
    payload: undefined,
    data: Buffer.from(leased.bytes ?? "", "base64"),
    queue,
    partition,
    id: leased.id,
    origin: leased.origin ?? leased.id,
    kind: leased.kind ?? "",
    reference: leased.reference ?? "",
    encoding: leased.encoding ?? "",
    headers: leased.headers ?? {},
    priority: leased.priority ?? 3,
    tenant: leased.tenant ?? "",
    group: leased.group ?? "",
    attempts: leased.attempts ?? 1,
    releases: leased.releases ?? 0,
    error: leased.error ?? "",
    signal,
  };
}
