// Finds the fields of a value that its schema does not know.
import { isDeepStrictEqual } from "node:util";
import { copyOf, isObject, type Fields } from "../base/objects.js";
import { difference } from "./loss-check.js";
import { andThen, orElse } from "./type-check.js";

/** The properties of a value, at any depth, that its validator's output lacks. */
export function missingFields(input: unknown, output: unknown): string[] {
  const names = new Set<string>();
  visitMissing(input, output, (name) => names.add(name));
  return [...names];
}

/**
 * The missing properties that the validator does not even read, unlike those that it renames or combines. Standard Schema
 * cannot list a schema's properties, so this validates a copy that records what is read.
 */
export function unreadFields(
  input: unknown,
  output: unknown,
  validate: (input: unknown) => unknown,
): string[] | Promise<string[]> {
  const copy = copyOf(input);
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
    return [...new Set(Array.from(unread, ({ name }) => name))];
  });
}

/**
 * Whether the output depends on a missing property. A validator that starts with a copy, as class-transformer and most
 * migrations do, reads every property. This therefore validates again with another value in its place.
 */
export function hasEffect(
  field: string,
  input: unknown,
  output: unknown,
  validate: (input: unknown) => unknown,
): boolean | Promise<boolean> {
  const copy = copyOf(input);
  visitMissing(copy, output, (name, holder, key) => {
    if (name === field) holder[key] = !holder[key];
  });
  const differs = (other: unknown) => !isDeepStrictEqual(output, other) || difference(output, other) !== undefined;
  return orElse(
    () => andThen(validate(copy), differs),
    () => true,
  );
}

/** The properties that a validator asks for, and that an object lacks. They are optional or have defaults. */
export function absentFields(input: Fields, validate: (input: unknown) => unknown): string[] | Promise<string[]> {
  const names = new Set<string>();
  const has = (target: Fields, key: string | symbol) => {
    if (typeof key === "string" && key !== "then" && !(key in target)) names.add(key);
    return key in target;
  };
  const watched = new Proxy(input, {
    has,
    get: (target, key) => (has(target, key) ? target[key as string] : undefined),
  });
  // A validator that cannot work with a proxy still shows its defaults in its output.
  return andThen(
    orElse(
      () => validate(watched),
      () => validate(input),
    ),
    (output) => {
      if (isObject(output)) for (const key of Object.keys(output)) has(input, key);
      return [...names];
    },
  );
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
