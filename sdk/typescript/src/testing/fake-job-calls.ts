import { randomUUID } from "node:crypto";
import type * as messages from "../base/messages.js";
import { demand } from "../client/node-checks.js";
import { WAITS, type FakeJob, type FakeStore } from "./fake-jobs.js";

const STATES: Record<string, string> = { waiting_for_parts: "split", cancelling: "leased", cancelled: "dead" };
const KEPT_NOTES = {
  awaiting_handler: "let the job of the failure handler finish, redrive it first, or delete it",
  undone: "a failure handler has undone the steps of the jobs, so restart them with resume: false",
};

export type JobFields = { queue_name: string } & messages.QueueCancelRequest &
  messages.QueueSignalRequest &
  messages.StorageItemsDeleteRequest &
  messages.StorageItemsRunRequest &
  messages.QueueRedriveRequest & { open?: boolean; of_failed_job?: boolean };

/** Answers the calls that name jobs, for `FakeQueue`. */
export class JobCalls {
  /** The results from `setResult`, by queue. */
  readonly results = new Map<string, string | undefined>();
  readonly #redrives = new Map<string, messages.Redrive>();
  readonly byName: [string, (fields: JobFields) => object][] = [
    ["queue.wait", (fields) => this.#wait(fields)],
    ["items.find", (fields) => this.#describe(this.#deadLetter(fields) ?? this.#existing(fields))],
    ["items.delete", (fields) => this.#delete(fields)],
    ["items.run", (fields) => this.#reschedule(fields)],
    ["queue.cancel", (fields) => this.#cancel(fields)],
    ["queue.signal", (fields) => this.#signal(fields)],
    ["queue.checkpoint", (fields) => this.#job(fields).write(fields, this.store.now)],
    ["queue.checkpoints", (fields) => this.#checkpoints(fields)],
    ["queue.parts", (fields) => this.#parts(fields)],
    ["queue.redrive", (fields) => this.#redrive(fields)],
    ["redrives.list", () => ({ items: [...this.#redrives.values()] })],
  ];

  constructor(private readonly store: FakeStore) {}

  #job(fields: JobFields): FakeJob {
    this.store.checkKeeps(fields.queue_name);
    return this.#existing(fields);
  }

  #deadLetter({ queue_name, id }: JobFields): FakeJob | undefined {
    return this.store.jobs.find((job) => job.queue === queue_name && job.id === id && job.ending?.deadQueue);
  }

  #existing(fields: JobFields): FakeJob {
    const job = this.store.find(fields);
    demand(job, `invalid storage id; '${fields.alias ?? fields.id}' does not exist`, "no-item");
    return job!;
  }

  #checkpoints(fields: JobFields): messages.QueueCheckpointsResponse {
    const job = this.#job(fields);
    const owner = fields.of_failed_job ? this.store.jobs.find((each) => each.handler?.job === job) : job;
    demand(owner, "checkpoints are gone; the failed job was redriven or deleted");
    return { items: owner!.checkpoints.list() };
  }

  #wait(fields: JobFields): messages.QueueItem {
    const { store, results } = this;
    if (store.strict) store.checkKeeps(fields.queue_name);
    const job = store.find(fields);
    if (job?.ending) return this.#describe(job);
    if (results.has(fields.queue_name)) return { state: "completed", item: { result: results.get(fields.queue_name) } };
    if (!fields.alias && !(job && store.strict)) return { ...this.#describe(job), state: "gone" };
    demand(!fields.request_timeout, "the job has not ended, and FakeQueue does not wait; await its run method first");
    return this.#describe(job);
  }

  #describe(job: FakeJob | undefined): messages.QueueItem {
    if (!job) return { state: "gone", status: "gone", item: {} };
    const { id: origin, attempts, progress, error, ending } = job;
    const phase = job.phase(this.store.now);
    const until = phase === "waiting_for_signal" ? (job.waitsFor as string[]) : undefined;
    const item = { origin, attempts, progress, error, until, result: ending?.result, dead_reason: ending?.reason };
    const state = stateOf(job, phase);
    const status = WAITS.includes(phase) || job.cancelled ? phase : state;
    const has_checkpoints = job.checkpoints.list().length > 0;
    const handling = { handler_job: job.handler?.job.id, undone: job.handler?.final };
    return { state, status, item: { ...item, kind: job.item.kind, phase, has_checkpoints, ...handling } };
  }

  #cancel({ queue_name, ids = [""], alias, reason = "", cancel_parts }: JobFields): messages.QueueCancelResponse {
    const items = ids.map((id) => {
      const job = this.store.find({ queue_name, id, alias });
      if (job && !job.ending) job.cancel(reason, this.store.now);
      else if (cancel_parts && job?.phase(this.store.now) === "dead") {
        for (const part of job.children) part.cancel(reason, this.store.now);
      }
      return { id: job?.id ?? id, state: job?.phase(this.store.now) ?? "gone" };
    });
    const isOpen =
      cancel_parts && ids.some((id) => this.#hasCancellingPart(this.store.find({ queue_name, id, alias })));
    return isOpen ? { items, parts_open: true } : { items };
  }

  #hasCancellingPart(job: FakeJob | undefined): boolean {
    return (job?.children ?? []).some(
      (part) => part.phase(this.store.now) === "cancelling" || this.#hasCancellingPart(part),
    );
  }

  #signal(fields: JobFields): messages.Checkpoint {
    const job = this.#job(fields);
    const isDead = job.phase(this.store.now) === "dead";
    const canResume = Boolean(job.ending?.deadQueue) && job.checkpoints.list().length > 0 && !job.handler?.final;
    demand(
      !job.ending || canResume || job.hasSignal(fields.name ?? ""),
      "the job has ended, so it cannot receive a signal",
    );
    return { ...job.write({ ...fields, signal: true }, this.store.now), job_dead: isDead };
  }

  #reschedule({
    queue_name,
    ids = [],
    delay,
    enqueue_at,
    protect_joins = true,
  }: JobFields): messages.StorageItemsRunResponse {
    const movable = (delay ?? enqueue_at) ? ["waiting", "delayed", "retrying"] : ["delayed", "retrying", ...WAITS];
    const [skipped, not_found, waiting_for_parts]: [string[], string[], string[]] = [[], [], []];
    for (const id of ids) {
      const job = this.store.find({ queue_name, id });
      const phase = job?.phase(this.store.now) ?? "gone";
      if (!job) not_found.push(id);
      else if (movable.includes(phase) && phase === "waiting_for_parts" && protect_joins) waiting_for_parts.push(id);
      else if (movable.includes(phase)) {
        job.moveTo(this.store.dueAt({ delay, enqueue_at }));
        continue;
      }
      skipped.push(id);
    }
    return { skipped, not_found, waiting_for_parts };
  }

  #delete({ queue_name, ids = [], skip_ended }: JobFields): messages.Reply {
    const jobs = ids
      .map((id) => this.store.find({ queue_name, id }))
      .map((job) => (skip_ended && job?.ending ? undefined : job));
    for (const job of new Set(jobs)) if (job) this.store.delete(job);
    return { not_found: ids.filter((_, index) => !jobs[index]) };
  }

  #parts(fields: messages.QueuePartsRequest): messages.QueuePartsResponse {
    const { reports = [], parts = [] } = this.store.find(fields)?.join ?? {};
    const open = [...parts].map((job): messages.QueuePart => {
      const { id: origin, queue: queue_name, attempts, progress, error, ending, parent } = job;
      return {
        origin,
        queue_name,
        state: job.phase(this.store.now),
        attempts,
        progress,
        error,
        dead_queue: ending?.deadQueue,
        part: parent?.part,
      };
    });
    const items = (fields.open ? open : reports).filter(({ part = 0 }) => part >= (fields.pivot ?? 0));
    return { items: items.sort((one, other) => one.part! - other.part!) };
  }

  #redrive(fields: messages.QueueRedriveRequest): messages.QueueRedriveResponse {
    const { dead_queue, ids, parent, kind, resume, ...others } = fields;
    demand(Object.keys(others).length === 0, "FakeQueue redrives only by ids, parent and kind; use localNode");
    const dead = this.store.jobs.filter((job) => job.ending?.deadQueue === dead_queue);
    const chosen = dead
      .filter((job) => !ids || ids.includes(job.id))
      .filter((job) => !parent || (job.parent?.job.id === parent && job.parent.part !== undefined))
      .filter((job) => !kind || job.item.kind === kind);
    const kept = keptOf(chosen.flatMap((job) => job.obstacle(resume) ?? []));
    const jobs = chosen.filter((job) => !job.obstacle(resume));
    for (const job of jobs) job.redrive(this.store.now, resume);
    const now = new Date(this.store.now).toISOString();
    const redrive = { dead_queue, id: randomUUID(), started_at: now, ended_at: now, moved: jobs.length, kept };
    this.#redrives.set(dead_queue, redrive);
    const missing = ids?.filter((id) => !dead.some((job) => job.id === id));
    return { redrive, not_found: missing?.length ? missing : undefined };
  }
}

function keptOf(obstacles: (keyof typeof KEPT_NOTES)[]): messages.RedriveKept {
  const undone = obstacles.filter((each) => each === "undone").length;
  const note = Array.from(new Set(obstacles), (each) => KEPT_NOTES[each]).join("; ");
  return { not_resumable: obstacles.length, awaiting_handler: obstacles.length - undone, undone, note };
}

function stateOf(job: FakeJob, phase: string): string {
  if (!["delayed", "retrying", "waiting_for_signal", "sleeping"].includes(phase)) return STATES[phase] ?? phase;
  return job.started && job.group ? "waiting" : "scheduled";
}
