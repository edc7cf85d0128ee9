// Compares what a job did with replays to what its handler does when it runs straight through.
import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Checkpoint } from "../base/messages.js";
import { copyOf } from "../base/objects.js";
import { mayStayUnhandled } from "../base/unhandled-rejections.js";
import type { MakeCall } from "../client/queue-declaration.js";
import type { StepContext } from "../steps/attempt-state.js";
import { PREFIX, runOf, Scope } from "../steps/checkpoint-names.js";
import { renewItem } from "../steps/item.js";
import { loopShapes } from "../steps/loops.js";
import { Again, Waiting, type LoopOptions } from "../steps/step-methods.js";
import { readStepValue, writeStepValue } from "../steps/value-encoding.js";
import { Shape, type ValueOptions } from "../values/declared-types.js";
import type { Router } from "../worker/handlers.js";
import { CallNames, RECORDED, type RecordedCall, type Recording } from "./recording.js";

const ADVICE =
  "Use item.loop instead of a saved cursor, and put a race, or anything else that can differ between runs, inside one step.";

const currentRound = new AsyncLocalStorage<Scope>();

/** Throws if the handler makes other calls without replays. No step runs again, because all outcomes are recorded. */
export async function compare(
  recording: Recording,
  router: Router,
  { item, leased }: Pick<StepContext, "item" | "leased">,
  call: MakeCall,
  undoneRuns: number,
): Promise<void> {
  const run = new StraightRun(recording, call);
  const difference = await run.difference(
    router.dispatch(renewItem({ ...item, ...run.methods(runOf(item.origin, undoneRuns)) }, leased), leased),
  );
  if (!difference) return;
  throw new Error(
    `a replay differs in the job ${item.origin} of '${item.queue}': if the handler runs straight through, it ${difference}. ${ADVICE}`,
  );
}

interface Pending {
  name: string;
  recorded?: RecordedCall;
  resume: () => void;
}

/** One run of a handler in which steps and waits return their recorded outcomes, one at a time. */
class StraightRun {
  readonly #names = new CallNames();
  readonly #called = new Set<string>();
  readonly #pending: Pending[] = [];
  readonly #saved: Map<string, Checkpoint>;
  #changed = Promise.withResolvers<void>();
  #stopped = false;

  constructor(
    private readonly recording: Recording,
    private readonly call: MakeCall,
  ) {
    this.#saved = new Map(recording.initial.map((stored) => [stored.name, stored]));
  }

  methods(run: string): object {
    return {
      ...Object.fromEntries(
        RECORDED.map((method) => [
          method,
          (name: unknown, _: unknown, options?: ValueOptions) => quiet(this.#outcome(method, name, options)),
        ]),
      ),
      loop: (name: string, body: (state: unknown) => unknown, state: unknown, options: LoopOptions = {}) =>
        quiet(this.#loop(name, body, state, options)),
      save: (name: string, value: unknown) => Promise.resolve(this.#save(name, value)),
      saved: (name: string, fallback: unknown, options?: ValueOptions) => {
        const stored = this.#saved.get(scope().storedName(name)) ?? this.#saved.get(name);
        const rejection = stored && this.recording.savedRejections.get(stored.name);
        if (rejection) return quiet(Promise.reject(rejection));
        return Promise.resolve(stored ? this.#read(stored, new Shape(options)) : fallback);
      },
      stepKey: (name: string) => scope().stepKey(run, name),
      progress: () => {},
    };
  }

  /** Drives the handler to its end, or to where the job waits. Resolves to the first difference. */
  async difference(handler: Promise<unknown>): Promise<string | undefined> {
    let ended = false;
    const ending = Promise.allSettled([handler]).then(() => (ended = true));
    try {
      while (!ended || this.#pending.length > 0) {
        if (this.#pending.length === 0)
          await Promise.race([ending, (this.#changed = Promise.withResolvers<void>()).promise]);
        await nextTurn();
        const unknown = this.#pending.find(({ recorded }) => !recorded);
        if (unknown && !ended) return `calls ${unknown.name}, which the replays skipped`;
        if (this.#pending.length > 0 && !this.#resumeNext()) return undefined;
        if (ended) await nextTurn();
      }
      const [extra] = [...this.recording.calls].find(([name, each]) => each.required && !this.#called.has(name)) ?? [];
      return extra && `does not call ${extra}, which ran in a replay`;
    } finally {
      this.#stopped = true;
      for (const { resume } of this.#pending) resume();
    }
  }

  /** Returns false if no pending call has an outcome yet. */
  #resumeNext(): boolean {
    const ready = this.#pending.filter(({ recorded }) => recorded?.outcome);
    const [next] = ready.sort((one, other) => one.recorded!.order! - other.recorded!.order!);
    if (!next) return false;
    this.#pending.splice(this.#pending.indexOf(next), 1);
    next.resume();
    return true;
  }

  async #outcome(method: string, step: unknown, options?: ValueOptions): Promise<unknown> {
    const name = this.#names.next(scope(), method, step);
    const recorded = this.recording.calls.get(name);
    this.#called.add(name);
    this.#changed.resolve();
    await new Promise<void>((resume) => this.#pending.push({ name, recorded, resume }));
    if (this.#stopped || !recorded?.outcome) throw mayStayUnhandled(new Waiting("the comparison has ended"));
    for (const [saved, value] of recorded.saves) this.#save(saved, value);
    if ("error" in recorded.outcome) throw mayStayUnhandled(recorded.outcome.error);
    const { value, json } = recorded.outcome;
    // The handler may have changed an object that a schema has restored, so the schema makes a new one.
    return json && options?.schema ? this.#read(json, new Shape(options)) : copyOf(value);
  }

  async #loop(
    loop: string,
    body: (state: unknown) => unknown,
    initial: unknown,
    options: LoopOptions,
  ): Promise<unknown> {
    const shapes = loopShapes(options);
    const begun = this.#saved.get(PREFIX.loop + loop);
    let stored: Checkpoint = begun ?? { name: loop, value: writeStepValue(initial) };
    for (let number = begun?.round ?? 1; !stored.finished; number++) {
      const returned = await currentRound.run(new Scope({ loop, number }), async () => {
        await this.#outcome("loop", loop);
        return body(await this.#read(stored, shapes.state));
      });
      const finished = !(returned instanceof Again);
      stored = { name: loop, finished, value: writeStepValue(finished ? returned : returned.state) };
    }
    return this.#read(stored, shapes.result);
  }

  #read(stored: Checkpoint, shape: Shape): unknown {
    return shape.validate(shape.withoutRetired(readStepValue(stored, this.call)));
  }

  #save(name: string, value: unknown): void {
    this.#saved.set(scope().storedName(name), { name, value: writeStepValue(value) });
  }
}

function scope(): Scope {
  return currentRound.getStore() ?? new Scope();
}

/** As in a worker, a call that the handler awaits only later is not an unhandled rejection. */
function quiet(outcome: Promise<unknown>): Promise<unknown> {
  outcome.catch(() => {});
  return outcome;
}
