import { Buffer } from "node:buffer";
import { parseDuration } from "../base/durations.js";
import type { QueueCheckpointRequest, QueueLeaseItem, QueueProduceItem } from "../base/messages.js";
import { Gather, verdictOfReturn, Wait, type Output } from "../base/outputs.js";
import type { Duration, WithoutTemporal } from "../base/temporal.js";
import { holdMsOf, type Verdict } from "../base/verdicts.js";
import { checkOutput } from "../client/node-checks.js";
import type { MakeCall } from "../client/queue-declaration.js";
import { ACCEPTED, PREFIX, UNREACHED, UNREADABLE } from "../steps/checkpoint-names.js";
import { Unreadable } from "../steps/endings.js";
import { Cancelled } from "../steps/item.js";
import { Attempt } from "../worker/attempt.js";
import { writeOutput } from "../worker/output-encoding.js";
import type { Internals } from "../worker/worker.js";
import { batchesOf, FakeBatch } from "./fake-batches.js";
import type { FakeJob, FakeStore } from "./fake-jobs.js";
import { Recording } from "./recording.js";
import { compare } from "./replay-check.js";

const ROUNDS_MAX = 20_000;
/** The longest wait of a job that blocks its group. */
const BLOCKED_MS_MAX = 60_000;
/** A handler that saves a new value in every attempt, such as the time, must still reach its end. */
const CRASHES_PER_NAME_MAX = 100;

/** How `FakeQueue.run` works. */
export interface FakeRunOptions {
  /**
   * How much simulated time passes. With 0, jobs stop at their next wait, so that you can send a signal. By default,
   * all delays, pauses and timeouts pass, and a job that the worker cannot read, or that blocks its group under
   * `strictOrder`, is left for the next run.
   */
  forMs?: Duration;
  /** Starts the handler again after each stored step, as if its worker had crashed. That uses no attempt. */
  crashAfterSteps?: boolean;
  /**
   * Like `crashAfterSteps`, but it also runs each handler straight through with the recorded outcomes, and rejects if the
   * handler then calls other steps or waits. That finds races and misplaced cursors. It repeats no step's work.
   */
  compareReplays?: boolean;
}

/** Delivers the jobs of a `FakeQueue` to a worker's handlers, alone or in batches, and applies the verdicts as a node does. */
export class FakeRunner {
  /** The values after which a job has crashed, by job and step. */
  readonly #crashes = new Map<string, Set<unknown>>();
  /** The comparisons of waiting jobs, which are made once, when the run ends. */
  readonly #comparisons = new Map<FakeJob, () => Promise<void>>();
  /** Without a time limit, these jobs would be given back or retried for weeks. */
  readonly #leftForNextRun = new Set<FakeJob>();

  constructor(
    private readonly store: FakeStore,
    private readonly call: MakeCall,
    private readonly worker: Internals,
    private readonly options: WithoutTemporal<FakeRunOptions>,
  ) {}

  async run(): Promise<void> {
    const { store } = this;
    const end = store.now + (this.options.forMs ?? Infinity);
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const jobs = this.#unblocked();
      const next = jobs.reduce((earliest, job) => Math.min(earliest, store.deliverableAt(job)), Infinity);
      if (next === Infinity || next > end) {
        // A part that has expired can end a join.
        if (end < Infinity && store.advance(end)) continue;
        for (const comparison of this.#comparisons.values()) await comparison();
        return;
      }
      store.advance(next);
      if (this.worker.batches) await this.#deliverBatches(this.worker.batches);
      else for (const job of jobs) if (store.isDeliverable(job)) await this.#deliver(job);
    }
    const error = this.#unblocked().find((job) => job.error)?.error ?? "none";
    throw new Error(`the jobs do not end; limit the run with forMs (last error: ${error})`);
  }

  /** The worker's jobs that do not wait behind another job of their group, by priority. */
  #unblocked(): FakeJob[] {
    const blocked = new Set<string | undefined>();
    const jobs: FakeJob[] = [];
    const live = this.store.jobs.filter((job) => !job.ending);
    for (const job of live.sort((one, other) => Number(other.started) - Number(one.started))) {
      if (job.group && blocked.has(job.group)) continue;
      if (job.started || job.dueAt <= this.store.now) blocked.add(job.group);
      if (this.#leftForNextRun.has(job)) continue;
      if (!job.interrupt && this.worker.accepts({ queue: job.queue, kind: job.item.kind ?? "" })) jobs.push(job);
    }
    return jobs.sort((one, other) => (one.item.priority ?? 3) - (other.item.priority ?? 3));
  }

