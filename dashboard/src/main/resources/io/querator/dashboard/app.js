// @ts-check
// The frame of all pages: where one is, what is new, keys of the keyboard.
import { html, nothing, render } from './lit-html.js';
import { Refusal, call, key } from './data/api.js';
import { below, forget, told } from './dialogs/dialog.js';
import { keepingFocus } from './frame/focus.js';
import { clock, visible, zone } from './shared/format.js';
import { help, listen } from './frame/keyboard.js';
import { atLeast, nothingHere, select } from './shared/widgets.js';
import { forget as forgetRights, learn, may, me, permission, rightsHaveChanged } from './data/permissions.js';
import { go, link, parse } from './frame/router.js';
import { search } from './pages/find.js';
import { askForKey } from './dialogs/sign-in.js';
import { themeName, turnTheme } from './frame/theme.js';
import { dead, deadTotal } from './pages/dead-letters.js';
import { overview } from './pages/overview.js';
import { queue } from './pages/queue/queue.js';
import { queues } from './pages/queues.js';

/** @typedef {{draw: () => void, stay: (hash: string) => void, go: (hash: string) => void, visit: () => AbortSignal}} Shell the signal of `visit` is aborted when the current page is left */

/**
 * @template T
 * @typedef {object} Page
 * @property {string} nav
 * @property {string} title
 * @property {string} [needs] the call without which there is nothing to see
 * @property {(signal: AbortSignal) => Promise<T>} load
 * @property {(data: T) => import('./shared/widgets.js').Content} view
 * @property {boolean} [still] it is not read again by itself
 * @property {boolean} [ticks] it is drawn every second, so that its times keep moving
 * @property {() => void} [changed] something was changed here
 */

/**
 * @template T
 * @typedef {Pick<Page<T>, 'load' | 'view' | 'changed'>} PageBody
 */

/** Seconds; 0: by hand. */
const INTERVALS = [1, 2, 5, 15, 60, 0];
const SECONDS_DEFAULT = 5;
/** With the automatic interval, an expensive page waits this many times as long as it took, but at most `SPARING_SECONDS_MAX`. */
const SPARING = 20;
/** A read is also slow when a node is failing, which must show within seconds. */
const SPARING_SECONDS_MAX = 10;
/** To look at so many queues once a second would cost a node about 0.05 % of a core. */
const QUEUES_A_SECOND = 50;
/** After a refresh has taken this long, the page says that it is out of date. */
const OVERDUE_MILLIS = 4_000;
/** The statuses that mean that what the page has shown no longer exists, or may no longer be seen. */
const WITHDRAWN = [400, 401, 403];
const TOLD_MILLIS = 6_000;
/** A long message, such as a warning, stays until it can have been read. */
const MILLIS_PER_CHARACTER = 60;

/** @type {[string, string, string][]} page, name, the call that it needs */
const NAV = [
  ['overview', 'Overview', 'queues.overview'],
  ['queues', 'Queues', 'queues.overview'],
  ['dead', 'Dead', 'dead.overview'],
  ['cluster', 'Cluster', 'system.health'],
  ['access', 'Access', 'access.overview'],
];

/** @param {string} id */
const home = id => (id === 'overview' ? '#/' : link([id]));

/** @type {Page<any>} */
let page;
/** The address of that page; another one's is followed in a moment. */
let shown = '';
/** @type {any} */
let data;
/** @type {unknown} */
let problem;
let readAt = 0;
let took = 0;
let note = '';
let noteEnds = 0;
/** The count in the top bar. Undefined while it is unknown. @type {ReturnType<typeof deadTotal> | undefined} */
let deadItems;
let isOverdue = false;
let visit = new AbortController();
let reading = new AbortController();
let next = 0;
let nextWatch = 0;
/** Empty: as often as costs a node next to nothing. */
let chosen = localStorage.getItem('querator.interval') ?? '';
/** How many queues or partitions the node goes through for this page. */
let queueCount = 0;
/** The same for the count in the top bar. */
let watchedQueues = 0;

