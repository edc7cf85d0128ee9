import { setTimeout as sleep } from "node:timers/promises";
import { durationText, parseDuration, TIMER_MS_MAX } from "../base/durations.js";
import { FOREIGN_ANSWER, QueratorError } from "../base/errors.js";
import type { Reply } from "../base/messages.js";
import { warnOnce } from "../base/warnings.js";
import { systemError, transportOf, type Answer, type Request, type Transport } from "./http.js";
import { readOffer, type Offer } from "./idempotency-keys.js";
import { Owners, type Route } from "./partition-owners.js";
import type { Settings } from "./settings.js";
import { isCertificateError } from "./tls.js";

export const ATTEMPT_MS = 10_000;
const USER_AGENT = "querator-typescript/0.9.0";
const UNREACHABLE_MS = 5000;
const BACKOFF_MS_MIN = 50;
const BACKOFF_MS_MAX = 5000;
const HARMLESS_CALL =
  /\.(complete|retry|extend|split|parts|wait|cancel|signal|checkpoints?|checkpoint\.batch|pause|resume|stats|explain|info|list|find|overview|me)$|^(schedules|subscriptions)\.(put|delete)$|^queues\.put$|^push\.delete$/;
const TIMED_CALL = /^queue\.(produce|complete|extend|release|split|cancel|signal|checkpoint(\.batch)?)$/;
const TOO_LARGE = 413;
const ADVICE: Record<string, string> = {
  UND_ERR_HEADERS_TIMEOUT: "; fetch waits for 5 minutes unless its dispatcher has a longer headersTimeout",
  EPROTO: "; check that the node serves HTTPS on this port",
};

export function backoffMs(failures: number, longest = BACKOFF_MS_MAX): number {
  return BACKOFF_MS_MIN + Math.random() * (Math.min(longest, BACKOFF_MS_MIN * 2 ** failures) - BACKOFF_MS_MIN);
}

export interface Call {
  /** The path after `/v1/`. */
  name: string;
  /** Absent for a GET request. */
  fields?: Readonly<Record<string, unknown>>;
  traceparent?: string;
  /** A worker's calls are retried until a node itself answers, whatever a proxy or the TLS handshake says. */
  persistent?: boolean;
  /** Set once an attempt has failed that may have taken effect. */
  uncertain?: boolean;
  /** The partition of a produce whose key a node has offered. */
  partition?: number;
  /** Set if the response offers a key for the next produce. */
  offer?: Offer;
}

/**
 * Sends calls to one node until that node fails, except for calls that belong to a partition's owner. Retries the calls
 * that are safe to retry.
 */
export class Connection {
  readonly #settings: Settings;
  readonly #closed?: AbortSignal;
  readonly #transport: Transport;
  readonly #owners: Owners;
  #node: number;
  /** Since when, and until when, every attempt has failed to connect. */
  readonly #outage = { began: 0, last: -Infinity };

  constructor(settings: Settings, closed?: AbortSignal) {
    this.#settings = settings;
    this.#closed = closed;
    this.#transport = transportOf(settings);
    this.#owners = new Owners(settings.urls);
    this.#node = Math.floor(Math.random() * settings.urls.length);
  }

