// @ts-check
// Everything by keyboard alone.
import { html } from '../lit-html.js';
import { ask, isAsking } from '../dialogs/dialog.js';
import { go } from './router.js';

const KEYS = [
  ['/', 'find'],
  ['g o, g q, g d, g c, g a', 'overview, queues, dead, cluster, access'],
  ['j, k', 'next and previous row'],
  ['Enter, x', 'open it, select it'],
  ['r', 'refresh'],
  ['t', 'light, dark, system setting'],
  ['u', 'times in UTC or in the local time zone'],
  ['Esc', 'close'],
];

const AFTER_G_MILLIS = 1500;

export const help = () =>
  ask({
    title: 'Keyboard',
    body: () => html`<dl class="all facts">${KEYS.map(([keys, does]) => html`<dt>${keys.split(', ').map(one => html`<kbd>${one}</kbd> `)}</dt><dd>${does}</dd>`)}</dl>`,
    button: () => 'Close',
    plain: true,
    run: async () => '',
  });

/** The link or button that stands for a row. @param {Element} row */
const handle = row => /** @type {HTMLElement | null} */ (row.querySelector('a, button'));

/** @param {number} by */
function step(by) {
  const all = [...document.querySelectorAll('main tbody tr')].map(handle).filter(found => found !== null);
  const at = all.indexOf(/** @type {HTMLElement} */ (document.activeElement));
  all[Math.min(all.length - 1, Math.max(0, at + by))]?.focus();
}

/**
 * @param {Record<string, string>} pages addresses by the letter after `g`
 * @param {Record<string, () => void>} does what else a key does
 */
export function listen(pages, does) {
  let went = 0;
  /** @type {Record<string, () => void>} */
  const pressed = {
    '/': () => /** @type {HTMLElement | null} */ (document.querySelector('.find input'))?.focus(),
    g: () => (went = Date.now()),
    j: () => step(1),
    k: () => step(-1),
    x: () => /** @type {HTMLElement | null} */ (document.activeElement?.closest('tr')?.querySelector('input[type="checkbox"]'))?.click(),
    '?': help,
    ...does,
  };
  addEventListener('keydown', event => {
    if (event.ctrlKey || event.metaKey || event.altKey || isAsking()) {
      return;
    }
    const target = /** @type {HTMLElement} */ (event.target);
    if (target.matches?.('input:not([type="checkbox"]), textarea, select')) {
      if (event.key === 'Escape') {
        target.blur();
      }
      return;
    }
    const page = Date.now() - went < AFTER_G_MILLIS ? pages[event.key] : undefined;
    went = 0;
    const act = page ? () => go(page) : pressed[event.key];
    if (act) {
      event.preventDefault();
      act();
    }
  });
}
