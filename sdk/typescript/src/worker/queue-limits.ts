import { aboutJob } from "../base/log.js";
import type { QueueInfo } from "../base/messages.js";
import type { Verdict } from "../base/verdicts.js";
import type { Connection } from "../transport/connection.js";
import type { Lease } from "./lease-extension.js";
import type { Death, Plan } from "./loop-protocol.js";

const CACHE_MS = 60_000;
const CALL_MS = 10_000;
const SPARE_ATTEMPTS = 2;

interface Entry {
  until: number;
  reading: Promise<QueueInfo | undefined>;
  /** The latest answer. It is absent if the call has failed. */
  info?: QueueInfo;
}

/** Decides what depends on the limits of a worker's queues. It reads them only when needed, and once a minute at most. */
export class QueueLimits {
  readonly #entries = new Map<string, Entry>();

  constructor(
    private readonly plan: Plan,
    private readonly connection: Connection,
  ) {}

  /** `verdict` is a retry or a reject that a node has confirmed. Resolves to nothing if the job will run again. */
  async deathAfter(lease: Lease, { action, error = "" }: Verdict): Promise<Death | undefined> {
    const values = { ...aboutJob(lease), error: error.split("\n")[0] };
    const { group, last_attempt, attempts = 1 } = lease.item;
    const isKnown = action === "reject" || last_attempt;
    if (isKnown && !group) return { certain: true, values };
    const info = await this.#entryOf(lease.queue).reading;
    if (!info) return { certain: Boolean(isKnown), values };
    if (!isKnown && !(info.count_retries && attempts >= (info.max_attempts || Infinity))) return undefined;
    return { certain: true, blocksGroup: Boolean(group && info.strict_order), values };
  }

  /**
   * The highest attempt that may wait for a handler, which is 0 if none may. A prefetched item counts against its queue's
   * limits, and loses an attempt if the worker is killed.
   */
  lastAttemptToPrefetch(): number {
    const infos = this.plan.queues.map((queue) => this.#entryOf(queue).info);
    const isLimited = ({ flow = {} }: QueueInfo) =>
      Boolean(flow.rate) || Boolean(flow.max_leased || flow.tenants?.length);
    if (infos.some((info) => !info || isLimited(info))) return 0;
    const limits = [
      ...infos.map((info) => info?.max_attempts),
      ...this.plan.routes.map((route) => route.limits?.maxAttempts),
    ];
    return Math.max(Math.min(...limits.map((limit) => limit || Infinity)) - SPARE_ATTEMPTS, 0);
  }

  #entryOf(queue: string): Entry {
    const cached = this.#entries.get(queue);
    if (cached && performance.now() < cached.until) return cached;
    const reading = this.connection
      .send<QueueInfo>({ name: "queues.info", fields: { queue_name: queue } }, CALL_MS)
      .catch(() => undefined) // A worker does not need the permission for this call.
      .then((info) => (entry.info = info));
    const entry: Entry = { until: performance.now() + CACHE_MS, reading, info: cached?.info };
    this.#entries.set(queue, entry);
    return entry;
  }
}