  async #deliver(job: FakeJob): Promise<void> {
    let crashed = false;
    const call: MakeCall = async <A>(name: string, fields: Readonly<Record<string, unknown>>) => {
      const answer = await this.call<A>(name, fields);
      if (name !== "queue.checkpoint" || !this.#crashesAfter(job, fields)) return answer;
      crashed = true;
      throw new Error("a simulated crash");
    };
    const cancel = new AbortController();
    const links = { call, cancel, now: () => this.store.now, progress: (text: string) => (job.progress = text) };
    const attempt = new Attempt(this.worker.router, { queue: job.queue, partition: 0, item: this.#lease(job) }, links);
    if (this.options.compareReplays)
      job.recording ??= new Recording(job.checkpoints.list().filter((each) => !each.signal));
    job.recording?.observe(attempt);
    this.#comparisons.delete(job);
    job.interrupt = (cancelMessage) => {
      Object.assign(attempt.item, { cancelMessage });
      cancel.abort(new Cancelled("lease-lost"));
    };
    const [verdict, output] = await judge(attempt, (item) =>
      this.store.checkAccepts(item.queue_name ?? job.queue, item),
    );
    if (attempt.isUnreadable) this.#leaveForNextRun(job);
    const isSettled = this.#settle(job, crashed ? undefined : verdict, output);
    if (isSettled && job.recording) await this.#review(job, job.recording, attempt, verdict);
  }

  async #deliverBatches({ size, settings }: NonNullable<Internals["batches"]>): Promise<void> {
    const { store, worker } = this;
    const due = this.#unblocked().filter((job) => store.isDeliverable(job));
    for (const filled of batchesOf(due, size, worker.router)) {
      // An earlier batch may have cancelled jobs, or have held their queue.
      const jobs = filled.filter((job) => store.isDeliverable(job));
      const batch = new FakeBatch(
        worker.router,
        settings,
        jobs.map((job) => ({ job, item: this.#lease(job) })),
      );
      for (const [index, verdict] of (await batch.run()).entries()) {
        if (batch.thrownFor(index) instanceof Unreadable) this.#leaveForNextRun(jobs[index]!);
        this.#settle(jobs[index]!, verdict, {});
      }
    }
  }

  /** Ends the job's lease. There is no verdict after a crash. Returns whether the verdict was applied. */
  #settle(job: FakeJob, verdict: Verdict | undefined, output: Output): boolean {
    job.interrupt = job.progress = undefined;
    // The handler's own job was deleted.
    if (job.ending) return false;
    if (job.cancelled) job.end({ reason: "cancelled" }, this.store.now);
    else if (verdict) this.#apply(job, verdict, output);
    else job.attempts--;
    // In a group, only a delay that outlasts the whole timeout renews it.
    const start = job.group ? this.store.now : job.expiryStart;
    if (start + this.store.expireTimeoutMs(job.queue) <= job.dueAt) job.expiryStart = job.dueAt;
    return !job.cancelled && verdict !== undefined;
  }

  #leaveForNextRun(job: FakeJob): void {
    if (this.options.forMs === undefined) this.#leftForNextRun.add(job);
  }

  /** Begins an attempt. */
  #lease(job: FakeJob): QueueLeaseItem {
    Object.assign(job, { started: true, waitsFor: undefined, attempts: job.attempts + 1 });
    if (!this.store.keeps(job.queue)) return leased(job);
    return { ...leased(job), has_checkpoints: true, last_attempt: this.#isLastAttempt(job) };
  }

  #isLastAttempt(job: FakeJob): boolean {
    const { max_attempts, count_retries = true } = this.store.settings(job.queue);
    return count_retries && job.attempts >= (max_attempts || Infinity);
  }

  async #review(job: FakeJob, recording: Recording, { context }: Attempt, verdict: Verdict): Promise<void> {
    if (["retry", "release"].includes(verdict.action) || "cause" in verdict || context.branches.failure) {
      return recording.noteFailedAttempt();
    }
    const waits = verdict.output instanceof Wait || verdict.output instanceof Gather;
    if (!waits) job.recording = undefined;
    // A handler without checkpoints is never replayed, and its effects are not in steps.
    if (!this.options.compareReplays || job.checkpoints.list().length === 0) return;
    const comparison = () => compare(recording, this.worker.router, context, this.call, job.undoneRuns);
    if (waits) this.#comparisons.set(job, comparison);
    else await comparison();
  }

