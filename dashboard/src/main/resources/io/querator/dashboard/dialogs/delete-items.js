// @ts-check
// Deletes items of a queue: those that were selected, or all that a search finds.
import { html, nothing } from '../lit-html.js';
import { Refusal, call, isRefusal } from '../data/api.js';
import { ask, isAsking, redraw, told } from './dialog.js';
import { count, number } from '../shared/format.js';
import { MANY } from './queue-actions.js';
import { lacksParts, stateName } from '../shared/states.js';
import { Scan, criteria } from '../data/item-search.js';

/** @typedef {import('../types.js').StorageItem} StorageItem */

const AT_ONCE = 1000;
/** The tab holds the items that it is going to delete. */
const MATCHES_MAX = 100_000;

/** What a deletion does to workflows. @param {StorageItem[]} items */
export const partsWarning = items => html`
  ${items.some(item => lacksParts(item) && item.dead_reason !== 'cancelled')
    ? html`<p class="all"><b class="warn">Open parts keep running when their job is deleted.</b> ${items.some(item => !item.ended_at && !item.dead_from) ? 'To stop the parts too, cancel the job instead.' : ''}</p>`
    : nothing}
  ${items.some(item => item.part !== undefined && !item.ended_at)
    ? html`<p class="all"><b class="warn">A job may be waiting for a deleted part.</b> ${items.some(item => item.dead_from) ? 'That job then waits until its timeout. Cancel the part instead, so that it counts as failed.' : 'The part then counts as failed.'}</p>`
    : nothing}`;

/** Whether an item was still to be run when it was shown. @param {StorageItem} item */
const isUnfinished = item => !item.ended_at && !['dead', 'dead_lettering', 'redriving'].includes(item.phase);

/** The calls of one dialog. A job that has ended since it was shown keeps its record, and is not counted. */
export class Deletion {
  #queue;
  #skipsEnded = true;

  /** @param {string} queue */
  constructor(queue) {
    this.#queue = queue;
  }

  /** The call, as the dialog shows it. @param {StorageItem[]} items @returns {[string, object]} */
  request(items) {
    const skips = items.every(isUnfinished);
    return ['storage/items.delete', this.#body(items.map(item => (skips && item.origin) || item.id), skips)];
  }

  /**
   * A retry gives an item a new id, so the items that are not found are then deleted by their origins. Starting with the origins could
   * take a scan. A kept record is not followed, because its origin leads to the running job after a redrive.
   *
   * @param {StorageItem[]} items
   * @returns {Promise<number>} how many of them were deleted
   */
  async run(items) {
    const unfinished = items.filter(isUnfinished);
    const missed = new Set(await this.#send(unfinished.map(item => item.id), true));
    const origins = unfinished.flatMap(({ id, origin }) => (missed.has(id) && origin && origin !== id ? [origin] : []));
    const missedAgain = await this.#send(origins, true);
    const gone = await this.#send(items.filter(item => !isUnfinished(item)).map(item => item.id), false);
    return items.length - missed.size + origins.length - missedAgain.length - gone.length;
  }

  /** @param {string[]} ids @param {boolean} areUnfinished */
  #body(ids, areUnfinished) {
    return { queue_name: this.#queue, ids, ...(areUnfinished && this.#skipsEnded && { skip_ended: true }) };
  }

  /** @param {string[]} ids @param {boolean} areUnfinished @returns {Promise<string[]>} the ids that were not found */
  async #send(ids, areUnfinished) {
    try {
      return ids.length === 0 ? [] : ((await call('storage/items.delete', this.#body(ids, areUnfinished))).not_found ?? []);
    } catch (problem) {
      // Previous release: its nodes cannot skip ended jobs, and even a listed id can lead to a kept record.
      if (!isRefusal(problem, 'too-old')) {
        throw problem;
      }
      this.#skipsEnded = false;
      throw new Refusal(400, 'Until all nodes are upgraded, this also deletes and counts the kept records of items that have ended in the meantime. Confirm again to delete anyway.', {});
    }
  }
}

/** @param {StorageItem[]} items */
const effects = items => html`<p class="all">${items.some(item => item.ended_at)
    ? 'The kept records are deleted permanently, with their results and progress. Their dead letters stay, but cannot be resumed.'
    : 'The items are deleted permanently, even if they have been leased or retried in the meantime. They do not go to the dead-letter queue, and no failure handler runs.'}</p>
  ${partsWarning(items)}`;

/** @param {number} deleted @param {number} total */
const outcome = (deleted, total) => (deleted === total ? `Deleted ${count(deleted, 'item')}` : `Deleted ${number(deleted)} of ${count(total, 'item')}. The others had already left the queue`);

/** @param {string} queue @param {StorageItem[]} chosen */
export function deleteChosen(queue, chosen) {
  const deletion = new Deletion(queue);
  ask({
    title: `Delete ${count(chosen.length, 'item')} of ${queue}?`,
    body: () => effects(chosen),
    dismiss: 'Go back',
    button: () => `Delete ${number(chosen.length)}`,
    harm: true,
    sure: () => (chosen.length > MANY ? queue : ''),
    request: () => deletion.request(chosen),
    run: async () => outcome(await deletion.run(chosen), chosen.length),
  });
}

/** Finds all matches while the dialog is open, and deletes exactly those. @param {Scan} shown */
export async function deleteAll(shown) {
  const { queue_name: queue, state } = shown.search;
  const scan = new Scan({ ...shown.search, preview: undefined, sort: '', limit: AT_ONCE }, shown.group);
  /** @type {StorageItem[] | undefined} */
  let items;
  const deletion = new Deletion(queue);
  let failure = '';
  let done = 0;
  let deleted = 0;
  const status = (/** @type {number} */ total) =>
    done > 0
      ? html`<b>${number(deleted)} of ${number(total)} deleted.</b> Cancel keeps the rest.`
      : html`<b>${count(total, 'item')} will be deleted</b>, and none that arrive later.${scan.ended ? '' : ' There are more than one deletion can take, so repeat it for the others.'}`;
  /** @type {import('./dialog.js').Question} */
  const question = {
    title: `Delete the items of ${queue} that are ${stateName(state)}?`,
    body: () => html`${criteria(scan)}
      <p class="all" role="status">${items ? status(items.length) : failure || `Counting… ${number(scan.found.length)} so far`}</p>
      ${effects(items ?? [])}`,
    button: () => (items ? `Delete ${number(items.length)}` : 'Delete'),
    harm: true,
    ready: () => Boolean(items?.length),
    sure: () => queue,
    run: async () => {
      const all = items ?? [];
      for (; done < all.length && isAsking(question); done += AT_ONCE) {
        deleted += await deletion.run(all.slice(done, done + AT_ONCE));
        redraw();
      }
      return done < all.length ? `Stopped after deleting ${count(deleted, 'item')}` : outcome(deleted, all.length);
    },
  };
  ask(question);
  try {
    while (!scan.ended && scan.found.length < MATCHES_MAX && isAsking(question)) {
      await scan.more();
      redraw();
    }
    // An item that is retried during the search can be found twice.
    items = [...new Map(scan.found.map(({ item }) => [item.origin || item.id, item])).values()];
  } catch (problem) {
    failure = `The items could not be counted: ${told(problem)}`;
  }
  redraw();
}
