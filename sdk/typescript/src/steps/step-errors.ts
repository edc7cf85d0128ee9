import { ok as assert } from "node:assert";
import { withoutCredentials } from "../base/credentials.js";
import { failureOf, shortened } from "../base/step-failure.js";
import { mayStayUnhandled } from "../base/unhandled-rejections.js";
import {
  causeOf,
  describe,
  GiveBack,
  Reject,
  RetryLater,
  type StepFailure,
  type StepRejection,
} from "../base/verdicts.js";
import type { StepContext } from "./attempt-state.js";
import type { Caller } from "./branches.js";
import { PREFIX, prefixed, type StepCall } from "./checkpoint-names.js";
import { overridesHandler, StepRetry, type Thrown } from "./endings.js";
import { backOffMs } from "./retries.js";

/** The record of a step's errors, which all SDKs share. */
export interface AttemptsRecord {
  /** Counts only the errors under the option `attempts`. */
  count: number;
  error: string;
  failure?: StepFailure;
  /** The text of the rejection to which `failure` belongs. A stored rejection with another text has no `failure`. */
  rejection?: string;
  /** The handler tried to continue after the error. */
  continued?: boolean;
}

export function attemptsAddress({ scope, name }: StepCall) {
  return scope.address(prefixed(PREFIX.attempts, name));
}

/**
 * A step's error ends the attempt, whatever the handler catches. The handler can recover only from a stored `Reject`, which
 * the step has thrown itself, or which follows the last of its `attempts`.
 */
export class StepErrors {
  /** The errors of the steps without `attempts`. */
  readonly #failed: (Thrown & { call: StepCall })[] = [];
  /** The one that ends the attempt, with the `Error` that stands for it in `Branches`. */
  #ending?: Thrown & { halt: Error };
  /** Set if the handler has tried to continue after an error. It is added to the error of the attempt. */
  advice?: string;

  constructor(private readonly context: StepContext) {}

  /** Resolves to the text of the rejection that becomes the step's outcome. If there is none, it throws. */
  async stepFailed(call: StepCall, thrown: unknown, attempts: number | undefined): Promise<string> {
    const { branches } = this.context;
    if (thrown instanceof Reject) return this.#rejected(call, thrown);
    if (attempts !== undefined && !(thrown instanceof GiveBack)) return this.#count(call, thrown, attempts);
    if (!branches.failEnclosingStep(call.name, thrown)) {
      const before = branches.failure;
      const halt = branches.failAfterRunningSteps(thrown);
      if (branches.failure !== before) this.#ending = { error: thrown, halt };
      this.#failed.push({ call, error: thrown });
    }
    throw mayStayUnhandled(thrown);
  }

