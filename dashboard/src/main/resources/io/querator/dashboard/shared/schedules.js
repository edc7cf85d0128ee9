// @ts-check
// Which items come by themselves, and when?
import { html, nothing } from '../lit-html.js';
import { count, duration, moment } from './format.js';
import { figure, time } from './widgets.js';
import { may } from '../data/permissions.js';
import { link } from '../frame/router.js';
import { mayEditSchedules, newScheduleButton, scheduleActions } from '../dialogs/schedule-actions.js';

/** @typedef {import('../types.js').Schedule} Schedule */

/** So many come with an answer at most. */
const SHOWN_MAX = 50;

/** What each value of `overlap` means. @type {Record<string, string>} */
export const OVERLAPS = { skip: 'skip the run', queue: 'add its item, unless one is waiting', allow: 'always add its item' };

/** Whether a header of a schedule's item can hold the credentials of a push endpoint. @param {string} name */
export const isSecret = name => name === 'push-url' || name.startsWith('push-header-');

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

/** @param {Schedule[]} all @param {import('../types.js').QueueInfo} info @param {import('./last-runs.js').LastRuns} lastRuns */
export const scheduleTable = (all, info, lastRuns) => html`<table class="fold">
  <thead><tr><th>Name</th><th>When</th><th class="n w6">Next run</th><th class="n w6">Last run</th>
    <th class="n w4" title="The previous run was not done">Skipped</th><th class="n w4" title="The queue was unavailable, paused or full">Missed</th>
    <th>Latest outcome</th>${may('schedules.run', info) ? html`<th class="n w8"><span class="hidden">Actions</span></th>` : nothing}</tr></thead>
  <tbody>${all.map(one => row(one, info, lastRuns))}</tbody>
</table>`;

/** The section of a queue's page. The list is also empty if it could not be read. @param {import('../types.js').Explained} why @param {import('./last-runs.js').LastRuns} lastRuns */
export function schedules({ schedules: all = [], info, figures }, lastRuns) {
  if (all.length === 0 && (figures.is_dead_queue || !mayEditSchedules(info))) {
    return nothing;
  }
  const isCut = all.length >= SHOWN_MAX;
  return html`<section class="part" aria-labelledby="schedules">
    <header><h2 id="schedules">${all.length === 0 ? 'Schedules' : `${isCut ? 'The first ' : ''}${count(all.length, 'schedule')}`}</h2>${newScheduleButton(info, 'plain')}
      ${all.length > 0 ? html`<a href=${link(['schedules', info.queue_name])}>${isCut ? 'All schedules' : 'Search'}</a>` : nothing}</header>
    ${all.length > 0 ? scheduleTable(all, info, lastRuns) : nothing}
  </section>`;
}
