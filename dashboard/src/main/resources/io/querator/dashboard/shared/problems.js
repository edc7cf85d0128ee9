// @ts-check
// What is wrong, in words, and what to do about it.
import { html, nothing } from '../lit-html.js';
import { count, hour, number, rate, span, visible } from './format.js';
import { NOTICES, bars, causeText } from './widgets.js';
import { link } from '../frame/router.js';

/** @typedef {import('../types.js').Overview} Overview */
/** @typedef {import('../types.js').QueueOverview} QueueOverview */
/** @typedef {import('../types.js').NodeFinding} NodeFinding */
/** @typedef {import('../types.js').StorageNotice} StorageNotice */
/** @typedef {{items: number, at: Date}} Fewest the lowest count of dead items that this page has seen */
/** @typedef {{state: 'dead' | 'warn', title: string, text: string, advice: string, to: string, link: string, points?: number[], of?: string, failures?: import('../types.js').QueueFailures}} Problem */

/** With more of a kind, one notice speaks for all of them. */
const ALONE_MAX = 3;
const FINDINGS_MAX = 20;

/** What several queues have in common. @type {Record<string, [string, string]>} */
const TOGETHER = {
  not_served: ['are partly unavailable', 'If this lasts longer than a failover, querator doctor shows the cause.'],
  stalled: ['have deliveries that have stalled', 'Check what their targets have in common.'],
  no_consumer: ['have items but no consumers', 'Start their workers.'],
  endpoint_resting: ['push to receivers that are down', 'Fix the servers at their push URLs. Delivery resumes by itself.'],
  group_blocked: ['have groups that are blocked', 'Check what their errors have in common.'],
  stuck: ['get nothing done', 'Check what their workers have in common, such as a database or a host.'],
  failing: ['fail in most of their attempts', 'Check what their errors have in common.'],
  schedule_blocked: ['have schedules that are blocked', 'Repair or cancel their last runs.'],
  unreadable: ['have jobs that no worker can read', 'Check what the last deploy has changed.'],
  steps_failing: ['have steps that are failing', 'Check what their errors have in common.'],
  join_blocked: ['have workflows that make no progress', 'Check what the queues of their parts have in common.'],
  retrying: ['have items that are retrying', 'Check what their errors have in common.'],
  late: ['keep their items waiting long', 'Start more workers.'],
  growing: ['fall behind', 'Start more workers.'],
  held_back: ['are held back by limits or groups', 'More workers would not help the items that are held back.'],
  behind: ['have subscriptions that are behind', 'Check that the subscribed queues accept items.'],
  paused: ['are paused', 'They stay paused until you resume them.'],
};

/** The page with a queue's errors. If its items die at their first failure, the errors are with the dead items. @param {QueueOverview} line */
const errors = line => (line.failures && !line.failures.examined && line.dead > 0 ? link(['dead', line.dead_queue]) : link(['queue', line.queue_name]));

/** Links to the job that a notice is about or, if there are several, to the page that names them. @param {QueueOverview} line @param {string} notice @param {number} [jobs] */
const blockedJob = (line, notice, jobs) =>
  jobs === 1 ? { to: link(['item', line.queue_name], { notice }), link: 'Open the job' } : { to: link(['queue', line.queue_name]), link: 'See the jobs' };

