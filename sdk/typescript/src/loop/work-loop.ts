import { setMaxListeners } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Connection } from "../connection.js";
import { endsWorker, type QueratorError } from "../errors.js";
import { atMost, deferred } from "../time.js";
import type { Counts } from "../verdicts.js";
import { byGroup, LeaseKeeper, type Lease } from "./leases.js";
import { Poller } from "./polling.js";
import type { Command, Failure, Plan, Report, Result, Warn } from "./protocol.js";
import { Settler } from "./settling.js";

const POLLERS = 2;
const LONG_RUN_MS = 3_600_000;
const ANSWER_MS = 1000;
const CLEAN_UP_MS = 500;
const LAST_CALLS_MS = 4000;
const FATES = { complete: "completed", retry: "retried", release: "released", reject: "rejected" } as const;
const RELEASE: Result = { verdict: { action: "release" } };

/** Fills free slots, follows each item to its end, and stops cleanly. Handlers run elsewhere. */
export class WorkLoop {
  readonly #keeper: LeaseKeeper;
  readonly #settler: Settler;
  readonly #idle: Poller[];
  readonly #polls = new Set<Promise<void>>();
  readonly #items = new Set<Promise<void>>();
  readonly #handlers = new Map<number, (result: Result) => void>();
  readonly #onHandling = new Map<number, () => void>();
  readonly #hangUp = new AbortController();
  readonly #closed = new AbortController();
  readonly #graceOver = deferred();
  readonly #warn: Warn = (message, values) => this.report({ type: "warn", message, values });
  #changed = deferred();
  #free: number;
  #nextKey = 0;
  #polledAt = 0;
  #cameFull = false;
  #stopping = false;
  #failure?: Failure;

  constructor(
    private readonly plan: Plan,
    private readonly report: (report: Report) => void,
  ) {
    setMaxListeners(Infinity, this.#closed.signal);
    const connection = new Connection(plan.settings, this.#closed.signal);
    this.#keeper = new LeaseKeeper(connection, plan.queue, (error) => {
      this.#warn("cannot extend leases", { error: String(error) });
      if (endsWorker(error)) this.#fail(error);
    });
    this.#settler = new Settler(connection, plan.queue);
    this.#idle = Array.from({ length: POLLERS }, () => new Poller(connection, plan.queue, this.#warn));
    this.#free = plan.concurrency;
  }

