import { checkOptions } from "../base/option-checks.js";
import { Gather, type GatherOptions, type NextItem } from "../base/outputs.js";
import { attempt, Reject } from "../base/verdicts.js";
import { Shape, VALUE_OPTIONS, type ValueOptions } from "../values/declared-types.js";
import type { StepContext } from "./attempt-state.js";
import { PREFIX, prefixed, Scope } from "./checkpoint-names.js";
import type { Effects } from "./run-or-replay.js";
import { writeStepValue } from "./value-encoding.js";

const UNCLAIMED_MAX = 3;

type Options = GatherOptions & ValueOptions & { combine?: (results: unknown[]) => unknown };

/** How the parts of a split have ended. */
type Ending = { results: unknown[] } | { error: string } | { lost: true };

/** A job has one split at a time, so the first gather that needs one gets it, and others follow in later attempts. */
export class Gathers {
  #split?: Gather;
  /** The names of the `parts` records of the gathers that this attempt has called. */
  readonly #called = new Set<string>();

  constructor(
    private readonly context: StepContext,
    private readonly effects: Effects,
  ) {}

  async gather(name: string, parts: Iterable<NextItem>, options: Options): Promise<unknown> {
    checkOptions("the options of gather", options, {
      combine: true,
      timeoutMs: true,
      requireSuccess: true,
      ...VALUE_OPTIONS,
    });
    const { combine = (results) => results, schema, retired, ...waiting } = options;
    const shape = new Shape({ schema, retired });
    const storedName = this.context.branches.scope.storedName(name);
    this.#called.add(prefixed(PREFIX.parts, storedName));
    return this.effects.step(name, shape, async (call) => {
      const ending = await this.#ending(storedName);
      if (!ending) {
        this.effects.checkRoom(name);
        this.#split ??= new Gather(storedName, parts, waiting);
        await this.context.places.store();
        throw await this.context.suspend(`the parts of '${name}'`);
      }
      if ("lost" in ending) {
        throw this.context.branches.reject(
          `the results of the gather '${name}' were too large to keep while another gather ran; ` +
            "run the gathers one after another",
        );
      }
      const work = () => ("error" in ending ? Promise.reject(new Reject(ending.error)) : combine(ending.results));
      return this.effects.execute(call, work, shape);
    });
  }

  /** The next split, if there is one. It deletes the results of the last split, so unread results are stored first. */
  async split(): Promise<Gather | undefined> {
    const { gather } = this.context.leased;
    if (this.#split && gather) await this.#keepIfUnread(gather);
    return this.#split;
  }

  async #keepIfUnread(gather: string): Promise<void> {
    const { records } = this.context;
    const [name, scope] = [prefixed(PREFIX.parts, gather), this.#scopeOf(gather)];
    if (!scope || records.steps.has(gather) || records.steps.has(name)) return;
    const isUnclaimed = (each: string) => each.startsWith(PREFIX.parts) && !this.#called.has(each);
    if (isUnclaimed(name) && [...records.steps.keys()].filter(isUnclaimed).length >= UNCLAIMED_MAX) {
      throw new Reject(`the name of a gather changes in every attempt, and was '${gather}'; give it a fixed name`);
    }
    const ending = await this.#read();
    const value = attempt(() => writeStepValue(ending)) ?? JSON.stringify({ lost: true });
    await records.write({ ...scope.address(name), name, value });
  }

  /** Returns nothing for the gather of a finished round. */
  #scopeOf(gather: string): Scope | undefined {
    const { records, branches } = this.context;
    if (!gather.startsWith(PREFIX.round)) return branches.outside;
    return [...records.steps.values()]
      .filter(({ name, finished }) => name.startsWith(PREFIX.loop) && !finished)
      .map(({ name, round }) => new Scope({ loop: name.slice(PREFIX.loop.length), number: round! }))
      .find((scope) => gather.startsWith(scope.storedName("")));
  }

  /** Resolves to nothing if the gather has not split yet. */
  async #ending(gather: string): Promise<Ending | undefined> {
    const { records, leased, branches } = this.context;
    const kept = records.value<Ending>(prefixed(PREFIX.parts, gather));
    if (kept || leased.gather !== gather) return kept;
    const ending = await this.#read();
    if ("lost" in ending) throw branches.fail(new Error(`the node did not list all results of '${gather}'`));
    return ending;
  }

  async #read(): Promise<Ending> {
    const { parts } = this.context.item;
    const results: unknown[] = [];
    try {
      for await (const { ok, number, result = null, reason, error } of parts) {
        if (!ok) return { error: `${parts.failed} of ${parts.total} parts failed; part ${number}: ${error || reason}` };
        results.push(result);
      }
    } catch (error) {
      throw this.context.branches.fail(error);
    }
    if (!parts.ok) return { error: `only ${parts.completed} of ${parts.total} parts completed in time` };
    return results.length < parts.total ? { lost: true } : { results };
  }
}
