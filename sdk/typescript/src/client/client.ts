import { QueratorError } from "../base/errors.js";
import { writeJson } from "../base/json.js";
import type * as messages from "../base/messages.js";
import { checkOptions, type OptionNames } from "../base/option-checks.js";
import { observe } from "../base/telemetry.js";
import type { Duration, Time, WithoutTemporal } from "../base/temporal.js";
import { Connection, type Call } from "../transport/connection.js";
import { settingsOf, type ClientOptions, type Settings } from "../transport/settings.js";
import { writeValue } from "../values/stored-values.js";
import { readFlow, type Flow } from "./flow-control.js";
import {
  checkItem,
  ITEM_OPTIONS,
  writeItem,
  writeNewItem,
  writeTime,
  type ItemOptions,
  type NewItem,
  type Produced,
} from "./items.js";
import {
  awaitedSignals,
  cancelJobs,
  listOpenParts,
  phaseOf,
  statusOf,
  writeRef,
  type CancelOptions,
  type CancelResult,
  type JobPhase,
  type JobRef,
  type JobStatus,
  type OpenParts,
  type RescheduleResult,
  type SignalResult,
} from "./jobs.js";
import { Producer } from "./producing.js";
import { writePush, type Push } from "./push.js";
import { declareQueue, type MakeCall, type PutResult } from "./queue-declaration.js";
import { readStats, withDefaults, writeQueue, type QueueOptions, type QueueStats } from "./queues.js";
import {
  readPreview,
  readRedrive,
  writeRedrive,
  type Redrive,
  type RedriveOptions,
  type RedrivePreview,
} from "./redrives.js";
import { waitForResult, type ResultOptions } from "./results.js";
import { readState, writeSchedule, type Schedule, type ScheduleRun, type ScheduleState } from "./schedules.js";
import { listCheckpoints, readCheckpoint, type Checkpoint } from "./stored-checkpoints.js";
import { readSubscription, writeSubscription, type Subscription, type SubscriptionState } from "./subscriptions.js";

/** Options of a produce. */
export interface ProduceOptions {
  /**
   * Deduplicates your own retries for 15 minutes. The client's retries never add an item twice, with or without a key. A
   * produce with a key is not batched with others.
   */
  idempotencyKey?: string;
}

const PRODUCE_OPTIONS: OptionNames<ProduceOptions> = { idempotencyKey: true };
const SINGLE_PRODUCE_OPTIONS = { ...ITEM_OPTIONS, ...PRODUCE_OPTIONS };

/**
 * Produces items and makes other calls. Share one client in your program. Failed calls are retried where that is safe.
 * Methods reject with a `QueratorError` when retrying no longer helps, and with a `TypeError` for an unknown option.
 */
export class Client {
  #settings: Settings;
  #connection: Connection;
  readonly #producer: Producer;
  /** Resolves when the client is closed and has no call in flight. */
  readonly #drained = Promise.withResolvers<void>();
  readonly #call: MakeCall = (name, fields) => this.call(name, fields);
  #underWay = 0;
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

  /** @internal A client for a worker's own calls, which end when `signal` is aborted. It is not for producing. */
  static forWorker(settings: Settings, signal: AbortSignal, connection = new Connection(settings, signal)): Client {
    const client = new Client(settings.urls, { apiKey: settings.apiKey });
    client.#settings = settings;
    client.#connection = connection;
    return client;
  }

