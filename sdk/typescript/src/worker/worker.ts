import { setImmediate } from "node:timers";
import { hasPassed } from "../base/durations.js";
import { aboutJob, type Warn } from "../base/log.js";
import { checkOptions } from "../base/option-checks.js";
import type { Duration } from "../base/temporal.js";
import type { Carrier } from "../base/trace-context.js";
import { verbOf, type Counts } from "../base/verdicts.js";
import { Client } from "../client/client.js";
import { StepCalls } from "../steps/checkpoint-batching.js";
import type { CancelReason, Item } from "../steps/item.js";
import {
  LocalExecutor,
  NOT_STARTED,
  type Ending,
  type Execution,
  type ExecutionSettings,
  type WorkerLinks,
} from "./handler-runner.js";
import { isHandler, Router, type JobHandler, type JobHandlers, type Route } from "./handlers.js";
import { Lifecycle } from "./lifecycle.js";
import type { Plan, Report, Result, Start } from "./loop-protocol.js";
import { executionSettingsOf, planOf, type WorkerOptions } from "./options.js";
import { processOptionsOf, type ProcessOptions } from "./processes/options.js";
import { Pool } from "./processes/pool.js";
import { CANCELLED, Slots, STARTED } from "./slots.js";

const DECLARE_MS = 10_000;

/** A symbol cannot collide with the members of a user's subclass. */
export const INTERNALS = Symbol("internals");

/** What `TaskWorker` and `FakeQueue` need of a worker. */
export interface Internals {
  router: Router;
  /** Whether the worker would run an attempt for such an item. */
  accepts(item: Pick<Item, "queue" | "kind">): boolean;
  warn: Warn;
  failureHandlers?: Plan["failureHandlers"];
  /** Set for a batch worker. */
  batches?: { size: number; settings: ExecutionSettings };
  /** Runs before the first lease. */
  prepare?: (client: Client, stopping?: AbortSignal) => Promise<void>;
}

interface Held {
  key: number;
  partition: number;
  cancelled: boolean;
  settled: PromiseWithResolvers<void>;
  execution?: Execution;
  failure?: Ending["failure"];
}

