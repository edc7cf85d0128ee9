import { randomUUID } from "node:crypto";
import { parseDuration } from "../base/durations.js";
import type * as messages from "../base/messages.js";
import type { Checkpoint, QueueProduceItem } from "../base/messages.js";
import { demand } from "../client/node-checks.js";
import { FakeCheckpoints, type CheckpointWrite } from "./fake-checkpoints.js";
import type { Recording } from "./recording.js";

export const WAITS = ["waiting_for_parts", "waiting_for_signal", "sleeping"];
const DEATHS = ["attempts", "expired", "rejected"];
const EXPIRE_TIMEOUT_DEFAULT = "720h";
const DURATIONS = { expire_timeout: EXPIRE_TIMEOUT_DEFAULT, retry_delay: "1s", retry_delay_max: "1h" };

/** A job of a `FakeQueue`. Its id never changes. */
export class FakeJob {
  readonly id: string = randomUUID();
  /** Its own alias and those of its duplicates. An alias that was given later has a higher number. */
  readonly aliases = new Map<string, number>();
  checkpoints = new FakeCheckpoints();
  /** The parts of all its splits. */
  readonly children: FakeJob[] = [];
  failures: messages.QueueAttempt[] = [];
  started = false;
  attempts = 0;
  releases = 0;
  step = 0;
  error?: string;
  progress?: string;
  parent?: { job: FakeJob; part?: number; required?: boolean };
  join?: { total: number; reports: messages.QueuePart[]; parts: Set<FakeJob>; memo?: string; gather?: string };
  waitsFor?: "parts" | string[];
  /** `other` stands for a signal, a time or a split without parts. */
  lastWait?: "parts" | "other";
  /** Set while a handler runs. It cancels that handler. */
  interrupt?: (message: string) => void;
  cancelled = false;
  ending?: { result?: string; reason?: string; deadQueue?: string };
  recording?: Recording;
  /** For a failure handler's job, the job that has failed. */
  failedJob?: messages.FailedJob;
  /** The job that was added for its failure, until it is redriven, and whether that failure handler is final. */
  handler?: { job: FakeJob; final?: boolean };
  /** How often it was redriven after a final failure handler. */
  undoneRuns = 0;
  /** Called when it dies or is cancelled. */
  onFailure?: (reason: string) => void;
  /** The time from which the queue's `expire_timeout` counts. */
  expiryStart: number;

  constructor(
    readonly queue: string,
    readonly item: QueueProduceItem,
    public dueAt: number,
    readonly addedAt: number,
  ) {
    this.expiryStart = Math.max(dueAt, addedAt);
  }

  /** The tenant and group within which jobs run in order, if there is one. */
  get group(): string | undefined {
    return groupOf(this.queue, this.item);
  }

  phase(now: number): string {
    if (this.cancelled) return this.ending ? "cancelled" : "cancelling";
    if (this.ending) return this.ending.reason ? "dead" : "completed";
    if (this.interrupt) return "leased";
    if (this.dueAt <= now) return "waiting";
    if (!this.waitsFor) return this.attempts > 0 ? "retrying" : "delayed";
    if (this.waitsFor === "parts") return "waiting_for_parts";
    return this.waitsFor.length > 0 ? "waiting_for_signal" : "sleeping";
  }

  /** Whether a new item with `unique: "waiting"` or `replace` applies to it. A job within its workflow counts as running. */
  countsAsWaiting(protectStarted = true): boolean {
    if (this.ending || this.interrupt || this.lastWait === "parts") return false;
    return !protectStarted || (!this.lastWait && this.checkpoints.list().length === 0);
  }

  moveTo(dueAt: number): void {
    Object.assign(this, { waitsFor: undefined, dueAt, expiryStart: dueAt });
  }

  hasSignal(name: string): boolean {
    return this.checkpoints.get(name, true) !== undefined;
  }

  write(fields: CheckpointWrite, now: number): Checkpoint {
    const stored = this.checkpoints.write(fields, now);
    this.wakeIfReady(now);
    return stored;
  }

  wakeIfReady(now: number): void {
    const { waitsFor, join, expiryStart } = this;
    if (!(waitsFor === "parts" ? join?.parts.size === 0 : waitsFor?.some((name) => this.hasSignal(name)))) return;
    this.moveTo(now);
    // A job in a group keeps the expiry that it got for the end of its wait, as on a node.
    if (this.group) this.expiryStart = expiryStart;
  }