const cheap = () => Math.max(SECONDS_DEFAULT, Math.ceil(queueCount / QUEUES_A_SECOND));
const interval = () => (chosen ? Number(chosen) : cheap());

const root = document.createElement('div');
document.body.append(root);

/** @type {Shell} */
const shell = { draw, stay, go, visit: () => visit.signal };

/**
 * A page whose modules are fetched only when it is opened.
 *
 * @template T
 * @param {{nav: string, title: string, needs: string, still?: boolean, ticks?: boolean}} head
 * @param {() => Promise<PageBody<T>>} fetchBody
 * @returns {Page<T>}
 */
function lazily(head, fetchBody) {
  /** @type {PageBody<T> | undefined} */
  let body;
  return {
    ...head,
    load: async signal => {
      body ??= await fetchBody().catch(cause => {
        console.error(cause);
        throw new Refusal(0, 'The scripts of this page could not be loaded. Reload the dashboard.', {});
      });
      return body.load(signal);
    },
    view: seen => body?.view(seen) ?? nothing,
    changed: () => body?.changed?.(),
  };
}

/** @returns {Page<any>} */
function open() {
  const route = parse(location.hash);
  const [name, , list] = route.path;
  switch (name) {
    case 'queues':
      return queues(route);
    case 'queue':
      if (!list) {
        return queue(route, shell);
      }
      return list === 'deliveries'
        ? lazily({ nav: 'queues', title: `Deliveries of ${route.path[1]}`, needs: 'storage/items.search', still: true }, async () => (await import('./pages/deliveries.js')).deliveries(route, shell))
        : lazily({ nav: 'queues', title: `Items of ${route.path[1]}`, needs: 'storage/items.search', still: true }, async () => (await import('./pages/items.js')).items(route, shell));
    case 'item':
      return lazily({ nav: 'queues', title: route.path[2] ?? 'Item', needs: 'queue.explain' }, async () => (await import('./pages/item/item.js')).item(route, shell));
    case 'dead':
      return dead(route);
    case 'cluster':
      return lazily({ nav: 'cluster', title: 'Cluster', needs: 'system.health' }, async () => (await import('./pages/cluster/cluster.js')).cluster());
    case 'access':
      return lazily({ nav: 'access', title: 'Access', needs: 'access.overview', still: true }, async () => (await import('./pages/access.js')).access(route));
    case 'find':
      return /^(payload|reference):/.test(route.query.get('text') ?? '')
        ? lazily({ nav: '', title: 'Search', needs: 'storage/items.search', still: true }, async () => (await import('./pages/payload-search.js')).matches(route, shell))
        : search(route);
    case 'schedule':
      return lazily({ nav: 'queues', title: route.path[2] ?? 'Schedule', needs: 'storage/items.search', ticks: true }, async () => (await import('./pages/schedule.js')).runs(route, shell));
    case 'schedules':
      return lazily({ nav: 'queues', title: 'Schedules', needs: 'schedules.list', ticks: true }, async () => (await import('./pages/schedules.js')).schedules(route, shell));
    default:
      return overview();
  }
}

function show() {
  forget();
  visit.abort();
  visit = new AbortController();
  isOverdue = false;
  shown = location.hash;
  page = open();
  data = undefined;
  problem = undefined;
  document.title = `${page.title} · Querator`;
  draw();
  load();
  scrollTo(0, 0);
}

/** Reads the same page anew under another address, so that the focus stays where it is. @param {string} hash */
function stay(hash) {
  history.replaceState(null, '', hash);
  shown = location.hash;
  load();
}

function stop() {
  reading.abort();
  clearTimeout(next);
}

async function load() {
  stop();
  reading = new AbortController();
  const { signal } = reading;
  const asked = page;
  const begun = performance.now();
  next = window.setTimeout(() => {
    isOverdue = true;
    draw();
  }, OVERDUE_MILLIS);
  try {
    await learn();
    const found = asked.needs && !may(asked.needs) ? null : await asked.load(signal);
    if (signal.aborted) {
      return;
    }
    data = found;
    if (found === null && !key.get()) {
      askForKey();
    }
    problem = undefined;
    readAt = Date.now();
    took = performance.now() - begun;
    deadItems = found?.all ?? deadItems;
    queueCount = found?.queues ?? found?.partitions?.length ?? 0;
  } catch (thrown) {
    if (signal.aborted) {
      return;
    }
    fail(thrown);
  }
  isOverdue = false;
  draw();
  plan();
}

