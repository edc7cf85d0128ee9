// @ts-check
// The buttons of an item's page.
import { html, nothing } from '../../lit-html.js';
import { call, curl } from '../../data/api.js';
import { cancel, isCancellable } from '../../dialogs/cancel.js';
import { partsWarning } from '../../dialogs/delete-items.js';
import { ask, below, field, text as input, told } from '../../dialogs/dialog.js';
import { copy } from '../../shared/widgets.js';
import { wouldWaitAgain } from '../../data/step-records.js';
import { redrive } from '../../dialogs/redrive.js';
import { rejectedStep, rerunStep, retryParts, retryable, revive } from '../../dialogs/repair.js';
import { isDelayed, runLabel, runNow } from '../../dialogs/retry.js';
import { may } from '../../data/permissions.js';
import { go, link } from '../../frame/router.js';
import { sendSignal } from '../../dialogs/signal.js';
import { lacksParts } from '../../shared/states.js';
import { keeps } from '../../shared/subscriptions.js';

/** @typedef {import('../../data/job.js').Job} Job */
/** @typedef {import('../../types.js').QueueInfo} QueueInfo */

/** @param {unknown} isOffered @param {string} label @param {() => unknown} act @param {string} [style] */
const button = (isOffered, label, act, style = '') =>
  isOffered ? html`<button class="button ${style}" @click=${() => Promise.resolve(act()).catch(problem => below.tell(told(problem)))}>${label}</button>` : nothing;

/** @param {Job} job */
function ofLease({ info, item, state, found: { partition = 0 } }) {
  const mayRetry = state === 'leased' && may('queue.retry', info);
  return [
    button(mayRetry, 'Retry…', () => back(info, partition, item.id)),
    button(item.is_leased && may('queue.release', info), 'Release…', () => release(info.queue_name, partition, [item.id])),
    button(mayRetry && info.dead_queue, 'Dead-letter…', () => giveUp(info.queue_name, partition, item.id), 'harm'),
  ];
}

/** @param {Job} job */
function ofDeadLetter(job) {
  const { letter, source } = job;
  if (!letter || !may('queue.redrive', letter.info) || !may('queue.produce', { queue_name: source })) {
    return nothing;
  }
  const dead_queue = letter.info.queue_name;
  const ids = [letter.item.id];
  const hasProgress = letter.item.step || letter.item.has_checkpoints;
  const mayResume = hasProgress && !job.lacksProgress && !letter.item.undone;
  const step = rejectedStep(job);
  return [
    step && button(mayResume, 'Rerun failed step…', () => rerunStep(job, step, { dead_queue, ids }), step.isLatest ? 'first' : ''),
    button(mayResume, 'Resume…', () => revive(job, { dead_queue, ids, resume: true }), step ? '' : 'first'),
    button(hasProgress, 'Restart…', () => revive(job, { dead_queue, ids, resume: false })),
    button(true, 'Redrive this item…', () => redrive(dead_queue, { ids }), hasProgress ? '' : 'first'),
    button(job.item.dead_from, 'Redrive all with this cause…', () => redrive(dead_queue, { error: letter.item.error ?? '', error_match: 'cause' })),
  ];
}

/** The namespaces of the parts' queues are not known here, so that of the job is assumed. @param {Job} job */
function mayRetryParts(job) {
  const { namespace } = job.info;
  const parts = job.state.startsWith('cancel') ? [] : retryable(job).flatMap(group => group.examples ?? []);
  return parts.some(part => may('queue.redrive', { queue_name: part.dead_queue, namespace }) && may('queue.produce', { queue_name: part.queue_name, namespace }));
}

