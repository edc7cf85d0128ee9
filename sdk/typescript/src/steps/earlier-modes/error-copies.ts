// Stores what a step has thrown, so that a replay can throw a copy.
import { Buffer } from "node:buffer";
import { chainOf, valueAt } from "../../base/objects.js";
import { CODE_PATHS, codeOf, STATUS_PATHS } from "../../base/step-failure.js";
import { attempt, describe, isError } from "../../base/verdicts.js";
import { hasOriginalClass, noteClass } from "../stored-errors/error-classes.js";

const MESSAGE_CHARACTERS_MAX = 2000;
const RECORD_BYTES_MAX = 32_000;
const ATTRIBUTE_BYTES_MAX = 16_000;
const CAUSES_MAX = 2;
const NOT_ATTRIBUTES = ["constructor", "stack", "message", "cause"];

export interface StoredError {
  type: string;
  message: string;
  attributes: Record<string, unknown>;
  /** False if a part of the message or an attribute is missing. */
  complete: boolean;
  /** The class and its base classes. */
  lineage?: string;
  /** The class has no methods, so a copy that answers `instanceof` lacks nothing. */
  bare?: boolean;
  cause?: StoredError;
  /** What was thrown, if that was JSON instead of an `Error`. */
  thrown?: unknown;
}

/** Never throws, whatever the step threw. */
export function storeError(thrown: unknown): StoredError {
  const message = describe(thrown).slice(0, MESSAGE_CHARACTERS_MAX);
  const least = { type: typeof thrown, message, attributes: statusAndCode(thrown), complete: false };
  const json = jsonCopy(() => thrown);
  if (json?.value !== undefined) return { ...least, complete: true, thrown: json.value };
  const whole = attempt(() => (isError(thrown) ? fieldsOf(thrown, CAUSES_MAX) : undefined));
  if (!whole) return least;
  const alone = { ...whole, cause: undefined };
  const fits = (stored: StoredError) => Buffer.byteLength(JSON.stringify(stored)) <= RECORD_BYTES_MAX;
  return [whole, alone, { ...alone, attributes: least.attributes, complete: false }].find(fits) ?? least;
}

function fieldsOf(error: Error, causes: number): StoredError {
  const subclasses = chainOf(error).slice(1, -1);
  const members = subclasses.flatMap((prototype) => Object.entries(Object.getOwnPropertyDescriptors(prototype)));
  const hasMethods = members.some(([name, { value }]) => name !== "constructor" && typeof value === "function");
  // Getters become attributes, because a copy lacks the private fields that they may read.
  const inherited = members.filter(([, { value }]) => typeof value !== "function").map(([name]) => name);
  const copies = ["name", ...Object.getOwnPropertyNames(error), ...inherited]
    .filter((name) => !NOT_ATTRIBUTES.includes(name))
    .map((name) => [name, jsonCopy(() => Reflect.get(error, name))] as const);
  const hidesState = hasMethods && subclasses.some(({ constructor }) => String(constructor).includes("this.#"));
  const message = String(error.message);
  const essential = statusAndCode(error);
  return {
    type: error.constructor.name,
    message: message.slice(0, MESSAGE_CHARACTERS_MAX),
    attributes: Object.fromEntries(copies.map(([name, copy]) => [name, copy ? copy.value : essential[name]])),
    complete: message.length <= MESSAGE_CHARACTERS_MAX && !hidesState && copies.every(([, copy]) => copy),
    lineage: noteClass(error),
    bare: !hasMethods && Object.prototype.isPrototypeOf.call(Error, error.constructor),
    cause: causes > 0 && isError(error.cause) ? fieldsOf(error.cause, causes - 1) : undefined,
  };
}

/** The attributes on which handlers branch, such as `response.status`, without the objects that hold them. */
function statusAndCode(error: unknown): Record<string, unknown> {
  const attributes: Record<string, unknown> = {};
  for (const path of [...STATUS_PATHS, ...CODE_PATHS]) {
    const [[name = "", inner], found] = [path, attempt(() => valueAt(error, path))];
    const value = typeof found === "number" ? found : codeOf(found);
    if (value !== undefined) attributes[name] = inner ? { ...(attributes[name] as object), [inner]: value } : value;
  }
  return attributes;
}

/** Returns nothing if the value is large, or if JSON would change it. Properties that are `undefined` do not count. */
function jsonCopy(read: () => unknown): { value: unknown } | undefined {
  return attempt(() => {
    let exact = true;
    const text = JSON.stringify({ value: read() }, function (this: Record<string, unknown>, key, each: unknown) {
      exact &&= Object.is(each, this[key]) && isJsonKind(each);
      return exact ? each : undefined;
    });
    return exact && Buffer.byteLength(text) <= ATTRIBUTE_BYTES_MAX
      ? (JSON.parse(text) as { value: unknown })
      : undefined;
  });
}

function isJsonKind(value: unknown): boolean {
  if (typeof value === "object") return Array.isArray(value) || chainOf(value).length <= 1;
  return ["string", "boolean", "undefined"].includes(typeof value) || Number.isFinite(value);
}

/** Ask after the handler has seen the copy, because `instanceof` may have supplied its class. */
export function isCompleteCopy(copy: unknown, stored: StoredError): boolean {
  return stored.complete && ("thrown" in stored || Boolean(stored.bare) || hasOriginalClass(copy as object));
}