const lacksKey = (cause = problem) => cause instanceof Refusal && (cause.code === 401 || (cause.code === 403 && !key.get()));

/** @param {unknown} thrown */
function fail(thrown) {
  problem = thrown;
  forgetRights();
  if (thrown instanceof Refusal && WITHDRAWN.includes(thrown.code)) {
    data = undefined;
  }
  if (lacksKey()) {
    deadItems = undefined;
    askForKey(key.get() ? told(thrown) : '');
  }
}

const isLive = () => interval() > 0 && !document.hidden && !lacksKey() && (data !== null || Boolean(key.get()));
const refreshes = () => isLive() && (!page.still || Boolean(problem));

function plan() {
  clearTimeout(next);
  if (refreshes()) {
    const spared = chosen ? 0 : Math.min(took * SPARING, SPARING_SECONDS_MAX * 1000);
    next = window.setTimeout(() => document.hidden || load(), Math.max(interval() * 1000, spared));
  }
}

/** Reads what the page's own refresh does not: the count in the top bar, and whether the key may still see a page that stands still. */
async function watch() {
  const usedKey = key.get();
  try {
    if (page.still && usedKey && (await rightsHaveChanged())) {
      show();
    }
    if (!data?.all && may('dead.overview')) {
      const seen = await call('dead.overview', {});
      watchedQueues = seen.queues ?? 0;
      deadItems = usedKey === key.get() ? deadTotal(seen) : undefined;
    }
  } catch (thrown) {
    deadItems = { dead: 0, dead_incomplete: true };
    if (usedKey === key.get() && lacksKey(thrown)) {
      stop();
      fail(thrown);
    }
  }
  draw();
}

/** @param {number} seconds */
function planWatch(seconds = Math.max(1, interval(), watchedQueues / QUEUES_A_SECOND)) {
  clearTimeout(nextWatch);
  nextWatch = window.setTimeout(() => (isLive() ? watch().then(() => planWatch()) : planWatch()), seconds * 1000);
}

const readTime = () => (readAt ? `${clock(new Date(readAt))}${zone.local() ? '' : ' UTC'}` : '');

/** @param {string} seconds */
function choose(seconds) {
  chosen = seconds;
  localStorage.setItem('querator.interval', chosen);
  load();
  planWatch();
}

/** @param {number} seconds @returns {[string, string]} */
const pace = seconds => [String(seconds), seconds ? `every ${seconds} s` : 'manually'];

function loadAll() {
  page.changed?.();
  load().then(() => (lacksKey() ? undefined : watch()));
}

/** @param {SubmitEvent} event */
function find(event) {
  event.preventDefault();
  const text = /** @type {HTMLInputElement} */ (/** @type {HTMLFormElement} */ (event.target).elements.namedItem('text')).value.trim();
  if (text) {
    const { path } = parse(location.hash);
    const inside = path[0] === 'queue' || path[0] === 'item' ? path[1] : undefined;
    go(link(['find'], { text, queue: inside }));
  }
}

const signOut = (/** @type {string} */ style) => (key.get() ? html`<button class="plain ${style}" @click=${() => key.set('')}>Sign out</button>` : nothing);

function deadCount() {
  const isPartial = Boolean(deadItems?.dead_hidden || deadItems?.dead_incomplete);
  return deadItems && (deadItems.dead > 0 || isPartial) ? html` <b>${atLeast(deadItems.dead, isPartial)}</b>` : nothing;
}

