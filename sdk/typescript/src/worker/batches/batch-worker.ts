import { setImmediate } from "node:timers";
import { hasPassed } from "../../base/durations.js";
import { checkOptions } from "../../base/option-checks.js";
import type { Duration } from "../../base/temporal.js";
import type { Counts } from "../../base/verdicts.js";
import type { ExecutionSettings } from "../handler-runner.js";
import { isHandler, Router, type Route, type Schema } from "../handlers.js";
import { Lifecycle } from "../lifecycle.js";
import type { Plan, Report } from "../loop-protocol.js";
import { executionSettingsOf } from "../options.js";
import { CANCELLED, Slots, STARTED } from "../slots.js";
import { INTERNALS, type Internals } from "../worker.js";
import { NOT_CALLED } from "./batch-calls.js";
import { batchRoute, describeBatchRoutes, type BatchHandler } from "./batch-handlers.js";
import { batchPlanOf, type BatchWorkerOptions } from "./batch-options.js";
import { BatchRunner } from "./batch-runner.js";

/**
 * Runs a handler for each batch of items. A batch has items of one queue and one handler, and takes one slot. Kinds share a
 * batch if they have the same function and schema.
 */
export class BatchWorker<T = unknown> {
  /** @internal */
  readonly [INTERNALS]: Internals;
  readonly #plan: Plan;
  readonly #settings: ExecutionSettings;
  readonly #schema: Schema<T> | undefined;
  readonly #router: Router;
  readonly #routes: { handler: unknown; schema: unknown; route: Route }[] = [];
  readonly #life: Lifecycle;
  readonly #slots: Slots;
  /** The batches that are not settled, by the index of their slots. */
  readonly #runners: (BatchRunner | undefined)[] = [];

  /** `queues` is one name, or up to 100 names that share the concurrency. An object has a handler for each kind. */
  constructor(
    queues: string | readonly string[],
    handler: BatchHandler<T> | Readonly<Record<string, BatchHandler<T>>>,
    options: BatchWorkerOptions<T>,
  );
  /** Creates a worker whose handlers you register with `handle`. */
  constructor(queues: string | readonly string[], options: BatchWorkerOptions<T>);
  constructor(queues: string | readonly string[], second: object, third?: BatchWorkerOptions<T>) {
    const options = third ?? (second as BatchWorkerOptions<T>);
    const plan = (this.#plan = batchPlanOf(typeof queues === "string" ? [queues] : queues, options));
    const settings = (this.#settings = executionSettingsOf(plan, options));
    const router = (this.#router = new Router(undefined));
    this.#schema = options.schema;
    this.#slots = new Slots(plan.slotMemory);
    this.#life = new Lifecycle(plan, options, {
      check: () => {
        plan.routes = describeBatchRoutes(router);
        router.checkServes(plan.queues);
      },
      launched: () => this.#life.health.set("starting", false),
      receive: (report) => this.#receive(report),
      stop: (graceMs) => this.stop(graceMs),
      close: () => this.#runners.forEach((runner) => runner?.cancel("lease-lost")),
    });
    this[INTERNALS] = {
      router,
      accepts: (item) => plan.queues.includes(item.queue) && router.find(item) !== undefined,
      warn: this.#life.warn,
      batches: { size: options.batchSize, settings },
    };
    if (!third) return;
    const byKind: object = isHandler(second) ? { "*": second } : { ...second };
    for (const [kind, handler] of Object.entries(byKind)) {
      router.add(kind, this.#routeOf(handler as BatchHandler<T>, this.#schema));
    }
  }

  /** The outcomes of its items so far. */
  get counts(): Counts {
    return { ...this.#life.counts };
  }

  /** The port of the health probes, once they are served. The option `health: 0` picks a free port. */
  get healthPort(): number | undefined {
    return this.#life.healthPort;
  }

  /** Registers a handler, as `Worker.handle` does. `schema` replaces that of the worker. Call it before `run`. */
  handle<P = T>(kind: string, handler: BatchHandler<P>, options: { queue?: string; schema?: Schema<P> } = {}): this {
    checkOptions("the options of a handler", options, { queue: true, schema: true });
    this.#life.checkNewHandler(options.queue);
    this.#router.add(kind, this.#routeOf(handler, options.schema ?? this.#schema), options.queue);
    return this;
  }

  /** Works until `stop`, SIGTERM or Ctrl-C, as `Worker.run` does. */
  async run(): Promise<void> {
    await this.#life.run();
  }

  /**
   * Takes no more items, and starts the batches that are still filling. Handlers have `graceMs` to finish. Then they are
   * cancelled, and the items without an outcome are released. Resolves when all that is done, so a handler must not await it.
   */
  async stop(graceMs: Duration = this.#plan.graceMs): Promise<void> {
    await this.#life.stop(graceMs);
  }

  /** Calls `stop` at the end of an `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  /** Kinds that have the same handler and schema get the same route, and so share their batches. */
  #routeOf<P>(handler: BatchHandler<P>, schema: Schema<unknown> | undefined): Route {
    const known = this.#routes.find((each) => each.handler === handler && each.schema === schema);
    if (known) return known.route;
    const route = batchRoute(handler, schema);
    this.#routes.push({ handler, schema, route });
    return route;
  }

  #receive(report: Report): void {
    switch (report.type) {
      case "call": {
        const { key, batch } = report;
        const slot = this.#slots.indexOf(key);
        if (batch) this.#runners[slot] = new BatchRunner(this.#router, this.#settings, batch, this.#life.warn);
        const runner = this.#runners[slot]!;
        // Each call starts in its own task, so that its result is reported before the next one can block the thread.
        return void setImmediate(() => void this.#call(report, runner));
      }
      case "cancel-call":
        return this.#runners[this.#slots.indexOf(report.key)]?.cancel(report.reason, report.index);
      case "batch-settled": {
        const { slot, counts, deaths } = report;
        const runner = slot === undefined ? undefined : this.#runners[slot];
        for (const fate of Object.keys(counts) as (keyof Counts)[]) this.#life.counts[fate] += counts[fate];
        for (const [index, death] of deaths) this.#life.logDeath(death, runner?.failureOf(index));
        if (slot !== undefined) this.#runners[slot] = undefined;
      }
    }
  }

  async #call({ key, indexes, startBy }: Extract<Report, { type: "call" }>, runner: BatchRunner): Promise<void> {
    // The flag overtakes the messages that are still unread.
    const isRevoked = this.#slots.setFlag(key, STARTED) & CANCELLED || this.#life.closed.aborted;
    if (isRevoked || hasPassed(startBy)) return this.#life.send({ type: "called", key, result: NOT_CALLED });
    const { maxRuntimeMs } = this.#settings;
    if (maxRuntimeMs) this.#life.sendNow({ type: "calling", key, maxRuntimeMs });
    const progress = (index: number, text: string) => this.#life.send({ type: "item-progress", key, index, text });
    const result = await runner.call(indexes, progress);
    this.#life.send({ type: "called", key, result, traceparent: runner.traceparent });
  }
}
