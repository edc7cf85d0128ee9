import type { StepContext } from "./attempt-state.js";
import { ACCEPTED } from "./checkpoint-names.js";

const NAMED_MAX = 100;

/**
 * Tells a signal that its sender got wrong from one whose schema a deploy has changed after the job accepted it.
 *
 * The first step after a signal records that the signal has fitted. Only that record gives a job back. The stored steps
 * prove nothing, because they may also have followed from the signal's `Reject`.
 */
export class AcceptedSignals {
  readonly #unrecorded = new Set<string>();
  /** Why they do not fit, by their names. */
  readonly #refused = new Map<string, string>();
  #recording?: Promise<void>;

  constructor(private readonly context: StepContext) {}

  accept(signal: string): void {
    if (!this.#recorded().includes(signal)) this.#unrecorded.add(signal);
  }

  /** Halts the attempt if the signal has fitted before. */
  refuse(signal: string, problem: string): void {
    if (this.#recorded().includes(signal)) throw this.context.values.unreadable(`the signal '${signal}'`, problem);
    this.#refused.set(signal, problem);
  }

  /** Call it before a step runs. Concurrent steps share one write, and so start in the order of their calls. */
  record(): Promise<void> | undefined {
    if (this.#unrecorded.size > 0) this.#recording ??= this.#write().finally(() => (this.#recording = undefined));
    return this.#recording;
  }

  /** Call it when the handler has ended. */
  warnOfChanged(): void {
    const { records, links } = this.context;
    for (const [signal, problem] of this.#refused) {
      const arrival = records.positionOf(records.signals.get(signal)!);
      if (![...records.trail.leftBehind()].some(({ position }) => position > arrival)) continue;
      links.warn(
        "a signal does not fit its schema, and the handler has not reached the steps that were stored after it; " +
          "if a deploy has changed the schema, check the job's effects",
        { signal, problem },
      );
    }
  }

  async #write(): Promise<void> {
    const { branches, records } = this.context;
    const names = [...this.#recorded(), ...this.#unrecorded].slice(-NAMED_MAX);
    this.#unrecorded.clear();
    if (records.isFull(branches.runningCount)) return;
    await records.write({ name: ACCEPTED, value: JSON.stringify(names), replace: true });
  }

  #recorded(): string[] {
    return this.context.records.value<string[]>(ACCEPTED) ?? [];
  }
}
