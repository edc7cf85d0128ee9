import { Buffer } from "node:buffer";
import type { StepOptions } from "../checkpoints.js";
import { Cancelled } from "../items.js";
import type { Checkpoint } from "../messages.js";
import { checkOptions } from "../options.js";
import { describe, ERROR_BYTES_MAX, GiveBack, Reject } from "../verdicts.js";
import type { StepCall } from "./caught-errors.js";
import type { StepContext } from "./context.js";
import { PREFIX, prefixed } from "./scope.js";

type Work = () => unknown;
type Outcome = Pick<Checkpoint, "value" | "rejected">;

/** Runs the work of steps and stores its outcomes: `once`, `save` and `saved`. */
export class Effects {
  /** The steps that have started, and whose records are not stored yet. */
  #executing = 0;

  constructor(private readonly context: StepContext) {}

  async once(name: string, work: Work, options: StepOptions): Promise<unknown> {
    if (typeof work !== "function") throw new TypeError(`the step '${name}' needs a function, such as () => charge()`);
    checkOptions("the options of once", options, { attempts: true });
    const { attempts } = options;
    if (attempts !== undefined && !(Number.isInteger(attempts) && attempts >= 1)) {
      throw new RangeError(`attempts must be a whole number of 1 or more, not ${attempts}`);
    }
    return this.step(name, (call) => this.execute(call, work, attempts));
  }

  /** Replays the outcome of a step. If there is none, `run` must store one. */
  async step(name: string, run: (call: StepCall) => Promise<Checkpoint>): Promise<unknown> {
    const { branches, records, caught } = this.context;
    const { scope } = branches;
    branches.claim(name);
    const call = { scope, name, number: (scope.calls.get(name) ?? 0) + 1 };
    scope.calls.set(name, call.number);
    const errorsBefore = caught.count;
    await this.context.prepare(name);
    let stored: Checkpoint;
    try {
      caught.replay(call);
      stored = records.steps.get(scope.storedName(name)) ?? (await run(call));
    } catch (error) {
      scope.used.delete(name);
      throw error;
    }
    if (stored.rejected) throw new Reject(stored.value);
    caught.noteValue(errorsBefore);
    return records.decode(stored);
  }

  async execute(call: StepCall, work: Work, attempts?: number): Promise<Checkpoint> {
    this.checkRoom(call.name);
    this.context.caught.noteRun();
    this.#executing++;
    try {
      const outcome = await this.#outcome(call, work, attempts);
      return await this.context.records.write({ ...call.scope.address(call.name), ...outcome });
    } finally {
      this.#executing--;
    }
  }

  /** Nothing may start whose outcome could not be stored, or whose job has just been rejected. */
  checkRoom(name: string): void {
    const { branches, records } = this.context;
    if (branches.failure instanceof Reject) throw branches.halt!;
    if (!records.isFull(this.#executing)) return;
    throw branches.reject(
      `the step '${name}' cannot start, because the job's checkpoints are full and its value cannot be stored; ` +
        "use item.loop, or store large data elsewhere",
    );
  }

  async save(name: string, value: unknown): Promise<void> {
    const { branches, records } = this.context;
    const { scope } = branches;
    const previous = scope.saves.get(name);
    if (!previous) branches.claim(name);
    const fields = { ...scope.address(name), value: records.encode(name, value), replace: true };
    const written = Promise.all([previous, this.context.prepare(name)]).then(() => records.write(fields));
    scope.saves.set(name, written);
    await written;
  }

  async saved(name: string, fallback: unknown): Promise<unknown> {
    const { branches, records, item } = this.context;
    const { scope, outside } = branches;
    await Promise.all([scope.saves.get(name), outside.saves.get(name), records.load()]);
    item.signal.throwIfAborted();
    const stored = records.steps.get(scope.storedName(name)) ?? records.steps.get(name);
    return stored ? records.decode(stored) : fallback;
  }

  async #outcome(call: StepCall, work: Work, attempts: number | undefined): Promise<Outcome> {
    const { branches, records, caught } = this.context;
    let value: unknown;
    try {
      value = await branches.runStep(work);
    } catch (thrown) {
      if (branches.isHalt(thrown)) throw thrown;
      this.#checkNotInterrupted(call.name);
      if (thrown instanceof Reject) return { value: shortened(thrown.message), rejected: true };
      if (attempts !== undefined) return this.#countError(call, thrown, attempts);
      // The handler can no longer react to this error, and a wait must not hide it.
      if (branches.halt) throw branches.fail(thrown);
      if (!branches.insideStep) caught.note(call, thrown);
      throw thrown;
    }
    this.#checkNotInterrupted(call.name);
    return { value: records.encode(call.name, value) };
  }

  /** Ends the attempt, unless this is the step's last error, which becomes its rejection. */
  async #countError({ scope, name }: StepCall, thrown: unknown, attempts: number): Promise<Outcome> {
    const { branches, records, item, leased, links } = this.context;
    if (thrown instanceof GiveBack) throw branches.fail(thrown);
    const address = scope.address(prefixed(PREFIX.attempts, name));
    const count = (records.value<{ count: number }>(address.name)?.count ?? 0) + 1;
    const error = shortened(describe(thrown));
    if (count >= attempts || leased.last_attempt || item.attempts >= (links.route?.limits?.maxAttempts ?? Infinity)) {
      const message = `the step '${name}' failed after ${count} attempt${count === 1 ? "" : "s"}: ${error}`;
      return { value: message, rejected: true };
    }
    await records.write({ ...address, value: JSON.stringify({ count, error }), replace: true });
    throw branches.fail(thrown);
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

/** A node refuses NUL characters, and halves of surrogate pairs. */
function shortened(message: string): string {
  return Buffer.from(message.replaceAll("\0", " ").slice(0, ERROR_BYTES_MAX)).toString();
}
