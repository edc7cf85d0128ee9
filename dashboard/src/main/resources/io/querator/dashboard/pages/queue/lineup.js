// @ts-check
// Who is next, why do the others wait, and by which settings?
import { html, nothing } from '../../lit-html.js';
import { count, duration, number, span } from '../../shared/format.js';
import { figure } from '../../shared/widgets.js';
import { link } from '../../frame/router.js';
import { whoseWords } from '../../data/item-search.js';
import { stateName } from '../../shared/states.js';

/** @typedef {import('../../types.js').QueueLineup} Lineup */
/** @typedef {import('../../types.js').LineupTenant} Tenant */
/** @typedef {import('../../types.js').LineupGroup} Group */

const GROUPS_MAX = 10;
const RULES_MAX = 10;

/** A name that leads to its waiting items. @param {string} queue @param {{tenant?: string, group?: string}} whose */
function itemsOf(queue, whose) {
  const name = whose.group || whose.tenant;
  return name
    ? html`<span class="cut" title=${name}><a href=${link(['queue', queue, 'waiting'], { find: whoseWords(whose) })}><bdi>${name}</bdi></a></span>`
    : html`<span class="soft">no tenant</span>`;
}

/** @param {number} [items] @param {boolean} [atLeast] */
function tally(items = 0, atLeast = false) {
  if (!atLeast) {
    return figure(items);
  }
  return items > 0 ? `at least ${number(items)}` : html`<span class="soft">not counted</span>`;
}

/** @param {Tenant} tenant @param {string} free what is said of one that nothing of its own holds back */
function state({ held_by, seconds = 0 }, free) {
  /** @type {Record<string, string[]>} */
  const states = {
    paused: ['warn', 'paused'],
    max_leased: ['leased', 'at its concurrency limit'],
    rate: ['scheduled', `at its rate limit, next in ${span(seconds)}`],
    groups: ['waiting', 'all of its groups are blocked'],
  };
  const [style, text] = held_by ? (states[held_by] ?? ['warn', held_by]) : ['quiet', free];
  return html`<span class="tag ${style}">${text}</span>`;
}

/** @param {string} queue @param {string} free @returns {(one: Tenant, index: number) => unknown} */
const tenant = (queue, free) => (one, index) => html`<tr>
  <td class="small-off">${one.held_by ? html`<span class="zero">–</span>` : index + 1}</td>
  <td class="row">${itemsOf(queue, { tenant: one.name })}</td>
  <td class="row">${state(one, free)}</td>
  <td class="n" data-l="Waiting">${tally(one.waiting, one.at_least)}</td>
  <td class="n" data-l="Leased">${figure(one.leased ?? 0)}${one.max_leased ? ` of ${number(one.max_leased)}` : ''}</td>
  <td class="n" data-l="Rate limit">${one.rate ? `${one.rate}/s` : html`<span class="zero">–</span>`}</td>
  <td class="n" data-l="Weight">${one.weight}</td>
  <td class="n small-off">${one.priority}</td>
  <td class="n late">${one.partition ?? 0}</td>
</tr>`;

/** @param {string} queue @returns {(one: Group) => unknown} */
const group = queue => one => html`<tr>
  <td class="half" data-l="Group">${itemsOf(queue, one)}</td>
  <td class="half" data-l="Tenant">${itemsOf(queue, { tenant: one.tenant })}</td>
  <td class="row" data-l="Waits for"><a class="mono" href=${link(['item', queue, one.id])}>${one.id}</a></td>
  <td class="row"><span class="cut">${one.is_leased
    ? html`<span class="tag leased">leased by</span> <bdi>${one.client_id || 'an import'}</bdi>`
    : html`<span class="tag scheduled">${one.status ? stateName(one.status) : one.keeps_failing ? 'keeps failing or is given back' : 'waiting for a retry'}</span>`}</span></td>
  <td class="n" data-l="Ends in">${span(one.seconds ?? 0)}</td>
  <td class="n" data-l="Attempt">${one.attempt ?? 0}</td>
  <td class="n half" data-l="Behind it">${tally(one.behind, one.at_least)}</td>
</tr>`;

