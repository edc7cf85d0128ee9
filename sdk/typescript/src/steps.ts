import { AsyncLocalStorage } from "node:async_hooks";
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { types } from "node:util";
import { listCheckpoints, TimedOut, valueOf, Waiting } from "./checkpoints.js";
import type { GatherOptions, Steps } from "./checkpoints.js";
import { checkName, CHECKPOINT_NAME_BYTES_MAX } from "./checks.js";
import type { MakeCall } from "./declaring.js";
import { QueratorError } from "./errors.js";
import type { Item } from "./items.js";
import type { Checkpoint, QueueCheckpointRequest, QueueLeaseItem } from "./messages.js";
import { checkOptions } from "./options.js";
import { Gather, Wait, writeValue, type NextItem } from "./outputs.js";
import { checkedMs, YEAR_MS } from "./time.js";
import { describe, ERROR_BYTES_MAX, Reject } from "./verdicts.js";

const SIGNALS_MAX = 32;
const WAIT_MS_MAX = 100 * YEAR_MS;
/** A handler that retries in a loop would catch `Waiting` for ever. After so many refused steps, it is left behind. */
const REFUSALS_MAX = 100;

interface EnclosingStep {
  halt?: Error;
  abandon?: (halt: Error) => void;
}

/** The step whose work is running. If a halt is thrown inside it, what it returns or throws is not its outcome. */
const enclosingStep = new AsyncLocalStorage<EnclosingStep>();

/** How steps reach the node and the clock. */
export interface StepLinks {
  call: MakeCall;
  now: () => number;
}

/**
 * Runs the steps of one attempt.
 *
 * A wait, or a write that fails, halts the attempt: steps that have been called still finish and are stored, later ones
 * are refused, and `run` ignores how the handler ends. That is why no `catch` in a handler can swallow a wait, or mistake
 * a step that was not stored for a step that has failed.
 */
export class StepRunner {
  readonly #steps = new Map<string, Checkpoint>();
  readonly #signals = new Map<string, Checkpoint>();
  readonly #used = new Set<string>();
  /** The latest write of each name that `save` has used. Writes of one name are sent in order. */
  readonly #saves = new Map<string, Promise<unknown>>();
  readonly #running = new Set<Promise<unknown>>();
  /** Resumes the waits that are letting the handler's other branches proceed. */
  readonly #waiters: (() => void)[] = [];
  #loaded?: Promise<void>;
  #halt?: Error;
  #failure?: Error;
  #gather?: Gather;
  #wait?: { until: string[]; deadline: number };
  #ended = false;
  #refusals = 0;
  #abandon?: (nothing: undefined) => void;

  constructor(
    private readonly item: Item,
    private readonly leased: QueueLeaseItem,
    private readonly links: StepLinks,
  ) {}

  /** The methods for the item. They need no `this`, so a handler can destructure them. */
  methods(): Steps {
    return {
      once: (name, work) => this.#start(() => this.#once(name, work)),
      save: (name, value) => this.#start(() => this.#save(name, value)),
      saved: (name, fallback) => this.#start(() => this.#saved(name, fallback)),
      pause: (name, until) => this.#start(() => this.#pause(name, until)),
      waitFor: (name, options = {}) => this.#start(() => this.#waitFor(name, options)),
      waitForAny: (names, options = {}) => this.#start(() => this.#waitForAny(names, options)),
      gather: (name: string, parts: Iterable<NextItem>, options = {}) =>
        this.#start<never>(() => this.#join(name, parts, options)),
    };
  }

