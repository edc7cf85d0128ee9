// @ts-check
// The part of a queue's page that shows why its items fail, and which have failed most often.
import { html, nothing } from '../../lit-html.js';
import { count, firstLine, moment, number, visible } from '../../shared/format.js';
import { causeText, time } from '../../shared/widgets.js';
import { runNow } from '../../dialogs/retry.js';
import { may } from '../../data/permissions.js';
import { link } from '../../frame/router.js';
import { groupOf } from '../../data/item-search.js';

/** @typedef {import('../../types.js').QueueOverview} QueueOverview */
/** @typedef {import('../../types.js').QueueInfo} QueueInfo */

const CAUSES_MAX = 5;

/** The failed items, with the most attempts first. Without back-off they wait in the queue. @param {QueueOverview} line @param {string} [cause] */
const failedItems = (line, cause) =>
  link(['queue', line.queue_name, line.retrying > 0 ? 'retrying' : 'waiting'], { sort: 'attempts', group: cause === undefined ? '' : groupOf(cause) });

/** @param {QueueOverview} line @param {number} examined @returns {(one: import('../../types.js').FailureCause) => unknown} */
const causeRow = (line, examined) => ({ cause = '', count: items, example = '' }) => html`<tr>
  <td class="row">${causeText(cause)}
    ${example && example !== cause
      ? html`<details class="trace"><summary>${example.includes('\n') ? 'Stack trace' : 'Example'}</summary><pre class="error">${visible(example)}</pre></details>`
      : nothing}</td>
  <td class="n half" data-l="Items"><a href=${failedItems(line, cause)}>${count(items, 'item')}</a></td>
  <td class="n half" data-l="Share">${Math.round((100 * items) / examined)} %</td>
</tr>`;

/** @param {QueueInfo} info @returns {(found: import('../../types.js').FoundItem) => unknown} */
const itemRow = info => found => {
  const { item } = found;
  return html`<tr>
    <td class="row"><span class="whole"><a class="mono" href=${link(['item', info.queue_name, item.id], { origin: item.origin })}>${item.id}</a> <bdi>${item.reference || item.kind}</bdi></span>
      <small class="cut" title=${item.error ?? ''}>${firstLine(item.error)}</small></td>
    <td class="n" data-l="Attempts"><b>${item.attempts}</b></td>
    <td class="n half" data-l="Next attempt">${item.retry_at ? time(moment(item.retry_at)) : item.is_leased ? 'running' : 'waiting'}</td>
    <td class="n">${item.retry_at && may('storage/items.run', info) ? html`<button class="plain" @click=${() => runNow(info.queue_name, [found.item])}>Retry now…</button>` : nothing}</td>
  </tr>`;
};

/** Items that die at their first failure take their errors with them. @param {QueueOverview} line */
function deadErrors({ dead, dead_queue, dead_hidden }) {
  if (dead_hidden) {
    return html`<p><b class="warn">Your key cannot read the dead-letter queue <bdi>${visible(dead_queue)}</bdi>,</b> so dead items and their errors are not shown.</p>`;
  }
  return dead > 0 ? html`<p><a class="button" href=${link(['dead', dead_queue])}>See the errors of ${count(dead, 'dead item')}</a></p>` : nothing;
}

/** @param {QueueOverview} line @param {QueueInfo} info */
export function failures(line, info) {
  const { causes = [], examined = 0, sampled = false, items = [] } = line.failures ?? {};
  if (examined === 0) {
    return deadErrors(line);
  }
  const shown = causes.slice(0, CAUSES_MAX);
  const others = examined - shown.reduce((sum, one) => sum + one.count, 0);
  return html`<div class="two failures">
    <section class="part" aria-labelledby="causes">
      <header><h2 id="causes">Errors by cause</h2><span class="soft">${sampled ? 'in a sample of' : 'of'} ${count(examined, 'failed item')}</span>
        ${line.dead > 0 ? html`<a href=${link(['dead', line.dead_queue])}>${count(line.dead, 'dead item')}</a>` : nothing}</header>
      <table class="fold top"><thead><tr><th>Cause</th><th class="n w5">Items</th><th class="n w2">Share</th></tr></thead>
        <tbody>${shown.map(causeRow(line, examined))}</tbody></table>
      ${others > 0 ? html`<p class="foot">${number(others)} more with other causes</p>` : nothing}
    </section>
    <section class="part" aria-labelledby="most">
      <header><h2 id="most">Failed most often</h2>${sampled ? html`<span class="soft">in the sample</span>` : nothing}<a href=${failedItems(line)}>All, by attempts</a></header>
      <table class="fold top"><thead><tr><th>Item and last error</th><th class="n w3">Attempts</th><th class="n w5">Next attempt</th><th class="n w4"><span class="hidden">Action</span></th></tr></thead>
        <tbody>${/** @type {import('../../types.js').FoundItem[]} */ (items).map(itemRow(info))}</tbody></table>
    </section>
  </div>`;
}
