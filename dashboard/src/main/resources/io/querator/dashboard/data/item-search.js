// @ts-check
// Searches the items of a queue, one call after the other.
import { html, nothing } from '../lit-html.js';
import { Refusal, call } from './api.js';
import { whole } from './queue-statistics.js';
import { apiDuration, duration, secondsOf, visible } from '../shared/format.js';
import { link } from '../frame/router.js';

/** @typedef {import('../types.js').FoundItem} FoundItem */
/** @typedef {import('../types.js').Search} Search */
/** @typedef {{cause: string, kind?: string}} Group */

const WORD = /(?:(payload|kind|reference|tenant|group|error|older|newer):\s*)?(?:"((?:[^"\\]|\\.)*)"(?=\s|$)|(\S+))/g;

const FILTERS = 'kind:, reference:, tenant:, group:, error:, older: and newer:';

/** A plain number means minutes. @param {string} name @param {string} [text] */
function age(name, text) {
  const typed = text?.replace(/^\d+$/, '$&m');
  if (typed !== undefined && Number.isNaN(secondsOf(typed))) {
    throw new Refusal(400, `${name}: needs a duration, such as ${name}:10m or ${name}:7d.`, {});
  }
  return typed && apiDuration(typed);
}

/**
 * What typed words ask for: `kind:`, `reference:`, `tenant:`, `group:`, `error:`, `older:`, `newer:`, and parts of the payload, with or without `payload:`. Quotes keep words together.
 * A kind or a reference is compared as a whole, and `*` in it matches any text.
 *
 * @param {string} words
 * @returns {Partial<Search>}
 */
export function wanted(words) {
  const terms = [...words.matchAll(WORD)].map(([, name, quoted, plain]) => [name === 'payload' ? '' : name, quoted?.replace(/\\(.)/g, '$1') ?? plain]);
  const named = terms.filter(([name]) => name);
  if (new Set(named.map(([name]) => name)).size < named.length) {
    throw new Refusal(400, `Give each of ${FILTERS} once. Quotes keep words together.`, {});
  }
  const { older, newer, ...parts } = Object.fromEntries(named);
  return { ...parts, older_than: age('older', older), newer_than: age('newer', newer), texts: terms.filter(([name]) => !name).map(([, text]) => text) };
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

/** Previous release: its nodes match any part of a kind or reference. @param {string | undefined} filter @param {string} text */
const isWhole = (filter, text) => !filter || filter.includes('*') || filter === text;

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
  /** Why the typed filter was refused, so that nothing was searched. */
  mistake = '';
  #from = '';

  /** @param {Search} search @param {Group} [group] absent: any */
  constructor(search, group) {
    this.search = { ...search, cause: group?.cause };
    this.group = group;
  }

  /** A search cannot ask for the items without a kind, which a group may have. @param {FoundItem} found */
  #matches = ({ item: { kind = '', reference = '' } }) =>
    kind === (this.group?.kind ?? kind) && isWhole(this.search.kind, kind) && isWhole(this.search.reference, reference);

  /** As far as one call gets. @param {AbortSignal} [signal] */
  async more(signal) {
    this.busy = true;
    try {
      const { items = [], searched = 0, next = '', incomplete = false, figures, namespace } = await call('storage/items.search', { ...this.search, from: this.#from }, signal);
      this.found.push(...items.filter(this.#matches));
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

/**
 * Starts the search that typed words ask for. If they are refused, the scan has the queue's statistics and no items, so that the page
 * keeps its filter box.
 *
 * @param {string} words
 * @param {(filter: Partial<Search>) => Search} list names the items to search
 * @param {AbortSignal} signal
 * @param {Group} [group]
 */
export async function scanOf(words, list, signal, group) {
  try {
    const filter = wanted(words);
    const scan = new Scan({ ...filter, ...list(filter) }, group);
    await scan.more(signal);
    return scan;
  } catch (problem) {
    if (!(words && problem instanceof Refusal && problem.code === 400)) {
      throw problem;
    }
    const scan = new Scan({ ...list({}), limit: 1 });
    await scan.more(signal);
    return Object.assign(scan, { found: [], searched: 0, ended: true, mistake: visible(problem.message) });
  }
}

/** Points out a refused filter, a misspelt one, or one that may be meant as a part of a name. @param {Scan} scan */
export function filterHint({ mistake, search: { texts = [], kind, reference }, found }) {
  if (mistake) {
    return html`<p class="refused" role="alert">${mistake}</p>`;
  }
  const unknown = texts.map(text => /^[a-z_]+:(?!\/\/)/i.exec(text)?.[0]).find(Boolean);
  const hint = unknown
    ? `“${unknown}” is not a filter or has no value, so it was searched for as text. The filters are ${FILTERS}`
    : found.length === 0 && [kind, reference].some(name => name && !name.includes('*')) && 'A kind or reference must match as a whole. Use * for any text, as in kind:email*';
  return hint ? html`<p class="chosen" role="status">${hint}</p>` : nothing;
}

/** Spells out what a search selects. @param {Scan} scan */
export function criteria({ search, group }) {
  const is = (/** @type {string} */ name, text = '') => `${name} ${text.includes('*') ? 'matches' : 'is'}`;
  const all = [
    [is('Kind', search.kind), search.kind],
    ['Kind is', group?.kind === '' ? 'empty' : group?.kind],
    [is('Reference', search.reference), search.reference],
    ['Tenant is', search.tenant],
    ['Group is', search.group],
    ['Error contains', search.error],
    ['Cause is', group?.cause === '' ? 'empty' : group?.cause],
    ['Older than', duration(search.older_than ?? '')],
    ['Newer than', duration(search.newer_than ?? '')],
    ...(search.texts ?? []).map(text => ['Payload contains, or reference or id is', text]),
  ];
  return html`<ul class="all effects">${all.map(([name, text]) => (text ? html`<li>${name} <b><bdi>${visible(text)}</bdi></b></li>` : nothing))}</ul>`;
}
