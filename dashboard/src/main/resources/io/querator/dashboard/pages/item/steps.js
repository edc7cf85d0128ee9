// @ts-check
// A workflow's steps on a time axis: its checkpoints, signals, splits, deaths and redrives.
import { html, nothing, svg } from '../../lit-html.js';
import { bytes, clock, count, firstLine, moment, number, span, visible } from '../../shared/format.js';
import { time } from '../../shared/widgets.js';
import { parsed, recordsOf } from '../../data/step-records.js';
import { stateStyle, stateTitle } from '../../shared/states.js';
import { failedStep, response, statusAndCode, stepErrors } from '../../shared/step-errors.js';
import { deathText, millis, pastEvents, producedAt } from '../../shared/timeline.js';

/** @typedef {import('../../data/job.js').Job} Job */
/** @typedef {import('../../shared/widgets.js').Content} Content */
/** @typedef {import('../../data/step-records.js').JobRecord} JobRecord */

/**
 * @typedef {object} Step times are milliseconds since 1970
 * @property {Content} name
 * @property {string} style
 * @property {Content} outcome
 * @property {number} to
 * @property {number} [from] defaults to the end of the previous step
 * @property {boolean} [isOpen]
 */

const VALUE_SHOWN = 80;

/** Whole seconds would be too coarse for short steps. @param {number} length in milliseconds */
const took = length => (length >= 1000 && length < 20_000 ? `${(length / 1000).toFixed(1)} s` : span(length / 1000));

/** @param {string} value */
const valueView = value =>
  value.length <= VALUE_SHOWN && !value.includes('\n')
    ? html`<bdi class="mono">${visible(value)}</bdi>`
    : html`<details><summary class="mono"><bdi>${firstLine(value.slice(0, VALUE_SHOWN / 2).toWellFormed())}</bdi>…</summary><pre class="load">${visible(value)}</pre></details>`;

/** Any worker can write these records, so their fields may have any type. @param {unknown} field */
const isText = field => typeof field === 'string';

/** @param {string} style @param {string} label @param {Content} [detail] */
const tagged = (style, label, detail) => html`<span class="tag ${style}">${label}</span> ${detail}`;

/** @param {JobRecord} record @param {boolean} hides @returns {[label: string, style: string, outcome: Content]} */
function describe({ type, value = '', omitted_bytes, rejected, timed_out, round = 0, finished, failure }, hides) {
  const shown = (text = value) => (hides ? 'hidden' : omitted_bytes ? html`${bytes(omitted_bytes)} <span class="soft">(see querator checkpoints)</span>` : valueView(text));
  const error = type === 'failed' || type === 'attempts' ? parsed(value) : undefined;
  const withFailure = (text = value) => (failure ? html`${statusAndCode(failure)}<div>${shown(text)}</div>${response(failure, hides)}` : shown(text));
  if (rejected) {
    return [type === 'loop' ? 'Loop' : '', 'dead', tagged('dead', 'rejected', withFailure())];
  }
  switch (type) {
    case 'signal':
      return ['Signal', 'scheduled thin', timed_out ? tagged('warn', 'timed out') : shown()];
    case 'loop':
      return ['Loop', 'waiting', tagged('', finished ? `ended after ${count(round - 1, 'round')}` : `in round ${number(round)}`, html`· ${finished ? 'result' : 'state'}: ${shown()}`)];
    case 'pause':
      return ['Pause', 'scheduled thin', hides ? 'Began' : `Began, until ${clock(new Date(parsed(value)))}`];
    case 'woken':
      return ['Pause', 'scheduled thin', value === 'true' ? 'Ended by its signal' : 'Ended without a signal'];
    case 'failed':
      return ['', 'dead', tagged('warn', 'caught error', shown([error?.type, error?.message].filter(isText).join(': ') || value))];
    case 'attempts':
      return ['', 'dead', tagged('warn', Number.isInteger(error?.count) && error.count > 0 ? count(error.count, 'failed attempt') : 'failed', withFailure(isText(error?.error) ? error.error : value))];
    default:
      return ['', 'waiting', shown()];
  }
}

