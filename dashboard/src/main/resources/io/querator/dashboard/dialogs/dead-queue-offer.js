// @ts-check
// Offers to add the dead-letter queues to the queues of a new key. Without them, the key can neither see nor redrive dead items.
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { redraw, told } from './dialog.js';
import { covers, may } from '../data/permissions.js';

const QUEUES_MAX = 10_000;
const NAMED_MAX = 3;

/** @param {string[]} patterns @param {import('../types.js').QueueInfo[]} queues */
function missingDeadQueues(patterns, queues) {
  const isCovered = (/** @type {string} */ name) => patterns.some(pattern => covers(pattern, name));
  const existing = queues.filter(queue => isCovered(queue.queue_name));
  const future = patterns.filter(pattern => !existing.some(queue => covers(pattern, queue.queue_name))).map(queue_name => ({ queue_name, dead_queue: undefined }));
  const inUse = new Set(queues.map(queue => queue.dead_queue));
  const byDefault = (/** @type {string} */ name) => (name.endsWith('-dead') || inUse.has(name) ? '' : `${name}-dead`);
  const names = [...existing, ...future].map(({ queue_name, dead_queue }) => dead_queue ?? byDefault(queue_name));
  return [...new Set(names)].filter(name => name && !isCovered(name));
}

/** Starts to read the queues, and returns the view of the offer. @param {Record<string, string>} values of the form, with the patterns in `queues` */
export function deadQueueOffer(values) {
  /** @type {import('../types.js').QueueInfo[]} */
  let queues = [];
  let problem = '';
  if (may('queues.list')) {
    call('queues.list', { limit: QUEUES_MAX }).then(({ items = [] }) => (queues = items), cause => (problem = told(cause))).then(redraw);
  }
  return () => {
    const missing = missingDeadQueues(values.queues.split(/[\s,]+/).filter(Boolean), queues);
    const add = () => {
      values.queues = [values.queues.replace(/[\s,]+$/, ''), ...missing].join(', ');
      redraw();
      document.getElementById('queues')?.focus();
    };
    return missing.length === 0
      ? nothing
      : html`<small>The key could neither see nor redrive the dead items of these queues.
          <button type="button" class="plain" @click=${add}>Add <bdi>${missing.length > NAMED_MAX ? `${missing.length} dead-letter queues` : missing.join(', ')}</bdi></button>
          ${problem && `This is only the default name, because the queues could not be read: ${problem}`}</small>`;
  };
}
