import { Buffer } from "node:buffer";
import { Again } from "../checkpoints.js";
import { checkName } from "../checks.js";
import type { Checkpoint } from "../messages.js";
import type { StepContext } from "./context.js";
import { PREFIX, Scope } from "./scope.js";

const NAME_BYTES_MAX = 128;
/** A replay cannot see whether a finished round had steps or waits, so it counts as both. */
const FINISHED_ROUND = { followed: true, handled: true, waited: true };

type Body = (state: never) => unknown;

/** Runs loops. A loop's record has its round and state, and each write of it discards the previous round's records. */
export class Loops {
  /** The name of the loop that is running. */
  running?: string;

  constructor(private readonly context: StepContext) {}

  /** Only its writes count as running calls, because a wait in its body waits for all of those. */
  async loop(name: string, body: Body, initial: unknown): Promise<unknown> {
    const { branches, records } = this.context;
    let stored = await branches.start<Checkpoint>(() => this.#begin(name, body, initial));
    try {
      while (!stored.finished) {
        const scope = new Scope({ loop: name, number: stored.round! });
        const returned = await branches.runRound(scope, () => body(records.decode(stored) as never));
        while (scope.running.size > 0) await Promise.all(scope.running);
        scope.ended = true;
        stored = await branches.start(() => this.#advance(scope, returned));
      }
      return records.decode(stored);
    } finally {
      this.running = undefined;
    }
  }

  async #begin(name: string, body: Body, initial: unknown): Promise<Checkpoint> {
    const { branches, records, leased, caught } = this.context;
    if (typeof body !== "function") throw new TypeError(`the loop '${name}' needs a function that runs one round`);
    checkName(name);
    if (Buffer.byteLength(name) > NAME_BYTES_MAX)
      throw new RangeError(`a loop's name has up to ${NAME_BYTES_MAX} bytes`);
    const other = this.running ?? branches.scope.round?.loop;
    if (other || branches.insideStep) {
      throw branches.reject(
        `the loop '${name}' cannot start ${other ? `inside or beside '${other}'` : "inside a step"}; ` +
          "loops cannot be nested or concurrent, so run them one after another, or as the parts of a gather",
      );
    }
    branches.claim(name);
    this.running = name;
    await this.context.prepare(name);
    if (!leased.can_loop) throw branches.fail(new Error("item.loop needs Querator 0.5.0 on every node"));
    const stored = records.steps.get(PREFIX.loop + name);
    if (stored && stored.round! > 1) caught.noteProgress(FINISHED_ROUND);
    return stored ?? records.write({ name: PREFIX.loop + name, round: 1, value: records.encode(name, initial) });
  }

  async #advance(scope: Scope, returned: unknown): Promise<Checkpoint> {
    const { records, caught } = this.context;
    const { loop, number } = scope.round!;
    const finished = !(returned instanceof Again);
    const value = records.encode(loop, finished ? returned : returned.state);
    await caught.forget(scope);
    await this.context.prepare(loop);
    const stored = await records.write({ name: PREFIX.loop + loop, round: number + 1, value, finished });
    records.forgetRound(stored.name);
    caught.noteProgress(FINISHED_ROUND);
    return stored;
  }
}
