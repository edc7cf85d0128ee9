import type { NewItem } from "../client/items.js";
import { YEAR_MS } from "./durations.js";
import type { QueueDone, QueueSplitRequest } from "./messages.js";
import { checkOptions } from "./option-checks.js";
import { fromTemporal, withoutTemporal, type Duration, type WithoutTemporal } from "./temporal.js";
import type { Verdict } from "./verdicts.js";

/** A follow-up or a part. */
export interface NextItem extends NewItem {
  /** The queue that gets it. Default: the queue of the handler's item. */
  queue?: string;
}

/** Return it to complete the item with a result or with follow-ups. */
export class Done {
  /** Not named `then`, which would make the object look like a promise. */
  readonly followUps: readonly WithoutTemporal<NextItem>[];

  /**
   * `result` is up to 64 KiB of JSON, for `Client.result` or for the item's parent. `then` has up to 10,000 items, which
   * are added exactly once if this worker completes the item.
   */
  constructor(
    readonly result?: unknown,
    options: { then?: Iterable<NextItem> } = {},
  ) {
    checkOptions("the options of Done", options, { then: true });
    this.followUps = [...(options.then ?? [])].map(withoutTemporal);
  }
}

/** Return it to add up to 10,000 parts. The handler gets the item again, at the next `step`, when all have ended. */
export class Split {
  readonly parts: readonly WithoutTemporal<NextItem>[];
  /** Up to 4 KiB of JSON, which the next step reads as `item.memo`. */
  readonly memo: unknown;
  /** How long to wait for the parts. Default: the queue's `expireTimeoutMs`. */
  readonly timeoutMs: number | undefined;
  /** The item keeps waiting for a part that was dead-lettered, so that you can redrive that part. */
  declare readonly requireSuccess?: boolean;

  constructor(
    parts: Iterable<NextItem>,
    options: { memo?: unknown; timeoutMs?: Duration; requireSuccess?: boolean } = {},
  ) {
    checkOptions("the options of Split", options, { memo: true, timeoutMs: true, requireSuccess: true });
    this.parts = [...parts].map(withoutTemporal);
    this.memo = options.memo;
    this.timeoutMs = fromTemporal("timeoutMs", options.timeoutMs);
    if (options.requireSuccess) this.requireSuccess = true;
  }
}

/** How `gather` waits for its parts. */
export interface GatherOptions {
  /** Default: the queue's `expireTimeoutMs`. */
  timeoutMs?: Duration;
  /** The job keeps waiting for a part that was dead-lettered, so that you can redrive that part. */
  requireSuccess?: boolean;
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