/** The figures and links that go with the node's title and advice. @type {Record<string, (line: QueueOverview) => Omit<Problem, 'title' | 'advice'>>} */
const PROBLEMS = {
  not_served: line => ({
    state: 'dead',
    text: `${number(line.not_served)} of its ${count(line.partitions, 'partition')} ${line.not_served === 1 ? 'has' : 'have'} no owner or cannot use the database, so no items are delivered from there.`,
    to: link(['cluster']),
    link: 'See the cluster',
  }),
  stalled: line => ({
    state: 'dead',
    text: 'Push delivery, a subscription or a transfer to another queue has work, but makes no progress.',
    to: link(['queue', line.queue_name]),
    link: 'See why',
  }),
  no_consumer: line => ({
    state: 'dead',
    text: `${count(line.waiting, 'item')} ${line.waiting === 1 ? 'waits' : 'wait'}, the first for ${span(line.oldest_seconds)}${line.in_rate > 0 ? `, and ${rate(line.in_rate)} more arrive each second` : ''}.`,
    to: link(['queue', line.queue_name]),
    link: 'See why',
    points: line.waited,
    of: 'waiting, last 5 min',
  }),
  stuck: line => ({
    state: 'dead',
    text: `${count(line.consumers, 'consumer')} ${line.consumers === 1 ? 'is' : 'are'} connected, but nothing was completed for five minutes.`,
    failures: line.failures,
    to: errors(line),
    link: line.retrying > 0 || line.failed_rate > 0 ? 'See the errors' : 'See why',
    points: line.failed,
    of: 'failed, last 5 min',
  }),
  endpoint_resting: line => ({
    ...PROBLEMS.stuck(line),
    text: 'It gets only a trial request now and then.',
  }),
  group_blocked: line => ({
    ...PROBLEMS.stuck(line),
    text: 'Later items wait for an item that keeps failing or is given back.',
  }),
  failing: line => ({
    ...PROBLEMS.stuck(line),
    text: `${rate(line.failed_rate)} fail each second, ${line.out_rate > 0 ? rate(line.out_rate) : 'none'} are completed${line.retrying > 0 ? `, and ${count(line.retrying, 'item')} ${line.retrying === 1 ? 'is' : 'are'} retrying` : ''}.`,
  }),
  retrying: line => ({
    ...PROBLEMS.stuck(line),
    state: 'warn',
    text: `${count(line.retrying, 'item')} ${line.retrying === 1 ? 'has failed and waits' : 'have failed and wait'} for the next attempt.`,
  }),
  schedule_blocked: line => ({
    ...PROBLEMS.join_blocked(line),
    state: 'dead',
    text: 'Its last run waits for parts that make no progress, so later runs cannot start.',
    ...blockedJob(line, 'schedule_blocked', line.blocked_schedules),
  }),
  unreadable: line => ({
    state: 'dead',
    text: 'Workers keep giving at least one job back, because its payload or a stored value does not fit their code.',
    ...blockedJob(line, 'unreadable', 1),
  }),
  steps_failing: line => ({
    state: 'warn',
    text: 'Steps with their own attempts fail more often than jobs are completed.',
    to: link(['queue', line.queue_name]),
    link: 'See why',
  }),
  join_blocked: line => ({
    state: 'warn',
    text: `The parts of ${count(line.blocked_joins ?? 0, 'item')} are held up.`,
    ...blockedJob(line, 'join_blocked', line.blocked_joins),
  }),
  late: line => ({
    ...PROBLEMS.growing(line),
    state: 'warn',
    text: `The first of ${count(line.waiting, 'item')} has waited for ${span(line.oldest_seconds)}.`,
  }),
  held_back: line => ({
    ...PROBLEMS.growing(line),
    state: 'warn',
    text: `${count(line.waiting, 'item')} ${line.waiting === 1 ? 'waits' : 'wait'}${line.oldest_seconds > 0 ? `, the first for ${span(line.oldest_seconds)}` : ''}.`,
    link: 'See who waits',
  }),
  behind: line => ({
    state: 'warn',
    text: 'It will miss the items that expire before it has copied them.',
    to: link(['queue', line.queue_name]),
    link: 'See its subscriptions',
  }),
  growing: line => ({
    state: 'dead',
    text: `${rate(line.in_rate)} arrive each second, ${rate(line.out_rate)} are completed by ${count(line.consumers, 'consumer')}.`,
    to: link(['queue', line.queue_name]),
    link: 'See its rates',
    points: line.waited,
    of: 'waiting, last 5 min',
  }),
  paused: line => ({
    state: 'warn',
    text: `${line.paused?.lease ? 'Consumers get nothing.' : ''} ${line.paused?.produce ? 'New items are rejected.' : ''} ${line.paused?.note ? `The note says: ${line.paused.note}.` : ''}`.trim(),
    to: link(['queue', line.queue_name]),
    link: 'See the queue',
  }),
};

/** @param {QueueOverview} line @param {string} notice @returns {Problem} */
function ofQueue(line, notice) {
  const lacksWorkers = ['growing', 'late'].includes(notice) && line.out_rate > 0;
  const needed = lacksWorkers ? Math.ceil((line.consumers * line.in_rate) / line.out_rate) - line.consumers : 0;
  return {
    ...PROBLEMS[notice](line),
    title: line.title ?? '',
    advice: needed > 0 ? `${number(needed)} more of them would keep up.` : (line.advice ?? ''),
  };
}

