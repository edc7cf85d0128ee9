// @ts-check
// Must I get up, and what do I do first?
import { html, nothing } from '../lit-html.js';
import { read } from '../data/api.js';
import { figures } from '../data/queue-statistics.js';
import { count, number, rate, span } from '../shared/format.js';
import { bars, counted, figure, flow, forecast, queueName } from '../shared/widgets.js';
import { ofFindings, problemView, problems } from '../shared/problems.js';
import { link } from '../frame/router.js';
import { occasionalCounts } from '../shared/states.js';
import { begin } from '../shared/first-steps.js';

/** @typedef {import('../types.js').Overview & {notes: string[]}} Overview */
/** @typedef {import('../types.js').QueueOverview} QueueOverview */
/** @typedef {import('../shared/problems.js').Problem} Problem */

const BUSIEST = 8;
/** Enough for those with a notice and, behind them, the busiest. */
const LINES = 28;

/** @param {Problem[]} found @param {QueueOverview} all */
function sentence(found, { blocked_joins: blockedJoins, uncounted, dead_hidden }) {
  const now = found.filter(problem => problem.state === 'dead').length;
  const later = found.length - now;
  if (now === 0 && blockedJoins) {
    return `${count(blockedJoins, 'workflow')} ${blockedJoins === 1 ? 'is' : 'are'} blocked`;
  }
  if (now === 0 && (uncounted || dead_hidden)) {
    return uncounted ? `${count(uncounted, 'partition')} could not be counted` : 'Dead items may be hidden from you';
  }
  if (now === 0) {
    return later === 0 ? 'All is well' : `Nothing needs you now, ${number(later)} can wait`;
  }
  return `${count(now, 'thing')} ${now === 1 ? 'needs' : 'need'} you now${later > 0 ? `, ${number(later)}\u00a0can\u00a0wait` : ''}`;
}

/** What somebody should know of this node though all is well. @param {string} note */
const remark = note => html`<p class="soft"><b class="warn">Note:</b> ${note}.</p>`;

/** @param {QueueOverview} line */
const row = line => html`<tr>
  <td class="row">${queueName(line.queue_name)}${occasionalCounts(line)}</td>
  <td class="n" data-l="Waiting">${counted(line, line.waiting)}</td>
  <td class="n late small-off" data-l="Leased">${counted(line, line.leased)}</td>
  <td class="n small-off ${line.retrying > 0 ? 'retrying' : ''}" data-l="Retrying">${counted(line, line.retrying)}</td>
  <td class="n" data-l="In/s">${figure(line.in_rate, rate)}</td>
  <td class="n" data-l="Out/s">${figure(line.out_rate, rate)}</td>
  <td class="n" data-l="Oldest">${figure(line.oldest_seconds, span)}</td>
  <td class="half">${bars(line.completed)}</td>
  <td class="n late small-off">${figure(line.consumers)}</td>
  <td class="half">${forecast(line)}</td>
</tr>`;

/** What the node says of itself, which holds for as long as it runs. @type {string[] | undefined} */
let notes;
/** @type {import('../shared/problems.js').Fewest} */
let fewest = { items: Infinity, at: new Date() };
// Another key may see other queues.
document.addEventListener('key', () => (fewest = { items: Infinity, at: new Date() }));

/** @returns {import('../app.js').Page<Overview>} */
export const overview = () => ({
  nav: 'overview',
  title: 'Overview',
  needs: 'queues.overview',
  load: async signal => {
    const [seen, told] = await Promise.all([figures({ sort: 'notice', limit: LINES, failures: true }, signal), notes ?? read('health', signal).then(health => health.notes ?? [])]);
    notes = told;
    if (seen.all.dead < fewest.items && !seen.all.uncounted) {
      fewest = { items: seen.all.dead, at: new Date() };
    }
    return { ...seen, notes: told };
  },
  view: seen => {
    if (!seen.queues) {
      return html`${seen.notes.map(remark)}${seen.findings.length > 0 ? html`<ul class="problems">${ofFindings(seen.findings).map(problemView)}</ul>` : nothing}${begin()}`;
    }
    const found = problems(seen, fewest);
    const oldest = seen.items.find(line => line.oldest_seconds > 0 && line.oldest_seconds === seen.all.oldest_seconds)?.queue_name;
    const busiest = seen.items.filter(line => !line.is_dead_queue).toSorted((a, b) => b.out_rate - a.out_rate).slice(0, BUSIEST);
    // those with a notice may have left no lines for the others
    const ofAll = seen.items.length === seen.queues || seen.items.filter(line => !line.notices?.length).length >= BUSIEST;
    return html`${flow(seen.all, oldest)}
      <div class="beside">
        <section class="part">
          <header><h1>${sentence(found, seen.all)}</h1></header>
          ${seen.notes.map(remark)}
          ${found.length > 0 ? html`<ul class="problems">${found.map(problemView)}</ul>` : html`<p class="soft">${seen.all.uncounted ? 'They are opening or changing owners, so these numbers may be too low.' : 'Every queue is available, and no items have waited long for a consumer.'}</p>`}
        </section>
        <section class="part" aria-labelledby="busiest">
          <header><h2 id="busiest">${ofAll ? 'Busiest queues' : 'Busiest of the urgent queues'}</h2><a href=${link(['queues'])}>All ${number(seen.queues)}</a></header>
          <table class="fold">
            <thead><tr><th class="w12">Queue</th><th class="n w4">Waiting</th><th class="n w3 late">Leased</th><th class="n w4">Retrying</th><th class="n w3">In/s</th><th class="n w3">Out/s</th><th class="n w5">Oldest</th><th>Completed, last 5 min</th><th class="n w4 late">Consumers</th><th class="w8">Forecast</th></tr></thead>
            <tbody>${busiest.map(row)}</tbody>
          </table>
        </section>
      </div>`;
  },
});
