// @ts-check
// What a queue did as lines, by uPlot, which is fetched when the first chart is shown.
import { address } from '../../data/api.js';
import { hour, number, rate, span } from '../../shared/format.js';

/** @typedef {{label: string, state: string, points?: number[]}} Line the latest point last; nothing is known before the first */
/** @typedef {{lines: Line[], unit: 'rate' | 'count' | 'age', step: number, seconds: number}} Chart of so many `seconds`, with a point for each `step` of them */

/** @type {Promise<any> | undefined} */
let library;

const load = () =>
  (library ??= new Promise((resolve, reject) => {
    const style = document.createElement('link');
    style.rel = 'stylesheet';
    style.href = address('ui/uplot.css');
    const script = document.createElement('script');
    script.src = address('ui/uplot.js');
    script.onload = () => resolve(/** @type {any} */ (window).uPlot);
    script.onerror = () => reject(new Error('uplot.js cannot be loaded'));
    document.head.append(style, script);
  }));

/** Between two lines of the grid: no halves, which would be shown as wholes. */
const STEPS = [1, 2, 5].flatMap(first => Array.from({ length: 9 }, (_, power) => first * 10 ** power)).sort((a, b) => a - b);

const TIME_STEPS = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 21_600, ...STEPS.map(days => days * 86_400)];

/** How a value reads in the legend and at the axis. @type {Record<Chart['unit'], {value: (value: number) => string, tick: (value: number) => string, steps: number[]}>} */
const UNITS = {
  rate: { value: value => `${rate(value)}/s`, tick: number, steps: STEPS },
  count: { value: number, tick: number, steps: STEPS },
  age: { value: span, tick: span, steps: TIME_STEPS },
};

/** The moments, then each line's values. @param {Chart} chart */
function columns({ lines, unit, step, seconds }) {
  const end = Math.floor(Date.now() / 1000 / step) * step;
  const back = Array.from({ length: seconds / step }, (_, i) => i - seconds / step);
  /** @param {number | undefined} point */
  const value = point => (point === undefined ? null : point / (unit === 'rate' ? step : 1));
  return [back.map(i => end + (i + 1) * step), ...lines.map(({ points = [0] }) => back.map(i => value(points.at(i))))];
}

/** What a name of the style sheet is now, in this theme. @param {HTMLElement} element @param {string} name */
function colour(element, name) {
  element.style.color = `var(--${name})`;
  const { color } = getComputedStyle(element);
  element.style.color = '';
  return color;
}

/** The legend has the last numbers, unless somebody points at others. @param {any} plot */
const latest = plot => plot.cursor.left >= 0 || plot.setLegend({ idx: plot.data[0].length - 1 });

/** A chart as an element; it follows its width and the theme. */
export class RateChart extends HTMLElement {
  /** @type {any} */
  #plot;
  /** @type {Chart} */
  #chart = { lines: [], unit: 'count', step: 1, seconds: 0 };
  #watch = new ResizeObserver(() => this.#plot?.setSize(this.#size()));
  #theme = matchMedia('(prefers-color-scheme: dark)');
  #again = () => this.#draw(true);

  /** @param {Chart} chart with the same lines and unit each time */
  set chart(chart) {
    this.#chart = chart;
    this.#draw(false);
  }

  connectedCallback() {
    this.#watch.observe(this);
    this.#theme.addEventListener('change', this.#again);
    document.addEventListener('theme', this.#again);
  }

  disconnectedCallback() {
    this.#watch.disconnect();
    this.#theme.removeEventListener('change', this.#again);
    document.removeEventListener('theme', this.#again);
    this.#plot?.destroy();
    this.#plot = undefined;
  }

  #size() {
    return { width: Math.max(200, this.clientWidth), height: 184 };
  }

  /** @param {boolean} anew */
  async #draw(anew) {
    const UPlot = await load();
    const data = columns(this.#chart);
    if (this.#plot && !anew) {
      this.#plot.setData(data);
      latest(this.#plot);
    } else if (this.isConnected) {
      this.#plot?.destroy();
      this.#plot = new UPlot(this.#options(), data, this);
      latest(this.#plot);
    }
  }

  #options() {
    const unit = UNITS[this.#chart.unit];
    const axis = { stroke: colour(this, 'soft'), grid: { stroke: colour(this, 'line'), width: 1 }, ticks: { show: false }, font: '11px system-ui' };
    return {
      ...this.#size(),
      legend: { live: true },
      padding: [8, 0, 0, 16],
      cursor: { y: false },
      hooks: { setCursor: [latest] },
      scales: { y: { range: (/** @type {any} */ _, /** @type {number} */ __, /** @type {number} */ most) => [0, Math.max(1, most * 1.1)] } },
      axes: [
        { ...axis, size: 28, grid: { show: false }, incrs: TIME_STEPS.filter(step => step >= 60), values: (/** @type {any} */ _, /** @type {number[]} */ times) => times.map(at => hour(new Date(at * 1000))) },
        { ...axis, side: 1, size: 68, incrs: unit.steps, values: (/** @type {any} */ _, /** @type {number[]} */ ticks) => ticks.map(unit.tick) },
      ],
      series: [
        { label: 'at', value: (/** @type {any} */ _, /** @type {number | null} */ at) => (at ? hour(new Date(at * 1000), 'medium') : '') },
        ...this.#chart.lines.map(line => ({
          label: line.label,
          stroke: colour(this, line.state),
          width: 1.75,
          points: { show: false },
          value: (/** @type {any} */ _, /** @type {number | null} */ value) => (value === null ? '' : unit.value(value)),
        })),
      ],
    };
  }
}

customElements.define('rate-chart', RateChart);
