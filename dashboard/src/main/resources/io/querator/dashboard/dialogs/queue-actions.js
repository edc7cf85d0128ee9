// @ts-check
// What can be done with a queue, each as a question.
import { html, nothing } from '../lit-html.js';
import { Refusal, call, idempotencyKey, isRefusal } from '../data/api.js';
import { ask, below, field, given, keep, report, text, tick } from './dialog.js';
import { whole } from '../data/queue-statistics.js';
import { count, number } from '../shared/format.js';
import { go, link } from '../frame/router.js';

/** @typedef {import('../types.js').QueueInfo} QueueInfo */
/** @typedef {import('../types.js').QueueOverview} QueueOverview */

/** Above this, the queue's name must be typed. */
export const MANY = 100;

/** @param {unknown} problem */
function notLoaded(problem) {
  console.error(problem);
  below.tell('The form could not be loaded. Reload the dashboard.');
}

export const newQueue = () => import('./queue-settings.js').then(forms => forms.newQueue(), notLoaded);

/** @param {QueueInfo} info */
export const settings = info => import('./queue-settings.js').then(forms => forms.settings(info), notLoaded);

/**
 * The parts of a question that produce one item. All attempts share an idempotency key, so a second click after a lost response adds no
 * second item.
 *
 * @param {string} queue
 * @param {() => object} item
 * @returns {Pick<import('./dialog.js').Question, 'request' | 'ifUnknown' | 'run'>}
 */
export function producing(queue, item) {
  const idempotency_key = idempotencyKey();
  const request = () => ({ queue_name: queue, request_timeout: '1m', items: [item()] });
  return {
    request: () => ['queue.produce', request()],
    ifUnknown: 'You can send it again from this dialog: within 15 minutes, the item is not added twice.',
    run: async () => {
      try {
        const { repeated } = await call('queue.produce', { ...request(), idempotency_key });
        return repeated ? `The earlier attempt had already added the item to ${queue}` : `1 item was added to ${queue}`;
      } catch (problem) {
        if (problem instanceof Refusal && problem.message.includes('used for a request with other items')) {
          return report('The earlier attempt has succeeded', html`<p class="all">The item was added as you first sent it. Your later changes were not stored.</p>`);
        }
        throw problem;
      }
    },
  };
}

/** @param {string} queue */
export function produce(queue) {
  const values = { kind: '', reference: '', delay: '', priority: '', tenant: '', group: '', utf8: '' };
  ask({
    title: `Produce an item into ${queue}`,
    body: () => html`
      ${field('kind', 'Kind', text(values, 'kind', { placeholder: 'welcome-email' }))}
      ${field('reference', 'Reference', text(values, 'reference', { placeholder: 'user-123' }))}
      ${field('delay', 'Delay', text(values, 'delay', { placeholder: 'none' }), 'such as 10m')}
      ${field('priority', 'Priority', text(values, 'priority', { placeholder: '3' }), '1 is leased first, 5 last')}
      ${field('tenant', 'Tenant', text(values, 'tenant'), 'the tenant whose fair share and rate limits apply')}
      ${field('group', 'Group', text(values, 'group'), 'items of one group are processed in order')}
      ${field('utf8', 'Payload', html`<textarea id="utf8" rows="6" spellcheck="false" .value=${values.utf8} @input=${keep(values, 'utf8')}></textarea>`)}`,
    button: () => 'Produce',
    ...producing(queue, () => given(values, { numbers: ['priority'], durations: ['delay'] })),
  });
}

/** @param {string} queue */
export function pause(queue) {
  const what = { lease: true, produce: false };
  const values = { note: '' };
  const request = () => ({ queue_name: queue, ...what, ...given(values) });
  ask({
    title: `Pause ${queue}?`,
    body: () => html`
      ${tick(what, 'lease', 'Stop deliveries; lease calls wait')}
      ${tick(what, 'produce', 'Reject new items')}
      ${field('note', 'Note', text(values, 'note', { placeholder: 'why, and until when' }), 'shown in the dashboard and by explain')}`,
    button: () => 'Pause',
    ready: () => what.lease || what.produce,
    request: () => ['queue.pause', request()],
    run: async () => {
      await call('queue.pause', request());
      return `${queue} is paused`;
    },
  });
}

/** @param {string} queue */
export function resume(queue) {
  const request = { queue_name: queue };
  ask({
    title: `Resume ${queue}?`,
    body: () => html`<p class="all">Consumers get items again, even during a hold, and new items are accepted.</p>`,
    button: () => 'Resume',
    request: () => ['queue.resume', request],
    run: async () => {
      await call('queue.resume', request);
      return `${queue} is resumed`;
    },
  });
}

