import { types } from "node:util";

const ISSUES_MAX = 10;

/** A validator that implements Standard Schema, version 1, as those of Zod, Valibot and ArkType do. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => Validated<Output> | Promise<Validated<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

type Validated<T> = { readonly value: T; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** Returns the validator's output, or throws the refusal. It is asynchronous only if the validator is. */
export function validate<T>(
  schema: StandardSchema<unknown, T> | undefined,
  value: unknown,
  what: string,
  refusal = (message: string): Error => new TypeError(message),
): T | Promise<T> {
  if (!schema) return value as T;
  const read = (outcome: Validated<T>): T => {
    if (!outcome.issues) return outcome.value;
    throw refusal(`${what} is invalid; ${Array.from(outcome.issues, issueText).slice(0, ISSUES_MAX).join("; ")}`);
  };
  const outcome = schema["~standard"].validate(value);
  return "then" in outcome ? outcome.then(read) : read(outcome);
}

/** Like `then`, but synchronous for a value that is not a promise. */
export function andThen<A, B>(value: A | Promise<A>, next: (value: A) => B | Promise<B>): B | Promise<B> {
  return types.isPromise(value) ? value.then(next) : next(value);
}

function issueText({ message, path = [] }: Issue): string {
  const place = Array.from(path, (segment) => String(typeof segment === "object" ? segment.key : segment)).join(".");
  return place ? `${place}: ${message}` : message;
}
