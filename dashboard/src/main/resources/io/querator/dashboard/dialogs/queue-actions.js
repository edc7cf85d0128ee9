// @ts-check
// What can be done with a queue, each as a question.
import { html, nothing } from '../lit-html.js';
import { Refusal, call, isRefusal } from '../data/api.js';
import { ask, field, given, keep, text, tick } from './dialog.js';
import { whole } from '../data/queue-statistics.js';
import { count, number } from '../shared/format.js';
import { places } from '../data/permissions.js';
import { go, link } from '../frame/router.js';

/** @typedef {import('../types.js').QueueInfo} QueueInfo */
/** @typedef {import('../types.js').QueueOverview} QueueOverview */

/** Above this, the queue's name must be typed. */
export const MANY = 100;

const SAVE_ATTEMPTS = 5;

const SETTING_TYPES = {
  numbers: ['requested_partitions', 'max_attempts', 'retry_factor'],
  durations: ['lease_timeout', 'expire_timeout', 'retry_delay', 'retry_delay_max', 'keep'],
  names: ['queue_name', 'namespace', 'dead_queue'],
};

/** @param {Record<string, string>} values @param {Record<string, string>} [defaults] of a new queue */
const limits = (values, defaults) => html`
  ${field('lease_timeout', 'Lease', text(values, 'lease_timeout', { required: !defaults, placeholder: defaults?.lease_timeout }), 'how long a consumer has for an item (visibility timeout), such as 30s, 5m, 1h')}
  ${field('expire_timeout', 'Expires', text(values, 'expire_timeout', { required: !defaults, placeholder: defaults?.expire_timeout }), 'how long an item may wait in total (retention)')}
  ${field('max_attempts', 'Attempts', text(values, 'max_attempts', { placeholder: defaults?.max_attempts }), 'before the item is dead-lettered; 0 for no limit')}
  ${field('dead_queue', 'Dead-letter queue', text(values, 'dead_queue', { placeholder: defaults?.dead_queue }), defaults ? 'receives failed and expired items' : 'receives failed and expired items; if you remove it, they are deleted')}
  ${field('retry_delay', 'Retry after', text(values, 'retry_delay', { placeholder: defaults?.retry_delay }), 'the longest back-off after the first failure')}
  ${field('retry_factor', 'Factor', text(values, 'retry_factor', { placeholder: defaults?.retry_factor }), 'how much the back-off grows with each failure')}
  ${field('retry_delay_max', 'At most', text(values, 'retry_delay_max', { placeholder: defaults?.retry_delay_max }))}
  ${field('keep', 'Keep', text(values, 'keep', { placeholder: 'nothing' }), 'how long completed, dead and cancelled items are kept, with results')}`;

/** @param {{strict: boolean}} order */
const strictOrder = order => tick(order, 'strict', 'Strict order: a failing item blocks its group instead of dying');

export function newQueue() {
  const allowed = places('queues.create');
  const values = {
    queue_name: '',
    namespace: allowed.includes('*') ? '' : allowed[0],
    requested_partitions: '',
    lease_timeout: '',
    expire_timeout: '',
    max_attempts: '',
    dead_queue: '',
    retry_delay: '',
    retry_factor: '',
    retry_delay_max: '',
    keep: '',
  };
  const without = { dead: false };
  const order = { strict: false };
  const request = () => ({
    ...given(values, SETTING_TYPES),
    ...(without.dead && { dead_queue: '' }),
    ...(order.strict && { strict_order: true }),
    create_only: true,
  });
  /** What the node uses for an empty field. */
  const defaults = () => {
    const dead = !without.dead && !values.queue_name.endsWith('-dead');
    return {
      lease_timeout: '1m',
      expire_timeout: '30d',
      max_attempts: dead || (values.dead_queue && !without.dead) ? '10' : '0',
      dead_queue: dead ? `${values.queue_name || 'NAME'}-dead` : 'none',
      retry_delay: '1s',
      retry_factor: '2',
      retry_delay_max: '1h',
    };
  };
  ask({
    title: 'New queue',
    body: () => html`
      ${field('queue_name', 'Name', text(values, 'queue_name', { required: true, placeholder: 'orders.paid' }), 'only the name is required')}
      ${field('namespace', 'Namespace', text(values, 'namespace', { placeholder: 'none' }), 'the namespace that the queue belongs to')}
      ${field('requested_partitions', 'Partitions', text(values, 'requested_partitions', { placeholder: '1' }), 'one keeps all items in order; more increase throughput')}
      ${limits(values, defaults())}
      ${tick(without, 'dead', 'No dead-letter queue: delete dead items')}
      ${strictOrder(order)}`,
    button: () => 'Create',
    request: () => ['queues.put', request()],
    run: async () => {
      await call('queues.put', request());
      go(link(['queue', values.queue_name]));
      return `${values.queue_name} was created`;
    },
  });
}

