// Keeps a handler from completing its item by returning a failure, or work that it has not finished.
import { types } from "node:util";
import { isObject, isPlainObject } from "./objects.js";
import { Done } from "./outputs.js";
import { attempt, isError, Reject, verdictOf } from "./verdicts.js";

/** Objects that do their work only when they are iterated, by their `Symbol.toStringTag`. */
const LAZY = new Map<unknown, string>([
  ["Generator", "a generator"],
  ["AsyncGenerator", "a generator"],
  ["Iterator Helper", "a lazy iterator"],
]);
const THROW = "throw the error instead, or use await Promise.all(…)";
const RIGHT_FORMS = {
  handler: THROW,
  middleware: THROW,
  batch: "call item.fail(error) for each failed item, or throw the error",
};
/** The size of the largest batch. `() => cache.set(key, value)` returns a whole cache, which can be far larger. */
const ENTRIES_MAX = 1000;
const BY_ACCIDENT = "; an arrow function may have returned this Map or Set by accident, so put its body in braces";

/** Its cause is the first failure. */
export class ReturnedFailure extends Error {}

/** A retry would make the same mistake. */
export class UnfinishedWork extends Reject {}

interface Failure {
  what: string;
  cause: unknown;
}

/** Throws if the value is, or directly contains, a failure or unfinished work. It consumes no iterator. */
export function checkReturned(returned: unknown, from: keyof typeof RIGHT_FORMS = "handler"): void {
  if (!isObject(returned)) return;
  // A result may be data that only looks like a failure, such as [{ status: "rejected", reason: "no credit" }].
  const isResult = returned instanceof Done;
  const whole = isResult ? returned.result : returned;
  let unfinished: string | undefined;
  let failure: Failure | undefined;
  for (const value of [whole, ...(attempt(() => membersOf(whole)) ?? [])]) {
    if (!isObject(value)) continue;
    // The item is rejected, and a later rejection of this promise must not also end the process.
    if (types.isPromise(value)) value.catch(() => {});
    unfinished ??= attempt(() => unfinishedIn(value));
    failure ??= attempt(() => failureIn(value, isResult, Array.isArray(whole)));
  }
  const who = from === "middleware" ? "a middleware" : "the handler";
  const accident = isMapOrSet(returned) ? BY_ACCIDENT : "";
  if (unfinished) {
    throw new UnfinishedWork(
      `${who} returned unfinished work (${unfinished}); finish it first, as in await Promise.all(list.map(work))${accident}`,
    );
  }
  if (!failure) return;
  const { what, cause } = failure;
  const asResult = isError(cause) || from !== "handler" ? "" : "; if it is no failure, return new Done(value)";
  throw new ReturnedFailure(`${who} returned ${what}; ${RIGHT_FORMS[from]}${asResult}${accident}`, { cause });
}

/** The error that was returned, unless it is a verdict such as `GiveBack`. Some failures have no error. */
export function returnedError({ cause }: ReturnedFailure): Error | undefined {
  if (cause instanceof ReturnedFailure) return returnedError(cause);
  return isError(cause) && "cause" in verdictOf(cause) ? cause : undefined;
}

function isMapOrSet(value: unknown): value is Map<unknown, unknown> | Set<unknown> {
  return types.isMap(value) || types.isSet(value);
}

/** It calls no getter. */
function membersOf(value: unknown): Iterable<unknown> {
  if (Array.isArray(value)) return Object.values(value) as unknown[];
  if (isMapOrSet(value)) return value.values().take(ENTRIES_MAX).toArray();
  if (!isPlainObject(value)) return [];
  return Object.keys(value).map((key): unknown => Object.getOwnPropertyDescriptor(value, key)?.value);
}

function unfinishedIn(value: object): string | undefined {
  if (typeof Reflect.get(value, "then") === "function") return "a promise that was not awaited";
  return LAZY.get(Reflect.get(value, Symbol.toStringTag));
}

function failureIn(value: object, isResult: boolean, isInArray: boolean): Failure | undefined {
  if (isError(value)) return { what: "an error", cause: value };
  if (!isPlainObject(value)) return undefined;
  const { status, reason, batchItemFailures } = value;
  const isRejected = status === "rejected" && "reason" in value && Object.keys(value).length === 2;
  // `Promise.allSettled` returns an array. Elsewhere, a reason that is not an error is ordinary data.
  if (isRejected && (isError(reason) || (isInArray && !isResult))) return { what: "a rejected result", cause: reason };
  if (isResult || !Array.isArray(batchItemFailures) || batchItemFailures.length === 0) return undefined;
  return { what: "batchItemFailures", cause: batchItemFailures[0] };
}
