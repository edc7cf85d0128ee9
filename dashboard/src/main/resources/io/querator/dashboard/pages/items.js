// @ts-check
// What is in a queue? Nothing is leased by looking.
import { html, nothing } from '../lit-html.js';
import { CANCEL_MAX, cancel, isCancellable } from '../dialogs/cancel.js';
import { deleteAll, deleteChosen } from '../dialogs/delete-items.js';
import { told } from '../dialogs/dialog.js';
import { count, hidesPayloads, moment, number, visible } from '../shared/format.js';
import { atLeast, causeText, deadDoubt, nothingHere, outcome, payloadStart, time } from '../shared/widgets.js';
import { redrive } from '../dialogs/redrive.js';
import { isDelayed, runLabel, runNow } from '../dialogs/retry.js';
import { may } from '../data/permissions.js';
import { link } from '../frame/router.js';
import { Scan, filterHint, parseGroup, scanOf } from '../data/item-search.js';
import { currentError, itemLink, linkedId, stateName, stateTag, stateTitle } from '../shared/states.js';

/** @typedef {import('../types.js').FoundItem} Found */

const SHOWN_MAX = 1000;

/** @typedef {import('../types.js').Search['state']} State */

/** For each list, the heading of its time and the field that has that time. @type {Record<State, [string, string]>} */
const TIMES = {
  waiting: ['Added', 'created_at'],
  leased: ['Lease ends', 'lease_deadline'],
  retrying: ['Next attempt', 'retry_at'],
  delayed: ['Due', 'enqueue_at'],
  waiting_for_parts: ['Times out', 'continues_at'],
  waiting_for_signal: ['Times out', 'continues_at'],
  sleeping: ['Continues', 'continues_at'],
  kept: ['Ended', 'ended_at'],
  cancelled: ['Ended', 'ended_at'],
};

const STATES = /** @type {State[]} */ (Object.keys(TIMES));
const OUTCOMES = ['completed', 'dead', 'cancelled'];
const ALWAYS_LISTED = ['waiting', 'leased', 'retrying', 'delayed'];

/** The cancelled items are listed from among the kept items. @param {import('../types.js').QueueOverview} line @param {State} state */
const searchable = (line, state) => line[state === 'cancelled' ? 'kept' : state];

/** In the order of an item's life, so that an item which moves on during a search is still found. @type {State[]} */
const SEARCH_ORDER = ['delayed', 'retrying', 'sleeping', 'waiting_for_signal', 'waiting_for_parts', 'waiting', 'leased', 'kept'];

/** @typedef {{title: string, scan: Scan, hasFailed?: boolean}} OtherList */

/** Lists each item under one state only. @param {string} queue_name @param {State} state */
const listOf = (queue_name, state) => ({ queue_name, state, exclusive: state === 'waiting' || state === 'delayed' || undefined });

/** The same search in the queue's other lists, and in its dead-letter queue. @param {Scan} scan @returns {OtherList[]} */
function otherLists({ search, group, line, namespace }) {
  /** @param {string} title @param {string} queue @param {State} state */
  const other = (title, queue, state) => ({ title, scan: new Scan({ ...search, ...listOf(queue, state), sort: '', paged: undefined, outcome: undefined }, group) });
  const states = SEARCH_ORDER.filter(state => state !== search.state && (ALWAYS_LISTED.includes(state) || line[state] > 0));
  const mayReadDead = line.dead_queue && may('storage/items.search', { queue_name: line.dead_queue, namespace });
  return [...states.map(state => other(stateTitle(state), search.queue_name, state)), ...(mayReadDead ? [other('Dead', line.dead_queue, 'waiting')] : [])];
}

/** The text of the last column: what the item waits for, or else its error. @param {Found} found */
function remark({ item, status }) {
  const { total = 0, completed = 0, failed = 0 } = item.parts ?? {};
  return status === 'waiting_for_parts' ? `${number(total - completed - failed)} of ${count(total, 'part')}` : visible(item.until?.join(' or ')) || currentError(item);
}

/** @param {Scan} scan */
const hasNames = ({ found }) => found.some(({ item }) => item.tenant || item.group);

