// A value arrives as it was sent, or is refused with the path of the part that would change.
import { types } from "node:util";
import { writeJson } from "../base/json.js";
import { chainOf, isObject, pathText, valueAt, type Fields, type Path } from "../base/objects.js";
import { attempt } from "../base/verdicts.js";

/** A value that is nested more deeply probably contains itself. */
const DEPTH_MAX = 1000;
const CYCLE_KEYS_SHOWN = 4;
const CONVERT = "convert it to plain data";

/** A part of a value that JSON alone does not restore. */
export interface Change {
  path: Path;
  value: unknown;
  why: string;
}

/** The first getter or method of each class, or "" for a class that only holds data. */
const members = new WeakMap<object, string>();

/**
 * Finds the outermost parts that are not plain data. An instance of a class without getters and methods is plain data.
 * Properties that are `undefined`, not enumerable or named by a symbol are not part of a value.
 */
export function changesIn(whole: unknown): Change[] {
  const changes: Change[] = [];
  const path: (string | number)[] = [];
  const visit = (value: unknown): boolean => {
    const why = whyItChanges(value);
    if (why) changes.push({ path: [...path], value, why });
    if (why || !isObject(value)) return true;
    if (path.length >= DEPTH_MAX) {
      changes.push({ path: path.slice(0, CYCLE_KEYS_SHOWN), value, why: "it contains itself or is nested too deeply" });
      return false;
    }
    for (const key of Array.isArray(value) ? value.keys() : Object.keys(value)) {
      const each = value[key];
      if (typeof each === "string" || (each === undefined && typeof key === "string")) continue;
      path.push(key);
      if (!visit(each)) return false;
      path.pop();
    }
    return true;
  };
  visit(whole);
  return changes;
}

/** Like `writeJson`, for a value whose `changes` are known. Plain data needs no further check, which saves most of the time. */
export function writeKnown(
  value: unknown,
  changes: Change[],
  rule: string,
  convert?: (each: unknown) => unknown,
): string {
  return changes.length === 0 ? JSON.stringify(value) : writeJson(value, rule, convert);
}

/** Refuses the parts that no schema could restore, because JSON does not hold their contents. */
export function checkWritable(changes: Change[]): void {
  const lost = changes.find(({ value }) => !isWritable(value));
  if (lost) throw new TypeError(problemText(pathText(lost.path), lost.why, CONVERT));
}

/** Describes the first part that is not plain data, in a value that no schema restores. */
export function firstChange(value: unknown): string | undefined {
  const [change] = changesIn(value ?? null);
  return change && problemText(pathText(change.path), change.why, CONVERT);
}

/** Describes the first of the changes that a schema has not undone in its `output`. */
export function firstUnrestored(changes: Change[], output?: unknown): string | undefined {
  for (const { path, value, why } of changes) {
    const inner = isObject(value) ? difference(value, valueAt(output, path)) : [];
    if (!inner) continue;
    const reason = inner.length > 0 ? "the schema restores another value" : why;
    return problemText(pathText([...path, ...inner]), reason, `${CONVERT}, or restore it with a schema`);
  }
  return undefined;
}

/** The path of the first null that a coercing schema has turned into the year 1970 or the text "null". */
export function coercedNull(json: unknown, output: unknown): Path | undefined {
  if (json === null) return output === "null" || (types.isDate(output) && output.getTime() === 0) ? [] : undefined;
  if (json === output || !isObject(json) || !isObject(output)) return undefined;
  for (const key of Array.isArray(json) ? json.keys() : Object.keys(json)) {
    const inner = typeof json[key] === "object" && coercedNull(json[key], output[key]);
    if (inner) return [key, ...inner];
  }
  return undefined;
}

export function problemText(place: string, why: string, remedy: string): string {
  return `${place} would not arrive as it was sent: ${why}; ${remedy}`;
}

/** The path of the first part of `sent` that differs in `arrived`. */
export function difference(sent: unknown, arrived: unknown, seen = new Set<unknown>()): Path | undefined {
  if (sent === arrived || seen.has(sent)) return undefined;
  if (!isObject(sent) || !isObject(arrived)) return [];
  const member = memberOf(sent);
  if (member && (member !== memberOf(arrived) || sent.constructor?.name !== arrived.constructor?.name)) return [];
  if (typeof sent.toJSON === "function") {
    const text = attempt(() => JSON.stringify(sent));
    if (text !== attempt(() => JSON.stringify(arrived))) return [];
    // The fields of a decimal or a time are only another form of this text, and can include caches.
    if (text?.startsWith('"') || ArrayBuffer.isView(sent)) return undefined;
  }
  seen.add(sent);
  for (const key of Array.isArray(sent) ? sent.keys() : [...Object.keys(sent), ...gettersOfPrivateFields(sent)]) {
    if (sent[key] === undefined || (typeof sent[key] === "function" && typeof arrived[key] === "function")) continue;
    const inner = seen.size < DEPTH_MAX ? difference(sent[key], arrived[key], seen) : [];
    if (inner) return [key, ...inner];
  }
  seen.delete(sent);
  return undefined;
}

function isWritable(value: unknown): boolean {
  return attempt(() => writeJson(value, "a value is JSON")) !== undefined;
}

function whyItChanges(value: unknown): string | undefined {
  if (value === null || typeof value === "string" || typeof value === "boolean") return undefined;
  if (typeof value === "number") return Number.isFinite(value) ? undefined : `JSON has no ${value}`;
  if (!isObject(value)) return `JSON has no ${typeof value}`;
  const hasToJson = typeof value.toJSON === "function";
  const member = memberOf(value);
  if (!hasToJson && !member) return undefined;
  const name = value.constructor?.name || "object";
  if (typeof value.then === "function") return "it is a promise that was not awaited";
  return hasToJson ? `the ${name} is replaced by the result of its toJSON` : `the ${name} loses its member '${member}'`;
}

/** A member that JSON leaves out. */
function memberOf(value: Fields): string {
  if (Array.isArray(value)) return Object.keys(value)[value.length] ?? "";
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype || prototype === null) return "";
  if (!members.has(prototype)) {
    const keys = chainOf(prototype).flatMap((each) => Reflect.ownKeys(each));
    members.set(prototype, String(keys.find((key) => key !== "constructor") ?? ""));
  }
  return members.get(prototype)!;
}

/** Other getters only derive their values from the fields, or from the clock. */
function gettersOfPrivateFields(value: object): string[] {
  return chainOf(value)
    .slice(1)
    .flatMap((prototype) => Object.entries(Object.getOwnPropertyDescriptors(prototype)))
    .filter(([, member]) => member.get?.toString().includes("this.#"))
    .map(([name]) => name);
}
