// No handler starts for an item whose lease has run out.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { Worker as Thread } from "node:worker_threads";
import { BatchWorker, Worker } from "querator";
import { ids, scripted, settled, start } from "../scripted-node.js";
import { nodeTest, until } from "../support.js";

const WORKERS = [
  [Worker, {}],
  [BatchWorker, { batchSize: 2 }],
];

/** Returns a function that moves the clock and runs no timer, as a pause of the process does. */
function pausable(t) {
  const now = performance.now.bind(performance);
  let pausedMs = 0;
  t.mock.method(performance, "now", () => now() + pausedMs);
  return () => void (pausedMs += 3_600_000);
}

/** Runs a worker until `count` items are settled. Resolves to the ids in each call of the handler. */
async function callsOf(t, node, count, [Type, options], handler = () => {}) {
  const calls = [];
  const noting = (given) => (calls.push(ids([given].flat())), handler(given));
  const { worker } = start(t, "q", noting, { client: node.client, ...options }, Type);
  await until(() => settled(worker) >= count);
  return calls;
}

for (const kind of WORKERS) {
  test(`a ${kind[0].name} releases a group that arrives with no time left`, async (t) => {
    const expired = ["a", "b"].map((id) => ({ id, group: "g", lease_left: "0s" }));
    const node = scripted({ q: [expired, [{ id: "c" }]] });

    const calls = await callsOf(t, node, kind[0] === Worker ? 2 : 3, kind);

    await until(() => node.outcomes.join().includes("b"));
    assert.deepEqual(calls, ["c"]);
    assert.match(node.outcomes.filter((each) => each !== "complete c").join(), /^release a( |,release )b$/);
  });

  test(`a ${kind[0].name} releases an item whose answer has waited during a pause`, async (t) => {
    const pause = pausable(t);
    const late = { then: (resolve) => (pause(), resolve([{ id: "a" }])) };
    const node = scripted({ q: [late, [{ id: "b" }]] });

    assert.deepEqual(await callsOf(t, node, 2, kind), ["b"]);
    assert.deepEqual(node.outcomes.sort(), ["complete b", "release a"]);
  });
}

for (const [where, kind, group] of [
  ["behind another of its group", [Worker, {}], "g"],
  ["as a prefetched item", [Worker, { concurrency: 1, prefetch: 1 }]],
  ["for the handlers' thread", [Worker, { concurrency: 2 }]],
  ["in a batch for the handlers' thread", [BatchWorker, { batchSize: 1, concurrency: 2 }]],
]) {
  test(`an item does not start if its lease has run out while it waited ${where}`, async (t) => {
    const node = scripted({ q: [["a", "b"].map((id) => ({ id, group }))] });

    const calls = await callsOf(t, node, 1, kind, pausable(t));

    await until(() => node.outcomes.some((each) => /\bb$/.test(each)));
    assert.deepEqual(calls, ["a"]);
    assert.match(node.outcomes.join(), /release (a )?b/);
  });
}

test("the halves of a batch do not start if its leases have run out", async (t) => {
  const [pause, node] = [pausable(t), scripted({ q: [[{ id: "a" }, { id: "b" }]] })];

  assert.deepEqual(await callsOf(t, node, 2, WORKERS[1], () => assert.fail(pause())), ["a b"]);
});

test("threads share the clock by which they pass each other the end of a lease", async () => {
  const before = performance.now();
  const thread = new Thread("require('node:worker_threads').parentPort.postMessage(performance.now())", { eval: true });

  const [inThread] = await once(thread, "message");

  assert.ok(before <= inThread && inThread <= performance.now());
});

nodeTest("the release of an expired lease does not end the next one", async ({ client, newQueue }) => {
  for (const group of [undefined, "g"]) {
    const queue = await newQueue({ retryDelayMs: 0, flow: { groupBatch: 2 } });
    const lease = async (more) => {
      const answer = await client.call("queue.lease", {
        queue_name: queue,
        client_id: "test",
        batch_size: 2,
        request_timeout: "30s",
        ...more,
      });
      return { queue_name: queue, partition: answer.partition, ids: answer.items.map(({ id }) => id) };
    };
    await client.produceAll(queue, Array(2).fill({ payload: 1, group }));
    const [expired, next] = [await lease({ lease_timeout: "0s" }), await lease()];

    await client.call("queue.release", expired);

    assert.equal((await client.queueStats(queue)).leased, next.ids.length);
  }
});
