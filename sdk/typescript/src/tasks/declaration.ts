import { isDeepStrictEqual } from "node:util";
import { QueratorError } from "../base/errors.js";
import type { Warn } from "../base/log.js";
import type { QueueInfo, Schedule, SchedulesListResponse } from "../base/messages.js";
import type { Client } from "../client/client.js";
import { HANDLER_SUFFIX, register } from "../client/failure-handlers.js";
import { withStoredRunOptions } from "../client/schedules.js";
import type { TaskHandler } from "./task.js";
import type { Tasks } from "./tasks.js";

/** All SDKs mark the schedules of tasks with these notes. */
const DECLARED = "Declared by the task of the same name.";
const PAUSED = "Paused by the task of the same name.";
const FORBIDDEN = 403;
const SCHEDULE_SETTINGS = ["cron", "every", "time_zone", "item", "overlap", "catch_up", "jitter", "paused"] as const;
const QUEUE_STATE = ["updated_at", "partitions", "paused", "push"];

/** Declares the queue, the failure handlers and the schedules of one `Tasks` when a worker starts, and logs what that changes. */
export class Declaration {
  constructor(
    private readonly client: Client,
    private readonly tasks: Tasks,
    private readonly warn: Warn,
  ) {}

  /** `all` has the worker's handlers, also those of other `Tasks`. */
  async apply(all: readonly TaskHandler[]): Promise<void> {
    const own = all.filter((each) => each.tasks === this.tasks);
    const sameQueue = all.filter((each) => each.tasks.queue === this.tasks.queue);
    await this.#declareFailureHandlers(own, sameQueue, await this.#declareQueue(own));
    const changesSchedules = own.some((each) => each.schedule !== undefined);
    const before = await (changesSchedules ? this.#schedules() : this.#schedulesIfAvailable());
    for (const handler of own) await this.#declareSchedule(handler, before);
    const after = changesSchedules ? await this.#schedules() : before;
    for (const { kind } of own) {
      const [old, now] = [before?.get(kind), after?.get(kind)];
      if (old && now) this.#logChanges("a schedule", [old, now], SCHEDULE_SETTINGS, { schedule: kind });
    }
    if (after && sameQueue.at(-1)?.tasks === this.tasks) this.#warnOfUndeclared([...after.values()], sameQueue);
  }

  /** Resolves to the queue's earlier definition, if it has one that the worker may read. */
  async #declareQueue(handlers: readonly TaskHandler[]): Promise<QueueInfo | undefined> {
    const { queue, settings } = this.tasks;
    const read = () => this.client.call<QueueInfo>("queues.info", { queue_name: queue });
    checkAttempts(handlers, settings.maxAttempts);
    const before = await this.#ifAllowed(read());
    const result = await this.#ifAllowed(this.client.putQueue(queue, settings), "declare the queue");
    const needsLimit = handlers.some((each) => each.limits?.maxAttempts);
    if (result !== "updated" && !needsLimit) return before;
    const after = await this.#ifAllowed(
      read(),
      needsLimit ? "read the queue's attempt limit" : "log the queue's changes",
    );
    if (result === "updated" && before && after) {
      const names = Object.keys({ ...before, ...after }).filter((name) => !QUEUE_STATE.includes(name));
      this.#logChanges("a setting of its queue", [before, after], names as (keyof QueueInfo)[]);
    }
    checkAttempts(handlers, after?.max_attempts);
    return before;
  }

  async #declareFailureHandlers(own: TaskHandler[], sameQueue: TaskHandler[], info?: QueueInfo): Promise<void> {
    const { queue } = this.tasks;
    const wanted = own.flatMap((each) => each.registration ?? []);
    checkRegistered(this.tasks, sameQueue, info);
    await register((name, fields) => this.client.call(name, fields), queue, wanted, { info, warn: this.warn });
    const handlers = unservedHandlers(sameQueue, info);
    if (handlers.length === 0) return;
    this.warn("this worker lacks failure handlers of its tasks; pass them to a TaskWorker, or apply remove: true", {
      queue,
      handlers,
    });
  }

  async #declareSchedule({ kind, schedule }: TaskHandler, existing: Map<string, Schedule> | undefined): Promise<void> {
    const { queue } = this.tasks;
    const stored = existing?.get(kind);
    if (schedule) {
      // A rollback undoes `cron: false`, but a worker never undoes an operator's pause.
      const paused = stored?.note === PAUSED ? false : undefined;
      const declared = { ...withStoredRunOptions(schedule, stored), note: DECLARED, paused };
      await this.#ifAllowed(this.client.putSchedule(queue, declared), `declare the schedule '${kind}'`);
    } else if (schedule === false && !existing) {
      this.warn(`cannot pause the schedule '${kind}'; continuing`, { queue, error: "cannot list the schedules" });
    } else if (schedule === false && stored && !stored.paused && belongsToTask(stored)) {
      const pausing = this.client.call("schedules.put", { ...stored, paused: true, note: PAUSED });
      await this.#ifAllowed(pausing, `pause the schedule '${kind}'`);
    }
  }

  /** These schedules keep running, because a newer worker may have declared them during a rolling deploy. */
  #warnOfUndeclared(stored: Schedule[], handlers: readonly TaskHandler[]): void {
    const isDeclared = ({ name }: Schedule) => handlers.some(({ tasks }) => tasks.periodicKinds.has(name));
    const undeclared = stored.filter((each) => !each.paused && belongsToTask(each) && !isDeclared(each));
    if (undeclared.length === 0) return;
    this.warn(
      "no task of this worker declares these schedules, but they still run; pause them with cron: false, or delete them",
      { queue: this.tasks.queue, schedules: undeclared.map(({ name }) => name) },
    );
  }

  async #schedules(): Promise<Map<string, Schedule> | undefined> {
    const fields = { queue_name: this.tasks.queue };
    const listing = await this.#ifAllowed(this.client.call<SchedulesListResponse>("schedules.list", fields));
    return listing && new Map(listing.items?.map((each) => [each.name, each]));
  }

  /** One partition stores the schedules. The worker can serve the others while that one is down. */
  async #schedulesIfAvailable(): Promise<Map<string, Schedule> | undefined> {
    try {
      return await this.#schedules();
    } catch (error) {
      if (!(error instanceof QueratorError)) throw error;
      this.warn("cannot look for obsolete schedules; continuing", { queue: this.tasks.queue, error: error.message });
      return undefined;
    }
  }

  #logChanges<T>(what: string, [before, after]: [T, T], settings: readonly (keyof T)[], about: object = {}): void {
    for (const setting of settings.filter((name) => !isDeepStrictEqual(before[name], after[name]))) {
      const [old, now] = [before[setting], after[setting]].map((each) =>
        typeof each === "object" ? JSON.stringify(each) : (each ?? null),
      );
      this.warn(`the worker changed ${what}`, { queue: this.tasks.queue, ...about, setting, old, new: now });
    }
  }

  /** A worker needs no permission for these calls. Without `action`, a refusal is not worth a warning. */
  async #ifAllowed<A>(call: Promise<A>, action?: string): Promise<A | undefined> {
    try {
      return await call;
    } catch (error) {
      if (!(error instanceof QueratorError && (error.code === FORBIDDEN || error.reason === "no-queue"))) throw error;
      if (action) this.warn(`cannot ${action}; continuing`, { queue: this.tasks.queue, error: error.message });
      return undefined;
    }
  }
}

