// @ts-check
// Is every partition served, by whom, and how long did the last failover take?
import { html, nothing } from '../../lit-html.js';
import { Refusal, read } from '../../data/api.js';
import { ask, callOrForce } from '../../dialogs/dialog.js';
import { figures } from '../../data/queue-statistics.js';
import { count, number, span } from '../../shared/format.js';
import { loads } from './load.js';
import { listOutboxes, outboxes } from './outboxes.js';
import { figure, queueName } from '../../shared/widgets.js';
import { ofNodes, problemView } from '../../shared/problems.js';
import { may } from '../../data/permissions.js';

/** @typedef {import('../../types.js').Cluster} Cluster */
/** @typedef {import('../../types.js').Member} Member */
/** @typedef {import('../../types.js').Failover} Failover */
/** @typedef {import('../../types.js').Owned} Owned */

const ACROSS = 10;
const MOVES_MAX = 20;
/** The page does not wait longer for the calls that ask other nodes, because it is needed most when those do not answer. */
const DETAILS_MILLIS = 3_000;

/** An owner serves until it has let go. @param {Owned} one */
const isServed = one => !one.failing && (one.state === 'serving' || one.state === 'releasing');

/** A square for each partition, a cross for each that nobody serves. @param {Owned[]} partitions */
function cells(partitions) {
  const path = (/** @type {Owned} */ one, /** @type {number} */ i) => {
    const x = (i % ACROSS) * 12 + 1;
    const y = Math.floor(i / ACROSS) * 12 + 1;
    return isServed(one) ? `M${x} ${y}h8v8h-8z` : `M${x} ${y}l8 8m0-8l-8 8`;
  };
  const sorted = partitions.toSorted((a, b) => Number(!isServed(a)) - Number(!isServed(b)));
  const served = sorted.filter(isServed);
  const height = Math.ceil(sorted.length / ACROSS) * 12 - 2;
  return html`<span class="hidden">${count(sorted.length, 'partition')}</span>
    <svg class="cells" viewBox="0 0 118 ${height}" aria-hidden="true">
      <path class="waiting" d=${served.map(path).join('')}></path>
      <path class="dead" d=${sorted.map((one, i) => (isServed(one) ? '' : path(one, i))).join('')}></path></svg>`;
}

/** @param {Member} node @param {boolean} drains */
function drain(node, drains) {
  const request = { node: node.name };
  const name = drains ? 'cluster.drain' : 'cluster.undrain';
  ask({
    title: drains ? `Drain ${node.name}?` : `Let ${node.name} serve again?`,
    body: () =>
      html`<p class="all">${drains ? `The node fails its readiness check, so load balancers stop sending it calls. If another node is active, the others take over its ${count(node.partitions, 'partition')}, and it can then be stopped without an interruption.` : 'The node gets its share of the partitions back.'}</p>`,
    button: () => (drains ? 'Drain' : 'Serve'),
    request: () => [name, request],
    run: () => callOrForce(name, request, 'Drain', () => (drains ? `${node.name} is drained` : `${node.name} serves again`)),
  });
}

/** @param {Member} node */
const row = node => html`<tr>
  <td class="half"><b>${node.name}</b></td>
  <td class="half">${
    node.reachable === false
      ? html`<span class="tag dead">unreachable</span>`
      : !node.storage_reachable
      ? html`<span class="tag dead">cannot reach its storage</span>`
      : node.state === 'draining'
        ? html`<span class="tag warn">drained</span>`
        : html`<span class="tag quiet">serves${node.raft_role === 'leader' ? ', leads' : ''}</span>`
  }</td>
  <td class="row">${node.api}</td>
  <td class="late">${node.version}</td>
  <td class="n" data-l="Partitions">${figure(node.partitions)}</td>
  <td class="n">${may('cluster.drain') && node.reachable !== false ? html`<button class="plain" @click=${() => drain(node, node.state !== 'draining')}>${node.state === 'draining' ? 'Serve…' : 'Drain…'}</button>` : nothing}</td>
</tr>`;

/** @type {Record<string, string>} */
const CAUSES = { left: 'was stopped', silent: 'stopped answering', refused: 'ended', restarted: 'was restarted' };

