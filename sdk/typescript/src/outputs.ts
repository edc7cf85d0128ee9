import { writeNewItem, type NewItem } from "./items.js";
import { writeJson } from "./json.js";
import type { QueueDone, QueueSplitRequest } from "./messages.js";
import { checkOptions } from "./options.js";
import { traced } from "./producing.js";
import { optionalDuration } from "./time.js";
import type { Carrier } from "./trace-context.js";
import type { Verdict } from "./verdicts.js";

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

  constructor(parts: Iterable<NextItem>, options: { memo?: unknown; timeoutMs?: number } = {}) {
    checkOptions("the options of Split", options, { memo: true, timeoutMs: true });
    this.parts = [...parts];
    this.memo = options.memo;
    this.timeoutMs = options.timeoutMs;
  }
}

/** The request fields for a `Done` or `Split`. */
export type Output = Omit<QueueDone, "id"> & Partial<Pick<QueueSplitRequest, "parts" | "memo" | "timeout">>;

export function verdictOfReturn(returned: unknown): Verdict {
  if (returned instanceof Done) return { action: "complete", output: returned };
  return returned instanceof Split ? { action: "split", output: returned } : { action: "complete" };
}

export function writeOutput(output: Done | Split, trace: Carrier): Output {
  const json = (value: unknown, rule: string) => (value === undefined ? undefined : writeJson(value, rule));
  const write = ({ queue, ...item }: NextItem) => {
    const written = { ...writeNewItem(item), queue_name: queue };
    return trace.traceparent ? traced(written, trace) : written;
  };
  if (output instanceof Done) {
    return { result: json(output.result, "a result is JSON"), then: output.followUps.map(write) };
  }
  const timeout = optionalDuration("timeoutMs", output.timeoutMs);
  return { parts: output.parts.map(write), memo: json(output.memo, "a memo is JSON"), timeout };
}
