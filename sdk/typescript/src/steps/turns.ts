import * as timers from "node:timers/promises";

/** It is read now, because the fake timers of a test would stop every step. */
const nextTurn = timers.setImmediate;

/**
 * Hands out the outcomes of steps and waits, so that concurrent branches interleave in the same way in every attempt.
 *
 * One outcome is handed out in each turn of the event loop, which lets its branch run up to its next call. Of the outcomes
 * that the handler has requested, the earliest stored comes first. Nothing waits for an outcome that nobody has requested.
 */
export class Turns {
  /** Sorted by position. */
  readonly #waiting: { position: number; resume: () => void }[] = [];

  get isBusy(): boolean {
    return this.#waiting.length > 0;
  }

  /** Resolves when it is the turn of the record at this position. `Infinity` comes after everything that is stored. */
  take(position: number): Promise<void> {
    return new Promise((resume) => {
      const index = this.#waiting.findLastIndex((each) => each.position <= position) + 1;
      this.#waiting.splice(index, 0, { position, resume });
      if (this.#waiting.length === 1) void this.#handOut();
    });
  }

  async #handOut(): Promise<void> {
    while (this.isBusy) {
      await nextTurn();
      this.#waiting.shift()!.resume();
    }
  }
}
