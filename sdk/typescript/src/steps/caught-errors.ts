import { describe, Reject, withCauses } from "../verdicts.js";
import { copyError, isCompleteCopy, storeError, type StoredError } from "./error-copies.js";
import type { Records } from "./records.js";
import { PREFIX, prefixed, type Scope } from "./scope.js";

/** One call of a step. `number` counts the calls of that name in an attempt, from 1. */
export interface StepCall {
  scope: Scope;
  name: string;
  number: number;
  work?: () => unknown;
}

/** `final` means that the job has waited since. */
type FailureRecord = StoredError & { final?: boolean };

interface Failure {
  call: StepCall;
  /** What the handler got: the original, or a copy in a replay. */
  error: unknown;
  record: FailureRecord;
  isCopy?: boolean;
  stored?: Promise<unknown>;
  /** A step, gather or loop has returned since. */
  followed?: boolean;
  /** A step that is not its sibling, and so may be its fallback, has returned since. */
  mayHaveFallback?: boolean;
  /** A wait or gather has returned since. */
  waited?: boolean;
}

/**
 * The errors that steps have thrown to the handler in one attempt.
 *
 * If `card` throws and the handler calls `bank`, the error is stored first, so that a replay takes the same path. If the
 * handler throws after all, the record is withdrawn, and the next attempt runs `card` again.
 */
export class CaughtErrors {
  #failures: Failure[] = [];
  readonly #rejections = new WeakSet<object>();

  constructor(
    private readonly records: Records,
    private readonly warn: (message: string, values: { step: string }) => void,
  ) {}

  /** A failure after which the handler has called nothing. */
  get unstored(): { error: unknown } | undefined {
    return this.#failures.find((failure) => !failure.stored);
  }

  includes(thrown: unknown): boolean {
    return this.#failures.some((failure) => failure.error === thrown);
  }

  isCopy(thrown: unknown): boolean {
    return this.#failures.some((failure) => failure.isCopy && failure.error === thrown);
  }

  /** Whether no step has failed in this attempt, and `thrown` is the copy of an error since the last wait. */
  hasOnlyReplayed(thrown: unknown): boolean {
    const isOpen = this.#failures.some(({ error, record }) => error === thrown && !record.final);
    return isOpen && this.#failures.every((failure) => failure.isCopy);
  }

  /** Throws a copy of the error that this call had in an earlier attempt, if there is one. */
  replay(call: StepCall): void {
    const record = this.records.value<FailureRecord | null>(addressOf(call).name);
    if (!record) return;
    const error = copyError(structuredClone(record));
    this.#failures.push({ call, error, record, isCopy: true, stored: Promise.resolve() });
    throw error;
  }

  note(call: StepCall, error: unknown): void {
    this.#failures.push({ call, error, record: { ...storeError(error), final: false } });
  }

  /** Notes a `Reject` that a step or wait has thrown. */
  noteRejection(rejection: Reject): void {
    this.#rejections.add(rejection);
  }

  noteProgress(progress: Pick<Failure, "followed" | "waited">): void {
    for (const failure of this.#failures) Object.assign(failure, progress);
  }

  noteValue(call: StepCall): void {
    for (const failure of this.#failures) {
      failure.followed = true;
      failure.mayHaveFallback ||= !areSiblings(failure.call, call);
    }
  }

  /** Call it when the handler continues. */
  async store(): Promise<void> {
    await Promise.all(this.#failures.map((failure) => (failure.stored ??= this.#write(failure, failure.record))));
  }

  /** Call it before the job waits. */
  async makeFinal(): Promise<void> {
    const open = this.#failures.filter(({ record }) => !record.final);
    await Promise.all(open.map((failure) => this.#write(failure, { ...failure.record, final: true })));
  }

  /** Forgets the failures of a round, and resolves when none of them is being written. */
  async forget(round: Scope): Promise<void> {
    const writes = this.#failures.flatMap((failure) => failure.stored ?? []);
    this.#failures = this.#failures.filter(({ call }) => call.scope !== round);
    await Promise.all(writes);
  }

  /** Withdraws what the handler's error calls into question. Throws a `Reject` if a retry would be unsafe or useless. */
  async handlerThrew(thrown: unknown, hasHalted: boolean): Promise<void> {
    const errors = new Set(thrown instanceof AggregateError ? [thrown, ...(thrown.errors as unknown[])] : [thrown]);
    const rethrown = this.#failures.filter((failure) => errors.has(failure.error));
    if (rethrown.some(({ error, stored }) => error === thrown && !stored) || this.#rejections.has(thrown as object))
      return;
    if (!(thrown instanceof Reject)) this.#checkRetry(thrown, rethrown);
    // After a halt, a fallback may have run without being stored.
    const doubted = hasHalted ? [] : this.#doubted(withCauses(thrown));
    const withdrawn = this.#failures.filter(
      (each) => each.stored && (rethrown.includes(each) || doubted.includes(each)),
    );
    const followed = withdrawn.find((each) => each.followed);
    if (followed) {
      this.warn(
        "a retry will run a failed step again, although later steps have run; " +
          "if they undo or replace work, give the step attempts and catch Reject",
        { step: followed.call.name },
      );
    }
    // The latest goes first, so that a crash leaves the beginning of the handler's path.
    for (const failure of withdrawn.reverse()) await this.#write(failure, null);
  }

  /** If the error comes from a step, it leaves each failure in place whose fallback may have succeeded. */
  #doubted(chain: unknown[]): Failure[] {
    const open = this.#failures.filter((each) => !each.record.final && !each.waited);
    const cause = chain.map((error) => open.findLast((each) => each.error === error)).find(Boolean);
    if (!chain.some((error) => this.includes(error) || this.#rejections.has(error as object))) return open;
    // A batch that throws only its first error needs to retry the later ones too.
    const later = cause ? open.slice(open.indexOf(cause)).filter((each) => areSiblings(each.call, cause.call)) : [];
    // A replay can end before it reaches the fallback of a copy.
    const isUnhandled = (each: Failure) =>
      !each.isCopy && !(later.includes(each) ? each.mayHaveFallback : each.followed);
    return open.filter((each) => each === cause || isUnhandled(each));
  }

  #checkRetry(thrown: unknown, rethrown: Failure[]): void {
    const suspects = this.#failures.filter((each) => each.isCopy && (rethrown.includes(each) || !each.waited));
    const incomplete = suspects.find(({ error, record }) => !isCompleteCopy(error, record));
    if (incomplete) {
      throw new Reject(
        `the handler failed on an incomplete copy of the error of the step '${incomplete.call.name}'; ` +
          `catch the error inside the step, or give the step attempts and catch Reject (${describe(thrown)})`,
      );
    }
    const handled = rethrown.find((each) => each.record.final && each.followed);
    if (handled) {
      throw new Reject(
        `the step '${handled.call.name}' cannot run again, because the job has handled its error and waited; ` +
          `give the step attempts (${describe(thrown)})`,
      );
    }
  }

  #write({ call }: Failure, record: FailureRecord | null): Promise<unknown> {
    return this.records.write({ ...addressOf(call), value: JSON.stringify(record), replace: true });
  }
}

function addressOf({ scope, name, number }: StepCall) {
  return scope.address(prefixed(`${PREFIX.failed}${number}:`, name));
}

/** Whether two calls run the same code under names that differ only in their numbers, such as `mail-1` and `mail-2`. */
function areSiblings(one: StepCall, other: StepCall): boolean {
  const pattern = ({ name }: StepCall) => name.replace(/\d+/g, "0");
  return pattern(one) === pattern(other) && String(one.work) === String(other.work);
}
