import type { OptionNames } from "./option-checks.js";

/** The options of a worker that decide how its steps behave. */
export interface StepRules {
  /** Stores the body of a failed HTTP response in `Reject.failure`. A task can set this for itself. */
  failureBody?: boolean;
  /**
   * Says whether the caller is inside a database transaction. It is asked before a step runs and before `save`, and true
   * rejects the job, because a rollback would undo the work of a stored step. With `processes`, that module must export it.
   */
  inTransaction?: () => boolean | Promise<boolean>;
}

export const STEP_RULES: OptionNames<StepRules> = { failureBody: true, inTransaction: true };

export function checkRules({ failureBody = false, inTransaction }: StepRules): void {
  if (typeof failureBody !== "boolean")
    throw new TypeError(`failureBody must be true or false, not ${typeof failureBody}`);
  if (inTransaction !== undefined && typeof inTransaction !== "function") {
    throw new TypeError(`inTransaction must be a function, not ${typeof inTransaction}`);
  }
}
