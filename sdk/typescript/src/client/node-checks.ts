// The checks that a node makes on items and schedules, with a node's messages, for outbox rows and the test helpers.
import { Buffer } from "node:buffer";
import { parseDuration } from "../base/durations.js";
import type { QueueProduceItem, QueueProduceRequest, Schedule } from "../base/messages.js";
import type { Output } from "../base/outputs.js";
import { HEADERS_BYTES_MAX } from "../base/trace-context.js";

const NAME_CHARACTERS_MAX = 500;
const KEY_BYTES_MAX = 256;
export const CHECKPOINT_NAME_BYTES_MAX = 256;
export const CHECKPOINTS_MAX = 10_000;
export const CHECKPOINT_BYTES_MAX = 16 * 1024 * 1024;
export const BODY_BYTES_MAX = 5_000_000;
const UNIQUE_MS_MAX = 24 * 3_600_000;
const NAME_FIELDS = ["tenant", "group", "unique_key"] as const;
const TEXT_FIELDS = ["kind", "reference", ...NAME_FIELDS] as const;
const CRON_FIELDS = 5;
const TOO_LARGE =
  "request body exceeds 5.0MB limit; " +
  "JSON carries binary payloads as base64, which adds a third to their size; store large files " +
  "elsewhere and send their address, or raise the node's setting http.produce-body-max";

/** A node would respond with 400 and this message. */
export class Refused extends Error {
  constructor(
    message: string,
    readonly details: { reason?: string; limit?: string } = {},
  ) {
    super(message);
  }
}

export function demand(condition: unknown, message: string, reason?: string): void {
  if (!condition) throw new Refused(message, { reason });
}

export function checkRequest(name: string, body: string): void {
  demand(Buffer.byteLength(body) <= BODY_BYTES_MAX, TOO_LARGE);
  checkQueueName(name);
}

/** Checks the follow-ups or parts of a handler, but not whether their queues exist. */
export function checkOutput(output: Output): void {
  demand(Buffer.byteLength(JSON.stringify(output)) <= BODY_BYTES_MAX, TOO_LARGE);
  if (output.sleep || output.until) return;
  const { parts = [], then: items = parts, timeout = "1s" } = output;
  for (const { queue_name } of items) if (queue_name) checkQueueName(queue_name);
  checkProduce({ queue_name: "", items });
  const unique = parts.flatMap((part) => [part.unique, part.unique_key, part.replace]).some(Boolean);
  demand(!unique, "parts is invalid; a part cannot be unique");
  demand(parseDuration(timeout) >= 1000, "timeout is invalid; cannot be less than '1s'");
}

/** Checks the name of a step or signal. */
export function checkName(name: string): void {
  checkText("name", name);
  demand(name && Buffer.byteLength(name) <= CHECKPOINT_NAME_BYTES_MAX, "name is invalid; must have 1 to 256 bytes");
}

export function checkQueueName(name: string): void {
  checkText("queue name", name);
  demand(name.trim(), "queue name is invalid; queue name cannot be empty");
  demand(!name.includes("~"), `queue name is invalid; '${name}' cannot contain '~' character`);
  demand(!/\s/.test(name), `queue name is invalid; '${name}' cannot contain whitespace`);
}

export function checkProduce({ items = [], idempotency_key: key = "key" }: QueueProduceRequest): void {
  for (const item of items) {
    checkItem(item);
    demand(!item.delay || !item.enqueue_at, "delay is invalid; give either 'delay' or 'enqueue_at'");
    checkUnique(item);
    demand(/^[!-~]{0,128}$/.test(item.alias ?? ""), "alias is invalid; must have 1 to 128 visible ASCII characters");
  }
  demand(key.trim(), "idempotency key is invalid; cannot be blank");
  demand(Buffer.byteLength(key) <= KEY_BYTES_MAX, "idempotency key is invalid; cannot be greater than '256' bytes");
}

/** Of a cron expression, only the number of fields is checked. Time zones are not checked. */
export function checkSchedule(schedule: Schedule): void {
  const { name, cron = "", every, time_zone = "", catch_up, overlap = "skip", item = {} } = schedule;
  demand(name?.trim(), "name is invalid; a schedule needs one, such as 'nightly'");
  demand(!cron !== !every, "schedule is invalid; give either 'cron', such as '30 2 * * *', or 'every', such as '5m'");
  demand(
    !cron || cron.trim().startsWith("@") || cron.trim().split(/\s+/).length === CRON_FIELDS,
    "cron is invalid; expected five fields, such as '30 2 * * *'",
  );
  demand(
    !every || ["", "UTC", "Etc/UTC"].includes(time_zone),
    "time_zone is invalid; 'every' counts from midnight UTC, so for local times use 'cron'",
  );
  for (const [field, text = "1s"] of Object.entries({ every, catch_up })) {
    demand(parseDuration(text) >= 1000, `${field} is invalid; cannot be less than '1s'`);
  }
  demand(
    !item.delay && !item.enqueue_at,
    "item is invalid; a schedule says when, so leave out 'enqueue_at' and 'delay'",
  );
  demand(
    !item.unique && !item.replace && !item.max_delay,
    "item is invalid; use 'overlap' in place of 'unique', 'replace' and 'max_delay'",
  );
  demand(!item.unique_key, "item is invalid; use 'overlap' in place of 'unique_key'");
  checkItem(item);
  demand(["skip", "queue", "allow"].includes(overlap), "overlap is invalid; must be 'skip', 'queue' or 'allow'");
}

function checkItem(item: QueueProduceItem): void {
  const { priority = 3, headers } = item;
  for (const field of TEXT_FIELDS) checkText(field, item[field] ?? "");
  demand([1, 2, 3, 4, 5].includes(priority), "priority is invalid; must be between 1 and 5");
  for (const field of NAME_FIELDS) {
    const text = item[field];
    if (!text) continue;
    demand([...text].length <= NAME_CHARACTERS_MAX, `${field} is invalid; cannot be greater than '500' characters`);
  }
  if (!headers) return;
  const entries = Object.entries(headers);
  for (const [name, value] of entries) {
    const message = `headers is invalid; names have 1 to 64 characters of a-z, 0-9 and '-', not '${name}'`;
    demand(/^[a-z0-9-]{1,64}$/.test(name), message);
    checkText("headers", value);
  }
  const bytes = Buffer.byteLength(entries.flat().join(""));
  demand(bytes <= HEADERS_BYTES_MAX, "headers is invalid; cannot be greater than '4096' bytes");
}

function checkUnique({ group, unique_key, unique = "", replace, max_delay }: QueueProduceItem): void {
  if (max_delay) {
    demand(parseDuration(max_delay) > 0, "max_delay is invalid; cannot be less than '1ms'");
    demand(replace, "max_delay is invalid; give it together with 'replace'");
  }
  demand(
    Boolean(group) || Boolean(unique_key) || (!unique && !replace),
    "group is invalid; 'unique' and 'replace' need one, which says what items are the same",
  );
  const periodMs = ["", "waiting", "done"].includes(unique) ? 1 : parseDuration(unique);
  demand(periodMs > 0 && periodMs <= UNIQUE_MS_MAX, "unique is invalid; a time must be between '1ms' and '24h'");
}

function checkText(field: string, text: unknown): void {
  if (text === "") return;
  demand(typeof text === "string", `${field} is invalid; expected a string`);
  demand(!String(text).includes("\0"), `${field} is invalid; cannot contain a NUL character`);
  demand(String(text).isWellFormed(), `${field} is invalid; cannot contain half of a surrogate pair`);
}
