import { Buffer } from "node:buffer";
import type { GatherOptions } from "./checkpoints.js";
import { checkItem, NEW_ITEM, writeItem, type NewItem } from "./items.js";
import { writeJson } from "./json.js";
import type { QueueDone, QueueProduceItem, QueueSplitRequest } from "./messages.js";
import { checkOptions } from "./options.js";
import { traced } from "./producing.js";
import { optionalDuration, YEAR_MS } from "./time.js";
import type { Carrier } from "./trace-context.js";
import { describe, Reject, type Verdict } from "./verdicts.js";

const KIB_MAX = { result: 64, memo: 4, signal: 64 };
const ITEMS_MAX = 10_000;

/** A follow-up or a part. */
export interface NextItem extends NewItem {
  /** The queue that gets it. Default: the queue of the handler's item. */
  queue?: string;
}

/** Return it to complete the item with a result or with follow-ups. */
export class Done {
  /** Not named `then`, which would make the object look like a promise. */
  readonly followUps: readonly NextItem[];

  /**
   * `result` is up to 64 KiB of JSON, for `Client.result` or for the item's parent. `then` has up to 10,000 items, which
   * are added exactly once if this worker completes the item.
   */
  constructor(
    readonly result?: unknown,
    options: { then?: Iterable<NextItem> } = {},
  ) {
    checkOptions("the options of Done", options, { then: true });
    this.followUps = [...(options.then ?? [])];
  }
}

/** Return it to add up to 10,000 parts. The handler gets the item again, at the next `step`, when all have ended. */
export class Split {
  readonly parts: readonly NextItem[];
  /** Up to 4 KiB of JSON, which the next step reads as `item.memo`. */
  readonly memo: unknown;
  /** How long to wait for the parts. Default: the queue's `expireTimeoutMs`. */
  readonly timeoutMs: number | undefined;
  /** The item keeps waiting for a part that was dead-lettered, so that you can redrive that part. */
  declare readonly requireSuccess?: boolean;

  constructor(
    parts: Iterable<NextItem>,
    options: { memo?: unknown; timeoutMs?: number; requireSuccess?: boolean } = {},
  ) {
    checkOptions("the options of Split", options, { memo: true, timeoutMs: true, requireSuccess: true });
    this.parts = [...parts];
    this.memo = options.memo;
    this.timeoutMs = options.timeoutMs;
    if (options.requireSuccess) this.requireSuccess = true;
  }
}

/** The split of `item.gather`. */
export class Gather extends Split {
  constructor(
    readonly name: string,
    parts: Iterable<NextItem>,
    options: GatherOptions,
  ) {
    super(parts, options);
  }
}

/** The split of a pause, or of a wait for signals. A wait that is too long for one split is repeated. */
export class Wait extends Split {
  constructor(
    readonly until: string[],
    readonly remainingMs: number,
  ) {
    super([], { timeoutMs: Math.min(Math.max(remainingMs, 1), YEAR_MS) });
  }
}

/** The request fields for a `Done` or `Split`. */
export type Output = Omit<QueueDone, "id"> & Omit<QueueSplitRequest, "queue_name" | "partition" | "id">;

export function verdictOfReturn(returned: unknown): Verdict {
  if (returned instanceof Done) return { action: "complete", output: returned };
  return returned instanceof Split ? { action: "split", output: returned } : { action: "complete" };
}

/** Throws for what cannot be sent, so that it fails only the attempt of its own item. */
export function writeOutput(output: Done | Split, trace: Carrier): Output {
  if (output instanceof Done) {
    const result = orReject("the result", () => writeValue("result", output.result));
    return output.followUps.length > 0 ? { result, then: writeItems(output.followUps, trace) } : { result };
  }
  const timeout = optionalDuration("timeoutMs", output.timeoutMs);
  if (output instanceof Wait)
    return output.until.length > 0 ? { until: output.until, timeout } : { sleep: true, timeout };
  return {
    parts: writeItems(output.parts, trace),
    memo: orReject("the memo", () => writeValue("memo", output.memo)),
    timeout,
    require_success: output.requireSuccess,
    gather: output instanceof Gather ? output.name : undefined,
  };
}

/** A retry would repeat the finished work, and fail in the same way. */
function orReject<T>(what: string, write: () => T): T {
  try {
    return write();
  } catch (cause) {
    throw new Reject(`${what} cannot be stored: ${describe(cause)}`, { cause });
  }
}

export function writeValue(name: keyof typeof KIB_MAX, value: unknown): string | undefined {
  if (value === undefined) return undefined;
  return checkedSize(name, writeJson(value, `a ${name} is JSON`), KIB_MAX[name]);
}

export function checkedSize(name: string, text: string, kibMax: number): string {
  const [bytes, bytesMax] = [Buffer.byteLength(text), kibMax * 1024];
  if (bytes <= bytesMax) return text;
  throw new RangeError(
    `${name} is invalid; cannot be greater than '${bytesMax}' bytes: a ${name} is up to ${kibMax} KiB of JSON, ` +
      `but this one has ${bytes} bytes; store large data elsewhere, and return its address`,
  );
}

function writeItems(items: readonly NextItem[], trace: Carrier): QueueProduceItem[] {
  if (items.length > ITEMS_MAX) {
    throw new RangeError(`a handler can return up to ${ITEMS_MAX} follow-ups or parts, not ${items.length}`);
  }
  const written = items.map(({ queue, ...item }) => {
    checkItem("an item", item, NEW_ITEM, checkOptions);
    const fields = orReject("a follow-up or part", () => writeItem(item.payload, item));
    fields.queue_name = queue;
    return trace.traceparent ? traced(fields, trace) : fields;
  });
  // The copy holds none of the handler's objects, which may be impossible to pass to another thread.
  return JSON.parse(JSON.stringify(written)) as QueueProduceItem[];
}
