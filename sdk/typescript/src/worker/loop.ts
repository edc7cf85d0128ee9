import { setMaxListeners } from "node:events";
import { atMost } from "../base/durations.js";
import { endsWorker, type QueratorError } from "../base/errors.js";
import type { Warn } from "../base/log.js";
import { Connection } from "../transport/connection.js";
import { Holds } from "./holds.js";
import { LeaseKeeper } from "./lease-extension.js";
import type { Command, Failure, Plan, Report } from "./loop-protocol.js";

/** Items that have waited this long for a slot are released, so that an idle worker can get them. */
export const SLOT_WAIT_MS = 2000;
const LAST_CALLS_MS = 4000;

/** What the loops for single items and for batches share: the connection, the leases, the tasks, and how they stop. */
export abstract class Loop {
  protected readonly connection: Connection;
  protected readonly keeper: LeaseKeeper;
  protected readonly holds = new Holds();
  protected readonly graceOver = Promise.withResolvers<void>();
  protected readonly warn: Warn = (message, values) => this.report({ type: "warn", message, values });
  /** How many promises that were passed to `spawn` have not ended. */
  protected tasks = 0;
  protected stopping = false;
  readonly #closed = new AbortController();
  #onChange?: () => void;
  #failure?: Failure;

  constructor(
    protected readonly plan: Plan,
    protected readonly report: (report: Report) => void,
  ) {
    setMaxListeners(Infinity, this.#closed.signal);
    this.connection = new Connection(plan.settings, this.#closed.signal);
    this.keeper = new LeaseKeeper(this.connection, (queue, error) => {
      this.warn("cannot extend leases", { queue, error: String(error) });
      if (endsWorker(error)) this.fail(error);
    });
  }

  abstract receive(command: Command): void;

  /** Resolves when the loop has stopped, and holds no items. */
  protected abstract work(): Promise<void>;

  async run(): Promise<void> {
    this.report({ type: "began" });
    await this.work();
    this.report({ type: "ended", failure: this.#failure });
  }

  protected stop(graceMs: number): void {
    this.stopping = true;
    this.changed();
    void atMost(graceMs, this.graceOver.promise).then(this.graceOver.resolve);
  }

  /** Waits for the last items during the grace period and for `extraMs` more, and then gives up on the nodes. */
  protected async finish(settled: Promise<void>, extraMs = 0): Promise<void> {
    await Promise.race([settled, this.graceOver.promise]);
    this.graceOver.resolve();
    await atMost(extraMs + LAST_CALLS_MS, settled);
    this.#closed.abort(new DOMException("the worker stopped before a node answered", "AbortError"));
    await settled;
  }

  /** Only one caller may wait at a time. */
  protected nextChange(): Promise<void> {
    return new Promise((resolve) => (this.#onChange = resolve));
  }

  protected changed(): void {
    this.#onChange?.();
    this.#onChange = undefined;
  }

  protected spawn(work: Promise<void>): void {
    const ended = () => {
      this.tasks--;
      this.changed();
    };
    this.tasks++;
    work.then(ended, (error) => {
      this.fail(error);
      ended();
    });
  }

  protected fail(error: unknown): void {
    const { name, message, code, details } = error as QueratorError;
    if (name === "AbortError") return;
    this.#failure ??= { message, code, details };
    this.stop(this.plan.graceMs);
  }
}
