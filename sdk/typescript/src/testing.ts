// Tests for your handlers and producers.
import { randomUUID } from "node:crypto";
import { checkOutput } from "./fake-checks.js";
import { dataOf } from "./fake-queue.js";
import { Router, type Handlers, type Middleware } from "./handlers.js";
import { checkItem, ITEM_OPTIONS, readItem, writeItem, type ItemOptions } from "./items.js";
import { writeJson } from "./json.js";
import type { QueuePart } from "./messages.js";
import type { OptionNames } from "./options.js";
import { verdictOfReturn, writeOutput } from "./outputs.js";
import type { Part } from "./parts.js";
import { verdictOf, type Verdict } from "./verdicts.js";

export { FakeQueue } from "./fake-queue.js";
export { localNode, type LocalNode } from "./local-node.js";

/** The item that `runItem` makes, and what runs around its handler. */
export interface RunOptions extends ItemOptions {
  attempts?: number;
  /** With `memo` and `parts`, it makes an item that has split. */
  step?: number;
  memo?: unknown;
  /** The parts that have ended, in order. One with a `reason` has failed. */
  parts?: readonly Partial<Pick<Part, "result" | "reason" | "error">>[];
  signal?: AbortSignal;
  middleware?: readonly Middleware[];
}

const RUN_OPTIONS: OptionNames<RunOptions> = {
  ...ITEM_OPTIONS,
  attempts: true,
  step: true,
  memo: true,
  parts: true,
  signal: true,
  middleware: true,
};

/** Runs a handler as a worker would, without a network. The payload is encoded and decoded on the way. */
export async function runItem<T>(handler: Handlers<T>, payload: unknown, options: RunOptions = {}): Promise<Verdict> {
  checkItem("the options of runItem", options, RUN_OPTIONS);
  const { attempts, step, middleware, signal = new AbortController().signal } = options;
  const written = writeItem(payload, options);
  const ended = (options.parts ?? []).map((each, part): QueuePart => {
    return { ...each, part, state: each.reason ? "failed" : "completed", result: jsonOf(each.result) };
  });
  const failed = ended.filter((each) => each.reason).length;
  const split = {
    step,
    memo: jsonOf(options.memo),
    parts: { total: ended.length, completed: ended.length - failed, failed },
  };
  const leased = { ...written, ...split, id: randomUUID(), lease_left: "1m", attempts };
  const item = readItem(
    "test",
    0,
    leased,
    { signal },
    { parts: (pivot) => Promise.resolve(ended.slice(pivot)), progress: String },
  );
  const router = new Router(handler, middleware);
  router.checkNotEmpty();
  try {
    const verdict = verdictOfReturn(await router.dispatch({ ...item, data: dataOf(written) }));
    // An output that a node would refuse fails the attempt, as in a worker.
    if (verdict.output) checkOutput(writeOutput(verdict.output, {}));
    return verdict;
  } catch (thrown) {
    return verdictOf(thrown);
  }
}

function jsonOf(value: unknown): string | undefined {
  return value === undefined ? undefined : writeJson(value, "results and memos are JSON");
}
