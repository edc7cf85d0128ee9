// @ts-check
// The dialogs that get a workflow going again. Each says what it will run.
import { html, nothing } from '../lit-html.js';
import { Refusal, call } from '../data/api.js';
import { ask, report, told } from './dialog.js';
import { capital, count, firstLine, number, visible } from '../shared/format.js';
import { MANY } from './queue-actions.js';
import { explain, mayRead } from '../data/job.js';
import { causeText } from '../shared/widgets.js';
import { recordsOf } from '../data/step-records.js';
import { dryRun, movable, prediction, runRedrives } from './redrive.js';
import { millis } from '../shared/timeline.js';

/** @typedef {import('../data/job.js').Job} Job */
/** @typedef {import('../types.js').QueuePartGroup} Group */
/** @typedef {import('../types.js').QueuePart} Part */

const JOINS_MAX = 100;
const PARTS_MAX = 10_000;
/** How many items one redrive can name. */
const IDS_MAX = 1000;
const LISTED_MAX = 5;

/** Without `require_success`, a part is dead-lettered and also reported as failed. @param {Job} job @param {Group} group */
const hasDeadLetters = ({ item }, { state }) => state === 'dead' || (state === 'failed' && !item.require_success);

/** The groups of parts that have dead letters, or may have some further down. @param {Job} job */
export const retryable = job => (job.parts?.groups ?? []).filter(group => hasDeadLetters(job, group) || group.obstacle === 'part_blocked');

/** @param {import('../types.js').QueuePartsRequest} selection */
async function listParts(selection) {
  /** @type {Part[]} */
  const parts = [];
  for (;;) {
    const pivot = parts.length === 0 ? 0 : (parts.at(-1)?.part ?? 0) + 1;
    const { items = [] } = await call('queue.parts', { ...selection, pivot });
    if (items.length === 0) {
      return parts;
    }
    parts.push(...items);
  }
}

/**
 * The requests name each part, because a selection by `parent` would also run the dead parts of earlier splits.
 * They name the target for parts that expired before they reached their queue.
 *
 * @param {Part[]} parts
 */
async function redrivesOf(parts) {
  const letters = parts.filter(part => part.origin && part.reason !== 'no_queue' && part.reason !== 'removed');
  const requests = [];
  for (const route of Map.groupBy(letters, part => JSON.stringify([part.dead_queue, part.queue_name])).values()) {
    const to = route[0].queue_name;
    const dead_queue = route[0].dead_queue || (mayRead(to) && (await explain(to, '')).info.dead_queue);
    for (let i = 0; dead_queue && i < route.length; i += IDS_MAX) {
      requests.push({ dead_queue, to, ids: route.slice(i, i + IDS_MAX).flatMap(part => part.origin ?? []) });
    }
  }
  return requests;
}

/** Finds the dead parts of a job, and those of its blocked parts at any depth. @param {Job} job */
async function planRetry(job) {
  const joins = [{ queue_name: job.source, id: job.item.origin }];
  const parts = [];
  const causes = [];
  let i = 0;
  for (; i < Math.min(joins.length, JOINS_MAX) && parts.length < PARTS_MAX; i++) {
    /** @type {import('../types.js').QueuePartsResponse} */
    const { groups = [] } = await call('queue.parts', { ...joins[i], summary: true, limit: 1 });
    const dead = groups.filter(group => (i === 0 ? hasDeadLetters(job, group) : group.state === 'dead'));
    causes.push(...dead);
    for (const state of new Set(dead.map(group => group.state))) {
      parts.push(...(await listParts({ ...joins[i], state })));
    }
    if (groups.some(group => group.obstacle === 'part_blocked')) {
      /** @type {import('../types.js').QueuePartsResponse} */
      const { items = [] } = await call('queue.parts', { ...joins[i], summary: true, state: 'waiting_for_parts', limit: JOINS_MAX });
      joins.push(...items.filter(part => part.obstacle === 'part_blocked').map(part => ({ queue_name: part.queue_name ?? '', id: part.origin })));
    }
  }
  return { requests: await redrivesOf(parts), causes, isCut: i < joins.length };
}

/** A cause has placeholders for numbers and ids, so a single part is shown with its own error. @param {Group} group */
const errorOf = group => (group.count === 1 && firstLine(group.examples?.[0].error)) || group.cause;

/** @param {Job} job @param {Group[]} causes */
function joinEffect({ state }, causes) {
  if (causes.some(group => group.state === 'failed')) {
    return html`<b class="warn">This job will not get the results of its failed parts.</b> Its split did not set require_success, so they run as independent jobs.`;
  }
  return state === 'waiting_for_parts'
    ? 'The job continues when all of its parts have ended.'
    : html`<b class="warn">This job no longer waits for its parts</b>, so it will not get their results.`;
}

/** @param {Job} job */
export async function retryParts(job) {
  const { requests, causes, isCut } = await planRetry(job);
  if (requests.length === 0) {
    ask(report('No part can be retried', html`<p class="all">No part of this job was found in a dead-letter queue.</p>`));
    return;
  }
  /** @type {import('./redrive.js').Trial[]} */
  const trials = [];
  for (const request of requests) {
    trials.push(await dryRun(request));
  }
  const total = movable(trials);
  const useful = requests.filter((_, i) => trials[i].total);
  ask({
    title: `Retry ${count(total, 'failed part')}?`,
    body: () => html`<ul class="all effects">
        ${causes.slice(0, LISTED_MAX).map(group => html`<li><b>${count(group.count ?? 0, 'part')}</b> ${group.mixed ? 'with other causes' : html`in <bdi>${visible(group.queue_name)}</bdi>: ${causeText(errorOf(group))}`}</li>`)}
        ${causes.length > LISTED_MAX ? html`<li>And ${count(causes.length - LISTED_MAX, 'more group')} of parts.</li>` : nothing}
        <li>Only the dead-lettered parts run again${job.item.parts?.completed ? `, and not the ${count(job.item.parts.completed, 'completed part')}` : ''}.</li>
        <li>${joinEffect(job, causes)}</li>
        ${isCut ? html`<li>Only some of the blocked joins were searched. Repeat this action for the others.</li>` : nothing}
      </ul>${prediction(trials)}`,
    button: () => `Retry ${count(total, 'part')}`,
    ready: () => total > 0,
    sure: () => (total > MANY ? job.source : ''),
    request: useful.length === 1 ? () => ['queue.redrive', useful[0]] : undefined,
    run: () => runRedrives(useful),
  });
}