  end(ending: NonNullable<FakeJob["ending"]>, now: number): void {
    // A dead part that is cancelled with its parent has already had its handler.
    if (!this.ending && ending.reason && ending.reason !== "removed") this.onFailure?.(ending.reason);
    this.ending = ending;
    this.waitsFor = undefined;
    const { job, part, required } = this.parent ?? {};
    if ((required && ending.deadQueue) || job?.waitsFor !== "parts" || !job.join?.parts.delete(this)) return;
    const { result, reason } = ending;
    job.join.reports.push({
      part,
      state: reason ? "failed" : "completed",
      result,
      reason,
      error: this.error,
      origin: this.id,
    });
    job.wakeIfReady(now);
  }

  cancel(reason: string, now: number): void {
    // A required part in the dead-letter queue must not run after a redrive.
    if (!this.cancelled && (!this.ending || (this.parent?.required && this.ending.deadQueue))) {
      this.cancelled = true;
      this.error = reason || "cancelled";
      if (this.interrupt) this.interrupt(reason);
      else this.end({ reason: "cancelled" }, now);
    }
    for (const child of this.children) child.cancel(reason, now);
  }

  /** Why a redrive leaves it in the dead-letter queue, if it does. */
  obstacle(resume?: boolean): "awaiting_handler" | "undone" | undefined {
    const { job, final } = this.handler ?? {};
    // A final handler that has died must still undo the steps after its own redrive.
    if (job && (!job.ending || (final && DEATHS.includes(job.ending.reason ?? "")))) return "awaiting_handler";
    const continues = resume !== false && (this.checkpoints.list().length > 0 || (resume && this.step > 0));
    return final && continues ? "undone" : undefined;
  }

  redrive(now: number, resume = this.checkpoints.list().length > 0): void {
    if (this.handler?.final) this.undoneRuns++;
    Object.assign(this, { ending: undefined, recording: undefined, handler: undefined, attempts: 0 });
    this.moveTo(now);
    if (resume) return;
    Object.assign(this, { step: 0, join: undefined, lastWait: undefined });
    this.checkpoints = new FakeCheckpoints();
  }
}

/** The queues, the jobs and the clock of a `FakeQueue`. */
export class FakeStore {
  #aliasesGiven = 0;
  /** Until when each queue delivers nothing. */
  readonly #holds = new Map<string, number>();
  readonly queues = new Map<string, messages.QueueInfo>();
  readonly jobs: FakeJob[] = [];
  /** It stands still, unless a run advances it. */
  now = Date.now();

  constructor(readonly strict: boolean) {}

  checkExists(queue: string): void {
    demand(!this.strict || this.queues.has(queue), `queue does not exist; no such queue named '${queue}'`, "no-queue");
  }

  /** A queue that was never declared is assumed to have `keep`. */
  keeps(queue: string): boolean {
    const settings = this.queues.get(queue);
    return !settings || Boolean(settings.topic) || parseDuration(settings.keep ?? "") > 0;
  }

  checkKeeps(queue: string): void {
    demand(this.keeps(queue), `queue keeps nothing; set keep on '${queue}'`, "no-keep");
  }

  checkAccepts(queue: string, item: QueueProduceItem): void {
    this.checkExists(queue);
    if (item.alias) this.checkKeeps(queue);
    demand(item.unique_scope !== "partition", "FakeQueue does not support the unique_scope 'partition'; use localNode");
  }

  /** The queue's settings, with the defaults of `queues.put`. */
  settings(queue_name: string): messages.QueueInfo & typeof DURATIONS {
    const { dead_queue = `${queue_name}-dead`, ...given } = this.queues.get(queue_name) ?? {};
    return {
      queue_name,
      dead_queue,
      max_attempts: dead_queue ? 10 : 0,
      ...DURATIONS,
      ...given,
    };
  }

  find({ queue_name = "", id, alias }: messages.QueueWaitRequest): FakeJob | undefined {
    const job = this.jobs
      .filter((each) => each.queue === queue_name && (alias ? each.aliases.has(alias) : each.id === id))
      .sort((a, b) => (alias ? a.aliases.get(alias)! - b.aliases.get(alias)! : 0))
      .at(-1);
    return job?.ending && !this.keeps(queue_name) ? undefined : job;
  }

  /** The default does not apply, because a run skips months while some queues have no worker. */
  expireTimeoutMs(queue: string): number {
    const timeoutMs = parseDuration(this.queues.get(queue)?.expire_timeout ?? EXPIRE_TIMEOUT_DEFAULT);
    return timeoutMs === parseDuration(EXPIRE_TIMEOUT_DEFAULT) ? Infinity : timeoutMs;
  }

