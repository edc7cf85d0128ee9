import { optionalDuration, YEAR_MS } from "../base/durations.js";
import type { QueueBacklog, QueueInfo } from "../base/messages.js";
import { checkOptions, type OptionNames } from "../base/option-checks.js";
import type { Duration } from "../base/temporal.js";
import { writeFlow, type Flow } from "./flow-control.js";

const KEEP_MS_MAX = 10 * YEAR_MS;
/** The longest duration that a node can read, in whole hours. */
const TIMEOUT_MS_MAX = 2_562_047 * 3_600_000;

/** The settings of a queue. The defaults apply to a new queue; an existing queue keeps what you leave out. */
export interface QueueOptions {
  /**
   * The dead-letter queue, for items that are rejected, expired or out of attempts. With `""`, such items are deleted.
   * `putQueue` creates it if necessary, and defaults to the queue's name followed by `-dead`. After `createQueue`, the
   * first dead item creates that queue.
   */
  deadQueue?: string;
  /** Default: 1. */
  partitions?: number;
  /**
   * Default: 10 with a dead-letter queue, otherwise 0, which means no limit. `putQueue` with `deadQueue: ""` also
   * applies that default to an existing queue.
   */
  maxAttempts?: number;
  /**
   * How long the items of a crashed worker stay leased (SQS: visibility timeout). Handlers can run longer. Default: a
   * minute.
   */
  leaseTimeoutMs?: Duration;
  /** How long an item is kept (SQS: retention period). Default: 30 days. */
  expireTimeoutMs?: Duration;
  /** The back-off after the first failure. It doubles with each further one. Default: a second. */
  retryDelayMs?: Duration;
  /** The longest back-off. Default: an hour. */
  retryDelayMaxMs?: Duration;
  /**
   * Replaces all limits and tenant rules. A tenant stays paused unless its rule has `paused: false`. Default: no limits,
   * and equal weights.
   */
  flow?: Flow;
  /** Deletes expired items instead of dead-lettering them. Default: false. */
  dropExpired?: boolean;
  /** Replaces the queue's tags, which are for your own use. */
  tags?: Readonly<Record<string, string>>;
  /** How long completed, dead and cancelled items are kept, with results: up to 3,650 days. Default: not at all. */
  keepMs?: Duration;
  /** The new queue has no workers. Its items are copied to the queues that `subscribe`. */
  topic?: boolean;
  /**
   * An item that has a group never dies or expires. If it is rejected or out of attempts, it is retried after
   * `retryDelayMaxMs`, but at most a minute, and its group waits. Default: false.
   */
  strictOrder?: boolean;
}

/** The backlog of a queue, summed over all nodes. */
export interface QueueStats {
  /** Items that are ready to be leased. */
  waiting: number;
  leased: number;
  /** Items that are delayed, or wait for a retry. */
  scheduled: number;
  /** Items that have failed and wait for their back-off. They are also in `scheduled` or `waiting`. */
  retrying: number;
  /** Scheduled items that become ready within a minute. */
  dueSoon: number;
  /** How long the first ready item has waited. */
  oldestSeconds: number;
  /** How long the waiting items will take at the rate of the last five minutes; null if none was completed. */
  drainSeconds: number | null;
  /** Clients that wait for items or hold some. */
  consumers: number;
  /** The partitions that are unavailable or still loading. Their items are not fully counted. */
  incomplete: number[];
}

export const QUEUE_OPTIONS: OptionNames<QueueOptions> = {
  deadQueue: true,
  partitions: true,
  maxAttempts: true,
  leaseTimeoutMs: true,
  expireTimeoutMs: true,
  retryDelayMs: true,
  retryDelayMaxMs: true,
  flow: true,
  dropExpired: true,
  tags: true,
  keepMs: true,
  topic: true,
  strictOrder: true,
};

/** Returns only the fields that `options` sets. */
export function writeQueue(name: string, options: QueueOptions): QueueInfo {
  checkOptions("the options of a queue", options, QUEUE_OPTIONS);
  const maxAttempts = options.maxAttempts === Infinity ? 0 : options.maxAttempts;
  const fields: QueueInfo = {
    queue_name: name,
    dead_queue: options.deadQueue,
    requested_partitions: options.partitions,
    max_attempts: maxAttempts,
    count_retries: typeof maxAttempts === "number" ? maxAttempts > 0 : undefined,
    lease_timeout: optionalDuration("leaseTimeoutMs", options.leaseTimeoutMs ?? undefined, TIMEOUT_MS_MAX),
    expire_timeout: optionalDuration("expireTimeoutMs", options.expireTimeoutMs ?? undefined, TIMEOUT_MS_MAX),
    retry_delay: optionalDuration("retryDelayMs", options.retryDelayMs ?? undefined),
    retry_delay_max: optionalDuration("retryDelayMaxMs", options.retryDelayMaxMs ?? undefined),
    flow: options.flow && writeFlow(options.flow),
    drop_expired: options.dropExpired,
    tags: options.tags && { entries: { ...options.tags } },
    keep: optionalDuration("keepMs", options.keepMs ?? undefined, KEEP_MS_MAX),
    topic: options.topic,
    strict_order: options.strictOrder,
  };
  const given = Object.entries(fields).filter(([, value]) => value !== undefined && value !== null);
  return Object.fromEntries(given) as unknown as QueueInfo;
}

export function withDefaults(fields: QueueInfo): QueueInfo {
  const max_attempts = fields.max_attempts ?? (fields.dead_queue ? 10 : 0);
  return {
    requested_partitions: 1,
    max_attempts,
    count_retries: true,
    lease_timeout: "1m",
    expire_timeout: "720h",
    retry_delay: "1s",
    retry_delay_max: "1h",
    retry_factor: 2,
    ...fields,
  };
}

export function readStats(backlog: QueueBacklog): QueueStats {
  const { waiting = 0, leased = 0, scheduled = 0, retrying = 0, consumers = 0, incomplete = [] } = backlog;
  const { due_soon: dueSoon = 0, oldest_seconds: oldestSeconds = 0, drain_seconds: drainSeconds = null } = backlog;
  return { waiting, leased, scheduled, retrying, dueSoon, oldestSeconds, drainSeconds, consumers, incomplete };
}
