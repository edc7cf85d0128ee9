import { Buffer } from "node:buffer";
import { warnOnce } from "../base/warnings.js";
import type { StepContext } from "./attempt-state.js";
import { PLACES, PREFIX } from "./checkpoint-names.js";

/** The record is written again before each step that follows a wait, so it must stay small. */
const BYTES_MAX = 64 * 1024;

/** The stored names of a wait, and of the latest step that the handler had got before it. */
type Entry = [wait: string, step: string];

/** A wait ends after the step at the position `after`, and after the waits with a lower `rank`. */
export interface Place {
  rank: number;
  after: number;
}

/**
 * Remembers where among the steps the handler saw the end of each concurrent wait.
 *
 * The wait's own records cannot say that. A pause stores only its deadline, and an attempt does not see a signal that
 * arrives while it runs. The places are stored before the next step runs, because until then no effect depends on them.
 */
export class Places {
  #entries?: Entry[];
  #latestStep = { name: "", position: -1 };
  #noted = 0;
  #stored = 0;
  #writing?: Promise<void>;

  constructor(private readonly context: StepContext) {}

  /** The place that an earlier attempt has stored. `wait` is a name in the caller's scope. */
  of(wait: string): Place | undefined {
    const { branches, records } = this.context;
    const [name, entries] = [branches.scope.storedName(wait), this.#all()];
    const rank = entries.findIndex(([each]) => each === name);
    if (rank < 0) return undefined;
    const step = records.steps.get(entries[rank]![1]);
    return { rank, after: step ? records.positionOf(step) : -1 };
  }

  noteStep(name: string, position: number): void {
    if (position > this.#latestStep.position) this.#latestStep = { name, position };
  }

  /** Call it when the handler sees the end of a wait that has no place yet. */
  noteWait(wait: string): void {
    const { scope } = this.context.branches;
    const isFinished = (name: string) =>
      scope.round && name.startsWith(PREFIX.round) && !name.startsWith(scope.storedName(""));
    const entries = this.#all().filter(([name]) => !isFinished(name));
    entries.push([scope.storedName(wait), this.#latestStep.name]);
    if (Buffer.byteLength(JSON.stringify(entries)) > BYTES_MAX) {
      return warnOnce("a job has too many concurrent waits to store their order, so its replays may get another one");
    }
    this.#entries = entries;
    this.#noted++;
  }

  /** Call it before an effect. Concurrent steps share their writes. */
  store(): Promise<void> | undefined {
    return this.#stored < this.#noted ? this.#storeUpTo(this.#noted) : undefined;
  }

  async #storeUpTo(count: number): Promise<void> {
    while (this.#stored < count) await (this.#writing ??= this.#write().finally(() => (this.#writing = undefined)));
  }

  async #write(): Promise<void> {
    const { branches, records } = this.context;
    const count = this.#noted;
    if (!records.isFull(branches.runningCount)) {
      await records.write({ name: PLACES, value: JSON.stringify(this.#entries), replace: true });
    }
    this.#stored = count;
  }

  #all(): Entry[] {
    return (this.#entries ??= this.context.records.value<Entry[]>(PLACES) ?? []);
  }
}
