// @ts-check
// Brings dead items back, and explains why some of them stay.
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { ask, below, field, isAsking, keep, redraw, report, text, told } from './dialog.js';
import { causeText } from '../shared/widgets.js';
import { count, firstLine, number, span, visible } from '../shared/format.js';
import { MANY } from './queue-actions.js';

/** @typedef {import('../types.js').QueueRedriveResponse} Trial */
/** @typedef {import('../types.js').QueueRedriveRequest} Request */
/** @typedef {import('../types.js').Redrive} Redrive */

const POLL_MILLIS = 250;
const POLLS_MAX = 40;

/** Lists why items stay in the dead-letter queue. @param {import('../types.js').RedriveKept | undefined} kept @param {string} verb */
export function stayed({ leased = 0, no_queue = 0, not_resumable = 0, displaced = 0, undone = 0, awaiting_handler = 0 } = {}, verb) {
  /** @type {[number, string][]} */
  const reasons = [
    [not_resumable - displaced - undone - awaiting_handler, 'the progress is no longer kept. A restart is possible, but repeats the finished steps'],
    [displaced, 'resuming needs the original queue and partition. A restart is possible, but repeats the finished steps'],
    [undone, 'a final failure handler undoes the steps. Only a restart is possible'],
    [awaiting_handler, 'the job of the failure handler has not ended, or is final and has died. Let that job finish, redrive it first, or delete it in its own queue'],
    [no_queue, 'the source queue is unknown, was deleted or has another dead-letter queue now. Redrive to a queue of your choice'],
    [leased, 'leased by a consumer of the dead-letter queue'],
  ];
  return reasons.filter(([items]) => items > 0).map(([items, why]) => html`<li><b>${number(items)}</b> ${verb}: ${why}.</li>`);
}

/** @param {Request} request @returns {Promise<Trial>} */
export const dryRun = request => call('queue.redrive', { ...request, dry_run: true });

/** @param {Trial[]} trials */
export const movable = trials => trials.reduce((sum, trial) => sum + (trial.total ?? 0), 0);

/** @param {Trial[]} trials */
export const prediction = trials => html`<div class="all trial"><b>Dry run, nothing has moved yet</b>
  <ul><li><b>${number(movable(trials))}</b> would be moved${trials.some(trial => trial.incomplete) ? ', and perhaps more: not all items could be counted in time' : ''}</li>
    ${trials.map(({ kept, not_found }) => html`${stayed(kept, 'would stay')}${not_found ? html`<li><b>${number(not_found.length)}</b> not found in the dead-letter queue</li>` : nothing}`)}</ul></div>`;

/** Starts a redrive, and waits for about ten seconds for its end. @param {Request} request */
async function follow(request) {
  /** @type {Redrive} */
  let latest = (await call('queue.redrive', request)).redrive;
  for (let i = 0; i < POLLS_MAX && !latest.ended_at && isAsking(); i++) {
    await new Promise(resolve => setTimeout(resolve, POLL_MILLIS));
    // The redrive has started, so an error here must not look as if it had failed.
    const { items = [] } = await call('redrives.list', { dead_queue: request.dead_queue }).catch(() => ({}));
    latest = items[0]?.id === latest.id ? items[0] : latest;
  }
  return latest;
}

/** Runs redrives in turn, because a dead-letter queue allows only one at a time, and returns their outcome. @param {Request[]} requests */
export async function runRedrives(requests) {
  const confirmed = requests.reduce((sum, request) => sum + (request.max ?? 0), 0);
  let moved = 0;
  const left = [];
  for (const request of requests) {
    const one = await follow(request);
    if (!one.ended_at) {
      return `The redrive is still running, and the page Dead shows its progress.${request === requests.at(-1) ? '' : ' Repeat this action afterwards for the remaining items.'}`;
    }
    moved += one.moved ?? 0;
    left.push(...stayed(one.kept, 'stayed'));
    if (one.stopped) {
      return `The redrive was stopped after ${count(moved, 'item')}`;
    }
  }
  const done = moved < confirmed ? `${number(moved)} of ${count(confirmed, 'item')} redriven` : `${count(moved, 'item')} redriven`;
  return left.length > 0 ? report(done, html`<div class="all trial"><ul>${left}</ul></div>`) : done;
}

/** @typedef {{kind?: string, error?: string, error_match?: string, ids?: string[]}} Selection */