/** @param {Found['item']} item */
const whose = ({ tenant = '', group = '' }) =>
  html`<td class=${tenant || group ? 'row' : 'small-off'} data-l="Tenant and group"><span class="cut" title="${tenant} ${group}"><b><bdi>${tenant}</bdi></b> <bdi>${group}</bdi></span></td>`;

/** @param {import('../frame/router.js').Route} route @param {import('../app.js').Shell} shell @returns {import('../app.js').PageBody<Scan>} */
export function items({ path, query }, shell) {
  const queue = path[1];
  const state = STATES.find(name => name === path[2]?.replace('scheduled', 'delayed')) ?? 'waiting';
  const hasEnded = state === 'kept' || state === 'cancelled';
  const [label, field] = TIMES[state];
  const words = query.get('find') ?? '';
  const group = parseGroup(query.get('group') ?? '');
  const sort = !hasEnded && query.get('sort') === 'attempts' ? 'attempts' : '';
  const ending = (state === 'kept' && OUTCOMES.find(name => name === query.get('outcome'))) || '';
  /** This list with other parameters. @param {Record<string, string>} change @param {string} [list] */
  const here = (change, list = state) => link(['queue', queue, list], { find: words, group: query.get('group') ?? '', sort, outcome: list === 'kept' ? ending : '', ...change });
  /** @type {Set<Found>} */
  const chosen = new Set();
  /** @type {OtherList[]} */
  let others = [];
  let isSearchingOthers = false;
  let refused = '';
  let mayDelete = false;
  let mayRun = false;
  let mayRedrive = false;
  let mayCancel = false;
  const maySelect = () => mayCancel || mayDelete || mayRun || mayRedrive;

  /** @param {Scan} scan */
  const goOn = async scan => {
    refused = '';
    const reading = scan.more();
    shell.draw();
    try {
      await reading;
    } catch (problem) {
      refused = told(problem);
    }
    shell.draw();
  };

  /** Makes one call for each list, while the page already shows its own items. @param {AbortSignal} signal */
  async function searchOthers(signal) {
    isSearchingOthers = true;
    for (const other of others) {
      await other.scan.more(signal).catch(() => (other.hasFailed = true));
      if (signal.aborted) {
        return;
      }
    }
    isSearchingOthers = false;
    shell.draw();
  }

  /** @param {OtherList} other */
  function otherLink({ title, scan: { search, found, ended }, hasFailed }) {
    const matches = hasFailed ? '(the search failed)' : `${number(found.length)}${ended ? '' : ' so far'}`;
    return html` <a href=${link(['queue', search.queue_name, search.state], { find: words, group: query.get('group') ?? '' })}>${title} ${matches}</a>`;
  }

  function elsewhere() {
    const shown = others.filter(({ scan }) => scan.found.length > 0 || !scan.ended);
    const text = shown.length > 0 ? html`Matches in other states:${shown.map(otherLink)}` : 'No matches in other states.';
    return html`<p class="chosen" role="status">${isSearchingOthers ? 'Searching the other states…' : text}</p>`;
  }

  /** @param {Found[]} some @param {boolean} on */
  const choose = (some, on) => {
    some.forEach(one => (on ? chosen.add(one) : chosen.delete(one)));
    shell.draw();
  };
  /** @param {Found[]} some @param {string} what */
  const tick = (some, what) => html`<input type="checkbox" aria-label=${what} .checked=${some.every(one => chosen.has(one))}
    @change=${(/** @type {Event} */ event) => choose(some, /** @type {HTMLInputElement} */ (event.target).checked)}>`;

  /** @param {boolean} names whether there is a column for them @returns {(one: Found) => unknown} */
  const row = names => one => html`<tr>
    ${maySelect() ? html`<td class="pick">${tick([one], `Select ${linkedId(one.item)}`)}</td>` : nothing}
    <td class="row mono"><a href=${itemLink(queue, one.item)}>${linkedId(one.item)}</a></td>
    <td class="row"><span class="whole">${one.status === 'cancelling' ? stateTag(one.status) : nothing} <b><bdi>${one.item.kind}</bdi></b> <bdi>${one.item.reference || one.item.alias}</bdi>${one.item.priority ? html` <span class="soft">priority ${one.item.priority}</span>` : ''}</span></td>
    ${names ? whose(one.item) : nothing}
    ${state === 'leased' ? html`<td class="row" data-l="Leased by"><span class="cut" title=${one.client_id ?? ''}><bdi>${one.client_id || 'an import'}</bdi></span></td>` : nothing}
    ${state === 'kept' ? html`<td class="row">${outcome(one.item)}</td>` : nothing}
    <td class="n half" data-l=${label}>${time(moment(/** @type {any} */ (one.item)[field]))}</td>
    <td class="n" data-l="Attempts">${one.item.dead_attempts ?? one.item.attempts ?? 0}</td>
    <td class="row" data-l="Payload">${payloadStart(one)}</td>
    <td class=${remark(one) ? 'row' : 'small-off'}><span class="cut soft" title=${currentError(one.item) && one.item.error}>${remark(one)}</span></td>
    ${mayRun ? html`<td class="n half">${isDelayed(one.item) ? html`<button class="plain" @click=${() => runNow(queue, [one.item])}>${runLabel(one.item)}…</button>` : nothing}</td>` : nothing}
  </tr>`;

  /** @param {Scan} scan */
  const deletions = scan => html`<button class="button harm" @click=${() => deleteChosen(queue, [...chosen].map(one => one.item))}>Delete ${number(chosen.size)}…</button>
    ${!hasEnded && chosen.size === scan.found.length && (!scan.ended || (sort && scan.found.length < scan.searched))
      ? html`<button class="button harm" @click=${() => deleteAll(scan)}>Delete all ${words || group ? 'that match' : number(scan.line[state])}…</button>`
      : nothing}`;

  /** @param {Scan} scan */
  function actions(scan) {
    const delayed = [...chosen].map(one => one.item).filter(isDelayed);
    const ids = [...chosen].filter(one => one.item.dead_from).map(one => one.item.id);
    return html`${mayRun && delayed.length > 0 ? html`<button class="button first" @click=${() => runNow(queue, delayed)}>${runLabel(delayed[0]).replace(' ', ` ${number(delayed.length)} `)}…</button>` : nothing}
      ${mayRedrive && ids.length > 0 ? html`<button class="button first" @click=${() => redrive(queue, { ids })}>Redrive ${number(ids.length)}…</button>` : nothing}
      ${mayCancel && chosen.size <= CANCEL_MAX && [...chosen].every(one => isCancellable(one.item)) ? html`<button class="button harm" @click=${() => cancel(queue, [...chosen].map(one => one.item))}>Cancel ${number(chosen.size)}…</button>` : nothing}
      ${mayDelete ? deletions(scan) : nothing}`;
  }

  /** The attempts that dead items had before they died cannot be sorted. @param {Scan} scan */
  const attemptsHead = ({ found }) =>
    html`<th class="n w5" aria-sort=${sort ? 'descending' : 'none'}>${hasEnded || found.some(one => one.item.dead_from) ? 'Attempts' : html`<a class="sorts" href=${here({ sort: sort ? '' : 'attempts' })}>Attempts</a>`}</th>`;

  /** @param {Scan} scan */
  function summary({ search, found, searched, ended, incomplete, line }) {
    if (search.paged) {
      return `${number(found.length)} found, newest first${ended ? ', which is all' : ''}`;
    }
    if (sort) {
      return `${number(found.length)} with the most attempts among ${number(searched)}${incomplete ? '. The search reached its limit, so items with more attempts may be missing' : ''}`;
    }
    return `${number(found.length)}${group ? ' with this cause' : ''} found among ${number(searched)}${ended ? ', which is all' : ` of ${number(Math.max(searched, searchable(line, state)))}`}`;
  }

  /** @param {Scan} scan */
  const selectAll = ({ found }) => (maySelect() && found.length > 0 ? html`<button class="button narrow" @click=${() => choose(found, true)}>Select all</button>` : nothing);

  return {
    load: async signal => {
      chosen.clear();
      const order = (/** @type {string | undefined} */ tenant) => (hasEnded && tenant ? { sort: 'newest', paged: true } : { sort });
      const scan = await scanOf(words, ({ tenant }) => ({ ...listOf(queue, state), ...order(tenant), outcome: ending || undefined, preview: !hidesPayloads() || undefined }), signal, group);
      const about = { queue_name: queue, namespace: scan.namespace };
      mayDelete = may('storage/items.delete', about);
      mayCancel = !hasEnded && may('queue.cancel', about);
      mayRun = (state === 'retrying' || state === 'delayed') && may('storage/items.run', about);
      mayRedrive = !hasEnded && may('queue.redrive', about) && may('queue.produce');
      if (words && !scan.mistake) {
        others = otherLists(scan);
        void searchOthers(signal);
      }
      return scan;
    },
    view: scan => html`
      <div class="head"><div><p class="crumb"><a href=${link(['queues'])}>Queues</a> / <a href=${link(['queue', queue])}><bdi>${queue}</bdi></a></p><h1>Items</h1></div>
        <div class="buttons">${chosen.size > 0 ? actions(scan) : selectAll(scan)}</div></div>
      <div class="filters">
        ${STATES.filter(name => ALWAYS_LISTED.includes(name) || name === state || searchable(scan.line, name) > 0).map(
          name => html`<a href=${here({}, name)} aria-current=${name === state}>${stateTitle(name)} ${name === 'cancelled' ? nothing : number(scan.line[name])}</a>`,
        )}
        ${scan.line.dead_queue ? html`<a href=${link(['queue', scan.line.dead_queue, 'waiting'], { find: words, group: query.get('group') ?? '' })}>Dead ${atLeast(scan.line.dead, deadDoubt(scan.line))}</a>` : nothing}
        <input type="search" aria-label="Find items" placeholder="kind: reference: tenant: group: error: older: newer: or text" .value=${words}
          @change=${(/** @type {Event} */ event) => shell.go(here({ find: /** @type {HTMLInputElement} */ (event.target).value }))}>
      </div>
      ${group ? html`<p class="chosen">Only ${group.kind ? html`<b><bdi>${group.kind}</bdi></b> ` : nothing}items with this cause: ${causeText(group.cause)} <a href=${here({ group: '' })}>Show all</a></p>` : nothing}
      ${state === 'kept' ? html`<p class="chosen">Outcome:${['', ...OUTCOMES].map(name => html` ${name === ending ? html`<b>${name || 'any'}</b>` : html`<a href=${here({ outcome: name })}>${name || 'any'}</a>`}`)}</p>` : nothing}
      ${filterHint(scan)}
      ${words && !scan.mistake ? elsewhere() : nothing}
      ${scan.found.length === 0
        ? nothingHere(`No ${words || group || ending ? 'matching ' : ''}item is ${stateName(state)}${scan.ended ? '' : ' so far'}`, hasEnded ? html`<p>Ended items are listed only for as long as the queue keeps them.</p>` : nothing)
        : html`<table class="fold">
            <thead><tr>${maySelect() ? html`<th class="w1">${tick(scan.found, 'Select all')}</th>` : nothing}
              <th class="w11">Item</th><th>Kind and reference</th>${hasNames(scan) ? html`<th>Tenant and group</th>` : nothing}${state === 'leased' ? html`<th class="w8">Leased by</th>` : nothing}${state === 'kept' ? html`<th class="w6">Outcome</th>` : nothing}
              <th class="n w6">${label}</th>${attemptsHead(scan)}<th>Payload</th><th>${state.startsWith('waiting_for') ? 'Waits for' : state === 'cancelled' ? 'Reason' : 'Last error'}</th>
              ${mayRun ? html`<th class="n w4"><span class="hidden">Action</span></th>` : nothing}</tr></thead>
            <tbody>${scan.found.map(row(hasNames(scan)))}</tbody>
          </table>`}
      ${refused ? html`<p class="refused" role="alert">${refused}</p>` : nothing}
      <div class="foot"><span>${summary(scan)}</span>
        ${scan.ended
          ? nothing
          : scan.found.length >= SHOWN_MAX
            ? html`<span>Narrow the search to see the other matches.</span>`
            : html`<button class="button" ?disabled=${scan.busy} @click=${() => goOn(scan)}>${scan.busy ? 'Searching…' : 'Load more'}</button>`}</div>`,
  };
}
