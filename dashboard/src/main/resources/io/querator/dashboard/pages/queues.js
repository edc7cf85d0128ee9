// @ts-check
// Which queue is ill?
import { html, nothing } from '../lit-html.js';
import { figures } from '../data/queue-statistics.js';
import { capital, number, rate, span } from '../shared/format.js';
import { newQueue } from '../dialogs/queue-actions.js';
import { NOTICES, atLeast, bars, counted, deadDoubt, figure, heldItems, nothingHere, queueName, select, tag } from '../shared/widgets.js';
import { SYSTEM, may } from '../data/permissions.js';
import { go, link } from '../frame/router.js';
import { searchLink } from '../data/item-search.js';
import { occasionalCounts } from '../shared/states.js';
import { begin } from '../shared/first-steps.js';

/** @typedef {import('../types.js').Overview} Overview */
/** @typedef {import('../types.js').QueueOverview} QueueOverview */

const PAGE = 50;

/** @type {[string, string, string][]} sort, label, class */
const COLUMNS = [
  ['waiting', 'Waiting', 'n w4'],
  ['leased', 'Leased', 'n w3'],
  ['delayed', 'Delayed', 'n w4 late'],
  ['retrying', 'Retrying', 'n w4'],
  ['dead', 'Dead', 'n w3'],
  ['oldest', 'Oldest', 'n w5'],
  ['in', 'In/s', 'n w3 small-off'],
  ['out', 'Out/s', 'n w3 small-off'],
];

/** Where rows are folded, and have no heads to click. @param {string[]} column @returns {[string, string]} */
const order = ([by, label]) => [by, `By ${label.toLowerCase()}`];

/** @param {string} namespace @returns {[string, string]} */
const option = namespace => [namespace, namespace === SYSTEM ? 'No namespace' : namespace];

/** The row of a dead-letter queue counts its own items as dead. @param {QueueOverview} line */
function deadCell(line) {
  const items = line.is_dead_queue ? heldItems(line) : line.dead;
  const doubt = deadDoubt(line.is_dead_queue ? { dead_incomplete: Boolean(line.uncounted) } : line);
  return html`<td class="n ${items > 0 ? 'dead' : ''}" data-l="Dead" title=${doubt}>${doubt ? atLeast(items, true) : figure(items)}</td>`;
}

/** @param {QueueOverview} line */
const row = line => html`<tr>
  <td class="row">${queueName(line.queue_name)}${occasionalCounts(line)}</td>
  <td class="n" data-l="Waiting">${line.is_dead_queue ? html`<span class="zero">–</span>` : counted(line, line.waiting)}</td>
  <td class="n" data-l="Leased">${counted(line, line.leased)}</td>
  <td class="n late" data-l="Delayed">${counted(line, line.delayed)}</td>
  <td class="n ${line.retrying > 0 ? 'retrying' : ''}" data-l="Retrying">${counted(line, line.retrying)}</td>
  ${deadCell(line)}
  <td class="n" data-l="Oldest">${figure(line.oldest_seconds, span)}</td>
  <td class="n small-off" data-l="In/s">${figure(line.in_rate, rate)}</td>
  <td class="n small-off" data-l="Out/s">${figure(line.out_rate, rate)}</td>
  <td class="half">${bars(line.completed)}</td>
  <td class="n late" data-l="Consumers">${figure(line.consumers)}</td>
  <td class="half">${line.is_dead_queue && !line.notices ? html`<span class="soft">dead-letter queue</span>` : tag(line.notices?.[0])}</td>
</tr>`;

/** @param {import('../frame/router.js').Route} route @returns {import('../app.js').Page<Overview>} */
export function queues({ query }) {
  const sort = query.get('sort') ?? 'name';
  const filter = query.get('filter') ?? '';
  const namespace = query.get('namespace') ?? '';
  const pivot = query.get('from') ?? '';
  /** @param {Record<string, string | undefined>} change */
  const here = change => link(['queues'], { sort, filter, namespace, ...change });
  /** @param {string} by @param {string} label @param {string} style */
  const head = (by, label, style) => html`<th class=${style} aria-sort=${sort === by ? 'descending' : 'none'}><a href=${here({ sort: by })}>${label}</a></th>`;
  /** @param {string} word @param {string} label @param {number} [matches] in all namespaces */
  const choice = (word, label, matches) =>
    html`<a href=${here({ filter: word })} aria-current=${filter === word ? 'true' : 'false'}>${label} ${matches === undefined || namespace ? nothing : number(matches)}</a>`;
  return {
    nav: 'queues',
    title: 'Queues',
    needs: 'queues.overview',
    load: signal => figures({ sort, filter, namespace, pivot, limit: PAGE + 1 }, signal),
    view: ({ items, queues: all, matching, notices, namespaces }) => {
      if (all === 0) {
        return begin();
      }
      const next = items[PAGE];
      return html`
        <div class="head"><div><h1>Queues</h1></div>${may('queues.create') ? html`<div class="buttons"><button class="button" @click=${newQueue}>New queue…</button></div>` : nothing}</div>
        <div class="filters">
          <input type="search" aria-label="Filter by name" placeholder="Filter by name" .value=${filter.startsWith('~') ? '' : filter}
            @change=${(/** @type {Event} */ event) => go(here({ filter: /** @type {HTMLInputElement} */ (event.target).value }))}>
          ${filter && !filter.includes('~') ? html`<a href=${searchLink('payload', filter)}>Search payloads for this text</a>` : nothing}
          ${namespaces.length > 1 || namespace ? select('Namespace', [['', 'All namespaces'], ...namespaces.map(option)], namespace, name => go(here({ namespace: name }))) : nothing}
          <span class="narrow">${select('Order', [['name', 'By name'], ...COLUMNS.map(order)], sort, by => go(here({ sort: by })))}</span>
        </div>
        <div class="filters">
          ${choice('', 'All', all)}
          ${choice('~notice', 'With a notice')} ${choice('~dead', 'With dead items')}
          ${notices.map(({ notice, queues: some }) => choice(`~${notice}`, capital(NOTICES[notice]?.[1] ?? notice), some))}
        </div>
        ${items.length === 0
          ? nothingHere(`None of ${number(all)} queues matches`, html`<a href=${here({ filter: undefined, namespace: undefined })}>Show all</a>`)
          : html`<table class="fold">
              <thead><tr><th class="w10" aria-sort=${sort === 'name' ? 'ascending' : 'none'}><a href=${here({ sort: 'name' })}>Queue</a></th>
                ${COLUMNS.map(([by, label, style]) => head(by, label, style))}
                <th>Completed</th>${head('consumers', 'Consumers', 'n w4 late')}<th class="w8">Notice</th></tr></thead>
              <tbody>${items.slice(0, PAGE).map(row)}</tbody>
            </table>
            <div class="foot"><span>${number(Math.min(PAGE, items.length))} of ${number(matching)}</span>
              <span>${pivot ? html`<a href=${here({})}>First page</a>` : nothing} ${next ? html`<a href=${here({ from: next.queue_name })}>Next ${PAGE}</a>` : nothing}</span></div>`}`;
    },
  };
}
