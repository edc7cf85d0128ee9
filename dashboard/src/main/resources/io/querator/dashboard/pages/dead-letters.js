// @ts-check
// What died, for which reason, and how do I bring it back?
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { clock, count, firstLine, moment, number } from '../shared/format.js';
import { atLeast, causeText, figure, queueName, time } from '../shared/widgets.js';
import { redrive, stayed, stopRedrive } from '../dialogs/redrive.js';
import { may } from '../data/permissions.js';
import { link } from '../frame/router.js';
import { groupOf } from '../data/item-search.js';

/** @typedef {import('../types.js').Redrive} Redrive */
/** @typedef {import('../types.js').DeadQueue} DeadQueue */
/** @typedef {import('../types.js').DeadGroup} DeadGroup */
/** @typedef {import('../types.js').DeadOverview & {dead: number, outdatedSince?: Date}} Seen `dead` counts the items of all its queues. `outdatedSince` is when the groups were read, if the items have changed since then */

/** Grouping reads all items. After a change it is repeated, but at most once in this many times as long as it took. */
const SPARING = 10;
/** The same while the counts stay equal, because as many items may have arrived as have left. */
const SPARING_UNCHANGED = 200;

/** The dead items of all queues in a response. @param {import('../types.js').DeadOverviewResponse} seen @returns {{dead: number, dead_hidden?: boolean, dead_incomplete?: boolean}} */
export const deadTotal = ({ dead_queues = [], hidden, incomplete }) => ({ dead: dead_queues.reduce((sum, queue) => sum + queue.items, 0), dead_hidden: hidden, dead_incomplete: incomplete });

/** Changes when items arrive or leave. @param {import('../types.js').DeadOverview} seen */
const versionOf = ({ dead_queues, redrives }) => JSON.stringify([dead_queues, redrives.map(one => [one.id, one.moved])]);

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
function reasons({ groups, dead_queues, dead: items, outdatedSince }) {
  const rest = items - groups.reduce((sum, group) => sum + group.count, 0);
  const coverage = rest > 0 ? `Not in these groups: ${count(rest, 'item')} that arrived later or were not read.` : 'Each item is in one of these groups.';
  return html`${outdatedSince ? html`<p class="chosen"><b class="warn">These groups are from ${clock(outdatedSince)}, and the items have changed since then.</b></p>` : nothing}
    <table class="fold top">
      <thead><tr><th>Kind and cause</th><th class="w12">Dead-letter queue</th><th class="n w4" aria-sort="descending">Items</th><th class="n w6">Newest</th><th class="n w6"><span class="hidden">Action</span></th></tr></thead>
      <tbody>${groups.map(group => reason(group, dead_queues.find(queue => queue.queue_name === group.dead_queue)))}</tbody>
    </table>
    ${outdatedSince ? nothing : html`<p class="foot">${coverage}</p>`}`;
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

/** @param {Seen} seen */
function heading({ dead: items, groups, hidden, incomplete, outdatedSince }) {
  if (items === 0) {
    return hidden || incomplete ? 'The number of dead items is unknown' : 'No dead items';
  }
  const causes = outdatedSince ? '' : `, ${count(new Set(groups.map(group => group.error)).size, 'cause')}`;
  return `${atLeast(items, hidden || incomplete)} dead item${items === 1 ? '' : 's'}${causes}`;
}

/** @param {import('../frame/router.js').Route} route @returns {import('../app.js').Page<Seen>} */
export function dead({ path }) {
  const only = path[1];
  /** The last response that had groups. @type {{groups: DeadGroup[], version: string, at: number, took: number} | undefined} */
  let kept;
  /** @param {boolean} grouped @param {AbortSignal} signal @returns {Promise<import('../types.js').DeadOverview>} */
  const read = async (grouped, signal) => ({ dead_queues: [], groups: [], redrives: [], ...(await call('dead.overview', { dead_queue: only, grouped, by_cause: true }, signal)) });
  return {
    nav: 'dead',
    title: 'Dead',
    needs: 'dead.overview',
    load: async signal => {
      let seen = kept && (await read(false, signal));
      if (!kept || !seen || Date.now() - kept.at >= kept.took * (versionOf(seen) === kept.version ? SPARING_UNCHANGED : SPARING)) {
        const at = Date.now();
        seen = await read(true, signal);
        kept = { groups: seen.groups, version: versionOf(seen), at, took: Date.now() - at };
      }
      const total = deadTotal(seen);
      const outdatedSince = versionOf(seen) === kept.version ? undefined : new Date(kept.at);
      return { ...seen, groups: kept.groups, dead: total.dead, outdatedSince, all: only ? undefined : total };
    },
    changed: () => (kept = undefined),
    view: seen => html`
      <div class="head"><div>
        ${only ? html`<p class="crumb"><a href=${link(['dead'])}>All dead-letter queues</a></p>` : nothing}
        <h1>${heading(seen)}</h1>
        <p>${seen.dead === 0 ? 'Items come here that failed too often or expired.' : 'Items that failed too often or expired. Fix the cause first, then send them again: that is a redrive.'}</p></div>
      </div>
      ${seen.hidden ? html`<p class="refused">Your key cannot read all dead-letter queues, so dead items may be missing here.</p>` : nothing}
      ${seen.incomplete ? html`<p class="refused">Some partitions are unavailable or still being counted, so dead items may be missing here.</p>` : nothing}
      ${seen.dead > 0 ? reasons(seen) : nothing}
      ${seen.redrives.length > 0 ? redrives(seen.redrives) : nothing}
      ${seen.dead > 0 ? deadQueues(seen.dead_queues) : nothing}`,
  };
}
