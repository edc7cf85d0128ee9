import { setImmediate as nextTurn } from "node:timers/promises";
import { Waiting } from "../checkpoints.js";
import { refuseOrWarn } from "../strictness.js";
import { describe, Reject } from "../verdicts.js";
import type { StepContext } from "./context.js";
import { isUnhandled, mayStayUnhandled } from "./unhandled.js";

/** `await` calls the `then` of a subclass, which it skips for a plain promise. */
class Watched extends Promise<unknown> {
  declare awaited?: boolean;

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

/** Finds a forgotten `await`: a call that has thrown, and at which the handler, round or step that made it never looked. */
export class Awaits {
  readonly #rejected = new WeakMap<object, Rejected[]>();

  constructor(private readonly context: StepContext) {}

  /** Returns the promise for the handler. */
  watch(name: unknown, outcome: Promise<unknown>): Promise<never> {
    const { branches, rejections, item } = this.context;
    const { caller } = branches;
    outcome.catch((error: unknown) => {
      if (error instanceof Reject) rejections.add(error);
      // A replay throws a stored outcome at once, which can be long before the handler awaits it.
      if (error instanceof Reject || error === item.signal.reason) mayStayUnhandled(error);
      if (!this.#rejected.has(caller)) this.#rejected.set(caller, []);
      this.#rejected.get(caller)!.push({ name, outcome, error });
    });
    return Object.setPrototypeOf(outcome, Watched.prototype) as Promise<never>;
  }

  /** Call it when a handler, round or step has returned. It waits for that caller's calls, and then checks them. */
  async finish(caller = this.context.branches.caller): Promise<void> {
    const { branches, item, links } = this.context;
    const hasCaughtWait = this.#rejected
      .get(caller)
      ?.some((each) => each.error instanceof Waiting && each.outcome.awaited);
    while (caller.running.size > 0) await Promise.all(caller.running);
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
}
