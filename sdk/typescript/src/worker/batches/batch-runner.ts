import { types } from "node:util";
import { aboutJob, type Warn } from "../../base/log.js";
import type { QueueLeaseItem } from "../../base/messages.js";
import { Done, Split } from "../../base/outputs.js";
import { checkReturned, UnfinishedWork } from "../../base/returned-values.js";
import { observe } from "../../base/telemetry.js";
import type { Carrier } from "../../base/trace-context.js";
import { attempt, verdictOf } from "../../base/verdicts.js";
import { UnknownArguments } from "../../steps/endings.js";
import { Cancelled, readItem, type CancelReason, type ItemLinks } from "../../steps/item.js";
import type { Steps } from "../../steps/step-methods.js";
import { unreadableWarning } from "../../steps/unreadable-jobs.js";
import { endingOf, UNKNOWN_KIND, type Ending, type ExecutionSettings } from "../handler-runner.js";
import type { Route, Router } from "../handlers.js";
import type { CallResult, ItemOutcome } from "./batch-calls.js";
import type { BatchHandler, BatchItem } from "./batch-handlers.js";

const LINKS_MAX = 128;
const NO_OUTPUTS = "a batch handler cannot have results, follow-ups or parts";

function refuseStep(): never {
  throw new TypeError("a batch handler cannot use steps or waits");
}

/** JavaScript has no compiler to report that a batch handler calls these. */
const NO_STEPS: Record<keyof Steps, () => never> = {
  once: refuseStep,
  save: refuseStep,
  saved: refuseStep,
  pause: refuseStep,
  waitFor: refuseStep,
  waitForAny: refuseStep,
  gather: refuseStep,
  loop: refuseStep,
  stepKey: refuseStep,
};

const refuseParts = () => Promise.reject(new TypeError(NO_OUTPUTS));

/** The items of a batch, with the partition of each. */
export interface Delivered {
  queue: string;
  partitions: number[];
  items: QueueLeaseItem[];
}

type Progress = (index: number, text: string) => void;

/** One item in one call. Its mark and its signal do not carry over to the next call. */
class Entry implements ItemLinks {
  readonly parts = refuseParts;
  readonly item: BatchItem;
  mark?: { error: unknown };
  #controller?: AbortController;

  constructor(
    { queue, partitions, items }: Delivered,
    readonly index: number,
    private readonly onProgress: Progress,
  ) {
    const item = readItem(queue, partitions[index]!, items[index]!, this, this);
    this.item = Object.assign(item, NO_STEPS, { fail: (error: unknown) => void (this.mark = { error }) });
  }

