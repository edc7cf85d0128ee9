// @ts-check
// Why does my worker get nothing?
import { html, nothing } from '../../lit-html.js';
import { call, curl } from '../../data/api.js';
import { failures } from './failures.js';
import { whole } from '../../data/queue-statistics.js';
import { count, duration, number, span, visible } from '../../shared/format.js';
import * as forms from '../../dialogs/queue-actions.js';
import { LastRuns } from '../../shared/last-runs.js';
import { flowSettings, whoIsNext } from './lineup.js';
import { redrive } from '../../dialogs/redrive.js';
import { deadQueueFlow, figure, flow, heldItems, tag } from '../../shared/widgets.js';
import { failingEndpoints, pushSettings } from './push.js';
import { SYSTEM, may } from '../../data/permissions.js';
import { withCode } from '../../shared/problems.js';
import { link } from '../../frame/router.js';
import { schedules } from '../../shared/schedules.js';
import { keeps, subscriptions, topicFlow } from '../../shared/subscriptions.js';
import './chart.js';

/** @typedef {import('../../types.js').QueueOverview} QueueOverview */
/** @typedef {import('../../types.js').QueueInfo} QueueInfo */
/** @typedef {import('../../types.js').QueuePartition} QueuePartition */
/** @typedef {import('../../types.js').Explained & {line: QueueOverview, history: import('../../types.js').QueueHistory, last: string, copies?: import('../../types.js').Subscription[]}} Seen */

/** @type {Record<string, string>} what a reason is about, as a colour */
const STATES = { leased: 'leased', scheduled: 'scheduled', retrying: 'retrying', failing: 'dead', not_served: 'dead', storage_away: 'dead', partition_failing: 'dead', partition_unreachable: 'dead', partition_unowned: 'dead', no_consumer: 'dead', dying: 'dead', dead_queue: 'dead', paused: 'warn', tenant_paused: 'warn', schedule_missed: 'warn', too_many_holds: 'dead', group_blocked: 'dead', deliveries_held: 'warn', source_not_topic: 'warn', busy: 'leased', behind: 'warn', subscription_paused: 'warn', subscription_ended: 'warn', subscription_suspect: 'warn', on_hold: 'warn', outbox_held: 'warn', outbox_refused: 'dead', endpoint_resting: 'dead', endpoint_failing: 'warn', not_pushed: 'dead', push_stalled: 'dead', subscription_stalled: 'dead', transfer_stalled: 'dead', outbox_stalled: 'dead', in_flight: 'leased', unreadable: 'dead', steps_failing: 'warn', join_blocked: 'warn', schedule_blocked: 'dead', waiting_for_parts: 'scheduled', waiting_for_signal: 'scheduled', sleeping: 'scheduled' };

/** Reasons that somebody should do something about. */
const BLOCKING = new Set(['paused', 'storage_away', 'not_served', 'partition_failing', 'no_consumer', 'dying', 'too_many_holds', 'group_blocked', 'source_not_topic', 'failing', 'on_hold', 'outbox_held', 'outbox_refused', 'not_pushed', 'push_stalled', 'subscription_stalled', 'transfer_stalled', 'outbox_stalled', 'unreadable', 'join_blocked', 'schedule_blocked']);

/** The lists that have the items of reasons. @type {Record<string, string>} */
const LISTS = { leased: 'leased', retrying: 'retrying', scheduled: 'delayed', topic: 'kept', waiting_for_parts: 'waiting_for_parts', waiting_for_signal: 'waiting_for_signal', sleeping: 'sleeping' };

/** Reasons whose advice is a command, which a link replaces here. */
const LINKED = new Set(['dead_queue', 'group_blocked', 'join_blocked', 'schedule_blocked', 'waiting_for_parts', 'waiting_for_signal']);

/** Reasons whose like are in the tables below. */
const TABLED = new Set(['tenant_paused', 'tenant_limit', 'group', 'group_blocked', 'endpoint_resting', 'endpoint_failing']);

/** Of those, one of a kind is enough. The counts already show the dead letters. @param {Seen} why */
const told = ({ reasons: all, line }) =>
  all.filter(({ code }) => code !== 'dead_letters' && (code !== 'scheduled' || line.delayed > 0)).filter(({ code }, index) => (code === 'held_back' ? !all.some(other => TABLED.has(other.code)) : !TABLED.has(code) || all.findIndex(other => other.code === code) === index));