  #crashesAfter(job: FakeJob, { name = "", value, round }: QueueCheckpointRequest): boolean {
    // The attempt fails after these writes anyway, and a crash would hide its error.
    const endsAttempt = name === UNREADABLE || name.includes(PREFIX.attempts);
    const isNote = name === UNREACHED || name === ACCEPTED;
    if (endsAttempt || isNote || !(this.options.crashAfterSteps || this.options.compareReplays)) return false;
    const key = `${job.id} ${round} ${name}`;
    const values = this.#crashes.get(key) ?? new Set();
    if (values.has(value) || values.size >= CRASHES_PER_NAME_MAX) return false;
    this.#crashes.set(key, values.add(value));
    return true;
  }

  #apply(job: FakeJob, verdict: Verdict, output: Output): void {
    switch (verdict.action) {
      case "complete":
        for (const item of output.then ?? []) this.#add(item, { job });
        job.error = undefined;
        return job.end({ result: output.result }, this.store.now);
      case "split":
        if (verdict.output instanceof Wait) {
          job.waitsFor = verdict.output.until;
          job.dueAt = this.store.now + verdict.output.remainingMs;
        } else {
          this.#split(job, output);
        }
        job.attempts = 0;
        job.expiryStart = job.dueAt;
        job.lastWait = job.waitsFor === "parts" && job.join?.total ? "parts" : "other";
        return job.wakeIfReady(this.store.now);
      case "release":
        job.releases++;
        job.attempts--;
        job.dueAt = this.store.now + (verdict.delayMs ?? 0);
        return this.store.hold(job.queue, holdMsOf(verdict));
      case "retry":
      case "reject":
        return this.#fail(job, verdict);
    }
  }

  #split(job: FakeJob, { parts = [], memo, gather, timeout, require_success: required }: Output): void {
    const added = parts.map((item, part) => this.#add(item, { job, part, required }));
    job.children.push(...added);
    job.join = { total: added.length, parts: new Set(added), reports: [], memo, gather };
    job.waitsFor = "parts";
    job.dueAt = timeout ? this.store.now + parseDuration(timeout) : Infinity;
    job.step++;
  }

  #add({ queue_name, ...item }: QueueProduceItem, parent: NonNullable<FakeJob["parent"]>): FakeJob {
    const { job, duplicate } = this.store.add(queue_name ?? parent.job.queue, item);
    if (!duplicate) job.parent = parent;
    return job;
  }

  #fail(job: FakeJob, { action, error, delayMs }: Verdict): void {
    const { now } = this.store;
    const { dead_queue: deadQueue, retry_delay, retry_delay_max } = this.store.settings(job.queue);
    job.error = error;
    job.failures = [...job.failures.slice(-9), { attempt: job.attempts, at: new Date(now).toISOString(), error }];
    if ((action === "reject" || this.#isLastAttempt(job)) && this.store.keepsOrder(job)) {
      job.dueAt = now + Math.min(parseDuration(retry_delay_max) || Infinity, BLOCKED_MS_MAX);
      return this.#leaveForNextRun(job);
    }
    if (action === "reject") return job.end({ reason: "rejected", deadQueue }, now);
    if (this.#isLastAttempt(job)) return job.end({ reason: "attempts", deadQueue }, now);
    const backOffMs = parseDuration(retry_delay) * 2 ** Math.min(job.attempts - 1, 64);
    job.dueAt = now + (delayMs ?? Math.min(backOffMs, parseDuration(retry_delay_max)));
  }
}

/** Runs an attempt. An output that a node would refuse fails the attempt, as it does in a worker. */
export async function judge(
  attempt: Attempt,
  checkItem?: (item: QueueProduceItem) => void,
): Promise<[Verdict, Output]> {
  try {
    const verdict = verdictOfReturn(await attempt.run());
    const output = verdict.output ? writeOutput(verdict.output, {}) : {};
    checkOutput(output);
    for (const item of output.then ?? output.parts ?? []) checkItem?.(item);
    return [verdict, output];
  } catch (thrown) {
    return [attempt.verdictOf(thrown), {}];
  }
}

export function leased(job: FakeJob): QueueLeaseItem {
  const { id, item, attempts, releases, step, error, failures, parent, join } = job;
  const failed = join?.reports.filter((report) => report.reason).length ?? 0;
  return {
    ...item,
    id,
    attempts,
    releases,
    step,
    error,
    failures,
    bytes: item.bytes ?? Buffer.from(item.utf8 ?? "").toString("base64"),
    lease_left: "1m",
    parent: parent?.job.id,
    parent_queue: parent?.job.queue,
    part: parent?.part,
    failed_job: job.failedJob,
    undone_runs: job.undoneRuns,
    memo: join?.memo,
    gather: join?.gather,
    parts: join && { total: join.total, completed: join.reports.length - failed, failed },
  };
}
