// @ts-check
// The parts of a job as a tree. The node sorts failed and open parts first, and groups them by state and cause.
import { html, nothing, svg } from '../../lit-html.js';
import { call } from '../../data/api.js';
import { told } from '../../dialogs/dialog.js';
import { count, firstLine, moment, number, visible } from '../../shared/format.js';
import { mayRead } from '../../data/job.js';
import { causeText, queueName, time } from '../../shared/widgets.js';
import { link } from '../../frame/router.js';
import { stateName, stateStyle, stateTag } from '../../shared/states.js';
import { deathText } from '../../shared/timeline.js';

/** @typedef {import('../../types.js').QueuePart} Part */
/** @typedef {import('../../types.js').QueuePartGroup} Group */
/** @typedef {import('../../types.js').QueuePartsRequest} Request */
/** @typedef {import('../../types.js').QueuePartsResponse} Parts */
/** @typedef {import('../../shared/widgets.js').Content} Content */
/** @typedef {{queue_name: string, id: string, depth: number}} Level the job whose parts are listed, and the indentation of their rows */
/** @typedef {{request: Request, answer?: Parts, problem?: string}} Branch an expanded row */

/** More parts than this are shown in groups. */
const UNGROUPED_MAX = 20;
const PAGE = 50;
/** The node selects by state and cause only, so a page of one group may need this many parts. */
const READ_MAX = 1000;
/** The smallest width of a state in the bar, so that one dead part among 10,000 is visible. */
const SHARE_MIN = 0.006;

/** The states in which a part can have ended without a record in its parent. */
const UNRECORDED = ['cancelled', 'gone'];

/** @type {Record<string, string>} */
const OBSTACLES = {
  part_missing: 'No longer exists.',
  part_behind_ancestor: 'Waits in a group that an ancestor blocks.',
  part_blocked: 'The parts below make no progress.',
  part_paused: 'The queue or tenant is paused.',
  part_no_worker: 'The queue has no worker.',
};

/** @type {Record<string, string>} */
const DEADLINES = { retrying: 'next attempt', delayed: 'due', leased: 'lease ends', cancelling: 'lease ends', sleeping: 'continues' };

/** @param {Group[]} groups */
const sum = groups => groups.reduce((parts, group) => parts + (group.count ?? 0), 0);

/** @param {string} [code] */
const obstacle = (code = '') => (OBSTACLES[code] ? html`<b class="warn">${OBSTACLES[code]}</b> ` : nothing);

/** The link names the parent, which knows the outcome even if the part's queue keeps nothing. @param {Level} level @param {Part} part */
function partLink(level, { part = 0, origin, queue_name, dead_queue, state, ended_at }) {
  const queue = dead_queue || queue_name;
  const to = origin && mayRead(queue) ? ['item', queue, origin] : ['item', level.queue_name];
  return html`<a href=${link(to, { part, of: level.id, in: level.queue_name, state: !ended_at && UNRECORDED.includes(state) ? state : '' })}>Part ${part}</a>`;
}

/** @param {Part} part @param {boolean} hides */
const partDetails = (part, hides) => html`${obstacle(part.obstacle)}
  ${part.progress && !hides ? html`<b><bdi>${visible(part.progress)}</bdi></b>` : nothing}
  ${part.client_id ? html`<span class="soft">on <bdi>${visible(part.client_id)}</bdi></span>` : nothing}
  ${part.error ? html`<bdi class="cause brief">${firstLine(part.error)}</bdi>` : part.state === 'failed' ? deathText(part.reason) : nothing}`;

/** @param {Part} part */
function partTime({ state, ended_at, until, since }) {
  const [label, at] = ended_at ? ['ended', ended_at] : until && DEADLINES[state] ? [DEADLINES[state], until] : [state === 'dead' ? 'died' : UNRECORDED.includes(state) ? 'ended' : 'began waiting', since];
  return at ? html`${label} ${time(moment(at))}` : nothing;
}

