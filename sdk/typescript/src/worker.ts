import { setMaxListeners } from "node:events";
import { setImmediate } from "node:timers";
import { Attempt } from "./attempt.js";
import { Client } from "./client.js";
import { QueratorError } from "./errors.js";
import { ITEMS_MAX } from "./gathering.js";
import { isHandler, Router, type JobHandler, type JobHandlers, type Middleware, type Route } from "./handlers.js";
import { Cancelled, type CancelReason, type Item } from "./items.js";
import { launch, type Send } from "./loop/launch.js";
import type { Command, Failure, Plan, Report, Start } from "./loop/protocol.js";
import { CANCELLED, newSlotMemory, Slots, STARTED } from "./loop/slots.js";
import { checkOptions, warnOfUnknownOptions, type OptionNames } from "./options.js";
import { verdictOfReturn, writeOutput, type Output } from "./outputs.js";
import { onStopSignals } from "./signals.js";
import { observe, type Operation } from "./telemetry.js";
import { checkedMs, deferred, TIMER_MS_MAX, type Deferred } from "./time.js";
import type { Carrier } from "./trace-context.js";
import { describe, verbOf, withStackTrace, type Counts, type Verdict } from "./verdicts.js";

type Processed = [verdict: Verdict, trace: Carrier, output?: Output];

/** The settings of a worker. */
export interface WorkerOptions {
  /** Supplies the URL, the API key and the certificates. Default: `new Client()`. */
  client?: Client;
  /** How many handlers run at a time, over all queues: 1 to 1,000. Default: 10. */
  concurrency?: number;
  /**
   * How many more items to lease in advance, so that short handlers do not wait for calls: 0 to 1,000. If the process is
   * killed, each of them loses an attempt. Do not use it for a queue with a `rate` or `maxLeased`. Default: 0.
   */
  prefetch?: number;
  /** How long handlers may continue after a stop. Default: 25,000. */
  graceMs?: number;
  /** A handler that runs longer is cancelled, and its item is retried. Default: no limit. */
  maxRuntimeMs?: number;
  /**
   * An item whose kind has no handler is released for so long, and uses no attempt, so it survives a rolling deploy. By
   * default, such an item fails its attempt. The default of a `TaskWorker` is 30,000.
   */
  unknownKindDelayMs?: number;
  /** The outermost comes first. */
  middleware?: readonly Middleware[];
  /** `parent`, the default, continues the producer's trace. `link` starts a new trace that links to it. */
  trace?: "parent" | "link";
  /** False leaves SIGTERM and SIGINT to your program, which then calls `stop`. */
  signals?: boolean;
  /** False leaves the stack trace out of the `error` of a failed item. */
  stackTraces?: boolean;
  /** Gets the warnings, with `queue`, `id`, `attempt` and `error` where they apply. Default: `console`. */
  logger?: { warn(message: string, values: Record<string, unknown>): void };
}

const WORKER_OPTIONS: OptionNames<WorkerOptions> = {
  client: true,
  concurrency: true,
  prefetch: true,
  graceMs: true,
  maxRuntimeMs: true,
  unknownKindDelayMs: true,
  middleware: true,
  trace: true,
  signals: true,
  stackTraces: true,
  logger: true,
};
const QUEUES_MAX = 100;
const DECLARE_MS = 10_000;
/** A step whose checkpoint is not stored runs again, so its call outlasts a failover even if the client's would not. */
const CALL_MS_MIN = 60_000;

/** A symbol cannot collide with the members of a user's subclass. */
export const INTERNALS = Symbol("internals");

/** What `TaskWorker` and `FakeQueue` need of a worker. */
export interface Internals {
  router: Router;
  /** Whether the worker would run an attempt for such an item. */
  accepts(item: Pick<Item, "queue" | "kind">): boolean;
  warn(message: string, values: Record<string, unknown>): void;
  /** Runs before the first lease. */
  prepare?: (client: Client, stopping?: AbortSignal) => Promise<void>;
}

interface Held {
  key: number;
  controller: AbortController;
  /** The same as `controller.signal.aborted`, without the cost of creating the signal. */
  cancelled: boolean;
  settled: Deferred<void>;
  item?: Item;
}

