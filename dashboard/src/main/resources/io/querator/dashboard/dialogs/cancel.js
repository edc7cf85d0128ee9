// @ts-check
// Cancels items together with their parts.
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { ask, below, field, report, text, told } from './dialog.js';
import { count, visible } from '../shared/format.js';
import { explain } from '../data/job.js';
import { MANY } from './queue-actions.js';

/** @typedef {import('../types.js').StorageItem} StorageItem */

/** How many items one call can cancel. */
export const CANCEL_MAX = 1000;

/** A dead letter has already ended, unless it is a part for which a job may still wait. @param {StorageItem} item */
export const isCancellable = item => !item.dead_from || item.part !== undefined;

/** @type {Record<string, string>} */
const OUTCOMES = { cancelled: 'cancelled', cancelling: 'cancelled but still running', completed: 'already completed', dead: 'already dead', gone: 'not found' };

/** @param {StorageItem[]} items @param {import('../types.js').QueueInfo} info */
function handlerEffect(items, { failure_handlers = [] }) {
  const handled = failure_handlers.filter(({ kind }) => items.some(item => item.kind === kind && !item.failed_job));
  return handled.length === 0
    ? html`<li>Finished work is not undone, because this queue has no failure handler for ${items.length === 1 ? 'this item' : 'these items'}.</li>`
    : handled.map(({ kind, handler, final }) => html`<li><b>The failure handler <bdi>${visible(handler)}</bdi> runs</b> for each cancelled <bdi>${visible(kind)}</bdi> job${final ? ', and undoes its finished steps' : ''}.</li>`);
}

/** @param {StorageItem[]} items @param {import('../types.js').QueueInfo} info */
function effects(items, info) {
  const open = items.reduce((sum, { parts: { total = 0, completed = 0, failed = 0 } = {} }) => sum + total - completed - failed, 0);
  return html`<ul class="all effects">
    <li>A cancelled item is never delivered again, and does not go to the dead-letter queue.</li>
    ${open > 0 ? html`<li><b>This also cancels ${count(open, 'open part')}</b>, and any parts below. Those that have a failure handler run it.</li>` : nothing}
    ${open > 0 ? html`<li>Parts that are already dead stay in their dead-letter queue.</li>` : nothing}
    ${items.some(item => item.part !== undefined) ? html`<li>A cancelled part counts as failed in the job that waits for it.</li>` : nothing}
    <li>Running handlers are asked to stop.</li>
    ${handlerEffect(items, info)}
  </ul>`;
}

/** @param {string} queue @param {StorageItem[]} items */
export async function cancel(queue, items) {
  const info = (await explain(queue, '').catch(problem => below.tell(told(problem))))?.info;
  if (!info) {
    return;
  }
  const values = { reason: '' };
  const what = items.length === 1 ? 'this item' : count(items.length, 'item');
  const request = () => ({ queue_name: queue, ids: items.map(item => item.origin || item.id), ...values });
  ask({
    title: `Cancel ${what}?`,
    body: () => html`${effects(items, info)}${field('reason', 'Reason', text(values, 'reason'), 'passed to handlers, and to clients that wait for the result')}`,
    button: () => `Cancel ${what}`,
    dismiss: 'Go back',
    harm: true,
    sure: () => (items.length > MANY ? queue : ''),
    request: () => ['queue.cancel', request()],
    run: async () => {
      /** @type {import('../types.js').QueueCancelResponse} */
      const { items: ended = [], skipped_queues: skipped } = await call('queue.cancel', request());
      const outcome = [...Map.groupBy(ended, one => one.state)].map(([state, some]) => `${count(some.length, 'item')} ${OUTCOMES[state] ?? state}`).join(', ');
      return skipped
        ? report('Some parts may keep running', html`<p class="all">${outcome}. Your key may not cancel parts in these queues: <b>${visible(skipped.join(', '))}</b></p>`)
        : outcome;
    },
  });
}
