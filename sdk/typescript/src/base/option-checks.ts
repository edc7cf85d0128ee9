// JavaScript has no compiler to catch a misspelt option, so options are checked when they are passed.

/** The names of all options of `T`. The compiler checks that none is missing. */
export type OptionNames<T> = Readonly<Record<keyof T, true>>;

/** What other queue libraries call our options. */
const SYNONYMS = new Map([
  ["jobid", "idempotencykey"],
  ["tz", "timezone"],
  ["pattern", "cron"],
  ["data", "payload"],
  ["deadletterqueue", "deadqueue"],
  ["visibilitytimeout", "leasetimeoutms"],
]);

/** Throws a `TypeError` if `options` has a name that is not in `known`. `what` names the options in the message. */
export function checkOptions(what: string, options: object, known: Readonly<Record<string, true>>): void {
  if (typeof options !== "object" || options === null || Symbol.iterator in options) {
    throw new TypeError(`${what} must be an object, not ${Object.prototype.toString.call(options)}`);
  }
  for (const name of Object.keys(options)) {
    if (Object.hasOwn(known, name) || (options as Record<string, unknown>)[name] === undefined) continue;
    // Its most similar name would be `strictOrder`, which means something else.
    if (name === "strict")
      throw new TypeError(`unknown option 'strict' in ${what}; remove it, because its checks always apply`);
    const names = Object.keys(known);
    const similar = similarName(name, names);
    const advice = similar ? `did you mean '${similar}'?` : `the options are ${names.join(", ")}`;
    throw new TypeError(`unknown option '${name}' in ${what}; ${advice}`);
  }
}

function similarName(given: string, names: string[]): string | undefined {
  const letters = given.toLowerCase().replace(/[-_]/g, "");
  const wanted = SYNONYMS.get(letters) ?? letters;
  return (
    names.find((name) => [wanted, `${wanted}ms`].includes(name.toLowerCase())) ??
    names.find((name) => wanted.length > 3 && name.toLowerCase().includes(wanted))
  );
}

/**
 * JSON would turn NaN into null, which a node reads as "not given". For a limit of `Infinity`, that is what is meant. An
 * integer in a string is left to the node, which accepts it.
 */
export function finite(name: string, value: number | undefined): number | undefined {
  if (value === Infinity && (name === "maxLeased" || name === "rate")) return undefined;
  if (typeof value === "number" && !Number.isFinite(value))
    throw new RangeError(`${name} must be a number, not ${value}`);
  return value;
}
