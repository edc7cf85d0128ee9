import { types } from "node:util";
import { checkedMs, YEAR_MS } from "../base/durations.js";
import type { Checkpoint } from "../base/messages.js";
import { checkOptions } from "../base/option-checks.js";
import { Wait } from "../base/outputs.js";
import { fromTemporal, type Duration, type Time } from "../base/temporal.js";
import { Reject } from "../base/verdicts.js";
import { checkName } from "../client/node-checks.js";
import { valueOf } from "../client/stored-checkpoints.js";
import { misfitText, validate } from "../values/type-check.js";
import type { StepContext } from "./attempt-state.js";
import { PREFIX, prefixed } from "./checkpoint-names.js";
import { TimedOut, type WaitOptions } from "./step-methods.js";

const SIGNALS_MAX = 32;
const WAIT_MS_MAX = 100 * YEAR_MS;
const SIGNAL_ADVICE =
  "put a number from the loop's state into the signal's name, or use pause with signal for a reminder";

/** Pauses, and waits for signals. Concurrent waits are merged, so the job continues when one of them can. */
export class Waits {
  /** The names of signals do not belong to a round, because their senders must know them. */
  readonly #used = new Set<string>();
  readonly #until = new Set<string>();
  #deadline?: number;

  constructor(private readonly context: StepContext) {}

  /** The split with which the job waits, if it does. Signals beyond the limit follow in a later attempt. */
  split(): Wait | undefined {
    if (this.#deadline === undefined) return undefined;
    return new Wait([...this.#until].slice(0, SIGNALS_MAX), this.#deadline - this.context.links.now());
  }

  async pause(name: string, until: Duration | Time, options: { signal?: string }): Promise<unknown> {
    const { branches, links, places } = this.context;
    checkOptions("the options of pause", options, { signal: true });
    const { signal } = options;
    if (signal !== undefined) checkName(signal);
    const end = fromTemporal("a pause", until);
    const ms = types.isDate(end) ? Math.max(end.getTime() - links.now(), 0) : end;
    checkedMs("a pause", ms, 0, WAIT_MS_MAX);
    branches.claim(name);
    await this.context.prepare(name);
    const isNew = !this.#step(name);
    const deadline = await this.#deadlineOf(name, ms);
    if (signal !== undefined) {
      const woken = prefixed(PREFIX.woken, name);
      const isWoken = await this.#remember(woken, () => this.#arrives(signal, deadline, isNew));
      await this.#turn(name, this.#step(woken));
      return isWoken;
    }
    // A pause with a place has ended, even if this worker's clock is behind.
    if (links.now() < deadline && !places.of(name)) throw await this.#suspend([], deadline);
    await this.#turn(name, this.#step(name), deadline);
    return undefined;
  }

  async waitFor(name: string, options: WaitOptions): Promise<unknown> {
    checkOptions("the options of waitFor", options, { timeoutMs: true, default: true, schema: true });
    if (options.schema && typeof options.schema["~standard"]?.validate !== "function") {
      throw new TypeError("schema must be a Standard Schema validator, such as z.boolean()");
    }
    this.context.branches.claim(name, this.#used, SIGNAL_ADVICE);
    await this.context.prepare(name);
    const signal = await this.#firstSignal([name], options.timeoutMs);
    await this.#take(name);
    await this.#turn(prefixed(PREFIX.deadline, name), this.context.records.signals.get(name));
    if (signal) return this.#receive(signal, options);
    if ("default" in options) return options.default;
    throw new TimedOut(`the signal '${name}' did not arrive in time`);
  }

  async waitForAny(names: readonly string[], options: { timeoutMs?: Duration }): Promise<unknown> {
    checkOptions("the options of waitForAny", options, { timeoutMs: true });
    if (typeof names === "string" || !names?.length) throw new TypeError("waitForAny needs an array of signal names");
    if (names.length > SIGNALS_MAX) throw new RangeError(`waitForAny takes up to ${SIGNALS_MAX} names`);
    names.forEach(checkName);
    const step = prefixed(PREFIX.first, names.join());
    this.context.branches.claim(step);
    await this.context.prepare(step);
    const name = await this.#remember(step, async () => (await this.#firstSignal(names, options.timeoutMs))?.name);
    for (const taken of typeof name === "string" ? [name] : names) await this.#take(taken);
    await this.#turn(step, this.#step(step));
    if (typeof name !== "string") throw new TimedOut(`none of the signals ${names.join(", ")} arrived in time`);
    return { name, value: valueOf(this.context.records.signals.get(name)!) };
  }

  /** Resolves when the handler may see the end of a wait, which this record has decided. */
  async #turn(wait: string, stored: Checkpoint | undefined, time = Date.parse(stored?.at ?? "")): Promise<void> {
    const { branches, places, records, turns } = this.context;
    if (!stored) return;
    const place = places.of(wait);
    await turns.ofWait(records.positionOf(stored), time || 0, place);
    // The handler's only call needs no place. After a halt, the stored steps may have been refused.
    if (!place && branches.runningCount > 1 && !branches.insideStep && !branches.halt) places.noteWait(wait);
  }

  #step(name: string): Checkpoint | undefined {
    return this.context.records.steps.get(this.context.branches.scope.storedName(name));
  }

  /** Returns the stored value of a decision, which is made only if there is none. */
  async #remember(name: string, decide: () => unknown): Promise<unknown> {
    const { branches, records } = this.context;
    const address = branches.scope.address(name);
    const stored = records.steps.get(address.name);
    return valueOf(stored ?? (await records.write({ ...address, value: JSON.stringify((await decide()) ?? null) })));
  }

  async #deadlineOf(name: string, ms: number): Promise<number> {
    return Date.parse(String(await this.#remember(name, () => new Date(this.context.links.now() + ms))));
  }

  async #arrives(name: string, deadline: number, isNew: boolean): Promise<boolean> {
    const { records, links } = this.context;
    const isOver = links.now() >= deadline;
    // A loop of very short pauses never starts another attempt, in which it would see the signal.
    if (isOver && isNew && !records.signals.has(name)) await records.reloadSignals();
    const signal = records.signals.get(name);
    if (signal && !signal.timed_out) return true;
    if (isOver) return false;
    throw await this.#suspend(signal ? [] : [name], deadline);
  }

  /** Resolves to nothing after the timeout. The node decides between a timeout and a late signal. */
  async #firstSignal(names: readonly string[], timeout: Duration | undefined): Promise<Checkpoint | undefined> {
    const { records, links } = this.context;
    const timeoutMs = timeout === undefined ? undefined : checkedMs("timeoutMs", timeout, 0, WAIT_MS_MAX);
    const first = [...records.signals.values()].find((signal) => names.includes(signal.name) && !signal.timed_out);
    const open = names.filter((name) => !records.signals.has(name));
    if (first || open.length === 0) return first;
    const deadline =
      timeoutMs === undefined ? Infinity : await this.#deadlineOf(prefixed(PREFIX.deadline, names.join()), timeoutMs);
    if (links.now() < deadline) throw await this.#suspend(open, deadline);
    for (const name of open) {
      const winner = await records.write({ name, timed_out: true });
      if (!winner.timed_out) return winner;
    }
    return undefined;
  }

