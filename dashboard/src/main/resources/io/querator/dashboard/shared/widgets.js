// @ts-check
// What several pages show in the same way.
import { html, nothing } from '../lit-html.js';
import { bytes, clock, count, number, rate, relative, span, visible } from './format.js';
import { link } from '../frame/router.js';
import { OCCASIONAL, stateOf, stateStyle, stateTitle } from './states.js';

/** @typedef {import('../lit-html.js').TemplateResult | typeof nothing | string} Content */
/** @typedef {import('../types.js').QueueOverview} QueueOverview */

const TAIL = 12;
const UNCOUNTED = 'not fully counted';

/** A text on one line with its end in sight, since long ones differ there. @param {string} text */
const ends = text => {
  const letters = Array.from(text);
  return letters.length <= 24
    ? html`<bdi>${text}</bdi>`
    : html`<bdi>${letters.slice(0, -TAIL).join('')}</bdi><bdi>${letters.slice(-TAIL).join('')}</bdi>`;
};

/** @param {string} queue @param {string} [to] where it leads */
export const queueName = (queue, to = link(['queue', queue])) =>
  html`<a class="name" href=${to} title=${queue}>${ends(queue)}</a>`;

/** Of a queue, in words that fit a column. @type {Record<string, ['dead' | 'warn', string]>} */
export const NOTICES = {
  not_served: ['dead', 'not all served'],
  stalled: ['dead', 'stalled'],
  paused: ['warn', 'paused'],
  no_consumer: ['dead', 'no consumer'],
  endpoint_resting: ['dead', 'receiver is down'],
  group_blocked: ['dead', 'group is blocked'],
  stuck: ['dead', 'nothing gets done'],
  failing: ['dead', 'most attempts fail'],
  growing: ['dead', 'falls behind'],
  schedule_blocked: ['dead', 'schedule is blocked'],
  unreadable: ['dead', 'job is unreadable'],
  steps_failing: ['warn', 'steps are failing'],
  join_blocked: ['warn', 'join is blocked'],
  retrying: ['warn', 'items are retrying'],
  late: ['warn', 'items wait long'],
  held_back: ['warn', 'held back'],
  behind: ['warn', 'subscription behind'],
};

/** @param {string} [notice] */
export function tag(notice = '') {
  const [state, text] = NOTICES[notice] ?? ['warn', notice];
  return text ? html`<span class="tag ${state}">${text}</span>` : nothing;
}

/** Zero is grey: nothing to see. @param {number} value @param {(value: number) => string} [as] */
export const figure = (value, as = number) => (value > 0 ? as(value) : html`<span class="zero">${as === span ? '–' : as(0)}</span>`);

/** A count that may be too low is a lower limit, and never a reassuring zero. @param {number} value @param {unknown} isPartial */
export const atLeast = (value, isPartial) => (!isPartial ? number(value) : value > 0 ? `≥\u00a0${number(value)}` : '?');

/** A count of a queue's items in a table. @param {QueueOverview} line @param {number} value */
export const counted = (line, value) => (line.uncounted ? atLeast(value, true) : figure(value));

/** Why the count of dead items may be too low, or empty. @param {{dead_hidden?: boolean, dead_incomplete?: boolean}} line */
export const deadDoubt = line => (line.dead_hidden ? 'not readable' : line.dead_incomplete ? UNCOUNTED : '');

/** @param {string} [cause] empty: the items have no error */
export const causeText = cause => (cause ? html`<bdi class="cause">${visible(cause)}</bdi>` : html`<span class="soft">No error was reported: a lease or the item expired, or a consumer gave no reason</span>`);

/** @param {Date | null} date */
export const time = date =>
  date ? html`<time datetime=${date.toISOString()} title=${clock(date)}>${relative(date)}</time>` : html`<span class="zero">–</span>`;

/** The start of a listed item's payload, or its size if the payload is binary or hidden. @param {import('../types.js').FoundItem} found */
export function payloadStart({ item, payload_start: start, payload_bytes: size = 0 }) {
  if (!start) {
    return html`<span class="soft">${size === 0 && item.ended_at && item.dead_reason ? '–' : bytes(size)}</span>`;
  }
  const text = visible(start) + (new Blob([start]).size < size ? '…' : '');
  return html`<bdi class="preview mono" title="${bytes(size)}: ${text}">${text}</bdi>`;
}

