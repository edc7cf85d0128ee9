import type { Connection } from "../connection.js";
import { aboutJob } from "../log.js";
import type { QueueInfo } from "../messages.js";
import type { Verdict } from "../verdicts.js";
import type { Lease } from "./leases.js";
import type { Death } from "./protocol.js";

const CACHE_MS = 60_000;
const CALL_MS = 3000;

/** Finds out whether a failure was a job's last one. It asks for a queue's attempt limit only after a failure. */
export class Deaths {
  readonly #limits = new Map<string, { until: number; limit: Promise<number | undefined> }>();

  constructor(private readonly connection: Connection) {}

  /** `verdict` is a retry or a reject that a node has confirmed. Resolves to nothing if the job will run again. */
  async after(lease: Lease, { action, error = "" }: Verdict): Promise<Death | undefined> {
    const limit = action === "reject" ? 0 : await this.#limitOf(lease.queue);
    if (limit !== undefined && (lease.item.attempts ?? 1) < limit) return undefined;
    return { certain: limit !== undefined, values: { ...aboutJob(lease), error: error.split("\n")[0] } };
  }

  #limitOf(queue: string): Promise<number | undefined> {
    const cached = this.#limits.get(queue);
    if (cached && performance.now() < cached.until) return cached.limit;
    const limit = this.connection.send<QueueInfo>({ name: "queues.info", fields: { queue_name: queue } }, CALL_MS).then(
      (info) => (info.count_retries && info.max_attempts) || Infinity,
      () => undefined, // A worker does not need the permission for this call.
    );
    this.#limits.set(queue, { until: performance.now() + CACHE_MS, limit });
    return limit;
  }
}