/** @param {Job} job */
export function actions(job) {
  const { info, item, found, state } = job;
  const queue = info.queue_name;
  const isOpen = !item.ended_at && !['dead', 'dead_lettering', 'redriven', 'redriving', 'cancelling'].includes(state);
  const mayCancel = isOpen && isCancellable(item) && may('queue.cancel', info);
  const isSuspended = found.state === 'split' || item.continues_at;
  const find = () => copy(curl('storage/items.find', { queue_name: queue, id: item.origin || item.id })).then(() => below.tell('Copied'));
  return html`<div class="buttons">
    ${button(mayRetryParts(job), 'Retry failed parts…', () => retryParts(job), state === 'waiting_for_parts' && item.require_success ? 'first' : '')}
    ${ofDeadLetter(job)}
    ${button(isOpen && !item.dead_from && keeps(info) && may('queue.signal', info), 'Send signal…', () => sendSignal(job), item.until ? 'first' : '')}
    ${button((isSuspended || isDelayed(item)) && !wouldWaitAgain(job) && may('storage/items.run', info), isSuspended ? 'Stop waiting…' : `${runLabel(item)}…`, () => runNow(queue, [found]), isSuspended ? '' : 'first')}
    ${button(true, 'Copy as curl', find)}
    ${ofLease(job)}
    ${button(mayCancel, 'Cancel…', () => cancel(queue, [item]), 'harm')}
    ${button(may('storage/items.delete', info), 'Delete…', () => remove(job, mayCancel), 'harm')}
  </div>`;
}

/** @param {QueueInfo} info @param {number} partition @param {string} id */
function back({ queue_name: queue, retry_delay }, partition, id) {
  const values = { delay: '', error: '' };
  const request = () => ({ queue_name: queue, partition, items: [{ id, ...values }] });
  ask({
    title: 'Retry this item?',
    body: () => html`<p class="all">Its consumer loses the lease, and gets an error when it tries to complete the item.</p>
      ${field('delay', 'After', input(values, 'delay', { placeholder: retry_delay ? "the queue's back-off" : 'at once' }), 'such as 10m')}
      ${field('error', 'Why', input(values, 'error'), 'kept with the item')}`,
    button: () => 'Retry',
    request: () => ['queue.retry', request()],
    run: async () => {
      await call('queue.retry', request());
      return 'The item is now at the end of its queue, with a new id';
    },
  });
}

/** @param {string} queue @param {number} partition @param {string[]} ids */
function release(queue, partition, ids) {
  const request = { queue_name: queue, partition, ids };
  ask({
    title: 'Release this item?',
    body: () => html`<p class="all">Its consumer loses the lease. The item keeps its place, and the attempt does not count.</p>`,
    button: () => 'Release',
    request: () => ['queue.release', request],
    run: async () => {
      await call('queue.release', request);
      return 'The next consumer gets the item';
    },
  });
}

/** @param {string} queue @param {number} partition @param {string} id */
function giveUp(queue, partition, id) {
  const values = { error: '' };
  const request = () => ({ queue_name: queue, partition, items: [{ id, dead: true, ...values }] });
  ask({
    title: 'Move this item to the dead-letter queue?',
    body: () => html`<p class="all">Its consumer loses the lease. The item stays in the dead-letter queue until you redrive it.</p>${field('error', 'Why', input(values, 'error'), 'kept with the item')}`,
    button: () => 'Dead-letter',
    harm: true,
    request: () => ['queue.retry', request()],
    run: async () => {
      await call('queue.retry', request());
      go(link(['queue', queue, 'leased']));
      return 'The item is moving to the dead-letter queue';
    },
  });
}

/** @param {Job} job @param {boolean} mayCancel */
function remove({ info, item, found: { partition = 0, dead_queue } }, mayCancel) {
  const request = { queue_name: info.queue_name, partition, ids: [item.id] };
  ask({
    title: 'Delete this item?',
    body: () => html`<p class="all">${item.ended_at && dead_queue
      ? 'Only the kept record is deleted, with its history and progress. The dead letter stays, but can no longer be resumed.'
      : 'The item is deleted permanently and does not go to the dead-letter queue.'}</p>${partsWarning([item])}
      ${mayCancel && lacksParts(item) ? html`<p class="all"><button type="button" class="plain" @click=${() => cancel(info.queue_name, [item])}>Cancel the job and its parts…</button></p>` : nothing}`,
    button: () => 'Delete',
    dismiss: 'Go back',
    harm: true,
    request: () => ['storage/items.delete', request],
    run: async () => {
      if ((await call('storage/items.delete', request)).not_found) {
        return 'Nothing was deleted, because the item has moved or ended in the meantime';
      }
      go(link(['queue', info.queue_name, 'items']));
      return 'Deleted';
    },
  });
}
