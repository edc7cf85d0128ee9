// Keeps a handler from completing its item by returning a failure, or work that it has not finished.
import { types } from "node:util";
import { isObject, isPlainObject } from "./objects.js";
import { Done } from "./outputs.js";
import { attempt, isError, Reject } from "./verdicts.js";

/** Objects that do their work only when they are iterated, by their `Symbol.toStringTag`. */
const LAZY = new Map<unknown, string>([
  ["Generator", "a generator"],
  ["AsyncGenerator", "a generator"],
  ["Iterator Helper", "a lazy iterator"],
]);
const RIGHT_FORMS = {
  item: "throw the error instead, or use await Promise.all(…)",
  batch: "call item.fail(error) for each failed item, or throw the error",
};

/** Its cause is the first failure. */
export class ReturnedFailure extends Error {}

/** A retry would make the same mistake. */
export class UnfinishedWork extends Reject {}

interface Failure {
  what: string;
  cause: unknown;
}

/** Throws if the value is, or directly contains, a failure or unfinished work. It consumes no iterator. */
export function checkReturned(returned: unknown, handles: keyof typeof RIGHT_FORMS = "item"): void {
  if (!isObject(returned)) return;
  // A result may be data that only looks like a failure, such as { status: "rejected", reason: "no credit" }.
  const isResult = returned instanceof Done;
  const whole = isResult ? returned.result : returned;
  let unfinished: string | undefined;
  let failure: Failure | undefined;
  for (const value of [whole, ...(attempt(() => membersOf(whole)) ?? [])]) {
    if (!isObject(value)) continue;
    // The item is rejected, and a later rejection of this promise must not also end the process.
    if (types.isPromise(value)) value.catch(() => {});
    unfinished ??= attempt(() => unfinishedIn(value));
    failure ??= attempt(() => failureIn(value, isResult));
  }
  if (unfinished) {
    throw new UnfinishedWork(
      `the handler returned unfinished work (${unfinished}); finish it first, as in await Promise.all(list.map(work))`,
    );
  }
  if (!failure) return;
  const { what, cause } = failure;
  const asResult = isError(cause) || handles === "batch" ? "" : "; if it is no failure, return new Done(value)";
  throw new ReturnedFailure(`the handler returned ${what}; ${RIGHT_FORMS[handles]}${asResult}`, { cause });
}

/** It calls no getter. */
function membersOf(value: unknown): Iterable<unknown> {
  if (Array.isArray(value)) return Object.values(value) as unknown[];
  if (types.isMap(value) || types.isSet(value)) return [...value.values()];
  if (!isPlainObject(value)) return [];
  return Object.keys(value).map((key): unknown => Object.getOwnPropertyDescriptor(value, key)?.value);
}

function unfinishedIn(value: object): string | undefined {
  if (typeof Reflect.get(value, "then") === "function") return "a promise that was not awaited";
  return LAZY.get(Reflect.get(value, Symbol.toStringTag));
}

function failureIn(value: object, isResult: boolean): Failure | undefined {
  if (isError(value)) return { what: "an error", cause: value };
  if (!isPlainObject(value)) return undefined;
  const { status, reason, batchItemFailures } = value;
  const isRejected = status === "rejected" && "reason" in value && Object.keys(value).length === 2;
  if (isRejected && (!isResult || isError(reason))) return { what: "a rejected result", cause: reason };
  if (isResult || !Array.isArray(batchItemFailures) || batchItemFailures.length === 0) return undefined;
  return { what: "batchItemFailures", cause: batchItemFailures[0] };
}