const bar = () => html`<a class="skip" href="#main" @click=${(/** @type {Event} */ event) => {
    event.preventDefault();
    document.getElementById('main')?.focus();
  }}>Skip to content</a>
  <header class="bar">
    <a class="mark" href="#/"><svg width="20" height="20" viewBox="0 0 20 20" aria-hidden="true"><path fill="none" stroke="currentColor" stroke-width="3" d="M14.5 9V5A3.5 3.5 0 0 0 11 1.5H5A3.5 3.5 0 0 0 1.5 5v6A3.5 3.5 0 0 0 5 14.5h4"></path><path fill="currentColor" d="M11 11h5v5h-5zM17 17h3v3h-3z"></path></svg>querator</a>
    <nav class="nav" aria-label="Pages">${NAV.filter(([, , needs]) => me().mode === '' || may(needs)).map(
      ([id, name]) => html`<a href=${home(id)} aria-current=${page.nav === id ? 'page' : 'false'}>${name}${id === 'dead' ? deadCount() : nothing}</a>`,
    )}</nav>
    <form class="find" role="search" @submit=${find}><input type="search" name="text" aria-label="Find a queue or an item" placeholder="Queue, id, alias or text in a payload"><kbd>/</kbd></form>
    <span class="fresh">${readTime()} ${page.still
      ? html`<button class="plain" @click=${loadAll}>Refresh</button>`
      : select('Refresh interval', [['', `auto, ${cheap()} s`], ...INTERVALS.map(pace)], chosen, choose)}</span>
    ${signOut('wide')}
  </header>`;

function turnZone() {
  zone.turn();
  draw();
}

const choices = () => html`<footer class="choices">
  <button class="plain narrow" @click=${loadAll}>Refresh</button>
  <button class="plain" @click=${turnTheme}>Colours: ${themeName()}</button>
  <button class="plain" @click=${turnZone}>Times: ${zone.local() ? 'local' : 'UTC'}</button>
  <button class="plain" @click=${help}>Keyboard…</button>
  ${key.get() || me().mode === 'keys' ? html`<button class="plain" @click=${() => askForKey()}>API key…</button>` : nothing}
  ${signOut('narrow')}
</footer>`;

function content() {
  if (data === null) {
    return nothingHere(
      'Permission needed',
      html`<p>This page needs the permission ${permission(page.needs ?? '')}, which ${key.get() ? 'your key does not have' : 'requires an API key'}.</p>
        <p><button class="button" @click=${() => askForKey()}>Use another key…</button></p>`,
    );
  }
  if (data !== undefined) {
    return page.view(data);
  }
  if (lacksKey()) {
    return nothingHere('You are not signed in', html`<p><button class="button" @click=${() => askForKey()}>Sign in…</button></p>`);
  }
  return problem ? html`<div class="none" role="alert"><p><b>${told(problem)}</b></p><button class="button" @click=${load}>Try again</button></div>` : html`<p class="soft" aria-busy="true">…</p>`;
}

function draw() {
  const said = Date.now() < noteEnds ? note : '';
  const isOld = data !== undefined && (Boolean(problem) || isOverdue);
  const warning = isOld ? html`<p class="refused" role="alert"><b>This page is out of date.</b> It shows the state at ${readTime()}. ${problem ? told(problem) : 'The node has not answered yet.'}</p>` : nothing;
  keepingFocus(() => render(html`${bar()}<main id="main" tabindex="-1" class=${isOld ? 'old' : ''}>${warning}${content()}</main>${choices()}<div class="note" role="status">${said}</div>`, root));
}

below.tell = text => {
  note = visible(text);
  noteEnds = Date.now() + Math.max(TOLD_MILLIS, text.length * MILLIS_PER_CHARACTER);
  draw();
  setTimeout(draw, noteEnds - Date.now() + 50);
};
// What is being deleted is not asked for any more.
below.begin = stop;
below.done = () => {
  if (location.hash === shown) {
    loadAll();
  }
};

listen(Object.fromEntries(NAV.map(([id]) => [id[0], home(id)])), {
  r: loadAll,
  t: turnTheme,
  u: turnZone,
});
addEventListener('hashchange', show);
document.addEventListener('visibilitychange', () => (refreshes() ? load() : undefined));
document.addEventListener('theme', draw);
document.addEventListener('key', () => {
  deadItems = undefined;
  readAt = 0;
  show();
});
setInterval(() => page.ticks && !document.hidden && draw(), 1000);
show();
planWatch(1);
