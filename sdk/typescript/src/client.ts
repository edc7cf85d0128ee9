import { Connection } from "./connection.js";
import { QueratorError } from "./errors.js";
import { readFlow, writeFlow, type Flow } from "./flow.js";
import { ITEMS_MAX } from "./gathering.js";
import { writeItem, type ItemOptions, type NewItem, type Produced } from "./items.js";
import type * as messages from "./messages.js";
import { Producer } from "./producing.js";
import { readState, writeSchedule, type Schedule, type ScheduleRun, type ScheduleState } from "./schedules.js";
import { settingsOf, type ClientOptions, type Settings } from "./settings.js";
import { observe } from "./telemetry.js";
import { durationText } from "./time.js";

/** Options of a produce. */
export interface ProduceOptions {
  /**
   * The client's own repeats never add an item twice. With a key, yours do not either, for 15 minutes. Such a produce
   * takes a call of its own.
   */
  idempotencyKey?: string;
}

/** Settings of a new queue. */
export interface QueueOptions {
  /** An existing queue for items that are rejected, expired or out of attempts. Without one they are deleted. */
  deadQueue?: string;
  /** Default: 1. */
  partitions?: number;
  /** Default: 10 with a dead queue, otherwise 0, which means no limit. */
  maxAttempts?: number;
  /** How long the items of a crashed worker stay leased. Handlers can run longer. Default: a minute. */
  leaseTimeoutMs?: number;
  /** Default: 30 days. */
  expireTimeoutMs?: number;
  /** The back-off after the first failure. It doubles with each further one. Default: a second. */
  retryDelayMs?: number;
  /** Default: an hour. */
  retryDelayMaxMs?: number;
  /** Default: no limits, and equal shares. */
  flow?: Flow;
}

/**
 * Produces items and makes other calls. Share one in your program. Failed calls are repeated where that is safe;
 * methods reject with a `QueratorError` once that no longer helps.
 */
export class Client {
  readonly #settings: Settings;
  readonly #connection: Connection;
  readonly #producer: Producer;
  readonly #underWay = new Set<Promise<unknown>>();
  #closed = false;

  /**
   * `url` is a load balancer, or nodes to fail over between, as an array or separated by commas. Default:
   * `QUERATOR_URL`, else `http://localhost:2319`.
   */
  constructor(url?: string | readonly string[], options: ClientOptions = {}) {
    this.#settings = settingsOf(url, options);
    this.#connection = new Connection(this.#settings);
    this.#producer = new Producer(this.#connection, this.#settings.timeoutMs);
  }

  /** @internal */
  get settings(): Settings {
    return this.#settings;
  }

  /**
   * Adds an item, and resolves when it is stored. An idle client sends at once. Items that arrive while a call is under
   * way share the next call, in order.
   */
  async produce<T>(queue: string, payload: T, options: ItemOptions & ProduceOptions = {}): Promise<Produced> {
    return (await this.produceAll(queue, [{ ...options, payload }], options))[0]!;
  }