/** @param {Failover} one */
const failover = one => html`<tr>
  <td>${one.node} ${CAUSES[one.cause] ?? one.cause}<br><small>${span(one.seconds_ago)} ago</small></td>
  <td class="n">${one.not_served_yet > 0 ? `${number(one.partitions - one.not_served_yet)} of ` : ''}${number(one.partitions)}</td>
  <td class="n ${one.not_served_yet > 0 ? 'warn' : ''}">${one.seconds < 10 ? `${one.seconds.toFixed(1)} s` : span(one.seconds)}${one.not_served_yet > 0 ? ' so far' : ''}</td>
</tr>`;

/** Says nothing about a healthy single seed node. @param {Cluster} cluster */
function outlook({ seeds = [], missing_seeds: missing = [], seed_failures_tolerated: tolerated = 0 }) {
  if (seeds.length <= 1 && missing.length === 0) return '';
  const failures = tolerated > 1 ? `${tolerated} further failures of seed nodes` : `${tolerated || 'no'} further failure of a seed node`;
  return (missing.length > 0 ? ` Missing seed nodes: ${missing.join(', ')}.` : '') + (tolerated < 0 ? ' No Raft leader can be reached, so failover is out of order.' : ` The cluster survives ${failures}.`);
}

/** @param {Cluster} cluster */
function map({ partitions, nodes }) {
  const storages = [...new Set(partitions.map(one => one.storage ?? '?'))].sort();
  return html`<div class="map"><table>
    <thead><tr><th class="w6">Storage</th>${nodes.map(node => html`<th>${node.name}</th>`)}</tr></thead>
    <tbody>${storages.map(
      storage => html`<tr><th scope="row"><b>${storage}</b></th>${nodes.map(node => {
        const own = partitions.filter(one => (one.storage ?? '?') === storage && (one.owner ?? one.moves_to) === node.name);
        return html`<td>${own.length > 0 ? cells(own) : html`<span class="zero">–</span>`}</td>`;
      })}</tr>`,
    )}</tbody></table></div>`;
}

/** Partitions between two owners, those first that have been so longest. @param {Owned[]} partitions */
function moves(partitions) {
  const all = partitions.filter(one => one.state !== 'serving').sort((a, b) => b.seconds_in_state - a.seconds_in_state);
  return html`<section class="part" aria-labelledby="moves"><header><h2 id="moves">Moves in progress</h2>${all.length > MOVES_MAX ? html`<span class="soft">${MOVES_MAX} of ${number(all.length)}</span>` : nothing}</header>
    ${all.length === 0
      ? html`<p class="soft">No partition is changing owners.</p>`
      : html`<table class="fold"><thead><tr><th>Queue</th><th class="n w4">Partition</th><th class="w10">Goes to</th><th class="n w5">For</th></tr></thead>
        <tbody>${all.slice(0, MOVES_MAX).map(
          one => html`<tr><td class="row">${one.queue_name ? queueName(one.queue_name) : '–'}</td><td class="n" data-l="Partition">${one.partition}</td>
            <td class="half" data-l="Goes to">${one.moves_to ?? (isServed(one) ? null : one.owner) ?? 'nobody yet'}</td><td class="n" data-l="For">${span(one.seconds_in_state)}</td></tr>`,
        )}</tbody></table>`}</section>`;
}

/**
 * Marks the nodes that do not answer, and their partitions. Without a leader, the ownership table still has them as serving. With a
 * leader, it no longer has them at all.
 *
 * @param {Cluster} seen
 * @param {string[]} silent the nodes that have just failed to answer
 */
function withUnreachable({ nodes: members, seeds = [], partitions = [] }, silent) {
  const evicted = seeds.filter(name => !members.some(node => node.name === name));
  /** @type {Member[]} */
  const nodes = [
    ...members.map(node => (silent.includes(node.name) ? { ...node, reachable: false } : node)),
    ...evicted.map(name => ({ name, reachable: false, state: '', raft_role: '', version: '', api: 'not in the cluster', storage_reachable: false, partitions: 0 })),
  ];
  const lost = new Set(nodes.filter(node => node.reachable === false).map(node => node.name));
  return { nodes, partitions: partitions.map(one => (lost.has(one.owner ?? '') ? { ...one, failing: true } : one)) };
}

