import type { Router } from "./handlers.js";
import { readItem, type JobItem } from "./items.js";
import { limited } from "./limits.js";
import type { QueueLeaseItem, QueuePartsResponse } from "./messages.js";
import { StepRunner, type StepLinks } from "./steps.js";
import { verdictOf, type Verdict } from "./verdicts.js";

interface Delivered {
  queue: string;
  partition: number;
  item: QueueLeaseItem;
}

interface Links extends StepLinks {
  cancel: Pick<AbortController, "signal">;
  progress: (text: string) => void;
  warn?: (message: string, values: Record<string, unknown>) => void;
}

/** One run of a handler. Workers and the test helpers share it, so that they behave alike. */
export class Attempt {
  readonly item: JobItem;
  readonly #steps: StepRunner;

  constructor(
    private readonly router: Router,
    { queue, partition, item: leased }: Delivered,
    links: Links,
  ) {
    const parts = async (pivot: number) => {
      const fields = { queue_name: queue, id: this.item.origin, pivot };
      return (await links.call<QueuePartsResponse>("queue.parts", fields)).items ?? [];
    };
    const item = readItem(queue, partition, leased, links.cancel, { parts, progress: links.progress });
    this.#steps = new StepRunner(item, leased, links);
    this.item = Object.assign(item, this.#steps.methods(), { alias: leased.alias ?? "", cancelMessage: undefined });
  }

  /** Resolves to what the handler has returned, or to the `Split` with which the job waits. */
  run(): Promise<unknown> {
    // Middleware sees a wait as a normal return, and so does not roll back what the stored steps have done.
    return this.#steps.run(() => this.router.dispatch(this.item, (handler) => this.#steps.supervise(handler)));
  }

  /** Applies the task's own rules for retries. */
  verdictOf(thrown: unknown): Verdict {
    const verdict = verdictOf(thrown);
    const route = this.router.find(this.item);
    if ("cause" in verdict && route?.retries?.(thrown) === false) return { ...verdict, action: "reject" };
    return limited(verdict, this.item.attempts, route?.limits);
  }
}
