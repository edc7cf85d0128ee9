// @ts-check
// Ends the back-off, delay or wait of items.
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { ask } from './dialog.js';
import { count, number, visible } from '../shared/format.js';

/** @typedef {import('../types.js').StorageItem} StorageItem */

/** Whether an item waits for a time. @param {StorageItem} item */
export const isDelayed = item => Boolean(item.retry_at || item.enqueue_at);

/** @param {StorageItem} item */
export const runLabel = item => (item.retry_at ? 'Retry now' : 'Run now');

/** Previous release: its nodes take an absent `protect_joins` for false. @param {string} queue_name @param {string[]} ids */
const request = (queue_name, ids) => ({ queue_name, ids, protect_joins: true });

/** An item that has failed again since the page was read has a new id, and is found by its origin. @param {string} queue @param {StorageItem[]} items */
async function run(queue, items) {
  /** @type {import('../types.js').StorageItemsRunResponse} */
  const { skipped = [], not_found = [] } = await call('storage/items.run', request(queue, items.map(item => item.id)));
  const origins = items.flatMap(({ id, origin }) => (not_found.includes(id) && origin && origin !== id ? [origin] : []));
  const again = origins.length === 0 ? [] : ((await call('storage/items.run', request(queue, origins))).skipped ?? []);
  return items.length - skipped.length + origins.length - again.length;
}

/** @param {string} queue @param {StorageItem[]} items at least one, each of them retrying or delayed */
export function runNow(queue, items) {
  const [first] = items;
  const label = runLabel(first);
  ask({
    title: `${label.replace(' ', ` ${items.length === 1 ? 'this item' : count(items.length, 'item')} `)}?`,
    body: () => html`<p class="all">${items.length === 1 ? html`<b><bdi>${visible(first.reference || first.id)}</bdi></b> stops waiting and joins` : 'The items stop waiting and join'} the back of the queue.
      The number of attempts is not reset.${items.some(item => item.group && item.retry_at) ? ' A retrying item stays first in its group.' : ''}</p>`,
    button: () => label,
    request: () => ['storage/items.run', request(queue, items.map(item => item.origin || item.id))],
    run: async () => {
      const ran = await run(queue, items);
      return `${count(ran, 'item')} returned to the queue${ran < items.length ? `. ${number(items.length - ran)} had no delay left, or had left the queue` : ''}`;
    },
  });
}

/** @param {import('../data/job.js').Job} job */
function joinEffects({ item, info, parts }) {
  const { total = 0, completed = 0 } = item.parts ?? {};
  const hasDeadParts = parts?.groups?.some(group => group.state === 'dead');
  const handler = info.failure_handlers?.find(one => one.kind === item.kind);
  return html`<li>The job continues as if its wait had timed out, <b>without the results of ${number(total - completed)} of its ${count(total, 'part')}</b>.</li>
    ${item.gather
      ? html`<li><b class="warn">Its gather <bdi>${visible(item.gather)}</bdi> fails, so the job dies unless its code catches that error${handler ? ', and its failure handler runs' : ''}.</b> After that, only a restart can complete the job, and all parts run again.</li>`
      : html`<li>Its handler may treat the missing results as a failure.</li>`}
    <li>The open parts keep running, but the job will not get their results.</li>
    ${hasDeadParts ? html`<li>To keep the finished work, go back and choose <i>Retry failed parts</i>.</li>` : nothing}`;
}

/** Ends a job's wait for its parts, or its sleep. @param {import('../data/job.js').Job} job */
export function stopWaiting(job) {
  const isJoin = job.state === 'waiting_for_parts';
  const stop = { ...request(job.info.queue_name, [job.item.id]), protect_joins: !isJoin };
  ask({
    title: isJoin ? 'Stop waiting for the parts?' : 'End the sleep of this job?',
    body: () => html`<ul class="all effects">${isJoin ? joinEffects(job) : html`<li>The job joins the back of the queue, and continues before its time.</li>`}</ul>`,
    button: () => 'Stop waiting',
    dismiss: 'Go back',
    harm: isJoin,
    request: () => ['storage/items.run', stop],
    run: async () => ((await call('storage/items.run', stop)).skipped ? 'Nothing was changed, because that wait had already ended' : 'The job has stopped waiting, and is back in the queue'),
  });
}
