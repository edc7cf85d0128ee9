import { optionalDuration } from "../base/durations.js";
import type * as messages from "../base/messages.js";
import { checkOptions, type OptionNames } from "../base/option-checks.js";
import type { Duration } from "../base/temporal.js";

/** Which items of a dead-letter queue to move, and where to. */
export interface RedriveOptions {
  /** The queue that gets the items. Default: each item returns to the queue that it came from. */
  to?: string;
  /** Only items of exactly this kind. */
  kind?: string;
  /** Only items with exactly this reference. */
  reference?: string;
  /** Only items with exactly this error text. `previewRedrive` lists the texts. */
  error?: string;
  /**
   * With `contains`, `error` is a part of the error. With `cause`, it is the error's first line, in which numbers and ids
   * may differ, and `previewRedrive` counts by cause. Default: `exact`.
   */
  errorMatch?: "exact" | "contains" | "cause";
  /** Only these items of the dead-letter queue, up to 1,000. The ids from `produce` work too. */
  ids?: readonly string[];
  /** Only the parts of the job with this id. */
  parent?: string;
  /**
   * True continues each job at the step at which it died. False restarts it, and discards its checkpoints and signals.
   * By default, only jobs with checkpoints are resumed.
   */
  resume?: boolean;
  /** Resumes the one job in `ids`, and runs this rejected step again with all its attempts. */
  rerunStep?: string;
  /** Only items that have been in the dead-letter queue for this long. */
  olderThanMs?: Duration;
  /** The most items to move. Default: all. */
  limit?: number;
  /** Items per second. Default: no limit. */
  rate?: number;
}

/** The progress of a redrive. */
export interface Redrive {
  deadQueue: string;
  id: string;
  /** Empty if each item returns to the queue that it came from. */
  to: string;
  moved: number;
  /** It has finished or was stopped. */
  done: boolean;
  /** `stopRedrive` has ended it. */
  stopped: boolean;
  startedAt: Date;
  endedAt: Date | null;
  /** Items that were not moved because a consumer had leased them. */
  keptLeased: number;
  /** Items that were not moved because their queue is unknown or gone. Pass `to` to move them. */
  keptNoQueue: number;
  /** Jobs that were not moved because they cannot be resumed. Absent if there are none. */
  keptNotResumable?: number;
  /** From `redrive`, the `ids` that the dead-letter queue does not have. Absent if there are none. */
  notFound?: string[];
  /** What to do about the items that were not moved. */
  note: string;
}

/** What a redrive would move. */
export interface RedrivePreview {
  total: number;
  /** The largest count first. */
  counts: { kind: string; error: string; count: number }[];
  /** There were more items than the node could count in time. */
  incomplete: boolean;
  /** The `ids` that the dead-letter queue does not have. Absent if there are none. */
  notFound?: string[];
}

const REDRIVE_OPTIONS: OptionNames<RedriveOptions> = {
  to: true,
  kind: true,
  reference: true,
  error: true,
  errorMatch: true,
  ids: true,
  parent: true,
  resume: true,
  rerunStep: true,
  olderThanMs: true,
  limit: true,
  rate: true,
};

export function writeRedrive(deadQueue: string, options: RedriveOptions): messages.QueueRedriveRequest {
  checkOptions("the options of a redrive", options, REDRIVE_OPTIONS);
  const { to, kind, reference, error, limit, rate, parent, resume } = options;
  if (parent === "") throw new RangeError("parent must be the id of a job");
  // The API reads 0 as "all".
  if (limit !== undefined && !(limit >= 1)) throw new RangeError(`limit must be 1 or more, not ${limit}`);
  if (options.ids && !(Array.isArray(options.ids) && options.ids.length > 0))
    throw new RangeError("ids must be an array of at least one id");
  const [ids, error_match] = [options.ids?.slice(), error === undefined ? undefined : options.errorMatch];
  const older_than = optionalDuration("olderThanMs", options.olderThanMs);
  return {
    dead_queue: deadQueue,
    to,
    kind,
    reference,
    error,
    error_match,
    ids,
    older_than,
    max: limit,
    rate,
    parent,
    resume,
    rerun_step: options.rerunStep,
  };
}

export function readRedrive(redrive: messages.Redrive, notFound?: string[]): Redrive {
  const { id, to = "", moved = 0, stopped = false, ended_at, kept = {} } = redrive;
  return {
    deadQueue: redrive.dead_queue,
    id,
    to,
    moved,
    done: Boolean(ended_at),
    stopped,
    startedAt: new Date(redrive.started_at),
    endedAt: ended_at ? new Date(ended_at) : null,
    keptLeased: kept.leased ?? 0,
    keptNoQueue: kept.no_queue ?? 0,
    note: kept.note ?? "",
    ...(kept.not_resumable && { keptNotResumable: kept.not_resumable }),
    ...(notFound && { notFound }),
  };
}

export function readPreview(answer: messages.QueueRedriveResponse): RedrivePreview {
  const { total = 0, counts = [], incomplete = false, not_found: notFound } = answer;
  return {
    total,
    counts: counts.map(({ kind = "", error = "", count = 0 }) => ({ kind, error, count })),
    incomplete,
    ...(notFound && { notFound }),
  };
}
