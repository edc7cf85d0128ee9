import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "../client.js";
import { backoffMs } from "../connection.js";
import { QueratorError } from "../errors.js";
import type { QueueInfo } from "../messages.js";
import { INTERNALS, Worker, type WorkerOptions } from "../worker.js";
import type { TaskHandler } from "./task.js";
import type { Tasks } from "./tasks.js";

const UNKNOWN_KIND_DELAY_MS = 30_000;
const FORBIDDEN = 403;

/**
 * A worker for tasks. `run` first declares their queues and schedules. If the API key may not do that, the worker logs a
 * warning and continues.
 */
export class TaskWorker extends Worker {
  readonly #handlers: readonly TaskHandler[];

  /** The tasks can belong to several queues. `client` defaults to that of the first task's `Tasks`. */
  constructor(handlers: readonly TaskHandler[], options: WorkerOptions = {}) {
    if (!handlers?.[0] || !handlers.every((each) => each?.tasks)) {
      throw new TypeError("a TaskWorker needs an array of handlers, such as [invoice.handler(makeInvoice)]");
    }
    const { client = handlers[0].tasks.client, unknownKindDelayMs = UNKNOWN_KIND_DELAY_MS } = options;
    super([...new Set(handlers.map(({ tasks }) => tasks.queue))], { ...options, client, unknownKindDelayMs });
    this.#handlers = [...handlers];
    for (const handler of handlers) this.handle(handler.kind, handler, { queue: handler.tasks.queue });
    this[INTERNALS].prepare = (given, stopping) => this.#prepare(given, stopping);
  }

  /** Like any worker, it waits for nodes that are down. */
  async #prepare(client: Client, signal?: AbortSignal): Promise<void> {
    for (let failures = 1; ; failures++) {
      try {
        for (const tasks of new Set(this.#handlers.map((each) => each.tasks))) await this.#declare(client, tasks);
        return;
      } catch (error) {
        if (!(error instanceof QueratorError && error.temporary)) throw error;
        this[INTERNALS].warn("cannot declare the queues; retrying", { error: String(error) });
        await sleep(backoffMs(failures), undefined, { signal });
      }
    }
  }

  async #declare(client: Client, tasks: Tasks): Promise<void> {
    const { queue, settings } = tasks;
    const handlers = this.#handlers.filter((each) => each.tasks === tasks);
    checkAttempts(handlers, settings.maxAttempts);
    await this.#ifAllowed(queue, "declare the queue", client.putQueue(queue, settings));
    if (handlers.some((each) => each.maxAttempts)) {
      const reading = client.call<QueueInfo>("queues.info", { queue_name: queue });
      checkAttempts(handlers, (await this.#ifAllowed(queue, "read the queue's attempt limit", reading))?.max_attempts);
    }
    for (const { kind, schedule } of handlers) {
      if (schedule) await this.#ifAllowed(queue, `declare the schedule '${kind}'`, client.putSchedule(queue, schedule));
    }
  }

  async #ifAllowed<A>(queue: string, action: string, call: Promise<A>): Promise<A | undefined> {
    try {
      return await call;
    } catch (error) {
      if (!(error instanceof QueratorError && (error.code === FORBIDDEN || error.reason === "no-queue"))) throw error;
      this[INTERNALS].warn(`cannot ${action}; continuing`, { queue, error: error.message });
      return undefined;
    }
  }
}

function checkAttempts(handlers: readonly TaskHandler[], limit: number | undefined): void {
  for (const { kind, tasks, maxAttempts = 0 } of handlers) {
    if (!limit || maxAttempts <= limit) continue;
    throw new RangeError(
      `the task '${kind}' has maxAttempts ${maxAttempts}, but the queue '${tasks.queue}' allows ${limit}; ` +
        "raise maxAttempts in the options of Tasks",
    );
  }
}
