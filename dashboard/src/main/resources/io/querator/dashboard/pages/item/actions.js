// @ts-check
// The buttons of an item's page.
import { html, nothing } from '../../lit-html.js';
import { call, curl } from '../../data/api.js';
import { cancel, isCancellable } from '../../dialogs/cancel.js';
import { Deletion, partsWarning } from '../../dialogs/delete-items.js';
import { ask, below, field, given, text as input, told } from '../../dialogs/dialog.js';
import { copy } from '../../shared/widgets.js';
import { wouldWaitAgain } from '../../data/step-records.js';
import { redrive } from '../../dialogs/redrive.js';
import { hasFailedGather, rejectedStep, rerunStep, retryParts, retryable, revive } from '../../dialogs/repair.js';
import { isDelayed, runLabel, runNow, stopWaiting } from '../../dialogs/retry.js';
import { may } from '../../data/permissions.js';
import { go, link } from '../../frame/router.js';
import { sendSignal } from '../../dialogs/signal.js';
import { lacksParts } from '../../shared/states.js';
import { keeps } from '../../shared/subscriptions.js';

/** @typedef {import('../../data/job.js').Job} Job */
/** @typedef {import('../../types.js').QueueInfo} QueueInfo */
/** @typedef {import('../../types.js').StorageItem} StorageItem */

/** @param {unknown} isOffered @param {string} label @param {() => unknown} act @param {string} [style] */
const button = (isOffered, label, act, style = '') =>
  isOffered ? html`<button class="button ${style}" @click=${() => Promise.resolve(act()).catch(problem => below.tell(told(problem)))}>${label}</button>` : nothing;

/** With a strict order, a failing item blocks its group instead. @param {QueueInfo} info @param {StorageItem} item */
const mayDie = (info, item) => !(info.strict_order && item.group);

/** @param {StorageItem} item */
const leaseId = item => item.lease_id ?? item.id;