/** @param {QueueOverview[]} lines some that have the notice @param {{notice: string, queues: number}} all how many have it @returns {Problem} */
function together(lines, { notice, queues }) {
  const [what, advice] = TOGETHER[notice];
  const [state, label] = NOTICES[notice];
  const names = lines.slice(0, ALONE_MAX).map(line => line.queue_name);
  return {
    state,
    title: queues === 1 ? `One more queue: ${label}` : `${number(queues)} queues ${what}`,
    text: names.length > 0 ? `${names.join(', ')} and ${number(queues - names.length)} more.` : '',
    advice,
    to: link(['queues'], { filter: `~${notice}`, sort: 'waiting' }),
    link: 'See them',
  };
}

/** Each queue with its worst notice. Where many have one, those with a lesser one are not among the lines. @param {Overview} seen */
const ofQueues = ({ items, notices }) =>
  notices
    .filter(kind => kind.notice in PROBLEMS)
    .flatMap(kind => {
      const lines = items.filter(line => line.notices?.[0] === kind.notice);
      const unseen = kind.queues > items.filter(line => line.notices?.includes(kind.notice)).length;
      return lines.length > ALONE_MAX || unseen ? [together(lines, kind)] : lines.map(line => ofQueue(line, kind.notice));
    });

/** @type {Record<string, (worst: StorageNotice, nodes: string) => Pick<Problem, 'state' | 'text'>>} */
const OF_STORAGES = {
  away: ({ seconds }, nodes) => ({
    state: 'dead',
    text: `It has not responded to ${nodes} for ${span(seconds)}. Its queues resume automatically when it is back.`,
  }),
  slow: ({ seconds }, nodes) => ({
    state: 'warn',
    text: `A commit takes ${span(seconds)} on ${nodes}, and every produce, lease and complete waits for one.`,
  }),
  'history-lost': ({ seconds }, nodes) => ({
    state: 'dead',
    text: `The database went back to an earlier state about ${span(seconds)} ago, in a failover or restore that ${nodes} noticed. Recent items may be missing, and completed items may be delivered again.`,
  }),
  outbox_away: ({ seconds }) => ({
    state: 'dead',
    text: `It has not been drained for ${span(seconds)}. Its database may be down, or its tables may be missing. No row is lost.`,
  }),
  outbox_stalled: ({ seconds }) => ({
    state: 'dead',
    text: `The rows of a queue have made no progress for ${span(seconds)}.`,
  }),
  outbox_late: ({ seconds }) => ({
    state: 'warn',
    text: `The oldest row has waited for ${span(seconds)}.`,
  }),
  outbox_refused: () => ({
    state: 'warn',
    text: 'They stay in the table, with the reason in their error column.',
  }),
  clock: ({ storage, seconds }) => ({
    state: 'warn',
    text: `It is ${span(Math.abs(seconds))} ${seconds > 0 ? 'ahead of' : 'behind'} that of the storage ${storage}, so scheduled items may come early or late.`,
  }),
};

/** One for each storage and kind, whichever nodes say it; one for all clocks. @param {StorageNotice[]} notices @returns {Problem[]} */
function ofStorages(notices) {
  const known = notices.filter(one => one.notice in OF_STORAGES);
  return [...Map.groupBy(known, one => (one.notice === 'clock' ? '' : `${one.notice} ${one.storage}`)).values()].map(some => {
    const [worst] = some.toSorted((a, b) => Math.round(Math.abs(b.seconds) - Math.abs(a.seconds)));
    const nodes = [...new Set(some.map(one => one.node))].join(', ');
    const { title = '', advice = '' } = worst;
    return { ...OF_STORAGES[worst.notice](worst, nodes), title, advice, to: link(['cluster']), link: 'See the cluster' };
  });
}

/**
 * Findings about queues make one problem for each cause. Other findings make one for each remedy, because each node puts its own
 * figures into the cause. A node's wrong clock disagrees with every storage, but is one problem.
 *
 * @param {NodeFinding} one
 */
const subject = one => `${one.kind} ${REPEATS[one.kind] === 'clock' ? '' : one.storage} ${one.queue_name ? one.cause : one.remedy}`;