  /**
   * Adds an item, and resolves when it is stored. An idle client sends at once. Items that arrive while a call is in
   * flight share the next call, in order.
   */
  async produce<T>(queue: string, payload: T, options: ItemOptions & ProduceOptions = {}): Promise<Produced> {
    // A NewItem may serve as the options of its own payload.
    const isItem = payload !== undefined && (options as Partial<NewItem> | null)?.payload === payload;
    checkItem("the options of produce", isItem ? { ...options, payload: undefined } : options, SINGLE_PRODUCE_OPTIONS);
    return (await this.#produce(queue, [writeItem(payload, options)], options))[0]!;
  }

  /**
   * Adds any number of items, in order, with one request for each 1,000. A request stores all its items or none. In a queue
   * of several partitions, that holds for each tenant, or each group without one. If a later request fails, the error's
   * `details.stored` says how many items are stored. With an `idempotencyKey`, you can send the whole list again.
   */
  async produceAll<T>(queue: string, items: readonly NewItem<T>[], options: ProduceOptions = {}): Promise<Produced[]> {
    checkOptions("the options of produceAll", options, PRODUCE_OPTIONS);
    return this.#produce(queue, items.map(writeNewItem), options);
  }

  /**
   * Creates a queue and its dead-letter queue, or applies the given settings to an existing queue. Call it at every
   * start.
   */
  async putQueue(name: string, options: QueueOptions = {}): Promise<PutResult> {
    return declareQueue(this.#call, writeQueue(name, options));
  }

  /** Creates a queue. Resolves to false, and changes nothing, if it exists. Prefer `putQueue`. */
  async createQueue(name: string, options: QueueOptions = {}): Promise<boolean> {
    try {
      await this.call("queues.create", { ...withDefaults(writeQueue(name, options)) });
      return true;
    } catch (error) {
      if (error instanceof QueratorError && error.reason === "queue-exists") return false;
      throw error;
    }
  }

  /**
   * Changes the given settings of a queue and keeps the others. It reads the queue and writes it back, so it can undo a
   * simultaneous change of `deadQueue` or `maxAttempts`.
   */
  async updateQueue(name: string, options: QueueOptions): Promise<void> {
    const changes = writeQueue(name, options);
    // Previous release: its nodes clear these three fields if an update leaves them out.
    const { dead_queue, reference, max_attempts } = await this.#info(name);
    await this.call("queues.update", { dead_queue, reference, max_attempts, ...changes });
  }

  /** Counts the items and the consumers of a queue. */
  async queueStats(name: string): Promise<QueueStats> {
    return readStats(await this.#send({ name: `backlog/${encodeURIComponent(name)}` }));
  }

  /** Deletes a queue. One that has items or schedules, or is a dead-letter queue, needs `force`. */
  async deleteQueue(name: string, options: { force?: boolean } = {}): Promise<void> {
    checkOptions("the options of deleteQueue", options, { force: true });
    await this.call("queues.delete", { queue_name: name, force: options.force });
  }

  /** The limits of a queue, and the shares and limits of its tenants. */
  async getFlow(queue: string): Promise<WithoutTemporal<Flow>> {
    return readFlow((await this.#info(queue)).flow);
  }

  /** Replaces all limits and tenant rules. A tenant stays paused unless its rule has `paused: false`. */
  async setFlow(queue: string, flow: Flow): Promise<void> {
    if (!flow) throw new TypeError("a flow must be an object; {} removes all limits");
    await this.updateQueue(queue, { flow });
  }

  /** Starts to move items out of a dead-letter queue, and resolves at once. `getRedrive` reports the progress. */
  async redrive(deadQueue: string, options: RedriveOptions = {}): Promise<Redrive> {
    const fields = { ...writeRedrive(deadQueue, options) };
    const answer = await this.call<messages.QueueRedriveResponse>("queue.redrive", fields);
    return readRedrive(answer.redrive!, answer.not_found);
  }

  /** Counts what `redrive` would move, by kind and error, and moves nothing. */
  async previewRedrive(deadQueue: string, options: RedriveOptions = {}): Promise<RedrivePreview> {
    const fields = { ...writeRedrive(deadQueue, options), dry_run: true };
    return readPreview(
      await this.call("queue.redrive", options.errorMatch === "cause" ? { ...fields, by_cause: true } : fields),
    );
  }

  /** The latest redrive of a dead-letter queue, or null if there has been none. */
  async getRedrive(deadQueue: string): Promise<Redrive | null> {
    const { items = [] } = await this.call<messages.RedrivesListResponse>("redrives.list", { dead_queue: deadQueue });
    const latest = items.find((each) => each.dead_queue === deadQueue);
    return latest ? readRedrive(latest) : null;
  }

  /** Stops the redrive of a dead-letter queue. The items that it has moved stay where they are. */
  async stopRedrive(deadQueue: string): Promise<void> {
    await this.call("redrives.stop", { dead_queue: deadQueue });
  }

  /** Creates a schedule, or replaces the one of that name. A paused schedule stays paused unless you set `paused`. */
  async putSchedule<T>(queue: string, schedule: Schedule<T>): Promise<ScheduleState> {
    const fields = writeSchedule(queue, schedule);
    // Previous release: its nodes resume a schedule without `keep_paused`.
    return this.#put(typeof fields.paused === "boolean" ? fields : { ...fields, keep_paused: true });
  }

  /** Pauses a schedule until `resumeSchedule`. */
  async pauseSchedule(queue: string, name: string): Promise<ScheduleState> {
    return this.#setPaused(queue, name, true);
  }

  /** Resumes a paused schedule. */
  async resumeSchedule(queue: string, name: string): Promise<ScheduleState> {
    return this.#setPaused(queue, name, false);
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

  /**
   * Makes the cluster send the queue's items to a URL, or replaces these settings. Returns the signing secret if this
   * call has generated one. It cannot be read again later.
   */
  async putPush(queue: string, push: Push): Promise<string | undefined> {
    return (await this.call<messages.Push>("push.put", { ...writePush(queue, push) })).secret;
  }

  /** Stops push delivery, and deletes its settings and secrets. The items stay. */
  async deletePush(queue: string): Promise<void> {
    await this.call("push.delete", { queue_name: queue });
  }

  /**
   * Waits until an item has ended, and resolves to its result. The queue needs `keepMs`. Rejects with `Dead` or `Gone` if
   * there is no result, and with a `TimeoutError` after `timeoutMs`. For an unknown alias, it waits for the job to
   * arrive, and rejects with `Gone` after `timeoutMs`. In a handler, use `item.gather` instead.
   */
  async result<R = unknown>(queue: string, id: JobRef, options: ResultOptions = {}): Promise<R> {
    const job = { queue_name: queue, ...writeRef(id) };
    return (await waitForResult(
      (fields) => this.call("queue.wait", { ...job, ...fields }),
      options,
      "alias" in job,
    )) as R;
  }

  /** The current state of a job. In a queue without `keepMs`, a job that has ended is `gone`, or `dead` as a dead letter. */
  async status(queue: string, job: JobRef): Promise<JobStatus> {
    return statusOf(this.#call, queue, job);
  }

  /** Cancels a job and its parts. The job is never delivered again, and a running handler's `signal` is aborted. */
  async cancel(queue: string, job: JobRef, options: CancelOptions = {}): Promise<CancelResult> {
    const { id, alias } = writeRef(job);
    return (await cancelJobs(this.#call, { queue_name: queue, ids: id === undefined ? id : [id], alias }, options))[0]!;
  }

  /** Cancels up to 1,000 jobs. The results are in the order of `ids`. */
  async cancelAll(queue: string, ids: readonly string[], options: CancelOptions = {}): Promise<CancelResult[]> {
    return ids.length === 0 ? [] : cancelJobs(this.#call, { queue_name: queue, ids: ids.slice() }, options);
  }

  /** Moves up to 1,000 waiting or delayed jobs to another time, by default to now. */
  async reschedule(
    queue: string,
    ids: readonly string[],
    time: { delayMs?: Duration; at?: Time } = {},
  ): Promise<RescheduleResult> {
    checkOptions("the options of reschedule", time, { delayMs: true, at: true });
    // These have no properties of their own, so they would be read as "now".
    if (/^\[object (Date\]|Temporal\.)/.test(Object.prototype.toString.call(time))) {
      throw new TypeError("pass the time as { at: date }");
    }
    const when = writeTime(time);
    // Previous release: its nodes take an absent `protect_joins` for false, and would end a wait for parts.
    const fields = { queue_name: queue, ids, ...((when.delay ?? when.enqueue_at) ? when : { protect_joins: true }) };
    const answer = await this.call<messages.StorageItemsRunResponse>("storage/items.run", fields);
    return { skipped: answer.skipped ?? [], notFound: answer.not_found ?? [] };
  }

  /**
   * Sends a job a value, which its handler receives with `waitFor`. A dead job that can be resumed stores it, and the
   * result then has `jobDead`. Rejects if the job has ended in another way, or is unknown.
   */
  async signal(queue: string, job: JobRef, name: string, value: unknown = null): Promise<SignalResult> {
    const fields = { queue_name: queue, ...writeRef(job), name, value: writeValue("signal", value) };
    const answer = await this.call<messages.Checkpoint>("queue.signal", fields);
    const stored = readCheckpoint(answer);
    return {
      value: stored.value,
      created: answer.created ?? false,
      timedOut: stored.timedOut,
      ...(answer.job_dead && { jobDead: true }),
    };
  }

  /** Where a job is in its life cycle. Unlike the `state` of `status`, it tells a delay from a back-off. */
  async phase(queue: string, job: JobRef): Promise<JobPhase> {
    return phaseOf(this.#call, queue, job);
  }

  /** The names of the signals for which a job is waiting now. */
  async awaitedSignals(queue: string, job: JobRef): Promise<string[]> {
    return awaitedSignals(this.#call, queue, job);
  }

  /** The steps and signals of a job, oldest first. */
  async checkpoints(queue: string, id: string): Promise<Checkpoint[]> {
    return (await listCheckpoints(this.#call, queue, id)).map(readCheckpoint);
  }

  /** The parts of a job that have not ended. With `requireSuccess`, that includes dead-lettered parts. */
  async openParts(queue: string, id: string): Promise<OpenParts> {
    return listOpenParts(this.#call, queue, id);
  }

  /** Creates a subscription, or changes the `kinds` and `until` of the one of that name. Call it at every start. */
  async subscribe(queue: string, subscription: Subscription): Promise<void> {
    await this.call("subscriptions.put", writeSubscription(queue, subscription));
  }

  /** All subscriptions of a queue, by name. */
  async listSubscriptions(queue: string): Promise<SubscriptionState[]> {
    const answer = await this.call<messages.SubscriptionsListResponse>("subscriptions.list", { queue_name: queue });
    return (answer.items ?? []).map(readSubscription);
  }

  /** Deletes a subscription, if it exists. The copies that it has made stay. */
  async unsubscribe(queue: string, name: string): Promise<void> {
    await this.call("subscriptions.delete", { queue_name: queue, name });
  }

  /** Makes any call of the API, such as `call("queue.stats", { queue_name: "email" })`. */
  async call<A = Record<string, unknown>>(name: string, fields: Readonly<Record<string, unknown>> = {}): Promise<A> {
    if (!/^[a-z]+([./][a-z]+)+$/.test(name))
      throw new TypeError(`the name of a call looks like 'queue.stats', not '${name}'`);
    writeJson(fields, "the fields of a call are JSON");
    return this.#send({ name, fields });
  }

  /** Waits for the calls in flight, and refuses new ones. An idle client does not keep the process alive. */
  async close(): Promise<void> {
    this.#closed = true;
    if (this.#underWay > 0) await this.#drained.promise;
  }

  /** Calls `close` at the end of an `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #produce(queue: string, items: messages.QueueProduceItem[], options: ProduceOptions): Promise<Produced[]> {
    const key = options.idempotencyKey;
    if (key === "") throw new TypeError("idempotencyKey must not be empty; leave it out to get a random one");
    if (items.length === 0) return Promise.resolve([]);
    const send = { queue, type: "send", count: items.length } as const;
    const url = this.#settings.urls[0]!;
    return this.#whileOpen(() => observe(url, send, (trace) => this.#producer.produce(queue, items, key, trace)));
  }

  #send<A>(call: Call): Promise<A> {
    return this.#whileOpen(() => this.#connection.repeat<A>(call, performance.now() + this.#settings.timeoutMs));
  }

  async #put(schedule: messages.Schedule): Promise<ScheduleState> {
    return readState(await this.call("schedules.put", { ...schedule }));
  }

  async #setPaused(queue: string, name: string, paused: boolean): Promise<ScheduleState> {
    const fields = { queue_name: queue, pivot: name, limit: 1 };
    const { items = [] } = await this.call<messages.SchedulesListResponse>("schedules.list", fields);
    const stored = items.find((each) => each.name === name);
    if (!stored) throw new QueratorError(`the queue '${queue}' has no schedule '${name}'`, { code: 400 });
    return this.#put({ ...stored, paused });
  }

  #info(queue: string): Promise<messages.QueueInfo> {
    return this.call("queues.info", { queue_name: queue });
  }

  #whileOpen<R>(begin: () => Promise<R>): Promise<R> {
    if (this.#closed) throw new Error("the client is closed");
    const call = begin();
    const ended = () => {
      if (--this.#underWay === 0 && this.#closed) this.#drained.resolve();
    };
    this.#underWay++;
    call.then(ended, ended);
    return call;
  }
}
