// Tests for your handlers and producers.
/// <reference lib="esnext.disposable" preserve="true" />
import { writeJson } from "./base/json.js";
import type { QueuePart, QueueProduceItem } from "./base/messages.js";
import { checkOptions, type OptionNames } from "./base/option-checks.js";
import type { Part } from "./base/parts.js";
import { STEP_RULES, type StepRules } from "./base/step-rules.js";
import type { Verdict } from "./base/verdicts.js";
import { checkItem, ITEM_OPTIONS, writeItem, writeNewItem, type ItemOptions, type NewItem } from "./client/items.js";
import { readOutboxRow, type OutboxRow } from "./client/outbox.js";
import { UNKNOWN_KIND_DELAY_MS } from "./steps/endings.js";
import { FakeBatch } from "./testing/fake-batches.js";
import { FakeJob } from "./testing/fake-jobs.js";
import { judge, leased } from "./testing/simulation.js";
import { Attempt } from "./worker/attempt.js";
import { batchRoute, type BatchHandler } from "./worker/batches/batch-handlers.js";
import { Router, type JobHandlers, type Middleware, type Schema } from "./worker/handlers.js";

export { FakeQueue } from "./testing/fake-queue.js";
export type { FakeRunOptions } from "./testing/simulation.js";
export { localNode, type LocalNode } from "./testing/local-node.js";

/** The item that `runItem` makes, and what runs around its handler. */
export interface RunOptions extends ItemOptions, StepRules {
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
  ...STEP_RULES,
  attempts: true,
  step: true,
  memo: true,
  parts: true,
  signal: true,
  middleware: true,
};

/**
 * Runs a handler as a worker would, without a network. The payload is encoded and decoded on the way. A wait ends the
 * attempt with the action `split`. To run a whole workflow, use `FakeQueue.run`.
 */
export async function runItem<T>(
  handler: JobHandlers<T>,
  payload: unknown,
  options: RunOptions = {},
): Promise<Verdict> {
  checkItem("the options of runItem", options, RUN_OPTIONS);
  return run(handler, "test", writeItem(payload, options), options);
}

/** Like `runItem`, but for the item that a node would make of an outbox row. */
export async function runOutboxRow<T>(
  handler: JobHandlers<T>,
  row: OutboxRow,
  options: Omit<RunOptions, keyof ItemOptions> = {},
): Promise<Verdict> {
  checkItem("the options of runOutboxRow", options, RUN_OPTIONS);
  return run(handler, row.queue, readOutboxRow(row), options);
}

/**
 * Runs one batch of all these items as a `BatchWorker` would, without a network, and resolves to their outcomes in order. If
 * the handler throws, it is called again with each half. `attempts` applies to every item.
 */
export async function runBatch<T>(
  handler: BatchHandler<T>,
  items: readonly NewItem[],
  options: { schema?: Schema<T>; attempts?: number } = {},
): Promise<Verdict[]> {
  checkOptions("the options of runBatch", options, { schema: true, attempts: true });
  const { schema, attempts = 1 } = options;
  const router = new Router(batchRoute(handler, schema));
  const jobs = items.map((item) => Object.assign(new FakeJob("test", writeNewItem(item), 0, 0), { attempts }));
  const members = jobs.map((job) => ({ job, item: leased(job) }));
  const settings = { url: "http://localhost", unknownKindDelayMs: UNKNOWN_KIND_DELAY_MS, stackTraces: false };
  return new FakeBatch(router, settings, members).run();
}

async function run<T>(handler: JobHandlers<T>, queue: string, item: QueueProduceItem, options: RunOptions) {
  const { attempts = 1, step = 0, middleware, signal = new AbortController().signal } = options;
  const reports = (options.parts ?? []).map((each, part): QueuePart => {
    return { ...each, part, state: each.reason ? "failed" : "completed", result: jsonOf(each.result) };
  });
  const job = Object.assign(new FakeJob(queue, item, 0, 0), { attempts, step });
  job.join = { total: reports.length, reports, parts: new Set(), memo: jsonOf(options.memo) };
  const router = new Router(handler, middleware, options);
  router.checkNotEmpty();
  const call = <A>(name: string, fields: Readonly<Record<string, unknown>>) => {
    if (name === "queue.checkpoint") return Promise.resolve(job.write(fields, Date.now()) as A);
    const items = name === "queue.parts" ? reports.slice(Number(fields.pivot)) : job.checkpoints.list();
    return Promise.resolve({ items } as A);
  };
  const delivered = { queue, partition: 0, item: { ...leased(job), has_checkpoints: false } };
  const [verdict] = await judge(
    new Attempt(router, delivered, { call, cancel: { signal }, now: Date.now, progress: String }),
  );
  return verdict;
}

function jsonOf(value: unknown): string | undefined {
  return value === undefined ? undefined : writeJson(value, "results and memos are JSON");
}
