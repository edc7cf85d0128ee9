// @ts-check
// The names and colours of the states of items and parts.
import { html, nothing } from '../lit-html.js';
import { capital, firstLine, number } from './format.js';
import { link } from '../frame/router.js';

/** @typedef {import('../types.js').StorageItem} StorageItem */

/** For each state, its CSS class and its name. @type {Record<string, [string, string]>} */
const STATES = {
  leased: ['leased', 'leased'],
  retrying: ['warn', 'retrying'],
  delayed: ['scheduled', 'delayed'],
  waiting_for_parts: ['scheduled', 'waiting for parts'],
  waiting_for_signal: ['scheduled', 'waiting for a signal'],
  sleeping: ['scheduled', 'sleeping'],
  cancelling: ['warn', 'cancelling'],
  cancelled: ['cancelled', 'cancelled'],
  completed: ['quiet', 'completed'],
  dead: ['dead', 'dead'],
  dead_lettering: ['dead', 'being dead-lettered'],
  dead_letter: ['dead', 'dead letter'],
  redriving: ['waiting', 'being redriven'],
  failed: ['dead', 'failed'],
  missing: ['dead', 'missing'],
  outgoing: ['waiting', 'being sent'],
  reporting: ['quiet', 'just ended'],
  unknown: ['warn', 'not found in time'],
  gone: ['quiet', 'ended, outcome unknown'],
};

/** The states that are shown only while they have items. */
export const OCCASIONAL = /** @type {const} */ (['waiting_for_parts', 'waiting_for_signal', 'sleeping', 'cancelled']);

/** @param {string} state */
export const stateStyle = state => STATES[state]?.[0] ?? 'waiting';

/** @param {string} state */
export const stateName = state => STATES[state]?.[1] ?? state;

/** @param {string} state */
export const stateTitle = state => capital(stateName(state));

/** @param {string} state */
export const stateTag = state => html`<span class="tag ${stateStyle(state)}">${stateName(state)}</span>`;

/** Whether some parts of an item's last split have not ended. @param {StorageItem} item */
export const lacksParts = ({ parts: { total = 0, completed = 0, failed = 0 } = {} }) => completed + failed < total;

/** The item's phase, except that a dead letter has a state of its own. @param {{item: StorageItem}} found */
export const stateOf = ({ item }) => (item.phase === 'waiting' && item.dead_from ? 'dead_letter' : item.phase);

/** The error for an item's row. The errors of a completed item belong to its history. @param {StorageItem} item */
export const currentError = item => (item.ended_at && !item.dead_reason ? '' : firstLine(item.error));

/** Prefers the origin, which never changes, if the node can find the item by its origin without a scan. @param {StorageItem} item */
export function linkedId(item) {
  const isIndexed = !item.dead_from && (item.parts || item.continues_at || item.ended_at || item.alias || item.has_checkpoints);
  return (isIndexed && item.origin) || item.id;
}

/** The queue that has the item which a lookup in `queue` has returned. @param {string} queue @param {import('../types.js').QueueItem} found */
export const holderOf = (queue, { item, dead_queue }) => (item.phase === 'dead' && item.dead_from === queue && dead_queue) || queue;

/** A link with the current id also has the origin, which finds the item after a retry. @param {string} queue @param {StorageItem} item */
export const itemLink = (queue, item) => link(['item', queue, linkedId(item)], { origin: linkedId(item) === item.origin ? undefined : item.origin });

/** Links to the items of a queue that no column of its row counts. @param {import('../types.js').QueueOverview} line */
export function occasionalCounts(line) {
  const used = OCCASIONAL.filter(state => line[state] > 0);
  return used.length === 0
    ? nothing
    : html`<small class="also">${used.map(state => html`<a href=${link(['queue', line.queue_name, state])}>${number(line[state])} ${stateName(state)}</a>`)}</small>`;
}
