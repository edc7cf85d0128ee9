// @ts-check
// What happened to an item, as far as it is known, and what comes next.
import { html, nothing } from './lit-html.js';
import { clock, count, moment, relative, visible } from './format.js';
import { link } from './router.js';

/** @typedef {import('./types.js').QueueItem} QueueItem */
/** @typedef {import('./parts.js').Content} Content */
/** @typedef {{at: Date | null, state: string, what: Content, more?: Content}} Event */

const LETTERS = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';
const EPOCH = 1_400_000_000n;

/** @type {Record<string, string>} */
const DEATHS = { attempts: 'it failed too often', expired: 'it expired', rejected: 'a consumer rejected it', no_queue: 'its queue was deleted' };

/** When an item took its place, which the first 32 of the 160 bits of an id tell. @param {string} [id] */
export function placedAt(id = '') {
  if (!/^[0-9A-Za-z]{27}$/.test(id)) {
    return null;
  }
  const bits = Array.from(id).reduce((sum, letter) => sum * 62n + BigInt(LETTERS.indexOf(letter)), 0n);
  return new Date(Number((bits >> 128n) + EPOCH) * 1000);
}

/** @param {QueueItem} found @param {string[]} now sentences @returns {Event[]} the latest first */
function events({ item, state }, [now, ...more]) {
  const tries = (item.attempts ?? 0) - (state === 'leased' ? 1 : 0);
  const again = !item.ended_at && !item.failures && item.origin !== item.id && !item.dead_from && (tries > 0 || Boolean(item.error));
  /** @type {Event[]} */
  const all = [
    { at: item.ended_at || state === 'split' ? null : moment(item.expire_deadline), state: '', what: 'Expires, unless it is completed first' },
    { at: moment(item.lease_deadline), state: '', what: 'Its lease expires unless it is extended, and another consumer gets it' },
    state === 'split'
      ? { at: moment(item.retry_at ?? item.enqueue_at), state: 'scheduled', what: 'Continues even if parts are missing' }
      : item.retry_at ? { at: moment(item.retry_at), state: 'retrying', what: 'Next attempt' } : { at: moment(item.enqueue_at), state: 'scheduled', what: 'Due' },
    ...(item.failures ?? []).map(({ at, attempt, error }) => ({ at: moment(at), state: 'dead', what: html`<b>Attempt ${attempt} failed</b>`, more: html`<pre class="error">${visible(error)}</pre>` })),
    { at: moment(item.ended_at) ?? new Date(), state, what: item.dead_from ? html`<b>It stays here until you redrive or delete it.</b> Fix the cause, then redrive it.` : html`<b>${now}</b> ${more.join(' ')}` },
    {
      at: item.dead_from ? moment(item.dead_at) : again ? placedAt(item.id) : null,
      state: 'dead',
      what: item.dead_from
        ? html`<b>Dead-lettered</b> in <a href=${link(['queue', item.dead_from])}><bdi>${item.dead_from}</bdi></a>${item.dead_attempts ? ` after ${count(item.dead_attempts, 'attempt')}` : ''}: ${DEATHS[item.dead_reason ?? ''] ?? item.dead_reason}`
        : html`<b>Failed</b>${tries > 1 ? ` ${tries} times so far` : ''}`,
      more: item.error ? html`<pre class="error">${visible(item.error)}</pre>` : tries > 0 ? 'No error was reported, because its lease expired.' : nothing,
    },
    { at: placedAt(item.origin || item.id) ?? moment(item.created_at), state: 'waiting', what: html`<b>Produced</b>${item.reference ? html` for <bdi>${item.reference}</bdi>` : nothing}` },
  ];
  return all.filter(({ at }) => at).sort((a, b) => Number(b.at) - Number(a.at));
}

/** @param {QueueItem} found @param {string[]} now */
export const timeline = (found, now) => html`<section class="part" aria-labelledby="line">
  <header><h2 id="line">What happened</h2>${found.item.releases ? html`<span class="soft">released ${count(found.item.releases, 'time')}, which does not count</span>` : nothing}</header>
  <ol class="line">${events(found, now).map(
    ({ at, state, what, more }) => html`<li class=${state}>
      ${at && html`<time datetime=${at.toISOString()} title=${clock(at)}>${Math.abs(at.getTime() - Date.now()) < 500 ? 'now' : relative(at)}</time>`}
      <div>${what}${more}</div></li>`,
  )}</ol>
</section>`;