/** @param {string} dead @param {Selection} which */
const described = (dead, { kind, error, ids }) => html`<dl class="all facts">
  <dt>From</dt><dd><bdi>${dead}</bdi></dd>
  ${ids
    ? html`<dt>Items</dt><dd>${number(ids.length)} selected</dd>`
    : html`<dt>Kind</dt><dd>${kind === undefined ? 'any' : kind ? html`<bdi>${visible(kind)}</bdi>` : 'no kind'}</dd><dt>Cause</dt><dd>${error === undefined ? 'any' : causeText(firstLine(error))}</dd>`}
</dl>`;

/** Stops the redrive that is shown, and not one that has started since. @param {Redrive} shown */
export function stopRedrive({ dead_queue, id }) {
  /** @returns {Promise<Redrive | undefined>} */
  const latest = async () => (await call('redrives.list', { dead_queue })).items?.[0];
  ask({
    title: 'Stop this redrive?',
    body: () => html`<p class="all">Items that were already moved stay in their new queue. The others stay in <bdi>${dead_queue}</bdi>.</p>`,
    button: () => 'Stop',
    request: () => ['redrives.stop', { dead_queue }],
    run: async () => {
      const running = await latest();
      if (running?.id !== id || running.ended_at) {
        return 'Nothing was stopped, because that redrive had already ended';
      }
      await call('redrives.stop', { dead_queue });
      return 'The redrive was stopped';
    },
  });
}

/**
 * Shows a dry run, and asks how to redrive the items.
 *
 * @param {string} dead the queue that has the items
 * @param {Selection} [which] selects the items; absent: all
 */
export async function redrive(dead, which = {}) {
  const values = { to: '', rate: '', resume: '' };
  let countedAt = Infinity;
  /** Leaves out the items that have died since the first dry run. */
  const age = () => !which.ids && performance.now() > countedAt && { older_than: `${Math.ceil(performance.now() - countedAt)}ms` };
  const selected = () => ({ dead_queue: dead, ...which, ...age(), ...(values.resume && { resume: values.resume === 'true' }) });
  const first = await dryRun(selected()).catch(problem => below.tell(told(problem)));
  if (!first) {
    return;
  }
  countedAt = performance.now();
  /** For each choice of `resume`, its dry run or why that has failed. @type {Record<string, Trial | string | undefined>} */
  const trials = { '': first };
  const chooseResume = async (/** @type {Event} */ event) => {
    keep(values, 'resume')(event);
    const choice = values.resume;
    trials[choice] = await dryRun(selected()).catch(told);
    redraw();
  };
  /** Items whose own queue is gone are moved once another queue is named. @returns {Trial[]} empty without a dry run */
  const expected = () => {
    const trial = trials[values.resume];
    if (typeof trial !== 'object') {
      return [];
    }
    return [values.to.trim() ? { ...trial, total: (trial.total ?? 0) + (trial.kept?.no_queue ?? 0), kept: { ...trial.kept, no_queue: 0 } } : trial];
  };
  const total = () => movable(expected());
  const isCut = () => expected().some(trial => trial.incomplete);
  const request = () => ({ ...selected(), to: values.to.trim(), rate: Number(values.rate) || 0, max: which.ids || isCut() ? undefined : total() });
  ask({
    title: `Redrive ${count(total() + (first.kept?.no_queue ?? 0) + (first.kept?.not_resumable ?? 0), 'item')}?`,
    body: () => html`${described(dead, which)}
      ${expected().length > 0 ? prediction(expected()) : html`<p class="all trial" role="status">${trials[values.resume] ?? 'Counting…'}</p>`}
      ${field('to', 'Back to', text(values, 'to', { placeholder: 'the source queue of each item' }), 'or the name of another one')}
      ${field('resume', 'Workflows', html`<select id="resume" @change=${chooseResume}>
        <option value="">resume those with checkpoints</option><option value="true">resume all where they died</option><option value="false">restart all at step 0</option>
      </select>`, values.resume === 'false' ? 'checkpoints and signals are discarded, and finished steps run again' : '')}
      ${field('rate', 'Rate', html`<select id="rate" .value=${values.rate} @change=${keep(values, 'rate')}>
        <option value="">as fast as possible</option><option value="1">1 a second</option><option value="10">10 a second</option><option value="100">100 a second</option><option value="1000">1,000 a second</option>
      </select>`, values.rate ? `done in ${span(total() / Number(values.rate))}` : '')}`,
    button: () => `Redrive ${number(total())}${isCut() ? ' or more' : ''}`,
    ready: () => total() > 0,
    sure: () => (total() > MANY ? dead : ''),
    request: () => ['queue.redrive', request()],
    run: async () => {
      if (!values.rate) {
        return runRedrives([request()]);
      }
      await call('queue.redrive', request());
      return 'The redrive has started, and the page Dead shows its progress';
    },
  });
}
