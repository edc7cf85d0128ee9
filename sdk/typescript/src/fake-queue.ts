import { Buffer } from "node:buffer";
import { randomUUID } from "node:crypto";
import { readAttributes } from "./attributes.js";
import { Client } from "./client.js";
import { checkProduce, checkRequest, checkSchedule, demand, Refused } from "./fake-checks.js";
import type { NewItem } from "./items.js";
import type * as messages from "./messages.js";
import type { QueueProduceItem } from "./messages.js";
import { writeValue } from "./outputs.js";
import { decode } from "./payloads.js";
import type { Schedule } from "./schedules.js";
import { parseDuration } from "./time.js";

type Fields = messages.QueueProduceRequest & messages.Schedule & messages.Subscription & { pivot?: string };

/**
 * Records what its `client` produces, without a network. It refuses the items that a node refuses, honours idempotency
 * keys, records schedules and subscriptions, and accepts `putQueue` and `createQueue`. For all other calls, use
 * `localNode`. No time passes: its items wait for ever, its schedules never run, and its subscriptions copy nothing.
 */
export class FakeQueue {
  /** Give it to the code under test. */
  readonly client: Client = new Client("http://localhost", {
    fetch: (url, { body }) => Promise.resolve(this.#answer(url, body as string)),
  });
  readonly #answers = new Map<string, { items: string; reply: messages.Reply }>();
  readonly #waiting: { queue: string; id: string; item: QueueProduceItem }[] = [];
  readonly #queues = new Map<string, Fields>();
  #schedules: messages.Schedule[] = [];
  #subscriptions: Fields[] = [];
  readonly #results = new Map<string, string | undefined>();
  readonly #calls = new Map<string, (fields: Fields) => object>([
    ["queue.produce", (fields) => this.#produce(fields)],
    ["queues.create", () => ({})],
    ["queues.put", (fields) => this.#putQueue(fields)],
    ["schedules.put", (fields) => this.#putSchedule(fields)],
    ["schedules.list", ({ queue_name, pivot }) => ({ items: this.#listSchedules(queue_name, pivot) })],
    ["schedules.delete", (fields) => this.#deleteSchedule(fields) ?? {}],
    ["subscriptions.put", (fields) => this.#replaceSubscription(fields, [fields])],
    ["subscriptions.delete", (fields) => this.#replaceSubscription(fields, [])],
    [
      "subscriptions.list",
      ({ queue_name }) => ({ items: this.#subscriptions.filter((each) => each.queue_name === queue_name) }),
    ],
    [
      "queue.wait",
      ({ queue_name }) => ({
        state: this.#results.has(queue_name) ? "completed" : "gone",
        item: { result: this.#results.get(queue_name) },
      }),
    ],
  ]);

  /** Makes `client.result` return this for every item of the queue. Without it, the items are `Gone`. */
  setResult(queue: string, result: unknown): void {
    this.#results.set(queue, writeValue("result", result));
  }

  /** What was produced, in order, with payloads as parsed JSON or bytes. */
  items(queue: string): NewItem[] {
    return this.#waiting.filter((each) => each.queue === queue).map((each) => recorded(each.item));
  }

  /** The schedules that were put and not deleted, by name. */
  schedules(queue: string): Schedule[] {
    return this.#listSchedules(queue).map(recordedSchedule);
  }

  #answer(url: string, body: string): Response {
    const call = this.#calls.get(url.slice(url.lastIndexOf("/") + 1));
    if (!call) {
      const message = "FakeQueue only records produces and schedules; use localNode";
      return Response.json({ code: 501, message }, { status: 501 });
    }
    const fields = JSON.parse(body) as Fields;
    try {
      checkRequest(fields.queue_name, body);
      return Response.json(call(fields));
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      return Response.json({ code: 400, message: error.message }, { status: 400 });
    }
  }

  #produce(request: messages.QueueProduceRequest): messages.Reply {
    checkProduce(request);
    const key = JSON.stringify([request.queue_name, request.idempotency_key ?? randomUUID()]);
    const items = JSON.stringify(request.items);
    const earlier = this.#answers.get(key);
    if (earlier) {
      demand(earlier.items === items, "idempotency key is invalid; it has been used for a request with other items");
      return { ...earlier.reply, repeated: true };
    }
    const added = request.items.map((item) => this.#add(request.queue_name, item));
    const duplicates = added.flatMap((each, index) => (each.duplicate ? [index] : []));
    const reply = { ids: added.map((each) => each.id), duplicates };
    this.#answers.set(key, { items, reply });
    return reply;
  }

  #add(queue: string, item: QueueProduceItem): { id: string; duplicate: boolean } {
    const isUnique = [item.unique, item.unique_key, item.replace].some(Boolean);
    const other = isUnique && this.#waiting.find((each) => each.queue === queue && duplicates(item, each.item));
    if (other && !item.replace) return { id: other.id, duplicate: true };
    const id = randomUUID();
    if (other) Object.assign(other, { id, item });
    else this.#waiting.push({ queue, id, item });
    return { id, duplicate: false };
  }

  #replaceSubscription({ queue_name, name }: Fields, replacement: Fields[]): object {
    const others = this.#subscriptions.filter((each) => each.queue_name !== queue_name || each.name !== name);
    this.#subscriptions = [...others, ...replacement].sort((a, b) => (a.name < b.name ? -1 : 1));
    return {};
  }

  #putQueue(fields: Fields): messages.QueuesPutResponse {
    const before = this.#queues.get(fields.queue_name);
    const after = { ...before, ...fields };
    this.#queues.set(fields.queue_name, after);
    if (!before) return { result: "created" };
    return { result: JSON.stringify(after) === JSON.stringify(before) ? "unchanged" : "updated" };
  }

  #putSchedule({ keep_paused, ...schedule }: messages.Schedule): messages.Schedule {
    checkSchedule(schedule);
    if (this.#deleteSchedule(schedule)?.paused && keep_paused) schedule.paused = true;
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

function duplicates(item: QueueProduceItem, other: QueueProduceItem): boolean {
  const groupOf = ({ tenant, group, unique_key }: QueueProduceItem) =>
    JSON.stringify([tenant ?? "", [group, unique_key].find(Boolean)]);
  return groupOf(item) === groupOf(other) && (!item.unique_key || item.unique_key === other.unique_key);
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
}: messages.Schedule): Schedule {
  const [everyMs, catchUpMs, jitterMs] = [every, catch_up, jitter].map((text) => text && parseDuration(text));
  const options = Object.entries({ cron, everyMs, timeZone: time_zone, overlap, catchUpMs, jitterMs, paused, note });
  return { name, item: recorded(item), ...Object.fromEntries(options.filter(([, value]) => value !== undefined)) };
}

export function dataOf({ bytes, utf8 = "" }: QueueProduceItem): Uint8Array {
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
  attributes,
  ...labels
}: QueueProduceItem): NewItem {
  return {
    payload: decode({ data: dataOf({ bytes, utf8 }), encoding }),
    ...labels,
    ...(attributes && { attributes: readAttributes(attributes) }),
    ...(delay && { delayMs: parseDuration(delay) }),
    ...(unique && { unique: unique === "waiting" || unique === "done" ? unique : parseDuration(unique) }),
    ...(unique_key && { uniqueKey: unique_key }),
    ...(max_delay && { maxDelayMs: parseDuration(max_delay) }),
    ...(enqueue_at && { at: new Date(enqueue_at) }),
  };
}
