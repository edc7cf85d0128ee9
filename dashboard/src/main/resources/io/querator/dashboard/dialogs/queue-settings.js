// @ts-check
// The forms that create a queue and change its settings. They are loaded when one is first opened.
import { html, nothing } from '../lit-html.js';
import { call, isRefusal } from '../data/api.js';
import { ask, field, given, text, tick } from './dialog.js';
import { count, duration, number, secondsOf } from '../shared/format.js';
import { places } from '../data/permissions.js';
import { go, link } from '../frame/router.js';

/** @typedef {import('../types.js').QueueInfo} QueueInfo */

const SAVE_ATTEMPTS = 5;

const SETTING_TYPES = {
  numbers: ['requested_partitions', 'max_attempts', 'retry_factor'],
  durations: ['lease_timeout', 'expire_timeout', 'retry_delay', 'retry_delay_max', 'keep'],
  names: ['queue_name', 'namespace', 'dead_queue'],
};

/** @param {Record<string, string>} values @param {Record<string, string>} [defaults] of a new queue */
const limits = (values, defaults) => html`
  ${field('lease_timeout', 'Lease', text(values, 'lease_timeout', { required: !defaults, placeholder: defaults?.lease_timeout }), 'how long a consumer has for an item (visibility timeout), such as 30 s, 5 min or 1 h')}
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
  const name = () => values.queue_name.trim();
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
    const dead = !without.dead && !name().endsWith('-dead');
    return {
      lease_timeout: '1 min',
      expire_timeout: '30 d',
      max_attempts: dead || (values.dead_queue && !without.dead) ? '10' : '0',
      dead_queue: dead ? `${name() || 'NAME'}-dead` : 'none',
      retry_delay: '1 s',
      retry_factor: '2',
      retry_delay_max: '1 h',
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
      go(link(['queue', name()]));
      return `${name()} was created`;
    },
  });
}

/** @param {QueueInfo} info */
const settingValues = info => ({
  lease_timeout: duration(info.lease_timeout),
  expire_timeout: duration(info.expire_timeout),
  max_attempts: String(info.max_attempts ?? 0),
  dead_queue: info.dead_queue ?? '',
  retry_delay: duration(info.retry_delay ?? ''),
  retry_factor: info.retry_factor ? String(info.retry_factor) : '',
  retry_delay_max: duration(info.retry_delay_max ?? ''),
  keep: duration(info.keep ?? ''),
  requested_partitions: String(info.requested_partitions),
});

/** Says how many kept items a lower `keep` deletes. One search decides that, unless there are very many. @param {QueueInfo} info @param {number} seconds */
async function lostHistory({ queue_name }, seconds) {
  /** @type {import('../types.js').StorageItemsSearchResponse} */
  const { items = [], next, figures } = await call('storage/items.search', { queue_name, state: 'kept', older_than: `${seconds.toFixed(3)}s`, limit: 1000 });
  const kept = count(figures?.kept ?? 0, 'kept item');
  const which = seconds === 0 ? `All ${kept}` : next ? `Up to ${kept}` : `${number(items.length)} of ${kept}`;
  return html`<b class="warn">${which} will be deleted</b>, with their results and history. ${seconds === 0
    ? 'Workflows, aliases and failure handlers stop working in this queue, and its dead jobs cannot be resumed.'
    : 'This applies to every item that ended longer ago than the new time. Such a dead job cannot be resumed.'}`;
}

/** What a change of the settings deletes or lets die. @param {QueueInfo} stored @param {Partial<QueueInfo>} change */
async function losses(stored, { keep = stored.keep ?? '0s', dead_queue, strict_order }) {
  return [
    secondsOf(keep) < secondsOf(stored.keep ?? '0s') && (await lostHistory(stored, secondsOf(keep))),
    stored.dead_queue && dead_queue === '' && html`<b class="warn">Items that die or expire will be deleted</b>, and so are those that are still on their way to <bdi>${stored.dead_queue}</bdi>. The items in that queue stay there.`,
    stored.strict_order && strict_order === false && html`<b class="warn">Items with a group can die again</b>, and those that have waited too long expire now.`,
  ].filter(Boolean);
}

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
    ...(edited().dead_queue?.trim() === '' && { dead_queue: '' }),
    ...given({ ...settingValues(stored), ...edited() }, SETTING_TYPES),
  });
  /** @param {boolean} isConfirmed whether the user has seen what the change deletes @returns {Promise<string | import('./dialog.js').Question>} */
  async function save(isConfirmed) {
    for (let attempt = 1; ; attempt++) {
      const stored = await call('queues.info', { queue_name: info.queue_name });
      const lost = isConfirmed ? [] : await losses(stored, request(stored));
      if (lost.length > 0) {
        return confirmation(lost);
      }
      try {
        await call('queues.update', { ...request(stored), if_updated_at: stored.updated_at });
        return 'Saved';
      } catch (problem) {
        if (!isRefusal(problem, 'changed') || attempt === SAVE_ATTEMPTS) {
          throw problem;
        }
      }
    }
  }
  /** @param {unknown[]} lost @returns {import('./dialog.js').Question} */
  const confirmation = lost => ({
    title: `Save these settings of ${info.queue_name}?`,
    body: () => html`<ul class="all effects">${lost.map(one => html`<li>${one}</li>`)}</ul>`,
    button: () => 'Save anyway',
    dismiss: 'Go back',
    back: form,
    harm: true,
    sure: () => info.queue_name,
    run: () => save(true),
  });
  /** @type {import('./dialog.js').Question} */
  const form = {
    title: `Settings of ${info.queue_name}`,
    body: () => html`${limits(values)}
      ${field('requested_partitions', 'Partitions', text(values, 'requested_partitions', { required: true }), 'if you lower the number, the last partitions are drained first')}
      ${info.topic ? nothing : strictOrder(order)}`,
    button: () => 'Save',
    request: () => ['queues.update', request()],
    run: () => save(false),
  };
  ask(form);
}
