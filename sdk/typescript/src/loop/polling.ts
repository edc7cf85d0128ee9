import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { ATTEMPT_MS, backoffMs, type Connection } from "../connection.js";
import { QueratorError, endsWorker } from "../errors.js";
import type { QueueLeaseResponse } from "../messages.js";
import { durationText } from "../time.js";
import { Lease } from "./leases.js";
import type { Warn } from "./protocol.js";

const WAIT_MS = 30_000;
const CUT_MS_MIN = 500;
const SHORT_POLLS = 100;

/** Waits for items, with one lease call at a time. */
export class Poller {
  #clientId = newClientId();
  #failures = 0;
  #shortened = { waitMs: 0, until: 0 };

  constructor(
    private readonly connection: Connection,
    private readonly queue: string,
    private readonly warn: Warn,
  ) {}

  /** Resolves to nothing if nothing came or the call failed. Rejects if it is aborted, or the API key is refused. */
  async poll(slots: number, signal: AbortSignal): Promise<Lease[]> {
    const began = performance.now();
    const wait = durationText("wait", began < this.#shortened.until ? this.#shortened.waitMs : WAIT_MS);
    const fields = { queue_name: this.queue, client_id: this.#clientId, batch_size: slots, request_timeout: wait };
    let answer: QueueLeaseResponse = {};
    try {
      answer = await this.connection.send({ name: "queue.lease", fields }, ATTEMPT_MS, signal);
    } catch (error) {
      if (!(error instanceof QueratorError) || endsWorker(error)) throw error;
      if (error.reason !== "no-items") {
        this.#failed(error, performance.now() - began);
        return sleep(backoffMs(this.#failures), [], { signal });
      }
    }
    this.#failures = 0;
    return (answer.items ?? []).map((item) => new Lease(item, answer.partition ?? 0));
  }

  #failed(error: QueratorError, waitedMs: number): void {
    // Behind a proxy, the node may still hold the old call under the old id.
    this.#clientId = newClientId();
    if (([0, 408].includes(error.code) || error.code > 501) && waitedMs >= CUT_MS_MIN) {
      // Probably a proxy's time-out. Stay below it, since an answer that is cut off costs an attempt.
      const waitMs = Math.min(waitedMs / 2, WAIT_MS);
      this.#shortened = { waitMs, until: performance.now() + SHORT_POLLS * waitMs };
      this.#failures = 0;
    }
    if (this.#failures++ % 20 === 0) this.warn("cannot lease; trying again", { error: error.message });
  }
}

function newClientId(): string {
  return `${hostname()}-${process.pid}-${crypto.randomUUID().slice(0, 6)}`;
}
