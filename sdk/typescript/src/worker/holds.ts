import { holdMsOf, type Verdict } from "../base/verdicts.js";
import type { Lease } from "./lease-extension.js";

interface Hold {
  until: number;
  /** Resolves when the releases that carry the hold have ended. */
  reported: Promise<unknown>;
  /** When that was. A node applies the hold to later lease calls itself, and knows if it has ended early. */
  reportedAt: number;
}

/** Knows which leased items must not start, because a handler of this worker has held their partition. */
export class Holds {
  /** The latest hold of each partition. */
  readonly #holds = new Map<string, Hold>();

  /** `reporting` ends when the verdict has been reported. A verdict without a hold is ignored. */
  note(lease: Lease, verdict: Verdict, reporting: Promise<unknown>): void {
    if (!verdict.hold) return;
    const earlier = this.#holds.get(keyOf(lease));
    const hold: Hold = {
      until: Math.max(performance.now() + holdMsOf(verdict), earlier?.until ?? 0),
      reported: Promise.allSettled([earlier?.reported, reporting]).then(() => (hold.reportedAt = performance.now())),
      reportedAt: Infinity,
    };
    this.#holds.set(keyOf(lease), hold);
  }

  /**
   * Returns nothing unless a hold covers the item. Otherwise, release the item when the promise has resolved, because until
   * then a node would deliver it to another worker.
   */
  covering(lease: Lease): Promise<unknown> | undefined {
    const hold = this.#holds.size > 0 ? this.#holds.get(keyOf(lease)) : undefined;
    return hold && lease.askedAt < hold.reportedAt && performance.now() < hold.until ? hold.reported : undefined;
  }
}

function keyOf({ queue, partition }: Lease): string {
  return `${partition} ${queue}`;
}
