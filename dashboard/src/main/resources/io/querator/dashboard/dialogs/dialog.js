// @ts-check
// Asks before anything is changed, shows the same as a command, and tells how it went.
import { html, nothing, render } from '../lit-html.js';
import { Refusal, curl, warnings } from '../data/api.js';
import { visible } from '../shared/format.js';
import { copyButton } from '../shared/widgets.js';

/** @typedef {import('../shared/widgets.js').Content} Content */

/**
 * @typedef {object} Question
 * @property {string} title
 * @property {() => Content} body
 * @property {() => string} button what it does, such as `Delete 3 items`
 * @property {boolean} [plain] nothing is asked, so there is nothing to cancel
 * @property {string} [dismiss] the label of the button that closes the dialog, where "Cancel" would be ambiguous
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
let refused = '';

/** @param {Question} asked */
export function ask(asked) {
  question = asked;
  typed = '';
  refused = '';
  busy = false;
  if (!box) {
    box = document.createElement('dialog');
    box.setAttribute('aria-labelledby', 'asked');
    box.addEventListener('close', closed);
    document.body.append(box);
  }
  redraw();
  if (!box.open) {
    box.showModal();
  }
  box.querySelector('input')?.select();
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
    ${refused ? html`<p class="refused" role="alert">${refused}</p>` : nothing}
    <footer>
      ${asked.plain ? nothing : html`<button type="button" class="button" @click=${() => box?.close()}>${asked.dismiss ?? 'Cancel'}</button>`}
      <button class=${asked.harm ? 'button harm' : 'button first'} ?disabled=${!ready}>${busy ? 'One moment…' : asked.button()}</button>
    </footer>
  </form>`;
}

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
  refused = '';
  redraw();
  below.begin();
  warnings.clear();
  try {
    const next = await asked.run();
    if (typeof next === 'string') {
      if (isAsking(asked)) {
        forget();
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
      refused = told(problem);
      redraw();
    } else {
      below.tell(told(problem));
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
  const unknown = problem.details.outcome === 'unknown';
  return visible(problem.message) + (unknown ? ' The action may still have succeeded. Check before you repeat it.' : '');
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
  html`<label for=${id}>${label}</label><div>${input}${hint ? html`<small>${hint}</small>` : nothing}</div>`;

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
