import { Buffer } from "node:buffer";
import { randomBytes, randomUUID } from "node:crypto";
import { checkedMs, parseDuration } from "../base/durations.js";
import type * as messages from "../base/messages.js";
import type { QueueProduceItem } from "../base/messages.js";
import { checkOptions } from "../base/option-checks.js";
import { withoutTemporal, type WithoutTemporal } from "../base/temporal.js";
import { Client } from "../client/client.js";
import type { NewItem } from "../client/items.js";
import { checkProduce, checkRequest, checkSchedule, demand, Refused } from "../client/node-checks.js";
import { readOutboxRow, type OutboxRow } from "../client/outbox.js";
import type { Schedule } from "../client/schedules.js";
import { readAttributes } from "../values/attributes.js";
import { decode } from "../values/payloads.js";
import { writeValue } from "../values/stored-values.js";
import type { BatchWorker } from "../worker/batches/batch-worker.js";
import { INTERNALS, type Worker } from "../worker/worker.js";
import { updatedSettings } from "./fake-failure-handlers.js";
import { JobCalls, type JobFields } from "./fake-job-calls.js";
import { FakeStore } from "./fake-jobs.js";
import { FakeRunner, type FakeRunOptions } from "./simulation.js";

type Fields = messages.QueueProduceRequest &
  messages.Schedule &
  messages.Subscription &
  JobFields &
  messages.QueuesPutRequest &
  messages.Push & { pivot?: string };

type RecordedSchedule = WithoutTemporal<Omit<Schedule, "item">> & { item: WithoutTemporal<NewItem> };

/**
 * Records what its `client` produces, without a network. It refuses the items that a node refuses, honours idempotency
 * keys, and accepts declarations of queues, schedules, subscriptions and push delivery. It also answers the calls about
 * jobs, such as `cancel` and `signal`. For all other calls, use `localNode`. Jobs run and time passes only in `run`.
 * Schedules never run, and subscriptions copy nothing. Jobs expire only if you have changed the queue's `expireTimeoutMs`.
 */
