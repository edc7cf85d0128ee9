import { describe, Reject, withCauses } from "../../verdicts.js";
import type { StepCall } from "../error-rules.js";
import type { Records } from "../records.js";
import { mayStayUnhandled } from "../unhandled.js";
import { addressOf } from "./caught-errors.js";
import { copyError, type StoredError } from "./error-copies.js";

/** How 0.6 reads an error that an earlier mode has stored. Its step never runs again, because its fallback may have run. */
export class StoredCopies {
  /** The name of each copy's step. */
  readonly #steps = new Map<unknown, string>();

  constructor(private readonly records: Records) {}

  replay(call: StepCall): void {
    const record = this.records.value<StoredError | null>(addressOf(call).name);
    if (!record) return;
    const copy = copyError(record);
    this.#steps.set(copy, call.name);
    throw mayStayUnhandled(copy);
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