/** Runs a handler for each item of one or more queues, and extends the leases from a separate thread. */
export class Worker<T = unknown> {
  /** @internal */
  readonly [INTERNALS]: Internals;
  readonly #plan: Plan;
  readonly #options: WorkerOptions;
  #client: Client | undefined;
  readonly #router: Router;
  readonly #slots: Slots;
  /** The items that are not settled, by the index of their slots. */
  readonly #held: (Held | undefined)[] = [];
  readonly #counts: Counts = { completed: 0, retried: 0, released: 0, rejected: 0, lost: 0 };
  readonly #ended = deferred<Failure | undefined>();
  readonly #stopping = new AbortController();
  readonly #closed = new AbortController();
  #began = false;
  #loop?: Promise<Send>;
  #unstarted = 0;

  /** `queues` is one name, or up to 100 names that share the concurrency. */
  constructor(queues: string | readonly string[], handler: JobHandlers<T>, options?: WorkerOptions);
  /** Creates a worker whose handlers you register with `handle`. */
  constructor(queues: string | readonly string[], options?: WorkerOptions);
  constructor(queues: string | readonly string[], second?: JobHandlers<T> | WorkerOptions, third?: WorkerOptions) {
    // No option is a function, so an object without any holds options.
    const hasHandlers = third !== undefined || isHandler(second) || Object.values(second ?? {}).some(isHandler);
    this.#options = ((hasHandlers ? third : second) as WorkerOptions | undefined) ?? {};
    this.#plan = planOf(typeof queues === "string" ? [queues] : queues, this.#options);
    this.#slots = new Slots(this.#plan.slotMemory);
    this.#router = new Router(
      hasHandlers ? (second as JobHandlers<T> | undefined) : undefined,
      this.#options.middleware,
    );
    setMaxListeners(Infinity, this.#closed.signal);
    this[INTERNALS] = {
      router: this.#router,
      accepts: (item) => this.#plan.queues.includes(item.queue) && !this.#givesBack(item),
      warn: (message, values) => this.#warn(message, values),
    };
  }

