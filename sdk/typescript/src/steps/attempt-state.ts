import type { Warn } from "../base/log.js";
import type { QueueLeaseItem } from "../base/messages.js";
import type { StepRules } from "../base/step-rules.js";
import type { MakeCall } from "../client/queue-declaration.js";
import type { Route } from "../worker/handlers.js";
import { AcceptedSignals } from "./accepted-signals.js";
import { Branches } from "./branches.js";
import { Records } from "./checkpoints.js";
import type { Item } from "./item.js";
import type { QueueSettings } from "./queue-settings.js";
import { Turns } from "./replay-order.js";
import { StepErrors } from "./step-errors.js";
import { CheckedValues } from "./step-values.js";
import { StoredErrors } from "./stored-errors/stored-errors.js";
import { Awaits } from "./unawaited-calls.js";
import { Places } from "./wait-order.js";

/** How steps reach the node, the clock and the log. */
export interface StepLinks {
  call: MakeCall;
  now: () => number;
  warn: Warn;
  /** Gets the errors of steps with `attempts`, which neither the handler nor its middleware sees. */
  logStepError?: (values: Record<string, unknown>) => void;
  rules: StepRules;
  queue: QueueSettings;
  /** The handler's route, which has the settings of its task. */
  route: Route | undefined;
}

/** What the steps, waits, gathers and loops of one attempt share. */
export class StepContext {
  readonly branches: Branches;
  readonly records: Records;
  readonly turns: Turns;
  readonly storedErrors: StoredErrors;
  readonly errors = new StepErrors(this);
  readonly places = new Places(this);
  readonly values = new CheckedValues(this);
  readonly awaits = new Awaits(this);
  readonly acceptedSignals = new AcceptedSignals(this);
  /** Each `Reject` that a step or wait has thrown. */
  readonly rejections = new WeakSet<object>();
  /** The longest hold that a step has asked for. The attempt may end with what a concurrent step has thrown. */
  holdMs = 0;
  #warnedOfCancel = false;

  constructor(
    readonly item: Item,
    readonly leased: QueueLeaseItem,
    readonly links: StepLinks,
    abandonHandler: () => void,
  ) {
    this.branches = new Branches(abandonHandler);
    this.records = new Records(item, leased, links, this.branches);
    this.turns = new Turns(this.records.trail);
    this.storedErrors = new StoredErrors(this.records, this.branches);
  }

  /** Comes before each step or wait, and loads the records. */
  async prepare(step: string): Promise<void> {
    this.#checkNotCancelled(step);
    await this.records.load();
    if (this.records.trail.length > 0) this.records.trail.reach(this.branches.scope.storedName(step));
    this.storedErrors.noteCall(step);
    this.#checkNotCancelled(step);
  }

  /** Halts the attempt once its other branches are idle, and resolves to what the wait must throw. */
  async suspend(what: string): Promise<Error> {
    await this.branches.letOthersProceed();
    return this.branches.wait(what);
  }

  #checkNotCancelled(step: string): void {
    if (this.item.signal.aborted && !this.#warnedOfCancel) {
      this.#warnedOfCancel = true;
      this.links.warn(
        Reflect.get(this.item, "cancelMessage") === undefined
          ? "a step does not run because its attempt has ended; a retry resumes from the stored steps"
          : "a step does not run because its job is cancelled; clean up without a step, or in a failure handler",
        { step },
      );
    }
    this.item.signal.throwIfAborted();
  }
}
