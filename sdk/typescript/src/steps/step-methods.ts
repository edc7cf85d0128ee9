// The public types of steps, waits, gathers and loops.
import type { GatherOptions, NextItem } from "../base/outputs.js";
import type { Duration, Time } from "../base/temporal.js";
import { Reject } from "../base/verdicts.js";
import type { Job } from "../client/job.js";
import type { ValueOptions } from "../values/declared-types.js";
import type { StandardSchema } from "../values/type-check.js";

/** The type of a value after it was stored as JSON. `undefined` becomes null. */
export type Stored<T> = unknown extends T ? T : T extends void ? null : Parsed<T>;

type Parsed<T> = T extends string | number | boolean
  ? T
  : T extends { toJSON(): infer J }
    ? J
    : T extends (...args: never) => unknown
      ? undefined
      : T extends object
        ? { [K in keyof T]: Parsed<T[K]> }
        : T;

declare const RESULT: unique symbol;

/** A follow-up or a part whose handler returns an `R`. `Task.item` makes one. */
export type TypedItem<R> = NextItem & { readonly [RESULT]?: R };

/** How `once` treats the errors of its work. */
export interface StepOptions {
  /**
   * After so many errors, the step throws a `Reject`, which you can catch to recover. Each earlier error gives the job back
   * with the back-off, whatever the handler catches, and uses none of the job's attempts.
   */
  attempts?: number;
}

/** `schema` is that of a loop's state. Unknown fields at the top of the state are carried over to the next round. */
export interface LoopOptions<S = unknown, R = unknown> extends ValueOptions<S> {
  /** The schema of the value with which the loop ends. */
  resultSchema?: StandardSchema<unknown, R>;
}

/** How `waitFor` waits for a signal. */
export interface WaitOptions<V = unknown> {
  /** Default: no limit. */
  timeoutMs?: Duration;
  /** The value after `timeoutMs`. A boolean default admits only signals that are booleans. */
  default?: V;
  /** Checks the signal, which can be any JSON. A signal that does not fit throws a `Reject`. */
  schema?: StandardSchema<unknown, V>;
}

/**
 * The checkpoints of a job. They need a queue with `keepMs`. After a failure or a wait, the handler starts again from its
 * first line, and finished steps return their stored values. A name that is used twice rejects the job, except with
 * `save` and `saved`, or in different rounds of a `loop`. A value is up to 1 MiB of JSON.
 */
export interface Steps {
  /** With a schema, a step resolves to the schema's output. */
  once<V>(
    this: void,
    name: string,
    work: () => unknown,
    options: StepOptions & ValueOptions<V> & { schema: object },
  ): Promise<V>;
  /** A step that enqueues jobs returns their handles, also in later attempts. */
  once<J extends Job | readonly Job[]>(
    this: void,
    name: string,
    work: () => Promise<J>,
    options?: StepOptions,
  ): Promise<J>;
  /**
   * Runs `work` unless its outcome is already stored. A `Reject` is stored too, and is thrown again in later attempts.
   * Another error ends the attempt, whatever the handler catches. A value that is not plain data rejects the job.
   */
  once<V>(this: void, name: string, work: () => V, options?: StepOptions): Promise<Stored<Awaited<V>>>;
  /**
   * An idempotency key for a step: `ORIGIN/name`, or `ORIGIN/LOOP/ROUND/name` inside a loop. A job that is restarted after
   * a final failure handler gets new keys, such as `ORIGIN.1/name`.
   */
  stepKey(this: void, name: string): string;
  /** With `resultSchema`, a loop resolves to that schema's output. */
  loop<S, R>(
    this: void,
    name: string,
    round: (state: S) => unknown,
    initial: S,
    options: LoopOptions<S, R> & { resultSchema: object },
  ): Promise<R>;
  /** With a schema, each round gets the schema's output. */
  loop<S, R>(
    this: void,
    name: string,
    round: (state: S) => R,
    initial: S,
    options: LoopOptions<S>,
  ): Promise<Stored<Exclude<Awaited<R>, Again<S>>>>;
  /**
   * Calls `round` until it returns something other than an `Again`, and resolves to that value. Each round has its own
   * step names, and finished rounds take no storage and are not replayed. Loops cannot be nested or concurrent.
   */
  loop<S, R>(
    this: void,
    name: string,
    round: (state: Stored<S>) => R,
    initial: S,
  ): Promise<Stored<Exclude<Awaited<R>, Again<S | Stored<S>>>>>;
  /** Stores a value, such as a cursor, and overwrites the previous one. The default schema is the one that `saved` was given. */
  save(this: void, name: string, value: unknown, options?: ValueOptions): Promise<void>;
  /** With a schema, it resolves to the schema's output, or to `fallback`. */
  saved<V, F = V>(this: void, name: string, fallback: F, options: ValueOptions<V>): Promise<V | F>;
  /** The value that `save` stored last, or `fallback`. It also reads a step's value, or throws that step's `Reject`. */
  saved<V>(this: void, name: string, fallback: V): Promise<V | Stored<V>>;
  /** Resolves to true if the signal has arrived, which ends the pause early. You can still receive it with `waitFor`. */
  pause(this: void, name: string, until: Duration | Time, options: { signal: string }): Promise<boolean>;
  /** Waits for a duration, or until a time, without occupying a worker. */
  pause(this: void, name: string, until: Duration | Time): Promise<void>;
  /**
   * Waits for a signal without occupying a worker, and resolves to its value. After `timeoutMs`, it resolves to
   * `default`, or throws `TimedOut` if there is no default.
   */
  waitFor<V = unknown>(this: void, name: string, options?: WaitOptions<V>): Promise<V>;
  /** Waits for the first of up to 32 signals. Throws `TimedOut` after `timeoutMs`. */
  waitForAny<N extends string>(
    this: void,
    names: readonly N[],
    options?: { timeoutMs?: Duration },
  ): Promise<{ name: N; value: unknown }>;
  /** With a schema, a gather resolves to the schema's output. */
  gather<R, V>(
    this: void,
    name: string,
    parts: Iterable<TypedItem<R>>,
    options: GatherOptions & ValueOptions<V> & { schema: object; combine?: (results: R[]) => unknown },
  ): Promise<V>;
  /**
   * Adds up to 10,000 parts, waits for them, and stores what `combine` makes of their results. Throws a `Reject` if a
   * part fails or the time is over. Concurrent gathers run one after another.
   */
  gather<R, V>(
    this: void,
    name: string,
    parts: Iterable<TypedItem<R>>,
    options: GatherOptions & { combine: (results: R[]) => V },
  ): Promise<Stored<Awaited<V>>>;
  /** Without `combine`, it stores the results in the order of the parts. */
  gather<R>(this: void, name: string, parts: Iterable<TypedItem<R>>, options?: GatherOptions): Promise<R[]>;
}

/** Return it from a round of `item.loop` to start the next round with this state. */
export class Again<S = unknown> {
  constructor(readonly state: S) {}

  /** Throws, so that a step or handler that returns an `Again` by mistake rejects its job. */
  toJSON(): never {
    throw new TypeError("only a round of item.loop can return Again");
  }
}

/** Unwinds a handler whose job has to wait. If the handler catches it, no further step runs, and the job still waits. */
export class Waiting extends Error {
  override name = "Waiting";
}

/** No signal arrived in time. Every later attempt would see the same outcome, so it rejects the job unless you catch it. */
export class TimedOut extends Reject {
  override name = "TimedOut";
}
