// @ts-check
// Asks for the API key that this tab uses.
import { html, nothing } from '../lit-html.js';
import { key } from '../data/api.js';
import { ask, field, isAsking, keep } from './dialog.js';

/** @type {import('./dialog.js').Question | null} */
let question = null;

/** Replaces any other dialog, which may show what only the last key could read. @param {string} [refusal] what the node has said of the key in use */
export function askForKey(refusal = '') {
  if (isAsking(question)) {
    return;
  }
  const values = { key: '' };
  question = {
    title: 'Enter your API key',
    body: () => html`<p class="all">This cluster requires an API key. The dashboard keeps your key until you close this tab.</p>
      ${refusal ? html`<p class="all refused" role="alert">The last key was rejected: ${refusal}.</p>` : nothing}
      ${field('key', 'Key', html`<input id="key" type="password" autocomplete="off" pattern="[ -~]*" title="A key begins with qtr- and has letters and digits" .value=${values.key} @input=${keep(values, 'key')}>`, 'the first key of a cluster is in the file admin-key of a node’s data folder')}`,
    button: () => 'Sign in',
    run: async () => {
      key.set(values.key.trim());
      return '';
    },
  };
  ask(question);
}