/** @param {Job} job */
function finishedSteps(job) {
  const steps = recordsOf(job).filter(one => (one.type === 'step' || one.finished) && !one.rejected);
  const names = steps.slice(0, LISTED_MAX).map(one => visible(one.name)).join(', ');
  return steps.length === 0 ? '' : `: ${names}${steps.length > LISTED_MAX || job.moreCheckpoints ? ' and others' : ''}`;
}

/** The step whose stored rejection has ended a dead job. A rejection from which the handler has recovered does not count. @param {Job} job */
export function rejectedStep(job) {
  const records = recordsOf(job).filter(one => one.type === 'step' || one.type === 'attempts').sort((a, b) => millis(a.at) - millis(b.at));
  const rejected = records.filter(one => one.rejected);
  const step = rejected.findLast(one => firstLine(one.value) === firstLine(job.item.error)) ?? rejected.find(one => one === records.at(-1));
  return step && { ...step, isLatest: step === records.at(-1) };
}

/** Whether a dead job has stored that its gather lacks parts. A resume would repeat that failure, and the node refuses to rerun it. @param {Job} job */
export function hasFailedGather(job) {
  const { gather, parts: { total = 0, completed = 0 } = {} } = job.item;
  return Boolean(gather) && completed < total && rejectedStep(job)?.storedName === gather;
}

/** @param {Job} job */
function resumeEffects(job) {
  const rejected = rejectedStep(job);
  const { step, has_checkpoints, parts: { total = 0, completed = 0 } = {} } = job.item;
  return html`${step ? html`<li>The job continues at step ${step}, with its memo and the results of ${count(completed, 'completed part')}. No part runs again.</li>` : nothing}
    ${completed < total ? html`<li><b class="warn">It still has no result for ${number(total - completed)} of ${count(total, 'part')}</b>, so it may die again.</li>` : nothing}
    ${has_checkpoints ? html`<li>The handler runs again, and <b>skips the finished steps</b>${finishedSteps(job)}.</li>` : nothing}
    ${job.checkpoints.some(one => one.rejected || one.timed_out) ? html`<li><b class="warn">Its stored rejections and timeouts are repeated</b>, so it may die again.</li>` : nothing}
    ${rejected?.isLatest ? html`<li>The step <b><bdi>${visible(rejected.name)}</bdi></b> does not run again. To run it, choose <i>Rerun failed step</i> instead.</li>` : nothing}`;
}

/** @param {Job} job */
const restartEffects = job => html`<li>The job starts again from the beginning, with its original payload.</li>
  ${job.item.parts?.total ? html`<li>Its memo and the results of its ${count(job.item.parts.total, 'part')} are discarded, and <b>all parts run again</b>.</li>` : nothing}
  ${job.item.has_checkpoints ? html`<li>Its checkpoints and signals are discarded, and <b>the finished steps run again</b>${finishedSteps(job)}.</li>` : nothing}`;

/** Resumes or restarts a dead job. @param {Job} job @param {{dead_queue: string, ids: string[], resume: boolean}} request */
export async function revive(job, request) {
  const trial = await dryRun(request);
  const verb = request.resume ? 'Resume' : 'Restart';
  ask({
    title: `${verb} this job?`,
    body: () => html`<ul class="all effects">${request.resume ? resumeEffects(job) : restartEffects(job)}</ul>${prediction([trial])}`,
    button: () => verb,
    harm: !request.resume,
    ready: () => movable([trial]) > 0,
    request: () => ['queue.redrive', request],
    run: () => runRedrives([request]),
  });
}

/** Resumes a dead job without the rejection of a step. @param {Job} job @param {import('../data/step-records.js').JobRecord} step @param {{dead_queue: string, ids: string[]}} letter */
export async function rerunStep(job, { name, storedName }, letter) {
  const request = { ...letter, resume: true, rerun_step: storedName };
  /** @type {import('./redrive.js').Trial} */
  let trial;
  try {
    trial = await dryRun(request);
  } catch (problem) {
    if (!(problem instanceof Refusal && problem.code === 400)) {
      throw problem;
    }
    ask(report(`The step ${name} cannot run again`, html`<p class="all">${capital(told(problem).replace('rerun_step is invalid; ', ''))}.</p>`));
    return;
  }
  ask({
    title: `Run the step ${name} again?`,
    body: () => html`<ul class="all effects">
        <li>The step's failure is cleared, and the step gets all of its attempts again. Fix the cause first.</li>
        <li>The job <b>skips the finished steps</b>${finishedSteps(job)}.</li>
        <li>If the step succeeds, the job continues with its later steps.</li>
      </ul>${prediction([trial])}`,
    button: () => 'Rerun the step',
    ready: () => movable([trial]) > 0,
    request: () => ['queue.redrive', request],
    run: () => runRedrives([request]),
  });
}