/** A rerun rewrites a step's error while the job is dead, which must not look like another failure. @param {Job} job @param {JobRecord} record */
function timeOf({ item }, { type, at }) {
  const previous = item.events?.findLast(event => millis(event.at) < millis(at));
  return millis(type === 'attempts' && previous?.kind === 'died' ? previous.at : at);
}

/** @param {Job} job @param {JobRecord} record @param {boolean} hides @returns {Step} */
function ofRecord(job, record, hides) {
  const [label, style, outcome] = describe(record, hides);
  const name = html`<span class="soft">${record.loop ? '↳ ' : ''}${label}</span> <b><bdi>${visible(record.name)}</bdi></b>`;
  return { name, style, outcome, to: timeOf(job, record) };
}

/** Names the step at which a job has died. @param {Job} job @param {import('../../types.js').ItemEvent} death */
function placeOfDeath(job, { at, step = 0, reason }) {
  const { failures = [], parts } = job.item;
  const last = failures.findLastIndex(failure => millis(failure.at) <= millis(at));
  const failed = reason === 'attempts' || reason === 'rejected' ? failedStep(stepErrors(recordsOf(job)), failures, last) : undefined;
  if (failed) {
    return html`<b><bdi>${visible(failed.name)}</bdi></b>`;
  }
  return parts || step > 0 ? `Step ${step}` : 'Handler';
}

/** @param {Job} job @param {import('../../types.js').ItemEvent} event @returns {Step} */
function ofEvent(job, event) {
  const { kind, at, step = 0, parts = 0, reason } = event;
  const to = millis(at);
  if (kind === 'split') {
    return { name: `Step ${step - 1}`, style: 'waiting', outcome: `Split into ${count(parts, 'part')}`, to };
  }
  return kind === 'died'
    ? { name: placeOfDeath(job, event), style: 'dead', outcome: `Died: ${deathText(reason)}`, to }
    : { name: 'Dead-lettered', style: 'dead thin', outcome: kind === 'resumed' ? 'Resumed' : 'Restarted', to };
}

/** @param {Job} job */
const splitAt = ({ item }) => millis(item.events?.findLast(event => event.kind === 'split')?.at) || undefined;

/** The wait for the parts of the last split, once it is over. The ends of earlier parts are not stored. @param {Job} job @returns {Step[]} */
function ofJoin(job) {
  const { total = 0, completed = 0, failed = 0 } = job.item.parts ?? {};
  const ends = (job.parts?.groups ?? []).flatMap(group => millis(group.last_ended_at) || []);
  if (ends.length === 0 || completed + failed < total || job.state === 'waiting_for_parts') {
    return [];
  }
  const from = splitAt(job);
  return [{ name: count(total, 'part'), style: 'scheduled thin', outcome: `${number(completed)} completed${failed ? `, ${number(failed)} failed` : ''}`, from, to: Math.max(from ?? 0, ...ends) }];
}

/** What the job is doing now, or how it has ended. @param {Job} job @param {number} earliest @param {boolean} hides @returns {Step[]} */
function current(job, earliest, hides) {
  const { item, state } = job;
  if (state.startsWith('dead') && item.events?.at(-1)?.kind === 'died') {
    return [];
  }
  const to = Math.max(earliest, millis(item.ended_at) || Date.now());
  const name = stateTitle(state);
  if (item.ended_at) {
    return [{ name, style: state === 'cancelled' ? 'waiting thin' : stateStyle(state), outcome: hides ? '' : valueView(item.result ?? ''), to }];
  }
  const outcome = item.continues_at
    ? html`${item.until ? html`<b><bdi>${visible(item.until.join(' or '))}</bdi></b> · ` : nothing}${state === 'sleeping' ? 'Continues' : 'Times out'} ${time(moment(item.continues_at))}`
    : valueView(hides ? '' : (item.progress ?? ''));
  return [{ name, style: `${stateStyle(state)}${item.is_leased ? '' : ' thin'}`, outcome, from: state === 'waiting_for_parts' ? splitAt(job) : undefined, to, isOpen: true }];
}

