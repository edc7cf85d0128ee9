import { Buffer } from "node:buffer";
import { inspect } from "node:util";
import type { QueueLeaseItem } from "../base/messages.js";
import { Parts, readValue, type FetchParts } from "../base/parts.js";
import { warnOnce } from "../base/warnings.js";
import { readAttributes, type Attribute } from "../values/attributes.js";
import type { Steps } from "./step-methods.js";

/** A leased item. */
export interface Item<T = unknown> {
  /** Parsed JSON, a string or bytes, depending on `encoding`. Only `withSchema` checks that it is a `T`. */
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
  /** The typed values that the producer set (SQS: message attributes). */
  readonly attributes: Readonly<Record<string, Attribute>>;
  /** The `MessageId` in the SQS API. Empty unless the item has attributes or the queue has SQS settings. */
  readonly messageId: string;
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
  /** How often the item has split. */
  readonly step: number;
  /** The memo of the last `Split`. */
  readonly memo: unknown;
  /** The parts of the last `Split`, with their results. */
  readonly parts: Parts;
  /** For a follow-up, a part or a subscription's copy, the queue of the item that it came from. */
  readonly parentQueue: string;
  /** The origin of that item. */
  readonly parent: string;
  /** For a part, its place in the split, from 0. */
  readonly part: number | undefined;
  /** In a queue with `keepMs`, the last ten failed attempts, oldest first. */
  readonly failures: readonly { attempt: number; at: Date; error: string }[];
  /** Reports progress, such as `3/12`, without waiting. The latest text is sent once a second at most. */
  readonly progress: (text: string) => void;
  /** Aborted with a `Cancelled` when the handler should stop. Its result is then ignored. */
  readonly signal: AbortSignal;
}

/** What every handler gets: an `Item` with the methods for checkpoints. */
export interface JobItem<T = unknown> extends Item<T>, Steps {
  /** Reports progress, as `Item.progress` does. An object is sent as JSON. A node keeps the first 256 bytes. */
  readonly progress: (value: string | number | object) => void;
  /** The name that the producer chose. Empty if there is none. */
  readonly alias: string;
  /** Once the job was cancelled, the reason that was given, or `""`. `signal` is then aborted, as for a lost lease. */
  readonly cancelMessage: string | undefined;
}

type ReadItem = Omit<Item, "progress"> & Pick<JobItem, "progress">;
type Cancellation = Pick<AbortController, "signal">;

/** How an item reaches its node. */
export interface ItemLinks {
  parts?: FetchParts;
  progress?: (text: string) => void;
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

export const PROGRESS_BYTES_MAX = 256;

const CANCELLATION = Symbol("cancellation");

/** Node creates the signal of an `AbortController` on first use. That is expensive, and many handlers never read it. */
const LAZY_SIGNAL: PropertyDescriptor = {
  enumerable: true,
  configurable: true,
  get(this: { [CANCELLATION]: Cancellation }) {
    return this[CANCELLATION].signal;
  },
  set(this: Item, value: AbortSignal) {
    Object.defineProperty(this, "signal", { value, writable: true, enumerable: true, configurable: true });
  },
};

/** Progress is only informative, so a value that JSON cannot hold does not fail the job. */
function progressText(value: unknown): string {
  try {
    const hasOwnText = !Array.isArray(value) && (Object(value) as object).toString !== undefined;
    if (hasOwnText && String(value) !== "[object Object]") return String(value);
    const text = JSON.stringify(value);
    if (Buffer.byteLength(text) > PROGRESS_BYTES_MAX) {
      warnOnce(`progress is cut off after ${PROGRESS_BYTES_MAX} bytes, so its JSON is incomplete; report less`);
    }
    return text;
  } catch {
    return inspect(value, { showProxy: true, breakLength: Infinity });
  }
}

/** The item shares nothing that a handler could change with `leased`. Its payload is decoded later, for that handler. */
export function readItem(
  queue: string,
  partition: number,
  leased: QueueLeaseItem,
  cancel: Cancellation,
  links: ItemLinks = {},
): ReadItem {
  const item: Omit<ReadItem, "signal"> = {
    payload: undefined,
    data: Buffer.from(leased.bytes ?? "", "base64"),
    queue,
    partition,
    id: leased.id,
    origin: leased.origin ?? leased.id,
    kind: leased.kind ?? "",
    reference: leased.reference ?? "",
    encoding: leased.encoding ?? "",
    headers: { ...leased.headers },
    attributes: leased.attributes ? readAttributes(leased.attributes) : {},
    messageId: leased.message_id ?? "",
    priority: leased.priority ?? 3,
    tenant: leased.tenant ?? "",
    group: leased.group ?? "",
    attempts: leased.attempts ?? 1,
    releases: leased.releases ?? 0,
    error: leased.error ?? "",
    step: leased.step ?? 0,
    memo: readValue(leased.memo),
    parts: new Parts(leased.parts, links.parts),
    parentQueue: leased.parent_queue ?? "",
    parent: leased.parent ?? "",
    part: leased.part,
    failures: (leased.failures ?? []).map(({ attempt = 0, at = 0, error = "" }) => ({
      attempt,
      at: new Date(at),
      error,
    })),
    progress: (value) => void links.progress?.(progressText(value)),
  };
  Object.defineProperty(item, CANCELLATION, { value: cancel });
  return Object.defineProperty(item, "signal", LAZY_SIGNAL) as ReadItem;
}

/** Replaces the parts of an item that a handler may have changed, apart from its payload. */
export function renewItem<I extends Item>(item: I, leased: QueueLeaseItem): I {
  const { data, headers, attributes, memo, failures } = readItem(item.queue, item.partition, leased, item);
  return Object.assign(item, { data, headers, attributes, memo, failures });
}
