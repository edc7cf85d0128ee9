import { Buffer } from "node:buffer";
import { types } from "node:util";
import type { ItemAttribute } from "../base/messages.js";

/** A typed value that is carried with an item (SQS: message attribute). */
export interface Attribute {
  /** `String`, `Number` or `Binary`, optionally followed by a dot and a label, as in `Number.float`. */
  readonly type: string;
  /** Bytes for a `Binary`, otherwise text. A number keeps the digits that its producer wrote. */
  readonly value: string | Uint8Array;
}

export function writeAttributes(attributes: object): ItemAttribute[] | undefined {
  if (Symbol.iterator in Object(attributes)) throw new TypeError("attributes must be a plain object");
  const written = Object.entries(attributes).map(([name, given]): ItemAttribute => {
    const { type, value } = typed(name, given);
    return typeof value === "string"
      ? { name, type, text: value }
      : { name, type, bytes: Buffer.from(value).toString("base64") };
  });
  // A forwarded item has an empty object here.
  return written.length > 0 ? written : undefined;
}

function typed(name: string, given: unknown): Attribute {
  if (typeof given === "string") return { type: "String", value: given };
  if (typeof given === "number" || typeof given === "bigint") return { type: "Number", value: String(given) };
  if (types.isUint8Array(given)) return { type: "Binary", value: given };
  const { type, value } = (given ?? {}) as Partial<Attribute>;
  if (typeof type === "string" && (typeof value === "string" || types.isUint8Array(value))) return { type, value };
  throw new TypeError(`the attribute ${name} must be a string, a number, a Uint8Array or { type, value }`);
}

export function readAttributes(attributes: readonly ItemAttribute[]): Record<string, Attribute> {
  return Object.fromEntries(
    attributes.map(({ name, type, text = "", bytes }) => [
      name,
      { type, value: bytes === undefined ? text : Buffer.from(bytes, "base64") },
    ]),
  );
}
