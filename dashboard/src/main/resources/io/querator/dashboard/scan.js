// @ts-check
// Searches the items of a queue, one call after the other.
import { Refusal, call } from './api.js';
import { whole } from './figures.js';

/** @typedef {import('./types.js').FoundItem} FoundItem */
/** @typedef {import('./types.js').Search} Search */

const WORD = /(?:(kind|reference|tenant|group|error|older):)?(?:"((?:[^"\\]|\\.)*)"(?=\s|$)|(\S+))/g;

/**
 * What typed words ask for: `kind:`, `reference:`, `tenant:`, `group:`, `error:`, `older:`, and parts of the payload. Quotes keep words together.
 *
 * @param {string} words
 * @returns {Partial<Search>}
 */
export function wanted(words) {
  const terms = [...words.matchAll(WORD)].map(([, name, quoted, plain]) => [name, quoted?.replace(/\\(.)/g, '$1') ?? plain]);
  const named = terms.filter(([name]) => name);
  if (new Set(named.map(([name]) => name)).size < named.length) {
    throw new Refusal(400, 'Give each of kind:, reference:, tenant:, group:, error: and older: once. Quotes keep words together.', {});
  }
  const { older, ...parts } = Object.fromEntries(named);
  return { ...parts, older_than: older?.replace(/^\d+$/, '$&m'), texts: terms.filter(([name]) => !name).map(([, text]) => text) };
}

/** @param {string} name @param {string} text */
const word = (name, text) => text && `${name}:${/[\s"]/.test(text) ? `"${text.replace(/["\\]/g, '\\$&')}"` : text}`;

/** The word for `wanted` that asks for the first line of a text. @param {string} name @param {string} [text] */
export const term = (name, text = '') => word(name, text.split(/[\r\n]/)[0]);

/** The words that ask for the items of a tenant or a group. @param {{tenant?: string, group?: string}} whose */
export const whoseWords = ({ tenant = '', group = '' }) => `${word('tenant', tenant)} ${word('group', group)}`.trim();

/** Names the items of exactly this kind and error: a search also finds those that have more text. @param {{kind?: string, error?: string}} item */
export const groupOf = ({ kind = '', error = '' }) => JSON.stringify([kind, error]);

export class Scan {
  /** @type {FoundItem[]} */
  found = [];
  searched = 0;
  busy = false;
  ended = false;
  line = whole({});
  namespace = '';
  #from = '';

  /** @param {Search} search @param {string} group as of `groupOf`; empty: any */
  constructor(search, group) {
    this.search = search;
    this.group = group;
  }

  /** @param {FoundItem[]} items */
  ofGroup(items) {
    return items.filter(one => !this.group || groupOf(one.item) === this.group);
  }

  /** As far as one call gets. @param {AbortSignal} [signal] */
  async more(signal) {
    this.busy = true;
    try {
      const { items = [], searched = 0, next = '', figures, namespace } = await call('storage/items.search', { ...this.search, from: this.#from }, signal);
      this.found.push(...this.ofGroup(items));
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
