import { setImmediate as nextTurn } from "node:timers/promises";
import { mayStayUnhandled } from "../../base/unhandled-rejections.js";
import { describe, Reject, withCauses } from "../../base/verdicts.js";
import type { Branches } from "../branches.js";
import { PREFIX, type StepCall } from "../checkpoint-names.js";
import type { Records } from "../checkpoints.js";
import { hasOriginalClass } from "./error-classes.js";
import { copyError, recordName, type ErrorRecord } from "./error-records.js";

/** Keeps a job on the path that it took after a stored error. That step never runs again, because its fallback may have run. */
export class StoredErrors {
  /** The name of each copy's step. */
  readonly #steps = new Map<unknown, string>();
  /** The copies after which the handler's path has not been checked. */
  readonly #unchecked = new Map<unknown, ErrorRecord>();
  readonly #called = new Set<string>();
  #hasCopies?: boolean;

  constructor(
    private readonly records: Records,
    private readonly branches: Branches,
  ) {}

  /** Throws a copy of the error that is stored for this call, if there is one. */
  replay(call: StepCall): void {
    const record = this.records.value<ErrorRecord | null>(recordName(call));
    if (!record) return;
    const copy = copyError(record);
    this.#steps.set(copy, call.name);
    if (!("thrown" in record)) this.#unchecked.set(copy, record);
    throw mayStayUnhandled(copy);
  }

  noteCall(name: string): void {
    this.#hasCopies ??= [...this.records.steps.keys()].some((each) => each.includes(PREFIX.failed));
    if (this.#hasCopies) this.#called.add(name);
  }

  /**
   * Call it before the job advances. What a copy lacks may have led the handler to another branch, which shows in the call
   * that follows, and rejects the job.
   */
  async check(): Promise<void> {
    if (this.#unchecked.size === 0) return;
    // A concurrent branch may still be replaying its way to that call.
    await nextTurn();
    for (const [copy, { next, complete }] of this.#unchecked) {
      if (!next || this.#called.has(next) || (complete && hasOriginalClass(copy as object))) continue;
      this.branches.reject(
        `the handler got an incomplete copy of the error of the step '${this.#steps.get(copy)}', and '${next}' no longer ` +
          "follows it; decide by the error's status, code or message, and resume the job",
      );
      return;
    }
    this.#unchecked.clear();
  }

  /** Every retry would throw the same copy. */
  checkNotEscaped(thrown: unknown): void {
    const copy = withCauses(thrown).find((each) => this.#steps.has(each));
    if (copy === undefined || thrown instanceof Reject) return;
    throw new Reject(
      `the step '${this.#steps.get(copy)}' cannot run again, because an earlier attempt has caught its error and ` +
        `continued (${describe(copy)}); catch that error, or restart the job`,
    );
  }
}
