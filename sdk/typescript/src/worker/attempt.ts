import { runAsCurrent, type CurrentJob } from "../base/current-job.js";
import { QueratorError } from "../base/errors.js";
import type { FailedJob, QueueLeaseItem, QueuePartsResponse } from "../base/messages.js";
import { Done, Split } from "../base/outputs.js";
import { cut } from "../base/step-failure.js";
import { attempt, describe, verdictOf, withHold, type Verdict } from "../base/verdicts.js";
import { warnOnce } from "../base/warnings.js";
import type { MakeCall } from "../client/queue-declaration.js";
import { StepContext, type StepLinks } from "../steps/attempt-state.js";
import { UndecodablePayload, Unreadable } from "../steps/endings.js";
import { readItem, type JobItem } from "../steps/item.js";
import { QueueSettings, type QueueCache } from "../steps/queue-settings.js";
import { limited } from "../steps/retries.js";
import { clearUnreadable, recordUnreadable } from "../steps/unreadable-jobs.js";
import { StepRunner } from "../steps/workflow-runner.js";
import { checkPlainValues } from "../values/output-check.js";
import { writeValue } from "../values/stored-values.js";
import type { Router } from "./handlers.js";

/** Leaves room for the advice within what a node keeps of an error. */
const ADVISED_BYTES_MAX = 1500;

/** The item of a failure handler's job has a `FailureLink` under this key. */
export const FAILURE = Symbol("failure");

/** @internal */
export interface FailureLink {
  job: FailedJob;
  call: MakeCall;
  /** The steps of the failure handler's own job. */
  context: () => StepContext;
}

interface Delivered {
  queue: string;
  partition: number;
  item: QueueLeaseItem;
}

interface Links extends Pick<StepLinks, "call" | "now" | "logStepError"> {
  queues?: QueueCache;
  /** Default: a process warning. */
  warn?: StepLinks["warn"];
  cancel: Pick<AbortController, "signal">;
  progress: (text: string) => void;
}

/** JavaScript has no compiler to report this mistake. */
function fail(): never {
  throw new TypeError("fail is only for batch handlers; throw the error instead");
}

/** One run of a handler. Workers and the test helpers share it, so that they behave alike. */
export class Attempt implements CurrentJob {
  readonly item: JobItem;
  /** Whether the job is given back, and the reason logged, because this code cannot read it. */
  isUnreadable = false;
  readonly #leased: QueueLeaseItem;
  readonly #steps: StepRunner;
  readonly #warn: StepLinks["warn"];
  /** Whether a node has said that the queue has `keep`. */
  readonly #keeps: boolean;
  #awaitedResult = false;

  constructor(
    private readonly router: Router,
    { queue, partition, item: leased }: Delivered,
    private readonly links: Links,
  ) {
    const partsOf = async (id: string, pivot: number) =>
      (await links.call<QueuePartsResponse>("queue.parts", { queue_name: queue, id, pivot })).items ?? [];
    // The current id spares the node a search. Only the origin finds an item that has ended or moved since.
    const parts = (pivot: number) =>
      partsOf(this.item.id, pivot).catch((error: unknown) => {
        if (error instanceof QueratorError && error.code === 400) return partsOf(this.item.origin, pivot);
        throw error;
      });
    const item = readItem(queue, partition, leased, links.cancel, { parts, progress: links.progress });
    this.#leased = leased;
    this.#warn = links.warn ?? warnOnce;
    this.#keeps = leased.has_checkpoints !== undefined;
    this.#steps = new StepRunner((abandon) => {
      const route = router.find(item);
      const settings = new QueueSettings(queue, route, links.call, links.queues);
      const all = { ...links, warn: this.#warn, route, rules: router.rulesOf(route), queue: settings };
      return new StepContext(item, leased, all, abandon);
    });
    this.item = Object.assign(item, this.#steps.methods(), {
      alias: leased.alias ?? "",
      cancelMessage: undefined,
      fail,
    });
    if (leased.failed_job) {
      const link: FailureLink = { job: leased.failed_job, call: links.call, context: () => this.context };
      Object.assign(item, { [FAILURE]: link });
    }
  }

  get context(): StepContext {
    return this.#steps.workflow.context;
  }

  /** Resolves to what the handler has returned, or to the `Split` with which the job waits. */
  async run(): Promise<unknown> {
    // Middleware sees a wait as a normal return, and so does not roll back what the stored steps have done.
    const dispatch = () => this.router.dispatch(this.item, this.#leased, (handler) => this.#steps.supervise(handler));
    let returned: unknown;
    try {
      returned = await this.#steps.run(() => runAsCurrent(this, dispatch));
    } catch (thrown) {
      return this.#fail(thrown);
    }
    if (this.#steps.context) await clearUnreadable(this.#steps.context.records);
    if (!(returned instanceof Done || returned instanceof Split)) return returned;
    const [route, isReadable] = [this.router.find(this.item), this.#keeps || this.item.part !== undefined];
    checkPlainValues(returned, isReadable && !route?.checksResult);
    return returned instanceof Done && !isReadable ? this.#withoutUnstorableResult(returned) : returned;
  }

  /** Records whether this worker could read the job, and throws what ends the attempt. */
  async #fail(thrown: unknown): Promise<never> {
    if (!attempt(() => thrown instanceof Unreadable || thrown instanceof UndecodablePayload)) {
      if (this.#steps.context) await clearUnreadable(this.#steps.context.records);
      throw thrown;
    }
    const ending = await recordUnreadable(this.context, thrown as Unreadable | UndecodablePayload);
    this.isUnreadable = ending instanceof Unreadable;
    throw ending;
  }

  /** Finished work must not fail because of a result that nobody can read. */
  #withoutUnstorableResult(done: Done): Done {
    try {
      writeValue("result", done.result);
      return done;
    } catch (error) {
      this.#warn("the result cannot be stored, and is dropped because the queue keeps no results", {
        error: describe(error),
      });
      return new Done(undefined, { then: done.followUps });
    }
  }

  awaitsResult(): AbortSignal | undefined {
    if (this.#steps.ended) return undefined;
    if (!this.#awaitedResult) {
      this.#awaitedResult = true;
      this.#warn(
        "a handler waits for the result of another job, which occupies its slot and can deadlock the worker; use item.gather",
        {},
      );
    }
    return this.item.signal;
  }

  /** Applies the task's own rules for retries. */
  verdictOf(thrown: unknown): Verdict {
    const verdict = withHold(verdictOf(thrown), this.#steps.context?.holdMs ?? 0);
    const advice = this.#steps.context?.errors.advice;
    if (advice && verdict.error !== undefined) verdict.error = `${cut(verdict.error, ADVISED_BYTES_MAX)}; ${advice}`;
    const route = this.router.find(this.item);
    // A failed write, or an error of a step with attempts of its own, is always retried.
    if ("cause" in verdict && !this.#steps.hasHaltedWith(thrown) && route?.retries?.(thrown) === false)
      return { ...verdict, action: "reject" };
    return limited(verdict, this.item.attempts, route?.limits);
  }
}
