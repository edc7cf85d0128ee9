// @ts-check
// All schedules of a queue, in pages and with a search. It is loaded when it is first opened.
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { LastRuns } from '../shared/last-runs.js';
import { newScheduleButton } from '../dialogs/schedule-actions.js';
import { scheduleTable } from '../shared/schedules.js';
import { nothingHere } from '../shared/widgets.js';
import { link } from '../frame/router.js';

/** @typedef {import('../types.js').Schedule} Schedule */
/** @typedef {{info: import('../types.js').QueueInfo, schedules: Schedule[], next?: string}} Seen `next` is the first name of the next page */

const PAGE = 50;

/** @param {Schedule} schedule @param {string} text */
const matches = ({ name, note, item }, text) => [name, note, item?.kind].some(one => one?.toLowerCase().includes(text.toLowerCase()));

/** The address is `#/schedules/QUEUE`. @param {import('../frame/router.js').Route} route @param {import('../app.js').Shell} shell @returns {import('../app.js').PageBody<Seen>} */
export function schedules({ path, query }, shell) {
  const queue = path[1] ?? '';
  const find = query.get('find') ?? '';
  const pivot = query.get('from') ?? '';
  const lastRuns = new LastRuns();
  return {
    load: async signal => {
      // A queue has at most 1,000 schedules, so a search can read all of them.
      const [info, { items = [] }] = await Promise.all([
        call('queues.info', { queue_name: queue }, signal),
        call('schedules.list', { queue_name: queue, pivot, limit: find ? 0 : PAGE + 1 }, signal),
      ]);
      const found = /** @type {Schedule[]} */ (items).filter(one => matches(one, find));
      const seen = { info, schedules: found.slice(0, PAGE), next: found[PAGE]?.name };
      void lastRuns.refresh(seen, signal, shell.draw);
      return seen;
    },
    changed: () => lastRuns.forget(),
    view: ({ info, schedules: shown, next }) => html`
      <div class="head"><div><p class="crumb"><a href=${link(['queues'])}>Queues</a> / <a href=${link(['queue', queue])}><bdi>${queue}</bdi></a></p><h1>Schedules</h1></div>
        <div class="buttons">${newScheduleButton(info, 'button')}</div></div>
      <div class="filters"><input type="search" aria-label="Find schedules" placeholder="Part of a name, note or kind" .value=${find}
        @change=${(/** @type {Event} */ event) => shell.go(link(path, { find: /** @type {HTMLInputElement} */ (event.target).value.trim() }))}></div>
      ${shown.length > 0 ? scheduleTable(shown, info, lastRuns) : nothingHere(find ? 'No schedule matches' : pivot ? 'There are no further schedules' : 'The queue has no schedules')}
      <div class="foot">${pivot ? html`<a href=${link(path, { find })}>First page</a>` : nothing} ${next ? html`<a href=${link(path, { find, from: next })}>Next page</a>` : nothing}</div>`,
  };
}
