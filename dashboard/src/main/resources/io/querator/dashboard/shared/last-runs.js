// @ts-check
// Looks up what became of the last run of each schedule, without delaying the queue's page.
import { html } from '../lit-html.js';
import { Refusal, call } from '../data/api.js';
import { told } from '../dialogs/dialog.js';
import { may } from '../data/permissions.js';
import { currentError, holderOf, itemLink, stateOf, stateTag } from './states.js';

/** @typedef {import('../types.js').Schedule} Schedule */
/** @typedef {{queue?: string, found?: import('../types.js').QueueItem, problem?: string}} Run */

/** A lookup may scan a queue, so it is repeated only after this many times as long as the lookups of all schedules would take. */
const SPARING = 20;

/** @param {string[]} queues @param {string} id @param {AbortSignal} signal @returns {Promise<Run>} */
async function lookUp(queues, id, signal) {
  for (const queue of queues) {
    try {
      const found = await call('storage/items.find', { queue_name: queue, id, request_timeout: '1s' }, signal);
      if (holderOf(queue, found) === queue) {
        return { queue, found };
      }
    } catch (problem) {
      if (!signal.aborted && !(problem instanceof Refusal && problem.message.startsWith('invalid storage id;'))) {
        return { problem: told(problem) };
      }
    }
  }
  return {};
}

export class LastRuns {
  /** By the name of the schedule. @type {Map<string, Run & {id: string, validUntil: number}>} */
  #runs = new Map();

  forget() {
    this.#runs.clear();
  }

  /** @param {Pick<import('../types.js').Explained, 'schedules' | 'info'>} why @param {AbortSignal} signal @param {() => void} draw */
  async refresh({ schedules = [], info: { queue_name, dead_queue, namespace } }, signal, draw) {
    const queues = dead_queue && may('queue.explain', { queue_name: dead_queue, namespace }) ? [queue_name, dead_queue] : [queue_name];
    for (const { name, last_id: id } of schedules) {
      const known = this.#runs.get(name);
      const begun = performance.now();
      if (!id || (known && (begun < known.validUntil || (known.id === id && known.found?.item.phase === 'completed')))) {
        continue;
      }
      const run = await lookUp(queues, id, signal);
      if (signal.aborted) {
        return;
      }
      this.#runs.set(name, { ...run, id, validUntil: begun + (performance.now() - begun) * SPARING * schedules.length });
      draw();
    }
  }

  /** @param {Schedule} schedule */
  view({ name, last_id }) {
    const run = this.#runs.get(name);
    if (!run) {
      return html`<span class="zero">${last_id ? '…' : '–'}</span>`;
    }
    const { queue = '', found, problem } = run;
    return found
      ? html`<span class="cut" title=${currentError(found.item)}><a href=${itemLink(queue, found.item)}>${stateTag(stateOf(found))}</a> <bdi class="soft">${currentError(found.item)}</bdi></span>`
      : html`<span class="soft" title=${problem ?? 'The run has ended, and the queue has not kept its outcome'}>${problem ? 'unknown' : 'not kept'}</span>`;
  }
}
