// @ts-check
// The calls of the node that served this page. The pages do nothing that the API cannot do.

const KEY = 'querator.key';
/** Longer than any call of these pages may take. */
const PATIENCE_MILLIS = 75_000;
/** Clocks that differ by at most this much agree. */
const TOLERANCE_MILLIS = 2000;

/** What a call is refused with. */
export class Refusal extends Error {
  /**
   * @param {number} code the HTTP status
   * @param {string} message
   * @param {Record<string, string>} details
   */
  constructor(code, message, details) {
    super(message);
    this.code = code;
    this.details = details;
  }
}

/** The warnings in the responses since the last action began. @type {Set<string>} */
export const warnings = new Set();

/** The key that this tab shows; it goes with the tab. */
export const key = {
  get: () => sessionStorage.getItem(KEY) ?? '',
  /** @param {string} text */
  set: text => {
    if (text) {
      sessionStorage.setItem(KEY, text);
    } else {
      sessionStorage.removeItem(KEY);
    }
    document.dispatchEvent(new Event('key'));
  },
};

/** @param {string} path below the address of this page, which may have a prefix */
export const address = path => new URL(path, document.baseURI).href.split('#')[0];

/** The node's clock minus the browser's, or 0 if they agree. */
let clockOffset = 0;

/** The current time for requests, which is right even if the browser's clock is wrong. */
export const nodeTime = () => new Date(Date.now() + clockOffset);

/** The header `Date` is rounded down to a second, so the end of that second is used. @param {Response} answer @param {number} sentAt */
function compareClocks(answer, sentAt) {
  const date = Date.parse(answer.headers.get('Date') ?? '') + 1000;
  clockOffset = date < sentAt - TOLERANCE_MILLIS || date > Date.now() + TOLERANCE_MILLIS ? date - Date.now() : 0;
}

/**
 * @param {string} path
 * @param {RequestInit} init
 * @returns {Promise<any>}
 */
async function send(path, init) {
  const headers = new Headers(init.headers);
  if (key.get()) {
    headers.set('Authorization', `Bearer ${key.get()}`);
  }
  const signal = AbortSignal.any([AbortSignal.timeout(PATIENCE_MILLIS), ...(init.signal ? [init.signal] : [])]);
  const sentAt = Date.now();
  let answer;
  let text;
  try {
    answer = await fetch(address(path), { ...init, headers, signal, cache: 'no-store' });
    compareClocks(answer, sentAt);
    text = await answer.text();
  } catch (problem) {
    throw init.signal?.aborted ? problem : new Refusal(0, 'The node does not answer.', {});
  }
  let body;
  try {
    body = JSON.parse(text);
  } catch {
    throw new Refusal(answer.status, `The answer is not JSON: ${text.slice(0, 200)}`, {});
  }
  if (!answer.ok && (body.message || init.method === 'POST')) {
    throw new Refusal(answer.status, body.message ?? `The response has the status ${answer.status}.`, body.details ?? {});
  }
  body.warnings?.forEach((/** @type {string} */ warning) => warnings.add(warning));
  return body;
}

/**
 * One call of the API, such as `queues.overview`.
 *
 * @param {string} name
 * @param {object} request
 * @param {AbortSignal} [signal]
 */
export function call(name, request, signal) {
  // Previous release: its nodes hide fields and force every deletion of a queue without `fields=all`.
  const headers = { 'Content-Type': 'application/json', Accept: 'application/json;fields=all' };
  return send(`v1/${name}`, { method: 'POST', headers, body: JSON.stringify(request), signal });
}

/** A key with which the node executes a repeated request only once. `crypto.randomUUID` would need HTTPS. */
export const idempotencyKey = () => crypto.getRandomValues(new Uint32Array(4)).join('-');

/** @param {unknown} problem @param {string} reason */
export const isRefusal = (problem, reason) => problem instanceof Refusal && problem.details.reason === reason;

/**
 * A page that is got without a body, such as `cluster`. One that says that something is wrong is an answer, too.
 *
 * @param {string} path
 * @param {AbortSignal} [signal]
 */
export function read(path, signal) {
  return send(path, { signal });
}

/** One word for a shell, which runs nothing in it. @param {string} text */
const quoted = text => `'${text.replaceAll("'", "'\\''")}'`;

/**
 * The same call for a shell.
 *
 * @param {string} name
 * @param {object} request
 */
export function curl(name, request) {
  const json = quoted(JSON.stringify(request, null, 1).replace(/\n\s*/g, ' '));
  const url = address(`v1/${name}`);
  const secret = key.get() ? ' -H "Authorization: Bearer $QUERATOR_API_KEY"' : '';
  return `curl ${/^[\w:/.[\]-]+$/.test(url) ? url : quoted(url)}${secret} -H 'Content-Type: application/json' -d ${json}`;
}
