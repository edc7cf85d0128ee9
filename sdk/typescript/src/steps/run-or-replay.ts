import type { Checkpoint } from "../base/messages.js";
import { checkOptions } from "../base/option-checks.js";
import { holdMsOf, Reject, verdictOf } from "../base/verdicts.js";
import { Shape, VALUE_OPTIONS, type ValueOptions } from "../values/declared-types.js";
import type { StepContext } from "./attempt-state.js";
import type { StepCall } from "./checkpoint-names.js";
import { overridesHandler, Unreadable } from "./endings.js";
import { Cancelled } from "./item.js";
import { attemptsAddress, type AttemptsRecord } from "./step-errors.js";
import type { StepOptions } from "./step-methods.js";

const ONCE_OPTIONS = { attempts: true, ...VALUE_OPTIONS } as const;

type Work = () => unknown;
type Outcome = Pick<Checkpoint, "value" | "rejected"> & { misfit?: string };

/** Runs the work of steps and stores its outcomes: `once`, `save` and `saved`. */
export class Effects {
  /** The steps that have started, and whose records are not stored yet. */
  #executing = 0;

  constructor(private readonly context: StepContext) {}

  async once(
    name: string,
    work: Work,
    options: StepOptions & ValueOptions,
    holdBack: () => Promise<void> | undefined,
  ): Promise<unknown> {
    if (typeof work !== "function") throw new TypeError(`the step '${name}' needs a function, such as () => charge()`);
    checkOptions("the options of once", options, ONCE_OPTIONS);
    const { attempts } = options;
    if (attempts !== undefined && !(Number.isInteger(attempts) && attempts >= 1)) {
      throw new RangeError(`attempts must be a whole number of 1 or more, not ${attempts}`);
    }
    const shape = new Shape(options);
    return this.step(name, shape, (call) => {
      const execute = () => this.execute(call, work, shape, attempts);
      return holdBack()?.then(execute) ?? execute();
    });
  }

