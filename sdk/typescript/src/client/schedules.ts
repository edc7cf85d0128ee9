import { optionalDuration, parseDuration } from "../base/durations.js";
import type { Schedule as Message } from "../base/messages.js";
import { checkOptions, type OptionNames } from "../base/option-checks.js";
import type { Duration } from "../base/temporal.js";
import { writeNewItem, type NewItem } from "./items.js";

/** Adds an item at the times of `cron`, or of `everyMs`. */
export interface Schedule<T = unknown> {
  name: string;
  item: NewItem<T>;
  /** Five fields, such as `0 2 * * *`, or `@hourly`, `@daily` and so on. */
  cron?: string;
  /** A second or more. */
  everyMs?: Duration;
  /** Of `cron`, such as `Europe/Berlin`. Default: UTC. */
  timeZone?: string;
  /** While the last item is not done: add none (the default), let one wait, or add it regardless. */
  overlap?: "skip" | "queue" | "allow";
  /** How late a run may still start after the queue was unavailable. Default: an hour. */
  catchUpMs?: Duration;
  /** Each run is delayed by a random time up to this. */
  jitterMs?: Duration;
  /** True pauses the schedule and false resumes it. By default, an existing schedule stays as it is. */
  paused?: boolean;
  note?: string;
}

/** When a schedule runs, and what it has done. */
export interface ScheduleState {
  name: string;
  cron?: string;
  everyMs?: number;
  timeZone?: string;
  paused: boolean;
  note: string;
  /** The next ten times; none while it is paused. */
  next: Date[];
  /** The time of the last run that added an item. */
  lastAt?: Date;
  lastId?: string;
  /** Runs that were left out because the queue was unavailable or paused. */
  missed: number;
  /** Runs that added nothing because of `overlap`. */
  skipped: number;
}

/** What `runSchedule` did. */
export interface ScheduleRun {
  id: string;
  /** Nothing was added because of `overlap`. `id` is that of the earlier item. */
  skipped: boolean;
}

const SCHEDULE: OptionNames<Schedule> = {
  name: true,
  item: true,
  cron: true,
  everyMs: true,
  timeZone: true,
  overlap: true,
  catchUpMs: true,
  jitterMs: true,
  paused: true,
  note: true,
};
/** A schedule may be built from a `ScheduleState`, whose other fields are ignored. */
const IGNORED = { next: undefined, lastAt: undefined, lastId: undefined, missed: undefined, skipped: undefined };

export function writeSchedule(queue: string, schedule: Schedule): Message {
  checkOptions("a schedule", { ...schedule, ...IGNORED }, SCHEDULE);
  const { name, cron, overlap, paused, note } = schedule;
  return {
    queue_name: queue,
    name,
    cron,
    overlap,
    paused,
    note,
    item: writeNewItem(schedule.item),
    every: optionalDuration("everyMs", schedule.everyMs),
    time_zone: schedule.timeZone,
    catch_up: optionalDuration("catchUpMs", schedule.catchUpMs),
    jitter: optionalDuration("jitterMs", schedule.jitterMs),
  };
}

/** Keeps the options that the schedule omits, because an operator may have set them. */
export function withStoredRunOptions(schedule: Schedule, stored: Message | undefined): Schedule {
  const {
    overlap = stored?.overlap as Schedule["overlap"],
    catchUpMs = stored?.catch_up ? parseDuration(stored.catch_up) : undefined,
    jitterMs = stored?.jitter ? parseDuration(stored.jitter) : undefined,
  } = schedule;
  return { ...schedule, overlap, catchUpMs, jitterMs };
}

export function readState(stored: Message): ScheduleState {
  const { name, cron, every, paused = false, note = "", next = [], last_at } = stored;
  return {
    name,
    cron,
    paused,
    note,
    everyMs: every ? parseDuration(every) : undefined,
    timeZone: stored.time_zone,
    next: next.map((time) => new Date(time)),
    lastAt: last_at ? new Date(last_at) : undefined,
    lastId: stored.last_id,
    missed: Number(stored.missed ?? 0),
    skipped: Number(stored.skipped ?? 0),
  };
}
