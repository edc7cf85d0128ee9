import { setMaxListeners } from "node:events";
import { checkedMs, TIMER_MS_MAX } from "../base/durations.js";
import { QueratorError } from "../base/errors.js";
import { logTo, type Log, type Warn } from "../base/log.js";
import { observe, type Operation } from "../base/telemetry.js";
import type { Duration } from "../base/temporal.js";
import type { Carrier } from "../base/trace-context.js";
import type { Counts } from "../base/verdicts.js";
import type { Ending } from "./handler-runner.js";
import { addressOf, startProbes, type Address, type Probes } from "./health/probes.js";
import { Health } from "./health/state.js";
import { launch, type Send } from "./loop-launch.js";
import type { Command, Death, Failure, Plan, Report } from "./loop-protocol.js";
import type { WorkerOptions } from "./options.js";
import { IS_CHILD } from "./processes/protocol.js";
import { onStopSignals } from "./stop-signals.js";

/** What a kind of worker does at each point of its life. */
export interface Hooks {
  /** Throws if the handlers do not allow the worker to start. */
  check(): void;
  /** Runs before the loop starts. */
  prepare?(): Promise<void>;
  launched(): void;
  /** Gets the reports about items. */
  receive(report: Report): void;
  /** Reacts to a signal. It calls the worker's public method, which a subclass may have overridden. */
  stop(graceMs?: number): Promise<void>;
  /** Cancels what is still running after the loop has ended. */
  close(): void | Promise<void>;
}

/** The main thread's part of any worker: it starts the probes and the loop, logs for that loop, and stops it. */
export class Lifecycle {
  readonly counts: Counts = { completed: 0, retried: 0, released: 0, rejected: 0, lost: 0 };
  readonly health: Health;
  readonly log: Log;
  readonly warn: Warn = (message, values) => this.log("warn", message, values);
  readonly #healthAddress: Address | undefined;
  readonly #ended = Promise.withResolvers<Failure | undefined>();
  readonly #stopping = new AbortController();
  readonly #closed = new AbortController();
  readonly #cleanedUp = Promise.withResolvers<void>();
  #began = false;
  #loop?: Promise<Send>;
  #sendNow?: Send;
  #probes?: Probes;

  constructor(
    private readonly plan: Plan,
    private readonly options: Pick<WorkerOptions, "logger" | "health" | "signals">,
    private readonly hooks: Hooks,
  ) {
    this.log = logTo(options.logger ?? console, plan.queues);
    this.#healthAddress = options.health === undefined ? undefined : addressOf(options.health);
    this.health = new Health(plan.healthMemory);
    setMaxListeners(Infinity, this.#closed.signal);
  }

  get healthPort(): number | undefined {
    return this.#probes?.port;
  }

  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /** Throws unless a handler for this queue, or for all queues, can be added. */
  checkNewHandler(queue: string | undefined): void {
    if (this.#began) throw new Error("register all handlers before you call run");
    if (queue !== undefined && !this.plan.queues.includes(queue)) {
      throw new TypeError(`this worker has no queue '${queue}'; it has ${this.plan.queues.join(", ")}`);
    }
  }

  async run(): Promise<void> {
    if (this.#began) throw new Error("a worker runs once; make a new one");
    if (IS_CHILD in globalThis) {
      throw new Error("a child process cannot run a worker; call run in another module than the one in processes");
    }
    this.hooks.check();
    if (this.stopping.aborted) return;
    this.#began = true;
    const onSignal = (isSecond: boolean) => void this.hooks.stop(isSecond ? 0 : undefined);
    const ignoreSignals = (this.options.signals ?? true) ? onStopSignals(onSignal) : undefined;
    const failure = await this.#serve().finally(() => this.#cleanUp(ignoreSignals));
    if (failure) throw failure.code ? new QueratorError(failure.message, failure) : new Error(failure.message);
  }

  /** Throws at once for a wrong `graceMs`. Returns nothing if the worker has not begun. */
  stop(graceMs: Duration): Promise<void> | undefined {
    this.send({ type: "stop", graceMs: checkedMs("graceMs", graceMs, 0, TIMER_MS_MAX) });
    this.#stopping.abort();
    this.health.set("stopping", true);
    return this.#began ? this.#cleanedUp.promise : undefined;
  }

  send(command: Command): void {
    void this.#loop?.then((send) => send(command));
  }

  /** Use it if a handler may block the thread next, so that the message cannot wait for a promise. */
  sendNow(command: Command): void {
    this.#sendNow!(command);
  }

  /** `failure` is what the job's handler threw. */
  logDeath({ certain, blocksGroup, values }: Death, failure: Ending["failure"]): void {
    if (!certain && failure?.requested) return;
    const ending = blocksGroup ? "job failed and blocks its group" : "job failed permanently";
    const message = certain ? ending : "job failed, possibly for the last time";
    this.log("error", message, failure ? { ...values, error: failure.thrown } : values);
  }

  observe<R>(operation: Operation, work: (trace: Carrier) => Promise<R>): Promise<R> {
    return observe(this.plan.settings.urls[0]!, operation, work);
  }

  async #serve(): Promise<Failure | undefined> {
    this.health.set("starting", true);
    if (this.#healthAddress) {
      this.#probes = await startProbes({ address: this.#healthAddress, memory: this.health.memory }, this.warn);
    }
    await this.hooks.prepare?.();
    if (this.stopping.aborted) return undefined;
    this.#loop = launch(this.plan, (report) => this.#receive(report));
    this.#sendNow = await this.#loop;
    this.hooks.launched();
    return this.#ended.promise;
  }

  async #cleanUp(ignoreSignals?: () => void): Promise<void> {
    this.#closed.abort();
    await this.hooks.close();
    await this.#probes?.close();
    ignoreSignals?.();
    this.#cleanedUp.resolve();
  }

  #receive(report: Report): void {
    switch (report.type) {
      case "began":
        return;
      case "ping":
        return this.send({ type: "pong" });
      case "span":
        return void this.observe(report.operation, async () => {});
      case "warn":
      case "error":
        return this.log(report.type, report.message, report.values);
      case "ended":
        return this.#ended.resolve(report.failure);
      default:
        return this.hooks.receive(report);
    }
  }
}
