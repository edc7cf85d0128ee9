import type { Result } from "./loop-protocol.js";
import { COMPLETED, STARTED, type Slots } from "./slots.js";

const SWEEP_MS = 2;

/**
 * Receives the results of handlers from the main thread.
 *
 * While the main thread has further handlers to start, it reports a completion only in the item's slot, so a batch of
 * quick handlers needs one message. Any of those further handlers may block the main thread. The inbox therefore reads
 * the slots at short intervals until all handlers have started.
 */
export class Inbox {
  readonly #expected: ({ key: number; resolve: (result: Result) => void } | undefined)[] = [];
  #timer?: NodeJS.Timeout;
  #started?: PromiseWithResolvers<void>;

  constructor(private readonly slots: Slots) {}

  /** Call it before the item is passed to the main thread. */
  expect(key: number): Promise<Result> {
    this.slots.clear(key);
    this.#sweepSoon();
    return new Promise((resolve) => (this.#expected[this.slots.indexOf(key)] = { key, resolve }));
  }

  /** Resolves when the handlers of all expected items have started. */
  async started(): Promise<void> {
    if (this.#timer) await (this.#started ??= Promise.withResolvers()).promise;
  }

  receive(key: number, result: Result): void {
    if (this.#timer) this.#sweep();
    this.#resolve(key, result);
  }

  #resolve(key: number, result: Result): void {
    const index = this.slots.indexOf(key);
    this.#expected[index]?.resolve(result);
    this.#expected[index] = undefined;
  }

  #sweepSoon(): void {
    this.#timer ??= setTimeout(() => this.#sweep(), SWEEP_MS);
  }

  #sweep(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const keys = this.#expected.filter((each) => each !== undefined).map(({ key }) => key);
    // This check comes first. If all handlers have started by now, the next line sees every flag that will be set.
    if (keys.some((key) => !this.slots.hasFlag(key, STARTED))) this.#sweepSoon();
    else this.#started = void this.#started?.resolve();
    const completed = keys.filter((key) => this.slots.hasFlag(key, COMPLETED));
    // Keys ascend, so results are reported in the order in which their items were delivered.
    for (const key of completed.sort((a, b) => a - b)) this.#resolve(key, this.slots.result(key));
  }
}
