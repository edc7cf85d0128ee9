import { Buffer } from "node:buffer";
import type { QueueLeaseItem, QueueProduceItem } from "./messages.js";
import { durationText } from "./time.js";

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
  partition: number;
  /** The node had seen your `idempotencyKey` before, and added nothing. */
  repeated: boolean;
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

export function writeItem({ payload, kind, reference, headers, delayMs, at, priority }: NewItem): QueueProduceItem {
  const delay = delayMs === undefined ? undefined : durationText("delayMs", delayMs);
  return {
    kind,
    reference,
    headers: headers && { ...headers },
    delay,
    enqueue_at: at?.toISOString(),
    priority,
    ...encode(payload),
  };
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
    attempts: leased.attempts ?? 1,
    releases: leased.releases ?? 0,
    error: leased.error ?? "",
    signal,
  };
}
