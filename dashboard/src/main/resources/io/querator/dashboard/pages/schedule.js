// @ts-check
// The page of one schedule, with its recent runs and their outcomes. It is loaded when it is first opened.
import { html, nothing } from '../lit-html.js';
import { whole } from '../data/queue-statistics.js';
import { clock, count, duration, moment, number, visible } from '../shared/format.js';
import { explain, mayRead } from '../data/job.js';
import { time } from '../shared/widgets.js';
import { link } from '../frame/router.js';
import { Scan } from '../data/item-search.js';
import { readSchedule, scheduleActions } from '../dialogs/schedule-actions.js';
import { when } from '../shared/schedules.js';
import { currentError, itemLink, stateName, stateOf, stateTag } from '../shared/states.js';
import { keeps } from '../shared/subscriptions.js';
import { OPEN_STATES, Sweep, itemsOf } from '../data/multi-queue-search.js';
import { producedAt } from '../shared/timeline.js';

/** @typedef {import('../types.js').FoundItem} Found */
/** @typedef {import('../types.js').QueueInfo} QueueInfo */
/** @typedef {Found & {queue: string}} Run */
/** @typedef {{schedule: import('../types.js').Schedule, info: QueueInfo, sweep: Sweep}} Seen */

const RUNS_MAX = 20;
const PAGE = 1000;

/** @template {Found} T @param {T[]} runs */
const newest = runs => runs.toSorted((a, b) => producedAt(b.item) - producedAt(a.item)).slice(0, RUNS_MAX);

/** @param {Found} run */
const outcomeOf = run => (stateOf(run) === 'dead_letter' ? 'dead' : stateOf(run));

/**
 * Keeps only the newest runs of a list. The copies of a subscription and the items in a shared dead-letter queue may come from
 * another queue's schedule with the same name.
 *
 * @param {string} queue
 * @returns {(scan: Scan) => void}
 */
const trim = queue => scan => {
  scan.found = newest(scan.found.filter(({ item }) => !item.parent && (item.dead_from || scan.search.queue_name) === queue));
  scan.ended ||= Boolean(scan.search.paged) && scan.found.length === RUNS_MAX;
};

/** A run that has died can be in several lists. The first of them has its current state. @param {Sweep} sweep @returns {Run[]} */
function runsOf({ scans }) {
  const all = scans.flatMap(scan => scan.found.map(found => ({ ...found, queue: scan.search.queue_name })));
  return newest([...Map.groupBy(all, ({ item }) => item.origin || item.id).values()].map(([first]) => first));
}

/** For example, `8 runs found: 7 dead, 1 completed`. @param {Run[]} all */
function summary(all) {
  const outcomes = [...Map.groupBy(all, outcomeOf)].map(([state, some]) => `${some.length} ${stateName(state)}`);
  return `${all.length === RUNS_MAX ? 'The latest ' : ''}${count(all.length, 'run')} found${all.length > 0 ? ': ' : ''}${outcomes.join(', ')}`;
}

/** @param {Run} run */
function row(run) {
  const { item, queue } = run;
  return html`<tr>
    <td class="half"><a href=${itemLink(queue, item)}>${clock(new Date(producedAt(item)))}</a></td>
    <td class="half">${stateTag(outcomeOf(run))}</td>
    <td class="n half" data-l="Ended">${time(moment(item.ended_at ?? item.dead_at))}</td>
    <td class="n half" data-l="Attempts">${item.dead_attempts ?? item.attempts ?? 0}</td>
    <td class=${currentError(item) ? 'row' : 'small-off'}><bdi class="cut" title=${currentError(item)}>${currentError(item)}</bdi></td>
  </tr>`;
}

/** Says which runs the list cannot have. @param {QueueInfo} info */
function gaps(info) {
  const hasDead = mayRead(info.dead_queue);
  return keeps(info)
    ? `Ended runs are listed for ${duration(info.keep ?? '')}${hasDead ? ', and dead runs also while they are in the dead-letter queue' : ''}.`
    : `${hasDead ? 'Completed' : 'Completed and dead'} runs are not listed, because the queue does not have the setting keep.`;
}

/** @param {Seen} seen */
function view({ schedule, info, sweep }) {
  const all = runsOf(sweep);
  return html`<div class="head">
      <div><p class="crumb"><a href=${link(['queues'])}>Queues</a> / <a href=${link(['queue', info.queue_name])}><bdi>${info.queue_name}</bdi></a> / Schedule</p>
        <h1><bdi>${schedule.name}</bdi> ${schedule.paused ? html`<span class="tag warn">paused</span>` : nothing}</h1></div>
      <div class="buttons">${scheduleActions(schedule, info, 'button')}</div></div>
    <dl class="facts">
      <dt>When</dt><dd>${when(schedule)}</dd>
      <dt>Next run</dt><dd>${time(moment(schedule.next?.[0]))}</dd>
      <dt>Last run</dt><dd>${time(moment(schedule.last_at))}</dd>
      <dt>Not run</dt><dd>${number(schedule.skipped ?? 0)} skipped, ${number(schedule.missed ?? 0)} missed</dd>
      ${schedule.note ? html`<dt>Note</dt><dd><bdi>${visible(schedule.note)}</bdi></dd>` : nothing}
    </dl>
    <section class="part" aria-labelledby="runs">
      <header><h2 id="runs">Recent runs</h2><span class="soft">${gaps(info)}</span></header>
      ${sweep.view(summary(all))}
      ${all.length === 0
        ? nothing
        : html`<table class="fold"><thead><tr><th class="w8">Added</th><th class="w8">Outcome</th><th class="n w6">Ended</th><th class="n w5">Attempts</th><th>Last error</th></tr></thead>
            <tbody>${all.map(row)}</tbody></table>`}
    </section>`;
}

/** The address is `#/schedule/QUEUE/NAME`. @param {import('../frame/router.js').Route} route @param {import('../app.js').Shell} shell @returns {import('../app.js').PageBody<Seen>} */
export const runs = ({ path: [, queue = '', name = ''] }, { draw }) => ({
  view,
  load: async signal => {
    const [schedule, { info, figures }] = await Promise.all([readSchedule(queue, name, signal), explain(queue, '', signal)]);
    const open = (/** @type {string} */ queue_name) => OPEN_STATES.map(state => new Scan({ queue_name, state, schedule: name, limit: PAGE }));
    const kept = new Scan({ queue_name: queue, state: 'kept', schedule: name, limit: PAGE, sort: 'newest', paged: true });
    const queues = [[...open(queue), kept], ...(mayRead(info.dead_queue) ? [open(info.dead_queue)] : [])];
    const line = whole(figures);
    const sweep = new Sweep(queues, { total: itemsOf(line) + line.dead, afterCall: trim(queue), signal, draw });
    void sweep.run();
    return { schedule, info, sweep };
  },
});
