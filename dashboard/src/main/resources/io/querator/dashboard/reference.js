// @ts-check
// Did it run? Lists the items with a reference in every state, including those that have ended.
import { html, nothing } from './lit-html.js';
import { told } from './dialog.js';
import { figures } from './figures.js';
import { count, moment } from './format.js';
import { nothingHere, outcome, queueName, time } from './parts.js';
import { link } from './router.js';
import { Scan, wanted } from './scan.js';
import { currentError, itemLink, stateOf, stateTitle } from './states.js';

const QUEUES_MAX = 10_000;
const QUEUES_AT_ONCE = 10;
const SHOWN_MAX = 1000;

/** In the order of an item's life, so that one that moves on during the search is still found. @type {import('./types.js').Search['state'][]} */
const STATES = ['delayed', 'retrying', 'waiting', 'leased', 'kept'];

/** @param {Scan[][]} queues */
const foundIn = queues => queues.flat().reduce((sum, scan) => sum + scan.found.length, 0);

/** @param {Scan} scan @param {import('./types.js').FoundItem} found */
function row({ search: { queue_name: queue, state } }, found) {
  const { item } = found;
  return html`<tr>
    <td class="row"><a href=${itemLink(queue, item)}>${state === 'kept' ? outcome(item) : stateTitle(stateOf(found))}</a></td>
    <td class="row">${queueName(queue)}</td>
    <td class="row"><span class="cut"><b><bdi>${item.kind}</bdi></b> <bdi>${item.reference}</bdi></span></td>
    <td class="n half" data-l="Produced">${time(moment(item.created_at))}</td>
    <td class="n half" data-l="Ended">${time(moment(item.ended_at))}</td>
    <td class="n" data-l="Attempts">${item.dead_attempts ?? item.attempts ?? 0}</td>
    <td class=${currentError(item) ? 'row' : 'small-off'}><span class="cut soft">${currentError(item)}</span></td>
  </tr>`;
}

/** @param {import('./router.js').Route} route @param {import('./app.js').Shell} shell @returns {import('./app.js').Page<Scan[][]>} the scans of each queue */
export function byReference({ query }, shell) {
  const text = query.get('text') ?? '';
  const within = query.get('queue');
  /** @type {Map<Scan[], string>} the queues that cannot be searched, and why */
  const refused = new Map();
  const hash = location.hash;
  /** @type {Scan[][] | undefined} the queues that the current search has yet to finish */
  let running;
  const isOpen = (/** @type {Scan[]} */ scans) => !refused.has(scans) && scans.some(scan => !scan.ended);

  /** @param {Scan[]} scans */
  async function searchQueue(scans) {
    try {
      for (const scan of scans.filter(one => !one.ended)) {
        await scan.more();
      }
    } catch (problem) {
      refused.set(scans, told(problem));
    }
  }

  /** Searches the queues in turn until all have ended, or the user stops or leaves. @param {Scan[][]} queues */
  async function search(queues) {
    const turn = queues.filter(isOpen);
    running = turn;
    while (running === turn && location.hash === hash && turn.length > 0 && foundIn(queues) < SHOWN_MAX) {
      const some = turn.splice(0, QUEUES_AT_ONCE);
      await Promise.all(some.map(searchQueue));
      turn.push(...some.filter(isOpen));
      shell.draw();
    }
    running = running === turn ? undefined : running;
    shell.draw();
  }

  return {
    nav: '',
    title: text,
    needs: 'storage/items.search',
    still: true,
    load: async signal => {
      const all = within ? undefined : await figures({ limit: QUEUES_MAX }, signal);
      const lines = all?.items.filter(line => all.missing_nodes.length + line.not_served + line.queued + line.leased + line.scheduled + line.kept > 0) ?? [];
      const names = within ? [within] : lines.map(line => line.queue_name);
      const queues = names.map(queue_name => STATES.map(state => new Scan({ ...wanted(text), queue_name, state })));
      refused.clear();
      void search(queues);
      return queues;
    },
    view: queues => {
      const rows = queues.flat().flatMap(scan => scan.found.map(found => row(scan, found)));
      const open = queues.some(isOpen);
      const stopping = !running && queues.flat().some(scan => scan.busy);
      const toggle = () => {
        if (running) {
          running = undefined;
        } else {
          void search(queues);
        }
        shell.draw();
      };
      return html`<div class="head"><h1><bdi>${text}</bdi> <span class="soft">in <bdi>${within || 'all queues'}</bdi></span></h1></div>
        ${rows.length === 0
          ? nothingHere(`Nothing matches${open || refused.size > 0 ? ' so far' : ''}`, html`<p>A completed item is found only in a queue that keeps its items.</p>`)
          : html`<table class="fold"><thead><tr><th class="w8">State</th><th class="w10">Queue</th><th>Kind and reference</th><th class="n w6">Produced</th><th class="n w6">Ended</th><th class="n w5">Attempts</th><th>Last error</th></tr></thead>
              <tbody>${rows}</tbody></table>`}
        ${[...refused].map(([[scan], why]) => html`<p class="refused" role="alert"><bdi>${scan.search.queue_name}</bdi> was not searched: ${why}</p>`)}
        <div class="foot"><span>${count(rows.length, 'item')} found${open ? ' so far' : ''}</span>
          ${within ? html`<a href=${link(['find'], { text })}>Search all queues</a>` : nothing}
          ${!open ? nothing : rows.length >= SHOWN_MAX ? html`<span>Narrow the search to see the other matches.</span>` : html`<button class="button" ?disabled=${stopping} @click=${toggle}>${running ? 'Stop searching' : 'Resume'}</button>`}</div>`;
    },
  };
}
