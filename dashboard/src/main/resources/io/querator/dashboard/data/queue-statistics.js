// @ts-check
// What nodes tell of queues. They leave out what is 0 or empty; the pages get all of it.
import { call } from './api.js';

/** @typedef {import('../types.js').QueueOverview} QueueOverview */

const NONE = {
  queue_name: '', waiting: 0, leased: 0, scheduled: 0, retrying: 0, delayed: 0, oldest_seconds: 0, in_rate: 0, out_rate: 0, failed_rate: 0,
  consumers: 0, dead_queue: '', dead: 0, partitions: 0, not_served: 0, kept: 0, waiting_for_parts: 0, waiting_for_signal: 0, sleeping: 0, cancelled: 0,
};

/**
 * Counts each item in one state: dead items and the items that wait within a workflow are neither `waiting` nor `delayed`.
 *
 * @param {Partial<QueueOverview>} [line]
 * @returns {QueueOverview}
 */
export function whole(line = {}) {
  const { waiting = 0, leased = 0, delayed = 0, retrying = 0 } = line.exclusive ?? line;
  return { ...NONE, ...line, waiting, leased, delayed, retrying, queued: line.waiting ?? 0 };
}

/**
 * @param {object} request of queues.overview
 * @param {AbortSignal} signal
 * @returns {Promise<import('../types.js').Overview>}
 */
export async function figures(request, signal) {
  const { items = [], all, ...rest } = await call('queues.overview', request, signal);
  const { oldest_seconds = 0 } = all?.exclusive ?? all ?? {};
  return { queues: 0, matching: 0, notices: [], missing_nodes: [], namespaces: [], storage_notices: [], findings: [], ...rest, items: items.map(whole), all: whole({ ...all, oldest_seconds }) };
}
