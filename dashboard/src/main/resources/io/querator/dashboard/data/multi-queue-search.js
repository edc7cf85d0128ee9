// @ts-check
// A search through several lists and queues, which shows its progress, can be stopped, and pauses by itself at a limit.
import { html, nothing } from '../lit-html.js';
import { told } from '../dialogs/dialog.js';
import { count, number, visible } from '../shared/format.js';

/** @typedef {import('./item-search.js').Scan} Scan */

const QUEUES_AT_ONCE = 4;
/** After examining this many items, the search waits until the user resumes it. */
const EXAMINED_MAX = 1_000_000;

/** In the order of an item's life, so that one that moves on during the search is still found. @type {import('../types.js').Search['state'][]} */
export const OPEN_STATES = ['delayed', 'retrying', 'waiting', 'leased'];

/** @param {import('../types.js').QueueOverview} line */
export const itemsOf = line => line.queued + line.leased + line.scheduled + line.kept;

export class Sweep {
  /** The queues that could not be searched to their end, and why. @type {Map<Scan[], string>} */
  #refused = new Map();
  /** @type {AbortController | undefined} */
  #running;
  #open;
  #options;

  /**
   * @param {Scan[][]} queues the scans of each queue
   * @param {object} options
   * @param {number} options.total about how many items the queues have
   * @param {AbortSignal} options.signal ends the search when the user leaves the page
   * @param {() => void} options.draw
   * @param {number} [options.foundMax] the search ends with this many matches
   * @param {(scan: Scan) => void} [options.afterCall] may drop matches, or end the scan
   */
  constructor(queues, options) {
    this.scans = queues.flat();
    this.#open = [...queues];
    this.#options = options;
  }

  get isComplete() {
    return this.scans.every(scan => scan.ended);
  }

  /** Whether the search waits for the user to continue it. */
  get isPaused() {
    return !this.#running && this.#open.length > 0;
  }

  get #examined() {
    return this.scans.reduce((sum, scan) => sum + scan.searched, 0);
  }

  get #isFull() {
    return this.scans.reduce((sum, scan) => sum + scan.found.length, 0) >= (this.#options.foundMax ?? Infinity);
  }

  /** The queues take turns, so that a large queue does not delay the matches in a small one. */
  async run() {
    this.#running = new AbortController();
    const signal = AbortSignal.any([this.#options.signal, this.#running.signal]);
    const limit = this.#examined + EXAMINED_MAX;
    const continues = () => !signal.aborted && !this.#isFull && this.#examined < limit;
    this.#options.draw();
    while (this.#open.length > 0 && continues()) {
      const some = this.#open.splice(0, QUEUES_AT_ONCE);
      await Promise.all(some.map(scans => this.#advance(scans, signal, continues)));
      this.#open.push(...some.filter(scans => !this.#refused.has(scans) && scans.some(scan => !scan.ended)));
      this.#options.draw();
    }
    this.#running = undefined;
    this.#options.draw();
  }

  /** @param {Scan[]} scans @param {AbortSignal} signal @param {() => boolean} continues */
  async #advance(scans, signal, continues) {
    try {
      for (const scan of scans) {
        if (!scan.ended && continues()) {
          await scan.more(signal);
          this.#options.afterCall?.(scan);
        }
      }
    } catch (problem) {
      if (!signal.aborted) {
        this.#refused.set(scans, told(problem));
      }
    }
  }

  /** @param {string} result what was found, such as `3 items found` */
  view(result) {
    const examined = this.#examined;
    const total = Math.max(examined, this.#options.total);
    const toggle = () => (this.#running ? this.#running.abort() : this.run());
    const progress = html`<progress aria-label="Items searched" max=${total || 1} value=${examined}></progress>
      <span>${this.#running ? 'Searched' : 'Paused after'} ${number(examined)} of about ${count(total, 'item')}.</span>
      ${this.#isFull ? html`<span>Narrow the search to see the other matches.</span>` : html`<button class="button" @click=${toggle}>${this.#running ? 'Stop searching' : 'Continue searching'}</button>`}`;
    return html`<div class="sweep"><span role="status">${result}${this.isComplete ? '' : ' so far'}.</span>
        ${this.#running || this.#open.length > 0 ? progress : examined > 0 ? html`<span>Searched ${count(examined, 'item')}.</span>` : nothing}</div>
      ${[...this.#refused].map(([[scan], why]) => html`<p class="refused" role="alert"><bdi>${visible(scan.search.queue_name)}</bdi> was not searched: ${why}</p>`)}`;
  }
}
