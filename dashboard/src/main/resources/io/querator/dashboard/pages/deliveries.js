// @ts-check
// The delivery log of a pushed queue: its kept items, newest first.
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { ask, below, told } from '../dialogs/dialog.js';
import { firstLine, hidesPayloads, moment, number, span } from '../shared/format.js';
import { nothingHere, time } from '../shared/widgets.js';
import { producing } from '../dialogs/queue-actions.js';
import { redrive } from '../dialogs/redrive.js';
import { may } from '../data/permissions.js';
import { link } from '../frame/router.js';
import { Scan, filterHint, scanOf } from '../data/item-search.js';
import { keeps } from '../shared/subscriptions.js';

/** @typedef {import('../types.js').QueueInfo} QueueInfo */
/** @typedef {import('../types.js').StorageItem} StorageItem */

/** The kept record of a dead item has no payload, so the item itself is redriven. @param {string} dead @param {StorageItem} item */
async function sendDead(dead, { origin = '' }) {
  const scan = new Scan({ queue_name: dead, state: 'waiting', texts: [origin] });
  while (!scan.ended) {
    await scan.more();
    const found = scan.found.find(one => one.item.origin === origin);
    if (found) {
      return redrive(dead, { ids: [found.item.id] });
    }
  }
  return below.tell(`The item is no longer waiting in ${dead}`);
}

/** @param {StorageItem} item */
const nameOf = item => `${item.kind ?? ''} ${item.reference ?? ''}`.trim() || item.origin;

/** @param {string} queue @param {StorageItem} kept */
async function sendCopy(queue, kept) {
  const { payload, kind, reference, encoding, headers, tenant, group, priority } = (await call('storage/items.find', { queue_name: queue, id: kept.id })).item;
  ask({
    title: 'Send this item again?',
    body: () => html`<p class="all">A copy of <b><bdi>${nameOf(kept)}</bdi></b>${tenant ? html` for <b><bdi>${tenant}</bdi></b>` : nothing} with a new webhook-id is added to the queue.</p>`,
    button: () => 'Send again',
    ...producing(queue, () => ({ bytes: payload, kind, reference, encoding, headers, tenant, group, priority })),
    request: undefined,
  });
}

/** @param {QueueInfo} info @param {import('../types.js').FoundItem} found */
function row(info, { item, push_url: url = info.push?.url ?? '', push_status: status }) {
  const { queue_name: queue, dead_queue: dead = '' } = info;
  const isCancelled = item.dead_reason === 'cancelled';
  const isDead = item.dead_reason && !isCancelled;
  const maySend = may('queue.produce', info) && (!isDead || (dead && may('queue.redrive', { queue_name: dead })));
  const send = () => (isDead ? sendDead(dead, item) : sendCopy(queue, item)).catch(problem => below.tell(told(problem)));
  // Both the query and the path may hold a secret.
  const shown = url.replace(hidesPayloads() ? /\b[/?].*/ : /\?.*/, '');
  return html`<tr>
    <td class="row"><a class="whole" href=${link(['item', queue, item.id])}><bdi>${nameOf(item)}</bdi></a></td>
    <td class="row"><span class="cut" title=${shown}><b><bdi>${item.tenant}</bdi></b> ${shown}</span></td>
    <td class="row"><span class="cut">${item.dead_reason
      ? html`${isCancelled ? html`<b>Cancelled</b>` : html`<b class="dead">Failed</b>`} ${firstLine(item.error) || item.dead_reason}`
      : status ? html`<b>Delivered</b> HTTP ${status}` : 'Completed by a worker'}</span></td>
    <td class="n" data-l="Attempts">${item.attempts ?? 0}</td>
    <td class="n" data-l="Total time">${span((Number(moment(item.ended_at)) - Number(moment(item.created_at))) / 1000)}</td>
    <td class="n half" data-l="Ended">${time(moment(item.ended_at))}</td>
    <td class="n half">${maySend ? html`<button class="plain" @click=${send}>Send again…</button>` : nothing}</td>
  </tr>`;
}

/** @param {import('../frame/router.js').Route} route @param {import('../app.js').Shell} shell @returns {import('../app.js').PageBody<{scan: Scan, info: QueueInfo}>} */
export function deliveries({ path, query }, shell) {
  const queue = path[1];
  const words = query.get('find') ?? '';
  return {
    load: async signal => {
      const [info, scan] = await Promise.all([call('queues.info', { queue_name: queue }, signal), scanOf(words, () => ({ queue_name: queue, state: 'kept', sort: 'newest' }), signal)]);
      return { scan, info };
    },
    view: ({ scan, info }) => html`
      <div class="head"><div><p class="crumb"><a href=${link(['queues'])}>Queues</a> / <a href=${link(['queue', queue])}><bdi>${queue}</bdi></a></p><h1>Deliveries</h1></div></div>
      <div class="filters">
        <a href=${link(path)} aria-current="true">Ended ${number(scan.line.kept)}</a>
        <a href=${link(['queue', queue, 'retrying'], { find: words })}>Retrying ${number(scan.line.retrying)}</a>
        <input type="search" aria-label="Find deliveries" placeholder="tenant: kind: reference: error: older: or text" .value=${words}
          @change=${(/** @type {Event} */ event) => shell.go(link(path, { find: /** @type {HTMLInputElement} */ (event.target).value }))}>
      </div>
      ${filterHint(scan)}
      ${scan.found.length === 0
        ? nothingHere(keeps(info) ? 'No deliveries found' : 'Give the queue the setting keep to record its deliveries')
        : html`<table class="fold">
            <thead><tr><th>Item</th><th>Endpoint</th><th>Final status</th><th class="n w4">Attempts</th><th class="n w4">Total time</th><th class="n w5">Ended</th><th class="n w5"><span class="hidden">Action</span></th></tr></thead>
            <tbody>${scan.found.map(one => row(info, one))}</tbody>
          </table>`}
      <div class="foot"><span>${scan.incomplete ? 'The search reached its time limit.' : 'Up to 100 are shown, newest first.'} Search for older:2h to see earlier ones.</span></div>`,
  };
}
