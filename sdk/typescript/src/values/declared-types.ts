import { isPlainObject, pathText } from "../base/objects.js";
import { coercedNull, firstUnrestored, problemText, type Change } from "./loss-check.js";
import { andThen, validate, type StandardSchema } from "./type-check.js";
import { hasEffect, missingFields, unreadFields } from "./unknown-fields.js";

export const VALUE_OPTIONS = { schema: true, retired: true } as const;
export const NAMES_MAX = 10;
/** Each probe validates the whole value again. */
const PROBES_MAX = 20;
const KNOWN_MAX = 100;

/** The declared form of a stored value. */
export interface ValueOptions<V = unknown> {
  /**
   * Gets the value's JSON form, and can restore what is not plain data, such as a `Date`. A new value that does not fit
   * rejects the job. If a value of an earlier attempt does not fit, or has an unknown field, the job is given back.
   */
  schema?: StandardSchema<unknown, V>;
  /** The fields that the code no longer has, and that are ignored. `lines.discount` names a field of an object, or of each row. */
  retired?: readonly string[];
}

/** What a schema makes of a value, and the fields that it has dropped without knowing them. */
export interface Reading<T> {
  value: T;
  unknown: string[];
}

/** The declared form of a value: its schema and its retired fields. A method is asynchronous only if the schema is. */
export class Shape<T = unknown> {
  readonly schema: StandardSchema<unknown, T> | undefined;
  readonly #retired: string[][];
  /** The fields that the schema was found to rename or combine. */
  #known?: Set<string>;

  constructor(
    { schema, retired = [] }: ValueOptions<T> = {},
    private readonly what = "the value",
  ) {
    if (schema !== undefined && typeof schema?.["~standard"]?.validate !== "function") {
      throw new TypeError("schema must be a Standard Schema validator, such as z.object({ id: z.number() })");
    }
    if (!Array.isArray(retired) || !retired.every((name) => typeof name === "string" && name !== "")) {
      throw new TypeError('retired must be an array of field names, such as ["coupon", "lines.discount"]');
    }
    this.schema = schema;
    this.#retired = retired.map((name: string) => name.replace(/^(\[])+\.|\[]/g, "").split("."));
  }

  withoutRetired(json: unknown): unknown {
    return this.#retired.reduce(without, json);
  }

  /** Throws if the value does not fit. */
  readonly validate = (json: unknown): T | Promise<T> => validate(this.schema, json, this.what);

  read(json: unknown): Reading<T> | Promise<Reading<T>> {
    const input = this.withoutRetired(json);
    return andThen(this.validate(input), (value) => {
      const path = coercedNull(input, value);
      if (path) throw new TypeError(problemText(pathText(path), "the schema coerces its null", "make it nullable"));
      return andThen(this.unknownFields(input, value), (unknown) => ({ value, unknown }));
    });
  }

  /** Describes what a reader of `json` would not get as it was sent. Throws if the value does not fit. */
  problemOf(json: unknown, changes: Change[]): string | undefined | Promise<string | undefined> {
    return andThen(this.read(json), ({ value, unknown: [dropped] }) => {
      if (dropped) return problemText(dropped, "the schema drops it", "remove it, or add it to the schema");
      return firstUnrestored(
        changes.filter((change) => !this.#isRetired(change)),
        value,
      );
    });
  }

  unknownFields(input: unknown, output: T): string[] | Promise<string[]> {
    const missing = missingFields(input, output);
    if (missing.length === 0) return missing;
    const known = (this.#known ??= new Set());
    const probe = (unknown: string[], name: string) =>
      andThen(hasEffect(name, input, output, this.validate), (isKnown) => {
        if (isKnown && known.size < KNOWN_MAX) known.add(name);
        return isKnown ? unknown : [...unknown, name];
      });
    return andThen(unreadFields(input, output, this.validate), (unread) => {
      const settled = new Set([...unread, ...known]);
      let unknown: string[] | Promise<string[]> = unread;
      // The fields inside an object are listed before that object, which matters more.
      for (const name of missing.filter((each) => !settled.has(each)).slice(-PROBES_MAX)) {
        unknown = andThen(unknown, (names: string[]) => probe(names, name));
      }
      return unknown;
    });
  }

  #isRetired({ path }: Change): boolean {
    const keys = path.filter((key) => typeof key === "string");
    return this.#retired.some((field) => field.every((key, index) => key === keys[index]));
  }
}

export function unknownText(names: string[]): string {
  return `${names.slice(0, NAMES_MAX).join(", ")} ${names.length === 1 ? "is" : "are"} unknown`;
}

function without(json: unknown, field: string[]): unknown {
  if (Array.isArray(json)) return json.map((each) => without(each, field));
  const [key = "", ...inner] = field;
  if (!isPlainObject(json) || !Object.hasOwn(json, key)) return json;
  const { [key]: value, ...others } = json;
  return inner.length > 0 ? { ...json, [key]: without(value, inner) } : others;
}