  /** A round marks the signals that it takes, so that one approval cannot approve later rounds too. */
  async #take(signal: string): Promise<void> {
    const { branches, records } = this.context;
    const [name, { label }] = [prefixed(PREFIX.taken, signal), branches.scope];
    if (label && !records.steps.has(name)) await records.write({ name, value: JSON.stringify(label) });
    const owner = records.value<string>(name);
    if (owner === label) return;
    throw branches.reject(
      `the signal '${signal}' is used twice: round ${owner} has already taken it; ${SIGNAL_ADVICE}`,
    );
  }

  async #receive(signal: Checkpoint, options: WaitOptions): Promise<unknown> {
    try {
      const value = await this.#decode(signal, options);
      this.context.acceptedSignals.accept(signal.name);
      return value;
    } catch (error) {
      if (error instanceof Reject) this.context.acceptedSignals.refuse(signal.name, misfitText(error));
      throw error;
    }
  }

  #decode(signal: Checkpoint, options: WaitOptions): unknown {
    const value = valueOf(signal);
    const refusal = (problem: string) => new Reject(`cannot decode the signal '${signal.name}': ${problem}`);
    if (options.schema) return validate(options.schema, value, "its value", refusal);
    if (typeof options.default === "boolean" && typeof value !== "boolean") {
      throw refusal(`expected true or false, like the default, but got a value of the type ${typeof value}`);
    }
    return value;
  }

  #suspend(names: readonly string[], deadline: number): Promise<Error> {
    for (const name of names) this.#until.add(name);
    this.#deadline = Math.min(deadline, this.#deadline ?? Infinity);
    return this.context.suspend(names.join(" or ") || "the end of a pause");
  }
}