/** @param {QueueInfo} info */
const settingValues = info => ({
  lease_timeout: info.lease_timeout,
  expire_timeout: info.expire_timeout,
  max_attempts: String(info.max_attempts ?? 0),
  dead_queue: info.dead_queue ?? '',
  retry_delay: info.retry_delay ?? '',
  retry_factor: info.retry_factor ? String(info.retry_factor) : '',
  retry_delay_max: info.retry_delay_max ?? '',
  keep: info.keep ?? '',
  requested_partitions: String(info.requested_partitions),
});

/** Saves only the fields that were edited, so that it undoes nobody else's change. @param {QueueInfo} info */
export function settings(info) {
  /** @type {Record<string, string>} */
  const shown = settingValues(info);
  const values = { ...shown };
  const order = { strict: Boolean(info.strict_order) };
  const edited = () => Object.fromEntries(Object.entries(values).filter(([name, value]) => value !== shown[name]));
  const request = (stored = info) => ({
    queue_name: info.queue_name,
    reference: stored.reference,
    // for fields that were emptied: left out, these would stay as they are
    retry_delay: '0s',
    retry_factor: 0,
    retry_delay_max: '0s',
    ...(stored.keep && { keep: '0s' }),
    ...(order.strict !== Boolean(info.strict_order) && { strict_order: order.strict }),
    ...(edited().dead_queue === '' && { dead_queue: '' }),
    ...given({ ...settingValues(stored), ...edited() }, SETTING_TYPES),
  });
  ask({
    title: `Settings of ${info.queue_name}`,
    body: () => html`${limits(values)}
      ${field('requested_partitions', 'Partitions', text(values, 'requested_partitions'), 'if you lower the number, the last partitions are drained first')}
      ${info.topic ? nothing : strictOrder(order)}`,
    button: () => 'Save',
    request: () => ['queues.update', request()],
    run: async () => {
      for (let attempt = 1; ; attempt++) {
        const stored = await call('queues.info', { queue_name: info.queue_name });
        try {
          await call('queues.update', { ...request(stored), if_updated_at: stored.updated_at });
          return 'Saved';
        } catch (problem) {
          if (!isRefusal(problem, 'changed') || attempt === SAVE_ATTEMPTS) {
            throw problem;
          }
        }
      }
    },
  });
}

/** @param {string} queue */
export function produce(queue) {
  const values = { kind: '', reference: '', delay: '', priority: '', tenant: '', group: '', utf8: '' };
  const request = () => ({ queue_name: queue, request_timeout: '1m', items: [given(values, { numbers: ['priority'], durations: ['delay'] })] });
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
    request: () => ['queue.produce', request()],
    run: async () => {
      await call('queue.produce', request());
      return 'Stored';
    },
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
      return 'Removed';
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
    body: () => html`${items.warning()}<p class="all">${items.size() > 0 ? `It has ${count(items.size(), 'item')}, which will be deleted too.` : items.excess ? '' : 'It is empty.'} Calls to this queue will fail, and subscriptions from and to it are deleted. Queues that use it as their dead-letter queue keep their dead items until it exists again.</p>`,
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
