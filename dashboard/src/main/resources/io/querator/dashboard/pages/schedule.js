// @ts-check
// The page of one schedule, with its settings, its item, and its recent runs and their outcomes. It is loaded when it is first opened.
import { html, nothing } from '../lit-html.js';
import { whole } from '../data/queue-statistics.js';
import { bytes, capital, clock, count, duration, hidesPayloads, moment, number, visible, zone } from '../shared/format.js';
import { explain, mayRead } from '../data/job.js';
import { time } from '../shared/widgets.js';
import { link } from '../frame/router.js';
import { Scan } from '../data/item-search.js';
import { editButtons, readSchedule, scheduleActions } from '../dialogs/schedule-actions.js';
import { OVERLAPS, isSecret, when } from '../shared/schedules.js';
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
const NEXT_SHOWN = 3;
/** The runs are searched for again at most once in this many times as long as the last search took. */
const SPARING = 20;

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

/** @param {string} [at] */
function timeAndClock(at) {
  const date = moment(at);
  return date ? html`${time(date)} <span class="soft">${clock(date)}${zone.local() ? '' : ' UTC'}</span>` : time(null);
}

/** @param {import('../types.js').Schedule} schedule */
const settings = schedule => html`<section class="part" aria-labelledby="settings">
  <header><h2 id="settings">Settings</h2></header>
  <dl class="facts">
    <dt>When</dt><dd>${when(schedule)}</dd>
    <dt>Next runs</dt><dd>${schedule.next?.slice(0, NEXT_SHOWN).map(at => html`<div>${timeAndClock(at)}</div>`) ?? (schedule.paused ? 'none while it is paused' : html`<b class="warn">none</b>`)}</dd>
    <dt>Last run</dt><dd>${timeAndClock(schedule.last_at)}</dd>
    <dt>Not run</dt><dd>${number(schedule.skipped ?? 0)} skipped, ${number(schedule.missed ?? 0)} missed</dd>
    <dt>Overlap</dt><dd>while an earlier run is not done, ${OVERLAPS[schedule.overlap ?? 'skip']}</dd>
    <dt>Catch up</dt><dd>a run may start up to ${duration(schedule.catch_up ?? '')} late</dd>
    <dt>Jitter</dt><dd>${schedule.jitter ? `up to ${duration(schedule.jitter)}` : 'none'}</dd>
    ${schedule.note ? html`<dt>Note</dt><dd><bdi>${visible(schedule.note)}</bdi></dd>` : nothing}
  </dl>
</section>`;

/** @param {import('../types.js').QueueProduceItem} item @param {(() => void) | undefined} reveal undefined if the values are shown */
function itemOf({ utf8, bytes: binary, headers = {}, attributes = [], ...fields }, reveal) {
  /** @param {string} name @param {unknown} value @param {unknown} [isHidden] */
  const fact = (name, value, isHidden) => html`<dt><bdi>${visible(name)}</bdi></dt><dd>${isHidden ? html`<span class="soft">hidden</span>` : html`<bdi>${visible(String(value))}</bdi>`}</dd>`;
  const text = utf8 ? html`<pre class="load">${visible(utf8)}</pre>` : binary ? `binary, ${bytes(atob(binary).length)}` : 'none';
  return html`<section class="part" aria-labelledby="item">
    <header><h2 id="item">The item of each run</h2>${reveal ? html`<button class="plain" @click=${reveal}>Show the hidden values</button>` : nothing}</header>
    <dl class="facts">
      ${Object.entries(fields).map(([name, value]) => fact(capital(name.replace('_', ' ')), value))}
      ${Object.entries(headers).map(([name, value]) => fact(name, value, reveal || isSecret(name)))}
      ${attributes.map(one => fact(one.name ?? '', `${one.text ?? one.bytes} (${one.type})`, reveal))}
      <dt>Payload</dt><dd>${reveal && utf8 ? html`<span class="soft">hidden</span>` : text}</dd>
    </dl>
  </section>`;
}

/** @param {Seen} seen @param {(() => void) | undefined} reveal */
function view({ schedule, info, sweep }, reveal) {
  const all = runsOf(sweep);
  return html`<div class="head">
      <div><p class="crumb"><a href=${link(['queues'])}>Queues</a> / <a href=${link(['queue', info.queue_name])}><bdi>${info.queue_name}</bdi></a> / Schedule</p>
        <h1><bdi>${schedule.name}</bdi> ${schedule.paused ? html`<span class="tag warn">paused</span>` : nothing}</h1></div>
      <div class="buttons">${scheduleActions(schedule, info, 'button')}${editButtons(schedule, info)}</div></div>
    <div class="two">${settings(schedule)}${itemOf(schedule.item ?? {}, reveal)}</div>
    <section class="part" aria-labelledby="runs">
      <header><h2 id="runs">Recent runs</h2><span class="soft">${gaps(info)}</span></header>
      ${sweep.view(summary(all))}
      ${all.length === 0
        ? nothing
        : html`<table class="fold"><thead><tr><th class="w8">Added</th><th class="w8">Outcome</th><th class="n w6">Ended</th><th class="n w5">Attempts</th><th>Last error</th></tr></thead>
            <tbody>${all.map(row)}</tbody></table>`}
    </section>`;
}

/** @param {string} name of the schedule @param {import('../types.js').Explained} why @param {{signal: AbortSignal, draw: () => void}} options */
function sweepFor(name, { info, figures }, options) {
  const queue = info.queue_name;
  const open = (/** @type {string} */ queue_name) => OPEN_STATES.map(state => new Scan({ queue_name, state, schedule: name, limit: PAGE }));
  const kept = new Scan({ queue_name: queue, state: 'kept', schedule: name, limit: PAGE, sort: 'newest', paged: true });
  const queues = [[...open(queue), kept], ...(mayRead(info.dead_queue) ? [open(info.dead_queue)] : [])];
  const line = whole(figures);
  return new Sweep(queues, { total: itemsOf(line) + line.dead, afterCall: trim(queue), ...options });
}

/** The address is `#/schedule/QUEUE/NAME`. @param {import('../frame/router.js').Route} route @param {import('../app.js').Shell} shell @returns {import('../app.js').PageBody<Omit<Seen, 'sweep'>>} */
export function runs({ path: [, queue = '', name = ''] }, { draw, visit }) {
  /** The search whose runs are shown. It stays until a later one has ended. @type {Sweep | undefined} */
  let shown;
  let searching = new AbortController();
  let searchAgainAt = 0;
  let hides = hidesPayloads();
  const reveal = () => {
    hides = false;
    draw();
  };

  /** @param {import('../types.js').Explained} why */
  async function search(why) {
    searching.abort();
    searching = new AbortController();
    const signal = AbortSignal.any([visit(), searching.signal]);
    const sweep = sweepFor(name, why, { signal, draw });
    const begun = Date.now();
    searchAgainAt = Infinity;
    shown ??= sweep;
    await sweep.run();
    if (!signal.aborted) {
      shown = sweep;
      searchAgainAt = sweep.isPaused ? Infinity : begun + SPARING * (Date.now() - begun);
      draw();
    }
  }

  return {
    load: async signal => {
      const [schedule, why] = await Promise.all([readSchedule(queue, name, signal), explain(queue, '', signal)]);
      if (Date.now() >= searchAgainAt) {
        void search(why);
      }
      return { schedule, info: why.info };
    },
    changed: () => (searchAgainAt = 0),
    view: seen => (shown ? view({ ...seen, sweep: shown }, hides ? reveal : undefined) : nothing),
  };
}