/** @param {Job} job */
function ofLease({ info, item, state, found: { partition = 0 } }) {
  const mayRetry = state === 'leased' && may('queue.retry', info);
  return [
    button(mayRetry, 'Retry…', () => back(info, partition, item)),
    button(item.is_leased && may('queue.release', info), 'Release…', () => release(info.queue_name, partition, item)),
    button(mayRetry && info.dead_queue && mayDie(info, item), 'Dead-letter…', () => giveUp(info, partition, item), 'harm'),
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
  const onlyRestarts = hasProgress && (job.lacksProgress || letter.item.undone || hasFailedGather(job));
  const mayResume = hasProgress && !onlyRestarts;
  const step = rejectedStep(job);
  return [
    step && button(mayResume, 'Rerun failed step…', () => rerunStep(job, step, { dead_queue, ids }), step.isLatest ? 'first' : ''),
    button(mayResume, 'Resume…', () => revive(job, { dead_queue, ids, resume: true }), step ? '' : 'first'),
    button(hasProgress, 'Restart…', () => revive(job, { dead_queue, ids, resume: false }), onlyRestarts ? 'first' : ''),
    button(!onlyRestarts, 'Redrive this item…', () => redrive(dead_queue, { ids }), hasProgress ? '' : 'first'),
    button(job.item.dead_from, 'Redrive all with this cause…', () => redrive(dead_queue, { error: letter.item.error ?? '', error_match: 'cause' })),
  ];
}

/** The namespaces of the parts' queues are not known here, so that of the job is assumed. @param {Job} job */
function mayRetryParts(job) {
  const { namespace } = job.info;
  const parts = job.state.startsWith('cancel') || hasFailedGather(job) ? [] : retryable(job).flatMap(group => group.examples ?? []);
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
    ${button((isSuspended || isDelayed(item)) && !wouldWaitAgain(job) && may('storage/items.run', info), isSuspended ? 'Stop waiting…' : `${runLabel(item)}…`, () => (isSuspended ? stopWaiting(job) : runNow(queue, [item])), isSuspended ? '' : 'first')}
    ${button(true, 'Copy as curl', find)}
    ${ofLease(job)}
    ${button(mayCancel, 'Cancel…', () => cancel(queue, [item]), 'harm')}
    ${button(may('storage/items.delete', info), 'Delete…', () => remove(job, mayCancel), 'harm')}
  </div>`;
}

/** @param {QueueInfo} info @param {StorageItem} item */
const handlerNote = (info, item) => (!item.failed_job && info.failure_handlers?.some(one => one.kind === item.kind) ? ' Its failure handler runs.' : '');

/** @param {QueueInfo} info @param {number} partition @param {StorageItem} item */
function back(info, partition, item) {
  const values = { delay: '', error: '' };
  const request = () => ({ queue_name: info.queue_name, partition, items: [{ id: leaseId(item), ...given(values, { durations: ['delay'] }) }] });
  const dies = mayDie(info, item) && (item.attempts ?? 0) >= (info.max_attempts || Infinity);
  const fate = info.dead_queue ? `moved to ${info.dead_queue}` : 'deleted';
  ask({
    title: 'Retry this item?',
    body: () => html`<p class="all">Its consumer loses the lease, and gets an error when it tries to complete the item. This counts as a failed attempt.</p>
      ${dies
        ? html`<p class="all"><b class="warn">This is its last attempt, so the item is ${fate} instead.${handlerNote(info, item)}</b> To run it again, go back and release it.</p>`
        : field('delay', 'After', input(values, 'delay', { placeholder: info.retry_delay ? "the queue's back-off" : 'at once' }), 'such as 10 min')}
      ${field('error', 'Why', input(values, 'error'), 'kept with the item')}`,
    button: () => (dies ? 'Fail the item' : 'Retry'),
    harm: dies,
    request: () => ['queue.retry', request()],
    run: async () => {
      await call('queue.retry', request());
      return dies ? `The item had no attempts left, and is ${fate}` : 'The item will be delivered again';
    },
  });
}

/** @param {string} queue @param {number} partition @param {StorageItem} item */
function release(queue, partition, item) {
  const request = { queue_name: queue, partition, ids: [leaseId(item)] };
  const isCancelled = item.phase === 'cancelling';
  ask({
    title: 'Release this item?',
    body: () => html`<p class="all">Its consumer loses the lease. ${isCancelled
      ? 'The item has been cancelled, so it ends now.'
      : 'The item keeps its place, and the attempt does not count.'}</p>`,
    button: () => 'Release',
    request: () => ['queue.release', request],
    run: async () => {
      await call('queue.release', request);
      return isCancelled ? 'The item has ended as cancelled' : 'The item was released';
    },
  });
}

/** @param {QueueInfo} info @param {number} partition @param {StorageItem} item */
function giveUp(info, partition, item) {
  const queue = info.queue_name;
  const values = { error: '' };
  const request = () => ({ queue_name: queue, partition, items: [{ id: leaseId(item), dead: true, ...values }] });
  ask({
    title: 'Move this item to the dead-letter queue?',
    body: () => html`<p class="all">Its consumer loses the lease. The item stays in the dead-letter queue until you redrive it.${handlerNote(info, item)}</p>${field('error', 'Why', input(values, 'error'), 'kept with the item')}`,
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
function remove({ info, item, found: { dead_queue } }, mayCancel) {
  const deletion = new Deletion(info.queue_name);
  ask({
    title: 'Delete this item?',
    body: () => html`<p class="all">${item.ended_at && dead_queue
      ? 'Only the kept record is deleted, with its history and progress. The dead letter stays, but can no longer be resumed.'
      : 'The item is deleted permanently and does not go to the dead-letter queue.'}</p>${partsWarning([item])}
      ${mayCancel && lacksParts(item) ? html`<p class="all"><button type="button" class="plain" @click=${() => cancel(info.queue_name, [item])}>Cancel the job and its parts…</button></p>` : nothing}`,
    button: () => 'Delete',
    dismiss: 'Go back',
    harm: true,
    request: () => deletion.request([item]),
    run: async () => {
      if ((await deletion.run([item])) === 0) {
        return 'Nothing was deleted, because the item had already left the queue';
      }
      go(link(['queue', info.queue_name, 'items']));
      return 'Deleted 1 item';
    },
  });
}