/** @param {AbortSignal} signal */
async function load(signal) {
  const soon = AbortSignal.any([signal, AbortSignal.timeout(DETAILS_MILLIS)]);
  const details = Promise.allSettled([figures({ limit: 1 }, soon), listOutboxes(soon)]);
  /** @type {Cluster} */
  const seen = await read('cluster', signal);
  if (!seen.nodes) {
    throw new Refusal(503, 'The node is starting, and has not joined its cluster yet.', {});
  }
  const [overview, tables] = await details;
  const { queues = 0, storage_notices = [], missing_nodes = [] } = overview.status === 'fulfilled' ? overview.value : {};
  const unread = [overview.status === 'rejected' && 'the notices about storages', tables.status === 'rejected' && 'the outboxes'].filter(Boolean).join(' and ');
  return { ...seen, ...withUnreachable(seen, missing_nodes), queues, storage_notices, outboxes: tables.status === 'fulfilled' ? tables.value : [], unread };
}

/** @returns {import('../../app.js').PageBody<Awaited<ReturnType<typeof load>>>} */
export const cluster = () => ({
  load,
  view: seen => {
    const reachable = seen.nodes.filter(node => node.reachable !== false);
    const lost = seen.nodes.length - reachable.length;
    const { health } = seen;
    const all = seen.partitions;
    const served = all.filter(isServed).length;
    const checks = Object.values(health.checks ?? {}).flat().filter(check => check.status !== 'pass');
    const said = [
      ...[health.output, ...checks.map(check => check.output)].filter(Boolean).map(text => ['dead', text]),
      ...(health.notes ?? []).map(text => ['warn', text]),
    ];
    const storages = ofNodes(seen.findings ?? [], seen.storage_notices).map(problem => problemView({ ...problem, link: '' }));
    return html`
      <div class="head"><div><h1>${lost > 0 ? `${count(lost, 'node')} ${lost === 1 ? 'is' : 'are'} unreachable. ` : ''}${count(reachable.length, 'node')} ${reachable.length === 1 ? 'serves' : 'serve'} ${served === all.length ? `all ${number(all.length)}` : `${number(served)} of ${number(all.length)}`} partitions</h1>
        <p>${served === all.length ? `Every ${lost > 0 ? 'other ' : ''}node accepts every call.` : 'A failover takes a few seconds. If it lasts longer, the cause is shown below.'}${outlook(seen)}</p></div></div>
      ${seen.unread ? html`<p class="refused">This page lacks ${seen.unread}, which could not be read.</p>` : nothing}
      ${said.length + storages.length > 0 ? html`<ul class="problems">${storages}${said.map(([kind, text]) => html`<li class=${kind}><div><h2>${seen.node} says</h2><p>${text}</p></div></li>`)}</ul>` : nothing}
      <table class="fold">
        <thead><tr><th class="w10">Node</th><th class="w10">State</th><th>Address</th><th class="w6 late">Version</th><th class="n w5">Partitions</th><th class="n w5"><span class="hidden">Action</span></th></tr></thead>
        <tbody>${seen.nodes.map(row)}</tbody>
      </table>
      ${loads(reachable)}
      ${outboxes(seen.outboxes)}
      <div class="two wide-left">
        <section class="part" aria-labelledby="map"><header><h2 id="map">Partitions by storage and node</h2><div class="keys"><span class="waiting">served</span><span class="dead cross">not served</span></div></header>${map(seen)}</section>
        <section class="part" aria-labelledby="last"><header><h2 id="last">Last failovers</h2></header>
          ${seen.failovers.length === 0
            ? html`<p class="soft">None since the cluster started.</p>`
            : html`<table class="top"><thead><tr><th>What happened</th><th class="n w4">Moved</th><th class="n w4">Took</th></tr></thead><tbody>${seen.failovers.map(failover)}</tbody></table>`}</section>
      </div>
      ${moves(all)}`;
  },
});
