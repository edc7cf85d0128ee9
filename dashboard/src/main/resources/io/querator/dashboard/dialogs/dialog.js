// @ts-check
// Asks before anything is changed, shows the same as a command, and tells how it went.
import { html, nothing, render } from '../lit-html.js';
import { Refusal, call, curl, warnings } from '../data/api.js';
import { apiDuration, capital, visible } from '../shared/format.js';
import { copyButton } from '../shared/widgets.js';

/** @typedef {import('../shared/widgets.js').Content} Content */

/**
 * @typedef {object} Question
 * @property {string} title
 * @property {() => Content} body
 * @property {() => string} button what it does, such as `Delete 3 items`
 * @property {boolean} [plain] nothing is asked, so there is nothing to cancel
 * @property {string} [dismiss] the label of the button that closes the dialog, where "Cancel" would be ambiguous
 * @property {Question} [back] the question to which that button returns
 * @property {string} [ifUnknown] what to do if the response was lost, for an action that is safe to repeat
 * @property {boolean} [harm] whether something is gone afterwards
 * @property {() => string} [sure] what must be typed first; empty: nothing
 * @property {() => boolean} [ready] whether all is there
 * @property {() => [string, object]} [request] the call that is made, to be shown as a command
 * @property {() => Promise<string | Question>} run answers what was done, or what is to be asked next
 */

/** What the page below does meanwhile. @type {{begin: () => void, tell: (text: string) => void, done: () => void}} */
export const below = { begin: () => {}, tell: () => {}, done: () => {} };

/** @type {HTMLDialogElement | null} */
let box = null;
/** @type {Question | null} */
let question = null;
let typed = '';
let busy = false;
/** Why the last attempt has failed. `field` is the id of the field that caused it, or empty. */
let refused = { field: '', text: '' };

/** @param {Question} asked */
export function ask(asked) {
  question = asked;
  typed = '';
  refused = { field: '', text: '' };
  busy = false;
  if (!box) {
    box = document.createElement('dialog');
    box.setAttribute('aria-labelledby', 'asked');
    box.addEventListener('close', closed);
    document.body.append(box);
  }
  redraw();
  if (box.open) {
    // The key that has answered one question must not answer the next one too.
    /** @type {HTMLElement | null} */ (box.querySelector('footer button'))?.focus();
  } else {
    box.showModal();
  }
  const first = /** @type {HTMLInputElement | null} */ (box.querySelector('input:not([type="checkbox"])'));
  first?.focus();
  first?.select();
}

/** An outcome that stays on the screen until it is closed. @param {string} title @param {Content} body @returns {Question} */
export const report = (title, body) => ({ title, body: () => body, button: () => 'Close', plain: true, run: async () => '' });

/** Leaves no key in the page. The event comes late: the next question may be open by then. */
function closed() {
  if (box && !box.open) {
    question = null;
    render(nothing, box);
  }
}

/** Where somebody goes on elsewhere. */
export const forget = () => box?.close();

/** @param {Question | null} [asked] absent: anything */
export const isAsking = (asked = question) => Boolean(box?.open) && asked === question;

export function redraw() {
  if (box && question) {
    render(view(question), box);
    for (const input of box.querySelectorAll('.fields [id]:is(input, select, textarea)')) {
      input.ariaInvalid = input.id === refused.field ? 'true' : null;
    }
  }
}

/** @param {Question} asked */
function view(asked) {
  const sure = asked.sure?.() ?? '';
  const ready = !busy && typed === sure && (asked.ready?.() ?? true);
  const command = asked.request ? curl(...asked.request()) : '';
  return html`<form @submit=${submit}>
    <header><h2 id="asked">${visible(asked.title)}</h2></header>
    <div class="fields">${asked.body()}
      ${sure
        ? html`<label class="all" for="sure">To confirm, type <b><bdi>${sure}</bdi></b></label>
          <input class="all" id="sure" type="text" autocomplete="off" spellcheck="false" .value=${typed} @input=${type}>`
        : nothing}
    </div>
    ${command
      ? html`<details class="command"><summary>The same with curl</summary><pre>${command}</pre>${copyButton(command)}</details>`
      : nothing}
    ${refusalOf('')}
    <footer>
      ${asked.plain ? nothing : html`<button type="button" class="button" @click=${() => (asked.back ? ask(asked.back) : box?.close())}>${asked.dismiss ?? 'Cancel'}</button>`}
      <button class=${asked.harm ? 'button harm' : 'button first'} ?disabled=${!ready}>${busy ? 'One moment…' : asked.button()}</button>
    </footer>
  </form>`;
}

/** @param {string} id of a field, or empty for the whole form */
const refusalOf = id => (refused.text && refused.field === id ? html`<p class="refused" role="alert">${refused.text}</p>` : nothing);

/** @param {InputEvent & {target: HTMLInputElement}} event */
function type(event) {
  typed = event.target.value;
  redraw();
}

/** @param {SubmitEvent} event */
async function submit(event) {
  event.preventDefault();
  const asked = question;
  if (!asked || busy) {
    return;
  }
  busy = true;
  refused = { field: '', text: '' };
  redraw();
  below.begin();
  warnings.clear();
  try {
    const next = await asked.run();
    if (typeof next === 'string') {
      if (isAsking(asked)) {
        forget();
        // After the refresh, the button that opened the dialog may belong to another row.
        document.getElementById('main')?.focus({ preventScroll: true });
      }
    } else {
      ask(next);
    }
    const outcome = [typeof next === 'string' ? next : '', [...warnings].join(' ')].filter(Boolean);
    if (outcome.length > 0) {
      below.tell(outcome.join('. '));
    }
  } catch (problem) {
    if (isAsking(asked)) {
      busy = false;
      refused = atField(problem) ?? { field: '', text: failureOf(asked, problem) };
      redraw();
      box?.querySelector('.refused')?.scrollIntoView({ block: 'center' });
      /** @type {HTMLElement | null | undefined} */ (box?.querySelector('[aria-invalid]'))?.focus();
    } else {
      below.tell(failureOf(asked, problem));
    }
  }
  below.done();
}

