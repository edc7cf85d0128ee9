import { setImmediate as nextTurn } from "node:timers/promises";
import { isUnhandled, mayStayUnhandled } from "../base/unhandled-rejections.js";
import { describe, Reject } from "../base/verdicts.js";
import { warnOnce } from "../base/warnings.js";
import type { StepContext } from "./attempt-state.js";
import type { Caller } from "./branches.js";
import { Waiting } from "./step-methods.js";

interface Rejected {
  name: unknown;
  outcome: Watched;
  error: unknown;
}

interface Started {
  name: string;
  /** Resolves when a step has ended. A pause has none, because it ends only after the other calls. */
  ended?: Promise<unknown>;
}

/** A wait that has not ended with an outcome. */
interface OpenWait {
  name: string;
  /** Whether it waits for a signal without a timeout. */
  isEndless: boolean;
  isRaced?: boolean;
}

const RACE_ADVICE = "give the wait a timeoutMs, or use waitForAny for the first of several signals";

/** Finds the calls whose outcomes a handler, round or step has not seen, because of a forgotten `await` or a race. */
export class Awaits {
  readonly #rejected = new WeakMap<object, Rejected[]>();
  /** The names of the steps whose values have not reached their caller yet. */
  readonly #unseen = new WeakMap<object, Map<Watched, string>>();
  readonly #openWaits = new WeakMap<object, Map<Watched, OpenWait>>();
  /** The steps and pauses that may still lack an `await`, in the order of their calls. */
  readonly #started = new WeakMap<object, Map<Watched, Started>>();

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
    this.#noteStart(outcome, { name, ended: outcome.catch(() => undefined) });
    if (insideStep) return this.watch(name, outcome);
    outcome.onRace = () => this.#refuseRace(name);
    const unseen = this.#unseen.get(caller) ?? new Map<Watched, string>();
    this.#unseen.set(caller, unseen.set(outcome, name));
    return this.watch(name, outcome, () => {
      if (outcome.awaited) unseen.delete(outcome);
      else outcome.fulfilled = true;
    });
  }

  /** Like `watch`, for a wait. A race alone is no mistake, because a pool awaits its losers later. */
  watchWait(name: unknown, outcome: Watched, isEndless: boolean): Promise<never> {
    const { insideStep, caller } = this.context.branches;
    if (insideStep) return this.watch(name, outcome);
    const wait: OpenWait = { name: String(name), isEndless };
    const open = this.#openWaits.get(caller) ?? new Map<Watched, OpenWait>();
    this.#openWaits.set(caller, open.set(outcome, wait));
    const watched = this.watch(name, outcome, () => open.delete(outcome));
    outcome.onRace = () => (wait.isRaced = true);
    outcome.passesOnRace = true;
    return watched;
  }

  watchPause(name: string, outcome: Promise<never>): Promise<never> {
    this.#noteStart(outcome, { name });
    return outcome;
  }

  /**
   * Call it before the work of a step. An awaited step does not overtake a step or pause that nobody has awaited, so a
   * forgotten `await` cannot ship an order before its charge has failed.
   */
  holdBack(step: Watched): Promise<void> | undefined {
    const { caller } = this.context.branches;
    if (!step.awaited || !this.#unawaitedBefore(step, caller)) return undefined;
    this.#warnOfUnawaited();
    return this.#awaitEarlier(step, caller);
  }

  /** Call it when a handler, round or step has returned. It waits for that caller's calls, and then checks them. */
  async finish(caller = this.context.branches.caller): Promise<void> {
    const { branches, item, turns } = this.context;
    const [wasHalted, hasCaught] = [branches.halt !== undefined, this.#rejected.has(caller)];
    // A call that only waits for its turn has not been abandoned.
    while (turns.isBusy && caller.running.size > 0) await nextTurn();
    const hasCaughtWait = this.#rejected
      .get(caller)
      ?.some((each) => each.error instanceof Waiting && each.outcome.awaited);
    const abandoned = this.#abandonedStep(caller);
    while (caller.running.size > 0) await Promise.all(caller.running);
    if (!wasHalted && branches.halt instanceof Waiting && !item.signal.aborted) this.#reportOpenWait(caller, hasCaught);
    // If that step has failed since, a retry would run it again after its fallback.
    if (abandoned !== undefined && !item.signal.aborted) {
      throw branches.reject(
        "a step was not awaited to its end; await each step, and put a race or a timeout inside the step " +
          `('${abandoned}' was still running, and may have had its effect)`,
      );
    }
    const rejected = this.#rejected.get(caller);
    if (!rejected) return;
    // A promise that was derived from a call, such as that of an async function, shows up as an unhandled rejection.
    await nextTurn();
    if (hasCaughtWait || branches.failure || caller.failed || item.signal.aborted) return;
    const forgotten = rejected.find(({ outcome, error }) => !outcome.awaited || isUnhandled(error));
    if (!forgotten) return;
    const { name, error } = forgotten;
    throw branches.reject(`a step or wait was not awaited; await each of them ('${String(name)}': ${describe(error)})`);
  }

  /** Names a running step for which the caller has stopped waiting. It warns of a step that was never awaited. */
  #abandonedStep(caller: Caller): string | undefined {
    // After a rejection, `Promise.all` does not wait for its other steps.
    if (this.context.branches.halt || this.#rejected.has(caller)) return undefined;
    for (const [{ awaited, fulfilled }, name] of this.#unseen.get(caller) ?? []) {
      if (awaited && !fulfilled) return name;
      if (!awaited) this.#warnOfUnawaited();
    }
    return undefined;
  }

  /** The caller has returned without a wait that it had awaited, and which now makes the job wait. */
  #reportOpenWait(caller: Caller, hasCaught: boolean): void {
    const { branches, links } = this.context;
    const open = [...(this.#openWaits.get(caller) ?? [])].flatMap(([{ awaited }, wait]) => (awaited ? [wait] : []));
    const losers = open.filter(({ isRaced }) => isRaced);
    const loser = losers.find(({ isEndless }) => isEndless) ?? losers[0];
    const wait = loser ?? (hasCaught ? undefined : open[0]);
    // A rejection can end a pool early. A race of async functions looks like a `Promise.all` in which one has thrown.
    // A loser that ends by itself only delays the job.
    if (loser?.isEndless && !hasCaught) {
      branches.reject(`the handler returned before the wait '${loser.name}', which has lost a race; ${RACE_ADVICE}`);
    } else if (wait) {
      links.warn(
        `the handler returned before its wait '${wait.name}' was over, so the job keeps waiting; instead of a race, ${RACE_ADVICE}`,
        { wait: wait.name },
      );
    }
  }

  #noteStart(outcome: Watched, call: Started): void {
    const { caller } = this.context.branches;
    this.#started.set(caller, (this.#started.get(caller) ?? new Map<Watched, Started>()).set(outcome, call));
  }

  #unawaitedBefore(step: Watched, caller: Caller): [Watched, Started] | undefined {
    const started = this.#started.get(caller);
    if (!started?.has(step)) return undefined;
    for (const [outcome, call] of started) {
      if (outcome === step) break;
      if (!outcome.awaited) return [outcome, call];
      started.delete(outcome);
    }
    return undefined;
  }

  async #awaitEarlier(step: Watched, caller: Caller): Promise<void> {
    const { branches, item } = this.context;
    for (let earlier; (earlier = this.#unawaitedBefore(step, caller));) {
      const [outcome, { name, ended }] = earlier;
      await (ended ?? nextTurn());
      item.signal.throwIfAborted();
      if (caller.failed) throw caller.failed.error;
      const rejected = this.#rejected.get(caller)?.find((each) => each.outcome === outcome);
      if (rejected && branches.halt) throw branches.halt;
      if (!outcome.awaited && (rejected || !ended)) {
        throw branches.reject(
          "a step or pause was not awaited before the next step; await it, or pass both to Promise.all or " +
            `Promise.allSettled ('${name}'${rejected ? `: ${describe(rejected.error)}` : ""})`,
        );
      }
      this.#started.get(caller)!.delete(outcome);
    }
  }

  /** The loser could not be stopped, and a replay could have another winner. */
  #refuseRace(name: string): void {
    this.context.branches.reject(
      `a step takes part in a race; put Promise.race, Promise.any or a timeout inside the step '${name}'`,
    );
  }

  #warnOfUnawaited(): void {
    const { kind, queue } = this.context.item;
    warnOnce(
      `a handler of '${kind || queue}' did not await a step or pause before it continued; await it, or use Promise.all ` +
        "to run it beside others",
    );
  }
}

