// @ts-check
// Finds the step behind a job's error, and shows an error with its status, code, response and stack trace.
import { html, nothing } from '../lit-html.js';
import { firstLine, visible } from './format.js';
import { parsed } from '../data/step-records.js';

/** @typedef {import('../data/step-records.js').JobRecord} JobRecord */
/** @typedef {{status?: unknown, code?: unknown, body?: unknown}} Failure any worker can write these fields, so they may have any type */
/** @typedef {{name: string, at: number, line: string, isStored: boolean, failure?: Failure}} StepError `isStored` is true for a rejection, which every later attempt repeats */

/** The node keeps only the start of an earlier attempt's error, so no more than this is compared. */
const COMPARED = 200;

/** @param {unknown} error */
const lineOf = error => (typeof error === 'string' ? firstLine(error).slice(0, COMPARED) : '');

/** @param {JobRecord[]} records @returns {StepError[]} the oldest first */
export const stepErrors = records =>
  records
    .filter(({ type, rejected }) => type === 'attempts' || (type === 'step' && rejected))
    .map(({ name, at = '', value, rejected = false, failure }) => ({ name, at: Date.parse(at), line: lineOf(rejected ? value : parsed(value)?.error), isStored: rejected, failure }))
    .sort((a, b) => a.at - b.at);

/**
 * Returns the step whose error has ended one of the job's attempts. A step keeps only its last error, so earlier attempts are
 * recognized by the same text. Their status and response may have been different, and are left out.
 *
 * @param {StepError[]} errors
 * @param {import('../types.js').QueueAttempt[]} attempts
 * @param {number} index
 * @returns {{name: string, failure?: Failure} | undefined}
 */
export function failedStep(errors, attempts, index) {
  const line = lineOf(attempts[index]?.error);
  const [start, end] = [index - 1, index].map(i => Date.parse(attempts[i]?.at ?? '') || 0);
  const same = errors.filter(one => line && one.line === line);
  const later = same.find(one => one.at > end);
  // A rerun deletes the step's rejection, but the SDKs name the step in the text with which they reject it.
  const named = later ?? errors.find(one => line.startsWith(`the step '${one.name}' failed after `));
  return same.findLast(one => one.at <= end && (one.at >= start || one.isStored)) ?? (named && { name: named.name });
}

/** @param {Failure} [failure] */
export function statusAndCode(failure) {
  const facts = [Number.isInteger(failure?.status) && `status ${failure?.status}`, typeof failure?.code === 'string' && `code ${failure.code}`].filter(Boolean);
  return facts.length > 0 ? html` · <bdi>${visible(facts.join(' · '))}</bdi>` : nothing;
}

/** @param {Failure | undefined} failure @param {boolean} hides */
export function response(failure, hides) {
  if (typeof failure?.body !== 'string') {
    return nothing;
  }
  return hides ? html`<p class="soft">The response is hidden.</p>` : html`<details class="trace"><summary>Response</summary><pre class="load">${visible(failure.body)}</pre></details>`;
}

/** Shows the first line, and folds the others. @param {string} error */
export const foldedError = error =>
  html`<pre class="error">${firstLine(error)}</pre>${/[\r\n]/.test(error.trim()) ? html`<details class="trace"><summary>Stack trace</summary><pre class="error">${visible(error)}</pre></details>` : nothing}`;
