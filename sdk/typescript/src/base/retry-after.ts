// Reads the header Retry-After. Besides the forms of RFC 9110 section 10.2.3, servers send fractions, Unix times and
// ISO 8601 dates, and a proxy may add the header a second time.
import { checkedMs, YEAR_MS } from "./durations.js";
import { checkOptions } from "./option-checks.js";
import type { Duration } from "./temporal.js";

const NUMBER = /^(\d+(?:\.\d+)?) ?(?:s|seconds?)?$/;
/** Separates repeated values. The comma in a date follows the name of a day instead. */
const SEPARATOR = /(?<=\d|GMT|Z), */;
/** Numbers from these on are times since 1970, because no server asks for a delay of 30 years. */
const UNIX_SECONDS_MIN = 1e9;
const UNIX_MILLISECONDS_MIN = 1e12;

/** `Date.parse` reads almost any text, and may take it as local time. It gets only these forms, with a time zone. */
const ZONED_DATES = [
  /^(?:[a-z]{3}, )?\d\d? [a-z]{3} \d{4} \d\d:\d\d(?::\d\d)? (?:GMT|UTC|[+-]\d{4})$/i,
  /^\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)$/i,
];
const RFC_850_DATE = /^[A-Z][a-z]+day, (\d\d)-(\w{3})-(\d\d) /;
const ASCTIME_DATE = /^[A-Z][a-z]{2} (\w{3}) {1,2}(\d\d?) (\S+) (\d{4})$/;

/**
 * Returns the delay that the header `Retry-After` asks for, from one second to a year. It reads seconds, Unix times and
 * dates. An absent or unreadable value gives `defaultMs`, which is one minute by default. `date` is the response's header
 * `Date`. With it, a point in time is measured by the server's own clock.
 */
export function retryAfterMs(
  value: string | null | undefined,
  options: { defaultMs?: Duration; date?: string | null } = {},
): number {
  checkOptions("the options of retryAfterMs", options, { defaultMs: true, date: true });
  const defaultMs = checkedMs("defaultMs", options.defaultMs ?? 60_000);
  const now = unixSecondsOf(String(options.date).trim()) ?? Math.floor(Date.now() / 1000);
  const delays = String(value)
    .trim()
    .split(SEPARATOR)
    .flatMap((text) => delaySecondsOf(text, now) ?? []);
  return delays.length === 0 ? defaultMs : Math.min(Math.max(1, ...delays) * 1000, YEAR_MS);
}

function delaySecondsOf(text: string, now: number): number | undefined {
  const number = NUMBER.exec(text);
  if (!number) {
    const time = unixSecondsOf(text);
    return time === undefined ? undefined : time - now;
  }
  const given = Number(number[1]);
  const seconds = Math.ceil(given < UNIX_MILLISECONDS_MIN ? given : given / 1000);
  return given < UNIX_SECONDS_MIN ? seconds : seconds - now;
}

function unixSecondsOf(date: string): number | undefined {
  const text = date.replace(RFC_850_DATE, "$1 $2 20$3 ").replace(ASCTIME_DATE, "$2 $1 $4 $3 GMT");
  const ms = ZONED_DATES.some((form) => form.test(text)) ? Date.parse(text) : NaN;
  return Number.isNaN(ms) ? undefined : Math.floor(ms / 1000);
}
