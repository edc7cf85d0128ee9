import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate as nextTurn } from "node:timers/promises";
import { mayStayUnhandled } from "../base/unhandled-rejections.js";
import { describe, Reject } from "../base/verdicts.js";
import { checkName } from "../client/node-checks.js";
import { Scope } from "./checkpoint-names.js";
import { replaces, type Thrown } from "./endings.js";
import { Waiting } from "./step-methods.js";

/** A handler that retries in a loop would catch `Waiting` for ever. After so many refused steps, it is left behind. */
const REFUSALS_MAX = 100;

/** The handler, a round or the work of a step. */
export interface Caller {
  running: Set<Promise<unknown>>;
  /** An inner step that has failed. Its error is then the error of this step too. */
  failed?: Thrown & { name: string };
}

/** A step whose work is running. If a halt is thrown inside it, what it returns or throws is not its outcome. */
interface RunningStep extends Caller {
  parent?: RunningStep;
  halt?: Error;
  abandon?: (thrown: Error) => void;
  hasCalled?: boolean;
  ended?: boolean;
  /** The names that its work has claimed. */
  claims: [used: Set<string>, name: string][];
}

const place = new AsyncLocalStorage<{ owner: Branches; scope: Scope; step?: RunningStep }>();

/**
 * Tracks the concurrent calls of one attempt, and halts them.
 *
 * A wait, or a write that fails, halts the attempt: steps that have been called still finish and are stored, later ones
 * are refused, and it no longer matters how the handler ends. That is why no `catch` in a handler can swallow a wait, or
 * mistake a step that was not stored for a step that has failed.
 *
 * A step ends only after its inner steps, and can start them even if the handler has ended.
 */
export class Branches {
  readonly outside = new Scope();
  /** The handler has returned, or has made a call after a failure. */
  triedToContinue = false;
  readonly #running = new Set<Promise<unknown>>();
  /** Resumes the waits that are letting the handler's other branches proceed. */
  readonly #waiters: (() => void)[] = [];
  readonly #halts: Error[] = [];
  #failure?: Error;
  #ended = false;
  #refusals = 0;
  /** Whether the steps that are running can still start inner steps. */
  #sparesRunningSteps = true;

  constructor(private readonly abandonHandler: () => void) {}

  /** What further calls throw. */
  get halt(): Error | undefined {
    return this.#halts.at(-1);
  }

  /** The error with which the attempt ends, whatever the handler catches. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** The caller's scope. */
  get scope(): Scope {
    return this.#place?.scope ?? this.outside;
  }

  get insideStep(): boolean {
    return this.#place?.step !== undefined;
  }

  /** How many calls have not ended yet. */
  get runningCount(): number {
    return this.#running.size;
  }

  get caller(): Caller {
    return this.#runningStep ?? this.scope;
  }

