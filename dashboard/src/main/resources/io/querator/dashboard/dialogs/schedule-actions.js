// @ts-check
// The buttons that run, pause and resume a schedule.
import { html, nothing } from '../lit-html.js';
import { Refusal, call } from '../data/api.js';
import { ask, report } from './dialog.js';
import { may } from '../data/permissions.js';
import { link } from '../frame/router.js';

/** @typedef {import('../types.js').Schedule} Schedule */

/** @param {string} queue_name @param {string} name @param {AbortSignal} [signal] @returns {Promise<Schedule>} */
export async function readSchedule(queue_name, name, signal) {
  const { items = [] } = await call('schedules.list', { queue_name, pivot: name, limit: 1 }, signal);
  if (items[0]?.name !== name) {
    throw new Refusal(400, `The queue ${queue_name} has no schedule named ${name}.`, {});
  }
  return items[0];
}

/** @param {Schedule} schedule */
function runNow({ queue_name, name, paused }) {
  ask({
    title: `Run ${name} now?`,
    body: () => html`<p class="all">This adds the schedule's item to the queue once. ${paused ? 'The schedule stays paused.' : 'Its regular runs keep their times.'}</p>`,
    button: () => 'Run now',
    request: () => ['schedules.run', { queue_name, name }],
    run: async () => {
      const { id, skipped } = await call('schedules.run', { queue_name, name });
      return skipped ? report('The run was skipped', html`<p class="all"><a href=${link(['item', queue_name, id])}>An earlier item</a> is not done yet.</p>`) : 'The run was added to the queue';
    },
  });
}

/** @param {Schedule} schedule */
function togglePause({ queue_name, name, paused }) {
  const verb = paused ? 'Resume' : 'Pause';
  ask({
    title: `${verb} the schedule ${name}?`,
    body: () => html`<p class="all">${paused
      ? 'It runs again at its next due time, and does not catch up on the time of the pause.'
      : 'It adds no items until you resume it. The items that it has already added still run.'}</p>`,
    button: () => verb,
    run: async () => {
      await call('schedules.put', { ...(await readSchedule(queue_name, name)), paused: !paused, only_paused: true });
      return paused ? 'The schedule was resumed' : 'The schedule is paused';
    },
  });
}

/** A put also needs the permission to produce. @param {Schedule} schedule @param {import('../types.js').QueueInfo} info @param {string} style */
export const scheduleActions = (schedule, info, style) =>
  may('schedules.run', info)
    ? html`<button class=${style} @click=${() => runNow(schedule)}>Run now…</button>
        ${may('schedules.put', info) ? html`<button class=${style} @click=${() => togglePause(schedule)}>${schedule.paused ? 'Resume' : 'Pause'}…</button>` : nothing}`
    : nothing;
