import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { hasPassed } from "../../base/durations.js";
import type { RouteInfo } from "../../steps/retries.js";
import { backoffMs } from "../../transport/connection.js";
import { NOT_STARTED, type Ending, type Execution, type Executor } from "../handler-runner.js";
import type { Start } from "../loop-protocol.js";
import { Child, type ChildContext, type Job } from "./child.js";

const RESTART_MS_MAX = 30_000;
const RETRY_MS = 60_000;

/** Runs each job in one of a fixed number of child processes, and replaces the processes that end. */
export class Pool implements Executor {
  /** How many processes have not started yet, or cannot start. A process that is merely being replaced does not count. */
  missing: number;
  /** No process is running, and retries have not helped. */
  keepsFailing = false;
  /** When a start first failed while no process was running. */
  #failingSince?: number;
  readonly #children = new Set<Child>();
  #idle: Child[] = [];
  /** Jobs wait here only while a process is being replaced. The worker's slots limit their number. */
  #waiting: Job[] = [];
  readonly #keepers: Promise<void>[];
  readonly #ready = Promise.withResolvers<RouteInfo[]>();
  readonly #draining = new AbortController();

  /** `changed` is called when `missing` or `keepsFailing` changes. */
  constructor(
    private readonly size: number,
    private readonly context: ChildContext,
    private readonly changed: () => void,
  ) {
    this.missing = size;
    setMaxListeners(Infinity, this.#draining.signal);
    this.#keepers = Array.from({ length: size }, () => this.#keepOneRunning());
  }

  /** Resolves to the handlers of the first process that has started, or to none after `drain`. */
  get ready(): Promise<RouteInfo[]> {
    return this.#ready.promise;
  }

  execute(start: Start): Execution {
    const { promise: ended, resolve } = Promise.withResolvers<Ending>();
    const job: Job = { start, resolve };
    const child = this.#idle.pop();
    if (child) child.run(job);
    else if (this.missing === this.size) resolve(NOT_STARTED);
    else this.#waiting.push(job);
    return {
      ended,
      interrupt: (reason, cancelMessage) => {
        if (job.child) return job.child.interrupt(job, reason, cancelMessage);
        this.#waiting = this.#waiting.filter((each) => each !== job);
        resolve(NOT_STARTED);
      },
    };
  }

  /** Starts no more jobs or processes. */
  drain(): void {
    this.#draining.abort();
    this.#ready.resolve([]);
    this.#releaseWaiting();
  }

  /** Resolves when all processes have ended. */
  async close(): Promise<void> {
    this.drain();
    for (const child of this.#children) child.retire();
    await Promise.all(this.#keepers);
  }

  async #keepOneRunning(): Promise<void> {
    const { signal } = this.#draining;
    let failures = 0;
    let isMissing = true;
    const setMissing = (value: boolean) => {
      if (value === isMissing) return;
      isMissing = value;
      this.missing += value ? 1 : -1;
      if (!value) [this.keepsFailing, this.#failingSince] = [false, undefined];
      this.changed();
    };
    while (!signal.aborted) {
      const { child, error } = await this.#runChild(() => setMissing(false));
      if (child?.hasWorked) failures = 0;
      if (!error) continue;
      const message = child?.routes
        ? "an idle child process has ended; it is replaced"
        : "a child process cannot start; trying again";
      this.context.log("error", message, { error });
      setMissing(true);
      if (!child?.routes) this.#noteFailedStart();
      this.#releaseWaiting();
      await sleep(backoffMs(++failures, RESTART_MS_MAX), undefined, { signal }).catch(() => {}); // It rejects on a stop.
    }
  }

  #noteFailedStart(): void {
    if (this.missing < this.size) return;
    this.#failingSince ??= performance.now();
    const retryMs = Math.min(RETRY_MS, this.context.settings.startTimeoutMs);
    this.keepsFailing = performance.now() - this.#failingSince >= retryMs;
    this.changed();
  }

  async #runChild(available: () => void): Promise<{ child?: Child; error: unknown }> {
    let child: Child;
    try {
      child = new Child(this.context, (idle) => {
        available();
        this.#offer(idle);
      });
    } catch (error) {
      return { error }; // For example, the system has no memory for another process.
    }
    this.#children.add(child);
    const error = await child.ended;
    this.#children.delete(child);
    this.#idle = this.#idle.filter((each) => each !== child);
    return { child, error };
  }

  #offer(child: Child): void {
    if (!child.hasWorked) this.#ready.resolve(child.routes!);
    while (this.#waiting[0] && hasPassed(this.#waiting[0].start.startBy)) this.#waiting.shift()!.resolve(NOT_STARTED);
    const job = this.#waiting.shift();
    if (job) child.run(job);
    else this.#idle.push(child);
  }

  #releaseWaiting(): void {
    for (const job of this.#waiting.splice(0)) job.resolve(NOT_STARTED);
  }
}
