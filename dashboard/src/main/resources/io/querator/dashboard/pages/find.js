// @ts-check
// Finds a queue by its name, and an item by its alias or an id that it has or had, in whatever queue it is. For any other text, it offers to search payloads.
import { html } from '../lit-html.js';
import { Refusal, call } from '../data/api.js';
import { figures } from '../data/queue-statistics.js';
import { count, visible } from '../shared/format.js';
import { nothingHere } from '../shared/widgets.js';
import { instead, link } from '../frame/router.js';
import { searchLink } from '../data/item-search.js';
import { holderOf, itemLink } from '../shared/states.js';

/** @typedef {{id: string} | {alias: string}} Name */

const ID = /^[0-9A-Za-z]{27}$/;
const QUEUES_MAX = 10_000;
const AT_ONCE = 8;
const ALIAS = /^[!-~]{1,128}$/;
/** A text without `alias:` may be a misspelt queue, so it is tried as an alias in only this many queues. */
const GUESSES_MAX = 50;

/** @param {Name} name @param {Set<string>} unsearched gets the queues that could not tell @param {AbortSignal} signal */
const inQueue = (name, unsearched, signal) => async (/** @type {string} */ queue) => {
  try {
    const found = await call('storage/items.find', { queue_name: queue, ...name, request_timeout: '2s' }, signal);
    return found.item ? [itemLink(holderOf(queue, found), found.item)] : [];
  } catch (problem) {
    if (problem instanceof Refusal && problem.code < 500) {
      if (problem.code !== 400) {
        unsearched.add(queue);
      }
      return [];
    }
    throw problem;
  }
};

/** Where the item is. @param {Name} name @param {string[]} queues @param {Set<string>} unsearched @param {AbortSignal} signal */
async function locate(name, queues, unsearched, signal) {
  for (let i = 0; i < queues.length; i += AT_ONCE) {
    const [found] = (await Promise.all(queues.slice(i, i + AT_ONCE).map(inQueue(name, unsearched, signal)))).flat();
    if (found) {
      return found;
    }
  }
  return undefined;
}

/** @param {import('../frame/router.js').Route} route @returns {import('../app.js').Page<number>} how many queues have not got it */
export function search({ query }) {
  const text = query.get('text') ?? '';
  const within = query.get('queue');
  const isItem = ID.test(text) || text.startsWith('alias:');
  const sought = text.replace(/^alias:\s*/, '');
  /** @type {Set<string>} */
  const unsearched = new Set();
  return {
    nav: '',
    title: text,
    needs: 'queues.overview',
    still: true,
    load: async signal => {
      unsearched.clear();
      if (within && /^(kind|tenant|group|error|older|newer):/.test(text)) {
        instead(link(['queue', within, 'waiting'], { find: text }));
        return 0;
      }
      if (!isItem) {
        const { items, matching } = await figures({ limit: 1, filter: text }, signal);
        if (matching > 0) {
          instead(matching === 1 ? link(['queue', items[0].queue_name]) : link(['queues'], { filter: text }));
        }
        if (matching > 0 || !ALIAS.test(text)) {
          return 0;
        }
      }
      const name = ID.test(text) ? { id: text } : { alias: sought };
      const { items } = await figures({ limit: isItem ? QUEUES_MAX : GUESSES_MAX }, signal);
      const others = items.filter(line => line.queue_name !== within && (line.uncounted || line.queued + line.leased + line.scheduled + line.kept > 0)).map(line => line.queue_name);
      const found = (within && (await locate(name, [within], unsearched, signal))) || (await locate(name, others, unsearched, signal));
      if (found) {
        instead(found);
      }
      return items.length;
    },
    view: queues => nothingHere(
      isItem ? (unsearched.size > 0 ? 'The search is incomplete' : 'There is no such item') : 'No queue has this name',
      html`${unsearched.size > 0 ? html`<p><b class="warn">${count(unsearched.size, 'queue')} could not be searched,</b> such as <bdi>${visible([...unsearched][0])}</bdi>.</p>` : ''}
        ${isItem && unsearched.size === 0 ? html`<p>None of ${count(queues, 'queue')} has or had an item with this id or alias. It may have been completed.</p>` : ''}
        <p>You can look for “<bdi>${visible(sought)}</bdi>” inside the items of all queues. That may take a while, and you can stop it.</p>
        <p><a class="button first" href=${searchLink('payload', sought)}>Search payloads</a> <a class="button" href=${searchLink('reference', sought)}>Search references</a></p>`,
    ),
  };
}
