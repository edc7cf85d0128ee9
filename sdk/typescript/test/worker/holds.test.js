// A hold reaches the node from every place, and stops the items that the worker has already leased.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { BatchWorker, GiveBack, RetryLater, Tasks, Worker } from "querator";
import { runBatch, runItem } from "querator/testing";
import { holdMsOf } from "../../dist/base/verdicts.js";
import { scripted, settled, start } from "../scripted-node.js";
import { processWarnings, until } from "../support.js";

const hold = async () => {
  await nextTurn();
  throw new GiveBack(60_000, { hold: true });
};
const failing = (error) => () => Promise.reject(error);
const besideHold = (item, error, options) =>
  Promise.all([item.once("a", failing(error), options), item.once("b", hold, options)]);

test("a step's hold reaches the node", async (t) => {
  processWarnings(t);
  for (const options of [{}, { attempts: 1 }, { attempts: 3 }]) {
    for (const handler of [
      (item) => item.once("a", hold, options),
      (item) => item.once("outer", () => item.once("inner", hold, options), { attempts: 2 }),
      (item) => item.loop("pages", () => item.once("a", hold, options), 0),
      (item) => besideHold(item, new GiveBack(5), options),
      (item) => besideHold(item, new GiveBack(5000, { hold: true }), options),
    ]) {
      const task = new Tasks("q").task("t", { maxAttempts: 1, retryOn: [] }).handler((_, item) => handler(item));
      const verdicts = [await runItem(handler, {}), await runItem(task, {})];
      assert.deepEqual(verdicts, Array(2).fill({ action: "release", delayMs: 60_000, hold: true }), String(handler));
    }
  }
});

test("the longer delay of a concurrent step applies only to the item", async () => {
  const verdict = await runItem((item) => besideHold(item, new GiveBack(600_000)), {});
  assert.deepEqual([verdict.delayMs, holdMsOf(verdict)], [600_000, 60_000]);
});

test("a concurrent step's failure still counts as an attempt", async () => {
  assert.equal((await runItem((item) => besideHold(item, new RetryLater(5)), {})).action, "retry");
});

/** The item "a" holds its partition. Resolves when `count` items are settled. */
async function holding(t, node, count, options, Type = Worker) {
  const started = [];
  const handler = (given) => {
    const [{ id }] = [given].flat();
    started.push(id);
    return id === "a" ? hold() : undefined;
  };
  const { worker } = start(t, "q", handler, { client: node.client, ...options }, Type);
  await until(() => settled(worker) === count);
  return started;
}

for (const [Type, options] of [
  [Worker, { concurrency: 1, prefetch: 5 }],
  [BatchWorker, { concurrency: 1, batchSize: 1 }],
]) {
  test(`a ${Type.name} releases its waiting items after the hold, and starts those of later calls`, async (t) => {
    const released = Promise.withResolvers();
    t.after(released.resolve);
    const later = released.promise.then(() => [{ id: "e", partition: 1 }]);
    const node = scripted({ q: [[{ id: "a" }, { id: "b" }, { id: "c" }], later, [{ id: "f" }]] }, ({ ids }) => {
      if (ids?.includes("c")) released.resolve();
    });

    const started = await holding(t, node, 5, options, Type);

    assert.deepEqual(started, ["a", "e", "f"]);
    assert.equal(node.outcomes[0], "release a 60000ms 60000ms");
  });
}

for (const [partition, expected] of [
  [0, ["a"]],
  [1, ["a", "b"]],
]) {
  for (const [Type, options] of [
    [Worker, {}],
    [BatchWorker, { batchSize: 1, concurrency: 2 }],
  ]) {
    test(`a ${Type.name} starts ${expected} if a call in flight returns an item of partition ${partition}`, async (t) => {
      const answer = Promise.withResolvers();
      const node = scripted(
        { q: [[{ id: "a" }], answer.promise] },
        () => void answer.resolve([{ id: "b", partition }]),
      );

      assert.deepEqual(await holding(t, node, 2, options, Type), expected);
    });
  }
}

test("a hold stops the later items of another group", async (t) => {
  const items = [{ id: "a" }, { id: "b", group: "g" }, { id: "c", group: "g" }];
  const hasHeld = () => node.outcomes.some((each) => each.startsWith("release a"));
  const node = scripted({ q: [items] }, () => until(hasHeld));

  const started = await holding(t, node, 2, {});

  await until(() => node.outcomes.length === 3);
  assert.deepEqual([started, node.outcomes.at(-1)], [["a", "b"], "release c"]);
});

test("a hold in one half of a batch stops the other half", async () => {
  const handler = (items) => {
    assert.equal(items.length, 1);
    items[0].fail(new GiveBack(5, { hold: true }));
  };

  const verdicts = await runBatch(handler, [{ payload: 1 }, { payload: 2 }]);

  assert.deepEqual(verdicts, [{ action: "release", delayMs: 5, hold: true }, { action: "release" }]);
});