/** The promise of a call. It notes what the handler does with it. */
class Watched extends Promise<unknown> {
  declare awaited?: boolean;
  declare fulfilled?: boolean;
  /** Called when the promise is passed to `Promise.race` or `Promise.any`. */
  declare onRace?: () => void;
  /** Whether `onRace` also applies to the promises that follow from this one. */
  declare passesOnRace?: boolean;

  static {
    // `await`, `then` and the combinators all read this first. With this answer, a combinator calls `then` directly.
    Reflect.defineProperty(this.prototype, "constructor", {
      get(this: Watched) {
        if (this !== Watched.prototype) this.awaited = true;
        return Promise;
      },
    });
  }

  override then<A, B>(
    fulfilled?: ((value: unknown) => A | PromiseLike<A>) | null,
    rejected?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    if (this.onRace && fulfilled && rejected && isCalledByRace()) this.onRace();
    const next = super.then(fulfilled, rejected);
    if (this.passesOnRace) {
      Object.assign(Object.setPrototypeOf(next, Watched.prototype), { onRace: this.onRace, passesOnRace: true });
    }
    return next;
  }
}

/** Only the caller of `then` tells a race from `Promise.all`. */
function isCalledByRace(): boolean {
  const [trace, limit] = [{ stack: "" }, Error.stackTraceLimit];
  Reflect.set(Error, "stackTraceLimit", 1);
  Error.captureStackTrace(trace, Reflect.get(Watched.prototype, "then"));
  Reflect.set(Error, "stackTraceLimit", limit);
  return /\bat (Promise|Function)\.(race|any) /.test(trace.stack);
}
