// Finds the arguments that would not reach a handler as the producer has passed them.
import { isDeepStrictEqual } from "node:util";
import { GiveBack } from "../verdicts.js";
import { andThen } from "./schemas.js";

export const UNKNOWN_KIND_DELAY_MS = 30_000;
const NAMES_MAX = 10;

type Fields = Record<string, unknown>;

/** Gives a job back, because a newer worker may know its arguments. */
export class UnknownArguments extends GiveBack {
  constructor(readonly names: string[]) {
    super(UNKNOWN_KIND_DELAY_MS);
    this.message = `the task does not know the arguments ${JSON.stringify(names)}`;
  }
}

/** The properties of a payload, at any depth, that its validator's output lacks. */
export function missingArguments(payload: unknown, output: unknown): string[] {
  const names = new Set<string>();
  visitMissing(payload, output, (name) => names.add(name));
  return [...names].slice(0, NAMES_MAX);
}

/**
 * The missing properties that the validator does not even read, unlike those that it renames or combines. Standard Schema
 * cannot list a schema's properties, so this validates a copy that records what is read.
 */
export function ignoredArguments(
  payload: unknown,
  output: unknown,
  validate: (payload: unknown) => unknown,
): string[] | Promise<string[]> {
  const copy = structuredClone(payload);
  const unread = new Set<{ name: string }>();
  visitMissing(copy, output, (name, holder, key) => {
    const [entry, value] = [{ name }, holder[key]];
    const settle = (current: unknown) => {
      unread.delete(entry);
      return Object.defineProperty(holder, key, { value: current, writable: true })[key];
    };
    unread.add(entry);
    Object.defineProperty(holder, key, { get: () => settle(value), set: settle });
  });
  return andThen(validate(copy), (validated) => {
    // A validator may move an object without looking into it, so everything in its output counts as read.
    const reached = new Set([validated]);
    for (const each of reached) if (isObject(each)) for (const inner of Object.values(each)) reached.add(inner);
    return [...new Set(Array.from(unread, ({ name }) => name))].slice(0, NAMES_MAX);
  });
}

/** Describes the first value, such as a `Date`, that arrives as the result of its `toJSON` and not as itself. */
export function convertedArgument(given: unknown, arriving: unknown, name = ""): string | undefined {
  if (!isObject(given)) return undefined;
  if (typeof given.toJSON === "function") {
    const isConverted = name !== "" && isDeepStrictEqual((given.toJSON as () => unknown)(), arriving);
    const form = typeof arriving === "string" ? "a string" : "plain JSON";
    return isConverted ? `the ${given.constructor?.name} at ${JSON.stringify(name)} arrives as ${form}` : undefined;
  }
  if (!isObject(arriving)) return undefined;
  for (const key of Object.keys(given)) {
    const found = isObject(given[key]) && convertedArgument(given[key], arriving[key], nameOf(name, given, key));
    if (found) return found;
  }
  return undefined;
}

function visitMissing(
  input: unknown,
  output: unknown,
  visit: (name: string, holder: Fields, key: string) => void,
  name = "",
): void {
  if (input === output || !isObject(input)) return;
  const kept = isObject(output) ? output : {};
  for (const key of Object.keys(input)) {
    if (isObject(input[key])) visitMissing(input[key], kept[key], visit, nameOf(name, input, key));
    if (!Array.isArray(input) && !Object.hasOwn(kept, key)) visit(nameOf(name, input, key), input, key);
  }
}

function nameOf(outer: string, holder: Fields, key: string): string {
  if (Array.isArray(holder)) return `${outer}[]`;
  return outer ? `${outer}.${key}` : key;
}

function isObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null;
}
