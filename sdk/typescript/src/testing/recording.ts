import { AsyncLocalStorage } from "node:async_hooks";
import type { Checkpoint } from "../base/messages.js";
import { copyOf } from "../base/objects.js";
import { attempt, Reject } from "../base/verdicts.js";
import type { Scope } from "../steps/checkpoint-names.js";
import type { Attempt } from "../worker/attempt.js";

/** The methods whose outcomes come from outside the handler. */
export const RECORDED = ["once", "gather", "pause", "waitFor", "waitForAny"] as const;

/** One call of a step or a wait, over all attempts. */
export interface RecordedCall {
  /** Its place among the calls, in the order in which they finished. */
  order?: number;
  outcome?: { value: unknown; json?: Checkpoint } | { error: unknown };
  /** What the step's work has passed to `save`. */
  saves: Map<string, unknown>;
  /** It has had an effect, so a run without replays must make this call too. */
  required?: boolean;
}

/** Describes the calls of one run of a handler, so that the same call has the same description in every run. */
export class CallNames {
  readonly #counts = new Map<string, number>();

  next({ round }: Scope, method: string, name: unknown): string {
    const call = `${method}(${JSON.stringify(name)})${round ? ` in round ${round.number} of '${round.loop}'` : ""}`;
    const count = (this.#counts.get(call) ?? 0) + 1;
    this.#counts.set(call, count);
    return count > 1 ? `${call} (use ${count} of that name)` : call;
  }
}

const enclosingCall = new AsyncLocalStorage<RecordedCall>();

type Method = (...values: unknown[]) => Promise<unknown>;

/** What the steps and waits of one job have returned to its handler. `compareReplays` needs it. */
export class Recording {
  readonly calls = new Map<string, RecordedCall>();
  /** What `saved` has thrown for the steps that were rejected, by their stored names. */
  readonly savedRejections = new Map<string, Reject>();
  #ofAttempt: RecordedCall[] = [];
  #finished = 0;

  /** `initial` has the job's steps from before the recording began. */
  constructor(readonly initial: Checkpoint[]) {}

  /** Replaces the item's methods with ones that record. Calls inside a step count as a part of that step. */
  observe({ item, context: { branches, records } }: Attempt): void {
    const names = new CallNames();
    this.#ofAttempt = [];
    for (const method of RECORDED) {
      const original = item[method] as Method;
      const recording: Method = (name, ...values) => {
        if (branches.insideStep) return original(name, ...values);
        const call = this.#call(names.next(branches.scope, method, name));
        const outcome = original(name, ...values.map((value) => this.#watched(call, value)));
        // The promise's own method would count as an `await` of the handler.
        void Promise.prototype.then.call(
          outcome,
          (value) => {
            if (method === "gather") call.required ??= true;
            this.#finish(call, {
              value: copyOf(value),
              json: records.steps.get(branches.scope.storedName(String(name))),
            });
          },
          (error: unknown) => branches.isHalt(error) || this.#finish(call, { error }),
        );
        return outcome;
      };
      Object.assign(item, { [method]: recording });
    }
    const { save, saved, loop } = item;
    const recordingSaved = (name: string, ...values: unknown[]) => {
      const [outcome, inScope] = [(saved as Method)(name, ...values), branches.scope.storedName(name)];
      void Promise.prototype.then.call(outcome, undefined, (error: unknown) => {
        if (error instanceof Reject) this.savedRejections.set(records.steps.has(inScope) ? inScope : name, error);
      });
      return outcome;
    };
    item.save = (name, value, options) => {
      attempt(() => enclosingCall.getStore()?.saves.set(name, copyOf(value)));
      return save(name, value, options);
    };
    const recordingLoop = (name: string, round: Method, ...values: unknown[]) => {
      const recording: Method = (state) => {
        this.#finish(this.#call(names.next(branches.scope, "loop", name)), { value: null });
        return round(state);
      };
      // `LoopFields` identifies the function by its source.
      recording.toString = () => String(round);
      return (loop as Method)(name, recording, ...values);
    };
    Object.assign(item, { saved: recordingSaved, loop: recordingLoop });
  }

  /** A failed attempt may have taken a path of its own, such as an alert, and its failed steps run again. */
  noteFailedAttempt(): void {
    for (const call of this.#ofAttempt) {
      call.required = false;
      if (call.outcome && "error" in call.outcome) call.outcome = undefined;
    }
  }

  #call(name: string): RecordedCall {
    const call = this.calls.get(name) ?? { saves: new Map() };
    this.calls.set(name, call);
    this.#ofAttempt.push(call);
    return call;
  }

  #watched(call: RecordedCall, work: unknown): unknown {
    if (typeof work !== "function") return work;
    return async () => {
      try {
        return await enclosingCall.run(call, work as Method);
      } finally {
        Object.assign(call, { order: this.#finished++, required: true, outcome: undefined });
      }
    };
  }

  #finish(call: RecordedCall, outcome: RecordedCall["outcome"]): void {
    call.order = this.#finished++;
    call.outcome ??= outcome;
  }
}
