// A handler that returns its failure, or work that it has not finished, does not complete its item.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { runInNewContext } from "node:vm";
import { Done, GiveBack, Reject, RetryLater, Tasks, Worker } from "querator";
import { runBatch, runItem } from "querator/testing";
import { z } from "zod";
import { scripted, settled, start } from "../scripted-node.js";
import { processWarnings, until } from "../support.js";

const boom = () => new RangeError("boom");
const task = (handler, options) => new Tasks("q").task("t", options).handler(handler);
const RUNNERS = {
  plain: (handler) => runItem(handler, {}),
  middleware: (handler) => runItem(handler, {}, { middleware: [async (_, next) => void (await next())] }),
  workflow: (handler) => runItem((item) => item.once("a", () => 1).then(handler), {}),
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
      () => ({ status: "rejected", reason: boom() }),
      () => ({ mail: { status: "rejected", reason: boom() } }),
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

test("outside an array, a status of rejected is data unless its reason is an error", async () => {
  const refusal = { status: "rejected", reason: "no credit" };
  for (const value of [refusal, { payment: refusal }, new Map([[1, refusal]]), new Set([refusal])]) {
    for (const run of [RUNNERS.plain, RUNNERS.batch]) assert.equal((await run(() => value)).action, "complete");
  }
  assert.equal((await RUNNERS.task(() => refusal)).action, "complete");
});

test("only the first 1,000 entries of a Map or Set are judged", async () => {
  for (const collect of [(values) => new Map(values.entries()), (values) => new Set(values)]) {
    const actionAfter = async (count) => (await RUNNERS.plain(() => collect([...Array(count).keys(), boom()]))).action;
    assert.deepEqual([await actionAfter(999), await actionAfter(1000)], ["retry", "complete"]);
  }
});

test("the error about a Map or Set says that it may have been returned by accident", async () => {
  const hint = /an arrow function may have returned .* by accident.*braces/;
  for (const finding of [boom(), Promise.resolve()]) {
    assert.match((await RUNNERS.plain(() => new Map().set(1, finding))).error, hint);
    assert.match((await RUNNERS.batch(() => new Set().add(finding))).error, hint);
    assert.doesNotMatch((await RUNNERS.plain(() => [finding])).error, hint);
  }
});

const RETURNING_MIDDLEWARE = [
  (_, next) => Promise.allSettled([next(), 1]),
  (_, next) => next().catch((error) => error),
];

test("what a middleware returns is judged too", async () => {
  const silent = async (_, next) => void (await next());
  for (const wrap of [(handler) => handler, task]) {
    const run = (handler, ...middleware) => runItem(wrap(handler), {}, { middleware });
    for (const layer of RETURNING_MIDDLEWARE) {
      for (const layers of [[layer], [silent, layer], [layer, silent]]) {
        const { action, error } = await run(() => Promise.reject(boom()), ...layers);
        assert.equal(action, "retry");
        assert.match(error, /a middleware returned .*throw the error.*boom/);
        assert.equal((await run(() => 1, ...layers)).action, "complete");
      }
    }
    const { action, error } = await run(String, (_, next) => [next()]);
    assert.equal(action, "reject");
    assert.match(error, /a middleware returned unfinished work/);
  }
});

test("a middleware that returns a step's error keeps the ending of the attempt", async (t) => {
  processWarnings(t);
  for (const layer of RETURNING_MIDDLEWARE) {
    const actionOf = async (handler) => (await runItem(handler, {}, { middleware: [layer] })).action;
    const failing = (error, options) => (item) => item.once("a", () => Promise.reject(error), options);
    assert.equal(await actionOf((item) => item.waitFor("approval")), "split");
    assert.equal(await actionOf(failing(boom())), "retry");
    assert.equal(await actionOf(failing(boom(), { attempts: 2 })), "release");
    assert.equal(await actionOf(failing(new GiveBack(), { attempts: 2 })), "release");
    assert.equal(await actionOf(failing(new GiveBack())), "release");
  }
});

test("Done can hold data that looks like a failure, but no error or promise", async (t) => {
  processWarnings(t);
  const actionOf = async (result) => (await RUNNERS.task(() => new Done(result))).action;
  assert.equal(await actionOf([{ status: "rejected", reason: "no credit" }]), "complete");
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

test("a task's retryOn does not apply to a returned verdict, or to a failure without an error", async () => {
  for (const value of [
    { batchItemFailures: [{ itemIdentifier: "a" }] },
    [{ status: "rejected", reason: "boom" }],
    new RetryLater(1000),
    new GiveBack(),
    new Reject("boom"),
  ]) {
    const handler = task(() => value, { retryOn: [RangeError] });
    for (const middleware of [[], RETURNING_MIDDLEWARE]) {
      assert.equal((await runItem(handler, {}, { middleware })).action, "retry");
    }
  }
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
  const actionOf = async (call) => (await runItem((item) => Promise.allSettled([call(item)]), {})).action;
  assert.equal(await actionOf((item) => item.waitFor("approval")), "split");
  assert.equal(await actionOf((item) => item.once("a", () => Promise.reject(boom()))), "retry");
  assert.equal(
    await actionOf((item) => item.once("a", () => Promise.reject(new GiveBack()), { attempts: 2 })),
    "release",
  );
  assert.equal(await actionOf((item) => item.once("a", () => Promise.allSettled([Promise.reject(boom())]))), "reject");
});

test("a worker reports and logs both mistakes", async (t) => {
  const node = scripted({ q: [[{ id: "failure" }], [{ id: "unfinished" }]] });
  const handler = ({ id }) => [id === "failure" ? boom() : Promise.reject(boom())];

  const { worker, logger } = start(t, "q", handler, { client: node.client }, Worker);
  await until(() => settled(worker) === 2);

  assert.deepEqual(worker.counts, { completed: 0, retried: 1, released: 0, rejected: 1, lost: 0 });
  assert.deepEqual([logger.find(/handler failed/).length, logger.find(/item rejected/).length], [1, 1]);
});