  receive(command: Command): void {
    if (command.type === "stop") {
      this.#stopping = true;
      this.#changed.resolve();
      void atMost(command.graceMs, this.#graceOver.promise).then(this.#graceOver.resolve);
    } else if (command.type === "handling") {
      this.#onHandling.get(command.key)?.();
    } else {
      this.#handlers.get(command.key)?.(command.result);
      this.#handlers.delete(command.key);
    }
  }

  async run(): Promise<void> {
    this.report({ type: "began" });
    void this.#graceOver.promise.then(() => this.#keeper.interruptAll());
    while (!this.#stopping) {
      this.#changed = deferred();
      const poller = this.#free > 0 && (this.#cameFull || this.#idle.length === POLLERS) && this.#idle.pop();
      if (poller) this.#spawn(this.#polls, this.#poll(poller));
      await this.#changed.promise;
      await nextTurn(); // Slots that one answer frees are filled by one call.
    }
    await this.#windDown();
    this.report({ type: "ended", failure: this.#failure });
  }

  async #windDown(): Promise<void> {
    // The answer to a young call is probably on its way. Hanging up would leave its items leased.
    await atMost(this.#polledAt + ANSWER_MS - performance.now(), Promise.all(this.#polls));
    this.#hangUp.abort();
    await Promise.all(this.#polls);
    const settled = Promise.all(this.#items);
    await Promise.race([settled, this.#graceOver.promise]);
    this.#graceOver.resolve();
    await atMost(LAST_CALLS_MS, settled);
    this.#closed.abort(new DOMException("the worker stopped before a node answered", "AbortError"));
    await settled;
  }

  #spawn(tasks: Set<Promise<void>>, work: Promise<void>): void {
    const task = work.catch((error) => this.#fail(error)).finally(() => tasks.delete(task));
    tasks.add(task);
  }

  #fail(error: unknown): void {
    const { name, message, code, details } = error as QueratorError;
    if (name === "AbortError") return;
    this.#failure ??= { message, code, details };
    this.receive({ type: "stop", graceMs: this.plan.graceMs });
  }

  #freeSlots(count: number): void {
    this.#free += count;
    this.#changed.resolve();
  }

  async #poll(poller: Poller): Promise<void> {
    const slots = this.#free;
    const began = (this.#polledAt = performance.now());
    this.#free = 0;
    const leases = await poller.poll(slots, this.#hangUp.signal);
    if (leases.length > 0) {
      const headers = leases.map((lease) => lease.item.headers ?? {});
      this.report({ type: "received", headers, waitedMs: performance.now() - began });
    }
    for (const lease of leases) this.#keeper.hold(lease);
    const groups = byGroup(leases);
    for (const group of groups) this.#spawn(this.#items, this.#work(group));
    this.#cameFull = leases.length === slots;
    this.#idle.push(poller);
    this.#freeSlots(slots - groups.length);
  }

  /** Works on the items of a group in one slot. Each begins when the node has removed the one before. */
  async #work(group: Lease[]): Promise<void> {
    let handled: Promise<Result>;
    let removed: boolean;
    do {
      const [key, lease] = [this.#nextKey++, group.shift()!];
      handled = this.#stopping ? Promise.resolve(RELEASE) : this.#start(key, lease);
      const fate = await this.#settle(lease, await this.#watch(key, lease, handled));
      this.#keeper.drop(lease);
      this.report({ type: "settled", key, fate });
      removed = lease.confirmed && (fate === "completed" || fate === "rejected");
    } while (removed && group[0] && !group[0].lost && !this.#stopping);
    await Promise.all(group.map((lease) => this.#drop(lease)));
    // A handler that ignores its cancellation keeps its slot.
    void handled.then(() => this.#freeSlots(1));
  }

  /** Releases an unworked item. If the node has taken it back already, it has a new id and stays. */
  async #drop(lease: Lease): Promise<void> {
    this.#keeper.drop(lease);
    try {
      if (!lease.lost) await this.#settler.settle(lease, RELEASE);
    } catch (error) {
      this.#warnOf(lease, "cannot release; the item comes back when its lease ends", { error: String(error) });
    }
  }

  #start(key: number, { partition, item, cancelled }: Lease): Promise<Result> {
    return new Promise((resolve) => {
      this.#handlers.set(key, resolve);
      this.report({ type: "start", key, partition, item, cancelled });
    });
  }

  /** Resolves to what to tell the node; to nothing if the lease is lost. */
  async #watch(key: number, lease: Lease, handled: Promise<Result>): Promise<Result | undefined> {
    const limit = this.plan.maxRuntimeMs;
    let timer = limit
      ? undefined
      : setTimeout(() => this.#warnOf(lease, "a handler has been running for an hour"), LONG_RUN_MS);
    // A handler begins late if another one blocks the event loop. That time is not held against it.
    if (limit)
      this.#onHandling.set(key, () => (timer = setTimeout(() => lease.interrupted.resolve("max-runtime"), limit)));
    const first = await Promise.race([handled, lease.interrupted.promise]);
    clearTimeout(timer);
    this.#onHandling.delete(key);
    if (typeof first !== "string") return first;
    Atomics.store(lease.cancelled, 0, 1);
    this.report({ type: "cancel", key, reason: first });
    await atMost(CLEAN_UP_MS, handled);
    if (lease.lost) return undefined;
    this.#warnOf(lease, "handler cancelled", { reason: first });
    return first === "stopping"
      ? RELEASE
      : { verdict: { action: "retry", error: `the handler ran for more than ${limit} ms` } };
  }

  async #settle(lease: Lease, result: Result | undefined): Promise<keyof Counts> {
    try {
      if (result && (await this.#settler.settle(lease, result))) return FATES[result.verdict.action];
      this.#warnOf(lease, "lease lost; the item may be delivered again");
    } catch (error) {
      this.#warnOf(lease, "cannot report the result; the item may be delivered again", { error: String(error) });
      if (endsWorker(error)) this.#fail(error);
    }
    return "lost";
  }

  #warnOf({ item }: Lease, message: string, values: object = {}): void {
    this.#warn(message, { id: item.origin ?? item.id, attempt: item.attempts, ...values });
  }
}