/** @param {Level} level @param {Content} content */
const indented = ({ depth }, content) => html`<div class="branch">${Array.from({ length: depth }, () => html`<i></i>`)}<div>${content}</div></div>`;

/** @param {Level} level @param {Content} content */
const noteRow = (level, content) => html`<tr><td class="row soft" colspan="6">${indented(level, content)}</td></tr>`;

/** @param {Level} level @param {Part | Group} about @param {{name: Content, details: Content, attempts?: number, when: Content}} cells */
const row = (level, { state, queue_name }, { name, details, attempts, when }) => html`<tr class=${level.depth > 0 ? 'nested' : ''}>
  <td class="half">${indented(level, name)}</td>
  <td class="half">${stateTag(state)}</td>
  <td class="half">${queue_name ? queueName(queue_name) : nothing}</td>
  <td class="row details">${details}</td>
  <td class="n late">${attempts}</td>
  <td class="n half soft">${when}</td>
</tr>`;

/** A bar of all parts by state, with its key. Completed parts come first, as in a progress bar. @param {Group[]} groups */
function shares(groups) {
  const states = [...Map.groupBy(groups.toReversed(), group => group.state)].map(([state, some]) => ({ state, parts: sum(some), width: Math.max(SHARE_MIN, sum(some) / sum(groups)) }));
  const before = (/** @type {number} */ index) => states.slice(0, index).reduce((all, one) => all + one.width, 0);
  const percent = (/** @type {number} */ width) => `${(100 * width) / before(states.length)}%`;
  return html`<svg class="shares" aria-hidden="true">${states.map(({ state, width }, i) => svg`<rect class=${stateStyle(state)} x=${percent(before(i))} width=${percent(width)} height="100%"></rect>`)}</svg>
    <p class="also">${states.map(({ state, parts }) => html`<span class="tag ${stateStyle(state)}">${number(parts)} ${stateName(state)}</span> `)}</p>`;
}

export class PartTree {
  /** @type {Map<string, Branch>} */
  #expanded = new Map();
  /** The expanded rows that are on the page. Only these are refreshed. @type {Set<Branch>} */
  #drawn = new Set();
  #hides = false;
  #draw;

  /** @param {() => void} draw */
  constructor(draw) {
    this.#draw = draw;
  }

  /** Reads one branch at a time, because each read can search all open parts. @param {AbortSignal} signal */
  async refresh(signal) {
    for (const branch of [...this.#drawn]) {
      await this.#read(branch, signal);
    }
  }

  /** @param {import('../../data/job.js').Job} job @param {boolean} hides */
  view({ item, source, parts }, hides) {
    this.#drawn.clear();
    this.#hides = hides;
    if (!item.parts?.total) {
      return nothing;
    }
    return html`<section class="part" aria-labelledby="parts">
      <header><h2 id="parts">${count(item.parts.total, 'part')}</h2><span class="soft">${item.gather ? html`for <bdi>${visible(item.gather)}</bdi>, ` : nothing}${item.require_success ? 'each must succeed' : 'a failed part counts as ended'}</span></header>
      ${parts
        ? html`${shares(parts.groups ?? [])}<table class="fold parts">
            <thead><tr><th class="w10">Part</th><th class="w8">State</th><th class="w8">Queue</th><th>Progress or error</th><th class="n w4 late">Attempts</th><th class="n w10">Time</th></tr></thead>
            <tbody>${this.#level({ queue_name: source, id: item.origin || item.id, depth: 0 }, parts)}</tbody></table>`
        : html`<p class="soft">The parts are no longer kept, or cannot be read now.</p>`}
    </section>`;
  }

  /** @param {Branch} branch @param {AbortSignal} [signal] */
  async #read(branch, signal) {
    try {
      branch.answer = await call('queue.parts', branch.request, signal);
      branch.problem = '';
    } catch (problem) {
      signal?.throwIfAborted();
      branch.problem = told(problem);
    }
  }

  /** @param {string} key @param {Request} request */
  async #expand(key, request) {
    const branch = { request, answer: this.#expanded.get(key)?.answer };
    this.#expanded.set(key, branch);
    this.#draw();
    await this.#read(branch);
    this.#draw();
  }

  /** @param {string} key @param {Request} request @param {number} parts */
  #toggle(key, request, parts) {
    const toggle = () => (this.#expanded.delete(key) ? this.#draw() : this.#expand(key, request));
    return html`<button class="plain toggle" aria-expanded=${this.#expanded.has(key)} @click=${toggle}>${count(parts, 'part')}</button>`;
  }

  /** @param {string} key @param {Level} level @param {(answer: Parts, request: Request) => Content} rows */
  #children(key, level, rows) {
    const branch = this.#expanded.get(key);
    if (!branch) {
      return nothing;
    }
    this.#drawn.add(branch);
    return branch.answer && !branch.problem ? rows(branch.answer, branch.request) : noteRow(level, branch.problem || 'Loading…');
  }

  /** @param {Level} level @param {Parts} summary @returns {Content} */
  #level(level, { items = [], groups = [], skipped, skipped_queues = [] }) {
    return html`${sum(groups) <= UNGROUPED_MAX ? items.map(part => this.#part(level, part)) : groups.map(group => this.#group(level, group))}
      ${skipped ? noteRow(level, `${count(skipped, 'open part')} not shown, because your key may not read ${visible(skipped_queues.join(', '))}.`) : nothing}`;
  }

