// @ts-check
// What happened to an item, as far as it is known, and what comes next.
import { html, nothing } from '../lit-html.js';
import { clock, count, moment, relative, visible } from './format.js';
import { recordsOf } from '../data/step-records.js';
import { link } from '../frame/router.js';
import { stateStyle, stateTitle } from './states.js';
import { failedStep, foldedError, response, statusAndCode, stepErrors } from './step-errors.js';

/** @typedef {import('../types.js').StorageItem} StorageItem */
/** @typedef {import('../data/job.js').Job} Job */
/** @typedef {import('./widgets.js').Content} Content */
/** @typedef {{at: number, state: string, what: Content, error?: string, failure?: import('./step-errors.js').Failure}} Event `at` is 0 if the event does not apply */

const LETTERS = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';
const EPOCH = 1_400_000_000n;

/** @type {Record<string, string>} */
const DEATHS = { attempts: 'it failed too often', expired: 'it expired', rejected: 'its handler rejected it', no_queue: 'its queue was deleted', removed: 'it was deleted', cancelled: 'it was cancelled' };

/** @param {string} [reason] */
export const deathText = (reason = '') => DEATHS[reason] ?? reason;

/** When an item took its place, which the first 32 of the 160 bits of an id tell. @param {string} [id] */
function placedAt(id = '') {
  if (!/^[0-9A-Za-z]{27}$/.test(id)) {
    return 0;
  }
  const bits = Array.from(id).reduce((sum, letter) => sum * 62n + BigInt(LETTERS.indexOf(letter)), 0n);
  return Number((bits >> 128n) + EPOCH) * 1000;
}

/** Milliseconds since 1970, or 0. The fraction matters, because a death is one microsecond later than its failed attempt. @param {string} [text] */
export const millis = (text = '') => Number(moment(text)) + Number(`0.${/\.\d{3}(\d+)/.exec(text)?.[1] ?? 0}`);

/** A redrive resets `created_at`. The origin keeps the time, but only to the second. @param {StorageItem} item */
export function producedAt(item) {
  const placed = placedAt(item.origin || item.id);
  const created = millis(item.produced_at ?? item.created_at);
  return !placed || (Math.abs(created - placed) < 1000 && (item.events ?? []).every(event => millis(event.at) > created)) ? created : placed;
}

/** The node records a cancellation as a death, but the page shows it as the job's end. @param {StorageItem} item */
export const pastEvents = ({ events = [] }) => events.filter(event => event.reason !== 'cancelled');

/** @param {Job} job @returns {Event[]} */
function upcoming({ item, state, info }) {
  if (item.continues_at || state === 'waiting_for_parts') {
    const what = state === 'sleeping' ? 'Continues' : item.until ? 'Continues even without a signal' : 'Continues even if parts are missing';
    return [{ at: millis(item.continues_at ?? item.retry_at ?? item.enqueue_at), state: '', what }];
  }
  if (state === 'cancelling') {
    return [{ at: millis(item.lease_deadline), state: '', what: 'Ends as cancelled, unless its lease is extended' }];
  }
  const expires = !(info.strict_order && item.group && !item.dead_from);
  return [
    { at: millis(expires ? item.expire_deadline : undefined), state: '', what: `Expires, unless it is ${state === 'dead_letter' ? 'redriven' : 'completed'} first` },
    { at: millis(item.lease_deadline), state: '', what: 'Its lease expires unless it is extended, and another consumer gets it' },
    { at: millis(item.retry_at ?? item.enqueue_at), state: '', what: item.retry_at ? 'Next attempt' : 'Due' },
  ];
}

/** @param {import('../types.js').ItemEvent} event @returns {Event} */
function recorded({ kind = '', at, parts = 0, step, reason }) {
  /** @type {Record<string, [string, Content]>} */
  const kinds = {
    split: ['scheduled', html`<b>Split</b> into ${count(parts, 'part')}`],
    died: ['dead', html`<b>Died</b>: ${deathText(reason)}`],
    redriven: ['waiting', html`<b>Redriven</b> to start from the beginning`],
    resumed: ['waiting', html`<b>Resumed</b> by a redrive${step ? ` at step ${step}` : ''}`],
  };
  const [state, what] = kinds[kind] ?? ['waiting', kind];
  return { at: millis(at), state, what };
}

/** Whether the item's error is that of its last failed attempt, which has only the start of a long error. @param {StorageItem} item */
function endsWithItsError({ error = '', failures }) {
  const start = failures?.at(-1)?.error;
  return Boolean(start && error.startsWith(start));
}