  /** A retry library can hold the job for many minutes, so the warning cannot wait for the end of the attempt. */
  noteRefusal(name: string): void {
    const { failure, scope, caller } = this.context.branches;
    const isRetried = scope.calls.has(name) && failure instanceof StepRetry;
    const step = isRetried ? name : (caller.failed?.name ?? this.#unrequested()[0]?.call.name);
    if (step !== undefined) this.#warnOfContinuing(step);
  }

  /** Call it when the work of a step has returned, and its inner steps have ended. */
  noteReturn({ failed }: Caller): void {
    if (failed && !isRequested(failed.error)) this.#warnOfContinuing(failed.name);
  }

  /** Whether the handler got this error from a step, so that `retryOn` applies to it. */
  includes(thrown: unknown): boolean {
    return this.#failed.some(({ error }) => error === thrown);
  }

  /**
   * Whether the handler's error still counts, although the attempt has halted. The rejection of another step does not,
   * because the handler could not run the steps that compensate for it.
   */
  countsAfterHalt(thrown: unknown): boolean {
    const { branches, rejections } = this.context;
    if (branches.halt !== this.#ending?.halt || rejections.has(thrown as object)) return false;
    return this.includes(thrown) || !branches.isHalt(thrown);
  }

  /** Throws unless the job can wait or complete. `original` is the handler's error, before any middleware replaced it. */
  async end(thrown: Thrown | undefined, original: Thrown | undefined): Promise<void> {
    if (!thrown && !this.context.branches.failure) await this.context.storedErrors.check();
    const { failure } = this.context.branches;
    if (overridesHandler(failure)) throw failure;
    if (this.#failed.length > 0) await this.#explain();
    if (thrown && !failure) this.context.storedErrors.checkNotEscaped(original!.error);
    if (thrown) throw thrown.error;
    if (failure) throw failure === this.#ending?.halt ? this.#ending.error : failure;
    assert(this.#failed.length === 0, "a job can neither complete nor wait after a step's error");
  }

  async #rejected(call: StepCall, thrown: Reject): Promise<string> {
    const [rejection, failure] = [shortened(withoutCredentials(thrown.message)), this.#failureBehind(thrown)];
    if (failure) await this.#write(call, { ...this.#recordOf(call, thrown), failure, rejection });
    return rejection;
  }

  #failureBehind(thrown: Reject): StepFailure | undefined {
    const { rejections, links } = this.context;
    const cause = rejections.has(thrown) ? thrown : causeOf(thrown);
    if (rejections.has(cause as object)) return (cause as StepRejection).failure;
    return cause === undefined || cause === null ? undefined : failureOf(cause, links.rules.failureBody);
  }

  /** Gives the job back, unless this is the step's last error, which becomes its rejection. */
  async #count(call: StepCall, thrown: unknown, attempts: number): Promise<string> {
    const { branches, links } = this.context;
    const record = this.#recordOf(call, thrown);
    if (++record.count >= attempts) record.rejection = exhaustedText(call.name, record);
    await this.#write(call, record);
    links.logStepError?.({ step: call.name, stepAttempt: record.count, stepAttempts: attempts, error: thrown });
    if (record.rejection !== undefined) return record.rejection;
    const delayMs =
      thrown instanceof RetryLater ? thrown.delayMs : backOffMs(await links.queue.backOff(), record.count);
    throw branches.failAfterRunningSteps(new StepRetry(call.name, delayMs));
  }

  /** Tells the log and the dashboard which steps have failed. */
  async #explain(): Promise<void> {
    const { branches, records, links } = this.context;
    const failed = this.#unrequested();
    const continued = branches.triedToContinue || undefined;
    if (continued && failed[0]) {
      this.#warnOfContinuing(failed[0].call.name);
    } else {
      for (const { call } of failed) links.warn("the attempt ends with the error of a step", { step: call.name });
    }
    await Promise.all(
      failed.map(({ call, error }) =>
        records.note(attemptsAddress(call), { ...this.#recordOf(call, error), continued }),
      ),
    );
  }

  #unrequested(): (Thrown & { call: StepCall })[] {
    return this.#failed.filter(({ error }) => !isRequested(error));
  }

  #warnOfContinuing(step: string): void {
    if (this.advice) return;
    this.advice =
      `the handler tried to continue after the step '${step}' failed, but a step's error ends the attempt; ` +
      "to recover, give the step attempts and catch Reject";
    this.context.links.warn(this.advice, { step });
  }

  #recordOf(call: StepCall, thrown: unknown): AttemptsRecord {
    const { records, links } = this.context;
    const count = records.value<AttemptsRecord>(attemptsAddress(call).name)?.count ?? 0;
    return {
      count,
      error: shortened(describe(thrown)),
      failure: failureOf(thrown, links.rules.failureBody),
    };
  }

  #write(call: StepCall, record: AttemptsRecord): Promise<unknown> {
    return this.context.records.write({ ...attemptsAddress(call), value: JSON.stringify(record), replace: true });
  }
}

/** Whether a step has asked for another attempt with this error. */
function isRequested(error: unknown): boolean {
  return error instanceof GiveBack || error instanceof RetryLater;
}

function exhaustedText(step: string, { count, error }: AttemptsRecord): string {
  return `the step '${step}' failed after ${count} attempt${count === 1 ? "" : "s"}: ${error}`;
}
