// @ts-check
// Which items come by themselves, and when?
import { html, nothing } from '../lit-html.js';
import { count, duration, moment } from './format.js';
import { figure, time } from './widgets.js';
import { may } from '../data/permissions.js';
import { link } from '../frame/router.js';
import { scheduleActions } from '../dialogs/schedule-actions.js';

/** @typedef {import('../types.js').Schedule} Schedule */

/** So many come with an answer at most. */
const SHOWN_MAX = 50;

/** @param {Schedule} one */
export const when = one => (one.every ? `every ${duration(one.every)}` : html`<span class="mono">${one.cron}</span> <span class="soft">${one.time_zone}</span>`);

/** @param {Schedule} one @param {import('../types.js').QueueInfo} info @param {import('./last-runs.js').LastRuns} lastRuns */
const row = (one, info, lastRuns) => html`<tr>
  <td class="row"><span class="cut" title="${one.name} ${one.note ?? ''}"><a href=${link(['schedule', one.queue_name, one.name])}><b><bdi>${one.name}</bdi></b></a> <bdi class="soft">${one.note}</bdi></span></td>
  <td class="row"><span class="cut">${when(one)}</span></td>
  <td class="n" data-l="Next run">${one.paused ? html`<span class="tag warn">paused</span>` : time(moment(one.next?.[0]))}</td>
  <td class="n" data-l="Last run">${time(moment(one.last_at))}</td>
  <td class="n" data-l="Skipped">${figure(one.skipped ?? 0)}</td>
  <td class="n" data-l="Missed">${figure(one.missed ?? 0)}</td>
  <td class="row" data-l="Latest outcome">${lastRuns.view(one)}</td>
  ${may('schedules.run', info) ? html`<td class="n row">${scheduleActions(one, info, 'plain')}</td>` : nothing}
</tr>`;

/** @param {import('../types.js').Explained} why @param {import('./last-runs.js').LastRuns} lastRuns */
export const schedules = ({ schedules: all = [], info }, lastRuns) =>
  all.length === 0
    ? nothing
    : html`<section class="part" aria-labelledby="schedules">
        <header><h2 id="schedules">${all.length < SHOWN_MAX ? '' : 'The first '}${count(all.length, 'schedule')}</h2><span class="soft">Open a schedule to see its recent runs.</span></header>
        <table class="fold">
          <thead><tr><th>Name</th><th>When</th><th class="n w6">Next run</th><th class="n w6">Last run</th>
            <th class="n w4" title="The previous run was not done">Skipped</th><th class="n w4" title="The queue was unavailable, paused or full">Missed</th>
            <th>Latest outcome</th>${may('schedules.run', info) ? html`<th class="n w8"><span class="hidden">Actions</span></th>` : nothing}</tr></thead>
          <tbody>${all.map(one => row(one, info, lastRuns))}</tbody>
        </table>
      </section>`;
