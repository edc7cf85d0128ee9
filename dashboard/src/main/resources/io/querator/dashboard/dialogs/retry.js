// @ts-check
// Ends the back-off or delay of items.
import { html } from '../lit-html.js';
import { Refusal, call } from '../data/api.js';
import { ask } from './dialog.js';
import { count, visible } from '../shared/format.js';
import { lacksParts } from '../shared/states.js';

/** @typedef {{partition?: number, item: import('../types.js').StorageItem}} Placed */

/** Whether an item waits for a time. @param {import('../types.js').StorageItem} item */
export const isDelayed = item => Boolean(item.retry_at || item.enqueue_at);

/** @param {import('../types.js').StorageItem} item */
export const runLabel = item => (item.retry_at ? 'Retry now' : 'Run now');

/** @param {string} queue @param {Placed[]} items @param {boolean} endsJoins whether the dialog has warned of missing parts */
const requests = (queue, items, endsJoins) =>
  [...Map.groupBy(items, one => one.partition ?? 0)].map(([partition, some]) => ({ queue_name: queue, partition, ids: some.map(one => one.item.id), protect_joins: !endsJoins }));

/** @param {string} queue @param {Placed[]} items @param {boolean} endsJoins @returns {Promise<number>} how many were not delayed any more */
async function run(queue, items, endsJoins) {
  let skipped = 0;
  for (const request of requests(queue, items, endsJoins)) {
    skipped += (await call('storage/items.run', request)).skipped?.length ?? 0;
  }
  return skipped;
}

/** An item that has failed again since the page was read has a new id. @param {string} queue @param {Placed} one @returns {Promise<string>} what was done */
async function runOne(queue, one) {
  const done = 'The item is back in the queue for its next attempt';
  if ((await run(queue, [one], lacksParts(one.item))) === 0) {
    return done;
  }
  try {
    const moved = await call('storage/items.find', { queue_name: queue, id: one.item.origin || one.item.id });
    return (await run(queue, [moved], false)) === 0 ? done : 'The item is already waiting or leased';
  } catch (problem) {
    if (problem instanceof Refusal && problem.code === 400) {
      return 'The item has left the queue: it was completed, deleted or dead-lettered';
    }
    throw problem;
  }
}

/** @param {string} queue @param {Placed[]} items at least one */
export function runNow(queue, items) {
  const first = items[0].item;
  const label = runLabel(first);
  const what = items.length === 1 ? 'this item' : count(items.length, 'item');
  const endsJoins = items.some(one => lacksParts(one.item));
  ask({
    title: `${label.replace(' ', ` ${what} `)}?`,
    body: () => html`<p class="all">${items.length === 1 ? html`<b><bdi>${visible(first.reference || first.id)}</bdi></b> stops waiting and joins` : 'The items stop waiting and join'} the back of the queue.
      The number of attempts is not reset.${items.some(one => one.item.group && one.item.retry_at) ? ' A retrying item stays first in its group.' : ''}
      ${endsJoins ? html`<b>An item that waits for parts continues without the missing ones, which its handler may treat as a failure.</b>` : ''}
      ${items.some(one => one.item.continues_at && !lacksParts(one.item)) ? 'A handler that has stored its deadline, as the SDKs do, waits again.' : ''}</p>`,
    button: () => label,
    request: () => ['storage/items.run', requests(queue, items, endsJoins)[0]],
    run: async () => {
      if (items.length === 1) {
        return runOne(queue, items[0]);
      }
      const skipped = await run(queue, items, endsJoins);
      return `${count(items.length - skipped, 'item')} returned to the queue${skipped > 0 ? `; ${skipped} had already moved on` : ''}`;
    },
  });
}
