// @ts-check
// Searches the items of a queue, one call after the other.
import { Refusal, call } from './api.js';
import { whole } from './queue-statistics.js';
import { link } from '../frame/router.js';

/** @typedef {import('../types.js').FoundItem} FoundItem */
/** @typedef {import('../types.js').Search} Search */
/** @typedef {{cause: string, kind?: string}} Group */

const WORD = /(?:(payload|kind|reference|tenant|group|error|older|newer):)?(?:"((?:[^"\\]|\\.)*)"(?=\s|$)|(\S+))/g;

/**
 * What typed words ask for: `kind:`, `reference:`, `tenant:`, `group:`, `error:`, `older:`, `newer:`, and parts of the payload, with or without `payload:`. Quotes keep words together.
 *
 * @param {string} words
 * @returns {Partial<Search>}
 */
export function wanted(words) {
  const terms = [...words.matchAll(WORD)].map(([, name, quoted, plain]) => [name === 'payload' ? '' : name, quoted?.replace(/\\(.)/g, '$1') ?? plain]);
  const named = terms.filter(([name]) => name);
  if (new Set(named.map(([name]) => name)).size < named.length) {
    throw new Refusal(400, 'Give each of kind:, reference:, tenant:, group:, error:, older: and newer: once. Quotes keep words together.', {});
  }
  const { older, newer, ...parts } = Object.fromEntries(named);
  return { ...parts, older_than: older?.replace(/^\d+$/, '$&m'), newer_than: newer?.replace(/^\d+$/, '$&m'), texts: terms.filter(([name]) => !name).map(([, text]) => text) };
}

/** @param {string} name @param {string} text */
const word = (name, text) => text && `${name}:${/[\s"]/.test(text) ? `"${text.replace(/["\\]/g, '\\$&')}"` : text}`;

/** The words that ask for the items of a tenant or a group. @param {{tenant?: string, group?: string}} whose */
export const whoseWords = ({ tenant = '', group = '' }) => `${word('tenant', tenant)} ${word('group', group)}`.trim();

/** The address of a search in all queues. @param {'payload' | 'reference'} field @param {string} text */
export const searchLink = (field, text) => link(['find'], { text: word(field, text) });

/** Names the items that have a cause and, if it is given, exactly this kind. @param {string} cause @param {string} [kind] */
export const groupOf = (cause, kind) => JSON.stringify({ cause, kind });

/** @param {string} text from `groupOf`, or empty @returns {Group | undefined} */
export function parseGroup(text) {
  try {
    const { cause, kind } = JSON.parse(text);
    return typeof cause === 'string' ? { cause, kind } : undefined;
  } catch {
    return undefined; // empty, or typed by hand
  }
}

export class Scan {
  /** @type {FoundItem[]} */
  found = [];
  searched = 0;
  busy = false;
  ended = false;
  /** Whether a sorted search may have missed items. */
  incomplete = false;
  line = whole({});
  namespace = '';
  #from = '';

  /** @param {Search} search @param {Group} [group] absent: any */
  constructor(search, group) {
    this.search = { ...search, cause: group?.cause };
    this.group = group;
  }

  /** The node compares the cause, but it finds kinds by a part of them. @param {FoundItem[]} items */
  ofGroup(items) {
    return items.filter(one => this.group?.kind === undefined || (one.item.kind ?? '') === this.group.kind);
  }

  /** As far as one call gets. @param {AbortSignal} [signal] */
  async more(signal) {
    this.busy = true;
    try {
      const { items = [], searched = 0, next = '', incomplete = false, figures, namespace } = await call('storage/items.search', { ...this.search, from: this.#from }, signal);
      this.found.push(...this.ofGroup(items));
      this.searched += searched;
      this.line = whole(figures);
      this.namespace = namespace;
      this.ended = !next;
      this.incomplete = incomplete;
      this.#from = next;
    } finally {
      this.busy = false;
    }
  }
}