  /** Whether the job can neither die nor expire, because later jobs of its group must not overtake it. */
  keepsOrder(job: FakeJob): boolean {
    return Boolean(this.queues.get(job.queue)?.strict_order && job.group);
  }

  hold(queue: string, ms: number): void {
    this.#holds.set(queue, Math.max(this.#holds.get(queue) ?? 0, this.now + ms));
  }

  /** When the job is due, and its queue is not held. */
  deliverableAt(job: FakeJob): number {
    return Math.max(job.dueAt, this.#holds.get(job.queue) ?? -Infinity);
  }

  isDeliverable(job: FakeJob): boolean {
    return job.phase(this.now) === "waiting" && this.deliverableAt(job) <= this.now;
  }

  /** Moves the clock, and returns whether jobs have expired. */
  advance(time: number): boolean {
    if (time <= this.now) return false;
    this.now = time;
    const expired = this.jobs.filter(
      (job) =>
        job.phase(time) === "waiting" &&
        job.expiryStart + this.expireTimeoutMs(job.queue) <= time &&
        !this.keepsOrder(job),
    );
    for (const job of expired) {
      const { dead_queue, drop_expired } = this.settings(job.queue);
      job.end({ reason: "expired", deadQueue: drop_expired ? undefined : dead_queue }, time);
    }
    return expired.length > 0;
  }

  delete(job: FakeJob): void {
    this.jobs.splice(this.jobs.indexOf(job), 1);
    job.end({ reason: "removed" }, this.now);
  }

  dueAt({ delay = "", enqueue_at }: QueueProduceItem): number {
    return enqueue_at ? Date.parse(enqueue_at) : this.now + parseDuration(delay);
  }

  add(queue: string, item: QueueProduceItem): { job: FakeJob; duplicate: boolean } {
    const isUnique = [item.unique, item.unique_key, item.replace].some(Boolean);
    const index = isUnique ? this.jobs.findIndex((each) => this.#isDuplicate(queue, item, each)) : -1;
    if (index >= 0 && !item.replace) {
      this.#giveAlias(this.jobs[index]!, item);
      return { job: this.jobs[index]!, duplicate: true };
    }
    const job = new FakeJob(queue, item, this.dueAt(item), this.now);
    this.jobs[index >= 0 ? index : this.jobs.length] = job;
    this.#giveAlias(job, item);
    job.onFailure = (reason) => this.#addHandlerJob(job, reason);
    return { job, duplicate: false };
  }

  #giveAlias(job: FakeJob, { alias }: QueueProduceItem): void {
    if (alias && !job.aliases.has(alias)) job.aliases.set(alias, this.#aliasesGiven++);
  }

  #addHandlerJob(failed: FakeJob, reason: string): void {
    const { kind = "", utf8, bytes, encoding, reference, headers, priority, tenant } = failed.item;
    const entry = this.queues.get(failed.queue)?.failure_handlers?.find((each) => each.kind === kind);
    if (!entry || failed.failedJob) return;
    const copied = Object.entries({ kind: entry.handler, utf8, bytes, encoding, reference, headers, priority, tenant });
    const { job } = this.add(failed.queue, Object.fromEntries(copied.filter(([, value]) => value !== undefined)));
    const has_checkpoints = failed.checkpoints.list().length > 0;
    job.failedJob = {
      id: failed.id,
      kind,
      reason,
      error: failed.error,
      has_checkpoints,
      undone_runs: failed.undoneRuns,
    };
    job.parent = { job: failed };
    failed.handler = { job, final: entry.final };
  }

  #isDuplicate(queue: string, item: QueueProduceItem, other: FakeJob): boolean {
    const { unique = "waiting", replace, protect_started } = item;
    if (groupOf(queue, item) !== other.group || keyOf(item) !== keyOf(other.item)) return false;
    if (replace || unique === "waiting") return other.countsAsWaiting(protect_started);
    return unique === "done" ? !other.ending && !other.cancelled : this.now < other.addedAt + parseDuration(unique);
  }
}

/** A unique item without a key gets the key of its kind, as on a node. */
function keyOf({ unique_key, unique, replace, kind = "" }: QueueProduceItem): string {
  if (unique_key) return unique_key;
  return unique || replace ? `querator:kind:${kind}` : "";
}

function groupOf(queue: string, { tenant, group, unique_key }: QueueProduceItem): string | undefined {
  const name = [group, unique_key].find(Boolean);
  return name && JSON.stringify([queue, tenant ?? "", name]);
}