  /** A timer or a callback can keep the context of a step that has ended. */
  get #runningStep(): RunningStep | undefined {
    const step = this.#place?.step;
    return step?.ended ? undefined : step;
  }

  /** A connection pool can call one job's code in the asynchronous context of another. */
  get #place() {
    const current = place.getStore();
    return current?.owner === this ? current : undefined;
  }

  isHalt(thrown: unknown): boolean {
    return this.#halts.includes(thrown as Error);
  }

  /** Runs a call of the handler, unless the attempt has halted. */
  start<V>(call: () => Promise<unknown>, onRefusal?: () => void): Promise<V> {
    const [scope, enclosing] = [this.scope, this.#place?.step];
    const refusal = this.#refusal(scope);
    if (this.#failure && !enclosing && !this.#ended) this.triedToContinue = true;
    if (refusal) onRefusal?.();
    if (refusal && (this.halt || enclosing?.failed) && ++this.#refusals > REFUSALS_MAX) {
      enclosing?.abandon?.(refusal);
      if (this.halt) this.abandonHandler();
      return new Promise(() => {});
    }
    const outcome = refusal ? Promise.reject(refusal) : call();
    const noteHalt = (thrown: unknown) => {
      if (enclosing && this.isHalt(thrown)) enclosing.halt = this.halt;
    };
    // This also keeps a step that the handler awaits only later from ending the process as an unhandled rejection.
    const settled: Promise<unknown> = outcome.catch(noteHalt).then(() => {
      this.#running.delete(settled);
      scope.running.delete(settled);
      enclosing?.running.delete(settled);
      if (this.#waiters.length > 0) void this.#resumeWaitersIfIdle();
    });
    this.#running.add(settled);
    scope.running.add(settled);
    enclosing?.running.add(settled);
    if (enclosing) enclosing.hasCalled = true;
    return outcome as Promise<V>;
  }

  #refusal(scope: Scope): Error | undefined {
    const step = this.#runningStep;
    if (step && !step.halt && this.#sparesRunningSteps) return step.failed && asError(step.failed.error);
    if (this.halt) return this.halt;
    if (this.#ended) return new Error("the handler has ended; await each step");
    if (!scope.ended) return undefined;
    return this.reject(`a step of ${scope.label} was called after its round has ended; await each step in its round`);
  }

  claim(name: string, used = this.scope.used, advice = "use item.loop, or add a number or an id to the name"): void {
    checkName(name);
    if (used.has(name)) throw this.reject(`the name '${name}' is used twice in one attempt; ${advice}`);
    used.add(name);
    for (let step = this.#place?.step; step; step = step.parent) step.claims.push([used, name]);
  }

  /**
   * Runs the work of a step, and then `finish` if the work has made calls. If it fails, the names that it has claimed are
   * free for the next call of that step.
   */
  async runStep(work: () => unknown, finish: (step: Caller) => Promise<void>): Promise<unknown> {
    const step: RunningStep = { parent: this.#place?.step, claims: [], running: new Set() };
    try {
      const value = await new Promise((resolve, reject) => {
        step.abandon = reject;
        Promise.resolve(place.run({ owner: this, scope: this.scope, step }, work)).then(resolve, reject);
      });
      if (step.hasCalled) await finish(step);
      if (step.halt) throw step.halt;
      if (step.failed) throw step.failed.error;
      return value;
    } catch (thrown) {
      while (step.running.size > 0) await Promise.all(step.running);
      if (!(thrown instanceof Reject)) for (const [used, name] of step.claims) used.delete(name);
      throw step.halt ?? thrown;
    } finally {
      step.ended = true;
    }
  }

  /** Makes an error that of the caller's step, whatever its work catches. Returns false outside a step. */
  failEnclosingStep(name: string, error: unknown): boolean {
    const step = this.#runningStep;
    if (step) step.failed ??= { name, error };
    return step !== undefined;
  }

  runRound(scope: Scope, body: () => unknown): unknown {
    return place.run({ owner: this, scope }, body);
  }

  /** Resolves when the calls that are running now have ended. */
  async drain(): Promise<void> {
    await Promise.all(this.#running);
  }

  /** Refuses further calls. */
  end(): void {
    this.#ended = true;
  }

  /** Resolves when no other branch of the handler runs a step. One of them may be about to request the signal. */
  async letOthersProceed(): Promise<void> {
    // Steps that contain waits would wait for each other.
    if (this.insideStep) return;
    await new Promise<void>((resume) => {
      this.#waiters.push(resume);
      void this.#resumeWaitersIfIdle();
    });
  }

  async #resumeWaitersIfIdle(): Promise<void> {
    await nextTurn();
    if (this.#running.size <= this.#waiters.length) for (const resume of this.#waiters.splice(0)) resume();
  }

  /** Halts the attempt because the job waits. Like `fail` and `reject`, it returns what the caller must throw. */
  wait(what: string): Error {
    return this.halt ?? this.#haltWith(new Waiting(`the job waits for ${what}`));
  }

  /** The first failure ends the attempt, unless a later one matters more. */
  fail(error: unknown): Error {
    this.#sparesRunningSteps = false;
    return this.failAfterRunningSteps(error);
  }

  /** Like `fail`, but the steps that are running finish with their inner steps. */
  failAfterRunningSteps(error: unknown): Error {
    if (this.#failure && !replaces(error, this.#failure)) return this.halt!;
    this.#failure = asError(error);
    // A handler compensates for a `Reject`, but a step whose value cannot be stored has succeeded.
    return this.#haltWith(error instanceof Reject ? new Error(error.message) : this.#failure);
  }

  reject(message: string): Error {
    return this.fail(new Reject(message));
  }

  #haltWith(halt: Error): Error {
    this.#halts.push(mayStayUnhandled(halt));
    return halt;
  }
}

function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(describe(thrown));
}
