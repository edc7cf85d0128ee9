// A handler that returns its failure, or work that it has not finished, does not complete its item.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { runInNewContext } from "node:vm";
import { Done, GiveBack, Reject, Tasks, Worker } from "querator";
import { runBatch, runItem } from "querator/testing";
import { z } from "zod";
import { scripted, settled, start } from "../scripted-node.js";
import { processWarnings, until } from "../support.js";

const boom = () => new RangeError("boom");
const task = (handler, options) => new Tasks("q", { strict: "0.6" }).task("t", options).handler(handler);
const RUNNERS = {
  plain: (handler) => runItem(handler, {}),
  middleware: (handler) => runItem(handler, {}, { middleware: [async (_, next) => void (await next())] }),
  workflow: (handler) => runItem((item) => item.once("a", () => 1).then(handler), {}, { strict: "0.6" }),
  task: (handler) => runItem(task(handler), {}),
  taskWithResult: (handler) => runItem(task(handler, { result: z.string() }), {}),
  batch: async (handler) => (await runBatch(handler, [{ payload: {} }]))[0],
};

for (const [name, run] of Object.entries(RUNNERS)) {
  test(`a returned failure is retried (${name})`, async () => {
    for (const handler of [
      boom,
      () => runInNewContext("new Error('boom')"),
      () => new Reject("boom"),
      () => [1, boom(), new Error("second")],
      () => new Set([boom()]),
      () => new Map([["a", boom()]]),
      () => ({ data: null, error: boom() }),
      () => Promise.allSettled([1, Promise.reject(boom())]),
      () => Promise.allSettled([Promise.reject("boom")]),
      () => ({ status: "rejected", reason: "boom" }),
      () => ({ batchItemFailures: [{ itemIdentifier: "boom" }] }),
    ]) {
      const { action, error } = await run(handler);
      assert.equal(action, "retry", String(handler));
      assert.match(
        error,
        name === "batch" ? /returned .*item\.fail\(error\).*boom/ : /returned .*throw the error.*boom/,
      );
    }
    assert.equal((await run(() => new GiveBack())).action, "retry");
  });

  test(`unfinished work is rejected (${name})`, async () => {
    for (const handler of [
      () => [1, 2].map(async () => assert.fail(await nextTurn("a rejection that nobody handles"))),
      () => [boom(), Promise.reject(boom())],
      () => ({ query: { then: assert.fail } }),
      () => (function* () {})(),
      () => [(async function* () {})()],
      () => [1].values().map(assert.fail),
    ]) {
      const { action, error } = await run(handler);
      assert.equal(action, "reject", String(handler));
      assert.match(error, /returned unfinished work .*await Promise\.all/);
    }
    await nextTurn();
  });
}

test("other values complete the item, and are not consumed", async (t) => {
  const touch = t.mock.fn();
  class Cursor {
    lastError = boom();
    [Symbol.iterator] = touch;
    [Symbol.asyncIterator] = touch;
  }
  for (const value of [
    new Cursor(),
    [new Cursor()],
    Object.defineProperty({}, "rows", { get: touch, enumerable: true }),
    await Promise.allSettled([1]),
    { batchItemFailures: [] },
    { data: 1, error: null },
    { id: 17, status: "rejected", reason: "no credit" },
  ]) {
    for (const run of [RUNNERS.plain, RUNNERS.batch]) assert.equal((await run(() => value)).action, "complete");
  }
  assert.equal(touch.mock.callCount(), 0);
});

test("Done can hold data that looks like a failure, but no error or promise", async (t) => {
  processWarnings(t);
  const actionOf = async (result) => (await RUNNERS.task(() => new Done(result))).action;
  assert.equal(await actionOf({ status: "rejected", reason: "no credit" }), "complete");
  assert.equal(await actionOf(await Promise.allSettled([Promise.reject(boom())])), "retry");
  assert.equal(await actionOf([Promise.resolve()]), "reject");
});

test("a task's retryOn applies to the failure that was returned", async () => {
  const actionOf = async (type) =>
    (
      await runItem(
        task(() => [boom()], { retryOn: [type] }),
        {},
      )
    ).action;
  assert.deepEqual([await actionOf(RangeError), await actionOf(TypeError)], ["retry", "reject"]);
});

test("a batch is split for a returned failure, but not for unfinished work", async (t) => {
  const items = [1, 2, 3, 4].map((payload) => ({ payload }));
  const actionsOf = async (handler) => (await runBatch(handler, items)).map(({ action }) => action).join(" ");
  const send = async ({ payload }) => assert.notEqual(payload, 3);
  const forgetful = t.mock.fn((batch) => batch.map(send));

  assert.equal(await actionsOf((batch) => Promise.allSettled(batch.map(send))), "complete complete retry complete");
  assert.deepEqual([await actionsOf(forgetful), forgetful.mock.callCount()], ["reject reject reject reject", 1]);
});

test("the settled results of steps keep the ending of their attempt", async (t) => {
  processWarnings(t);
  for (const strict of [false, "0.6"]) {
    const actionOf = async (call) => (await runItem((item) => Promise.allSettled([call(item)]), {}, { strict })).action;
    assert.equal(await actionOf((item) => item.waitFor("approval")), "split");
    assert.equal(await actionOf((item) => item.once("a", () => Promise.reject(boom()))), "retry");
    assert.equal(
      await actionOf((item) => item.once("a", () => Promise.reject(new GiveBack()), { attempts: 2 })),
      "release",
    );
    assert.equal(
      await actionOf((item) => item.once("a", () => Promise.allSettled([Promise.reject(boom())]))),
      "reject",
    );
  }
});

test("a worker reports and logs both mistakes", async (t) => {
  const node = scripted({ q: [[{ id: "failure" }], [{ id: "unfinished" }]] });
  const handler = ({ id }) => [id === "failure" ? boom() : Promise.reject(boom())];

  const { worker, logger } = start(t, "q", handler, { client: node.client }, Worker);
  await until(() => settled(worker) === 2);

  assert.deepEqual(worker.counts, { completed: 0, retried: 1, released: 0, rejected: 1, lost: 0 });
  assert.deepEqual([logger.find(/handler failed/).length, logger.find(/item rejected/).length], [1, 1]);
});