/** Whether failures are the first thing to know about the queue. @param {Seen} why */
const fails = ({ line }) => Boolean(line.notices?.some(notice => ['endpoint_resting', 'group_blocked', 'stuck', 'failing', 'retrying'].includes(notice)));

/** @param {Seen} why @param {string} queue */
const reasons = (why, queue) => html`<section class=${why.reasons.some(reason => BLOCKING.has(reason.code)) ? 'why blocked' : 'why'} aria-labelledby="why">
  <h2 id="why">${why.answer}</h2>
  ${fails(why) ? failures(why.line, why.info) : nothing}
  <ol>${told(why).map(
    reason => html`<li class=${STATES[reason.code] ?? 'waiting'}>${visible(reason.text)} <b>${LINKED.has(reason.code) ? nothing : withCode(reason.advice ?? '')}</b>
      ${reason.code === 'dead_queue' ? html`<a href=${link(['dead', queue])}>See their errors</a>` : nothing}
      ${reason.id ? html`<a href=${link(['item', queue, reason.id])}>Open the job</a>` : nothing}
      ${LISTS[reason.code] ? html`<a href=${link(['queue', queue, LISTS[reason.code]])}>${reason.code === 'topic' ? 'See the kept items' : 'See them'}</a>` : nothing}</li>`,
  )}</ol>
  ${fails(why) ? nothing : failures(why.line, why.info)}
</section>`;

/** @param {QueuePartition} one */
const partition = one => html`<tr>
  <td data-l="No.">${one.partition ?? 0}</td>
  <td data-l="Node">${one.next_node ? `to ${one.next_node}` : one.node || '–'}</td>
  <td data-l="Storage">${one.storage}${one.next_storage ? html` <small>moves to ${one.next_storage}</small>` : nothing}</td>
  ${one.not_served
    ? html`<td class="n dead" colspan="6" data-l="State">not served</td>`
    : html`<td class="n" data-l="Epoch">${one.epoch}</td>
      <td class="n" data-l="Waiting">${figure((one.exclusive ?? one).waiting ?? 0)}</td>
      <td class="n" data-l="Leased">${figure(one.leased ?? 0)}</td>
      <td class="n" data-l="Delayed">${figure((one.exclusive ?? one).delayed ?? 0)}</td>
      <td class="n" data-l="Retrying">${figure(one.retrying ?? 0)}</td>
      <td class="n" data-l="Last commit">${figure(one.commit_seconds ?? 0, span)}</td>`}
</tr>`;

/** @param {QueuePartition[]} all */
const partitions = all => html`<section class="part" aria-labelledby="parts">
  <header><h2 id="parts">${count(all.length, 'partition')}</h2></header>
  <table class="fold">
    <thead><tr><th class="w2">No.</th><th>Node</th><th>Storage</th><th class="n w2">Epoch</th><th class="n w3">Waiting</th><th class="n w3">Leased</th><th class="n w3">Delayed</th><th class="n w3">Retrying</th><th class="n w4">Last commit</th></tr></thead>
    <tbody>${all.map(partition)}</tbody>
  </table>
</section>`;

/** @param {string} client @param {import('../../shared/widgets.js').Content} does @param {string} [since] */
const consumer = (client, does, since) => html`<tr><td><span class="cut" title=${client}><bdi>${client}</bdi></span></td><td>${does}</td><td class="n">${since}</td></tr>`;

/** @param {Seen} seen */
function consumers({ holders = [], waiting_clients = [], line }) {
  const rows = [
    ...holders
      .toSorted((a, b) => (a.client_id ?? '').localeCompare(b.client_id))
      .map(one => consumer(one.client_id || 'an import', html`<span class="tag leased">holds ${count(one.items, 'item')}</span>`, span(one.seconds ?? 0))),
    ...waiting_clients.filter(client => !holders.some(one => one.client_id === client)).map(client => consumer(client, html`<span class="tag quiet">waits for items</span>`)),
  ];
  return html`<section class="part" aria-labelledby="consumers">
    <header><h2 id="consumers">${count(line.consumers, 'consumer')}</h2>${line.consumers > rows.length ? html`<span class="soft">${number(rows.length)} of them</span>` : nothing}</header>
    ${rows.length > 0
      ? html`<table><thead><tr><th>Client</th><th class="w6">Activity</th><th class="n w4">For</th></tr></thead><tbody>${rows}</tbody></table>`
      : line.is_dead_queue
        ? html`<p class="soft">A dead-letter queue needs no consumer.</p>`
        : html`<p class="soft">No consumer is leasing items. A worker leases them like this:</p>
          <pre class="load">${curl('queue.lease', { queue_name: line.queue_name, client_id: 'me', batch_size: 1, request_timeout: '5s' })}</pre>`}
  </section>`;
}

