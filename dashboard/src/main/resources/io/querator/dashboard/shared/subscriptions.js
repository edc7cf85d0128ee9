// @ts-check
// Which queues get copies of the items that this queue completes?
import { html, nothing } from '../lit-html.js';
import { call, nodeTime } from '../data/api.js';
import { ask, field, text, tick } from '../dialogs/dialog.js';
import { count, duration, number, rate, span } from './format.js';
import { atLeast, figure } from './widgets.js';
import { may } from '../data/permissions.js';
import { link } from '../frame/router.js';

/** @typedef {import('../types.js').Subscription} Subscription */
/** @typedef {import('../types.js').QueueInfo} QueueInfo */

/** @param {QueueInfo} info */
export const keeps = ({ keep = '0s' }) => keep !== '0s';

/** @param {QueueInfo} info */
function replay({ queue_name: queue, keep = '' }) {
  const values = { to: '', hours: '24', kinds: '' };
  const order = { any: false };
  const now = nodeTime();
  const since = () => new Date(now.getTime() - Number(values.hours) * 3_600_000).toJSON();
  const request = () => ({ queue_name: queue, name: `replay-${now.getTime()}`, to: values.to.trim(), kinds: values.kinds.split(/[ ,]+/).filter(Boolean), since: since(), until: now.toJSON(), accept_reordering: order.any || undefined });
  ask({
    title: `Replay the kept items of ${queue}?`,
    body: () => html`${field('to', 'Into', text(values, 'to', { required: true }), 'the queue that gets the copies')}
      ${field('hours', 'Hours', text(values, 'hours', { required: true }), `how far to go back; items are kept for ${duration(keep)}`)}
      ${field('kinds', 'Kinds', text(values, 'kinds', { placeholder: 'all' }), 'such as order.*')}
      ${tick(order, 'any', 'Accept that groups are reordered if the number of partitions has changed')}`,
    button: () => 'Replay',
    ready: () => Number(values.hours) > 0 && Boolean(since()),
    request: () => ['subscriptions.put', request()],
    run: async () => {
      await call('subscriptions.put', request());
      return 'The replay has started';
    },
  });
}

/** @param {string} queue @param {string} name */
function remove(queue, name) {
  const request = { queue_name: queue, name };
  ask({
    title: `Delete the subscription ${name}?`,
    body: () => html`<p class="all">No more items are copied. The copies that it has made stay.</p>`,
    button: () => 'Delete',
    harm: true,
    request: () => ['subscriptions.delete', request],
    run: async () => {
      await call('subscriptions.delete', request);
      return `Deleted the subscription ${name}`;
    },
  });
}

/** @param {QueueInfo} info @returns {(one: Subscription) => unknown} */
const row = info => one => html`<tr>
  <td class="row"><span class="cut" title=${one.name}><b><bdi>${one.name}</bdi></b> <bdi class="soft">${one.kinds?.join(' ')}</bdi></span></td>
  <td class="row" data-l="To"><a class="cut" href=${link(['queue', one.to])}><bdi>${one.to}</bdi></a></td>
  <td class="n" data-l="Copied">${figure(one.copied ?? 0)}</td>
  <td class="n" data-l="Missed">${figure(one.missed ?? 0)}</td>
  <td class="n" data-l="Behind">${one.ended ? 'ended' : figure(one.behind_seconds ?? 0, span)}</td>
  <td class="n">${may('subscriptions.delete', info) ? html`<button class="plain" @click=${() => remove(info.queue_name, one.name)}>Delete…</button>` : nothing}</td>
</tr>`;

/** @param {QueueInfo} info @param {Subscription[]} [all] */
export const subscriptions = (info, all = []) =>
  keeps(info)
    ? html`<section class="part" aria-labelledby="subscriptions">
        <header><h2 id="subscriptions">${count(all.length, 'subscription')}</h2>
          ${may('subscriptions.put', info) ? html`<button class="plain" @click=${() => replay(info)}>Replay…</button>` : nothing}</header>
        ${all.length > 0
          ? html`<table class="fold">
              <thead><tr><th>Name and kinds</th><th>To</th><th class="n w4">Copied</th><th class="n w4">Missed</th><th class="n w4">Behind</th><th class="n w4"><span class="hidden">Action</span></th></tr></thead>
              <tbody>${all.map(row(info))}</tbody>
            </table>`
          : nothing}
      </section>`
    : nothing;

/** The numbers at the top of a topic's page. @param {import('../types.js').QueueOverview} line @param {QueueInfo} info */
export const topicFlow = (line, info) => html`<dl class="flow">
  <div class="to"><dt>In</dt><dd>${rate(line.in_rate)}<small>/s</small></dd><dd>over the last minute</dd></div>
  <div class="to"><dt class="waiting">Waiting</dt><dd>${atLeast(line.waiting + line.delayed, line.uncounted)}</dd><dd>delayed or paused</dd></div>
  <div class="to"><dt>Kept</dt><dd>${atLeast(line.kept, line.uncounted)}</dd><dd>for ${duration(info.keep ?? '')}</dd></div>
  <div><dt>Copies</dt><dd>${number(line.outgoing ?? 0)}</dd><dd>on their way</dd></div>
</dl>`;
