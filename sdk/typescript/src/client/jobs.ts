// The calls that name a job by its id or alias.
import { randomUUID } from "node:crypto";
import { keepsNothing, QueratorError } from "../base/errors.js";
import type * as messages from "../base/messages.js";
import { checkOptions } from "../base/option-checks.js";
import type { MakeCall } from "./queue-declaration.js";

/** The id that `produce` returned, or the alias that the producer chose. */
export type JobRef = string | { readonly alias: string };

/** Options of a cancel. */
export interface CancelOptions {
  /** It becomes the job's `error`, and the `cancelMessage` of a running handler. */
  reason?: string;
}

/** What a cancel did to a job. */
export interface CancelResult {
  id: string;
  /** `cancelling` means that a worker holds the job. With `completed`, `dead` and `gone`, nothing has changed. */
  state: "cancelled" | "cancelling" | "completed" | "dead" | "gone";
  /** The queues in which parts keep running, because your API key may not cancel there. */
  skippedQueues: string[];
}

/** What is stored for a signal. The first write wins. */
export interface SignalResult {
  value: unknown;
  /** False if the name was already stored, which includes a retry of this call after a lost response. */
  created: boolean;
  /** The job's wait timed out first, so the job will never see this signal. */
  timedOut: boolean;
  /** Present if the job is dead. It gets the signal if you resume it, but not if you restart it. */
  jobDead?: true;
}

/** Where a job is in its life cycle. It is the same with and without a group. */
export type JobPhase =
  | "waiting"
  | "delayed"
  | "retrying"
  | "leased"
  | "cancelling"
  | "waiting_for_parts"
  | "waiting_for_signal"
  | "sleeping"
  | "dead_lettering"
  | "redriving"
  | "completed"
  | "dead"
  | "cancelled"
  | "gone";

/** The current state of a job. */
export interface JobStatus {
  /** The id that `produce` returned. Empty if the job is `gone`. */
  id: string;
  state:
    | "waiting"
    | "scheduled"
    | "leased"
    | "waiting_for_parts"
    | "waiting_for_signal"
    | "sleeping"
    | "cancelling"
    | "cancelled"
    | "completed"
    | "dead"
    | "redriven"
    | "gone";
  attempts: number;
  progress: string;
  /** Why the last attempt failed, or why the job was cancelled. */
  error: string;
  /** For a dead or cancelled job, the id of the job that was added for its failure handler. */
  handlerJob?: string;
}

/** The jobs that `reschedule` did not move. */
export interface RescheduleResult {
  /** Jobs that are running, wait for parts, have ended or are unknown. With a time, also those that wait for a signal or sleep. */
  skipped: string[];
  /** Those of `skipped` that are unknown. */
  notFound: string[];
}

/** A part that has not ended. */
export interface OpenPart {
  /** Its place in the split, from 0. */
  number: number;
  queue: string;
  /** Empty while the part is on its way to its queue. */
  origin: string;
  /** For example `waiting`, `leased`, `retrying` or `dead`. */
  state: string;
  attempts: number;
  progress: string;
  error: string;
  /** The dead-letter queue from which a `dead` part can be redriven. Otherwise empty. */
  deadQueue: string;
}

/** The parts for which a job waits. */
export interface OpenParts {
  parts: OpenPart[];
  /** The queues whose parts are left out, because your API key may not read them. */
  skippedQueues: string[];
}

/** Returns a random alias. With it, you can wait for a job that you add through the outbox. */
export function newAlias(): string {
  return randomUUID();
}

export function writeRef(job: JobRef): { id?: string; alias?: string } {
  return typeof job === "object" && job?.alias !== undefined ? { alias: job.alias } : { id: job as string };
}

export async function cancelJobs(
  call: MakeCall,
  jobs: messages.QueueCancelRequest,
  options: CancelOptions,
): Promise<CancelResult[]> {
  checkOptions("the options of cancel", options, { reason: true });
  const answer = await call<messages.QueueCancelResponse>("queue.cancel", { ...jobs, reason: options.reason });
  const { items = [], skipped_queues: skippedQueues = [] } = answer;
  return items.map(({ id = "", state }) => ({ id, state: state as CancelResult["state"], skippedQueues }));
}

export async function statusOf(call: MakeCall, queue: string, job: JobRef): Promise<JobStatus> {
  const { status, item } = await find(call, { queue_name: queue, ...writeRef(job) });
  const { origin: id = "", attempts = 0, progress = "", error = "" } = item ?? {};
  const handler = item?.handler_job ? { handlerJob: item.handler_job } : {};
  return { id, state: status as JobStatus["state"], attempts, progress, error, ...handler };
}

export async function phaseOf(call: MakeCall, queue: string, job: JobRef): Promise<JobPhase> {
  const { item } = await find(call, { queue_name: queue, ...writeRef(job) });
  return (item?.phase ?? "gone") as JobPhase;
}

export async function awaitedSignals(call: MakeCall, queue: string, job: JobRef): Promise<string[]> {
  return (await find(call, { queue_name: queue, ...writeRef(job) })).item?.until ?? [];
}

/** `queue.wait` needs `keep`. The other call works in every queue. */
export async function find(call: MakeCall, fields: Record<string, unknown>): Promise<messages.QueueItem> {
  try {
    return await call("queue.wait", fields);
  } catch (error) {
    if (!keepsNothing(error)) throw error;
  }
  try {
    return await call("storage/items.find", fields);
  } catch (error) {
    if (error instanceof QueratorError && error.reason === "no-item")
      return { state: "gone", status: "gone", item: {} };
    throw error;
  }
}

export async function listOpenParts(call: MakeCall, queue: string, id: string): Promise<OpenParts> {
  const parts: OpenPart[] = [];
  const skipped = new Set<string>();
  for (;;) {
    const pivot = (parts.at(-1)?.number ?? -1) + 1;
    const page = await call<messages.QueuePartsResponse>("queue.parts", { queue_name: queue, id, pivot, open: true });
    page.skipped_queues?.forEach((name) => skipped.add(name));
    if (!page.items?.length) return { parts, skippedQueues: [...skipped] };
    parts.push(...page.items.map(readOpenPart));
  }
}

function readOpenPart(part: messages.QueuePart): OpenPart {
  const { queue_name: queue = "", origin = "", state, attempts = 0, progress = "", error = "" } = part;
  return { number: part.part ?? 0, queue, origin, state, attempts, progress, error, deadQueue: part.dead_queue ?? "" };
}
