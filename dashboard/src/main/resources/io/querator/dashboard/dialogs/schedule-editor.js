// @ts-check
// The form that creates or edits a schedule, and shows its next runs while one types. It is loaded when it is first opened.
import { html, nothing } from '../lit-html.js';
import { Refusal, call } from '../data/api.js';
import { ask, field, given, keep, redraw, text, told } from './dialog.js';
import { capital, duration, hidesPayloads, relative } from '../shared/format.js';
import { findSchedule, readSchedule } from './schedule-actions.js';
import { OVERLAPS, isSecret } from '../shared/schedules.js';
import { go, link } from '../frame/router.js';

/** @typedef {import('../types.js').Schedule} Schedule */
/** @typedef {Record<string, string>} Values */

const RUNS_SHOWN = 5;
const TYPING_MILLIS = 250;
/** Stands for the stored value of a secret header. */
const HIDDEN = '...';
const TIMING = ['timing', 'cron', 'every', 'time_zone'];
const SETTINGS = ['overlap', 'catch_up', 'jitter', 'note'];
const ITEM = ['kind', 'reference', 'tenant', 'group', 'priority'];

/** @param {Schedule} schedule @returns {Values} */
const valuesOf = ({ name, cron = '', every = '', time_zone = 'UTC', overlap = 'skip', catch_up = '', jitter = '', note = '', item = {} }) => ({
  name,
  timing: every ? 'every' : 'cron',
  cron,
  every: duration(every),
  time_zone,
  overlap,
  catch_up: duration(catch_up),
  jitter: duration(jitter),
  note,
  kind: item.kind ?? '',
  reference: item.reference ?? '',
  tenant: item.tenant ?? '',
  group: item.group ?? '',
  priority: String(item.priority ?? ''),
  utf8: item.utf8 ?? '',
  headers: Object.entries(item.headers ?? {}).map(([header, value]) => `${header}: ${isSecret(header) ? HIDDEN : value}`).join('\n'),
});

/** A line that is as it was shown keeps its stored value. @param {string} lines @param {Record<string, string>} [stored] */
const headersOf = (lines, stored = {}) =>
  Object.fromEntries(
    lines.split('\n').filter(line => line.trim()).map(line => {
      const [, name = '', value = ''] = /^([^:]*):?(.*)$/s.exec(line) ?? [];
      const old = stored[name.trim()];
      return [name.trim(), old !== undefined && [HIDDEN, old.trim()].includes(value.trim()) ? old : value.trim()];
    }),
  );

/**
 * The request that changes only the edited fields of a schedule. It leaves out `paused`, so that a pause stays as it is.
 *
 * @param {Schedule} stored
 * @param {Values} values
 * @param {Values} shown the values with which the form was opened
 */
function requestOf({ queue_name, cron, every, time_zone, overlap, catch_up, jitter, note, item = {} }, values, shown) {
  const typed = given(values, { numbers: ['priority'], durations: ['every', 'catch_up', 'jitter'], names: ['cron', 'time_zone'] });
  const isEdited = (/** @type {string} */ name) => values[name] !== shown[name];
  const edits = (/** @type {string[]} */ names) => Object.fromEntries(names.filter(isEdited).map(name => [name, typed[name]]));
  const timing = values.timing === 'cron' ? { cron: typed.cron, time_zone: typed.time_zone } : { every: typed.every };
  return {
    queue_name,
    name: shown.name || values.name.trim(),
    ...(TIMING.some(isEdited) ? timing : { cron, every, time_zone }),
    overlap,
    catch_up,
    jitter,
    note,
    ...edits(SETTINGS),
    item: {
      ...item,
      ...edits(ITEM),
      ...(isEdited('utf8') && { utf8: values.utf8, bytes: undefined }),
      ...(isEdited('headers') && { headers: headersOf(values.headers, item.headers) }),
    },
  };
}

