import { Buffer } from "node:buffer";
import { inspect } from "node:util";
import { withoutCredentials } from "./credentials.js";
import { checkedMs } from "./durations.js";
import { checkOptions } from "./option-checks.js";
import type { Done, Split } from "./outputs.js";
import type { Duration } from "./temporal.js";

/** The most errors that one error text names, and the most characters of each, so that the innermost cause has room. */
const NESTED_MAX = 10;
const OUTER_CHARACTERS_MAX = 500;
const TRACES_MAX = 3;
const MORE_FRAMES = "\n    ...";
/** How many levels of an object `inspect` prints. */
const PRINTED_LEVELS = 3;
/** What a node keeps of an error. */
export const ERROR_BYTES_MAX = 2000;
const HOLD_MS_MIN = 1000;
const HOLD_MS_MAX = 3_600_000;

/** The errors that were made with `hold`. A member could clash with those of subclasses. */
const holding = new WeakSet<GiveBack>();

/** Throw it to retry the item after a delay. The attempt counts. */
export class RetryLater extends Error {
  override name = "RetryLater";
  readonly delayMs: number;

  constructor(delayMs: Duration, reason = "") {
    super(typeof reason === "string" ? reason : describe(reason));
    this.delayMs = checkedMs("delayMs", delayMs);
  }
}

/**
 * Throw it to release the item. The attempt does not count. Without a delay, the item keeps its place in the queue, unless it
 * has checkpoints and no group.
 */
export class GiveBack extends Error {
  override name = "GiveBack";
  readonly delayMs: number;

  /**
   * With `hold`, the item's partition delivers nothing to any worker during the delay, but for at least a second and at
   * most an hour. Use it with `retryAfterMs` when a provider answers 429. The hold ends early if
   * the partition moves to another node, or if its owner restarts.
   */
  constructor(delayMs: Duration = 0, options: { hold?: boolean } = {}) {
    super();
    this.delayMs = checkedMs("delayMs", delayMs);
    checkOptions("the options of GiveBack", options, { hold: true });
    if (options.hold) holding.add(this);
  }
}

/** Plain data about the error behind a step's `Reject`. It never has the request or any headers. */
export interface StepFailure {
  /** The name of the error's class, such as `AxiosError`. */
  type: string;
  message: string;
  /** The HTTP status of the error or of one of its causes. */
  status?: number;
  /** For example `ECONNREFUSED`, or a database's SQLSTATE. */
  code?: string;
  /** Up to 16 KiB of the response's body. It is stored only with the option `failureBody`. */
  body?: string;
}

/** A `Reject` that you have caught. */
export interface StepRejection extends Reject {
  /**
   * A step's rejection has this in place of a cause. It describes the step's last error, or the cause
   * of the `Reject` that its work threw, and is the same in the first run and in a replay.
   */
  failure?: StepFailure;
}

/** The first form applies to a value of type `unknown`, `any` or `Error`. The second leaves all others to the usual narrowing. */
interface NarrowsToStepRejection {
  <C extends { prototype: object }, V>(
    this: C,
    value: V | Caught<C["prototype"]>,
    ...onlyIfUntyped: IsUntyped<V> extends true ? [] : [never]
  ): value is Caught<C["prototype"]>;
  (value: unknown): boolean;
}

type IsUntyped<V> = unknown extends V ? true : V extends Error ? (Error extends V ? true : false) : false;

/** A subclass with members of its own stays as it is. */
type Caught<R> = Required<Error> extends Required<R> ? StepRejection : R;

/** The errors that were passed to `Reject` in place of a text. */
const reasons = new WeakMap<Error, unknown>();

/** Throw it to move the item to the dead-letter queue. A queue with an empty `deadQueue` deletes the item. */
export class Reject extends Error {
  override name = "Reject";
  /** Makes a caught error a `StepRejection`, from TypeScript 5.3. As a member, `failure` would clash with those of subclasses. */
  declare static [Symbol.hasInstance]: NarrowsToStepRejection;

  /** `reason` is a text or the error that you caught. */
  constructor(reason: unknown = "", options?: { cause?: unknown }) {
    super(typeof reason === "string" ? reason : describe(reason), options);
    if (typeof reason === "object") reasons.set(this, reason);
  }
}

export function causeOf(rejection: Reject): unknown {
  return rejection.cause ?? reasons.get(rejection);
}

/** What the worker reports to the node when a handler has ended. */
export interface Verdict {
  action: "complete" | "retry" | "release" | "reject" | "split";
  /** A retry without a delay follows the queue's back-off. */
  delayMs?: number;
  /** The release also holds the deliveries of the item's partition. */
  hold?: true;
  /** @internal For how long, if that is less than `delayMs`. */
  holdMs?: number;
  error?: string;
  /** What the handler threw, if it failed. */
  cause?: unknown;
  /** What the handler returned, if it has a result, follow-ups or parts. */
  output?: Done | Split;
}

/** The outcomes of a worker's items. */
export interface Counts {
  /** Includes splits. */
  completed: number;
  retried: number;
  released: number;
  rejected: number;
  /** The lease expired, or no node confirmed the result. Such items can be delivered again. */
  lost: number;
}

/** Never throws, whatever the handler threw. */
export function verdictOf(thrown: unknown): Verdict {
  return attempt(() => requested(thrown)) ?? { action: "retry", error: describe(thrown), cause: thrown };
}