/** How a kept item has ended. @param {import('../types.js').StorageItem} item */
export const outcome = item => html`<b class=${stateStyle(stateOf({ item }))}>${stateTitle(stateOf({ item }))}</b>`;

/**
 * Sixty points as bars: a shape, whose size is told by the numbers beside it.
 *
 * @param {number[]} [points] absent where all are 0
 * @param {string} [state]
 */
export function bars(points = [], state = '') {
  const most = Math.max(1, ...points);
  const all = points.length > 0 ? points : Array(60).fill(0);
  const path = all
    .map((point, i) => {
      const height = point > 0 ? Math.max(1.5, (19 * point) / most) : 0.75;
      return `M${i * 3} 20v-${height.toFixed(1)}h2v${height.toFixed(1)}z`;
    })
    .join('');
  return html`<svg class="bars" viewBox="0 0 179 20" preserveAspectRatio="none" aria-hidden="true"><path class=${state ? `hot ${state}` : ''} d=${path}></path></svg>`;
}

/** The points of a minute. */
const MINUTE = 12;

/** By how many items a second the backlog has grown in the last minute, from the same numbers as its chart. @param {QueueOverview} line */
const growth = ({ waited = [] }) => ((waited.at(-1) ?? 0) - (waited.at(-1 - MINUTE) ?? 0)) / 60;

/** Whether a change of the backlog is more than noise. @param {number} perSecond @param {QueueOverview} line */
const matters = (perSecond, line) => Math.abs(perSecond) >= 0.05 * Math.max(1, line.in_rate);

/** @param {QueueOverview} line @param {typeof OCCASIONAL[number]} state */
function occasional(line, state) {
  const notes = {
    waiting_for_parts: line.blocked_joins ? html`<b class="warn">(${number(line.blocked_joins)} blocked)</b>` : '(none blocked)',
    waiting_for_signal: 'without a worker',
    sleeping: 'between two steps',
    cancelled: 'since start or failover',
  };
  const items = number(line[state]);
  return html`<div class="occasional"><dt class=${stateStyle(state)}>${stateTitle(state)}</dt>
    <dd>${line.queue_name ? html`<a href=${link(['queue', line.queue_name, state])}>${items}</a>` : items}</dd><dd>${notes[state]}</dd></div>`;
}

/** The life of an item from left to right, then what left the path. @param {QueueOverview} line @param {string} oldest below the age */
export function flow(line, oldest = '') {
  const more = growth(line);
  const tries = line.out_rate + line.failed_rate;
  const change = !matters(more, line) ? 'steady' : `${more > 0 ? 'grows' : 'shrinks'} by ${rate(Math.abs(more))}/s`;
  const [age, ...unit] = line.oldest_seconds > 0 ? span(line.oldest_seconds).split(' ') : ['–'];
  const items = (/** @type {number} */ value) => atLeast(value, line.uncounted);
  const note = (/** @type {string} */ text) => (line.uncounted ? UNCOUNTED : text);
  const dead = atLeast(line.dead, deadDoubt(line));
  return html`<dl class="flow">
    <div class="to"><dt>In</dt><dd>${rate(line.in_rate)}<small>/s</small></dd><dd>over the last minute</dd></div>
    <div class="to"><dt class="waiting">Waiting</dt><dd>${items(line.waiting)}</dd><dd>${note(line.waiting > 0 ? change : 'nothing is late')}</dd></div>
    <div class="to"><dt class="leased">Leased</dt><dd>${items(line.leased)}</dd><dd>${count(line.consumers, 'consumer')}</dd></div>
    <div><dt>Completed</dt><dd>${rate(line.out_rate)}<small>/s</small></dd><dd>${tries > 0 ? `${Math.floor((100 * line.out_rate) / tries)} % of all attempts` : 'no attempts'}</dd></div>
    <div class="aside"><dt class="scheduled">Delayed</dt><dd>${items(line.delayed)}</dd><dd>scheduled for later</dd></div>
    <div><dt class="retrying">Retrying</dt><dd>${items(line.retrying)}</dd><dd>${line.failed_rate > 0 ? `${rate(line.failed_rate)} failures/s` : note(line.retrying > 0 ? 'waiting for a retry' : 'no failures')}</dd></div>
    <div><dt class="dead">Dead</dt><dd>${dead}</dd><dd>${deadDoubt(line) || (line.dead > 0 ? 'to redrive or delete' : 'none dead-lettered')}</dd></div>
    <div><dt>Oldest</dt><dd>${age}<small>${unit.slice(0, 1).join(' ')}</small></dd><dd title=${oldest}>${visible(oldest) || note(line.waiting > 0 ? 'waits for its turn' : 'nothing is waiting')}</dd></div>
    ${OCCASIONAL.filter(state => line[state] > 0).map(state => occasional(line, state))}
  </dl>`;
}

