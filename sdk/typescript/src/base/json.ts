// JSON that does not change values silently.
import { types } from "node:util";

/**
 * Like `JSON.stringify`, but throws a `TypeError` for what it would leave out, or turn into `null` or `{}`. Only properties
 * that are `undefined` are left out, and `toJSON` is honoured. `rule` begins the messages, and `convert` can replace each value.
 */
export function writeJson(value: unknown, rule: string, convert?: (value: unknown) => unknown): string {
  const refusal = (what: string, key: string) => new TypeError(`${rule}, not ${what}${key && ` (at '${key}')`}`);
  const text = JSON.stringify(value, function (this: Record<string, unknown>, key: string, each: unknown) {
    const what = unwritable(each, this, key);
    if (what) throw refusal(what, key);
    return convert ? convert(each) : each;
  }) as string | undefined;
  if (text === undefined) throw refusal("undefined", "");
  return text;
}

/** Describes the value if JSON cannot hold it. `value` is `holder[key]` after its `toJSON`. */
function unwritable(value: unknown, holder: Record<string, unknown>, key: string): string | undefined {
  switch (typeof value) {
    case "string":
    case "boolean":
      return undefined;
    case "number":
      return Number.isFinite(value) ? undefined : String(value);
    case "undefined":
      return Array.isArray(holder) ? "undefined in an array" : undefined;
    case "object":
      if (value === null) return types.isDate(holder[key]) ? "an invalid Date" : undefined;
      return Array.isArray(value) ? undefined : unwritableObject(value);
    default:
      return `a ${typeof value}`;
  }
}

function unwritableObject(value: object): string | undefined {
  if (typeof (value as PromiseLike<unknown>).then === "function") return "a promise that was not awaited";
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype || prototype === null) return undefined;
  if (types.isBoxedPrimitive(value)) return unwritable(value.valueOf(), {}, "");
  const losesContents =
    [types.isMap, types.isSet, types.isArrayBufferView].some((is) => is(value)) ||
    Error.isError(value) ||
    (Object.keys(value).length === 0 && hasHiddenState(value, prototype));
  return losesContents ? `an instance of ${value.constructor?.name || "a class"}` : undefined;
}

/** True of built-in objects such as a RegExp or a Blob, and of classes that expose private fields through getters. */
function hasHiddenState(value: object, prototype: object): boolean {
  const members = Object.entries(Object.getOwnPropertyDescriptors(prototype));
  const symbols = [Symbol.toStringTag, Symbol.iterator, Symbol.asyncIterator];
  return (
    symbols.some((symbol) => symbol in value) ||
    members.some(([name, member]) => "get" in member && name !== "__proto__")
  );
}

const LARGE_NUMBER = /(?:^|[:,[\s])-?(?:\d{16}|[\d.]+[eE]\+?\d{3})/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/**
 * Like `JSON.parse`, but an integer whose digits a number would change becomes a bigint. Every number that
 * `JSON.stringify` writes stays a number. Throws a `RangeError` for a number that would become `Infinity`.
 */
export function readJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (!LARGE_NUMBER.test(text)) return value;
  // A reviver is several times slower than this search, and most long numbers, such as times in microseconds, need none.
  if (!text.match(STRING_OR_NUMBER)?.filter(needsBigInt).length) return value;
  return JSON.parse(text, (_, each: unknown, context?: { source: string }) =>
    typeof each === "number" && needsBigInt(context!.source) ? BigInt(context!.source) : each,
  );
}

function needsBigInt(token: string): boolean {
  if (token.startsWith('"')) return false;
  const number = Number(token);
  if (/^-?\d+$/.test(token)) return !Number.isSafeInteger(number) && String(number) !== token;
  if (!Number.isFinite(number)) throw new RangeError(`${token.slice(0, 40)} is too large for a number`);
  return false;
}
