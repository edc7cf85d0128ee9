// @ts-check
// An item's payload and fields.
import { html, nothing } from '../../lit-html.js';
import { bytes, count, number, visible } from '../../shared/format.js';
import { decode, hex, parse, text, tree } from './payload.js';
import { link } from '../../frame/router.js';

/** @typedef {import('../../types.js').QueueItem} QueueItem */
/** @typedef {import('../../data/job.js').Job} Job */

/** @param {QueueItem['item']} item */
function attempts({ attempts: here = 0, max_attempts, dead_from, dead_attempts }) {
  if (dead_from) {
    return [...(dead_attempts ? [`${dead_attempts} before it was dead-lettered`] : []), ...(here > 0 || !dead_attempts ? [`${here} in this queue`] : [])].join(', ');
  }
  return `${here}${max_attempts ? ` of ${max_attempts}` : ''}`;
}

const ATTRIBUTE_SHOWN = 1000;

/** Shows the start of the value, with bytes in base64. @param {NonNullable<QueueItem['item']['attributes']>[number]} one @param {boolean} hides */
function attribute({ name, type, text, bytes }, hides) {
  const value = text ?? bytes ?? '';
  const start = value.length > ATTRIBUTE_SHOWN ? `${value.slice(0, ATTRIBUTE_SHOWN)}…` : value;
  return html`<dt><bdi>${name}</bdi></dt><dd class="mono"><bdi>${hides ? 'hidden' : start}</bdi> (<bdi>${type}</bdi>)</dd>`;
}

/** @param {import('../../types.js').QueuePartCounts} parts */
const partsDone = ({ total = 0, completed = 0, failed = 0 }) =>
  html`<progress aria-label="Parts that have ended" max=${total} value=${completed + failed}></progress> ${number(completed)} of ${count(total, 'part')} completed${failed ? `, ${number(failed)} failed` : ''}`;

/** How an item relates to its parent. @param {QueueItem['item']} item */
function relation({ failed_job, part }) {
  if (failed_job) {
    return `Handles the failure (${failed_job.reason}) of`;
  }
  return part === undefined ? 'Came from' : `Part ${part} of`;
}

/** @param {Job} job @param {boolean} hides */
export const facts = ({ item, source, found: { partition = 0 } }, hides) => html`<section class="part" aria-labelledby="facts">
  <header><h2 id="facts">Details</h2></header>
  <dl class="facts">
    <dt>Id</dt><dd class="mono">${item.origin || item.id}</dd>
    ${item.alias ? html`<dt>Alias</dt><dd class="mono">${item.alias}</dd>` : nothing}
    ${item.origin && item.origin !== item.id ? html`<dt>Current id</dt><dd class="mono">${item.id}</dd>` : nothing}
    ${item.message_id ? html`<dt>SQS MessageId</dt><dd class="mono">${item.message_id}</dd>` : nothing}
    <dt>Partition</dt><dd>${partition}</dd>
    ${item.tenant ? html`<dt>Tenant</dt><dd><bdi>${item.tenant}</bdi></dd>` : nothing}
    ${item.group ? html`<dt>Group</dt><dd><bdi>${item.group}</bdi></dd>` : nothing}
    ${item.priority ? html`<dt>Priority</dt><dd>${item.priority}; 1 is leased first, 5 last</dd>` : ''}
    <dt>Attempts</dt><dd>${attempts(item)}</dd>
    ${item.parent ? html`<dt>${relation(item)}</dt><dd class="mono"><a href=${link(['item', item.parent_queue ?? '', item.parent])}>${item.parent}</a> in <bdi>${item.parent_queue}</bdi></dd>` : nothing}
    ${item.handler_job ? html`<dt>Failure handler</dt><dd><a class="mono" href=${link(['item', source, item.handler_job])}>${item.handler_job}</a>${item.undone ? '. It is final, so this job cannot be resumed' : ''}</dd>` : nothing}
    ${item.parts ? html`<dt>Step</dt><dd>${item.step}</dd><dt>Parts</dt><dd>${partsDone(item.parts)}</dd>` : nothing}
    ${Object.entries({ Progress: item.progress, Memo: item.memo, Result: item.result }).map(([name, value]) => (value ? html`<dt>${name}</dt><dd class="mono"><bdi>${hides ? 'hidden' : visible(value)}</bdi></dd>` : nothing))}
    ${item.encoding ? html`<dt>Encoding</dt><dd>${item.encoding}</dd>` : nothing}
    ${Object.entries(item.headers ?? {}).map(([name, value]) => html`<dt>${name}</dt><dd class="mono">${hides || name.startsWith('push-header-') ? 'hidden' : value}</dd>`)}
    ${item.deduplication_id ? html`<dt>Deduplication id</dt><dd class="mono"><bdi>${item.deduplication_id}</bdi></dd>` : nothing}
    ${item.trace_header ? html`<dt>AWS trace header</dt><dd class="mono"><bdi>${item.trace_header}</bdi></dd>` : nothing}
    ${(item.attributes ?? []).map((one) => attribute(one, hides))}
  </dl>
</section>`;

/** The kept record of a dead job has no payload of its own. @param {Job} job @param {string} dead */
function whereabouts({ item, letter, lacksLetter }, dead) {
  const queue = html`<a href=${lacksLetter ? link(['dead', dead]) : link(['item', dead, letter?.item.id ?? item.origin ?? ''])}><bdi>${visible(dead)}</bdi></a>`;
  return html`<p class="soft source">${lacksLetter
    ? html`The payload was sent to the dead-letter queue ${queue}, but is not there. It is still on its way, or has been moved or deleted.`
    : html`The payload is stored in the dead-letter queue ${queue}.`}</p>`;
}

/** @param {Job} job @param {string} as empty: hidden @param {(as: string) => void} choose */
export function payload(job, as, choose) {
  const dead = job.item.ended_at && job.found.dead_queue;
  if (dead && !job.letter) {
    return html`<section class="part" aria-labelledby="load"><header><h2 id="load">Payload</h2></header>${whereabouts(job, dead)}
      ${as ? nothing : html`<button class="plain" @click=${() => choose('Tree')}>Show the hidden values</button>`}</section>`;
  }
  const content = decode((job.letter ?? job).item.payload);
  const letters = text(content);
  const json = letters === null || content.length === 0 ? null : parse(letters);
  const views = [...(json ? ['Tree'] : []), ...(letters === null ? [] : ['Text']), 'Hex'];
  const shown = !as || views.includes(as) ? as : views[0];
  const body = () =>
    content.length === 0 ? html`<p class="soft">The item has no payload.</p>` : shown === 'Tree' && json ? tree(json) : html`<pre class="load">${shown === 'Hex' ? hex(content) : letters}</pre>`;
  return html`<section class="part" aria-labelledby="load">
    <header><h2 id="load">Payload</h2><span class="soft">${json ? 'JSON, ' : ''}${bytes(content.length)}</span>
      <nav class="tabs" aria-label="Payload as">${views.map(
        view => html`<button aria-current=${view === shown} @click=${() => choose(view)}>${view}</button>`,
      )}</nav></header>
    ${dead ? whereabouts(job, dead) : nothing}
    ${as ? body() : html`<p class="soft">Hidden until you ask for it. <button class="plain" @click=${() => choose(views[0])}>Show it</button></p>`}
  </section>`;
}
