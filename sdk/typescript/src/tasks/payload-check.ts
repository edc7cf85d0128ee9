import { readJson } from "../base/json.js";
import { UnknownArguments } from "../steps/endings.js";
import { NAMES_MAX, Shape, type ValueOptions } from "../values/declared-types.js";
import { changesIn, checkWritable, writeKnown } from "../values/loss-check.js";
import { andThen, orElse, refusedFields } from "../values/type-check.js";
import { unreadFields } from "../values/unknown-fields.js";

/** Checks the payloads of one task. */
export class PayloadCheck<T> {
  readonly #what: string;
  readonly #shape: Shape<T>;

  constructor(kind: string, options: ValueOptions<T>) {
    this.#what = `the payload of '${kind}'`;
    this.#shape = new Shape(options, this.#what);
  }

  /** The JSON form of what a producer has given. */
  toSend(given: unknown): unknown {
    const changes = changesIn(given);
    checkWritable(changes);
    return readJson(writeKnown(given, changes, "the payload of a task is JSON"));
  }

  /** It is asynchronous only if the schema is. */
  inProducer(given: unknown, sent: unknown): void | Promise<void> {
    return andThen(this.#shape.problemOf(this.#arguments(sent), changesIn(given)), (problem) => {
      if (problem) throw new TypeError(`in ${this.#what}, ${problem}`);
    });
  }

  /** Returns what the handler gets. */
  inWorker(payload: unknown): T | Promise<T> {
    const input = this.#arguments(payload);
    const validated = orElse(
      () => this.#shape.validate(input),
      (error) => this.#misfit(input, error),
    );
    return andThen(validated, (output) =>
      andThen(this.#shape.unknownFields(input, output), (names) => {
        if (names.length > 0) throw new UnknownArguments(names.slice(0, NAMES_MAX));
        return output;
      }),
    );
  }

  /** Unlike `inWorker`, it ignores unknown arguments. */
  validate(payload: unknown): T | Promise<T> {
    return this.#shape.validate(this.#arguments(payload));
  }

  #arguments(payload: unknown): unknown {
    if (Object.prototype.toString.call(payload) === "[object Object]") return this.#shape.withoutRetired(payload);
    throw new TypeError(`${this.#what} must be an object of named arguments, such as { order: 17 }`);
  }

  /** A payload that also has an unknown argument may fit another deploy, in which that argument has another name. */
  #misfit(input: unknown, error: unknown): Promise<never> {
    const refused = refusedFields(error);
    if (!refused) throw error;
    const isInsideRefused = (name: string) =>
      refused.some((field) => name.startsWith(`${field}.`) || name.startsWith(`${field}[`));
    const unread = unreadFields(input, {}, (copy) =>
      orElse<unknown>(
        () => this.#shape.validate(copy),
        () => null,
      ),
    );
    return Promise.resolve(unread).then((names) => {
      const unknown = names.filter((name) => !isInsideRefused(name)).slice(0, NAMES_MAX);
      throw unknown.length > 0 ? new UnknownArguments(unknown) : error;
    });
  }
}
