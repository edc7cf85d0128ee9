// @ts-check
// Finds a queue by its name, and an item by an id that it has or had, in whatever queue it is.
import { html } from './lit-html.js';
import { Refusal, call } from './api.js';
import { figures } from './figures.js';
import { count } from './format.js';
import { nothingHere } from './parts.js';
import { instead, link } from './router.js';

const ID = /^[0-9A-Za-z]{27}$/;
const QUEUES_MAX = 10_000;
const AT_ONCE = 8;

/** @param {string} id @param {AbortSignal} signal */
const inQueue = (id, signal) => async (/** @type {string} */ queue) => {
  try {
    const { item } = await call('storage/items.find', { queue_name: queue, id, request_timeout: '2s' }, signal);
    return item ? [link(['item', queue, item.id])] : [];
  } catch (problem) {
    if (problem instanceof Refusal && problem.code < 500) {
      return []; // it is not there, or could not be found in time
    }
    throw problem;
  }
};

/** Where the item is. @param {string} id @param {string[]} queues @param {AbortSignal} signal */
export async function locate(id, queues, signal) {
  for (let i = 0; i < queues.length; i += AT_ONCE) {
    const [found] = (await Promise.all(queues.slice(i, i + AT_ONCE).map(inQueue(id, signal)))).flat();
    if (found) {
      return found;
    }
  }
  return undefined;
}

/** @param {import('./router.js').Route} route @returns {import('./app.js').Page<number>} how many queues have not got it */
export function search({ query }) {
  const text = query.get('text') ?? '';
  const within = query.get('queue');
  return {
    nav: '',
    title: text,
    needs: 'queues.overview',
    still: true,
    load: async signal => {
      if (within && /^(kind|tenant|group|error|older):/.test(text)) {
        instead(link(['queue', within, 'waiting'], { find: text }));
        return 0;
      }
      const { items, matching } = await figures({ limit: ID.test(text) ? QUEUES_MAX : 1, filter: ID.test(text) ? '' : text }, signal);
      if (!ID.test(text)) {
        instead(matching === 1 ? link(['queue', items[0].queue_name]) : link(['queues'], { filter: text }));
        return 0;
      }
      const names = items.filter(line => line.waiting + line.leased + line.scheduled + line.kept > 0).map(line => line.queue_name);
      const found = (within && (await locate(text, [within], signal))) || (await locate(text, names.filter(name => name !== within), signal));
      if (found) {
        instead(found);
      }
      return items.length;
    },
    view: queues => nothingHere('There is no such item', html`<p>None of ${count(queues, 'queue')} has or had an item with this id. It may have been completed.</p>`),
  };
}