/** The numbers at the top of a dead-letter queue's page. @param {QueueOverview} line */
export const deadQueueFlow = line => html`<dl class="flow">
  <div><dt class="dead">Dead</dt><dd>${atLeast(heldItems(line), line.uncounted)}</dd><dd>${line.uncounted ? UNCOUNTED : heldItems(line) > 0 ? 'to redrive or delete' : 'none dead-lettered'}</dd></div>
  <div><dt class="leased">Leased</dt><dd>${atLeast(line.leased, line.uncounted)}</dd><dd>${count(line.consumers, 'consumer')}</dd></div>
  <div><dt>Oldest</dt><dd>${line.oldest_seconds > 0 ? span(line.oldest_seconds) : '–'}</dd><dd>since it arrived here</dd></div>
</dl>`;

/** The items of a queue that have not ended. In a dead-letter queue, these are the dead letters. @param {QueueOverview} line */
export const heldItems = line => line.queued + line.leased + line.scheduled;

/** When it will be empty, if things go on like this. @param {QueueOverview} line */
export function forecast(line) {
  const more = growth(line);
  if (line.uncounted) {
    return html`<span class="tag warn">${UNCOUNTED}</span>`;
  }
  if (line.paused?.lease) {
    return html`<span class="tag warn">paused</span>`;
  }
  if (line.notices?.includes('failing')) {
    return tag('failing');
  }
  if (line.waiting === 0) {
    return line.retrying > 0 ? `${number(line.retrying)} retrying` : html`<span class="zero">${line.exclusive ? 'nothing is ready' : 'empty'}</span>`;
  }
  if (matters(more, line)) {
    return more > 0 ? html`<b class="warn">grows by ${rate(more)}/s</b>` : `empty in ${span(line.waiting / -more)}`;
  }
  return line.out_rate > 0 ? 'keeps up' : 'no progress';
}

/** A choice of which one holds. @param {string} label @param {[string, string][]} options value, text @param {string} value @param {(value: string) => void} choose */
export const select = (label, options, value, choose) =>
  html`<select aria-label=${label} @change=${(/** @type {Event} */ event) => choose(/** @type {HTMLSelectElement} */ (event.target).value)}>${options.map(
    ([one, text]) => html`<option value=${one} .selected=${one === value}>${text}</option>`,
  )}</select>`;

/** @param {string} text @param {Content} body */
export const nothingHere = (text, body = nothing) => html`<div class="none"><p><b>${text}</b></p>${body}</div>`;

/** Copies a text, also where the page came without TLS and browsers have no clipboard. @param {string} text */
export async function copy(text) {
  if (navigator.clipboard) {
    await navigator.clipboard.writeText(text);
    return;
  }
  const field = document.createElement('textarea');
  field.value = text;
  (document.querySelector('dialog[open]') ?? document.body).append(field);
  field.select();
  document.execCommand('copy');
  field.remove();
}

/** @param {string} text */
export const copyButton = text => html`<button type="button" class="button" @click=${async (/** @type {MouseEvent} */ event) => {
  const button = /** @type {HTMLElement} */ (event.target);
  await copy(text);
  button.textContent = 'Copied';
  setTimeout(() => (button.textContent = 'Copy'), 2000);
}}>Copy</button>`;