/** @param {Lineup} lineup @param {string} queue @param {string} free */
const tenants = ({ tenants: some = [], more_tenants: more = 0 }, queue, free) => html`<section class="part" aria-labelledby="next">
  <header><h2 id="next">Who is next</h2><span class="soft">${more > 0 ? `${some.length} of ` : ''}${count(some.length + more, 'tenant')} with waiting items${
    some.some(one => one.partition !== some[0].partition) ? '; the order holds within each partition' : ''}</span></header>
  <table class="fold">
    <thead><tr><th class="w2">Order</th><th>Tenant</th><th>State</th><th class="n w6">Waiting</th><th class="n w6">Leased</th><th class="n w5">Rate limit</th><th class="n w4">Weight</th><th class="n w4">Priority</th><th class="n w4 late">Partition</th></tr></thead>
    <tbody>${some.map(tenant(queue, free))}</tbody>
  </table>
</section>`;

/** @param {Lineup} lineup @param {string} queue */
function groups({ groups: some = [], more_groups: more = 0 }, queue) {
  const all = some.length + more;
  const shown = some.slice(0, GROUPS_MAX);
  return html`<section class="part" aria-labelledby="groups">
    <header><h2 id="groups">${count(all, 'group')} ${all === 1 ? 'waits' : 'wait'}</h2>${all > shown.length ? html`<span class="soft">${shown.length} of them, the most attempts first</span>` : nothing}</header>
    <table class="fold">
      <thead><tr><th>Group</th><th>Tenant</th><th class="w11">Waits for</th><th class="w10">State</th><th class="n w5">Ends in</th><th class="n w3">Attempt</th><th class="n w5">Behind it</th></tr></thead>
      <tbody>${shown.map(group(queue))}</tbody>
    </table>
  </section>`;
}

/** @param {import('../../types.js').QueueOverview} line @param {Lineup} [lineup] */
export function whoIsNext({ queue_name: queue, paused }, lineup = {}) {
  const free = lineup.held_by ? 'waits for the limit of the queue' : 'ready';
  return html`${lineup.tenants?.length ? tenants(lineup, queue, paused?.lease ? 'the queue is paused' : free) : nothing}
    ${lineup.groups?.length ? groups(lineup, queue) : nothing}
    ${lineup.incomplete ? html`<p class="part"><span class="tag warn">Some partitions did not report who is next.</span></p>` : nothing}`;
}

/** @param {import('../../types.js').QueueTenant} rule */
const limits = ({ paused, weight, max_leased, rate, burst }) =>
  [paused && 'paused', weight && `weight ${weight}`, max_leased && `at most ${number(max_leased)} leased`, rate && `${rate} a second`, burst && `${number(burst)} at once`]
    .filter(Boolean)
    .join(', ');

/** Rows for the list of a queue's settings. @param {import('../../types.js').QueueFlow} [flow] */
export function flowSettings(flow = {}) {
  const rules = (flow.tenants ?? []).filter(rule => rule.name);
  const others = limits(flow.tenants?.find(rule => !rule.name) ?? {});
  return html`${limits(flow) ? html`<dt>Limits</dt><dd>${limits(flow)}</dd>` : nothing}
    ${flow.group_batch ? html`<dt>Of one group</dt><dd>up to ${count(flow.group_batch, 'item')} a lease</dd>` : nothing}
    ${flow.patience ? html`<dt>Patience</dt><dd>lower priorities get every eighth delivery after ${duration(flow.patience)}</dd>` : nothing}
    ${rules.length > 0
      ? html`<dt>Tenants</dt><dd>${rules.slice(0, RULES_MAX).map(rule => html`<div><b><bdi>${rule.name}</bdi></b> ${limits(rule) || 'no limits'}</div>`)}
          ${rules.length > RULES_MAX ? html`<span class="soft">and ${number(rules.length - RULES_MAX)} more</span>` : nothing}</dd>`
      : nothing}
    ${others ? html`<dt>Each ${rules.length > 0 ? 'other ' : ''}tenant</dt><dd>${others}</dd>` : nothing}`;
}
