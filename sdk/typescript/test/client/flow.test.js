import assert from "node:assert/strict";
import { Client } from "querator";
import { FakeQueue } from "querator/testing";
import { forward, listen, nodeTest, stored, tapped, until } from "../support.js";

async function produceUnique(client, queue) {
  const group = { tenant: "a", group: "g" };
  const first = await client.produce(queue, 1, { ...group, unique: 3_600_000 });
  for (const unique of ["waiting", "done", 3_600_000]) {
    assert.deepEqual(await client.produce(queue, 2, { ...group, unique }), { ...first, duplicate: true });
  }
  await client.produce(queue, 3, { tenant: "b", group: "g", unique: "done" });
  await client.produce(queue, 4, { ...group, replace: true, maxDelayMs: 60_000 });
  await assert.rejects(client.produce(queue, 5, { unique: "done" }), /group is invalid/);
  await assert.rejects(client.produce(queue, 6, { ...group, unique: true }), /'waiting', 'done'/);
}

nodeTest("a node and the fake keep the same unique items", async ({ client, queue, start }) => {
  const [seen, fake] = [[], new FakeQueue()];
  await produceUnique(client, queue);
  await produceUnique(fake.client, queue);
  start((item) => seen.push(item));
  await until(async () => (await stored(client, queue)).length === 0);
  for (const items of [seen, fake.items(queue)]) {
    assert.deepEqual(items.map((each) => `${each.tenant} ${each.group} ${each.payload}`).sort(), ["a g 4", "b g 3"]);
  }
});

nodeTest("each caller of one call learns of its own duplicate", async ({ queue }) => {
  const { client, calls } = tapped();
  const produced = await Promise.all([..."aaba"].map((group) => client.produce(queue, 0, { group, unique: "done" })));
  assert.deepEqual(
    produced.map((each) => each.duplicate),
    [false, true, false, true],
  );
  assert.equal(calls.length, 1);
});

nodeTest("a new flow leaves the other settings", async ({ client, queue }) => {
  const name = `${queue}-limited`;
  const tenants = { "": { maxLeased: 2 }, a: { weight: 3, rate: 0.5, burst: 2, paused: true } };
  const flow = { maxLeased: 9, rate: 2.5, burst: 4, groupBatch: 3, patienceMs: 90_000, tenants };
  await client.createQueue(name, { deadQueue: queue, flow });
  try {
    await assert.rejects(client.setFlow(name, { rate: NaN }), /rate must be a number/);
    await assert.rejects(client.setFlow(name, { tenants: [{ name: "a" }] }), /tenants must be an object/);
    assert.deepEqual(await client.getFlow(name), flow);
    await client.setFlow(name, {});
    assert.deepEqual(await client.getFlow(name), { tenants: { a: { paused: true } } });
    await client.setFlow(name, { tenants: { a: { paused: false } } });
    assert.deepEqual(await client.getFlow(name), { tenants: { a: {} } });
    const info = await client.call("queues.info", { queue_name: name });
    assert.deepEqual([info.dead_queue, info.max_attempts], [queue, 10]);
  } finally {
    await client.deleteQueue(name);
  }
});

nodeTest("a schedule is put, run, listed and deleted", async ({ client, queue }) => {
  const item = { payload: 1 };
  const leap = { name: "leap", item, cron: "0 12 29 2 *", timeZone: "Asia/Tokyo", catchUpMs: 60_000, jitterMs: 1000 };
  assert.match((await client.putSchedule(queue, leap)).next[0].toISOString(), /-02-29T03:00/);
  await client.putSchedule(queue, { name: "often", item, everyMs: 90_000, overlap: "allow", paused: true });

  const { id, skipped } = await client.runSchedule(queue, "leap");
  assert.equal(skipped, false);
  assert.deepEqual(await client.runSchedule(queue, "leap"), { id, skipped: true });
  assert.deepEqual(await stored(client, queue), [id]);

  await client.deleteSchedule(queue, "leap");
  const listed = (await client.listSchedules(queue)).map((each) => [each.name, each.everyMs, each.paused]);
  assert.deepEqual(listed, [["often", 90_000, true]]);
});

/** The address of a proxy for the node that loses the answer to the first complete. */
async function losingAComplete(t) {
  let completes = 0;
  const isLost = (call) => call.url.endsWith("complete") && ++completes === 1;
  return (await listen(t, (call, reply) => forward(call, reply, isLost(call) && 504))).url;
}

nodeTest("a group does not go on behind an item that somebody else gave back", async ({ client, queue, start, t }) => {
  const seen = [];
  const handle = async ({ id, payload }) => {
    if (seen.push(payload) === 1) await client.call("queue.release", { queue_name: queue, ids: [id], delay: "1h" });
  };
  await client.setFlow(queue, { groupBatch: 2 });
  for (const payload of [1, 2]) await client.produce(queue, payload, { group: "g" });
  const worker = start(handle, { client: new Client(await losingAComplete(t)) });
  await until(() => worker.counts.completed > 0);
  await worker.stop();
  assert.deepEqual(seen, [1]);
});
