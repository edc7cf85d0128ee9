// @ts-check
// Deletes items of a queue: those that were selected, or all that a search finds.
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { ask, isAsking, redraw } from './dialog.js';
import { count, number } from '../shared/format.js';
import { MANY, tally } from './queue-actions.js';
import { lacksParts, stateName } from '../shared/states.js';

/** @typedef {import('../types.js').FoundItem} FoundItem */

const AT_ONCE = 1000;

/** What a deletion does to workflows. @param {import('../types.js').StorageItem[]} items */
export const partsWarning = items => html`
  ${items.some(item => lacksParts(item) && item.dead_reason !== 'cancelled')
    ? html`<p class="all"><b class="warn">Open parts keep running when their job is deleted.</b> ${items.some(item => !item.ended_at && !item.dead_from) ? 'To stop the parts too, cancel the job instead.' : ''}</p>`
    : nothing}
  ${items.some(item => item.part !== undefined && !item.ended_at)
    ? html`<p class="all"><b class="warn">A job may be waiting for a deleted part.</b> ${items.some(item => item.dead_from) ? 'That job then waits until its timeout. Cancel the part instead, so that it counts as failed.' : 'The part then counts as failed.'}</p>`
    : nothing}`;

/** @param {string} queue @param {FoundItem[]} items */
const requests = (queue, items) =>
  [...Map.groupBy(items, one => one.partition ?? 0)].map(([partition, some]) => ({ queue_name: queue, partition, ids: some.map(one => one.item.id) }));

/** @param {string} queue @param {FoundItem[]} items @returns {Promise<number>} how many of them still existed */
async function remove(queue, items) {
  let missed = 0;
  for (const request of requests(queue, items)) {
    missed += (await call('storage/items.delete', request)).not_found?.length ?? 0;
  }
  return items.length - missed;
}

/** @param {string} queue @param {FoundItem[]} chosen */
export const deleteChosen = (queue, chosen) =>
  ask({
    title: `Delete ${count(chosen.length, 'item')}?`,
    body: () => html`<p class="all">They are deleted permanently, even if a consumer has leased them since. They do not go to the dead-letter queue.</p>${partsWarning(chosen.map(one => one.item))}`,
    dismiss: 'Go back',
    button: () => `Delete ${number(chosen.length)}`,
    harm: true,
    sure: () => (chosen.length > MANY ? queue : ''),
    request: () => ['storage/items.delete', requests(queue, chosen)[0]],
    run: async () => {
      const deleted = await remove(queue, chosen);
      return deleted === chosen.length ? 'Deleted' : `Deleted ${number(deleted)} of ${number(chosen.length)}. The others have moved or ended in the meantime`;
    },
  });

/** @param {import('../data/item-search.js').Scan} scan @param {string} words what it looks for, as it was typed */
export function deleteAll(scan, words) {
  const { search, found } = scan;
  const listed = tally(scan.line, line => line[search.state]);
  const some = Boolean(words || scan.group);
  let askedAt = Date.now();
  // durations add up where they follow each other
  const age = () => `${search.older_than ?? ''}${Math.max(1, Date.now() - askedAt)}ms`;
  let deleted = 0;
  let searched = 0;
  /** @type {import('./dialog.js').Question} */
  const question = {
    title: `Delete all items that are ${stateName(search.state)}${some ? ' and match' : ''}?`,
    body: () => html`${listed.warning()}${words ? html`<pre class="all">${words}</pre>` : nothing}
      <p class="all">These are ${some ? `between ${number(found.length)} and ` : ''}${count(listed.size(), 'item')}. They are gone for good, and do not go to
        the dead-letter queue. Items that are produced or leased during the deletion may be deleted too; pause the queue first to prevent that.</p>
      ${partsWarning(found.map(one => one.item))}
      <p class="all" role="status">${searched > 0 ? html`<b>${number(deleted)} deleted</b> among ${number(searched)}. Cancel keeps the rest.` : nothing}</p>`,
    button: () => 'Delete all',
    harm: true,
    sure: () => search.queue_name,
    run: async () => {
      if (await listed.isOutdated()) {
        askedAt = Date.now();
        return question;
      }
      let from = '';
      do {
        const answer = await call('storage/items.search', { ...search, preview: undefined, sort: '', older_than: age(), limit: AT_ONCE, from });
        if (!isAsking(question)) {
          return `Stopped after ${count(deleted, 'item')}`;
        }
        const items = scan.ofGroup(answer.items ?? []);
        deleted += await remove(search.queue_name, items);
        searched += answer.searched ?? 0;
        from = answer.next;
        redraw();
      } while (from);
      return `${count(deleted, 'item')} deleted`;
    },
  };
  ask(question);
}
