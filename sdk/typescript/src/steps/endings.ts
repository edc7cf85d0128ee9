// The errors with which the SDK itself ends an attempt, and which of two such errors wins.
import { GiveBack, Reject } from "../base/verdicts.js";
import { unknownText } from "../values/declared-types.js";

export const UNKNOWN_KIND_DELAY_MS = 30_000;

/** What a handler, its middleware or a step has thrown. */
export interface Thrown {
  error: unknown;
}

/** Gives a job back, because this worker's code cannot read what is stored for it. */
export class Unreadable extends GiveBack {
  constructor(subject: string, problem: string) {
    super(UNKNOWN_KIND_DELAY_MS);
    this.message = `${subject} does not fit this worker's code: ${problem}`;
  }
}

/** Gives a job back after an error of a step that has attempts left. */
export class StepRetry extends GiveBack {
  constructor(step: string, delayMs: number) {
    super(delayMs);
    this.message = `the step '${step}' has failed, and will run again`;
  }
}

/** Whether this ending applies even if the handler has already thrown an error of its own. */
export function overridesHandler(ending: unknown): ending is Error {
  return ending instanceof Reject || ending instanceof Unreadable;
}

/** Decides between two endings of one attempt. */
export function replaces(later: unknown, earlier: Error): boolean {
  if (later instanceof StepRetry) return earlier instanceof StepRetry && later.delayMs > earlier.delayMs;
  if (earlier instanceof Reject) return false;
  if (earlier instanceof Unreadable) return later instanceof Reject;
  return earlier instanceof StepRetry || overridesHandler(later);
}

/** Gives a job back, because a newer worker may know its arguments. */
export class UnknownArguments extends Unreadable {
  constructor(readonly names: string[]) {
    super("the payload", unknownText(names));
  }
}

/** Its cause is the error of the decoder or the schema. */
export class UndecodablePayload extends Reject {}
