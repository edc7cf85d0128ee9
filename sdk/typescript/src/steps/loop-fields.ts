import { createHash } from "node:crypto";
import { isPlainObject, type Fields } from "../base/objects.js";
import { unknownText } from "../values/declared-types.js";
import type { StepContext } from "./attempt-state.js";
import { PREFIX } from "./checkpoint-names.js";

const MARKS_MAX = 100;

export function fieldsOf(state: unknown): Set<string> {
  return new Set(isPlainObject(state) ? Object.keys(state) : []);
}

/**
 * Keeps a loop without a schema from erasing a field that newer code has added to its state.
 *
 * Such a loop knows the fields of its initial state, and those that its own function has added. A checkpoint lists the
 * latter, each with a hash of that function. The hash does not cover the functions that it calls, so a field counts only if
 * the function itself names it.
 */
export class LoopFields {
  #hash?: string;

  constructor(
    private readonly context: StepContext,
    private readonly name: string,
    private readonly source: string,
    private readonly declared: Set<string>,
  ) {}

  /** Unknown fields are not carried over, because the round may mean to drop them. */
  checkKept(before: Set<string>, next: Fields): void {
    const marks = this.#marks();
    const erased = [...before].filter(
      (field) => !Object.hasOwn(next, field) && !this.declared.has(field) && !marks.includes(this.#mark(field)),
    );
    if (erased.length === 0) return;
    throw this.context.values.unreadable(
      `the loop '${this.name}'`,
      `${unknownText(erased)}, and the loop would erase it (copy it to the next state, name it in the initial state, or declare a schema)`,
    );
  }

  /** It must precede the write of the next state. */
  async recordAdded(before: Set<string>, next: Fields): Promise<void> {
    const added = Object.keys(next).filter((field) => !before.has(field) && !this.declared.has(field));
    if (added.length === 0) return;
    const [marks, words] = [this.#marks(), new Set(this.source.split(/[^\p{ID_Continue}$]+/u))];
    const named = added.filter((field) => words.has(field));
    const all = [...new Set([...marks, ...named.map((field) => this.#mark(field))])];
    if (all.length === marks.length) return;
    const value = JSON.stringify(all.slice(-MARKS_MAX));
    await this.context.records.write({ name: PREFIX.fields + this.name, value, replace: true });
  }

  #marks(): string[] {
    return this.context.records.value<string[]>(PREFIX.fields + this.name) ?? [];
  }

  #mark(field: string): string {
    this.#hash ??= createHash("sha256")
      .update(JSON.stringify([this.source, ...this.declared]))
      .digest("hex");
    return `${this.#hash.slice(0, 16)}:${field}`;
  }
}
