// The `Temporal` values that options accept. The types are structural, so programs need no declarations of `Temporal`.

export interface TemporalDuration {
  readonly [Symbol.toStringTag]: "Temporal.Duration";
  readonly years: number;
  readonly months: number;
  readonly weeks: number;
  total(unit: "milliseconds"): number;
}

export interface TemporalTime {
  readonly [Symbol.toStringTag]: "Temporal.Instant" | "Temporal.ZonedDateTime";
  readonly epochMilliseconds: number;
}

/** Milliseconds, or a `Temporal.Duration` without weeks, months or years. A day has 24 hours. */
export type Duration = number | TemporalDuration;

/** A `Date`, a `Temporal.Instant` or a `Temporal.ZonedDateTime`. */
export type Time = Date | TemporalTime;

/** Options as the SDK returns them: each `Duration` is a number, and each `Time` is a `Date`. */
export type WithoutTemporal<T> = {
  [K in keyof T]: K extends TimeOption ? Exclude<T[K], TemporalDuration | TemporalTime> : T[K];
};

type TimeOption = `${string}Ms` | "at" | "unique" | "since" | "until";
const TIME_OPTION = /Ms$|^(at|unique|since|until)$/;

/** Converts a `Temporal` duration to milliseconds and a time to a `Date`. The caller checks any other value. */
export function fromTemporal<V>(name: string, value: V): Exclude<V, TemporalDuration | TemporalTime>;
export function fromTemporal(name: string, value: unknown): unknown {
  if (typeof value !== "object") return value;
  const type = (value as { [Symbol.toStringTag]?: string } | null)?.[Symbol.toStringTag];
  if (type === "Temporal.Duration") return millisecondsOf(name, value as TemporalDuration);
  const isTime = type === "Temporal.Instant" || type === "Temporal.ZonedDateTime";
  return isTime ? new Date((value as TemporalTime).epochMilliseconds) : value;
}

function millisecondsOf(name: string, duration: TemporalDuration): number {
  if (duration.years || duration.months || duration.weeks) {
    throw new RangeError(`${name} cannot have weeks, months or years, which depend on a calendar; use days`);
  }
  return duration.total("milliseconds");
}

/** Converts the times and durations in options that the SDK keeps. It copies the object only if it has to. */
export function withoutTemporal<T extends object>(options: T): WithoutTemporal<T> {
  let converted = options;
  for (const name in options) {
    if (!TIME_OPTION.test(name)) continue;
    const value = options[name];
    const plain = fromTemporal(name, value);
    if (!Object.is(plain, value)) converted = { ...converted, [name]: plain };
  }
  return converted as WithoutTemporal<T>;
}
