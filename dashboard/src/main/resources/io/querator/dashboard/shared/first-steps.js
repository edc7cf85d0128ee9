// @ts-check
// How does one begin?
import { html, nothing } from '../lit-html.js';
import { curl } from '../data/api.js';
import { newQueue } from '../dialogs/queue-actions.js';
import { may } from '../data/permissions.js';

/** @type {[string, string, [string, object][]][]} */
const STEPS = [
  [
    '1. Create a queue',
    'A consumer has one minute to process an item. After ten failed attempts, the item moves to the dead-letter queue hello-dead.',
    [['queues.put', { queue_name: 'hello' }]],
  ],
  ['2. Produce an item', 'The item is stored before the call returns.', [['queue.produce', { queue_name: 'hello', request_timeout: '1m', items: [{ kind: 'greeting', utf8: 'good night' }] }]]],
  ['3. Lease it', 'Complete the item in time, or another consumer gets it.', [['queue.lease', { queue_name: 'hello', client_id: 'me', batch_size: 1, request_timeout: '5s' }]]],
  ['4. Complete it', 'Use the id that the lease returned.', [['queue.complete', { queue_name: 'hello', request_timeout: '1m', ids: ['<id>'] }]]],
];

export const begin = () => html`<div class="teach">
  <h1>No queues yet</h1>
  <p>A queue keeps each item until a consumer completes it. Paste these calls into a terminal to try it.</p>
  <ol>${STEPS.map(
    ([title, text, calls]) => html`<li><div><h2>${title}</h2><p>${text}</p></div><pre>${calls.map(([name, request]) => curl(name, request)).join('\n')}</pre></li>`,
  )}</ol>
  ${may('queues.create') ? html`<div class="buttons"><button class="button first" @click=${newQueue}>Create a queue here instead</button></div>` : nothing}
</div>`;
