import { mayStayUnhandled } from "../../base/unhandled-rejections.js";
import { describe, Reject, withCauses } from "../../base/verdicts.js";
import { PREFIX, prefixed, type Scope } from "../checkpoint-names.js";
import type { Records } from "../checkpoints.js";
import type { StepCall } from "../error-rules.js";
import { copyError } from "../stored-errors/error-records.js";
import { isCompleteCopy, storeError, type StoredError } from "./error-copies.js";

/** `final` means that the job has waited since. `next` is the name of the call that came after the error. */
export type FailureRecord = StoredError & { final?: boolean; next?: string };

interface Failure {
  call: StepCall;
  /** How many errors the attempt had before this one. */
  position: number;
  /** What the handler got: the original, or a copy in a replay. */
  error: unknown;
  record: FailureRecord;
  isCopy?: boolean;
  stored?: Promise<unknown>;
  /** A step, gather or loop has returned since. */
  followed?: boolean;
  /** Such a call began after the error, so it may be its fallback. */
  handled?: boolean;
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
  #count = 0;
  #hasRunStep = false;

  constructor(
    private readonly records: Records,
    private readonly outside: Scope,
    private readonly rejections: WeakSet<object>,
    private readonly warn: (message: string, values: { step: string }) => void,
  ) {}

  /** How many errors steps have thrown in this attempt. */
  get count(): number {
    return this.#count;
  }

  /** A failure after which the handler has called nothing. */
  get unstored(): { error: unknown } | undefined {
    return this.#failures.find((failure) => !failure.stored);
  }

  includes(thrown: unknown): boolean {
    return this.#failures.some((failure) => failure.error === thrown);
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
    this.#failures.push({ call, position: this.#count++, error, record, isCopy: true, stored: Promise.resolve() });
    throw mayStayUnhandled(error);
  }

  note(call: StepCall, error: unknown): void {
    this.#failures.push({ call, position: this.#count++, error, record: { ...storeError(error), final: false } });
  }

  noteProgress(progress: Pick<Failure, "followed" | "handled" | "waited">): void {
    for (const failure of this.#failures) Object.assign(failure, progress);
  }

  noteRun(): void {
    this.#hasRunStep = true;
  }

  /** Notes that a step has returned. `errorsBefore` is the `count` at the time of its call. */
  noteValue(errorsBefore: number): void {
    for (const failure of this.#failures) {
      failure.followed = true;
      failure.handled ||= failure.position < errorsBefore;
    }
  }

  /** Call it when the handler continues. */
  async store(next: string): Promise<void> {
    for (const { record, stored } of this.#failures) if (!stored) record.next = next;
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
    if (rethrown.some(({ error, stored }) => error === thrown && !stored) || this.rejections.has(thrown as object))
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
    if (!chain.some((error) => this.includes(error) || this.rejections.has(error as object))) return open;
    // A replay can end before it reaches the fallback of a copy.
    return open.filter((each) => each === cause || !(each.isCopy || each.followed));
  }

  #checkRetry(thrown: unknown, rethrown: Failure[]): void {
    const suspects = this.#failures.filter((each) => each.isCopy && (rethrown.includes(each) || !each.waited));
    const incomplete = suspects.filter(({ error, record }) => !isCompleteCopy(error, record));
    const onlyRethrows = this.includes(thrown) || incomplete.every((each) => rethrown.includes(each));
    if (incomplete[0] && !(onlyRethrows && this.#hasRetraced(incomplete))) {
      throw new Reject(
        `the handler failed on an incomplete copy of the error of the step '${incomplete[0].call.name}'; ` +
          `catch the error inside the step, or give the step attempts and catch Reject (${describe(thrown)})`,
      );
    }
    const handled = rethrown.find((each) => each.record.final && each.handled);
    if (handled) {
      throw new Reject(
        `the step '${handled.call.name}' cannot run again, because the job has handled its error and waited; ` +
          `give the step attempts (${describe(thrown)})`,
      );
    }
  }

  /**
   * Whether the replay has made the calls of the earlier attempts, and has then got further. Otherwise, what a copy lacks
   * may have made the handler skip a fallback that has already run.
   */
  #hasRetraced(copies: Failure[]): boolean {
    const scopes = new Set([this.outside, ...copies.map(({ call }) => call.scope)]);
    const called = new Set([...scopes].flatMap((scope) => scope.calledNames()));
    return (
      this.#hasRunStep &&
      copies.every(({ call, record }) => record.next && called.has(call.scope.storedName(record.next))) &&
      [...this.records.steps.keys()].every((name) => called.has(name) || isAuxiliary(name))
    );
  }

  #write({ call }: Failure, record: FailureRecord | null): Promise<unknown> {
    return this.records.write({ ...addressOf(call), value: JSON.stringify(record), replace: true });
  }
}

function addressOf({ scope, name, number }: StepCall) {
  return scope.address(prefixed(`${PREFIX.failed}${number}:`, name));
}

/** Whether a stored name belongs to one of the SDK's own records, and not to a step of the handler. */
function isAuxiliary(name: string): boolean {
  return /^(querator:round:.*?\/\d+\/)?(querator:(?!round:)|deadline:|first:)/.test(name);
}
