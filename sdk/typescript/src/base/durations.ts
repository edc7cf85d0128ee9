// Durations of the API, such as `1m30s`, and waiting.
import { fromTemporal, type Duration } from "./temporal.js";

/** Node fires longer timers at once. */
export const TIMER_MS_MAX = 2 ** 31 - 1;
export const YEAR_MS = 365 * 24 * 3_600_000;
const UNITS: Record<string, number> = { ns: 1e-6, us: 1e-3, µs: 1e-3, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Returns milliseconds. */
export function checkedMs(name: string, duration: Duration, min = 0, max = YEAR_MS): number {
  const ms = fromTemporal(name, duration);
  if (!Number.isFinite(ms) || ms < min || ms > max) {
    throw new RangeError(
      `${name} must be a number of milliseconds from ${min} to ${max}, or such a Temporal.Duration, not ${ms}`,
    );
  }
  return ms;
}

export function durationText(name: string, duration: Duration, max?: number): string {
  return `${Math.round(checkedMs(name, duration, 0, max))}ms`;
}

export function optionalDuration(name: string, duration: Duration | undefined, max?: number): string | undefined {
  return duration === undefined ? undefined : durationText(name, duration, max);
}

/** Returns milliseconds; 0 for a negative duration. */
export function parseDuration(text: string): number {
  const parts = text.startsWith("-") ? [] : [...text.matchAll(/([\d.]+)(ns|us|µs|ms|s|m|h)/g)];
  return parts.reduce((sum, [, number, unit = ""]) => sum + Number(number) * (UNITS[unit] ?? 0), 0);
}

/** Takes a time by `performance.now()`, which is the same clock in all threads of a process. */
export function hasPassed(time: number): boolean {
  return performance.now() >= time;
}

/** Waits for a promise, but no longer than `ms`. */
export async function atMost(ms: number, promise: Promise<unknown>): Promise<void> {
  const over = Promise.withResolvers<void>();
  const timer = setTimeout(over.resolve, Math.max(ms, 0));
  await Promise.race([promise, over.promise]).finally(() => clearTimeout(timer));
}