  /** Ends as the handler does, unless the attempt was halted. */
  async run(handler: () => Promise<unknown>): Promise<unknown> {
    let returned: unknown;
    try {
      returned = await new Promise((resolve, reject) => {
        this.#abandon = resolve;
        this.#runToEnd(handler).then(resolve, reject);
      });
    } catch (thrown) {
      if (!this.#halt) throw thrown;
    }
    if (this.#failure) throw this.#failure;
    const wait = this.#wait && new Wait(this.#wait.until, this.#wait.deadline - this.links.now());
    return this.#gather ?? wait ?? returned;
  }

  /** Runs the handler within `run`. It resolves if the job waits, and throws if the attempt has failed. */
  async supervise(handler: () => unknown): Promise<unknown> {
    let returned: unknown;
    try {
      returned = await handler();
    } catch (thrown) {
      if (!this.#halt) throw thrown;
    }
    // A middleware may have made the whole handler a step, which cannot end before this returns.
    if (this.#halt && !enclosingStep.getStore()) await Promise.all(this.#running);
    if (this.#failure) throw this.#failure;
    return returned;
  }

  async #runToEnd(handler: () => Promise<unknown>): Promise<unknown> {
    try {
      return await handler();
    } catch (thrown) {
      // A wait that starts only after this failure must not hide it.
      if (!this.#halt && this.#running.size > 0) this.#fail(thrown);
      throw thrown;
    } finally {
      await this.#drain();
    }
  }

  async #drain(): Promise<void> {
    this.#ended = true;
    if (this.#running.size > 0) await Promise.all(this.#running);
  }

  #start<V>(step: () => Promise<unknown>): Promise<V> {
    if (this.#halt && ++this.#refusals > REFUSALS_MAX) {
      enclosingStep.getStore()?.abandon?.(this.#halt);
      if (!this.#ended) void this.#drain().then(() => this.#abandon?.(undefined));
      return new Promise(() => {});
    }
    const refusal = this.#halt ?? (this.#ended && new Error("the handler has ended; await each step"));
    const outcome = refusal ? Promise.reject(refusal) : step();
    const enclosing = enclosingStep.getStore();
    const noteHalt = (thrown: unknown) => {
      if (enclosing && (thrown instanceof Waiting || thrown === this.#halt)) enclosing.halt = this.#halt;
    };
    // This also keeps a step that the handler awaits only later from ending the process as an unhandled rejection.
    const settled: Promise<unknown> = outcome.catch(noteHalt).then(() => {
      this.#running.delete(settled);
      if (this.#waiters.length > 0) void this.#resumeWaitersIfIdle();
    });
    this.#running.add(settled);
    return outcome as Promise<V>;
  }

  /** Resolves when no other branch of the handler runs a step. One of them may be about to request the signal. */
  async #letOthersProceed(): Promise<void> {
    // Steps that contain waits would wait for each other.
    if (enclosingStep.getStore()) return;
    await new Promise<void>((resume) => {
      this.#waiters.push(resume);
      void this.#resumeWaitersIfIdle();
    });
  }

  async #resumeWaitersIfIdle(): Promise<void> {
    await nextTurn();
    if (this.#running.size <= this.#waiters.length) for (const resume of this.#waiters.splice(0)) resume();
  }

  async #once(name: string, work: () => unknown): Promise<unknown> {
    if (typeof work !== "function") throw new TypeError(`the step '${name}' needs a function, such as () => charge()`);
    this.#claim(name);
    await this.#load();
    return this.#outcome(name, work);
  }

  async #outcome(name: string, work: () => unknown): Promise<unknown> {
    const stored = this.#steps.get(name) ?? (await this.#write(await this.#execute(name, work)));
    if (stored.rejected) throw new Reject(stored.value);
    return valueOf(stored);
  }

  async #execute(name: string, work: () => unknown): Promise<QueueCheckpointRequest> {
    const step: EnclosingStep = {};
    let value: unknown;
    try {
      value = await new Promise((resolve, reject) => {
        step.abandon = (halt) => reject((step.halt = halt));
        Promise.resolve(enclosingStep.run(step, work)).then(resolve, reject);
      });
      if (step.halt) throw step.halt;
    } catch (thrown) {
      if (step.halt) throw step.halt;
      this.item.signal.throwIfAborted();
      if (!(thrown instanceof Reject)) {
        // The signal that a concurrent wait needs may depend on this step, so the job must be retried instead.
        const isBesideWait = this.#halt !== undefined || (this.#waiters.length > 0 && !enclosingStep.getStore());
        throw isBesideWait && !(thrown instanceof Waiting) ? this.#fail(thrown) : thrown;
      }
      const message = Buffer.from(thrown.message.replaceAll("\0", " ").slice(0, ERROR_BYTES_MAX)).toString();
      return { name, value: message, rejected: true };
    }
    // A step that was aborted may have returned before its work was complete.
    this.item.signal.throwIfAborted();
    try {
      return { name, value: writeValue("checkpoint", value ?? null) };
    } catch (cause) {
      throw this.#fail(unstorable(name, cause));
    }
  }

  async #save(name: string, value: unknown): Promise<void> {
    const previous = this.#saves.get(name);
    const fields = { name, value: writeValue("checkpoint", value ?? null), replace: true };
    if (!previous) this.#claim(name);
    const written = (previous ?? this.#load()).then(() => this.#write(fields));
    this.#saves.set(name, written);
    await written;
  }

  async #saved(name: string, fallback: unknown): Promise<unknown> {
    await (this.#saves.get(name) ?? this.#load());
    const stored = this.#steps.get(name);
    return stored ? valueOf(stored) : fallback;
  }

  async #pause(name: string, until: number | Date): Promise<void> {
    const ms = types.isDate(until) ? Math.max(until.getTime() - this.links.now(), 0) : until;
    const deadline = await this.#deadline(name, checkedMs("a pause", ms, 0, WAIT_MS_MAX));
    if (this.links.now() < deadline) throw await this.#suspend([], deadline);
  }

  async #deadline(name: string, ms: number): Promise<number> {
    return Date.parse(String(await this.#once(name, () => new Date(this.links.now() + ms))));
  }

  async #waitFor(name: string, options: { timeoutMs?: number; default?: unknown }): Promise<unknown> {
    checkOptions("the options of waitFor", options, { timeoutMs: true, default: true });
    this.#claim(name, "signal");
    const signal = await this.#firstSignal([name], options.timeoutMs);
    if (signal) return valueOf(signal);
    if ("default" in options) return options.default;
    throw new TimedOut(`the signal '${name}' did not arrive in time`);
  }

  async #waitForAny(names: readonly string[], options: { timeoutMs?: number }): Promise<unknown> {
    checkOptions("the options of waitForAny", options, { timeoutMs: true });
    if (typeof names === "string" || !names?.length) throw new TypeError("waitForAny needs an array of signal names");
    if (names.length > SIGNALS_MAX) throw new RangeError(`waitForAny takes up to ${SIGNALS_MAX} names`);
    names.forEach(checkName);
    const step = stepName("first", names);
    this.#claim(step);
    await this.#load();
    const first = this.#steps.has(step) ? undefined : await this.#firstSignal(names, options.timeoutMs);
    const name = await this.#outcome(step, () => first?.name);
    if (typeof name !== "string") throw new TimedOut(`none of the signals ${names.join(", ")} arrived in time`);
    return { name, value: valueOf(this.#signals.get(name)!) };
  }

  /** Resolves to nothing after the timeout. The node decides between a timeout and a late signal. */
  async #firstSignal(names: readonly string[], timeoutMs: number | undefined): Promise<Checkpoint | undefined> {
    if (timeoutMs !== undefined) checkedMs("timeoutMs", timeoutMs, 0, WAIT_MS_MAX);
    await this.#load();
    // A node lists the signals in the order in which they arrived.
    const first = [...this.#signals.values()].find((signal) => names.includes(signal.name) && !signal.timed_out);
    const open = names.filter((name) => !this.#signals.has(name));
    if (first || open.length === 0) return first;
    const deadline = timeoutMs === undefined ? Infinity : await this.#deadline(stepName("deadline", names), timeoutMs);
    if (this.links.now() < deadline) throw await this.#suspend(open, deadline);
    for (const name of open) {
      const winner = await this.#write({ name, timed_out: true });
      if (!winner.timed_out) return winner;
    }
    return undefined;
  }

  async #join(name: string, parts: Iterable<NextItem>, options: GatherOptions & { combine?: Combine }) {
    checkOptions("the options of gather", options, { combine: true, timeoutMs: true, requireSuccess: true });
    const { combine = (results) => results, ...waiting } = options;
    this.#claim(name);
    await this.#load();
    const last = this.#gather?.name ?? this.leased.gather;
    if (this.#steps.has(name) || last === name) return this.#outcome(name, async () => combine(await this.#results()));
    if (last && !this.#steps.has(last)) {
      throw this.#fail(new Error(`the gather '${name}' cannot start before the result of '${last}' is stored`));
    }
    this.#gather = new Gather(name, parts, waiting);
    await this.#letOthersProceed();
    throw (this.#halt ??= new Waiting(`the job waits for the parts of '${name}'`));
  }

  async #results(): Promise<unknown[]> {
    const { parts } = this.item;
    const results: unknown[] = [];
    try {
      for await (const { ok, number, result = null, reason, error } of parts) {
        if (!ok) throw new Reject(`${parts.failed} of ${parts.total} parts failed; part ${number}: ${error || reason}`);
        results.push(result);
      }
      if (!parts.ok) throw new Reject(`only ${parts.completed} of ${parts.total} parts completed in time`);
      if (results.length < parts.total) throw new Error(`the node listed ${results.length} of ${parts.total} results`);
    } catch (error) {
      throw error instanceof Reject ? error : this.#fail(error);
    }
    return results;
  }

  #claim(name: string, space = "step"): void {
    checkName(name);
    if (this.#used.has(`${space} ${name}`)) {
      throw new Error(`the ${space} '${name}' is used twice in one attempt; in a loop, add the index to its name`);
    }
    this.#used.add(`${space} ${name}`);
  }

  /** In a queue that cannot store checkpoints, this fails before the first step has had any effect. */
  async #load(): Promise<void> {
    if (this.leased.has_checkpoints !== false) await (this.#loaded ??= this.#list());
    this.item.signal.throwIfAborted();
  }

  async #list(): Promise<void> {
    try {
      for (const stored of await listCheckpoints(this.links.call, this.item.queue, this.item.id)) {
        (stored.signal ? this.#signals : this.#steps).set(stored.name, stored);
      }
    } catch (error) {
      throw this.#fail(error);
    }
  }

  async #write(fields: QueueCheckpointRequest): Promise<Checkpoint> {
    const { queue: queue_name, id, releases } = this.item;
    try {
      const stored = await this.links.call<Checkpoint>("queue.checkpoint", { queue_name, id, releases, ...fields });
      (fields.timed_out ? this.#signals : this.#steps).set(stored.name, stored);
      return stored;
    } catch (error) {
      throw this.#fail(exceedsLimit(error) ? unstorable(fields.name!, error) : error);
    }
  }

  /** Concurrent waits are merged, so the job continues when one of them can. Signals beyond the limit follow later. */
  async #suspend(names: readonly string[], deadline: number): Promise<Error> {
    await this.#letOthersProceed();
    const until = [...new Set([...(this.#wait?.until ?? []), ...names])].slice(0, SIGNALS_MAX);
    this.#wait = { until, deadline: Math.min(deadline, this.#wait?.deadline ?? Infinity) };
    return (this.#halt ??= new Waiting(`the job waits for ${names.join(" or ") || "the end of a pause"}`));
  }

  #fail(error: unknown): Error {
    if (this.#failure) return this.#halt!;
    this.#failure = error instanceof Error ? error : new Error(describe(error));
    // A handler compensates for a `Reject`, but a step whose value cannot be stored has succeeded.
    return (this.#halt = error instanceof Reject ? new Error(error.message) : this.#failure);
  }
}

type Combine = (results: unknown[]) => unknown;

/** The name of a step that belongs to a wait. A name that would be too long is hashed. */
function stepName(purpose: string, signals: readonly string[]): string {
  const name = `${purpose}:${signals.join()}`;
  if (Buffer.byteLength(name) <= CHECKPOINT_NAME_BYTES_MAX) return name;
  return `${purpose}:${createHash("sha256").update(name).digest("hex")}`;
}

/** A retry would run the step again, and fail in the same way. */
function unstorable(name: string, cause: unknown): Reject {
  return new Reject(`the value of the step '${name}' cannot be stored`, { cause });
}

function exceedsLimit(error: unknown): boolean {
  return error instanceof QueratorError && /^(name|value) is invalid;/.test(error.message);
}
