import { checkReturned, ReturnedFailure } from "../base/returned-values.js";
import type { StepContext } from "./attempt-state.js";
import type { Thrown } from "./endings.js";
import type { Steps } from "./step-methods.js";
import { Workflow } from "./workflow.js";

/** Runs a handler, and gives it a `Workflow` when it calls its first step. Plain jobs do not pay for one. */
export class StepRunner {
  #workflow?: Workflow;
  /** What the handler itself has thrown, inside its middleware. */
  #original?: Thrown;
  #abandon?: (nothing: undefined) => void;
  #ended = false;

  constructor(private readonly newContext: (abandonHandler: () => void) => StepContext) {}

  /** Whether the handler and its middleware have ended. */
  get ended(): boolean {
    return this.#ended;
  }

  /** Absent if the handler has not used its steps. */
  get context(): StepContext | undefined {
    return this.#workflow?.context;
  }

  get workflow(): Workflow {
    this.#workflow ??= new Workflow(this.newContext(() => this.#abandon?.(undefined)));
    if (this.#ended) this.#workflow.context.branches.end();
    return this.#workflow;
  }

  /** Whether the SDK has ended the attempt with this error, and did not leave it to the handler. */
  hasHaltedWith(thrown: unknown): boolean {
    const { branches, errors } = this.#workflow?.context ?? {};
    return Boolean(branches?.isHalt(thrown) && !errors?.includes(thrown));
  }

  /** The methods for the item. They need no `this`, so a handler can destructure them. */
  methods(): Steps {
    return {
      once: this.#method("once"),
      save: this.#method("save"),
      saved: this.#method("saved"),
      pause: this.#method("pause"),
      waitFor: this.#method("waitFor"),
      waitForAny: this.#method("waitForAny"),
      gather: this.#method("gather"),
      loop: this.#method("loop"),
      stepKey: this.#method("stepKey"),
    };
  }

  /** Ends as the handler does, unless the attempt was halted. */
  async run(handler: () => Promise<unknown>): Promise<unknown> {
    let returned: unknown;
    let thrown: Thrown | undefined;
    try {
      returned = await new Promise((resolve, reject) => {
        this.#abandon = resolve;
        handler().then(resolve, reject);
      });
    } catch (error) {
      if (!this.#workflow) throw error;
      const { branches } = this.#workflow.context;
      // If a middleware returns the error of a step, that step still decides how the attempt ends.
      const repeatsFailure = branches.failure && error instanceof ReturnedFailure;
      // A wait that begins while the handler's error passes through the middleware must not hide that error.
      const passedThrough = this.#original && !repeatsFailure && !branches.isHalt(error);
      if (passedThrough || this.#workflow.counts(error)) thrown = { error };
    } finally {
      this.#ended = true;
    }
    return this.#workflow ? ((await this.#workflow.end(thrown, this.#original)) ?? returned) : returned;
  }

  /** Runs the handler within `run`. It resolves if the job waits, and throws if the attempt has failed. */
  async supervise(handler: () => unknown): Promise<unknown> {
    let returned: unknown;
    try {
      returned = await handler();
      checkReturned(returned);
      if (this.#workflow) await this.#workflow.handlerReturned();
    } catch (error) {
      if (this.#workflow?.counts(error) ?? true) {
        this.#original = { error };
        throw error;
      }
    }
    const branches = this.#workflow?.context.branches;
    // A middleware may have made the whole handler a step, which cannot end before this returns.
    if (branches?.halt && !branches.insideStep) await branches.drain();
    if (branches?.failure) throw branches.failure;
    return returned;
  }

  #method(name: keyof Steps): (...values: unknown[]) => never {
    return (...values) => Reflect.apply(this.workflow.steps[name], undefined, values) as never;
  }
}
