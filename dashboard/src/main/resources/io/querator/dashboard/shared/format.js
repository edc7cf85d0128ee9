// @ts-check
// How numbers and times read: at most two units, digits that do not jump.

const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const SIZES = ['bytes', 'kB', 'MB', 'GB'];

/** @type {[number, string][]} */
const UNITS = [
  [86_400, 'd'],
  [3_600, 'h'],
  [60, 'min'],
  [1, 's'],
];

/**
 * Shows the characters that change the direction of writing as escapes. Use it for every sentence that has a user's text in
 * it: such a character would otherwise reverse the words that follow.
 *
 * @param {string} [text]
 */
export const visible = (text = '') => text.replace(/[\u202a-\u202e\u2066-\u2069]/g, mark => `\\u${mark.charCodeAt(0).toString(16)}`);

/** Whether the node has the setting `dashboard.hide-payloads`. */
export const hidesPayloads = () => document.documentElement.dataset.payloads === 'hidden';

/** @param {string} text */
export const capital = text => text[0].toUpperCase() + text.slice(1);

/** Python prints the exception below its stack trace. */
const PYTHON_TRACE = /Traceback \(most recent call last\):$/;

/** The summary of an error, without its stack trace. @param {string} [error] */
export function firstLine(error = '') {
  const [first, ...others] = error.trim().split(/[\r\n]+/);
  return visible(first.replace(PYTHON_TRACE, heading => others.findLast(line => !line.startsWith(' ')) ?? heading));
}

/** `63,572`, and from a million on `1.28 M`. @param {number} count */
export function number(count) {
  if (count < 1e6) {
    return WHOLE.format(count);
  }
  return count < 1e9 ? `${(count / 1e6).toPrecision(3)} M` : `${(count / 1e9).toPrecision(3)} G`;
}

/** `1 item`, `2 items`. @param {number} count @param {string} noun */
export const count = (count, noun) => `${number(count)} ${noun}${count === 1 ? '' : 's'}`;

/** @param {number} perSecond */
export const rate = perSecond => (perSecond > 0 && perSecond < 9.95 ? perSecond.toFixed(perSecond < 0.05 ? 2 : 1) : number(perSecond));

/** `2 min 48 s`. @param {number} seconds */
export function span(seconds) {
  const whole = Math.round(seconds);
  const first = UNITS.findIndex(([size]) => whole >= size);
  if (seconds < 0.9995) {
    return seconds > 0 ? `${(seconds * 1000).toFixed(seconds < 0.00995 ? 1 : 0)} ms` : '0 s';
  }
  const [size, unit] = UNITS[first];
  const large = `${Math.floor(whole / size)} ${unit}`;
  const next = UNITS[first + 1];
  const rest = next ? Math.floor((whole % size) / next[0]) : 0;
  return next && rest > 0 && whole / size < 10 ? `${large} ${rest} ${next[1]}` : large;
}

/** `1 min` for `1m0s` and `30 d` for `720h0m0s`, as the API writes them. @param {string} text */
export function duration(text) {
  const inDays = text.replace(/^\d+(?=h)/, hours => `${Math.floor(Number(hours) / 24)}d${Number(hours) % 24}`);
  const parts = [...inDays.matchAll(/([\d.]+)(d|h|ms|m|s)/g)].filter(([, size]) => Number(size) > 0);
  return parts.map(([, size, unit]) => `${size} ${unit === 'm' ? 'min' : unit}`).join(' ') || text;
}

/** @type {Record<string, number>} */
const SECONDS = { d: 86_400, h: 3_600, m: 60, s: 1, ms: 1e-3, us: 1e-6, µs: 1e-6, ns: 1e-9 };
const TERM = /(\d*\.?\d+)(d|h|ms|m|s|[uµn]s)/g;

/** Turns a duration that was typed as the pages print it, such as `1 h 30 min`, into the API's `1h30m`. @param {string} text */
export const apiDuration = text => text.toLowerCase().replace(/(?<=[^\d\s])\s+|\s+(?=[^\d\s])/g, '').replace(/(?<=\d)(?:(d)ays?|(h)ours?|(m)in(?:ute)?s?|(s)ec(?:ond)?s?)/g, '$1$2$3$4').trim();

/** The length of a typed duration, or NaN if the text is not a duration. @param {string} text */
export function secondsOf(text) {
  const terms = apiDuration(text).replace(/^0$/, '0s');
  return terms && !terms.replace(TERM, '') ? [...terms.matchAll(TERM)].reduce((sum, [, size, unit]) => sum + Number(size) * SECONDS[unit], 0) : NaN;
}

/** @param {number} length */
export function bytes(length) {
  const power = length < 1000 ? 0 : Math.min(SIZES.length - 1, Math.floor(Math.log10(length) / 3));
  return power === 0 ? `${length} ${length === 1 ? 'byte' : 'bytes'}` : `${(length / 1000 ** power).toPrecision(3)} ${SIZES[power]}`;
}

/** Times are shown as of UTC, or as of this computer: everywhere the same. */
export const zone = {
  local: () => localStorage.getItem('querator.zone') === 'local',
  turn: () => localStorage.setItem('querator.zone', zone.local() ? 'utc' : 'local'),
};

/** Null where the API has no time, which is its year 1. @param {string | undefined} text */
export function moment(text) {
  const date = text ? new Date(text) : null;
  return date && date.getUTCFullYear() > 1 ? date : null;
}

/** `03:12`. @param {Date} date @param {'short' | 'medium'} [timeStyle] medium: with the seconds */
export const hour = (date, timeStyle = 'short') => new Intl.DateTimeFormat('en-GB', { timeZone: zone.local() ? undefined : 'UTC', timeStyle }).format(date);

/** `03:12:40`, with the day if that is another one. @param {Date} date */
export function clock(date) {
  const day = new Intl.DateTimeFormat('en-GB', { timeZone: zone.local() ? undefined : 'UTC', day: 'numeric', month: 'short', year: 'numeric' });
  const time = hour(date, 'medium');
  return day.format(date) === day.format(new Date()) ? time : `${day.format(date)}, ${time}`;
}

/** `4 min ago`, or `in 4 min`. @param {Date} date */
export function relative(date) {
  const seconds = (date.getTime() - Date.now()) / 1000;
  return seconds > 0.5 ? `in ${span(Math.round(seconds))}` : `${span(Math.max(0, Math.round(-seconds)))} ago`;
}
