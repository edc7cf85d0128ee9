// @ts-check
// The page of one job: its state, workflow, history and payload. It is loaded when it is first opened.
import { html, nothing } from '../../lit-html.js';
import { Refusal, call } from '../../data/api.js';
import { firstLine, hidesPayloads, visible } from '../../shared/format.js';
import { hasFailedGather } from '../../dialogs/repair.js';
import { actions } from './actions.js';
import { facts, payload } from './details.js';
import { JobReader, explain, mayRead } from '../../data/job.js';
import { nothingHere } from '../../shared/widgets.js';
import { PartTree } from './part-tree.js';
import { wouldWaitAgain } from '../../data/step-records.js';
import { instead, link } from '../../frame/router.js';
import { stateTag } from '../../shared/states.js';
import { steps } from './steps.js';
import { deathText, timeline } from '../../shared/timeline.js';

/** @typedef {import('../../data/job.js').Job} Job */
/** @typedef {{job?: Job, absence?: string, part?: import('../../types.js').QueuePart}} Seen empty while another page takes over */

const STEPS_SHOWN = 30;
const STEPS_ADDED = 500;
const GONE = 'This queue does not have the item';

/** The history and the tree of parts already show these reasons. */
const SHOWN_BELOW = new Set(['parts', 'was_redriven']);

/** Replaces advice that is meant for users of the command line. @type {Record<string, string>} */
const ADVICE = {
  part_dead: 'Fix the cause, and then retry the failed parts.',
  part_blocked: 'Expand those parts below to find the cause.',
  part_missing: 'Stop waiting to continue without those parts, or cancel the job.',
};

const RESTART = 'A failed gather cannot run again by itself. Once the cause is fixed, restart the job.';
const RERUN = 'A plain resume repeats this failure. Once the cause is fixed, you can rerun the failed step, unless a later step or a final failure handler has run.';

/** @param {Job} job @param {boolean} hides */
function explanation(job, hides) {
  const { state, item, lacksProgress, reasons: [first, ...others] } = job;
  const isLetter = state === 'dead_letter';
  const reasons = others.filter(({ code }) => (isLetter ? code.startsWith('step_') : !SHOWN_BELOW.has(code)) && !(hides && code === 'step_response'));
  return html`<section class=${reasons.some(({ code }) => code.startsWith('part_') || code === 'unreadable') ? 'why blocked' : 'why'} aria-labelledby="why">
    <h2 id="why">${isLetter ? 'It stays here until you redrive or delete it. Fix the cause first.' : visible(first.text)}</h2>
    ${state.startsWith('dead') && item.error ? html`<p><bdi class="cause brief">${firstLine(item.error)}</bdi></p>` : nothing}
    ${state === 'sleeping' && wouldWaitAgain(job) ? html`<p>The handler has stored the end of this pause, so the job cannot continue earlier. You can cancel it.</p>` : nothing}
    ${lacksProgress ? html`<p><b class="warn">Its progress is no longer kept, so it can be restarted but not resumed.</b></p>` : nothing}
    ${reasons.length > 0
      ? html`<ol>${reasons.map(({ code, text, advice }) => html`<li class=${code === 'part_dead' ? 'dead' : 'warn'}>${visible(text)} <b>${ADVICE[code] ?? (/rerun.step/.test(advice ?? '') ? (hasFailedGather(job) ? RESTART : RERUN) : visible(advice))}</b></li>`)}</ol>`
      : nothing}
  </section>`;
}

/** @param {Job} job */
function heading({ info: { queue_name: queue }, item, state }) {
  const parent = item.part === undefined ? nothing : html` / Part ${item.part} of <a href=${link(['item', item.parent_queue ?? '', item.parent ?? ''])}>a job in <bdi>${visible(item.parent_queue)}</bdi></a>`;
  return html`<div>
    <p class="crumb"><a href=${link(['queues'])}>Queues</a> / <a href=${link(['queue', queue])}><bdi>${queue}</bdi></a> / <a href=${link(['queue', queue, 'items'])}>Items</a>${parent}</p>
    <h1><bdi>${item.kind || 'Item'}</bdi> <span class="soft"><bdi>${item.reference || item.alias}</bdi></span> ${stateTag(state)}</h1></div>`;
}

/** Ignores the refusal of a call that only adds detail. @param {unknown} problem */
function ignoreRefusal(problem) {
  if (!(problem instanceof Refusal)) {
    throw problem;
  }
  return undefined;
}

/** Reads what a parent has recorded about an ended part. @param {URLSearchParams} query @param {AbortSignal} signal */
async function endedPart(query, signal) {
  const pivot = Number(query.get('part'));
  /** @type {import('../../types.js').QueuePartsResponse | undefined} */
  const answer = await call('queue.parts', { queue_name: query.get('in'), id: query.get('of'), pivot, limit: 1, state: query.get('state') ?? '' }, signal).catch(ignoreRefusal);
  return answer?.items?.find(one => (one.part ?? 0) === pivot);
}