/** What went wrong, as the node says it. @param {unknown} problem */
export function told(problem) {
  if (!(problem instanceof Refusal)) {
    console.error(problem);
    return 'The dashboard hit an internal error. The browser console has the details.';
  }
  return visible(problem.message);
}

/** Without a response from the node itself, nobody knows whether it has executed the call. @param {Question} asked @param {unknown} problem */
function failureOf(asked, problem) {
  const isUnknown = problem instanceof Refusal && (problem.code === 0 || problem.code >= 500 || problem.details.outcome === 'unknown');
  return isUnknown ? `${told(problem).replace(/\.?$/, '.')} The action may still have succeeded. ${asked.ifUnknown ?? 'Check before you repeat it.'}` : told(problem);
}

/** The node's messages name some fields differently than its requests do. @type {Record<string, string>} */
const FIELD_NAMES = { partitions: 'requested_partitions', permission: 'permissions', since: 'hours', role: 'name', namespace: 'name', queue: 'queue_name' };

/** Finds the field that a refusal is about, and says what is wrong without the API's terms. @param {unknown} problem */
function atField(problem) {
  if (!(problem instanceof Refusal)) {
    return undefined;
  }
  const [, named = '', detail = problem.message] = /^(?:invalid )?([\w ]+?)(?: field)?(?: is invalid| is already taken| already exists| does not exist)?; (.*)$/s.exec(problem.message) ?? [];
  const name = problem.details.field ?? named.replaceAll(' ', '_');
  const field = [name, FIELD_NAMES[name]].find(id => id && box?.querySelector(`label[for="${CSS.escape(id)}"]`));
  const why = problem.message.startsWith('proto:') ? (problem.details.advice ?? detail).replace(/^this is (a [\w ]*number).*/, 'enter $1') : detail.replace(/^time: .*/s, 'enter a duration with a unit, such as 30 s, 5 min, 2 h or 7 d');
  return field && why ? { field, text: `${capital(visible(why))}.` } : undefined;
}

/**
 * Asks a second time if the node refuses an action that would lock out or stop the cluster, and then forces it.
 *
 * @param {string} name of the call
 * @param {object} request
 * @param {string} verb such as `Delete`
 * @param {() => string | Promise<string | Question>} done continues after the call, and returns the outcome
 * @returns {Promise<string | Question>}
 */
export async function callOrForce(name, request, verb, done) {
  try {
    await call(name, request);
  } catch (problem) {
    if (!(problem instanceof Refusal && problem.details.field === 'force')) {
      throw problem;
    }
    const forced = { ...request, force: true };
    return {
      title: `${verb} anyway?`,
      body: () => html`<p class="all" role="alert"><b class="warn">The node has refused, and nothing was changed.</b> ${visible(problem.details.advice)}</p>`,
      button: () => `${verb} anyway`,
      harm: true,
      sure: () => 'force',
      request: () => [name, forced],
      run: () => call(name, forced).then(done),
    };
  }
  return done();
}

/**
 * One line of a form.
 *
 * @param {string} id
 * @param {string} label
 * @param {Content} input
 * @param {string} [hint]
 */
export const field = (id, label, input, hint = '') =>
  html`<label for=${id}>${label}</label><div>${input}${refusalOf(id)}${hint ? html`<small>${hint}</small>` : nothing}</div>`;

/**
 * A text field that keeps what is typed in `values`.
 *
 * @param {Record<string, string>} values
 * @param {string} name
 * @param {{placeholder?: string, required?: boolean}} [options]
 */
export const text = (values, name, { placeholder = '', required = false } = {}) =>
  html`<input id=${name} type="text" autocomplete="off" spellcheck="false" placeholder=${placeholder} ?required=${required}
    .value=${values[name]} @input=${keep(values, name)}>`;

/**
 * The fields that are not empty, in the API's form. Numbers and durations can be typed as the pages print them, such as `1,000` and
 * `1 min`. Anything else stays text, for the node to refuse.
 *
 * @param {Record<string, string>} values
 * @param {{numbers?: string[], durations?: string[], names?: string[]}} [types] `names` lose the spaces around them
 */
export function given(values, { numbers = [], durations = [], names = [] } = {}) {
  /** @param {string} name @param {string} value */
  function converted(name, value) {
    if (numbers.includes(name)) {
      const digits = value.trim().replace(/,(?=\d{3}\b)/g, '');
      return digits && Number.isFinite(Number(digits)) ? Number(digits) : digits;
    }
    return durations.includes(name) ? apiDuration(value) : names.includes(name) ? value.trim() : value;
  }
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, converted(name, value)]).filter(([, value]) => value !== ''));
}

/** @param {Record<string, string>} values @param {string} name */
export const keep = (values, name) => (/** @type {Event} */ event) => {
  values[name] = /** @type {HTMLInputElement} */ (event.target).value;
  redraw();
};

/**
 * @param {Record<string, boolean>} values
 * @param {string} name
 * @param {string} label
 */
export const tick = (values, name, label) =>
  html`<label class="all"><input type="checkbox" .checked=${values[name]} @change=${(/** @type {Event} */ event) => {
    values[name] = /** @type {HTMLInputElement} */ (event.target).checked;
    redraw();
  }}> ${label}</label>`;
