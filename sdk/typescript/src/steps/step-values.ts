import { attempt, describe } from "../base/verdicts.js";
import { Job } from "../client/job.js";
import { unknownText, type Reading, type Shape } from "../values/declared-types.js";
import { changesIn, checkWritable, firstUnrestored } from "../values/loss-check.js";
import { andThen, misfitText, orElse } from "../values/type-check.js";
import type { StepContext } from "./attempt-state.js";
import { Unreadable } from "./endings.js";
import { Again } from "./step-methods.js";
import { writeStepValue } from "./value-encoding.js";

/**
 * Writes and reads the values of a handler's steps and loops. A new value that would change rejects the job, and a stored
 * value that does not fit gives it back.
 */
export class CheckedValues {
  constructor(private readonly context: StepContext) {}

  encode(name: string, value: unknown, shape: Shape): string | Promise<string> {
    return orElse(
      () => this.#encode(name, value, shape),
      (cause) => {
        throw this.context.records.unstorable(name, cause);
      },
    );
  }

  /**
   * Like `encode`, but a value that its schema cannot read is returned with the problem. The step has had its effect, so it
   * is stored before the job is rejected. Only a corrected schema lets a replay continue.
   */
  async encodeOutcome(name: string, value: unknown, shape: Shape): Promise<{ value: string; misfit?: string }> {
    const { records } = this.context;
    try {
      return { value: await this.#encode(name, value, shape) };
    } catch (cause) {
      const text = shape.schema && attempt(() => writeStepValue(value));
      const fits = async () => (await shape.read(records.decode({ name, value: text }))).unknown.length === 0;
      if (!text || (await fits().catch(() => false))) throw records.unstorable(name, cause);
      return { value: text, misfit: describe(cause) };
    }
  }

  /** Returns what the handler gets. `subject` names the value in the reason for giving the job back. */
  restore(subject: string, json: unknown, shape: Shape): unknown {
    if (!shape.schema) return shape.withoutRetired(json);
    return andThen(this.read(subject, json, shape), ({ value, unknown }) => {
      if (unknown.length > 0) throw this.unreadable(subject, unknownText(unknown));
      return value;
    });
  }

  /** Like `restore`, but it leaves unknown fields to the caller. */
  read(subject: string, json: unknown, shape: Shape): Reading<unknown> | Promise<Reading<unknown>> {
    return orElse(
      () => shape.read(json),
      (error) => {
        throw this.unreadable(subject, misfitText(error));
      },
    );
  }

  unreadable(subject: string, problem: string): Error {
    return this.context.branches.failAfterRunningSteps(new Unreadable(subject, problem));
  }

  #encode(name: string, value: unknown, shape: Shape): string | Promise<string> {
    const { records } = this.context;
    const all = changesIn(value ?? null);
    // A handle is restored without a schema, and a misplaced `Again` has a message of its own.
    const changes = all.filter((each) => !(each.value instanceof Job || each.value instanceof Again));
    checkWritable(changes);
    const text = writeStepValue(value, all);
    const found = shape.schema
      ? shape.problemOf(records.decode({ name, value: text }), changes)
      : firstUnrestored(changes);
    return andThen(found, (problem) => {
      if (problem) throw new TypeError(problem);
      return text;
    });
  }
}
