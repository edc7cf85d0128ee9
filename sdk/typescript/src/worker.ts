import { Client } from "./client.js";
import { QueratorError } from "./errors.js";
import { ITEMS_MAX } from "./gathering.js";
import { dispatcher, type Handlers, type Middleware } from "./handlers.js";
import { Cancelled, readItem, type Item } from "./items.js";
import { launch, type Send } from "./loop/launch.js";
import type { Command, Failure, Plan, Report } from "./loop/protocol.js";
import { observe, type Operation } from "./telemetry.js";
import { checkedMs, deferred, TIMER_MS_MAX, type Deferred } from "./time.js";
import type { Carrier } from "./trace-context.js";
import { verbOf, verdictOf, type Counts, type Verdict } from "./verdicts.js";

/** Settings of a worker. */
export interface WorkerOptions {
  /** Supplies the URL and the key. Default: `new Client()`. */
  client?: Client;
  /** How many handlers run at a time, 1 to 1,000. Default: 10. */
  concurrency?: number;
  /** How long handlers may go on after a stop. Default: 25,000. */
  graceMs?: number;
  /** A handler that runs longer is cancelled, and its item is retried. Default: no limit. */
  maxRuntimeMs?: number;
  /** The outermost first. */
  middleware?: readonly Middleware[];
  /** `parent`, the default, continues the producer's trace; `link` starts a new one that links to it. */
  trace?: "parent" | "link";
  /** False leaves SIGTERM and SIGINT to your program, which then calls `stop`. */
  signals?: boolean;
  /** Gets the warnings, with `queue`, `id`, `attempt` and `error` where they apply. Default: `console`. */
  logger?: { warn(message: string, values: Record<string, unknown>): void };
}

/** Runs a handler for each item of a queue, and extends the leases from a thread of its own. */
export class Worker<T = unknown> {
  readonly #plan: Plan;
  readonly #options: WorkerOptions;
  readonly #dispatch: (item: Item) => Promise<unknown>;
  readonly #inHand = new Map<number, { cancel: AbortController; settled: Deferred<void> }>();
  readonly #counts: Counts = { completed: 0, retried: 0, released: 0, rejected: 0, lost: 0 };
  readonly #ended = deferred<Failure | undefined>();
  #loop?: Promise<Send>;
  #stopping = false;

