// The rules for the calls of a batch, and batches, holds and strict order in the fakes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BatchWorker, Done, GiveBack, Reject, RetryLater, Split, withBytes, Worker } from "querator";
import { FakeQueue, runBatch, runItem } from "querator/testing";
import { z } from "zod";

const numbers = (count) => Array.from({ length: count }, (_, index) => ({ payload: index + 1 }));
const payloads = (items) => items.map(({ payload }) => payload);
const actions = (verdicts) => verdicts.map(({ action }) => action).join(" ");

/** Resolves to the calls, such as `12 1 2`, and to the verdicts. */
async function calling(handler, items, options) {
  const calls = [];
  const verdicts = await runBatch((batch) => (calls.push(payloads(batch).join("")), handler(batch)), items, options);
  return { calls: calls.join(" "), verdicts };
}

function throwsFor(errors) {
  return (items) => {
    for (const { payload } of items) if (payload in errors) throw errors[payload];
  };
}

test("a failed call is repeated with each half, and only an item that fails alone gets the error", async () => {
  const errors = { 2: new Error("bad"), 5: new Reject("worse") };

  const { calls, verdicts } = await calling(throwsFor(errors), numbers(5));

  assert.equal(calls, "12345 123 12 1 2 3 45 4 5");
  assert.equal(actions(verdicts), "complete retry complete complete reject");
  assert.deepEqual(verdicts[1], await runItem(() => Promise.reject(errors[2]), 2));
  assert.deepEqual(verdicts[4], { action: "reject", error: "worse" });
});

test("a thrown RetryLater or GiveBack applies to all open items, and earlier outcomes stay", async () => {
  for (const [error, verdict] of [
    [new RetryLater(5, "later"), { action: "retry", delayMs: 5, error: "later" }],
    [new GiveBack(5, { hold: true }), { action: "release", delayMs: 5, hold: true }],
  ]) {
    const handler = (items) => {
      if (items.length > 2) throw new Error("too many");
      if (items[0].payload === 3) throw error;
    };

    const { calls, verdicts } = await calling(handler, numbers(6));

    assert.equal(calls, "123456 123 12 3");
    assert.deepEqual(verdicts, [{ action: "complete" }, { action: "complete" }, ...Array(4).fill(verdict)]);
  }
});

test("the last mark wins, and marks count only if their own call returns", async () => {
  let first;
  const handler = (items) => {
    first ??= items;
    if (items === first) {
      items[0].fail(new Reject("discarded"));
      throw new Error("failed");
    }
    first[1].fail(new Reject("late"));
    const { fail } = items.find(({ payload }) => payload === 3) ?? {};
    fail?.(new Reject("overwritten"));
    fail?.(new GiveBack(7));
  };

  const verdicts = await runBatch(handler, numbers(3));

  assert.deepEqual(verdicts, [{ action: "complete" }, { action: "complete" }, { action: "release", delayMs: 7 }]);
});

test("the later items of a group are released after one that is not completed", async () => {
  const items = ["a", "a", "b", "a", "a"].map((group, index) => ({ payload: index + 1, group }));
  items[4].tenant = "other";
  const marks = (batch) => [batch[1], batch[3]].forEach((item) => item.fail(new Reject("no")));

  const thrown = await calling(throwsFor({ 2: new Error("bad") }), items);
  const postponed = await runBatch(() => Promise.reject(new RetryLater(5)), items);

  assert.equal(thrown.calls, "12345 123 12 1 2 3 5");
  assert.equal(actions(thrown.verdicts), "complete retry complete release complete");
  assert.equal(actions(await runBatch(marks, items)), "complete reject complete release complete");
  assert.equal(actions(postponed), "retry release retry release retry");
  assert.deepEqual(postponed[1], { action: "release" });
});

test("a payload that does not fit reaches no handler, and the others are decoded once for each call", async () => {
  const items = [{ n: 1 }, { n: "x" }, { n: 3 }, { n: 4, added: 1 }, { n: 5 }].map((payload) => ({ payload }));
  items[1].group = items[2].group = "g";
  const Numbered = z.object({ n: z.number() }).transform(({ n }) => n);
  for (const parse of [(value) => Numbered.parse(value), (value) => Numbered.parseAsync(value)]) {
    const seen = [];
    const schema = (value) => (seen.push(value.n), parse(value));

    const { calls, verdicts } = await calling(throwsFor({ 5: new Error("bad") }), items, { schema });

    assert.equal(calls, "15 1 5");
    assert.equal(actions(verdicts), "complete reject release release retry");
    assert.match(verdicts[1].error, /^cannot decode the payload/);
    assert.deepEqual([verdicts[2].delayMs, verdicts[3].delayMs], [undefined, 30_000]);
    assert.equal(seen.filter((n) => n === "x").length, 1);
  }
  let decoded = 0;
  await runBatch(() => {}, numbers(8), { schema: (value) => (decoded++, assert.notEqual(value, 1)) });
  assert.equal(decoded, 8);
});

test("steps, results and marks are refused where they do not belong", async () => {
  const errorOf = async (handler) => (await runBatch(handler, numbers(1)))[0].error;
  for (const step of ["once", "save", "saved", "pause", "waitFor", "waitForAny", "gather", "loop"]) {
    assert.match(await errorOf(([item]) => item[step]("name")), /a batch handler cannot use steps or waits/);
  }
  for (const output of [new Done(1), new Split([])]) {
    assert.match(await errorOf(() => output), /cannot have results, follow-ups or parts/);
  }
  assert.match((await runItem((item) => item.fail(new Error()), 1)).error, /fail is only for batch handlers/);
  assert.deepEqual(await runBatch(assert.fail, []), []);
});

