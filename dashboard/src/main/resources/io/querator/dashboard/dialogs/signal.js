// @ts-check
// The dialog that sends a signal. It asks for the value's type, because a handler takes the text "False" for true.
import { html, nothing } from '../lit-html.js';
import { call } from '../data/api.js';
import { ask, field, keep, report, text } from './dialog.js';
import { visible } from '../shared/format.js';
import { parsed } from '../data/step-records.js';

const CHOICES = { '': 'Choose…', true: 'Yes (the boolean true)', false: 'No (the boolean false)', text: 'Text', json: 'A number or other JSON' };

/** @param {import('../data/job.js').Job} job */
export function sendSignal({ source, item: { origin, until = [] } }) {
  const values = { name: until[0] ?? '', type: '', value: '' };
  const name = () => (until.includes(values.name) ? values.name : values.name.trim());
  const json = () => (values.type === 'text' ? JSON.stringify(values.value) : values.type === 'json' ? values.value : values.type);
  const isValid = () => parsed(json()) !== undefined;
  const request = () => ({ queue_name: source, id: origin, name: name(), value: json() });
  const input = () => html`<textarea id="value" rows="4" spellcheck="false" .value=${values.value} @input=${keep(values, 'value')}></textarea>`;
  ask({
    title: 'Send a signal',
    body: () => html`
      ${field('name', 'Name', text(values, 'name', { required: true }), until.length > 0 ? `the job waits for ${visible(until.join(' or '))}` : '')}
      ${field('type', 'Value', html`<select id="type" @change=${keep(values, 'type')}>${Object.entries(CHOICES).map(([type, label]) => html`<option value=${type}>${label}</option>`)}</select>`)}
      ${values.type === 'text' ? field('value', 'Text', input(), 'the job gets a string, and in a condition even "False" or "no" counts as true') : nothing}
      ${values.type === 'json' ? field('value', 'JSON', input(), `${values.value && !isValid() ? 'this is not JSON; write a value ' : ''}such as 42 or {"by": "ana"}`) : nothing}
      <p class="all">${until.includes(name()) ? 'The job continues with this value.' : 'The job is not waiting for this name, so the value is stored until the job asks for it.'} A signal cannot be changed afterwards.</p>`,
    button: () => 'Send',
    ready: isValid,
    request: () => ['queue.signal', request()],
    run: async () => {
      const { created, timed_out, job_dead } = await call('queue.signal', request());
      const why = timed_out ? 'The wait for this signal had already timed out.' : 'The job already has a signal with this name, and keeps its first value.';
      return created ? (job_dead ? 'The signal was stored for when the dead job is resumed' : 'The signal was sent') : report('The value was not stored', html`<p class="all">${why}</p>`);
    },
  });
}