/**
 * The address is `#/item/QUEUE/ID`, or `#/item/QUEUE` with `?alias=ALIAS`, or with `?notice=CODE` for the job that a notice is about.
 *
 * @param {import('../../frame/router.js').Route} route
 * @param {import('../../app.js').Shell} shell
 * @returns {import('../../app.js').PageBody<Seen>}
 */
export function item({ path, query }, shell) {
  const queue = path[1];
  let id = path[2] ?? '';
  let as = hidesPayloads() ? '' : 'Tree';
  let shown = STEPS_SHOWN;
  /** @type {Job | undefined} */
  let last;
  let hasSearched = false;
  const reader = new JobReader();
  const tree = new PartTree(shell.draw);
  const choose = (/** @type {string} */ view) => {
    as = view;
    shell.draw();
  };
  const showEarlier = () => {
    shown += STEPS_ADDED;
    shell.draw();
  };
  const loadMore = () => {
    reader.checkpointPages++;
    shell.stay(location.hash);
  };

  /** Handles an address without an id. @param {AbortSignal} signal @returns {Promise<Seen>} */
  async function resolve(signal) {
    if (query.has('of')) {
      return { absence: 'This part is not in its queue', part: await endedPart(query, signal) };
    }
    const origin = query.has('alias')
      ? (await call('storage/items.find', { queue_name: queue, alias: query.get('alias') }, signal)).item.origin
      : (await explain(queue, '', signal)).reasons.find(reason => reason.code === query.get('notice'))?.id;
    instead(link(origin ? ['item', queue, origin] : ['queue', queue]));
    return {};
  }

  /** Follows a job that has left the queue into the dead-letter queue, or back from there. @param {AbortSignal} signal */
  async function followElsewhere(signal) {
    const other = last?.item.dead_from || (last ?? (await explain(queue, '', signal))).info.dead_queue;
    const isThere = mayRead(other) && (await explain(other, id, signal)).item;
    if (isThere) {
      instead(link(['item', other, id]));
    }
    return isThere;
  }

  /** @param {AbortSignal} signal @returns {Promise<Seen>} */
  async function load(signal) {
    const why = await explain(queue, id, signal);
    if (why.item) {
      [last] = await Promise.all([reader.read(why, why.item, signal), tree.refresh(signal)]);
      hasSearched = false;
      return { job: last };
    }
    const origin = last?.item.origin ?? query.get('origin');
    if (origin && origin !== id) {
      id = origin;
      shell.stay(link(['item', queue, id]));
      return {};
    }
    if (why.reasons[0].code !== 'gone') {
      return { absence: why.answer };
    }
    if (!hasSearched && (await followElsewhere(signal).catch(ignoreRefusal))) {
      return {};
    }
    hasSearched = true;
    const part = query.has('of') ? await endedPart(query, signal) : undefined;
    return { absence: GONE, part: part?.origin === id ? part : undefined };
  }

  /** @param {Seen} seen */
  function absent({ absence, part }) {
    const parent = query.has('of') ? html`<a href=${link(['item', query.get('in') ?? '', query.get('of') ?? ''])}>Back to its job</a> · ` : nothing;
    const links = html`<p>${parent}${id ? html`<a href=${link(['find'], { text: id, queue })}>Search all queues</a> · ` : nothing}<a href=${link(['queue', queue])}>Go to the queue</a></p>`;
    if (!part) {
      return nothingHere(visible(absence), html`${absence === GONE ? html`<p>It has ended or was deleted. Only a queue with the setting keep remembers completed and cancelled items.</p>` : nothing}${links}`);
    }
    if (!part.ended_at) {
      const title = `Part ${part.part ?? 0} ${part.state === 'cancelled' ? 'was cancelled with its job' : 'ended after its job had stopped waiting'}`;
      return nothingHere(title, html`<p>Nothing more is known, because <bdi>${visible(part.queue_name) || 'its queue'}</bdi> has not kept it.</p>${links}`);
    }
    const outcome = part.error || (part.result && (as ? part.result : 'The result is hidden.'));
    return nothingHere(
      `Part ${part.part ?? 0} ${part.state === 'completed' ? 'was completed' : `has failed: ${deathText(part.reason)}`}`,
      html`${outcome ? html`<pre class="load">${visible(outcome)}</pre>` : nothing}${links}`,
    );
  }

  /** @param {Job} job */
  const present = job => html`
    <div class="head">${heading(job)}${actions(job)}</div>
    ${job.problems.map(problem => html`<p class="refused" role="alert">${problem}</p>`)}
    ${explanation(job, !as)}
    ${steps(job, { hides: !as, shown, showEarlier, loadMore })}
    ${tree.view(job, !as)}
    <div class="two">${timeline(job, !as)}<div>${payload(job, as, choose)}${facts(job, !as)}</div></div>`;

  return {
    load: signal => (id ? load(signal) : resolve(signal)),
    changed: () => reader.forget(),
    view: seen => (seen.job ? present(seen.job) : seen.absence ? absent(seen) : nothing),
  };
}
