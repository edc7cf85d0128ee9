// @ts-check
// Searches the items of a queue, one call after the other.
import { call } from './api.js';
import { whole } from './figures.js';

/** @typedef {import('./types.js').FoundItem} FoundItem */
/** @typedef {import('./types.js').Search} Search */

const WORD = /(?:(kind|reference|error|older):)?(?:"((?:[^"\\]|\\.)*)"(?=\s|$)|(\S+))/g;

/**
 * What typed words ask for: `kind:`, `reference:`, `error:`, `older:`, and parts of the payload. Quotes keep words together.
 *
 * @param {string} words
 * @returns {Partial<Search>}
 */
export function wanted(words) {
  const terms = [...words.matchAll(WORD)].map(([, name, quoted, plain]) => [name, quoted?.replace(/\\(.)/g, '$1') ?? plain]);
  const { older, ...parts } = Object.fromEntries(terms.filter(([name]) => name));
  return { ...parts, older_than: older?.replace(/^\d+$/, '$&m'), texts: terms.filter(([name]) => !name).map(([, text]) => text) };
}

/** The word for `wanted` that asks for the first line of a text. @param {string} name @param {string} [text] */
export function term(name, text = '') {
  const [line] = text.split(/[\r\n]/);
  return line && `${name}:${/[\s"]/.test(line) ? `"${line.replace(/["\\]/g, '\\$&')}"` : line}`;
}

export class Scan {
  /** @type {FoundItem[]} */
  found = [];
  searched = 0;
  busy = false;
  ended = false;
  line = whole({});
  namespace = '';
  #from = '';

  /** @param {Search} search */
  constructor(search) {
    this.search = search;
  }

  /** As far as one call gets. @param {AbortSignal} [signal] */
  async more(signal) {
    this.busy = true;
    try {
      const { items = [], searched = 0, next = '', figures, namespace } = await call('storage/items.search', { ...this.search, from: this.#from }, signal);
      this.found.push(...items);
      this.searched += searched;
      this.line = whole(figures);
      this.namespace = namespace;
      this.ended = !next;
      this.#from = next;
    } finally {
      this.busy = false;
    }
  }
}