/** @param {NodeFinding[]} findings @returns {Problem[]} */
export const ofFindings = findings =>
  [...Map.groupBy(findings, subject).values()].slice(0, FINDINGS_MAX).map(alike => {
    const [{ kind, critical, remedy }] = alike;
    const storages = few(alike.flatMap(one => one.storage ?? []));
    const causes = [...Map.groupBy(alike, one => one.cause)].map(([cause, some]) => `Seen by ${few(some.map(one => one.node))}. ${cause}`);
    const places = few(alike.flatMap(({ queue_name, partition = 0 }) => (queue_name ? queue_name + (partition < 0 ? '' : `/${partition}`) : []))) || storages;
    return {
      state: critical ? 'dead' : 'warn',
      title: kind[0].toUpperCase() + kind.slice(1).replaceAll('_', ' ') + (places ? `: ${places}` : ''),
      text: causes.slice(0, ALONE_MAX).join(' ') + (causes.length > ALONE_MAX ? ` And ${number(causes.length - ALONE_MAX)} more.` : ''),
      advice: remedy,
      to: link(['cluster']),
      link: 'See the cluster',
    };
  });

/** The notice that a kind of finding repeats. @type {Record<string, string>} */
const REPEATS = { storage_unavailable: 'away', clock_skew: 'clock', clock_set_back: 'clock' };

/** Leaves out the notices that a finding already covers. @param {NodeFinding[]} findings @param {StorageNotice[]} notices */
export const ofNodes = (findings, notices) => [
  ...ofFindings(findings),
  ...ofStorages(notices.filter(({ notice, storage }) => !findings.some(one => REPEATS[one.kind] === notice && one.storage === storage))),
];

/** Shows the commands in backticks as code. @param {string} advice */
export const withCode = advice => visible(advice).split(/`(querator [^`]*)`/).map((part, i) => (i % 2 ? html`<code>${part}</code>` : part));

/** @param {string[]} names */
function few(names) {
  const all = [...new Set(names)];
  return all.slice(0, ALONE_MAX).join(', ') + (all.length > ALONE_MAX ? ` and ${number(all.length - ALONE_MAX)} more` : '');
}

/** @param {import('../types.js').QueueFailures} [failures] */
function topCause({ causes: [top] = [], examined = 0, sampled = false } = {}) {
  return top ? html`<p>Most frequent error (${number(top.count)} of ${sampled ? 'a sample of ' : ''}${count(examined, 'failed item')}): ${causeText(top.cause)}</p>` : nothing;
}

/** @param {Problem} problem */
export const problemView = problem => html`<li class=${problem.state}>
  <div><h2>${visible(problem.title)}</h2><p>${visible(problem.text)} <b>${withCode(problem.advice)}</b></p>${topCause(problem.failures)}</div>
  <figure>${problem.of ? html`${bars(problem.points, problem.state)}<figcaption>${problem.of}</figcaption>` : nothing}</figure>
  ${problem.link ? html`<a href=${problem.to}>${problem.link}</a>` : nothing}
</li>`;

/** The urgent ones first. @param {Overview} seen @param {Fewest} fewest @returns {Problem[]} */
export function problems(seen, fewest) {
  const { all, missing_nodes } = seen;
  const found = [...ofNodes(seen.findings, seen.storage_notices), ...ofQueues(seen)];
  missing_nodes.forEach(node =>
    found.push({ state: 'dead', title: `${node} does not answer`, text: 'Its partitions are missing from these numbers.', advice: '', to: link(['cluster']), link: 'See the cluster' }),
  );
  if (all.dead_hidden) {
    found.push({
      state: 'warn',
      title: 'Your key cannot read all dead-letter queues',
      text: 'Their dead items are missing from these numbers.',
      advice: 'Use a key whose queues include the dead-letter queues.',
      to: '',
      link: '',
    });
  }
  if (all.dead > 0) {
    found.push({
      state: 'warn',
      title: `${count(all.dead, 'dead item')} ${all.dead === 1 ? 'waits' : 'wait'} for your decision`,
      text: `They failed too often, or expired.${all.dead > fewest.items ? ` Their number has risen by ${number(all.dead - fewest.items)} since ${hour(fewest.at)}.` : ''}`,
      advice: 'Fix the cause first, then redrive them together.',
      to: link(['dead']),
      link: 'Group and redrive',
    });
  }
  return found.sort((a, b) => Number(b.state === 'dead') - Number(a.state === 'dead'));
}
