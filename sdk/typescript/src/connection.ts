import { setTimeout as sleep } from "node:timers/promises";
import { QueratorError } from "./errors.js";
import type { Reply } from "./messages.js";
import type { Settings } from "./settings.js";
import { durationText, parseDuration, TIMER_MS_MAX } from "./time.js";

export const ATTEMPT_MS = 10_000;
const BACKOFF_MS_MIN = 50;
const BACKOFF_MS_MAX = 5000;
const HARMLESS_CALL =
  /\.(complete|retry|extend|pause|resume|stats|explain|info|list|find|overview|me)$|^schedules\.(put|delete)$/;
const TIMED_CALL = /^queue\.(produce|complete|extend|release)$/;
const NOT_CONNECTED = ["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "UND_ERR_CONNECT_TIMEOUT"];

export function backoffMs(failures: number, longest = BACKOFF_MS_MAX): number {
  return BACKOFF_MS_MIN + Math.random() * (Math.min(longest, BACKOFF_MS_MIN * 2 ** failures) - BACKOFF_MS_MIN);
}

export interface Call {
  name: string;
  fields: Readonly<Record<string, unknown>>;
  traceparent?: string;
  /** Set once an attempt has failed that may have taken effect. */
  uncertain?: boolean;
}

/** Sends calls to one node until that fails, and repeats what is safe to repeat. */
export class Connection {
  readonly #settings: Settings;
  readonly #closed?: AbortSignal;
  #node: number;

  constructor(settings: Settings, closed?: AbortSignal) {
    this.#settings = settings;
    this.#closed = closed;
    this.#node = Math.floor(Math.random() * settings.urls.length);
  }

  /** Sends until `deadline`, by `performance.now()`. A node that is silent for `patienceMs` is left. */
  async repeat<A = Reply>(call: Call, deadline: number, patienceMs = ATTEMPT_MS): Promise<A> {
    const repeatable = HARMLESS_CALL.test(call.name) || Boolean(call.fields.idempotency_key);
    const pauseMax = Math.min(patienceMs / 2, BACKOFF_MS_MAX);
    for (let failures = 1; ; failures++) {
      const began = performance.now();
      const left = Math.max(deadline - began, BACKOFF_MS_MIN);
      try {
        return await this.send<A>(call, repeatable ? Math.min(left, patienceMs) : left);
      } catch (error) {
        if (!(error instanceof QueratorError)) throw error;
        call.uncertain ||= error.outcome === "unknown";
        if (call.uncertain) error.outcome = "unknown";
        if (!error.temporary || error.reason === "no-items" || (call.uncertain && !repeatable)) throw error;
        if (error.code === 0 && performance.now() - began > patienceMs / 2) patienceMs *= 2; // The network may be slow.
        const pause = failures < this.#settings.urls.length && error.code !== 454 ? 0 : backoffMs(failures, pauseMax);
        if (performance.now() + pause + BACKOFF_MS_MIN >= deadline) throw error;
        await sleep(pause, undefined, { signal: this.#closed });
      }
    }
  }

  /** Makes one attempt. The call's own `request_timeout` is added to `timeoutMs`. */
  async send<A>(call: Call, timeoutMs: number, signal = this.#closed): Promise<A> {
    const { urls } = this.#settings;
    const node = this.#node;
    try {
      return read(...(await this.#post(urls[node]!, call, timeoutMs, signal))) as A;
    } catch (error) {
      const failing =
        error instanceof QueratorError && error.temporary && !["no-items", "paused", "quota"].includes(error.reason);
      if (failing && this.#node === node) this.#node = (node + 1) % urls.length;
      throw error;
    }
  }

  async #post(url: string, call: Call, timeoutMs: number, signal?: AbortSignal): Promise<[number, string]> {
    signal?.throwIfAborted();
    const request = this.#request(call, timeoutMs);
    const own = call.fields.request_timeout;
    const waitMs = Math.min(timeoutMs + (typeof own === "string" ? parseDuration(own) : 0), TIMER_MS_MAX);
    const attempt = new AbortController();
    const abort = () => attempt.abort(new Error(`timed out after ${Math.round(waitMs)} ms`));
    const timer = setTimeout(abort, waitMs);
    signal?.addEventListener("abort", abort);
    try {
      const response = await (this.#settings.fetch ?? fetch)(`${url}/v1/${call.name}`, {
        ...request,
        signal: attempt.signal,
      });
      return [response.status, await response.text()];
    } catch (cause) {
      signal?.throwIfAborted();
      const { code = "", syscall, message } = ((cause as Error).cause ?? cause) as NodeJS.ErrnoException;
      const outcome = syscall === "connect" || NOT_CONNECTED.includes(code) ? "not-executed" : "unknown";
      throw new QueratorError(`no answer from ${url}: ${message || code}`, { outcome, cause });
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    }
  }

  #request(call: Call, timeoutMs: number): RequestInit {
    const headers: Record<string, string> = {
      "content-type": "application/json",
      accept: "application/json;fields=all",
    };
    if (this.#settings.apiKey) headers.authorization = `Bearer ${this.#settings.apiKey}`;
    if (call.traceparent) headers.traceparent = call.traceparent;
    // The node gives up first, so that it can say why.
    const timeout = TIMED_CALL.test(call.name)
      ? durationText("timeout", Math.min(timeoutMs * 0.9, 600_000))
      : undefined;
    return {
      method: "POST",
      redirect: "manual",
      headers,
      body: JSON.stringify({ request_timeout: timeout, ...call.fields }),
    };
  }
}

function read(code: number, text: string): unknown {
  let answer = parseObject(text);
  if (answer && code === 200) return answer;
  if (answer?.code !== code) {
    answer = { message: `HTTP ${code} from something that is not Querator: ${JSON.stringify(text.slice(0, 100))}` };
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