/** Consecutive attempts that have failed in the same way are one event. @param {Job} job @returns {Event[]} */
function failedAttempts(job) {
  const { item } = job;
  const { failures = [] } = item;
  const errors = stepErrors(recordsOf(job));
  /** @type {{first: number, last: number, at?: string, error?: string, step: ReturnType<typeof failedStep>}[]} */
  const runs = [];
  failures.forEach(({ attempt = 0, at, error }, i) => {
    const step = failedStep(errors, failures, i);
    const run = runs.at(-1);
    if (run?.last === attempt - 1 && run.error === error && run.step?.name === step?.name) {
      Object.assign(run, { last: attempt, at, step });
    } else {
      runs.push({ first: attempt, last: attempt, at, error, step });
    }
  });
  return runs.map(({ first, last, at, error, step }, i) => ({
    at: millis(at),
    state: 'dead',
    what: html`<b>${first === last ? `Attempt ${last}` : `Attempts ${first} to ${last}`} failed</b>${step ? html` in the step <b><bdi>${visible(step.name)}</bdi></b>` : nothing}${statusAndCode(step?.failure)}`,
    error: i === runs.length - 1 && endsWithItsError(item) ? item.error : error,
    failure: step?.failure,
  }));
}

/** The item's end, its death or its last failure, unless it is simply on its way. @param {Job} job @returns {Event[]} */
function latest({ item, state }) {
  const error = endsWithItsError(item) ? '' : item.error;
  if (state === 'completed' || state === 'cancelled') {
    return [{ at: millis(item.ended_at), state: 'waiting', what: html`<b>${stateTitle(state)}</b>${state === 'cancelled' && item.error !== state ? html`: <bdi>${visible(item.error)}</bdi>` : nothing}` }];
  }
  if (item.ended_at) {
    return [{ ...recorded({ kind: 'died', at: item.ended_at, reason: item.dead_reason }), error }];
  }
  if (item.dead_from) {
    const after = item.dead_attempts ? ` after ${count(item.dead_attempts, 'attempt')}` : '';
    const what = html`<b>Dead-lettered</b> in <a href=${link(['queue', item.dead_from])}><bdi>${item.dead_from}</bdi></a>${after}: ${deathText(item.dead_reason)}`;
    return [{ at: millis(item.dead_at), state: 'dead', what, error }];
  }
  const failed = (item.attempts ?? 0) - (item.is_leased ? 1 : 0);
  if (item.failures || item.origin === item.id || (failed <= 0 && !error)) {
    return [];
  }
  const what = html`<b>Failed</b>${failed > 1 ? ` ${failed} times so far` : ''}${error ? '' : '. No error was reported, because its lease expired.'}`;
  return [{ at: placedAt(item.id), state: 'dead', what, error }];
}

/** Only times from one clock are compared, so that a wrong clock cannot change the order. @param {Job} job @returns {Event[]} the latest first */
function events(job) {
  const { item, state } = job;
  const stored = pastEvents(item);
  const sorted = (/** @type {Event[]} */ some) => some.sort((a, b) => b.at - a.at);
  const repeatsDeath = stored.at(-1)?.kind === 'died' && (item.ended_at ? state === 'dead' : item.dead_from);
  return [
    ...(item.ended_at ? [] : [...sorted(upcoming(job)), { at: Date.now(), state: stateStyle(state), what: html`<b>${stateTitle(state)}</b>` }]),
    ...latest(job),
    ...sorted([...(repeatsDeath ? stored.slice(0, -1) : stored).map(recorded), ...failedAttempts(job)]),
    { at: producedAt(item), state: 'waiting', what: html`<b>Produced</b>${item.reference ? html` for <bdi>${item.reference}</bdi>` : nothing}` },
  ].filter(({ at }) => at);
}

/** @param {Event} event @param {boolean} hides */
function entry({ at, state, what, error, failure }, hides) {
  const date = new Date(at);
  return html`<li class=${state}>
    <time datetime=${date.toISOString()} title=${clock(date)}>${Math.abs(at - Date.now()) < 500 ? 'now' : relative(date)}</time>
    <div>${what}${error ? foldedError(error) : nothing}${response(failure, hides)}</div></li>`;
}

/** @param {Job} job @param {boolean} hides */
export const timeline = (job, hides) => html`<section class="part" aria-labelledby="line">
  <header><h2 id="line">What happened</h2>${job.item.releases ? html`<span class="soft">released ${count(job.item.releases, 'time')}, which does not count</span>` : nothing}</header>
  <ol class="line">${events(job).map(event => entry(event, hides))}</ol>
</section>`;