  constructor(queue: string, handler: Handlers<T>, options: WorkerOptions = {}) {
    const { client = new Client(), concurrency = 10, graceMs = 25_000, maxRuntimeMs, trace = "parent" } = options;
    if (typeof queue !== "string" || !queue.trim()) throw new TypeError("queue must be a name");
    if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > ITEMS_MAX) {
      throw new RangeError(`concurrency must be a whole number from 1 to ${ITEMS_MAX}, not ${concurrency}`);
    }
    if (!["parent", "link"].includes(trace)) throw new TypeError(`trace must be 'parent' or 'link', not '${trace}'`);
    checkedMs("graceMs", graceMs, 0, TIMER_MS_MAX);
    if (maxRuntimeMs !== undefined) checkedMs("maxRuntimeMs", maxRuntimeMs, 1, TIMER_MS_MAX);
    this.#plan = { settings: client.settings, queue, concurrency, graceMs, maxRuntimeMs };
    this.#options = options;
    this.#dispatch = dispatcher(handler, options.middleware);
  }

  /** What became of its items so far. */
  get counts(): Counts {
    return { ...this.#counts };
  }

  /**
   * Works until `stop`, SIGTERM or Ctrl-C. A second signal ends the grace period. It waits for nodes that are down and
   * for a queue that does not exist yet. It rejects with a `QueratorError` if the API key is refused.
   */
  async run(): Promise<void> {
    if (this.#loop) throw new Error("a worker runs once; make a new one");
    if (this.#stopping) return;
    const onSignal = () => void this.stop(this.#stopping ? 0 : undefined);
    if (this.#options.signals ?? true) process.on("SIGTERM", onSignal).on("SIGINT", onSignal);
    this.#loop = launch(this.#plan, (report) => this.#receive(report));
    const failure = await this.#ended.promise;
    process.off("SIGTERM", onSignal).off("SIGINT", onSignal);
    for (const { cancel } of this.#inHand.values()) cancel.abort(new Cancelled("lease-lost"));
    if (failure) throw failure.code ? new QueratorError(failure.message, failure) : new Error(failure.message);
  }

  /**
   * Takes no more items. Handlers have `graceMs` to finish while their leases are still extended. Then they are
   * cancelled, and their items are released without counting the attempt. Resolves when all that is done, so a handler
   * must not await it.
   */
  async stop(graceMs: number = this.#plan.graceMs): Promise<void> {
    this.#tell({ type: "stop", graceMs: checkedMs("graceMs", graceMs, 0, TIMER_MS_MAX) });
    this.#stopping = true;
    if (this.#loop) await this.#ended.promise;
  }

  #tell(command: Command): void {
    void this.#loop?.then((send) => send(command));
  }

  #receive(report: Report): void {
    switch (report.type) {
      case "began":
        return;
      case "received": {
        const { headers: links, waitedMs: agoMs } = report;
        return void this.#observe({ type: "receive", parent: {}, links, count: links.length, agoMs }, async () => {});
      }
      case "start": {
        const held = { cancel: new AbortController(), settled: deferred() };
        if (Atomics.load(report.cancelled, 0)) held.cancel.abort();
        this.#inHand.set(report.key, held);
        const item = readItem(this.#plan.queue, report.partition, report.item, held.cancel.signal);
        return void this.#work(report.key, item, held.settled.promise);
      }
      case "cancel":
        return this.#inHand.get(report.key)?.cancel.abort(new Cancelled(report.reason));
      case "settled":
        this.#counts[report.fate]++;
        this.#inHand.get(report.key)?.settled.resolve();
        return void this.#inHand.delete(report.key);
      case "warn":
        return this.#warn(report.message, report.values);
      case "ended":
        return this.#ended.resolve(report.failure);
    }
  }

  async #work(key: number, item: Item, settled: Promise<void>): Promise<void> {
    const [verdict, parent] = await this.#process(key, item);
    const { cause, ...sendable } = verdict;
    const settle = ({ traceparent }: Carrier) => {
      this.#tell({ type: "handled", key, result: { verdict: sendable, traceparent } });
      return settled;
    };
    // The loop has decided about a cancelled item, and only needs to know that its slot is free.
    if (item.signal.aborted) return settle({});
    const about = { id: item.origin, attempt: item.attempts };
    if (verdict.action === "reject") this.#warn("item rejected", { ...about, error: verdict.error });
    else if ("cause" in verdict) this.#warn("handler failed", { ...about, error: cause });
    return this.#observe({ type: "settle", name: verbOf(verdict), parent, item }, settle);
  }

  async #process(key: number, item: Item): Promise<[Verdict, Carrier]> {
    if (this.#stopping || item.signal.aborted) return [{ action: "release" }, {}];
    if (this.#plan.maxRuntimeMs) (await this.#loop)?.({ type: "handling", key });
    const parent = this.#options.trace === "link" ? {} : item.headers;
    let own: Carrier = {};
    try {
      await this.#observe({ type: "process", parent, links: [item.headers], item }, (trace) => {
        own = trace;
        return this.#dispatch(item);
      });
      return [{ action: "complete" }, own];
    } catch (thrown) {
      return [verdictOf(thrown), own];
    }
  }

  #observe<R>(operation: Omit<Operation, "url" | "queue">, work: (trace: Carrier) => Promise<R>): Promise<R> {
    return observe({ url: this.#plan.settings.urls[0]!, queue: this.#plan.queue, ...operation }, work);
  }

  #warn(message: string, values: Record<string, unknown>): void {
    (this.#options.logger ?? console).warn(`querator: ${message}`, { queue: this.#plan.queue, ...values });
  }
}