  get signal(): AbortSignal {
    return (this.#controller ??= new AbortController()).signal;
  }

  get isCancelled(): boolean {
    return this.#controller?.signal.aborted ?? false;
  }

  progress(text: string): void {
    this.onProgress(this.index, text);
  }

  cancel(reason: Cancelled): void {
    (this.#controller ??= new AbortController()).abort(reason);
  }
}

/** The headers of the first items that have a trace, for the links of a span. */
export function linksOf(items: readonly QueueLeaseItem[]): Carrier[] {
  const traced = items.filter(({ headers }) => headers?.traceparent);
  return traced.slice(0, LINKS_MAX).map(({ headers }) => headers!);
}

/** Decodes the payloads of one batch, and makes its calls one at a time. It runs on the thread of the handlers. */
export class BatchRunner {
  /** Identifies the span of the latest call. */
  traceparent?: string;
  readonly #route: Route | undefined;
  /** The decoded payloads that no handler has got yet, by index. A payload can be `undefined`, so the others are holes. */
  #payloads: unknown[] = [];
  readonly #failures = new Map<number, Ending["failure"]>();
  /** The call that is running. */
  #running?: { entries: Entry[]; isCancelled: boolean };
  #hasLoggedFailure = false;

  constructor(
    private readonly router: Router,
    private readonly settings: ExecutionSettings,
    private readonly batch: Delivered,
    private readonly warn: Warn,
  ) {
    this.#route = router.find({ queue: batch.queue, kind: batch.items[0]?.kind ?? "" });
  }

  /** The error that has decided this item's outcome, if there is one. */
  failureOf(index: number): Ending["failure"] {
    return this.#failures.get(index);
  }

  /** Aborts the signal of one item of the running call, or those of all. */
  cancel(reason: CancelReason, index?: number): void {
    if (!this.#running) return;
    const cancelled = new Cancelled(reason);
    this.#running.isCancelled ||= index === undefined;
    for (const entry of this.#running.entries)
      if (index === undefined || entry.index === index) entry.cancel(cancelled);
  }

  /** Never rejects. */
  async call(indexes: readonly number[], progress: Progress): Promise<CallResult> {
    const entries = indexes.map((index) => new Entry(this.batch, index, progress));
    const running = (this.#running = { entries, isCancelled: false });
    try {
      const marks = await this.#decode(entries);
      if (marks.length > 0 || entries.some((entry) => entry.isCancelled)) return { type: "not-called", marks };
      // The handler may change its payloads, so the next call decodes them again.
      this.#payloads = [];
      await this.#invoke(entries);
      const marked = running.isCancelled ? [] : entries.filter(({ mark }) => mark);
      return { type: "returned", marks: marked.map(({ index, mark }) => [index, this.#blame(index, mark!.error)]) };
    } catch (thrown) {
      // The loop has already decided about a cancelled call, and only needs to know that it has ended.
      return running.isCancelled ? { type: "returned", marks: [] } : this.#threw(indexes, thrown);
    } finally {
      this.#running = undefined;
    }
  }

  /** Resolves to the outcomes of the items that the handler cannot get. */
  async #decode(entries: Entry[]): Promise<[number, ItemOutcome][]> {
    const route = this.#route;
    if (!route) return entries.map((entry) => [entry.index, this.#unknownKind(entry)]);
    const refused: [number, ItemOutcome][] = [];
    for (const { index, item } of entries) {
      if (index in this.#payloads) {
        Object.assign(item, { payload: this.#payloads[index] });
        continue;
      }
      try {
        const reading = this.router.readPayload(item, route);
        if (types.isPromise(reading)) await reading;
        this.#payloads[index] = item.payload;
      } catch (thrown) {
        refused.push([index, this.#undecodable(index, thrown)]);
      }
    }
    return refused;
  }

  #invoke(entries: Entry[]): Promise<void> {
    const { queue, items } = this.batch;
    const links = linksOf(entries.map(({ index }) => items[index]!));
    const operation = { queue, type: "process", parent: {}, links, count: entries.length } as const;
    return observe(this.settings.url, operation, async (trace) => {
      this.traceparent = trace.traceparent;
      const handler = this.#route!.handler as unknown as BatchHandler;
      const returned = await handler(entries.map(({ item }) => item));
      if (returned instanceof Done || returned instanceof Split) throw new TypeError(NO_OUTPUTS);
      checkReturned(returned, "batch");
    });
  }

  #threw(indexes: readonly number[], thrown: unknown): CallResult {
    // Each half would leave its work unfinished too.
    if (attempt(() => thrown instanceof UnfinishedWork)) {
      return { type: "returned", marks: indexes.map((index) => [index, this.#blame(index, thrown)]) };
    }
    const { outcome, failure } = this.#judge(thrown);
    const [{ queue, items }, alone] = [this.batch, indexes.length === 1 ? indexes[0] : undefined];
    if (failure.requested && outcome.verdict.action !== "reject") {
      // The halves run in order, so no item before this call is still open.
      for (let index = indexes[0]!; index < items.length; index++) {
        if (!this.#failures.has(index)) this.#failures.set(index, failure);
      }
      return { type: "postponed", outcome };
    }
    if (alone !== undefined) this.#failures.set(alone, failure);
    if (this.#hasLoggedFailure || (alone !== undefined && failure.requested)) return { type: "failed", outcome };
    this.#hasLoggedFailure = true;
    const about = alone === undefined ? { queue, items: indexes.length } : aboutJob({ queue, item: items[alone]! });
    this.warn("handler failed", { ...about, error: thrown });
    return { type: "failed", outcome: { verdict: outcome.verdict } };
  }

  #unknownKind({ item }: Entry): ItemOutcome {
    const delayMs = this.settings.unknownKindDelayMs;
    return { verdict: { action: "release", delayMs }, warning: { message: UNKNOWN_KIND, values: { kind: item.kind } } };
  }

  #undecodable(index: number, thrown: unknown): ItemOutcome {
    const outcome = this.#blame(index, thrown);
    if (!attempt(() => thrown instanceof UnknownArguments)) return outcome;
    const verdict = { ...outcome.verdict, delayMs: this.settings.unknownKindDelayMs };
    return { verdict, warning: { message: unreadableWarning(thrown as UnknownArguments) } };
  }

  #blame(index: number, thrown: unknown): ItemOutcome {
    const { outcome, failure } = this.#judge(thrown);
    this.#failures.set(index, failure);
    return outcome;
  }

  #judge(thrown: unknown): { outcome: ItemOutcome; failure: NonNullable<Ending["failure"]> } {
    const { result, failure } = endingOf(verdictOf(thrown), thrown, this.settings);
    const message = result.verdict.action === "reject" ? "item rejected" : !failure.requested && "handler failed";
    const warning = message ? { message, values: { error: failure.text } } : undefined;
    return { outcome: { verdict: result.verdict, warning }, failure };
  }
}
