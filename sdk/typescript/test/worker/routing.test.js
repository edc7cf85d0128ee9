import assert from "node:assert/strict";
import { test } from "node:test";
import { BatchWorker, Worker } from "querator";
import { runItem } from "querator/testing";
import { nodeTest, tapped, until } from "../support.js";

const items = (count) => Array(count).fill({ payload: 1 });

nodeTest("the most specific handler gets an item", async ({ client, queue: a, newQueue, t }) => {
  const [b, seen] = [await newQueue(), []];
  const note = (name) => (item) => seen.push(`${item.queue === a ? "a" : "b"} ${item.kind}: ${name}`);
  const worker = new Worker([a, b], { client, signals: false })
    .handle("x", note("a and x"), { queue: a })
    .handle("x", note("x"))
    .handle("y", note("y"))
    .handle("*", note("a"), { queue: a })
    .handle("*", note("any"));
  for (const queue of [a, b]) for (const kind of "xyz") await client.produce(queue, 1, { kind });
  void worker.run();
  t.after(() => worker.stop(0));
  await until(() => worker.counts.completed === 6);
  await worker.stop();
  assert.deepEqual(seen.sort(), ["a x: a and x", "a y: y", "a z: a", "b x: x", "b y: y", "b z: any"]);
  assert.throws(() => worker.handle("late", () => {}), /before you call run/);
});

test("refuses handlers and queues that cannot be meant", () => {
  const worker = new Worker(["a", "b"], { x() {} });
  assert.throws(() => worker.handle("x", () => {}), /already has a handler/);
  assert.throws(() => worker.handle("y", () => {}, { queue: "c" }), /no queue 'c'/);
  assert.throws(() => worker.handle(() => {}), /kind must be a string/);
  assert.throws(() => new Worker([]), /queue must be a name/);
  assert.throws(() => new Worker(["a", "a"]), /each of them once/);
});

nodeTest("queues share the slots, and one queue can use them all", async ({ client, queue, newQueue, start }) => {
  const [other, empty, ends] = [await newQueue(), await newQueue(), []];
  const queues = [queue, other, empty, `${queue}-absent`];
  const worker = start(() => new Promise((end) => ends.push(end)), { queues, concurrency: 4 });
  await client.produceAll(queue, items(10));
  await until(() => ends.length === 4);

  // The long poll of the other queue brings one item. It waits for a slot, and a stop releases it.
  await client.produceAll(other, items(10));
  await until(async () => (await client.queueStats(other)).leased === 1);
  const stopped = worker.stop();
  await until(() => worker.counts.released === 1);
  assert.equal(ends.length, 4);
  ends.forEach((end) => end());
  await stopped;
  assert.deepEqual(worker.counts, { completed: 4, retried: 0, released: 1, rejected: 0, lost: 0 });
});

nodeTest("busy queues take turns, even with one slot", async ({ client, queue, newQueue, start }) => {
  const [queues, seen] = [[queue, await newQueue(), await newQueue()], []];
  for (const each of queues) await client.produceAll(each, items(100));
  // A queue gets no turn until its first lease call returns, so the first handler waits for all three calls.
  const answered = new Set();
  const tap = tapped(async (send, number) => {
    const [response, call] = [await send(), tap.calls[number - 1]];
    if (call.batch_size) answered.add(call.queue_name);
    return response;
  });
  const allLeased = until(() => answered.size === queues.length);
  const handle = (item) => allLeased.then(() => seen.push(item.queue));
  const worker = start(handle, { client: tap.client, queues, concurrency: 1 });
  await allLeased;
  await until(() => queues.every((each) => seen.filter((name) => name === each).length >= 5));
  await worker.stop();
  assert.ok(seen.length < 200, `one queue had to wait until ${seen.length} items were done`);
});

test("an isolated item runs after all others are settled, and before the next lease", async (t) => {
  const leased = (id, isolated) => Response.json({ items: [{ id, lease_left: "10m", isolated }] });
  const events = [];
  const { client, calls } = tapped(async (_, number) => {
    const { target, queue_name, ids } = calls[number - 1];
    const verb = target.split(".").at(-1);
    if (verb !== "lease") return (events.push(`${verb} ${ids}`), Response.json({}));
    if (number === 1) return leased("running");
    if (number === 2) return until(() => events.includes("start running")).then(() => leased("alone", true));
    if (number === 3) return until(() => events.includes("start running")).then(() => leased("late"));
    events.push(`lease ${queue_name}`);
    return Response.json({ code: 401, message: "the end of the test" }, { status: 401 });
  });
  const handle = async ({ id }) => {
    events.push(`start ${id}`);
    if (id === "running") await until(() => events.includes("release late"));
  };
  const worker = new Worker(["a", "b", "c"], handle, { client, concurrency: 1, logger: { warn() {} } });
  t.after(() => worker.stop(0));
  await assert.rejects(worker.run(), { code: 401 });
  const expected = ["start running", "release late", "complete running", "start alone", "complete alone"];
  assert.deepEqual(events.slice(0, 5), expected);
});

test("refuses to start while a queue has no handler", async () => {
  const worker = new Worker(["a", "b"]).handle("*", () => {}, { queue: "a" });
  await worker.stop(); // A worker that passes the check then returns without calling a node.
  await assert.rejects(worker.run(), { name: "TypeError", message: /no handler for \["b"\]/ });
  await worker.handle("x", () => {}, { queue: "b" }).run();
});

for (const [Type, options] of [
  [Worker, {}],
  [BatchWorker, { batchSize: 1 }],
]) {
  nodeTest(`a ${Type.name} gives back an item of an unknown kind, and uses no attempt`, async ({ client, queue }) => {
    const { id } = await client.produce(queue, 1, { kind: "new" });
    const worker = new Type(queue, { old: assert.fail }, { client, signals: false, logger: { warn() {} }, ...options });
    void worker.run();
    await until(() => worker.counts.released + worker.counts.retried > 0).finally(() => worker.stop(0));
    assert.deepEqual([await client.phase(queue, id), (await client.status(queue, id)).attempts], ["delayed", 0]);
  });
}

test("runItem gives back an item of an unknown kind", async () => {
  assert.deepEqual(await runItem({ old: assert.fail }, 1, { kind: "new" }), { action: "release", delayMs: 30_000 });
});
