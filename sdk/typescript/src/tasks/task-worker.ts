import { setTimeout as sleep } from "node:timers/promises";
import { QueratorError } from "../base/errors.js";
import type { Client } from "../client/client.js";
import { backoffMs } from "../transport/connection.js";
import type { WorkerOptions } from "../worker/options.js";
import { INTERNALS, Worker } from "../worker/worker.js";
import { Declaration } from "./declaration.js";
import type { TaskHandler } from "./task.js";

/**
 * A worker for tasks. `run` first declares their queues and schedules. If the API key may not do that, the worker logs a
 * warning and continues. It also registers their failure handlers, and does not start without them.
 */
export class TaskWorker extends Worker {
  readonly #handlers: readonly TaskHandler[];

  /** The tasks can belong to several queues. `client` defaults to that of the first task's `Tasks`. */
  constructor(handlers: readonly TaskHandler[], options: WorkerOptions = {}) {
    if (!handlers?.[0] || !handlers.every((each) => each?.tasks)) {
      throw new TypeError("a TaskWorker needs an array of handlers, such as [invoice.handler(makeInvoice)]");
    }
    const { client = handlers[0].tasks.client } = options;
    super([...new Set(handlers.map(({ tasks }) => tasks.queue))], { ...options, client });
    this.#handlers = [...handlers];
    for (const handler of handlers) this.handle(handler.kind, handler, { queue: handler.tasks.queue });
    this[INTERNALS].failureHandlers = handlers.flatMap(({ tasks: { queue }, registration: entry }) =>
      entry ? { queue, entry } : [],
    );
    this[INTERNALS].prepare = (given, stopping) => this.#prepare(given, stopping);
  }

  /** Like any worker, it waits for nodes that are down. */
  async #prepare(client: Client, signal?: AbortSignal): Promise<void> {
    for (let failures = 1; ; failures++) {
      try {
        for (const tasks of new Set(this.#handlers.map((each) => each.tasks))) {
          await new Declaration(client, tasks, this[INTERNALS].warn).apply(this.#handlers);
        }
        return;
      } catch (error) {
        if (!(error instanceof QueratorError && error.temporary)) throw error;
        this[INTERNALS].warn("cannot declare the queues; retrying", { error: String(error) });
        await sleep(backoffMs(failures), undefined, { signal });
      }
    }
  }
}
