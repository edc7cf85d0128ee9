// What a failure handler knows about the job that has failed.
import { types } from "node:util";
import { QueratorError } from "../base/errors.js";
import type { Checkpoint } from "../base/messages.js";
import { checkOptions } from "../base/option-checks.js";
import { describe, Reject } from "../base/verdicts.js";
import { warnOnce } from "../base/warnings.js";
import { listCheckpoints, valueOf } from "../client/stored-checkpoints.js";
import { PREFIX, runOf, Scope, UNREADABLE } from "../steps/checkpoint-names.js";
import type { Item } from "../steps/item.js";
import { readStepValue } from "../steps/value-encoding.js";
import { Shape, VALUE_OPTIONS, type ValueOptions } from "../values/declared-types.js";
import { decode } from "../values/payloads.js";
import { andThen, misfitText } from "../values/type-check.js";
import { FAILURE, type FailureLink } from "../worker/attempt.js";
import { cancelParts } from "./failed-parts.js";

const BAD_REQUEST = 400;

type Steps = Map<string, Checkpoint>;

/** A job that has died or was cancelled. Its methods make no calls. */
export interface Failed<P = unknown> {
  /** The id that the producer got. */
  readonly id: string;
  /** A task that has used its own `maxAttempts` is `rejected`. */
  readonly reason: "attempts" | "expired" | "rejected" | "cancelled";
  /** The error of the last failed attempt, or the reason for cancelling. It can be empty. */
  readonly error: string;
  /**
   * The task's arguments. If they do not fit its schema, reading this throws a `Reject`, or gives the failure handler's job
   * back if the failed job has steps. `item.data` has the raw bytes.
   */
  readonly payload: P;
  /** Whether a step has returned, even without a value. A step that was interrupted may be unrecorded. */
  finished(this: void, name: string): boolean;
  /**
   * The value of a step or of `save`. It is `fallback` if the step has not run, has failed or was rejected. The name of a
   * loop gives its latest state or its result, and the steps of its unfinished round are found by their own names. If the
   * job's steps no longer exist, this and `finished` throw a `Reject`.
   */
  saved<V = unknown>(this: void, name: string): V | undefined;
  /** The schema must be synchronous. A value that does not fit gives the failure handler's job back. */
  saved<V, F = V>(this: void, name: string, fallback: F, options: ValueOptions<V>): V | F;
  /** With a `fallback`, the value has its type. */
  saved<V>(this: void, name: string, fallback: V): V;
  /**
   * The idempotency key that the failed job had for a step. For a step in a loop, name the `loop` to get the key of its
   * unfinished round. If that loop has not started or has ended, no step has used the key. Without `loop`, this throws a
   * `Reject` if the step is recorded only in a loop.
   */
  stepKey(this: void, name: string, options?: { loop?: string }): string;
}

/** What the handler of `Task.onFailure` gets. */
export interface FailedWithSignals<P = unknown> extends Failed<P> {
  /** The value of a signal that was sent to the job. It is `fallback` if none has arrived in time. */
  signal<V = unknown>(this: void, name: string): V | undefined;
  /** With a `fallback`, the value has its type. */
  signal<V>(this: void, name: string, fallback: V): V;
  /**
   * Cancels the job's parts at every depth, and waits until none of them is waiting or running. Await it before you
   * undo anything, because parts outlive a gather that has timed out. It fails if the API key may not cancel some
   * of the parts.
   */
  cancelParts(this: void): Promise<void>;
}

/** Options of a failure handler. */
export interface FailureOptions {
  /**
   * True if the handler undoes steps, such as by a refund. A redrive can then only restart the job. False if it undoes
   * nothing, as with an alert. A redrive then resumes the job after its stored steps.
   */
  final: boolean;
}

/** A payload that is not JSON may be why the job has failed, so the handler still runs. */
export function decodeIfPossible(item: Item): unknown {
  try {
    return decode(item);
  } catch {
    return item.data;
  }
}