  /**
   * Adds up to 1,000 items, in order, all or none. In a queue of several partitions, that holds for each tenant, or each
   * group without one.
   */
  async produceAll<T>(queue: string, items: readonly NewItem<T>[], options: ProduceOptions = {}): Promise<Produced[]> {
    const key = options.idempotencyKey;
    if (items.length > ITEMS_MAX)
      throw new RangeError(`one produce takes up to ${ITEMS_MAX} items, not ${items.length}`);
    if (key === "") throw new TypeError("idempotencyKey must not be empty; leave it out to get a random one");
    if (items.length === 0) return [];
    const written = items.map(writeItem);
    const send = { url: this.#settings.urls[0]!, queue, type: "send", count: items.length } as const;
    return this.#whileOpen(() => observe(send, (trace) => this.#producer.produce(queue, written, key, trace)));
  }

  /** Creates a queue. Resolves to false, and changes nothing, if it exists. */
  async createQueue(name: string, options: QueueOptions = {}): Promise<boolean> {
    const maxAttempts = options.maxAttempts ?? (options.deadQueue ? 10 : 0);
    try {
      await this.call("queues.create", {
        queue_name: name,
        dead_queue: options.deadQueue,
        requested_partitions: options.partitions ?? 1,
        max_attempts: maxAttempts,
        count_retries: maxAttempts > 0,
        lease_timeout: durationText("leaseTimeoutMs", options.leaseTimeoutMs ?? 60_000),
        expire_timeout: durationText("expireTimeoutMs", options.expireTimeoutMs ?? 30 * 24 * 3_600_000),
        retry_delay: durationText("retryDelayMs", options.retryDelayMs ?? 1000),
        retry_delay_max: durationText("retryDelayMaxMs", options.retryDelayMaxMs ?? 3_600_000),
        retry_factor: 2,
        flow: options.flow && writeFlow(options.flow),
      });
      return true;
    } catch (error) {
      if (error instanceof QueratorError && error.reason === "queue-exists") return false;
      throw error;
    }
  }

  /** Deletes a queue. One that has items needs `force`. */
  async deleteQueue(name: string, options: { force?: boolean } = {}): Promise<void> {
    await this.call("queues.delete", { queue_name: name, force: options.force });
  }

  /** The limits of a queue, and the shares and limits of its tenants. */
  async getFlow(queue: string): Promise<Flow> {
    return readFlow((await this.#info(queue)).flow);
  }

  /** Replaces the whole flow. The queue's other settings are read, and written back. */
  async setFlow(queue: string, flow: Flow): Promise<void> {
    // An update without these would empty them.
    const { dead_queue, reference, max_attempts } = await this.#info(queue);
    await this.call("queues.update", { queue_name: queue, dead_queue, reference, max_attempts, flow: writeFlow(flow) });
  }

  /** Makes a schedule, or replaces the one of that name. */
  async putSchedule<T>(queue: string, schedule: Schedule<T>): Promise<ScheduleState> {
    return readState(await this.call("schedules.put", { ...writeSchedule(queue, schedule) }));
  }

  /** All schedules of a queue, by name. */
  async listSchedules(queue: string): Promise<ScheduleState[]> {
    const { items = [] } = await this.call<messages.SchedulesListResponse>("schedules.list", { queue_name: queue });
    return items.map(readState);
  }

  /** Runs a schedule now, besides its times. */
  async runSchedule(queue: string, name: string): Promise<ScheduleRun> {
    const run = await this.call<messages.SchedulesRunResponse>("schedules.run", { queue_name: queue, name });
    return { id: run.id ?? "", skipped: run.skipped ?? false };
  }

  /** Deletes a schedule, if it exists. The items that it has added stay. */
  async deleteSchedule(queue: string, name: string): Promise<void> {
    await this.call("schedules.delete", { queue_name: queue, name });
  }

  /** Makes any call of the API, such as `call("queue.stats", { queue_name: "email" })`. */
  async call<A = Record<string, unknown>>(name: string, fields: Readonly<Record<string, unknown>> = {}): Promise<A> {
    if (!/^[a-z]+([./][a-z]+)+$/.test(name))
      throw new TypeError(`the name of a call looks like 'queue.stats', not '${name}'`);
    return this.#whileOpen(() =>
      this.#connection.repeat<A>({ name, fields }, performance.now() + this.#settings.timeoutMs),
    );
  }

  /** Waits for the calls under way, and refuses new ones. An idle client does not keep the process alive. */
  async close(): Promise<void> {
    this.#closed = true;
    await Promise.allSettled(this.#underWay);
  }

  #info(queue: string): Promise<messages.QueueInfo> {
    return this.call("queues.info", { queue_name: queue });
  }

  #whileOpen<R>(begin: () => Promise<R>): Promise<R> {
    if (this.#closed) throw new Error("the client is closed");
    const call = begin();
    this.#underWay.add(call);
    return call.finally(() => this.#underWay.delete(call));
  }
}