/** Runs a handler for each item of one or more queues, and extends the leases from a separate thread. */
export class Worker<T = unknown> {
  /** @internal */
  readonly [INTERNALS]: Internals;
  readonly #plan: Plan;
  readonly #options: WorkerOptions;
  #stepCalls: StepCalls | undefined;
  readonly #router: Router;
  readonly #life: Lifecycle;
  readonly #warn: Warn = (message, values) => this.#life.warn(message, values);
  readonly #links: WorkerLinks = {
    started: (key, maxRuntimeMs) => {
      if (maxRuntimeMs) this.#life.sendNow({ type: "handling", key, maxRuntimeMs });
    },
    progress: (key, text) => this.#life.send({ type: "progress", key, text }),
    call: (key, name, fields) => this.#call(key, name, fields),
    warn: this.#warn,
  };
  readonly #local: LocalExecutor;
  readonly #processes: ProcessOptions | undefined;
  readonly #slots: Slots;
  /** The items that are not settled, by the index of their slots. */
  readonly #held: (Held | undefined)[] = [];
  #pool?: Pool;
  #unstarted = 0;

  /** `queues` is one name, or up to 100 names that share the concurrency. */
  constructor(queues: string | readonly string[], handler: JobHandlers<T>, options?: WorkerOptions);
  /** Creates a worker whose handlers you register with `handle`, or export from the module in `processes`. */
  constructor(queues: string | readonly string[], options?: WorkerOptions);
  constructor(queues: string | readonly string[], second?: JobHandlers<T> | WorkerOptions, third?: WorkerOptions) {
    // Only one option is a function, so an object without any other holds options.
    const holdsHandlers = Object.entries(second ?? {}).some(
      ([key, each]) => key !== "inTransaction" && isHandler(each),
    );
    const hasHandlers = third !== undefined || isHandler(second) || holdsHandlers;
    this.#options = ((hasHandlers ? third : second) as WorkerOptions | undefined) ?? {};
    this.#plan = planOf(typeof queues === "string" ? [queues] : queues, this.#options);
    this.#slots = new Slots(this.#plan.slotMemory);
    this.#router = new Router(
      hasHandlers ? (second as JobHandlers<T> | undefined) : undefined,
      this.#options.middleware,
      this.#options,
    );
    this.#local = new LocalExecutor(this.#router, executionSettingsOf(this.#plan, this.#options), this.#links);
    this.#processes = processOptionsOf(this.#options);
    this.#life = new Lifecycle(this.#plan, this.#options, {
      check: () => this.#check(),
      prepare: () => this.#prepare(),
      launched: () => this.#reportCapacity(),
      receive: (report) => this.#receive(report),
      stop: (graceMs) => this.stop(graceMs),
      close: () => this.#close(),
    });
    this[INTERNALS] = {
      router: this.#router,
      accepts: (item) => this.#plan.queues.includes(item.queue) && this.#router.find(item) !== undefined,
      warn: this.#warn,
    };
  }

  /** The outcomes of its items so far. */
  get counts(): Counts {
    return { ...this.#life.counts };
  }

  /** The port of the health probes, once they are served. The option `health: 0` picks a free port. */
  get healthPort(): number | undefined {
    return this.#life.healthPort;
  }

  /**
   * Registers the handler for a kind, or for all other kinds if `kind` is `"*"`. With `queue`, it applies only to that
   * queue and comes before the handler for all queues. Call it before `run`.
   */
  handle<P = T>(kind: string, handler: JobHandler<P> | Route, options: { queue?: string } = {}): this {
    checkOptions("the options of a handler", options, { queue: true });
    this.#life.checkNewHandler(options.queue);
    this.#router.add(kind, handler, options.queue);
    return this;
  }

  /**
   * Works until `stop`, SIGTERM or Ctrl-C. A second signal, a second or more after the first, ends the grace period. It
   * waits for nodes that are down and for queues that do not exist yet. It rejects with a `QueratorError` if a node
   * refuses the API key.
   */
  async run(): Promise<void> {
    await this.#life.run();
  }

  /**
   * Takes no more items. Handlers have `graceMs` to finish while their leases are still extended. Then they are
   * cancelled, and their items are released without counting the attempt. Resolves when all that is done, so a handler
   * must not await it.
   */
  async stop(graceMs: Duration = this.#plan.graceMs): Promise<void> {
    const stopped = this.#life.stop(graceMs);
    this.#pool?.drain();
    await stopped;
  }

  /** Calls `stop` at the end of an `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  #check(): void {
    this.#plan.routes = this.#router.describe();
    if (!this.#processes || this.#plan.routes.length > 0) this.#router.checkServes(this.#plan.queues);
  }

  async #prepare(): Promise<void> {
    const { prepare, failureHandlers } = this[INTERNALS];
    this.#plan.failureHandlers = failureHandlers;
    const signal = this.#life.stopping;
    try {
      if (prepare) await prepare(Client.forWorker({ ...this.#plan.settings, timeoutMs: DECLARE_MS }, signal), signal);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    if (this.#processes && !signal.aborted) this.#plan.routes = await this.#startPool(this.#processes).ready;
  }

  #startPool(options: ProcessOptions): Pool {
    const { queues, routes, concurrency, cancelGraceMs } = this.#plan;
    const middlewareCount = this.#options.middleware?.length ?? 0;
    const { failureBody, inTransaction } = this.#options;
    const rules = { failureBody, checksTransactions: inTransaction !== undefined };
    const execution = executionSettingsOf(this.#plan, this.#options);
    const settings = { ...execution, ...options, ...rules, queues, routes, middlewareCount };
    const context = { settings, cancelGraceMs, links: this.#links, log: this.#life.log };
    return (this.#pool = new Pool(concurrency, context, () => this.#reportCapacity()));
  }

  #reportCapacity(): void {
    const missing = this.#pool?.missing ?? 0;
    if (this.#pool) this.#life.send({ type: "capacity", missing });
    this.#life.health.set("starting", missing === this.#plan.concurrency);
    this.#life.health.set("cannot-start", this.#pool?.keepsFailing ?? false);
  }

  async #close(): Promise<void> {
    for (const held of this.#held) cancel(held, "lease-lost");
    await this.#pool?.close();
  }

  #receive(report: Report): void {
    switch (report.type) {
      case "start": {
        const { key, partition } = report;
        const held = {
          key,
          partition,
          cancelled: false,
          settled: Promise.withResolvers<void>(),
          execution: undefined,
          failure: undefined,
        };
        this.#held[this.#slots.indexOf(key)] = held;
        this.#unstarted++;
        if (this.#pool) return void this.#work(report, held);
        // Each handler starts in its own task, so that its result is reported before the next one can block the thread.
        return void setImmediate(() => void this.#work(report, held));
      }
      case "cancel":
        return cancel(this.#find(report.key), report.reason, report.message);
      case "settled": {
        const held = report.key === undefined ? undefined : this.#find(report.key);
        this.#life.counts[report.fate]++;
        if (report.death) this.#life.logDeath(report.death, held?.failure);
        held?.settled.resolve();
        if (report.key !== undefined) this.#held[this.#slots.indexOf(report.key)] = undefined;
      }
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
    const mayStart = !this.#life.stopping.aborted && !held.cancelled && !hasPassed(start.startBy);
    if (mayStart) held.execution = (this.#pool ?? this.#local).execute(start);
    const { result: ended, trace: parent = {}, failure } = (await held.execution?.ended) ?? NOT_STARTED;
    const { verdict, output, stack } = ended;
    const settle = ({ traceparent }: Carrier) => {
      const result: Result = { verdict, traceparent, output };
      if (stack) result.stack = stack;
      if (this.#unstarted === 0 || !this.#slots.complete(key, result))
        this.#life.send({ type: "handled", key, result });
      return held.settled.promise;
    };
    // The loop has already decided about a cancelled item, and only needs to know that its slot is free.
    if (held.cancelled) return settle({});
    held.failure = failure;
    if (verdict.action === "reject") this.#warn("item rejected", { ...aboutJob(start), error: failure?.text });
    else if (failure && !failure.requested) this.#warn("handler failed", { ...aboutJob(start), error: failure.thrown });
    const item = { origin: start.item.origin ?? start.item.id, partition: start.partition };
    return this.#life.observe({ queue, type: "settle", name: verbOf(verdict), parent, item }, settle);
  }

  async #call<A>(key: number, name: string, fields: Readonly<Record<string, unknown>>): Promise<A> {
    this.#stepCalls ??= new StepCalls(this.#plan.settings, this.#life.closed);
    return this.#stepCalls.call(name, fields, () => this.#find(key));
  }
}

function cancel(held: Held | undefined, reason: CancelReason, cancelMessage?: string): void {
  if (!held) return;
  held.cancelled = true;
  held.execution?.interrupt(reason, cancelMessage);
}
