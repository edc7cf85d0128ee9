// @ts-check
// The buttons that create, run, pause, edit and delete schedules.
import { html, nothing } from '../lit-html.js';
import { Refusal, call } from '../data/api.js';
import { ask, below, report, told } from './dialog.js';
import { may } from '../data/permissions.js';
import { go, link } from '../frame/router.js';

/** @typedef {import('../types.js').Schedule} Schedule */

/** @param {string} queue_name @param {string} name @param {AbortSignal} [signal] @returns {Promise<Schedule | undefined>} */
export async function findSchedule(queue_name, name, signal) {
  const { items: [first] = [] } = await call('schedules.list', { queue_name, pivot: name, limit: 1 }, signal);
  return first?.name === name ? first : undefined;
}

/** @param {string} queue_name @param {string} name @param {AbortSignal} [signal] */
export async function readSchedule(queue_name, name, signal) {
  const schedule = await findSchedule(queue_name, name, signal);
  if (!schedule) {
    throw new Refusal(400, `The queue ${queue_name} has no schedule named ${name}.`, {});
  }
  return schedule;
}

/** @param {Schedule} schedule */
function runNow({ queue_name, name }) {
  ask({
    title: `Run ${name} now?`,
    body: () => html`<p class="all">This adds the schedule's item to the queue once. It does not move the regular runs, or resume a paused schedule.</p>`,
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

/** @param {string} queue_name @param {string} name empty for a new schedule */
async function edit(queue_name, name) {
  try {
    const [{ editSchedule }, schedule] = await Promise.all([import('./schedule-editor.js'), name ? readSchedule(queue_name, name) : { queue_name, name }]);
    editSchedule(schedule);
  } catch (problem) {
    below.tell(told(problem));
  }
}

/** @param {Schedule} schedule */
function remove({ queue_name, name }) {
  ask({
    title: `Delete the schedule ${name}?`,
    body: () => html`<p class="all">It adds no more items to <bdi>${queue_name}</bdi>. The items that it has already added still run. A worker that declares this schedule creates it again when it starts.</p>`,
    button: () => 'Delete',
    harm: true,
    request: () => ['schedules.delete', { queue_name, name }],
    run: async () => {
      await call('schedules.delete', { queue_name, name });
      go(link(['queue', queue_name]));
      return `The schedule ${name} was deleted`;
    },
  });
}

/** @param {import('../types.js').QueueInfo} info */
export const mayEditSchedules = info => may('schedules.put', info) && may('schedules.run', info);

/** @param {import('../types.js').QueueInfo} info @param {string} style */
export const newScheduleButton = (info, style) => (mayEditSchedules(info) ? html`<button class=${style} @click=${() => edit(info.queue_name, '')}>New schedule…</button>` : nothing);

/** @param {Schedule} schedule @param {import('../types.js').QueueInfo} info */
export const editButtons = (schedule, info) => html`
  ${mayEditSchedules(info) ? html`<button class="button" @click=${() => edit(schedule.queue_name, schedule.name)}>Edit…</button>` : nothing}
  ${may('schedules.delete', info) ? html`<button class="button harm" @click=${() => remove(schedule)}>Delete…</button>` : nothing}`;
