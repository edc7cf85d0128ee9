// @ts-check
// Reads what an item's page shows. A dead job is in two places: its queue keeps its progress, and the dead-letter queue has its payload.
import { Refusal, call } from './api.js';
import { told } from '../dialogs/dialog.js';
import { may } from './permissions.js';
import { stateOf } from '../shared/states.js';
import { keeps } from '../shared/subscriptions.js';

/** @typedef {import('../types.js').Explained} Explained */
/** @typedef {import('../types.js').QueueItem} QueueItem */
/** @typedef {import('../types.js').StorageItem} StorageItem */

/**
 * @typedef {object} Job
 * @property {import('../types.js').QueueInfo} info the queue of the page
 * @property {QueueItem} found
 * @property {StorageItem} item
 * @property {string} state
 * @property {import('../types.js').QueueReason[]} reasons
 * @property {string} source the queue in which the job runs or has died
 * @property {{info: import('../types.js').QueueInfo, item: StorageItem}} [letter] its dead letter
 * @property {boolean} [lacksLetter] whether the dead-letter queue is known not to have the job
 * @property {boolean} [lacksProgress] whether the job had made progress that its queue no longer keeps
 * @property {import('../types.js').QueuePartsResponse} [parts]
 * @property {import('../types.js').Checkpoint[]} checkpoints
 * @property {boolean} [moreCheckpoints]
 * @property {string[]} problems why some of this could not be read
 */

/** For this long after a death, the dead letter may still be on its way. */
const ARRIVAL_MILLIS = 60_000;

/** @param {string} queue @param {string} id empty for the queue itself @param {AbortSignal} [signal] @returns {Promise<Explained>} */
export const explain = (queue, id, signal) => call('queue.explain', { queue_name: queue, id }, signal);

/** @param {string} [queue] @returns {queue is string} */
export const mayRead = queue => Boolean(queue) && may('queue.explain', { queue_name: queue });

export class JobReader {
  checkpointPages = 1;
  /** The dead letter of one kept record. Finding it by its origin may scan the dead-letter queue, so that is not repeated. */
  #letter = { record: '', id: '' };

  forget() {
    this.#letter = { record: '', id: '' };
  }

  /** @param {Explained} why @param {QueueItem} found @param {AbortSignal} signal */
  async read(why, found, signal) {
    const { info, reasons } = why;
    const { item } = found;
    /** @type {Job} */
    const job = { info, found, item, reasons, state: stateOf(found), source: item.dead_from || info.queue_name, checkpoints: [], problems: [] };
    /** @param {string} what */
    const note = what => (/** @type {unknown} */ problem) => {
      if (!(problem instanceof Refusal)) {
        throw problem;
      }
      job.problems.push(`${what} could not be read: ${told(problem)}`);
    };
    await Promise.all([this.#readLetter(job, signal).catch(note('The dead letter')), this.#readProgress(job, why, signal).catch(note('The steps'))]);
    return job;
  }

  /** @param {Job} job @param {AbortSignal} signal */
  async #readLetter(job, signal) {
    const { item, info, found } = job;
    if (item.dead_from && !item.ended_at) {
      job.letter = { info, item };
    } else if (item.ended_at && mayRead(found.dead_queue)) {
      const id = this.#letter.record === item.id ? this.#letter.id : item.origin;
      const there = id ? await explain(found.dead_queue, id, signal) : undefined;
      job.letter = there?.item && !there.item.item.ended_at ? { info: there.info, item: there.item.item } : undefined;
      job.lacksLetter = !job.letter && (!there || Boolean(there.item) || there.reasons[0].code === 'gone');
      const isLost = job.lacksLetter && (!id || id === item.origin) && Date.now() - Date.parse(item.ended_at) > ARRIVAL_MILLIS;
      this.#letter = { record: job.letter || isLost ? item.id : '', id: job.letter?.item.id ?? '' };
    }
  }

  /** @param {Job} job @param {Explained} why @param {AbortSignal} signal */
  async #readProgress(job, why, signal) {
    const { item, source } = job;
    if (!(item.parts || item.has_checkpoints) || !mayRead(source)) {
      return;
    }
    const id = item.origin || item.id;
    const own = item.dead_from ? await explain(source, id, signal) : why;
    job.lacksProgress = own.reasons[0].code === 'gone';
    job.parts = own.parts;
    job.moreCheckpoints = Boolean(own.item?.item.has_checkpoints && keeps(own.info));
    for (let page = 0, pivot = ''; page < this.checkpointPages && job.moreCheckpoints; page++) {
      const { items = [], next = '' } = await call('queue.checkpoints', { queue_name: source, id, pivot, omit_large: true }, signal);
      job.checkpoints.push(...items);
      job.moreCheckpoints = Boolean(next);
      pivot = next;
    }
  }
}
