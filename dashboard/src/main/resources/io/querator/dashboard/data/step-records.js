// @ts-check
// Tells a job's steps from the other checkpoints that the SDKs store.

/** @typedef {import('../types.js').Checkpoint} Checkpoint */
/** @typedef {Checkpoint & {type: string, storedName?: string, failure?: import('../shared/step-errors.js').Failure}} JobRecord `type` is step, signal, loop, pause, woken, failed or attempts */

const ROUND = 'querator:round:';
const TYPED = /^querator:(loop|woken|attempts|failed(?=:\d+:)|taken|parts):(.*)/s;
/** A job continues this soon after the end of its pause. */
const PAUSE_SLACK_MILLIS = 5000;

/** Returns undefined if the text is not JSON. @param {string} [text] @returns {any} */
export function parsed(text = '') {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** @param {string} value */
const isTime = value => /^"\d{4}-[\d-]{5}T[\d:.]+Z"$/.test(value) && Date.parse(parsed(value)) > 0;

/** Removes what the SDKs have added to the name. @param {Checkpoint} checkpoint @returns {JobRecord} */
function typed(checkpoint) {
  const { name, signal, loop = '', round } = checkpoint;
  if (signal) {
    return { ...checkpoint, type: 'signal' };
  }
  const prefix = `${ROUND}${loop.replace(TYPED, '$2')}/${round}/`;
  const inner = name.startsWith(prefix) ? name.slice(prefix.length) : name;
  const [, type = round && !loop ? 'loop' : 'step', rest = inner] = TYPED.exec(inner) ?? [];
  return { ...checkpoint, type, storedName: name, name: type === 'failed' ? rest.replace(/^\d+:/, '') : rest };
}

/** Whether the record only serves replays or `explain`, or is an error that was withdrawn. @param {JobRecord} record */
const isInternal = ({ type, name, value = '' }) =>
  type === 'step'
    ? name === 'querator:unreadable' ||
      name === 'querator:stray' ||
      name === 'querator:unreached' ||
      name === 'querator:accepted' ||
      name === 'querator:places' ||
      name.startsWith('querator:fields:') ||
      (name.startsWith('deadline:') && isTime(value)) ||
      (name.startsWith('first:') && (value === 'null' || (value.startsWith('"') && name.includes(parsed(value)))))
    : type === 'taken' || type === 'parts' || (type === 'failed' && value === 'null');

/** Adds the `failure` of each error. The record behind a rejection is merged into its step. @param {JobRecord[]} all @returns {JobRecord[]} */
function withFailures(all) {
  const key = (/** @type {JobRecord} */ one) => `${one.loop}/${one.name}`;
  const errors = new Map(all.filter(one => one.type === 'attempts').map(one => [key(one), parsed(one.value)]));
  const merged = new Set(all.filter(one => one.type === 'step' && one.rejected && errors.get(key(one))?.rejection === (one.value ?? '')).map(key));
  return all
    .filter(one => one.type !== 'attempts' || !merged.has(key(one)))
    .map(one => (one.type === 'attempts' || (one.type === 'step' && merged.has(key(one))) ? { ...one, failure: errors.get(key(one))?.failure } : one));
}

/** A pause is stored like a step whose value is a time, so only its outcome or the job's wait identifies it. @param {import('./job.js').Job} job */
export function recordsOf({ checkpoints, item }) {
  const all = withFailures(checkpoints.map(typed).filter(one => !isInternal(one)));
  const woken = new Set(all.filter(one => one.type === 'woken').map(one => `${one.loop}/${one.name}`));
  /** @param {JobRecord} record */
  const isPause = ({ type, loop, name, value = '' }) =>
    type === 'step' && isTime(value) && (woken.has(`${loop}/${name}`) || Math.abs(Date.parse(parsed(value)) - Date.parse(item.continues_at ?? '')) < PAUSE_SLACK_MILLIS);
  return all.map(one => (isPause(one) ? { ...one, type: 'pause' } : one));
}

/**
 * Whether the job would only wait again if it were delivered early. The SDKs wait until a pause has reached its stored deadline, or
 * until a signal or its timeout is stored. A wait for a signal may have no record, so every such wait is taken for that of an SDK.
 *
 * @param {import('./job.js').Job} job
 */
export const wouldWaitAgain = job => job.state === 'waiting_for_signal' || (job.state === 'sleeping' && recordsOf(job).some(one => one.type === 'pause'));