/** A time in the schedule's zone, or in UTC if the browser does not know that zone. @param {Date} date @param {string} [timeZone] @returns {string} */
function inZone(date, timeZone = 'UTC') {
  try {
    return date.toLocaleString('en-GB', { timeZone, weekday: 'short', day: 'numeric', month: 'short', year: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', timeZoneName: 'short' });
  } catch {
    return inZone(date);
  }
}

/** The next runs, which the node computes. */
class Preview {
  /** @type {import('../shared/widgets.js').Content} */
  view = nothing;
  #timer = 0;
  #reading = new AbortController();

  /** @param {ReturnType<typeof requestOf>} request */
  update(request) {
    this.stop();
    this.#reading = new AbortController();
    const hasTiming = ('cron' in request && request.cron) || ('every' in request && request.every);
    this.view = html`<p class="soft">${hasTiming ? '…' : 'Enter when the schedule runs.'}</p>`;
    if (hasTiming) {
      this.#timer = window.setTimeout(() => this.#read({ ...request, name: request.name || 'new', dry_run: true }, this.#reading.signal), TYPING_MILLIS);
    }
    redraw();
  }

  stop() {
    clearTimeout(this.#timer);
    this.#reading.abort();
  }

  /** @param {object} request @param {AbortSignal} signal */
  async #read(request, signal) {
    try {
      /** @type {Schedule} */
      const { next = [], time_zone } = await call('schedules.put', request, signal);
      const runs = next.slice(0, RUNS_SHOWN).map(at => new Date(at));
      this.view = html`<ol>${runs.map(at => html`<li><time datetime=${at.toISOString()}>${inZone(at, time_zone)}</time> <span class="soft">${relative(at)}</span></li>`)}</ol>`;
    } catch (problem) {
      if (!signal.aborted) {
        this.view = html`<p><b class="warn">${capital(told(problem).replace(' is invalid; ', ': ').replace(/^\w+/, name => name.replace('_', ' ')))}.</b></p>`;
      }
    }
    redraw();
  }
}

/** @param {Values} values @param {string} name @param {[string, string][]} options value, label */
const choice = (values, name, options) =>
  html`<select id=${name} @input=${keep(values, name)}>${options.map(([value, label]) => html`<option value=${value} .selected=${value === values[name]}>${label}</option>`)}</select>`;

/** @param {Values} values @param {string} name @param {number} rows */
const lines = (values, name, rows) => html`<textarea id=${name} rows=${rows} spellcheck="false" .value=${values[name]} @input=${keep(values, name)}></textarea>`;

/** @param {Values} values */
const timingFields = values => html`
  ${field('timing', 'Runs', choice(values, 'timing', [['cron', 'at the times of a cron expression'], ['every', 'at a fixed interval']]))}
  ${values.timing === 'cron'
    ? html`${field('cron', 'Cron', text(values, 'cron', { required: true, placeholder: '30 2 * * *' }), 'minute, hour, day of the month, month, day of the week')}
      ${field('time_zone', 'Time zone', text(values, 'time_zone', { placeholder: 'UTC' }), 'such as Europe/Berlin')}`
    : field('every', 'Every', text(values, 'every', { required: true, placeholder: '5 min' }))}`;

/** @param {Values} values @param {Schedule} schedule */
const contentFields = (values, { item }) => html`
  ${field('utf8', 'Payload', lines(values, 'utf8', 3), item?.bytes ? 'the stored payload is binary, and stays as it is unless you enter a text' : '')}
  ${field('headers', 'Headers', lines(values, 'headers', 2), `one name: value on each line${values.headers.includes(HIDDEN) ? `, where ${HIDDEN} keeps the stored value` : ''}`)}`;

/** @param {Values} values */
const furtherFields = values => html`
  ${field('overlap', 'Overlap', choice(values, 'overlap', Object.entries(OVERLAPS)), 'what a run does while the item of an earlier run is not done')}
  ${field('catch_up', 'Catch up', text(values, 'catch_up', { placeholder: '1 h' }), 'how late a run may still start')}
  ${field('jitter', 'Jitter', text(values, 'jitter', { placeholder: 'none' }), 'delays each run by a random time up to this')}
  ${field('reference', 'Reference', text(values, 'reference'))}
  ${field('tenant', 'Tenant', text(values, 'tenant'))}
  ${field('group', 'Group', text(values, 'group'))}
  ${field('priority', 'Priority', text(values, 'priority', { placeholder: '3' }), '1 is leased first, and 5 last')}
  ${field('note', 'Note', lines(values, 'note', 2))}`;

/** @param {Schedule} schedule @param {ReturnType<typeof requestOf>} request */
async function create({ queue_name }, request) {
  // A put would replace it.
  if (await findSchedule(queue_name, request.name)) {
    throw new Refusal(400, 'name is invalid; the queue already has a schedule with this name', {});
  }
  await call('schedules.put', request);
  go(link(['schedule', queue_name, request.name]));
  return `The schedule ${request.name} was created`;
}

/** @param {Schedule} stored @param {(stored: Schedule) => ReturnType<typeof requestOf>} edit */
function save(stored, edit) {
  const request = edit(stored);
  // The node would accept this for a header whose new name does not suggest a secret.
  const renamed = Object.entries(request.item.headers ?? {}).find(([header, value]) => value === HIDDEN && stored.item?.headers?.[header] !== HIDDEN);
  if (renamed) {
    throw new Refusal(400, `headers is invalid; enter the real value of ${renamed[0]}, because none is stored under this name`, {});
  }
  return call('schedules.put', request);
}

/** @param {Schedule} schedule with its item, or with an empty name for a new schedule */
export function editSchedule(schedule) {
  const { queue_name, name, paused } = schedule;
  const shown = valuesOf(schedule);
  const values = { ...shown };
  const request = (stored = schedule) => requestOf(stored, values, shown);
  const preview = new Preview();
  let hides = Boolean(name) && hidesPayloads();
  const reveal = () => {
    hides = false;
    redraw();
  };
  ask({
    title: name ? `Edit the schedule ${name}` : `New schedule in ${queue_name}`,
    body: () => html`<div class="group" @input=${() => preview.update(request())}>
      ${name ? nothing : field('name', 'Name', text(values, 'name', { required: true, placeholder: 'nightly' }))}
      ${timingFields(values)}
      <div class="all trial runs" role="status"><b>${paused ? 'Next runs, if you resume the schedule' : 'Next runs'}</b>${preview.view}</div>
      ${field('kind', 'Kind', text(values, 'kind'), 'the job type of the item that each run adds')}
      ${hides ? html`<p class="all"><button type="button" class="plain" @click=${reveal}>Show the payload and the headers</button></p>` : contentFields(values, schedule)}
      ${furtherFields(values)}</div>`,
    button: () => (name ? 'Save' : 'Create'),
    ready: () => Object.keys(values).some(one => values[one] !== shown[one]),
    request: () => ['schedules.put', request()],
    run: async () => {
      if (!name) {
        return create(schedule, request());
      }
      await save(await readSchedule(queue_name, name), request);
      return `The schedule ${name} was saved`;
    },
  });
  preview.update(request());
}