/** @param {Seen} seen */
const facts = ({ info, line }) => html`<section class="part" aria-labelledby="facts">
  <header><h2 id="facts">Settings</h2></header>
  <dl class="facts">
    ${info.namespace === SYSTEM ? nothing : html`<dt>Namespace</dt><dd><bdi>${info.namespace}</bdi></dd>`}
    ${info.topic ? nothing : html`<dt>Lease</dt><dd>${duration(info.lease_timeout)}</dd>`}
    <dt>Items expire</dt><dd>${info.expire_timeout === '876000h0m0s' ? 'never' : `after ${duration(info.expire_timeout)}`}${info.drop_expired ? ', and are then deleted' : ''}</dd>
    ${info.tags ? html`<dt>Tags</dt><dd>${Object.entries(info.tags.entries ?? {}).map(([key, value]) => html`<div><bdi>${key}</bdi>: <bdi>${value}</bdi></div>`)}</dd>` : nothing}
    ${keeps(info) ? html`<dt>Ended items</dt><dd><a href=${link(['queue', info.queue_name, 'kept'])}>kept</a> for ${duration(info.keep ?? '')}${info.topic ? '; this is a topic' : ''}</dd>` : nothing}
    ${info.failure_handlers ? html`<dt>Failure handlers</dt><dd><bdi>${info.failure_handlers.map(one => `${one.kind}${one.final ? ' (final)' : ''}`).join(', ')}</bdi></dd>` : nothing}
    ${info.topic ? nothing : html`<dt>Attempts</dt><dd>${info.max_attempts ? `${number(info.max_attempts)}, then dead-lettered` : 'no limit'}</dd>`}
    <dt>Dead items go</dt><dd>${info.dead_queue ? html`to <a href=${link(['dead', info.dead_queue])}>${info.dead_queue}</a>` : info.dead_queue === '' ? html`<b class="warn">nowhere: they are deleted</b>` : line.is_dead_queue ? 'to no other queue' : 'to a dead-letter queue, once there is one'}</dd>
    ${info.retry_delay && !info.topic ? html`<dt>Retried</dt><dd>after up to ${duration(info.retry_delay)}${info.retry_factor ? `, times ${info.retry_factor} for each failure` : ''}</dd>` : nothing}
    ${info.strict_order ? html`<dt>Strict order</dt><dd>items with a group never die</dd>` : nothing}
    ${flowSettings(info.flow)}
    ${pushSettings(info.push)}
  </dl>
</section>`;

/** @param {Seen} seen */
function actions({ line, info, reasons: why }) {
  const queue = line.queue_name;
  const isHeld = why.some(reason => reason.code === 'deliveries_held');
  const hidden = line.paused ? 'queue.pause' : !isHeld && 'queue.resume';
  /** @type {[string, string, string, () => void][]} the call, class, label */
  const all = [
    ['queues.update', '', 'Settings…', () => forms.settings(info)],
    ['queue.pause', '', 'Pause…', () => forms.pause(queue)],
    ['queue.resume', '', 'Resume…', () => forms.resume(queue)],
    ['queue.clear', 'harm', 'Remove items…', () => forms.clear(line)],
    ['queues.delete', 'harm', 'Delete…', () => forms.remove(line)],
    ['queue.produce', line.is_dead_queue ? '' : 'first', 'Produce an item…', () => forms.produce(queue)],
  ];
  if (line.is_dead_queue && heldItems(line) > 0 && may('queue.produce')) {
    all.push(['queue.redrive', 'first', 'Redrive…', () => redrive(queue)]);
  }
  return html`<div class="buttons"><a class="button" href=${link(['queue', queue, info.topic ? 'kept' : 'items'])}>Items</a>
    ${info.push ? html`<a class="button" href=${link(['queue', queue, 'deliveries'])}>Deliveries</a>` : nothing}
    ${all.filter(([name]) => name !== hidden && may(name, info)).map(([, style, label, act]) => html`<button class="button ${style}" @click=${act}>${label}</button>`)}</div>`;
}

