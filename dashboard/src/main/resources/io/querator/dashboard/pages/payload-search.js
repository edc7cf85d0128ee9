// @ts-check
// Lists the items with a reference or with a text in their payload, in every state. It is loaded when it is first opened.
import { html, nothing } from '../lit-html.js';
import { figures, whole } from '../data/queue-statistics.js';
import { count, hidesPayloads, moment, visible } from '../shared/format.js';
import { explain, mayRead } from '../data/job.js';
import { nothingHere, outcome, payloadStart, queueName, time } from '../shared/widgets.js';
import { link } from '../frame/router.js';
import { Scan, wanted } from '../data/item-search.js';
import { currentError, itemLink, stateOf, stateTitle } from '../shared/states.js';
import { OPEN_STATES, Sweep, itemsOf } from '../data/multi-queue-search.js';

/** @typedef {{queue: string, found: import('../types.js').FoundItem}} Match */

const QUEUES_MAX = 10_000;
const SHOWN_MAX = 1000;

/** @type {import('../types.js').Search['state'][]} */
const STATES = [...OPEN_STATES, 'kept'];

/** @param {Match} match */
const produced = ({ found: { item } }) => moment(item.produced_at ?? item.created_at);

/** @param {Match} match */
function row({ queue, found }) {
  const { item } = found;
  return html`<tr>
    <td class="row"><a href=${itemLink(queue, item)}>${item.ended_at || item.dead_from ? outcome(item) : stateTitle(stateOf(found))}</a></td>
    <td class="row">${queueName(queue)}</td>
    <td class="row"><span class="whole"><b><bdi>${item.kind}</bdi></b> <bdi>${item.reference || item.alias}</bdi></span></td>
    <td class="row" data-l="Payload">${payloadStart(found)}</td>
    <td class="n half" data-l="Produced">${time(produced({ queue, found }))}</td>
    <td class="n late" data-l="Ended">${time(moment(item.ended_at ?? item.dead_at))}</td>
    <td class="n" data-l="Attempts">${item.dead_attempts ?? item.attempts ?? 0}</td>
    <td class=${currentError(item) ? 'row' : 'small-off'}><span class="cut soft" title=${currentError(item)}>${currentError(item)}</span></td>
  </tr>`;
}

/** Shows each job once. A retrying item of a group is in two lists, and a dead job has a kept record besides its dead letter. @param {Sweep} sweep @returns {Match[]} */
function newestFirst({ scans }) {
  const all = scans.flatMap(scan => scan.found.map(found => ({ queue: scan.search.queue_name, found })));
  const letters = new Set(all.map(({ found: { item } }) => !item.ended_at && `${item.dead_from} ${item.origin}`));
  const once = all.filter(({ queue, found: { item } }) => !(item.ended_at && letters.has(`${queue} ${item.origin}`)));
  return [...new Map(once.map(match => [match.found.item.id, match])).values()].sort((a, b) => Number(produced(b)) - Number(produced(a)));
}

/** @param {AbortSignal} signal */
async function allQueues(signal) {
  const { items, missing_nodes } = await figures({ limit: QUEUES_MAX }, signal);
  return items.filter(line => missing_nodes.length + line.not_served + itemsOf(line) > 0);
}

/** @param {string} queue @param {boolean} inPayloads only the dead-letter queue has the payloads of dead items @param {AbortSignal} signal */
async function oneQueue(queue, inPayloads, signal) {
  const line = whole((await explain(queue, '', signal)).figures);
  return inPayloads && mayRead(line.dead_queue) ? [line, whole({ queue_name: line.dead_queue, waiting: line.dead })] : [line];
}

/** @param {import('../frame/router.js').Route} route @param {import('../app.js').Shell} shell @returns {import('../app.js').PageBody<Sweep>} */
export function matches({ query }, { draw }) {
  const text = query.get('text') ?? '';
  const within = query.get('queue');
  return {
    load: async signal => {
      const search = { ...wanted(text), preview: !hidesPayloads() || undefined };
      const lines = await (within ? oneQueue(within, Boolean(search.texts?.length), signal) : allQueues(signal));
      const queues = lines.map(({ queue_name }) => STATES.map(state => new Scan({ ...search, queue_name, state })));
      const sweep = new Sweep(queues, { total: lines.reduce((sum, line) => sum + itemsOf(line), 0), foundMax: SHOWN_MAX, signal, draw });
      void sweep.run();
      return sweep;
    },
    view: sweep => {
      const all = newestFirst(sweep);
      return html`<div class="head"><h1><bdi>${visible(text)}</bdi> <span class="soft">in <bdi>${within || 'all queues'}</bdi></span></h1>
          ${within ? html`<div class="buttons"><a class="button" href=${link(['find'], { text })}>Search all queues</a></div>` : nothing}</div>
        ${sweep.view(`${count(all.length, 'item')} found`)}
        ${all.length === 0
          ? nothingHere(`Nothing matches${sweep.isComplete ? '' : ' so far'}`, html`<p>The search is case-sensitive. A completed item is found only in a queue that keeps its items.</p>`)
          : html`<table class="fold"><thead><tr><th class="w6">State</th><th>Queue</th><th>Kind and reference</th><th class="quarter">Payload</th>
              <th class="n w6">Produced</th><th class="n w6 late">Ended</th><th class="n w3">Attempts</th><th>Last error</th></tr></thead>
              <tbody>${all.map(row)}</tbody></table>`}`;
    },
  };
}
