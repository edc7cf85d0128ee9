// @ts-check
// What died, for which reason, and how do I bring it back?
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { count, firstLine, moment, number } from '../shared/format.js';
import { causeText, figure, queueName, time } from '../shared/widgets.js';
import { redrive, stayed, stopRedrive } from '../dialogs/redrive.js';
import { may } from '../data/permissions.js';
import { link } from '../frame/router.js';
import { groupOf } from '../data/item-search.js';

/** @typedef {import('../types.js').Redrive} Redrive */
/** @typedef {import('../types.js').DeadQueue} DeadQueue */
/** @typedef {import('../types.js').DeadGroup} DeadGroup */
/** @typedef {import('../types.js').DeadOverview & {dead: number}} Seen `dead`: the items of all its queues */

/** Items are read to be grouped, which costs more than counting: groups are kept so many times as long as that took. */
const SPARING = 1000;

/** The same while a redrive changes them. */
const SPARING_IN_REDRIVE = 50;

/** @param {Redrive} one */
function selection({ kind, error, reference, ids, parent }) {
  if (parent) {
    return html`the parts of <a class="mono" href=${link(['find'], { text: parent })}>${parent}</a>`;
  }
  if (ids) {
    return count(ids.length, 'selected item');
  }
  return (kind ?? error ?? reference) === undefined ? 'all items' : html`<b><bdi>${kind}</bdi></b> <bdi>${reference}</bdi> <bdi>${firstLine(error)}</bdi>`;
}

/** @param {Redrive} one */
const progress = one => html`<tr>
  <td class="row">${queueName(one.dead_queue)}</td>
  <td class="row">${selection(one)}<ul class="soft">${stayed(one.kept, 'stayed')}</ul></td>
  <td class="n" data-l="Moved">${figure(one.moved ?? 0)}</td>
  <td class="n" data-l="Began">${time(moment(one.started_at))}</td>
  <td class="half">${one.ended_at ? (one.stopped ? 'stopped' : 'done') : html`<span class="tag leased">running</span> ${may('redrives.stop', { queue_name: one.dead_queue }) ? html`<button class="plain" @click=${() => stopRedrive(one)}>Stop…</button>` : nothing}`}</td>
</tr>`;

/** @param {DeadQueue} [queue] */
const mayRedrive = queue => may('queue.redrive', queue) && may('queue.produce');

/** @param {DeadGroup} group @param {DeadQueue} [queue] */
function reason({ dead_queue, kind = '', error = '', count: items, newest_id, newest_at }, queue) {
  const list = link(['queue', dead_queue, 'waiting'], { group: groupOf(error, kind) });
  return html`<tr>
    <td class="row"><b><bdi>${kind || 'no kind'}</bdi></b> ${causeText(error)}</td>
    <td class="row">${queueName(dead_queue, list)}</td>
    <td class="n" data-l="Items"><a href=${list}>${number(items)}</a></td>
    <td class="n half" data-l="Newest"><a href=${link(['item', dead_queue, newest_id])}>${time(moment(newest_at))}</a></td>
    <td class="n">${mayRedrive(queue) ? html`<button class="plain" @click=${() => redrive(dead_queue, { kind, error, error_match: 'cause' })}>Redrive…</button>` : nothing}</td>
  </tr>`;
}

/** @param {Seen} seen */
function reasons({ groups, dead_queues, dead: items }) {
  const rest = items - groups.reduce((sum, group) => sum + group.count, 0);
  return html`<table class="fold top">
      <thead><tr><th>Kind and cause</th><th class="w12">Dead-letter queue</th><th class="n w4" aria-sort="descending">Items</th><th class="n w6">Newest</th><th class="n w6"><span class="hidden">Action</span></th></tr></thead>
      <tbody>${groups.map(group => reason(group, dead_queues.find(queue => queue.queue_name === group.dead_queue)))}</tbody>
    </table>
    <p class="foot">${rest > 0 ? `Not in these groups: ${count(rest, 'item')} that arrived later or were not read.` : 'Each item is in one of these groups.'}</p>`;
}

/** @param {DeadQueue[]} all */
const deadQueues = all => html`<section class="part" aria-labelledby="queues"><header><h2 id="queues">${count(all.length, 'dead-letter queue')}</h2></header>
  <table class="fold"><thead><tr><th>Name</th><th class="n w4">Items</th><th class="n w6"><span class="hidden">Action</span></th></tr></thead>
    <tbody>${all.map(
      queue => html`<tr><td class="row">${queueName(queue.queue_name, link(['dead', queue.queue_name]))}</td><td class="n dead half" data-l="Items">${number(queue.items)}</td>
        <td class="n half">${mayRedrive(queue) ? html`<button class="plain" @click=${() => redrive(queue.queue_name)}>Redrive all…</button>` : nothing}</td></tr>`,
    )}</tbody></table></section>`;

/** @param {Redrive[]} all */
const redrives = all => html`<section class="part" aria-labelledby="redrives"><header><h2 id="redrives">Redrives</h2></header>
  <table class="fold"><thead><tr><th class="w12">Dead-letter queue</th><th>What</th><th class="n w4">Moved</th><th class="n w6">Began</th><th class="w8">State</th></tr></thead>
    <tbody>${all.map(progress)}</tbody></table></section>`;

/** @param {import('../frame/router.js').Route} route @returns {import('../app.js').Page<Seen>} */
export function dead({ path }) {
  const only = path[1];
  /** @type {DeadGroup[]} */
  let groups = [];
  let keptUntil = 0;
  let took = 0;
  return {
    nav: 'dead',
    title: 'Dead',
    needs: 'dead.overview',
    load: async signal => {
      const begun = Date.now();
      const grouped = begun >= keptUntil;
      /** @type {import('../types.js').DeadOverview} */
      const seen = { dead_queues: [], groups: [], redrives: [], ...(await call('dead.overview', { dead_queue: only, grouped, by_cause: true }, signal)) };
      if (grouped) {
        groups = seen.groups;
        took = Date.now() - begun;
        keptUntil = groups.length === 0 ? 0 : begun + SPARING * took;
      }
      if (seen.redrives.some(one => !one.ended_at)) {
        keptUntil = Math.min(keptUntil, begun + SPARING_IN_REDRIVE * took);
      }
      const items = seen.dead_queues.reduce((sum, queue) => sum + queue.items, 0);
      return { ...seen, groups, dead: items, all: only ? undefined : { dead: items } };
    },
    changed: () => (keptUntil = 0),
    view: seen => html`
      <div class="head"><div>
        ${only ? html`<p class="crumb"><a href=${link(['dead'])}>All dead-letter queues</a></p>` : nothing}
        <h1>${seen.dead === 0 ? 'No dead items' : `${count(seen.dead, 'dead item')}, ${count(new Set(seen.groups.map(group => group.error)).size, 'cause')}`}</h1>
        <p>${seen.dead === 0 ? 'Items come here that failed too often or expired.' : 'Items that failed too often or expired. Fix the cause first, then send them again: that is a redrive.'}</p></div>
      </div>
      ${seen.dead > 0 ? reasons(seen) : nothing}
      ${seen.redrives.length > 0 ? redrives(seen.redrives) : nothing}
      ${seen.dead > 0 ? deadQueues(seen.dead_queues) : nothing}`,
  };
}
