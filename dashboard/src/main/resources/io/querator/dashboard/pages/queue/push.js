// @ts-check
// Push delivery on a queue's page: its settings, and the endpoints that fail.
import { html, nothing } from '../../lit-html.js';
import { count, duration, number, span, visible } from '../../shared/format.js';
import { causeText } from '../../shared/widgets.js';

/** @param {import('../../types.js').Push} [push] */
export const pushSettings = push =>
  push
    ? html`<dt>Pushed to</dt><dd>${push.url ? visible(push.url) : `URLs below ${visible(push.prefixes?.join(', ') ?? '')}`}</dd>
      <dt>Requests</dt><dd>${number(push.in_flight ?? 0)} at a time, for up to ${duration(push.timeout ?? '')}${push.format === 'plain' ? '' : `, as ${push.format}`}</dd>`
    : nothing;

/** @param {import('../../types.js').PushEndpoint} one */
const endpoint = one => html`<tr>
  <td class="half"><span class="cut" title=${one.tenant ?? ''}><b><bdi>${visible(one.tenant ?? '')}</bdi></b></span> <small class="cut" title=${one.host}>${one.host}</small></td>
  <td class="half">${one.resting
    ? html`<span class="tag dead">${one.rest_seconds ? `rests for ${span(Math.ceil(one.rest_seconds))}` : 'is being tried'}</span>`
    : html`<span class="tag warn">fails</span>`}</td>
  <td class="row" title=${one.error}>${causeText(one.error)}</td>
  <td class="n" data-l="In a row">${number(one.failures ?? 0)}</td>
</tr>`;

/** @param {import('../../types.js').PushStatus} [status] */
export function failingEndpoints({ failing = 0, endpoints = [] } = { node: '' }) {
  return endpoints.length === 0
    ? nothing
    : html`<section class="part" aria-labelledby="endpoints">
        <header><h2 id="endpoints">${count(failing, 'failing endpoint')}</h2>${failing > endpoints.length ? html`<span class="soft">the worst ${endpoints.length}</span>` : nothing}</header>
        <table class="fold"><thead><tr><th class="w10">Endpoint</th><th class="w6">State</th><th>Last error</th><th class="n w4">In a row</th></tr></thead>
          <tbody>${endpoints.map(endpoint)}</tbody></table></section>`;
}