/** How far charts go back. @type {Record<string, {label: string, seconds: number, history: string}>} */
const REACHES = {
  '5m': { label: '5 minutes', seconds: 300, history: '5m' },
  '1h': { label: '1 hour', seconds: 3600, history: '6h' },
  '6h': { label: '6 hours', seconds: 21_600, history: '6h' },
};

/** @param {Seen} seen @param {(last: string) => void} choose */
function charts({ history, last }, choose) {
  /** @param {string} title @param {import('./chart.js').Chart['unit']} unit @param {import('./chart.js').Line[]} lines */
  const chart = (title, unit, ...lines) =>
    html`<div class="chart"><h3>${title}</h3><rate-chart .chart=${{ lines, unit, step: history.step_seconds, seconds: REACHES[last].seconds }}></rate-chart></div>`;
  return html`<section class="part" aria-labelledby="history">
    <header><h2 id="history">History</h2><nav class="tabs" aria-label="How far back">${Object.entries(REACHES).map(
      ([name, { label }]) => html`<button aria-current=${name === last} @click=${() => choose(name)}>${label}</button>`,
    )}</nav></header>
    <div class="charts">
      ${chart(
        'Items a second',
        'rate',
        { label: 'in', state: 'waiting', points: history.produced },
        { label: 'completed', state: 'leased', points: history.completed },
        { label: 'failed', state: 'dead', points: history.failed },
      )}
      ${chart('Waiting items', 'count', { label: 'waiting', state: 'waiting', points: history.waiting })}
      ${chart('Age of the oldest waiting item', 'age', { label: 'age', state: 'waiting', points: history.oldest_seconds })}
    </div>
  </section>`;
}

/** @param {import('../../frame/router.js').Route} route @param {import('../../app.js').Shell} shell @returns {import('../../app.js').Page<Seen>} */
export function queue({ path, query }, shell) {
  const name = path[1];
  let last = Object.keys(REACHES).find(one => one === query.get('last')) ?? '5m';
  const lastRuns = new LastRuns();
  /** @param {string} reach */
  const choose = reach => {
    last = reach;
    shell.stay(link(path, { last }));
  };
  return {
    nav: 'queues',
    title: name,
    needs: 'queue.explain',
    load: async signal => {
      const why = await call('queue.explain', { queue_name: name, history: REACHES[last].history }, signal);
      // The list needs all partitions, and the page must still explain why one is unavailable.
      const copies = keeps(why.info) && !why.partitions?.some((/** @type {QueuePartition} */ one) => one.not_served) ? ((await call('subscriptions.list', { queue_name: name }, signal)).items ?? []) : undefined;
      void lastRuns.refresh(why, signal, shell.draw);
      return { ...why, copies, last, line: whole(why.figures) };
    },
    changed: () => lastRuns.forget(),
    view: seen => {
      const { line, info } = seen;
      const copies = seen.copies ? subscriptions(info, seen.copies) : nothing;
      return html`
        <div class="head">
          <div><p class="crumb"><a href=${link(['queues'])}>Queues</a></p><h1><bdi>${name}</bdi> ${line.notices?.map(tag)}</h1></div>
          ${actions(seen)}
        </div>
        ${info.topic ? topicFlow(line, info) : line.is_dead_queue ? deadQueueFlow(line) : flow(line)}
        ${reasons(seen, name)}
        ${info.topic ? copies : nothing}
        ${failingEndpoints(seen.push)}
        ${whoIsNext(line, seen.lineup)}
        ${charts(seen, choose)}
        ${schedules(seen, lastRuns)}
        ${info.topic ? nothing : copies}
        <div class="two wide-left"><div>${partitions(seen.partitions ?? [])}${info.topic ? nothing : facts(seen)}</div>${info.topic ? facts(seen) : consumers(seen)}</div>`;
    },
  };
}