  /** Retries until `deadline`, by `performance.now()`. It moves on from a node that is silent for `patienceMs`. */
  async repeat<A = Reply>(call: Call, deadline: number, patienceMs = ATTEMPT_MS): Promise<A> {
    const repeatable = !call.fields || HARMLESS_CALL.test(call.name) || Boolean(call.fields.idempotency_key);
    const pauseMax = Math.min(patienceMs / 2, BACKOFF_MS_MAX);
    const unreachable = new Set<string>();
    let held: QueratorError | undefined;
    for (let failures = 1; ; failures++) {
      const began = performance.now();
      const left = Math.max(deadline - began, BACKOFF_MS_MIN);
      try {
        return await this.send<A>(call, repeatable ? Math.min(left, patienceMs) : left);
      } catch (error) {
        if (!(error instanceof QueratorError)) throw error;
        call.uncertain ||= error.outcome === "unknown";
        if (call.uncertain) error.outcome = "unknown";
        const hasUntriedNode = failures < this.#settings.urls.length;
        if (!mayHelpToRetry(call, error, hasUntriedNode) || (call.uncertain && !repeatable)) throw error;
        const waitMax = this.#waitMax(call, error, began, unreachable);
        if (waitMax <= 0) throw error;
        if (error.code === 0 && performance.now() - began > patienceMs / 2) patienceMs *= 2; // The network may be slow.
        const pause = hasUntriedNode && error.code !== 454 ? 0 : backoffMs(failures, pauseMax);
        if (performance.now() + pause + BACKOFF_MS_MIN >= deadline) {
          // A node takes seconds to report a held outbox, so the last attempt usually times out.
          throw held && error.code === 0 ? Object.assign(held, { outcome: error.outcome }) : error;
        }
        if (error.code === 454 && call.fields?.alias) held = error;
        await sleep(Math.min(pause, waitMax), undefined, { signal: this.#closed });
      }
    }
  }

  /** Limits the pause of a produce while no node is up, so that web requests do not pile up behind it. */
  #waitMax({ name }: Call, { reason, details }: QueratorError, began: number, unreachable: Set<string>): number {
    if (!this.#settings.failsFast || name !== "queue.produce" || reason !== "unreachable") return Infinity;
    unreachable.add(details.url ?? "");
    if (began - this.#outage.last > UNREACHABLE_MS) this.#outage.began = began;
    this.#outage.last = performance.now();
    const hasTriedAll = this.#settings.urls.every((url) => unreachable.has(url));
    return hasTriedAll ? this.#outage.began + UNREACHABLE_MS - this.#outage.last : BACKOFF_MS_MIN;
  }

  /** Makes one attempt. The call's own `request_timeout` is added to `timeoutMs`. */
  async send<A>(call: Call, timeoutMs: number, signal = this.#closed): Promise<A> {
    const { urls } = this.#settings;
    const node = this.#node;
    const attempt = this.#owners.attempt(call.name, call.fields ?? {}, urls[node]!, call.partition);
    try {
      const answer = await this.#exchange(attempt.route, call, timeoutMs, signal);
      const message = read(answer);
      this.#owners.answered(attempt, answer, message as Record<string, unknown>);
      call.offer = readOffer(answer.nextKey);
      if (call.offer) this.#owners.offered(call.fields?.queue_name, call.offer);
      for (const warning of (message as Reply).warnings ?? []) warnOnce(warning);
      return message as A;
    } catch (error) {
      if (error instanceof QueratorError && blamesNode(error)) {
        this.#owners.failed(attempt, error.code === 0);
        if (this.#node === node && attempt.route.url === urls[node]) this.#node = (node + 1) % urls.length;
      }
      throw error;
    }
  }

  async #exchange({ url, key }: Route, call: Call, timeoutMs: number, signal?: AbortSignal): Promise<Answer> {
    signal?.throwIfAborted();
    const own = call.fields?.request_timeout;
    const waitMs = Math.min(timeoutMs + (typeof own === "string" ? parseDuration(own) : 0), TIMER_MS_MAX);
    const exchange = this.#transport(url, `/v1/${call.name}`, this.#request(call, timeoutMs, key));
    const abort = () => exchange.abort(new Error(`timed out after ${Math.round(waitMs)} ms`));
    const timer = setTimeout(abort, waitMs);
    signal?.addEventListener("abort", abort);
    try {
      const answer = await exchange.answer;
      this.#outage.last = -Infinity;
      return answer;
    } catch (cause) {
      signal?.throwIfAborted();
      throw unanswered(url, cause, exchange.mayBeSent);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    }
  }

  #request({ name, fields, traceparent }: Call, timeoutMs: number, routeKey?: string): Request {
    // Previous release: without `fields=all`, a node of 0.8.0 hides fields, and deletes a queue that has items.
    const headers: Record<string, string> = { accept: "application/json;fields=all" };
    if (this.#settings.apiKey) headers.authorization = `Bearer ${this.#settings.apiKey}`;
    if (this.#settings.userAgent) headers["user-agent"] = `${this.#settings.userAgent} ${USER_AGENT}`;
    if (traceparent) headers.traceparent = traceparent;
    if (routeKey) headers["querator-route"] = routeKey;
    if (!fields) return { method: "GET", headers };
    headers["content-type"] = "application/json";
    // The node times out first, so that it can report why.
    const timeout = TIMED_CALL.test(name) ? durationText("timeout", Math.min(timeoutMs * 0.9, 600_000)) : undefined;
    return { method: "POST", headers, body: JSON.stringify({ request_timeout: timeout, ...fields }) };
  }
}

function mayHelpToRetry({ persistent = false }: Call, error: QueratorError, hasUntriedNode: boolean): boolean {
  if (error.reason === "certificate") return persistent || hasUntriedNode;
  if (error.reason === FOREIGN_ANSWER && persistent) return error.code !== TOO_LARGE;
  return error.temporary && error.reason !== "no-items";
}

/** Whether another URL may do better. */
function blamesNode({ temporary, reason }: QueratorError): boolean {
  return temporary
    ? !["no-items", "paused", "quota"].includes(reason)
    : ["certificate", FOREIGN_ANSWER].includes(reason);
}

function unanswered(url: string, cause: unknown, mayBeSent: boolean): QueratorError {
  const error = systemError(cause);
  const { code = "", message } = error;
  if (isCertificateError(error)) {
    const text = `certificate error at ${url}: ${message.trim()}; see the client's tls option`;
    return new QueratorError(text, { details: { reason: "certificate" }, cause });
  }
  const outcome = mayBeSent ? "unknown" : "not-executed";
  const details = mayBeSent ? undefined : { reason: "unreachable", url };
  return new QueratorError(`no answer from ${url}: ${message || code}${ADVICE[code] ?? ""}`, {
    outcome,
    details,
    cause,
  });
}

function read({ status: code, text }: Answer): unknown {
  let answer = parseObject(text);
  if (answer && code === 200) return answer;
  if (answer?.code !== code) {
    const message = `HTTP ${code} from something that is not Querator: ${JSON.stringify(text.slice(0, 100))}`;
    answer = { message, details: { reason: FOREIGN_ANSWER } };
  }
  const { message, details = {} } = answer;
  const refused = details.outcome
    ? details.outcome === "not-executed"
    : code === 501 || (code >= 300 && code < 500 && code !== 454);
  const outcome = refused ? "not-executed" : "unknown";
  throw new QueratorError([message, details.advice].filter(Boolean).join("; "), { code, outcome, details });
}

function parseObject(text: string): Reply | undefined {
  try {
    return text.startsWith("{") ? (JSON.parse(text) as Reply) : undefined;
  } catch {
    return undefined;
  }
}
