import assert from "node:assert/strict";
import { test } from "node:test";
import { Dead, Done, Gone, Reject, Split, Worker } from "querator";
import { FakeQueue, runItem } from "querator/testing";
import { nodeTest, processWarnings, stored, until } from "../support.js";

/** Produces one item, and resolves to its result. */
async function resultOf(client, queue, handler, options = {}) {
  const worker = new Worker(queue, handler, { client, signals: false, logger: { warn() {} }, ...options });
  const running = worker.run();
  try {
    return await client.result(queue, (await client.produce(queue, 0)).id, { timeoutMs: 30_000 });
  } finally {
    await worker.stop();
    await running;
  }
}

nodeTest("a refused follow-up fails the attempt", async ({ client, newQueue }) => {
  const errors = await resultOf(client, await newQueue({ keepMs: 60_000, retryDelayMs: 1 }), (item) =>
    item.attempts === 1
      ? new Done(undefined, { then: [{ payload: 1, queue: "no-such-queue" }] })
      : new Done(item.failures.map((each) => each.error)),
  );
  assert.deepEqual(errors, ["then is invalid; no such queue named 'no-such-queue'"]);
});

nodeTest("a middleware that returns nothing keeps the follow-ups", async ({ client, queue, newQueue }) => {
  const handler = () => new Done(7, { then: [{ payload: 1, queue }] });
  const middleware = [async (_, next) => void (await next())];
  assert.equal(await resultOf(client, await newQueue({ keepMs: 60_000 }), handler, { middleware }), 7);
  await until(async () => (await stored(client, queue)).length === 1);
});

nodeTest("a dead item has no result", async ({ client, newQueue }) => {
  const handler = () => Promise.reject(new Reject("never"));
  await assert.rejects(resultOf(client, await newQueue({ keepMs: 60_000 }), handler), new Dead("rejected", "never"));
});

nodeTest("a topic is copied to its subscriptions", async ({ client, queue, newQueue }) => {
  const topic = await newQueue({ topic: true });
  await client.subscribe(topic, { to: queue, kinds: ["order.*"] });
  await client.produce(topic, 1, { kind: "order.paid" });
  await until(async () => (await client.listSubscriptions(topic))[0].copied === 1);
  await client.unsubscribe(topic, queue);
  assert.deepEqual(await client.listSubscriptions(topic), []);
});

nodeTest("a subscription keeps its name, kinds and period", async ({ client, queue, newQueue }) => {
  const topic = await newQueue({ topic: true });
  const inHours = (hours) => new Date(Date.now() + hours * 3_600_000);
  const given = { to: queue, name: "again", kinds: ["order.*"], since: inHours(-1), until: inHours(1) };
  await client.subscribe(topic, given);
  const [listed] = await client.listSubscriptions(topic);
  for (const [name, value] of Object.entries(given)) assert.deepEqual(listed[name], value, name);
});

nodeTest("the parts of a kept job can still be read after it has ended", async ({ client, newQueue }) => {
  const queue = await newQueue({ keepMs: 60_000 });
  let parts;
  const handler = (item) => {
    if (item.payload !== 0) return new Done(item.payload);
    if (item.step === 0) return new Split([{ payload: 1 }, { payload: 2 }]);
    parts = item.parts;
  };
  const worker = new Worker(queue, handler, { client, signals: false });
  const running = worker.run();
  const results = [];
  try {
    await client.result(queue, (await client.produce(queue, 0)).id, { timeoutMs: 30_000 });
    for await (const part of parts) results.push(part.result);
  } finally {
    await worker.stop();
    await running;
  }
  assert.deepEqual(results, [1, 2]);
});

test("runItem continues a split", async () => {
  const handler = async (item) => {
    if (item.step === 0) return new Split([]);
    let sum = item.memo;
    for await (const part of item.parts) sum += part.result;
    return new Done(sum);
  };
  assert.equal((await runItem(handler, 0)).action, "split");
  const verdict = await runItem(handler, 0, { step: 1, memo: 1, parts: [{ result: 2 }, { result: 3 }] });
  assert.equal(verdict.output.result, 6);
});

test("the fake has results and subscriptions", async () => {
  const fake = new FakeQueue();
  await assert.rejects(fake.client.result("reports", "id"), Gone);
  fake.setResult("reports", { pages: 2 });
  assert.deepEqual(await fake.client.result("reports", "id"), { pages: 2 });
  await fake.client.subscribe("events", { to: "mail" });
  assert.equal((await fake.client.listSubscriptions("events"))[0].name, "mail");
});

nodeTest("a warning of the node becomes a process warning", async ({ client, queue, t }) => {
  const warnings = processWarnings(t);
  await client.putQueue(`${queue}-events`, { topic: true, keepMs: 60_000 });
  await client.subscribe(`${queue}-events`, { to: queue, since: new Date(0) });
  await until(() => warnings.join().includes("kept for only 1m"));
});
