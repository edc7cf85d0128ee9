import { QueratorError } from "../base/errors.js";
import { checkOptions } from "../base/option-checks.js";
import { withoutTemporal, type WithoutTemporal } from "../base/temporal.js";
import { Client, type ProduceOptions } from "../client/client.js";
import type { NewItem, Produced } from "../client/items.js";
import { checkQueueName } from "../client/node-checks.js";
import { QUEUE_OPTIONS, writeQueue, type QueueOptions } from "../client/queues.js";
import type { Stored } from "../steps/step-methods.js";
import { isPeriodic, type TaskOptions } from "./task-options.js";
import { Task } from "./task.js";

/** A queue, its settings and its tasks. It connects only when it is used. */
export class Tasks {
  readonly queue: string;
  /** @internal */
  readonly settings: WithoutTemporal<QueueOptions>;
  /** @internal Another worker may have the handlers of these tasks. */
  readonly periodicKinds = new Set<string>();
  /** @internal The tasks whose `onFailure` this program has called. */
  readonly kindsWithFailureHandler = new Set<string>();
  readonly #kinds = new Set<string>();
  #client: Client | undefined;
  /** Concurrent enqueues share one call, and so keep their order. */
  #creating: Promise<void> | undefined;

  /**
   * A `TaskWorker` applies the settings when it starts. A producer uses them only to create a missing queue, so a
   * publisher sets `topic`. Results, aliases and checkpoints need `keepMs`.
   */
  constructor(queue: string, options: QueueOptions & { client?: Client } = {}) {
    checkQueueName(queue);
    checkOptions("the options of Tasks", options, { ...QUEUE_OPTIONS, client: true });
    const { client, ...settings } = options;
    this.queue = queue;
    this.settings = withoutTemporal(settings);
    this.#client = client;
  }

  /** Default: `new Client()`. */
  get client(): Client {
    return (this.#client ??= new Client());
  }

  /** In a test, assign the client of a `FakeQueue`. */
  set client(client: Client) {
    this.#client = client;
  }

  /**
   * Defines a task. Its types come from the schemas in `options`, or from type arguments, as in
   * `task<Order, Invoice>("invoice")`. Only schemas are checked at run time.
   */
  task<P extends object = Record<string, never>, R = unknown, PO = Stored<P>, RO = Stored<R>>(
    kind: string,
    options: TaskOptions<P, R, PO, RO> = {},
  ): Task<P, R, PO, RO> {
    if (this.#kinds.has(kind)) throw new TypeError(`the queue '${this.queue}' already has a task '${kind}'`);
    const task = new Task(this, kind, options);
    this.#kinds.add(kind);
    if (isPeriodic(options)) this.periodicKinds.add(kind);
    return task;
  }

  /** @internal */
  async produce(items: readonly NewItem[], options: ProduceOptions): Promise<Produced[]> {
    const { client, queue } = this;
    try {
      return await client.produceAll(queue, items, options);
    } catch (error) {
      if (!(error instanceof QueratorError && error.reason === "no-queue")) throw error;
      await (this.#creating ??= this.#create(error).finally(() => (this.#creating = undefined)));
      return client.produceAll(queue, items, options);
    }
  }

  async #create(missing: QueratorError): Promise<void> {
    try {
      await this.client.call("queues.put", { ...writeQueue(this.queue, this.settings), create_only: true });
    } catch (error) {
      if (!(error instanceof QueratorError)) throw error;
      if (error.reason !== "queue-exists") throw error.code === 403 ? missing : error;
    }
  }
}
