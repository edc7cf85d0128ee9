import type { NextItem, Split } from "../base/outputs.js";
import { ReturnedFailure } from "../base/returned-values.js";
import type { Duration, Time } from "../base/temporal.js";
import { warnOnce } from "../base/warnings.js";
import type { StepContext } from "./attempt-state.js";
import { runOf } from "./checkpoint-names.js";
import type { Thrown } from "./endings.js";
import { Gathers } from "./joins.js";
import { Loops } from "./loops.js";
import { Effects } from "./run-or-replay.js";
import { Waiting, type Steps } from "./step-methods.js";
import { warnOfUnreached } from "./unreached-steps.js";
import { Waits } from "./waits.js";

/**
 * The steps of one attempt, and the decision of how that attempt ends.
 *
 * Every attempt runs the handler from its first line. A step claims its name, and looks it up in the job's checkpoints
 * (`Records`). A stored outcome is returned or thrown. Otherwise the step runs, its outcome is stored, and only
 * then does the handler get it, decoded from the stored text. The first run and a replay therefore see the same thing,
 * and a crash repeats only the steps that were running. Steps are matched by name and not by position, so they can run
 * concurrently, and a deploy can add one. `Turns` hands out concurrent outcomes in the order in which they were stored.
 *
 * An outcome is a value or a `Reject`. Any other error is not replayed, so no step may follow from
 * it. For example, `reserve` is stored, `charge` times out, and the handler catches that and calls `invoice`. That call
 * is refused, and the next attempt replays `reserve` and runs `charge` again. `StepErrors` has this rule.
 *
 * A wait or a failure leaves the handler as an exception, which the handler could catch. The ending is therefore
 * recorded in `Branches` first, and `end` applies it after the running steps have ended.
 *
 * A replay skips everything inside a stored step or a finished round. So a step's value is not stored if an inner step
 * has failed, and a loop advances only after its round has ended. At both points, and at the end of the handler,
 * `Awaits` looks for an outcome that a forgotten `await` has hidden.
 */
export class Workflow {
  readonly steps: Steps;
  readonly #waits: Waits;
  readonly #gathers: Gathers;
  readonly #loops: Loops;
  /** The names of the waits that have thrown `Waiting`. */
  readonly #suspended = new Set<string>();
  #hasWarnedOfRetry = false;

  constructor(readonly context: StepContext) {
    const effects = new Effects(context);
    this.#waits = new Waits(context);
    this.#gathers = new Gathers(context, effects);
    this.#loops = new Loops(context);
    this.steps = {
      once: (name: string, work: () => unknown, options = {}) => {
        this.#warnIfLate();
        const holdBack = () => context.awaits.holdBack(outcome);
        const outcome: Promise<unknown> = context.branches.start(
          () => effects.once(name, work, options, holdBack),
          () => context.errors.noteRefusal(name),
        );
        return context.awaits.watchStep(name, outcome);
      },
      save: (name, value, options = {}) => this.#start(name, () => effects.save(name, value, options)),
      saved: (name: string, fallback: unknown, options: object = {}) =>
        this.#start(name, () => effects.saved(name, fallback, options)),
      pause: (name: string, until: Duration | Time, options: object = {}) =>
        context.awaits.watchPause(
          name,
          this.#wait(name, () => this.#waits.pause(name, until, options)),
        ),
      waitFor: (name, options = {}) =>
        this.#wait(name, () => this.#waits.waitFor(name, options), hasNoTimeout(options)),
      waitForAny: (names, options = {}) =>
        this.#wait(names, () => this.#waits.waitForAny(names, options), hasNoTimeout(options)),
      gather: (name: string, parts: Iterable<NextItem>, options = {}) =>
        this.#wait(name, () => this.#gathers.gather(name, parts, options)),
      loop: (name: string, round: (state: never) => unknown, initial: unknown, options: object = {}) =>
        context.awaits.watch(name, this.#loops.loop(name, round, initial, options)),
      stepKey: (name) => context.branches.scope.stepKey(runOf(context.item.origin, context.leased.undone_runs), name),
    };
  }

  /** Whether an error fails the attempt. After a halt, the handler is only being unwound. */
  counts(thrown: unknown): boolean {
    if (!this.context.branches.halt) return true;
    return !(thrown instanceof ReturnedFailure) && this.context.errors.countsAfterHalt(thrown);
  }

  /** Call it inside the middleware, which then sees the error of a step that the handler did not await. */
  async handlerReturned(): Promise<void> {
    const { branches, awaits } = this.context;
    branches.triedToContinue = true;
    if (!this.#loops.running) await awaits.finish();
  }

  /**
   * Waits for the running steps after the handler has ended. Throws if the attempt has failed, and resolves to a split if
   * the job waits. `original` is the handler's own error, which middleware may have replaced by `thrown`.
   */
  async end(thrown: Thrown | undefined, original = thrown): Promise<Split | undefined> {
    const { branches, errors, item, records, acceptedSignals } = this.context;
    const loop = this.#loops.running;
    if (loop && !thrown && !branches.halt)
      branches.reject(`the handler ended before its loop '${loop}'; await the loop`);
    branches.end();
    await branches.drain();
    acceptedSignals.warnOfChanged();
    await errors.end(thrown, original);
    if (!branches.halt || records.trail.hasAdvanced) await warnOfUnreached(this.context);
    if (!branches.halt) return undefined;
    item.signal.throwIfAborted();
    try {
      return (await this.#gathers.split()) ?? this.#waits.split();
    } catch (error) {
      throw branches.isHalt(error) ? branches.failure! : error;
    }
  }

  #start(name: unknown, call: () => Promise<unknown>): Promise<never> {
    return this.context.awaits.watch(name, this.context.branches.start(call));
  }

  #wait(name: unknown, call: () => Promise<unknown>, isEndless = false): Promise<never> {
    const { branches, awaits } = this.context;
    this.#warnIfRetried(String(name));
    const outcome = branches.start(call);
    outcome.catch((error: unknown) => error instanceof Waiting && this.#suspended.add(String(name)));
    return awaits.watchWait(name, outcome, isEndless);
  }

  /** A retry library can hold the job for many minutes, so the warning cannot wait for the end of the attempt. */
  #warnIfRetried(wait: string): void {
    if (this.#hasWarnedOfRetry || !this.#suspended.has(wait)) return;
    this.#hasWarnedOfRetry = true;
    this.context.links.warn(
      `the handler called the wait '${wait}' again, but a wait ends the attempt; ` +
        "move it out of the retry loop, or rethrow Waiting",
      { wait },
    );
  }

  /** If that step was to request the signal, the job would wait in vain. */
  #warnIfLate(): void {
    const { branches, item } = this.context;
    if (!branches.halt || branches.failure || branches.insideStep) return;
    warnOnce(
      `a handler of '${item.kind || item.queue}' called a step after its job began to wait, so the step does not run now; ` +
        "if the wait depends on that step, call it first, or move the timers and requests before it into steps",
    );
  }
}

/** The options have not been checked yet. */
function hasNoTimeout(options: { timeoutMs?: Duration } | null): boolean {
  return options?.timeoutMs === undefined;
}
