// @ts-check
// How busy is each node, and which queues cause it?
import { html, nothing } from '../../lit-html.js';
import { queueName } from '../../shared/widgets.js';

/** As `NodeLoad.USE_HIGH`. */
const USE_HIGH = 0.8;

/** @param {number} share */
const percent = share => `${Math.round(100 * share)}%`;

/** @param {string} name @param {import('../../types.js').Load} load */
const row = (name, { processors, use, queues }) => html`<tr>
  <td class="row"><b>${name}</b> ${use >= USE_HIGH ? html`<span class="tag warn">overloaded</span>` : nothing}</td>
  <td class="row" data-l="CPU use"><progress value=${use} aria-hidden="true"></progress> ${percent(use)} of ${Number(processors.toFixed(2))} ${processors === 1 ? 'core' : 'cores'}</td>
  <td class="row" data-l="Busiest queues"><ul class="queue-loads">${queues.map(one => html`<li>${queueName(one.queue_name)}<span class="soft">${percent(one.use)}</span></li>`)}</ul></td>
</tr>`;

/** Leaves out the nodes that have not reported their load. @param {import('../../types.js').Member[]} nodes */
export function loads(nodes) {
  const rows = nodes.flatMap(({ name, load }) => (load ? row(name, load) : []));
  return rows.length === 0
    ? nothing
    : html`<section class="part" aria-labelledby="load"><header><h2 id="load">Load</h2><span class="soft">Average of the last 30 s</span></header>
      <table class="fold"><thead><tr><th class="w10">Node</th><th class="w11">CPU use</th><th>Busiest queues, with their estimated share of the node's CPU</th></tr></thead>
        <tbody>${rows}</tbody></table></section>`;
}