  /** Replays the outcome of a step. If there is none, `run` must store one. */
  async step(name: string, shape: Shape, run: (call: StepCall) => Promise<Checkpoint>): Promise<unknown> {
    const { branches, records, storedErrors, values, turns, places } = this.context;
    const { scope } = branches;
    branches.claim(name);
    const call = { scope, name, number: (scope.calls.get(name) ?? 0) + 1 };
    scope.calls.set(name, call.number);
    await this.context.prepare(name);
    let stored: Checkpoint;
    try {
      storedErrors.replay(call);
      stored = records.steps.get(scope.storedName(name)) ?? (await (this.#resumeRejection(call) ?? run(call)));
    } catch (error) {
      scope.used.delete(name);
      throw error;
    }
    const position = records.positionOf(stored);
    records.trail.noteOutcome(stored, position);
    const noteStep = () => places.noteStep(stored.name, position);
    const turn = turns.ofStep(position, branches.runningCount === 1)?.then(noteStep);
    if (!turn) noteStep();
    if (stored.rejected) {
      if (turn) await turn;
      throw this.#rejectionOf(call, stored.value);
    }
    // A value that does not fit halts the attempt at once, before a concurrent step can start.
    const value = values.restore(`the step '${name}'`, records.decode(stored), shape);
    return turn ? (await Promise.all([value, turn]))[0] : value;
  }

  async execute(call: StepCall, work: Work, shape: Shape, attempts?: number): Promise<Checkpoint> {
    if (this.context.links.rules.inTransaction) await this.#checkNoTransaction(call.name);
    const recording = [this.context.acceptedSignals.record(), this.context.places.store()].filter((each) => !!each);
    if (recording.length > 0) await Promise.all(recording);
    await this.context.storedErrors.check();
    this.checkRoom(call.name);
    this.#executing++;
    try {
      const { misfit, ...outcome } = await this.#outcome(call, work, shape, attempts);
      const stored = await this.context.records.write({ ...call.scope.address(call.name), ...outcome });
      if (misfit === undefined) return stored;
      throw this.context.branches.reject(
        `the step '${call.name}' has run, but its value does not fit (${misfit}); correct the schema, and resume the job`,
      );
    } finally {
      this.#executing--;
    }
  }

  /** Nothing may start whose outcome could not be stored, or whose job has just been rejected or found unreadable. */
  checkRoom(name: string): void {
    const { branches, records } = this.context;
    if (overridesHandler(branches.failure)) throw branches.halt!;
    if (!records.isFull(this.#executing)) return;
    throw branches.reject(
      `the step '${name}' cannot start, because the job's checkpoints are full and its value cannot be stored; ` +
        "use item.loop, or store large data elsewhere",
    );
  }

  async save(name: string, value: unknown, options: ValueOptions): Promise<void> {
    checkOptions("the options of save", options, VALUE_OPTIONS);
    const { branches, records, values } = this.context;
    const { scope } = branches;
    const shape = (!options.schema && scope.shapes.get(name)) || new Shape(options);
    const previous = scope.saves.get(name);
    if (!previous) branches.claim(name);
    const encoded = values.encode(name, value, shape);
    const ready = Promise.all([encoded, previous, this.#checkNoTransaction(name), this.context.prepare(name)]);
    const written = ready.then(([text]) => {
      if (branches.failure instanceof Unreadable) throw branches.failure;
      return records.write({ ...scope.address(name), value: text, replace: true });
    });
    scope.saves.set(name, written);
    await written;
  }

  async saved(name: string, fallback: unknown, options: ValueOptions): Promise<unknown> {
    checkOptions("the options of saved", options, VALUE_OPTIONS);
    const { branches, records, item, values } = this.context;
    const { scope, outside } = branches;
    const shape = new Shape(options);
    if (shape.schema) scope.shapes.set(name, shape);
    await Promise.all([scope.saves.get(name), outside.saves.get(name), records.load()]);
    item.signal.throwIfAborted();
    const stored = records.steps.get(scope.storedName(name)) ?? records.steps.get(name);
    if (!stored) return fallback;
    records.trail.reach(stored.name);
    if (stored.rejected) {
      throw this.#rejectionOf({ scope: stored.name === name ? outside : scope, name, number: 1 }, stored.value);
    }
    // No other worker could help with a value that this attempt has saved, so a misfit rejects the job.
    if (shape.schema && scope.saves.has(name)) await values.encode(name, records.decode(stored), shape);
    return values.restore(`the saved value '${name}'`, records.decode(stored), shape);
  }

  async #outcome(call: StepCall, work: Work, shape: Shape, attempts: number | undefined): Promise<Outcome> {
    const { branches, errors, values, awaits } = this.context;
    let value: unknown;
    try {
      value = await branches.runStep(work, (step) => awaits.finish(step).then(() => errors.noteReturn(step)));
    } catch (thrown) {
      if (branches.isHalt(thrown)) throw thrown;
      this.#checkNotInterrupted(call.name);
      this.context.holdMs = Math.max(this.context.holdMs, holdMsOf(verdictOf(thrown)));
      return { value: await errors.stepFailed(call, thrown, attempts), rejected: true };
    }
    this.#checkNotInterrupted(call.name);
    return values.encodeOutcome(call.name, value, shape);
  }

  /** A worker can crash between the record of a step's last error and the step's outcome. */
  #resumeRejection(call: StepCall): Promise<Checkpoint> | undefined {
    const value = this.#attemptsOf(call)?.rejection;
    if (value === undefined) return undefined;
    return this.context.records.write({ ...call.scope.address(call.name), value, rejected: true });
  }

  /** It is made only of what is stored, so it is the same in the first run and in a replay. */
  #rejectionOf(call: StepCall, text = ""): Reject {
    const { failure, rejection } = this.#attemptsOf(call) ?? {};
    return Object.assign(new Reject(text), failure && rejection === text ? { failure } : {});
  }

  #attemptsOf(call: StepCall): AttemptsRecord | undefined {
    return this.context.records.value(attemptsAddress(call).name);
  }

  async #checkNoTransaction(step: string): Promise<void> {
    const { branches, links } = this.context;
    try {
      if (!(await links.rules.inTransaction?.())) return;
    } catch (error) {
      throw branches.fail(error);
    }
    throw branches.reject(
      "a step runs inside a database transaction, whose rollback would undo the work of a stored step; " +
        `move the transaction into the step '${step}'`,
    );
  }

  /** A step that was aborted may have returned before its work was complete. */
  #checkNotInterrupted(step: string): void {
    const { signal } = this.context.item;
    if (signal.reason instanceof Cancelled && signal.reason.reason === "max-runtime") {
      this.context.links.warn(
        "a step ran past maxRuntimeMs, so it is not stored and will run again; raise maxRuntimeMs or divide the step",
        { step },
      );
    }
    signal.throwIfAborted();
  }
}