/** `check` returns the task's arguments, or throws. */
export async function readFailed<P>(
  item: Item,
  check: (payload: unknown) => P | Promise<P>,
): Promise<FailedWithSignals<P>> {
  const link = (item as { [FAILURE]?: FailureLink })[FAILURE];
  if (!link) throw new Reject(`only the queue can add jobs of the kind '${item.kind}'; this one names no failed job`);
  const { id = "", reason, error = "" } = link.job;
  const all = link.job.has_checkpoints ? await readCheckpoints(item, link) : [];
  const steps = byName(all, (each) => !each.signal && each.name !== UNREADABLE);
  const signals = byName(all, (each) => Boolean(each.signal) && !each.timed_out);
  const find = (name: string) => findStep(existing(steps), name);
  const [payload] = await Promise.allSettled([(async () => check(decode(item) ?? {}))()]);
  return {
    id,
    reason: reason as Failed["reason"],
    error,
    get payload() {
      if (payload.status === "fulfilled") return payload.value;
      if (steps instanceof Map && steps.size > 0) {
        throw link.context().values.unreadable("the payload", misfitText(payload.reason));
      }
      throw new Reject(`cannot decode the payload: ${describe(payload.reason)}`, { cause: payload.reason });
    },
    finished: (name) => [find(name)].some((stored) => stored && !isOpenLoop(stored)),
    saved: (name: string, fallback?: unknown, options: ValueOptions = {}) => {
      // `names.map(failed.saved)` passes an array here.
      if (!Array.isArray(options)) checkOptions("the options of saved", options, VALUE_OPTIONS);
      const stored = find(name);
      if (stored) return restore(name, stored, new Shape(options), link);
      if (existing(signals).has(name)) warnOnce(`'${name}' is a signal and not a step; read it with failed.signal`);
      return fallback;
    },
    signal: (name: string, fallback?: unknown) => {
      const stored = existing(signals).get(name);
      return stored ? valueOf(stored) : fallback;
    },
    cancelParts: () =>
      cancelParts(link.call, item, id, async () => {
        const stored = await readCheckpoints(item, link);
        if (stored instanceof Reject) throw stored;
      }),
    stepKey: (name, options = {}) => {
      checkOptions("the options of stepKey", options, { loop: true });
      return scopeOf(steps, name, options.loop).stepKey(runOf(id, link.job.undone_runs), name);
    },
  };
}

function restore(name: string, stored: Checkpoint, shape: Shape, { call, context }: FailureLink): unknown {
  const [json, { values }] = [readStepValue(stored, call), context()];
  // Newer code may have added fields to the state of a loop.
  const value = isOpenLoop(stored)
    ? andThen(values.read(`the loop '${name}'`, json, shape), (reading) => reading.value)
    : values.restore(`the step '${name}'`, json, shape);
  if (types.isPromise(value)) throw new TypeError("failed.saved needs a schema that is synchronous");
  return value;
}

/** If the steps are gone, only their use fails, because a handler that does not read them can still run. */
async function readCheckpoints(item: Item, { call }: FailureLink): Promise<Checkpoint[] | Reject> {
  try {
    return await listCheckpoints(call, item.queue, item.id, { of_failed_job: true });
  } catch (cause) {
    if (!(cause instanceof QueratorError && cause.code === BAD_REQUEST)) throw cause;
    item.signal.throwIfAborted();
    return new Reject(`cannot read the steps of the failed job: ${cause.message}`, { cause });
  }
}

function byName(all: Checkpoint[] | Reject, wanted: (stored: Checkpoint) => boolean): Steps | Reject {
  return all instanceof Reject ? all : new Map(all.filter(wanted).map((each) => [each.name, each]));
}

function existing(steps: Steps | Reject): Steps {
  if (steps instanceof Reject) throw steps;
  return steps;
}

function findStep(steps: Steps, name: string): Checkpoint | undefined {
  const names = [...openRounds(steps).map((round) => round.storedName(name)), name, PREFIX.loop + name];
  const stored = names.map((each) => steps.get(each)).find(Boolean);
  return stored?.rejected ? undefined : stored;
}

function scopeOf(steps: Steps | Reject, name: string, loop: string | undefined): Scope {
  if (loop !== undefined) return new Scope({ loop, number: existing(steps).get(PREFIX.loop + loop)?.round ?? 1 });
  if (steps instanceof Reject || steps.has(name)) return new Scope();
  const round = openRounds(steps).find((each) => steps.has(each.storedName(name)))?.round;
  if (round) throw new Reject(`the step '${name}' is in a loop; call stepKey("${name}", { loop: "${round.loop}" })`);
  return new Scope();
}

function openRounds(steps: Steps): Scope[] {
  return [...steps.values()]
    .filter(isOpenLoop)
    .map(({ name, round = 1 }) => new Scope({ loop: name.slice(PREFIX.loop.length), number: round }));
}

function isOpenLoop({ name, finished }: Checkpoint): boolean {
  return name.startsWith(PREFIX.loop) && !finished;
}