  /** @param {Level} level @param {Part} part */
  #part(level, part) {
    const { queue_name = '', origin: id = '', parts } = part;
    const below = { queue_name, id, depth: level.depth + 1 };
    const toggle = parts && id && mayRead(queue_name) ? this.#toggle(id, { queue_name, id, summary: true, limit: UNGROUPED_MAX }, parts) : nothing;
    return html`${row(level, part, { name: html`${partLink(level, part)} ${toggle}`, details: partDetails(part, this.#hides), attempts: part.attempts, when: partTime(part) })}
      ${this.#children(id, below, answer => this.#level(below, answer))}`;
  }

  /** @param {Level} level @param {Group} group */
  #group(level, group) {
    const { state, cause = '', mixed, count: parts = 0, examples = [], last_ended_at } = group;
    if (parts <= examples.length) {
      return examples.map(part => this.#part(level, part));
    }
    const key = JSON.stringify([level.id, state, cause, group.queue_name, group.obstacle]);
    const below = { ...level, depth: level.depth + 1 };
    const first = { queue_name: level.queue_name, id: level.id, state, cause: mixed ? undefined : cause, pivot: examples[0].part ?? 0, limit: READ_MAX };
    return html`${row(level, group, {
        name: this.#toggle(key, first, parts),
        details: html`${obstacle(group.obstacle)}${mixed ? 'Various other causes' : cause ? causeText(cause) : nothing}`,
        when: last_ended_at ? html`last ended ${time(moment(last_ended_at))}` : nothing,
      })}
      ${this.#children(key, below, ({ items = [] }, { pivot = 0 }) => {
        const own = items.filter(part => mixed || (part.queue_name === group.queue_name && part.obstacle === group.obstacle));
        const next = own[PAGE]?.part ?? (items.length === READ_MAX ? (items[READ_MAX - 1].part ?? 0) + 1 : 0);
        /** @param {string} label @param {number} from */
        const turn = (label, from) => html`<button class="plain" @click=${() => this.#expand(key, { ...first, pivot: from })}>${label}</button>`;
        return html`${own.slice(0, PAGE).map(part => this.#part(below, part))}
          ${next || pivot > first.pivot ? noteRow(below, html`${next ? turn('Next parts', next) : nothing} ${pivot > first.pivot ? turn('First parts', first.pivot) : nothing}`) : nothing}`;
      })}`;
  }
}