/** @param {Job} job @param {boolean} hides */
function stepsOf(job, hides) {
  const past = [...recordsOf(job).map(one => ofRecord(job, one, hides)), ...pastEvents(job.item).map(event => ofEvent(job, event)), ...ofJoin(job)].sort((a, b) => a.to - b.to);
  const all = [...past, ...current(job, past.at(-1)?.to ?? 0, hides)];
  const start = Math.min(producedAt(job.item), all[0].to);
  return all.map((step, i) => ({ ...step, from: step.from ?? all[i - 1]?.to ?? start }));
}

/** @param {Step & {from: number}} step @param {(at: number) => string} x @param {number[]} failures */
const row = ({ name, style, outcome, from, to, isOpen }, x, failures) => html`<tr>
  <td class="half">${name}</td>
  <td class="n">${isOpen ? html`<span class="soft">not yet</span>` : html`<time datetime=${new Date(to).toISOString()}>${clock(new Date(to))}</time>`}</td>
  <td class="n">${took(to - from)}</td>
  <td class="row track"><svg aria-hidden="true" class=${style}>
    <line x1=${x(from)} x2=${x(to)} y1="10" y2="10"></line>
    ${isOpen ? svg`<circle cx=${x(to)} cy="10" r="4"></circle>` : svg`<line class="end" x1=${x(to)} x2=${x(to)} y1="4" y2="16"></line>`}
    ${failures.filter(at => at > from && at <= to).map(at => svg`<line class="end dead" x1=${x(at)} x2=${x(at)} y1="0" y2="20"></line>`)}
  </svg></td>
  <td class="row">${outcome}</td>
</tr>`;

/**
 * @param {Job} job
 * @param {{hides: boolean, shown: number, showEarlier: () => void, loadMore: () => void}} view `shown` is the number of rows
 */
export function steps(job, { hides, shown, showEarlier, loadMore }) {
  const { item } = job;
  if (!item.parts && !item.has_checkpoints && !item.continues_at) {
    return nothing;
  }
  const all = stepsOf(job, hides);
  const rows = all.slice(-shown);
  const start = Math.min(...rows.map(step => step.from));
  const length = Math.max(1, ...rows.map(step => step.to - start));
  const x = (/** @type {number} */ at) => `${((100 * (at - start)) / length).toFixed(2)}%`;
  const failures = (item.failures ?? []).map(failure => millis(failure.at));
  return html`<section class="part" aria-labelledby="steps">
    <header><h2 id="steps">Steps</h2><span class="soft">${took(length)} from ${clock(new Date(start))}. Times include waiting.</span>
      ${all.length > rows.length ? html`<button class="plain" @click=${showEarlier}>Show earlier steps (${number(all.length - rows.length)})</button>` : nothing}
      <div class="keys" aria-hidden="true"><span class="waiting">step</span><span class="scheduled thin">wait</span><span class="dead">failure</span></div></header>
    <table class="fold steps">
      <thead><tr><th class="w10">Step</th><th class="n w5">Ended</th><th class="n w5">Took</th>
        <th class="track"><span class="hidden">Time axis</span><div aria-hidden="true">${[0, 0.5, 1].map(share => html`<span>${took(share * length)}</span>`)}</div></th><th class="value">Value or outcome</th></tr></thead>
      <tbody>${rows.map(step => row(step, x, failures))}</tbody>
    </table>
    ${job.moreCheckpoints ? html`<div class="foot"><span>Only the first ${count(job.checkpoints.length, 'checkpoint')} have been read.</span><button class="button" @click=${loadMore}>Load more</button></div>` : nothing}
  </section>`;
}
