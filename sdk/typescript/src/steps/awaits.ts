import { setImmediate as nextTurn } from "node:timers/promises";
import { Waiting } from "../checkpoints.js";
import { refuseOrWarn } from "../strictness.js";
import { describe, Reject } from "../verdicts.js";
import { warnOnce } from "../warnings.js";
import type { Caller } from "./branches.js";
import type { StepContext } from "./context.js";
import { isUnhandled, mayStayUnhandled } from "./unhandled.js";

/** `await` calls the `then` of a subclass, which it skips for a plain promise. */
class Watched extends Promise<unknown> {
  declare awaited?: boolean;
  declare fulfilled?: boolean;

  static override get [Symbol.species]() {
    return Promise;
  }

  override then<A, B>(
    fulfilled?: ((value: unknown) => A | PromiseLike<A>) | null,
    rejected?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.awaited = true;
    return super.then(fulfilled, rejected);
  }
}

interface Rejected {
  name: unknown;
  outcome: Watched;
  error: unknown;
}

/** Finds the calls whose outcomes a handler, round or step has not seen, because of a forgotten `await` or a race. */
export class Awaits {
  readonly #rejected = new WeakMap<object, Rejected[]>();
  /** The names of the steps whose values have not reached their caller yet. */
  readonly #unseen = new WeakMap<object, Map<Watched, string>>();

  constructor(private readonly context: StepContext) {}

  /** Returns the promise for the handler. */
  watch(name: unknown, outcome: Promise<unknown>, onValue?: () => void): Promise<never> {
    const { branches, rejections, item } = this.context;
    const { caller } = branches;
    outcome.then(onValue, (error: unknown) => {
      if (error instanceof Reject) rejections.add(error);
      // A replay throws a stored outcome at once, which can be long before the handler awaits it.
      if (error instanceof Reject || error === item.signal.reason) mayStayUnhandled(error);
      if (!this.#rejected.has(caller)) this.#rejected.set(caller, []);
      this.#rejected.get(caller)!.push({ name, outcome, error });
    });
    return Object.setPrototypeOf(outcome, Watched.prototype) as Promise<never>;
  }

  /** Like `watch`, for a step that must end before its caller. Inner steps may race, because the winner is stored. */
  watchStep(name: string, outcome: Watched): Promise<never> {
    const { insideStep, caller } = this.context.branches;
    if (insideStep) return this.watch(name, outcome);
    const unseen = this.#unseen.get(caller) ?? new Map<Watched, string>();
    this.#unseen.set(caller, unseen.set(outcome, name));
    return this.watch(name, outcome, () => {
      if (outcome.awaited) unseen.delete(outcome);
      else outcome.fulfilled = true;
    });
  }

  /** Call it when a handler, round or step has returned. It waits for that caller's calls, and then checks them. */
  async finish(caller = this.context.branches.caller): Promise<void> {
    const { branches, item, links } = this.context;
    const hasCaughtWait = this.#rejected
      .get(caller)
      ?.some((each) => each.error instanceof Waiting && each.outcome.awaited);
    const abandoned = this.#abandonedStep(caller);
    while (caller.running.size > 0) await Promise.all(caller.running);
    // If that step has failed since, a retry would run it again after its fallback.
    if (abandoned !== undefined && !item.signal.aborted) {
      refuseOrWarn(
        links.rules.strict,
        "a step was not awaited to its end; await each step, and put a race or a timeout inside the step",
        (problem) => branches.reject(`${problem} ('${abandoned}' was still running, and may have had its effect)`),
      );
    }
    const rejected = this.#rejected.get(caller);
    if (!rejected) return;
    // A promise that was derived from a call, such as that of an async function, shows up as an unhandled rejection.
    await nextTurn();
    if (hasCaughtWait || branches.failure || caller.failed || item.signal.aborted) return;
    const forgotten = rejected.find(({ outcome, error }) => !outcome.awaited || isUnhandled(error));
    if (!forgotten) return;
    refuseOrWarn(links.rules.strict, "a step or wait was not awaited; await each of them", (problem) =>
      branches.reject(`${problem} ('${String(forgotten.name)}': ${describe(forgotten.error)})`),
    );
  }

  /** Names a running step for which the caller has stopped waiting. It warns of a step that was never awaited. */
  #abandonedStep(caller: Caller): string | undefined {
    // After a rejection, `Promise.all` does not wait for its other steps.
    if (this.context.branches.halt || this.#rejected.has(caller)) return undefined;
    for (const [{ awaited, fulfilled }, name] of this.#unseen.get(caller) ?? []) {
      if (awaited && !fulfilled) return name;
      if (awaited) continue;
      const { kind, queue } = this.context.item;
      warnOnce(`a handler of '${kind || queue}' did not await a step, so later steps run even if it fails; await it`);
    }
    return undefined;
  }
}