/**
 * The counts that a removal shows. Items can arrive while the question is open, so they are counted again after the answer. If there are
 * more, the question is asked a second time, and then includes the items that are still to come.
 *
 * @param {QueueOverview} line
 * @param {(line: QueueOverview) => number} size how much would be deleted
 */
export function tally(line, size) {
  const counted = {
    line,
    /** Why more may be deleted than is shown, or empty. */
    excess: line.not_served ? 'Some partitions are unavailable, and were not counted.' : '',
    size: () => size(counted.line),
    warning: () => (counted.excess ? html`<p class="all" role="alert"><b class="warn">${counted.excess}</b> Items that arrive meanwhile may be deleted too.</p>` : nothing),
    /** Whether the question must be asked again. @param {string} [refusal] of a call that has found the count outdated */
    async isOutdated(refusal = '') {
      if (counted.excess) {
        return false;
      }
      const shown = counted.size();
      counted.line = whole((await call('queue.explain', { queue_name: line.queue_name })).figures);
      counted.excess = counted.size() > shown || counted.line.not_served ? 'The count has changed, so nothing was deleted yet.' : refusal;
      return Boolean(counted.excess);
    },
  };
  return counted;
}

/** A job that waits within a workflow is removed with the scheduled items, even if it has a group and counts as queued. @param {QueueOverview} line */
const scheduled = line => line.scheduled + line.queued - line.waiting;

/** @param {QueueOverview} shown */
export function clear(shown) {
  const what = { queue: true, scheduled: false, destructive: false };
  const request = () => ({ queue_name: shown.queue_name, ...what, destructive: what.queue && what.destructive });
  const items = tally(shown, line => (what.queue ? line.waiting : 0) + (what.scheduled ? scheduled(line) : 0) + (request().destructive ? line.leased : 0));
  /** @type {import('./dialog.js').Question} */
  const question = {
    title: `Remove items of ${shown.queue_name}?`,
    body: () => html`${items.warning()}
      ${tick(what, 'queue', `${count(items.line.waiting, 'waiting item')}`)}
      ${what.queue ? tick(what, 'destructive', `and ${count(items.line.leased, 'leased item')}, even though consumers are processing them`) : nothing}
      ${tick(what, 'scheduled', `${count(scheduled(items.line), 'scheduled item')}`)}
      ${items.line.exclusive ? html`<p class="all"><b class="warn">The scheduled items include jobs that wait within a workflow.</b> Their parts in other queues keep running.</p>` : nothing}
      <p class="all soft">They are deleted permanently and do not go to the dead-letter queue.</p>`,
    button: () => `Remove ${number(items.size())}`,
    harm: true,
    sure: () => (items.size() > MANY ? shown.queue_name : ''),
    ready: () => what.queue || what.scheduled,
    request: () => ['queue.clear', request()],
    run: async () => {
      if (await items.isOutdated()) {
        return question;
      }
      if (items.size() === 0 && !items.excess) {
        return 'There was nothing to remove';
      }
      await call('queue.clear', request());
      return `The items were removed. There were ${number(items.size())} at the last count`;
    },
  };
  ask(question);
}

/** A queue that is shown as empty is deleted without `force`, so the node refuses if an item has arrived since. @param {QueueOverview} shown */
export function remove(shown) {
  const { queue_name } = shown;
  const items = tally(shown, line => line.queued + line.leased + line.scheduled + line.kept + (line.outgoing ?? 0));
  const request = () => ({ queue_name, force: items.size() > 0 || Boolean(items.excess) });
  /** @type {import('./dialog.js').Question} */
  const question = {
    title: `Delete ${queue_name}?`,
    body: () => html`${items.warning()}<p class="all">${items.size() > 0 ? `It has ${count(items.size(), 'item')}, which will be deleted too.` : items.excess ? '' : 'It is empty.'} Calls to this queue will fail, and its schedules and the subscriptions from and to it are deleted.${shown.dead_queue ? ` Its dead-letter queue ${shown.dead_queue} stays.` : ''} Queues that use it as their dead-letter queue keep their dead items until it exists again.</p>`,
    button: () => 'Delete the queue',
    harm: true,
    sure: () => queue_name,
    request: () => ['queues.delete', request()],
    run: async () => {
      if (await items.isOutdated()) {
        return question;
      }
      try {
        await call('queues.delete', request());
      } catch (problem) {
        const isInUse = problem instanceof Refusal && problem.code === 400 && !isRefusal(problem, 'no-queue');
        if (isInUse && !request().force && (await items.isOutdated('The queue has items or schedules, or is the dead-letter queue of another queue.'))) {
          return question;
        }
        throw problem;
      }
      go(link(['queues']));
      return `${queue_name} was deleted`;
    },
  };
  ask(question);
}