  /** The outcomes of its items so far. */
  get counts(): Counts {
    return { ...this.#counts };
  }

  /**
   * Registers the handler for a kind, or for all other kinds if `kind` is `"*"`. With `queue`, it applies only to that
   * queue and comes before the handler for all queues. Call it before `run`.
   */
  handle<P = T>(kind: string, handler: JobHandler<P> | Route, options: { queue?: string } = {}): this {
    checkOptions("the options of a handler", options, { queue: true });
    const { queue } = options;
    if (this.#began) throw new Error("register all handlers before you call run");
    if (queue !== undefined && !this.#plan.queues.includes(queue)) {
      throw new TypeError(`this worker has no queue '${queue}'; it has ${this.#plan.queues.join(", ")}`);
    }
    this.#router.add(kind, handler, queue);
    return this;
  }

  /**
   * Works until `stop`, SIGTERM or Ctrl-C. A second signal, a second or more after the first, ends the grace period. It
   * waits for nodes that are down and for queues that do not exist yet. It rejects with a `QueratorError` if a node
   * refuses the API key.
   */
  async run(): Promise<void> {
    if (this.#began) throw new Error("a worker runs once; make a new one");
    this.#router.checkServes(this.#plan.queues);
    if (this.#stopping.signal.aborted) return;
    this.#began = true;
    const onSignal = (isSecond: boolean) => void this.stop(isSecond ? 0 : undefined);
    const ignoreSignals = (this.#options.signals ?? true) ? onStopSignals(onSignal) : undefined;
    const failure = await this.#serve().finally(ignoreSignals);
    this.#closed.abort();
    for (const held of this.#held) cancel(held, "lease-lost");
    if (failure) throw failure.code ? new QueratorError(failure.message, failure) : new Error(failure.message);
  }

  /**
   * Takes no more items. Handlers have `graceMs` to finish while their leases are still extended. Then they are
   * cancelled, and their items are released without counting the attempt. Resolves when all that is done, so a handler
   * must not await it.
   */
  async stop(graceMs: number = this.#plan.graceMs): Promise<void> {
    this.#send({ type: "stop", graceMs: checkedMs("graceMs", graceMs, 0, TIMER_MS_MAX) });
    this.#stopping.abort();
    if (this.#loop) await this.#ended.promise;
  }

  async #serve(): Promise<Failure | undefined> {
    const { prepare } = this[INTERNALS];
    const { signal } = this.#stopping;
    try {
      if (prepare) await prepare(Client.forWorker({ ...this.#plan.settings, timeoutMs: DECLARE_MS }, signal), signal);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    if (signal.aborted) return undefined;
    this.#loop = launch(this.#plan, (report) => this.#receive(report), signal);
    return this.#ended.promise;
  }

  #send(command: Command): void {
    void this.#loop?.then((send) => send(command));
  }

  #receive(report: Report): void {
    switch (report.type) {
      case "began":
        return;
      case "received": {
        const { queue, headers: links, waitedMs: agoMs } = report;
        const operation = { queue, type: "receive", parent: {}, links, count: links.length, agoMs } as const;
        return void this.#observe(operation, async () => {});
      }
      case "start": {
        const { key } = report;
        const held = { key, controller: new AbortController(), cancelled: false, settled: deferred(), item: undefined };
        this.#held[this.#slots.indexOf(key)] = held;
        this.#unstarted++;
        // Each handler starts in its own task, so that its result is reported before the next one can block the thread.
        return void setImmediate(() => void this.#work(report, held));
      }
      case "cancel":
        return cancel(this.#find(report.key), report.reason, report.message);
      case "settled":
        this.#counts[report.fate]++;
        if (report.key === undefined) return;
        this.#find(report.key)?.settled.resolve();
        this.#held[this.#slots.indexOf(report.key)] = undefined;
        return;
      case "warn":
        return this.#warn(report.message, report.values);
      case "ended":
        return this.#ended.resolve(report.failure);
    }
  }

  #find(key: number): Held | undefined {
    const held = this.#held[this.#slots.indexOf(key)];
    return held?.key === key ? held : undefined;
  }

  async #work(start: Start, held: Held): Promise<void> {
    const { key, queue } = start;
    this.#unstarted--;
    // The flag overtakes a `cancel` message that is still unread.
    if (this.#slots.setFlag(key, STARTED) & CANCELLED) held.cancelled = true;
    const attempt = new Attempt(this.#router, start, {
      cancel: held.controller,
      now: Date.now,
      call: (name, fields) => this.#call(key, name, fields),
      progress: (text) => this.#send({ type: "progress", key, text: String(text) }),
    });
    const item = (held.item = attempt.item);
    const mayRun = !this.#stopping.signal.aborted && !held.cancelled;
    const [verdict, parent, output]: Processed = mayRun
      ? await this.#process(key, attempt)
      : [{ action: "release" }, {}];
    const { action, delayMs, error, cause } = verdict;
    const sendable: Verdict = { action, delayMs, error };
    if ("cause" in verdict && this.#options.stackTraces !== false) {
      sendable.error = withStackTrace(verdict.error ?? "", cause);
    }
    const settle = ({ traceparent }: Carrier) => {
      const result = { verdict: sendable, traceparent, output };
      if (this.#unstarted === 0 || !this.#slots.complete(key, result)) this.#send({ type: "handled", key, result });
      return held.settled.promise;
    };
    // The loop has already decided about a cancelled item, and only needs to know that its slot is free.
    if (held.cancelled) return settle({});
    const about = { queue, id: item.origin, attempt: item.attempts };
    if (verdict.action === "reject") this.#warn("item rejected", { ...about, error: verdict.error });
    else if ("cause" in verdict) this.#warn("handler failed", { ...about, error: cause });
    return this.#observe({ queue, type: "settle", name: verbOf(verdict), parent, item }, settle);
  }

  async #call<A>(key: number, name: string, fields: Readonly<Record<string, unknown>>): Promise<A> {
    // A released item keeps its id, so a node could take this write for one of the item's next worker.
    if (name === "queue.checkpoint" && !this.#find(key)) throw new Cancelled("lease-lost");
    const { settings } = this.#plan;
    this.#client ??= Client.forWorker(
      { ...settings, timeoutMs: Math.max(settings.timeoutMs, CALL_MS_MIN) },
      this.#closed.signal,
    );
    return this.#client.call(name, fields);
  }

  #givesBack(item: Pick<Item, "queue" | "kind">): boolean {
    return this.#options.unknownKindDelayMs !== undefined && !this.#router.find(item);
  }

  async #process(key: number, attempt: Attempt): Promise<Processed> {
    const { item } = attempt;
    if (this.#givesBack(item)) {
      const { queue, origin: id, kind } = item;
      this.#warn("no handler for this kind; the item is released for another worker", { queue, id, kind });
      return [{ action: "release", delayMs: this.#options.unknownKindDelayMs }, {}];
    }
    if (this.#plan.maxRuntimeMs) (await this.#loop)?.({ type: "handling", key });
    const parent = this.#options.trace === "link" ? {} : item.headers;
    let own: Carrier = {};
    try {
      const returned = await this.#observe(
        { queue: item.queue, type: "process", parent, links: [item.headers], item },
        (trace) => {
          own = trace;
          return attempt.run();
        },
      );
      const verdict = verdictOfReturn(returned);
      return [verdict, own, verdict.output && writeOutput(verdict.output, own)];
    } catch (thrown) {
      return [attempt.verdictOf(thrown), own];
    }
  }

  #observe<R>(operation: Operation, work: (trace: Carrier) => Promise<R>): Promise<R> {
    return observe(this.#plan.settings.urls[0]!, operation, work);
  }

  #warn(message: string, more: Record<string, unknown>): void {
    const values: Record<string, unknown> = { queue: this.#plan.queues.join(", "), ...more };
    try {
      (this.#options.logger ?? console).warn(`querator: ${message}`, values);
    } catch (failure) {
      // A logger can fail on an error that it cannot print. That must not end the worker.
      const error = describe(values.error);
      console.warn(`querator: ${message}`, { ...values, error, loggerFailure: describe(failure) });
    }
  }
}

function cancel(held: Held | undefined, reason: CancelReason, cancelMessage?: string): void {
  if (!held) return;
  if (held.item && cancelMessage !== undefined) Reflect.set(held.item, "cancelMessage", cancelMessage);
  held.cancelled = true;
  held.controller.abort(new Cancelled(reason));
}

function planOf(queues: readonly string[], options: WorkerOptions): Plan {
  warnOfUnknownOptions("the options of a worker", options, WORKER_OPTIONS);
  const { client = new Client(), concurrency = 10, graceMs = 25_000, maxRuntimeMs, trace = "parent" } = options;
  const names = Array.isArray(queues) ? Array.from<unknown>(queues) : [];
  if (names.length === 0 || !names.every((name): name is string => typeof name === "string" && name.trim() !== "")) {
    throw new TypeError("queue must be a name, or an array of names");
  }
  if (names.length > QUEUES_MAX || new Set(names).size < names.length) {
    throw new RangeError(`a worker takes up to ${QUEUES_MAX} queues, each of them once`);
  }
  if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > ITEMS_MAX) {
    throw new RangeError(`concurrency must be a whole number from 1 to ${ITEMS_MAX}, not ${concurrency}`);
  }
  const { prefetch = 0 } = options;
  if (!Number.isInteger(prefetch) || prefetch < 0 || prefetch > ITEMS_MAX) {
    throw new RangeError(`prefetch must be a whole number from 0 to ${ITEMS_MAX}, not ${prefetch}`);
  }
  if (!["parent", "link"].includes(trace)) throw new TypeError(`trace must be 'parent' or 'link', not '${trace}'`);
  if (!client?.settings) throw new TypeError("client must be a Client");
  checkedMs("graceMs", graceMs, 0, TIMER_MS_MAX);
  if (maxRuntimeMs !== undefined) checkedMs("maxRuntimeMs", maxRuntimeMs, 1, TIMER_MS_MAX);
  checkedMs("unknownKindDelayMs", options.unknownKindDelayMs ?? 1, 1);
  // An isolated item runs even if handlers that ignore their cancellation have all other slots.
  const slotMemory = newSlotMemory(concurrency + prefetch + 1);
  return { settings: client.settings, queues: names, concurrency, prefetch, slotMemory, graceMs, maxRuntimeMs };
}