export class FakeQueue {
  /** Give it to the code under test. */
  readonly client: Client = new Client("http://localhost", {
    fetch: (url, { body }) => Promise.resolve(this.#answer(url, body as string)),
  });
  readonly #answers = new Map<string, { items: string; reply: messages.Reply }>();
  readonly #store: FakeStore;
  readonly #jobCalls: JobCalls;
  readonly #pushed = new Set<string>();
  #schedules: messages.Schedule[] = [];
  #subscriptions: Fields[] = [];
  readonly #calls = new Map<string, (fields: Fields) => object>([
    ["queue.produce", (fields) => this.#produce(fields)],
    [
      "queues.create",
      (fields) =>
        this.#putQueue({ ...fields, max_attempts: fields.max_attempts ?? 0, create_only: this.#store.strict }),
    ],
    ["queues.update", (fields) => this.#putQueue(fields)],
    ["queues.info", ({ queue_name }) => this.#store.settings(queue_name)],
    ["push.put", (fields) => this.#putPush(fields)],
    ["push.delete", ({ queue_name }) => ({ deleted: this.#pushed.delete(queue_name) })],
    ["queues.put", (fields) => this.#putQueue(fields)],
    ["schedules.put", (fields) => this.#putSchedule(fields)],
    ["schedules.list", ({ queue_name, pivot }) => ({ items: this.#listSchedules(queue_name, pivot) })],
    ["schedules.delete", (fields) => this.#deleteSchedule(fields) ?? {}],
    ["subscriptions.put", (fields) => this.#subscribe(fields)],
    ["subscriptions.delete", (fields) => this.#replaceSubscription(fields, [])],
    [
      "subscriptions.list",
      ({ queue_name }) => ({ items: this.#subscriptions.filter((each) => each.queue_name === queue_name) }),
    ],
  ]);

  /** With `strict`, a queue must be declared before it is used, and `result` needs `keepMs`, as on a node. */
  constructor(options: { strict?: boolean } = {}) {
    checkOptions("the options of FakeQueue", options, { strict: true });
    this.#store = new FakeStore(options.strict ?? false);
    this.#jobCalls = new JobCalls(this.#store);
    for (const [name, call] of this.#jobCalls.byName) this.#calls.set(name, call);
  }

  /**
   * Runs jobs, with their retries, follow-ups, parts and failure handlers, until none can continue. It uses the worker's
   * handlers and middleware, and makes the declarations of a `TaskWorker`. Waiting takes no real time. A `BatchWorker`
   * gets the jobs that are due, one of each group, whatever its `batchWaitMs` is.
   */
  async run<T>(worker: Worker<T> | BatchWorker<T>, options: FakeRunOptions = {}): Promise<void> {
    checkOptions("the options of run", options, { forMs: true, crashAfterSteps: true, compareReplays: true });
    checkedMs("forMs", options.forMs ?? 0, 0, Number.MAX_SAFE_INTEGER);
    const internals = worker?.[INTERNALS];
    if (!internals) throw new TypeError("run needs a Worker or a TaskWorker, or a BatchWorker");
    await internals.prepare?.(this.client);
    await new FakeRunner(this.#store, this.client.call.bind(this.client), internals, withoutTemporal(options)).run();
  }

  /** Adds the item of an outbox row, as a node does after your commit. Returns the item's id. */
  addOutboxRow(row: OutboxRow): string {
    return this.#produce({ queue_name: row.queue, items: [readOutboxRow(row)] }).ids![0]!;
  }

  /** Makes `client.result` return this for every item of the queue that has not ended. Without it, that call rejects. */
  setResult(queue: string, result: unknown): void {
    this.#jobCalls.results.set(queue, writeValue("result", result));
  }

  /** What was produced, in order, with payloads as parsed JSON or bytes. It includes jobs that have ended. */
  items(queue: string): WithoutTemporal<NewItem>[] {
    return this.#store.jobs.filter((each) => each.queue === queue).map((each) => recorded(each.item));
  }

  /** The schedules that were put and not deleted, by name. */
  schedules(queue: string): RecordedSchedule[] {
    return this.#listSchedules(queue).map(recordedSchedule);
  }

  #answer(url: string, body: string): Response {
    const name = url.slice(url.lastIndexOf("/") + 1);
    const call = this.#calls.get(name);
    if (!call) {
      const message = `FakeQueue does not support the call ${name}; use localNode`;
      return Response.json({ code: 501, message }, { status: 501 });
    }
    const fields = JSON.parse(body) as Fields;
    try {
      const queue = fields.queue_name ?? fields.dead_queue;
      checkRequest(queue, body);
      if (name !== "queues.put" && name !== "queues.create") this.#store.checkExists(queue);
      return Response.json(call(fields));
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      return Response.json({ code: 400, message: error.message, details: error.details }, { status: 400 });
    }
  }

  #produce(request: messages.QueueProduceRequest): messages.Reply {
    checkProduce(request);
    for (const item of request.items) this.#store.checkAccepts(request.queue_name, item);
    const key = JSON.stringify([request.queue_name, request.idempotency_key ?? randomUUID()]);
    const items = JSON.stringify(request.items);
    const earlier = this.#answers.get(key);
    if (earlier) {
      demand(earlier.items === items, "idempotency key is invalid; it has been used for a request with other items");
      return { ...earlier.reply, repeated: true };
    }
    const added = request.items.map((item) => this.#store.add(request.queue_name, item));
    const duplicates = added.flatMap((each, index) => (each.duplicate ? [index] : []));
    const reply = { ids: added.map((each) => each.job.id), duplicates };
    this.#answers.set(key, { items, reply });
    return reply;
  }

  #putPush({ queue_name, url, prefixes, secrets }: messages.Push): Partial<messages.Push> {
    demand(!url !== !prefixes?.length, "push is invalid; give either 'url' or 'prefixes'");
    const handlers = this.#store.queues.get(queue_name)?.failure_handlers;
    demand(!handlers, "queue_name is invalid; a pushed queue cannot have failure_handlers, remove them first");
    const needsSecret = !secrets?.length && !this.#pushed.has(queue_name);
    this.#pushed.add(queue_name);
    return needsSecret ? { secret: `whsec_${randomBytes(32).toString("base64")}` } : {};
  }

  #subscribe(fields: Fields): object {
    const { queue_name, name, to, since, kinds = [] } = fields as messages.Subscription;
    const old: Partial<messages.Subscription> =
      this.#subscriptions.find((each) => each.queue_name === queue_name && each.name === name) ?? fields;
    demand(
      old.to === to && (since === undefined || since === old.since),
      `subscription is invalid; '${name}' exists with another to or since`,
    );
    demand(
      !kinds.some((kind) => /(^|[./])[#+>]($|[./])|,/.test(kind)),
      "kinds is invalid; the only wildcard is *, and each kind needs its own entry",
    );
    return this.#replaceSubscription(fields, [{ ...fields, since: old.since }]);
  }

  #replaceSubscription({ queue_name, name }: Fields, replacement: Fields[]): object {
    for (const { to } of replacement) this.#store.checkExists(to);
    const others = this.#subscriptions.filter((each) => each.queue_name !== queue_name || each.name !== name);
    this.#subscriptions = [...others, ...replacement].sort((a, b) => (a.name < b.name ? -1 : 1));
    return {};
  }

  #putQueue({
    create_only,
    ...fields
  }: messages.QueuesPutRequest & { queue_name: string }): messages.QueuesPutResponse {
    const { queues, strict } = this.#store;
    const before = queues.get(fields.queue_name);
    demand(!before || !create_only, `invalid queue; '${fields.queue_name}' already exists`, "queue-exists");
    const after = updatedSettings(before, fields, this.#pushed.has(fields.queue_name));
    queues.set(fields.queue_name, after);
    const { dead_queue } = this.#store.settings(fields.queue_name);
    if (strict && dead_queue && !queues.has(dead_queue))
      queues.set(dead_queue, { queue_name: dead_queue, dead_queue: "" });
    if (!before) return { result: "created" };
    return { result: JSON.stringify(after) === JSON.stringify(before) ? "unchanged" : "updated" };
  }

  #putSchedule({ keep_paused = true, ...schedule }: messages.Schedule): messages.Schedule {
    checkSchedule(schedule);
    if (this.#deleteSchedule(schedule)?.paused && keep_paused) schedule.paused ??= true;
    this.#schedules.push(schedule);
    return schedule;
  }

  #listSchedules(queue: string, pivot = ""): messages.Schedule[] {
    const found = this.#schedules.filter((each) => each.queue_name === queue && each.name >= pivot);
    return found.sort((one, other) => (one.name < other.name ? -1 : 1));
  }

  #deleteSchedule({ queue_name, name }: messages.Schedule): messages.Schedule | undefined {
    const found = this.#schedules.find((each) => each.queue_name === queue_name && each.name === name);
    this.#schedules = this.#schedules.filter((each) => each !== found);
    return found;
  }
}

function recordedSchedule({
  name,
  item = {},
  cron,
  every,
  time_zone,
  overlap,
  catch_up,
  jitter,
  paused,
  note,
}: messages.Schedule): RecordedSchedule {
  const [everyMs, catchUpMs, jitterMs] = [every, catch_up, jitter].map((text) => text && parseDuration(text));
  const options = Object.entries({ cron, everyMs, timeZone: time_zone, overlap, catchUpMs, jitterMs, paused, note });
  return { name, item: recorded(item), ...Object.fromEntries(options.filter(([, value]) => value !== undefined)) };
}

function dataOf({ bytes, utf8 = "" }: QueueProduceItem): Uint8Array {
  return bytes ? Buffer.from(bytes, "base64") : Buffer.from(utf8);
}

function recorded({
  bytes,
  utf8,
  encoding,
  delay,
  enqueue_at,
  unique,
  unique_key,
  max_delay,
  protect_started,
  attributes,
  ...labels
}: QueueProduceItem): WithoutTemporal<NewItem> {
  return {
    payload: decode({ data: dataOf({ bytes, utf8 }), encoding }),
    ...labels,
    ...(attributes && { attributes: readAttributes(attributes) }),
    ...(delay && { delayMs: parseDuration(delay) }),
    ...(unique && { unique: unique === "waiting" || unique === "done" ? unique : parseDuration(unique) }),
    ...(unique_key && { uniqueKey: unique_key }),
    ...(max_delay && { maxDelayMs: parseDuration(max_delay) }),
    ...(protect_started !== undefined && { protectStarted: protect_started }),
    ...(enqueue_at && { at: new Date(enqueue_at) }),
  };
}