function requested(thrown: unknown): Verdict | undefined {
  if (thrown instanceof RetryLater)
    return { action: "retry", delayMs: delayOf(thrown), error: withoutCredentials(String(thrown.message)) };
  if (thrown instanceof GiveBack)
    return { action: "release", delayMs: delayOf(thrown), ...(holding.has(thrown) && { hold: true }) };
  if (thrown instanceof Reject)
    return { action: "reject", error: withNested(withoutCredentials(String(thrown.message)), thrown) };
  const members = membersOf(thrown);
  return members.length === 1 ? requested(members[0]) : undefined;
}

/** A subclass may have replaced the delay that the constructor has checked. */
function delayOf({ delayMs }: { delayMs?: number }): number | undefined {
  return delayMs === undefined ? undefined : checkedMs("delayMs", delayMs);
}

/**
 * The text of an error, followed by those of its causes and of the members of an `AggregateError`. It masks credentials, and
 * never throws.
 */
export function describe(thrown: unknown): string {
  return withNested(ownText(thrown), thrown);
}

/**
 * A failure's description, followed by the stack traces of the error and its causes. If they are too long, the frames
 * nearest to each `throw` are kept. Never throws.
 */
export function withStackTrace(description: string, thrown: unknown): string {
  return withCauses(thrown, TRACES_MAX).reduce<string>((text, error, index, errors) => {
    const room = (ERROR_BYTES_MAX - Buffer.byteLength(text)) / (errors.length - index);
    return text + (attempt(() => frames(error, index > 0, room)) ?? "");
  }, description);
}

/** An error, followed by its causes and the members of an `AggregateError`. Never throws. */
export function withCauses(thrown: unknown, max = NESTED_MAX): unknown[] {
  const errors = new Set([thrown]);
  for (const error of errors) {
    for (const inner of attempt(() => nestedIn(error)) ?? []) if (inner && errors.size < max) errors.add(inner);
  }
  return [...errors];
}

function frames(error: unknown, isCause: boolean, bytesMax: number): string {
  if (!isError(error)) return "";
  const heading = isCause ? `\nCaused by: ${error.name}` : "";
  let kept = "";
  for (const frame of String(error.stack).match(/\n {4}at .*/g) ?? []) {
    if (Buffer.byteLength(heading + kept + frame + MORE_FRAMES) > bytesMax) return kept && heading + kept + MORE_FRAMES;
    kept += frame;
  }
  return kept && heading + kept;
}

function withNested(text: string, outermost: unknown): string {
  const texts = [text];
  const seen = new Set([outermost]);
  for (const error of seen) {
    for (const inner of attempt(() => nestedIn(error)) ?? []) {
      if (inner === undefined || seen.has(inner) || seen.size >= NESTED_MAX) continue;
      seen.add(inner);
      const innerText = ownText(inner);
      if (!text.endsWith(innerText)) texts.push(innerText);
    }
  }
  if (texts.length === 1) return text;
  return texts.map((each) => each.slice(0, OUTER_CHARACTERS_MAX)).join("; caused by ");
}

/** `error` and `suppressed` are those of a `SuppressedError`, which `using` throws. */
export function nestedIn(error: unknown): unknown[] {
  if (!isError(error)) return [];
  const { name, cause, error: latest, suppressed } = error as Error & Record<string, unknown>;
  return [...membersOf(error), ...(name === "SuppressedError" ? [latest, suppressed] : []), cause];
}

function membersOf(error: unknown): unknown[] {
  const members: unknown = isError(error) && error.name === "AggregateError" && (error as AggregateError).errors;
  return Array.isArray(members) ? members.slice(0, NESTED_MAX) : [];
}

function ownText(thrown: unknown): string {
  return withoutCredentials(
    attempt(() =>
      isError(thrown) || typeof thrown === "string" ? String(thrown) : inspect(withoutRequests(thrown)),
    ) ??
      attempt(() => Error.prototype.toString.call(thrown)) ??
      "an error that cannot be printed",
  );
}

/** A handler can throw an HTTP response, or an object that contains an error. Both can lead to the request's credentials. */
function withoutRequests(value: unknown, levels = PRINTED_LEVELS): unknown {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return value;
  if (isError(value)) return String(value);
  if ("headers" in value) {
    const { status, statusCode, code, message } = value as Record<string, unknown>;
    return Object.fromEntries(Object.entries({ status, statusCode, code, message }).filter(([, each]) => each));
  }
  if (levels === 0) return value;
  const entries = Object.entries(value).map(([key, each]) => [key, withoutRequests(each, levels - 1)] as const);
  return entries.every(([key, each]) => Object.is(each, Reflect.get(value, key))) ? value : Object.fromEntries(entries);
}

/** Also true of the errors of another realm, such as those that Node throws inside Jest's sandbox. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value);
}

/** Any access to a thrown value can throw again, through a getter, a proxy or `toString`. */
export function attempt<R>(read: () => R): R | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** @internal For how long a verdict holds the deliveries of its partition. */
export function holdMsOf({ hold, delayMs = 0, holdMs = delayMs }: Verdict): number {
  return hold ? Math.min(Math.max(holdMs, HOLD_MS_MIN), HOLD_MS_MAX) : 0;
}

/** Makes a release hold its partition for at least `holdMs`. */
export function withHold(verdict: Verdict, holdMs: number): Verdict {
  if (verdict.action !== "release" || holdMs <= holdMsOf(verdict)) return verdict;
  return { ...verdict, hold: true, ...((verdict.delayMs ?? 0) > holdMs ? { holdMs } : { delayMs: holdMs }) };
}

/** The call that carries a verdict. */
export function verbOf({ action }: Verdict): string {
  return action === "reject" ? "retry" : action;
}