test("a batch worker refuses the options that it cannot honour", () => {
  for (const [options, message] of [
    [{ batchSize: 1001 }, /batchSize must be from 1 to 1000, not 1001/],
    [{ batchSize: 1.5 }, /batchSize must be from 1 to 1000/],
    [{ batchWaitMs: 300_001 }, /batchWaitMs must be from 0 to 5 minutes, not 300001/],
    [{ batchSize: undefined }, /batch handlers and batchWaitMs need batchSize/],
    [{ prefetch: 1 }, /cannot prefetch; raise batchSize or concurrency instead/],
    [{ processes: "./handlers.js" }, /cannot use child processes; start several workers instead/],
    [{ middleware: [(_, next) => next()] }, /middleware takes one item; wrap the batch handler instead/],
    [{ batchWait: 1 }, /did you mean 'batchWaitMs'/],
    [{ schema: {} }, /a schema must be a function/],
  ]) {
    assert.throws(() => new BatchWorker("q", () => {}, { batchSize: 10, ...options }), message);
  }
  assert.throws(() => new BatchWorker("q", () => {}), /need batchSize/);
  assert.throws(() => new BatchWorker("q", withBytes(String), { batchSize: 1 }), /must take a list of items/);
});

test("FakeQueue batches the due jobs by handler, one of each group", async () => {
  const [fake, calls] = [new FakeQueue(), []];
  const add = (payload, options) => fake.client.produce("q", payload, { kind: "a", ...options });
  for (const payload of [1, 2]) await add(payload, { group: "g" });
  for (const payload of [3, 4, 5]) await add(payload, { kind: "same" });
  await add("6", { kind: "b" });
  await add(7, { delayMs: 1000 });
  const unknown = await add(8, { kind: "c" });
  const note = (items) => void calls.push(payloads(items));
  const worker = new BatchWorker("q", { batchSize: 3, batchWaitMs: 60_000, schema: z.number() });

  await fake.run(worker.handle("a", note).handle("same", note).handle("b", note, { schema: z.string() }));

  assert.deepEqual(calls, [[1, 3, 4], [5], ["6"], [2], [7]]);
  const { state, attempts } = await fake.client.status("q", unknown.id);
  assert.deepEqual([state, attempts], ["waiting", 0]);
});

test("a job that is cancelled during a fake batch gets its own signal, and no further call", async () => {
  const [fake, calls] = [new FakeQueue(), []];
  await fake.client.produceAll("q", numbers(2));
  const handler = async (items) => {
    if (items.length > 1) await fake.client.cancel("q", items[0].origin);
    calls.push(items.map(({ payload, signal }) => `${payload} ${signal.aborted}`));
    items[0].signal.throwIfAborted();
  };

  await fake.run(new BatchWorker("q", handler, { batchSize: 2 }));

  assert.deepEqual(calls, [["1 true", "2 false"], ["2 false"]]);
});

test("a fake hold stops the queue's deliveries, and the later end wins", async () => {
  const [fake, done] = [new FakeQueue(), []];
  await fake.client.produceAll("q", numbers(3));
  const handler = (items) => {
    if (items[0].releases > 0 || items[0].payload === 3) return void done.push(...payloads(items));
    items[0].fail(new GiveBack(60_000, { hold: true }));
    items[1].fail(new GiveBack(1000, { hold: true }));
  };
  const worker = new BatchWorker("q", handler, { batchSize: 2 });

  await fake.run(worker, { forMs: 59_999 });
  assert.deepEqual(done, []);
  await fake.run(worker, { forMs: 1 });
  assert.deepEqual(done, [1, 2, 3]);
});

test("under strictOrder, a fake job blocks its group until a fix is deployed", async () => {
  for (const error of [new Reject("bad"), new Error("bad")]) {
    const [fake, done] = [new FakeQueue(), []];
    await fake.client.putQueue("q", { strictOrder: true, maxAttempts: 2, expireTimeoutMs: 100_000, keepMs: 1000 });
    await fake.client.call("queues.put", { queue_name: "q", failure_handlers: [{ kind: "k" }] });
    const items = ["a", "a", "b"].map((group, index) => ({ payload: index + 1, group, kind: "k" }));
    const [bad] = await fake.client.produceAll("q", items);
    let failures = 0;
    const fixed = ({ payload }) => done.push(payload);
    const broken = new Worker("q", (item) => (item.payload === 1 ? (failures++, Promise.reject(error)) : fixed(item)));

    await fake.run(broken);
    const before = failures;
    await fake.run(broken, { forMs: 180_000 });

    assert.deepEqual([done, failures - before, fake.items("q").length], [[3], 3, 3]);
    assert.match((await fake.client.call("storage/items.find", { queue_name: "q", id: bad.id })).item.error, /bad/);
    await fake.run(new Worker("q", fixed));
    assert.deepEqual(done, [3, 1, 2]);
  }
});

test("under strictOrder, a fake job waits for a minute if retryDelayMaxMs is 0, as on a node", async () => {
  const fake = new FakeQueue();
  await fake.client.putQueue("q", { strictOrder: true, retryDelayMs: 0, retryDelayMaxMs: 0 });
  await fake.client.produce("q", 1, { group: "g" });
  let calls = 0;
  const reject = () => (calls++, Promise.reject(new Reject("bad")));

  await fake.run(new Worker("q", reject), { forMs: 119_999 });

  assert.equal(calls, 2);
});
