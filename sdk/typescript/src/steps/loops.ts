import { ok as assert } from "node:assert";
import { Buffer } from "node:buffer";
import type { Checkpoint } from "../base/messages.js";
import { isObject, isPlainObject, type Fields } from "../base/objects.js";
import { checkOptions } from "../base/option-checks.js";
import { checkName } from "../client/node-checks.js";
import { Shape, unknownText, VALUE_OPTIONS } from "../values/declared-types.js";
import { absentFields } from "../values/unknown-fields.js";
import type { StepContext } from "./attempt-state.js";
import { PREFIX, Scope } from "./checkpoint-names.js";
import { fieldsOf, LoopFields } from "./loop-fields.js";
import { Again, type LoopOptions } from "./step-methods.js";
import { warnOfUnreached } from "./unreached-steps.js";

const NAME_BYTES_MAX = 128;

type Body = (state: never) => unknown;

type Shapes = Record<"state" | "result", Shape>;

export function loopShapes(options: LoopOptions): Shapes {
  checkOptions("the options of loop", options, { ...VALUE_OPTIONS, resultSchema: true });
  const { resultSchema: schema, retired } = options;
  return { state: new Shape(options), result: new Shape(schema && { schema, retired }) };
}

/** Runs loops. A loop's record has its round and state, and each write of it discards the previous round's records. */
export class Loops {
  /** The name of the loop that is running. */
  running?: string;

  constructor(private readonly context: StepContext) {}

  /** Only its writes count as running calls, because a wait in its body waits for all of those. */
  async loop(name: string, body: Body, initial: unknown, options: LoopOptions): Promise<unknown> {
    const { branches, records, values, awaits, storedErrors } = this.context;
    const shapes = loopShapes(options);
    let stored = await branches.start<Checkpoint>(() => this.#begin(name, body, initial, shapes.state));
    let carried: Fields | undefined;
    const first = stored;
    const known =
      !options.schema && isPlainObject(initial) && new LoopFields(this.context, name, String(body), fieldsOf(initial));
    try {
      while (!stored.finished) {
        const scope = new Scope({ loop: name, number: stored.round! });
        const { state, added } = await this.#read(name, stored, shapes.state);
        const before = fieldsOf(state);
        const returned = await branches.runRound(scope, () => body(state as never));
        await awaits.finish(scope);
        while (scope.running.size > 0) await Promise.all(scope.running);
        scope.ended = true;
        if (!branches.halt) await storedErrors.check();
        // Later rounds have no records of earlier attempts.
        if (stored === first && !branches.halt) await warnOfUnreached(this.context, scope);
        const next: unknown = returned instanceof Again && returned.state;
        if (known && isPlainObject(next) && !branches.halt) {
          // Only the first state of an attempt can come from other code.
          if (stored === first && next !== state) known.checkKept(before, next);
          await branches.start(() => known.recordAdded(before, next));
        }
        carried = added && (returned instanceof Again ? added : carriedByResult(added, returned, state, options));
        stored = await branches.start(() => this.#advance(scope, returned, shapes, carried));
      }
      const result = records.decode(stored);
      if (options.resultSchema && isPlainObject(result)) for (const field in carried) delete result[field];
      return await values.restore(`the loop '${name}'`, result, shapes.result);
    } finally {
      this.running = undefined;
    }
  }

  async #begin(name: string, body: Body, initial: unknown, shape: Shape): Promise<Checkpoint> {
    const { branches, records, values } = this.context;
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
    const stored = records.steps.get(PREFIX.loop + name);
    return (
      stored ?? records.write({ name: PREFIX.loop + name, round: 1, value: await values.encode(name, initial, shape) })
    );
  }

  /** Newer code may have added fields to the state. Those at its top are carried over to the next round. */
  async #read(name: string, stored: Checkpoint, shape: Shape): Promise<{ state: unknown; added?: Fields }> {
    const { records, values } = this.context;
    const [subject, json] = [`the loop '${name}'`, records.decode(stored)];
    const { value, unknown } = await values.read(subject, json, shape);
    if (unknown.length === 0) return { state: value };
    const added = isPlainObject(json) ? unknown.filter((field) => Object.hasOwn(json, field)) : [];
    const fields = Object.fromEntries(added.map((field) => [field, (json as Fields)[field]]));
    // A field that has appeared while another is absent may have been renamed, and its value must not be reset.
    const [absent] = added[0] ? await absentFields(shape.withoutRetired(json) as Fields, shape.validate) : [];
    if (absent) throw values.unreadable(subject, `${unknownText(added)}, and ${absent} is missing`);
    for (const field of added) delete (json as Fields)[field];
    return { state: await values.restore(subject, json, shape), added: fields };
  }

  async #advance(scope: Scope, returned: unknown, shapes: Shapes, carried?: Fields): Promise<Checkpoint> {
    const { records, values } = this.context;
    assert(scope.ended, "a round's records are needed until it has ended");
    const { loop, number } = scope.round!;
    const finished = !(returned instanceof Again);
    let value = await (finished
      ? values.encode(loop, returned, shapes.result)
      : values.encode(loop, returned.state, shapes.state));
    const state = carried && records.decode({ name: loop, value });
    if (isPlainObject(state)) value = await values.encode(loop, { ...carried, ...state }, new Shape());
    await this.context.prepare(loop);
    const stored = await records.write({ name: PREFIX.loop + loop, round: number + 1, value, finished });
    records.forgetRound(stored.name);
    return stored;
  }
}

/** A result carries the fields of newer code if it is the state, which means that it has the state's schema or fields. */
function carriedByResult(added: Fields, result: unknown, state: unknown, options: LoopOptions): Fields | undefined {
  if (!isObject(result) || !isObject(state)) return undefined;
  const hasFields = Object.keys(state).every((field) => state[field] === undefined || field in result);
  if (!hasFields && options.resultSchema !== options.schema) return undefined;
  return Object.fromEntries(Object.entries(added).filter(([field]) => result[field] === undefined));
}
