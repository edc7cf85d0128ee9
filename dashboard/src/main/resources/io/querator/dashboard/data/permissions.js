// @ts-check
// What the caller may do. The rest is not offered; the node checks each call again.
import { call, key } from './api.js';

/** @typedef {import('../types.js').AccessMeResponse} Me */

/** Calls whose permission is not called as they are. @type {Record<string, string>} */
const PERMISSIONS = {
  'access.overview': 'apikey.list',
  'dead.overview': 'queue.stats',
  'queue.explain': 'queue.stats',
  'queue.pause': 'queue.update',
  'queue.redrive': 'queue.clear',
  'queue.release': 'queue.complete',
  'queue.resume': 'queue.update',
  'queues.overview': 'queue.stats',
  'queues.put': 'queue.create',
  'redrives.stop': 'queue.clear',
  'schedules.delete': 'queue.update',
  'schedules.list': 'queue.stats',
  'schedules.put': 'queue.update',
  'schedules.run': 'queue.produce',
  'storage/items.delete': 'queue.clear',
  'storage/items.run': 'queue.update',
  'storage/items.search': 'queue.stats',
  'subscriptions.delete': 'queue.update',
  'subscriptions.put': 'queue.lease',
  'cluster.drain': 'cluster.update',
};

/** @type {Promise<Me> | undefined} */
let asked;
/** @type {Me} */
let known = { mode: '' };

export const me = () => known;

/** Asks who the caller is; once, unless `forget` was called. */
export function learn() {
  const usedKey = key.get();
  asked ??= call('access.me', {}).then(
    answer => (usedKey === key.get() ? (known = answer) : answer),
    problem => {
      asked = undefined;
      throw problem;
    },
  );
  return asked;
}

/** The key was refused something, so its rights may have changed. */
export const forget = () => (asked = undefined);

document.addEventListener('key', () => {
  known = { mode: '' };
  forget();
});

/** Asks again who the caller is. */
export async function rightsHaveChanged() {
  const rights = () => JSON.stringify([known.grants, known.queues]);
  const before = rights();
  forget();
  await learn();
  return rights() !== before;
}

/** The permission that a call needs. @param {string} name */
export const permission = name => PERMISSIONS[name] ?? name.replace('s.', '.');

/** Whether a text that may have `*` for any text stands for another one. @param {string} pattern @param {string} text */
export function covers(pattern, text) {
  const parts = pattern.split('*').map(part => part.replace(/[.+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`, 's').test(text);
}

/** Where permissions on the whole cluster are asked for. A role that is bound there counts in all namespaces. */
export const SYSTEM = '_system';

/** The namespaces in which a call is allowed; `*` stands for all. @param {string} name */
export const places = name => (known.grants ?? []).filter(grant => grant.permissions.some(given => covers(given, permission(name)) || (name === 'queue.cancel' && given === 'queue.clear'))).map(grant => grant.namespace);

/**
 * Whether a call is worth offering.
 *
 * @param {string} name such as `queue.produce`
 * @param {{queue_name?: string, namespace?: string}} [about] as far as it is known
 */
export function may(name, about = {}) {
  const { queues = [] } = known;
  const ofQueues = permission(name).startsWith('queue.');
  const { queue_name: queue, namespace = ofQueues ? undefined : SYSTEM } = about;
  // a key for some queues is good for calls on these only
  const fits = queues.length === 0 || (ofQueues && (queue === undefined || queues.some(pattern => covers(pattern, queue))));
  return fits && places(name).some(place => place === '*' || namespace === undefined || place === namespace);
}