/** A stored schedule without a note belongs to a task if it is named after the kind of its item. */
function belongsToTask({ name, note, item }: Schedule): boolean {
  return note ? [DECLARED, PAUSED].includes(note) : item?.kind === name;
}

function checkAttempts(handlers: readonly TaskHandler[], limit: number | undefined): void {
  for (const { kind, tasks, limits: { maxAttempts = 0 } = {} } of handlers) {
    if (!limit || maxAttempts <= limit) continue;
    throw new RangeError(
      `the task '${kind}' has maxAttempts ${maxAttempts}, but the queue '${tasks.queue}' allows ${limit}; ` +
        "raise maxAttempts in the options of Tasks",
    );
  }
}

/** `onFailure` only returns a handler. If no worker has registered it, the task's jobs would fail without it. */
function checkRegistered(tasks: Tasks, handlers: readonly TaskHandler[], info: QueueInfo | undefined): void {
  const served = new Set(handlers.map(({ kind }) => kind));
  for (const kind of tasks.kindsWithFailureHandler) {
    if (!served.has(kind) || served.has(kind + HANDLER_SUFFIX)) continue;
    if (info?.failure_handlers?.some((each) => each.kind === kind)) continue;
    throw new Error(
      `the task '${kind}' has a failure handler that the queue '${tasks.queue}' is not known to have; ` +
        "pass the result of onFailure to this TaskWorker too",
    );
  }
}

/** These handlers stay registered, because another worker may have them. `handlers` are those for the queue. */
function unservedHandlers(handlers: readonly TaskHandler[], info: QueueInfo | undefined): string[] {
  const served = new Set(handlers.map(({ kind }) => kind));
  const unserved = (info?.failure_handlers ?? []).flatMap(({ kind = "", handler = "" }) =>
    served.has(kind) && !served.has(handler) ? handler : [],
  );
  return [...new Set(unserved)];
}
