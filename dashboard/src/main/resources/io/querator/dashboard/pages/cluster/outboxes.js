// @ts-check
// The outboxes on the Cluster page: who drains each, and which of its rows cannot be enqueued.
import { html, nothing } from '../../lit-html.js';
import { call } from '../../data/api.js';
import { number, span, visible } from '../../shared/format.js';
import { causeText, figure, queueName } from '../../shared/widgets.js';

/** @typedef {import('../../types.js').Outbox} Outbox */

/** @type {Record<string, string>} */
const HELD = { 'no-queue': 'The queue does not exist.', paused: 'The queue is paused for producers.', quota: 'The quota of items is used up.', locked: 'Another transaction has locked a row.', failing: 'The queue is unavailable.' };

/** A node stops counting the waiting rows, and the refused rows, at this number. */
const COUNTED_MAX = 100_000;

/** @param {AbortSignal} [signal] @returns {Promise<Outbox[]>} */
export const listOutboxes = async signal => (await call('outboxes.list', {}, signal)).items ?? [];

/** @param {Outbox} outbox */
function state({ error, node }) {
  if (error) {
    return html`<span class="tag dead">cannot be read</span>`;
  }
  return node ? html`<span class="tag quiet">drained by ${node}</span>` : html`<span class="tag warn">not drained</span>`;
}

/** @param {Outbox} outbox */
function summary(outbox) {
  const counted = (/** @type {number} */ rows) => `${number(rows)}${outbox.counts_capped && rows >= COUNTED_MAX ? '+' : ''}`;
  return html`<tr>
    <td class="half"><b>${outbox.name}</b></td>
    <td class="half">${state(outbox)}</td>
    <td class="row">${outbox.table}</td>
    <td class="n" data-l="Waiting">${outbox.error ? '?' : figure(outbox.waiting ?? 0, counted)}</td>
    <td class="n" data-l="Oldest">${figure(outbox.oldest_seconds ?? 0, span)}</td>
    <td class="n" data-l="Refused">${outbox.error ? '?' : figure(outbox.refused ?? 0, counted)}</td>
  </tr>`;
}

/** @param {Outbox} outbox */
function obstacles({ name, error, held = [], refused_queues = [], refused_query }) {
  if (!error && held.length + refused_queues.length === 0) {
    return nothing;
  }
  const refusals = refused_queues.flatMap(queue => (queue.reasons ?? []).map(reason => ({ ...queue, ...reason })));
  return html`<section class="part"><header><h2>Rows that are stuck in ${name}</h2></header>
    ${error ? html`<p>${causeText(error)}</p>` : nothing}
    ${held.length + refused_queues.length === 0
      ? nothing
      : html`<table class="fold"><thead><tr><th class="w10">Queue</th><th class="w10">State</th><th>Reason</th><th class="n w5">Rows</th></tr></thead><tbody>
        ${refusals.map(
          one => html`<tr><td class="half"><bdi>${visible(one.queue_name)}</bdi></td><td class="half"><span class="tag dead">refused</span></td>
            <td class="row" title=${one.error ?? ''}>${causeText(one.error)}</td><td class="n" data-l="Rows">${number(one.rows ?? 0)}</td></tr>`,
        )}
        ${held.map(
          one => html`<tr><td class="half">${one.reason === 'no-queue' ? html`<bdi>${visible(one.queue_name)}</bdi>` : queueName(one.queue_name)}</td><td class="half"><span class="tag warn">held</span></td>
            <td class="row">${HELD[one.reason] ?? one.reason}</td><td class="n" data-l="Rows">${number(one.rows ?? 0)}</td></tr>`,
        )}</tbody></table>`}
    ${refused_queues.length > 0 ? html`<p class="soft">To list the refused rows, run <code>${refused_query}</code></p>` : nothing}</section>`;
}

/** @param {Outbox[]} all */
export const outboxes = all =>
  all.length === 0
    ? nothing
    : html`<section class="part" aria-labelledby="outboxes"><header><h2 id="outboxes">Outboxes</h2></header>
        <table class="fold"><thead><tr><th class="w10">Outbox</th><th class="w10">State</th><th>Table</th><th class="n w5">Waiting</th><th class="n w5">Oldest</th><th class="n w5">Refused</th></tr></thead>
          <tbody>${all.map(summary)}</tbody></table></section>
      ${all.map(obstacles)}`;
