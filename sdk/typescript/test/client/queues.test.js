import assert from "node:assert/strict";
import { Reject, RetryLater } from "querator";
import { nodeTest, stored, until } from "../support.js";

nodeTest("an update changes only what it names", async ({ client, queue, newQueue }) => {
  const name = await newQueue({ deadQueue: queue, leaseTimeoutMs: 5000, flow: { rate: 3 } });
  const settings = async () => {
    const info = await client.call("queues.info", { queue_name: name });
    return [
      info.dead_queue,
      info.max_attempts,
      info.count_retries,
      info.lease_timeout,
      info.retry_delay,
      info.flow.rate,
    ];
  };
  await client.updateQueue(name, { retryDelayMs: 2000 });
  assert.deepEqual(await settings(), [queue, 10, true, "5s", "2s", 3]);
  await client.updateQueue(name, { deadQueue: "", maxAttempts: 0 });
  assert.deepEqual((await settings()).map(Boolean), [false, false, false, true, true, true]);
});

nodeTest("counts the items of a queue whose name needs escaping", async ({ client, newQueue }) => {
  const queue = await newQueue({}, "/ü?%#");
  await client.produceAll(queue, [{ payload: 1 }, { payload: 2 }, { payload: 3, delayMs: 3_600_000 }]);
  const { oldestSeconds, ...counts } = await client.queueStats(queue);
  assert.ok(oldestSeconds >= 0);
  const none = { leased: 0, retrying: 0, dueSoon: 0, drainSeconds: null, consumers: 0, incomplete: [] };
  assert.deepEqual(counts, { waiting: 2, scheduled: 1, ...none });
});

nodeTest("a redrive is previewed, started, followed and stopped", async ({ client, queue: dead, newQueue, start }) => {
  const queue = await newQueue({ deadQueue: dead });
  await client.produceAll(
    queue,
    ["a", ...Array(200).fill("b")].map((kind) => ({ payload: 1, kind })),
  );
  const worker = start((item) => Promise.reject(new Reject(`bad ${item.kind}`)), { queues: queue, concurrency: 201 });
  await until(async () => (await client.queueStats(dead)).waiting === 201);
  await worker.stop();
  assert.equal(await client.getRedrive(dead), null);

  const counts = [{ kind: "a", error: "bad a", count: 1 }];
  assert.deepEqual(await client.previewRedrive(dead, { kind: "a" }), { total: 1, counts, incomplete: false });
  const { id } = await client.redrive(dead, { error: "bad b", limit: 2 });
  await until(async () => (await client.getRedrive(dead)).done);
  const ended = await client.getRedrive(dead);
  assert.deepEqual([ended.id, ended.moved, ended.stopped, ended.endedAt >= ended.startedAt], [id, 2, false, true]);
  assert.equal((await client.queueStats(queue)).waiting, 2);

  await client.redrive(dead, { rate: 1 });
  await client.stopRedrive(dead);
  await until(async () => (await client.getRedrive(dead)).stopped);
});

nodeTest("counts retrying items, and redrives by cause or id", async ({ client, queue: dead, newQueue, start }) => {
  const queue = await newQueue({ deadQueue: dead });
  await client.produceAll(
    queue,
    [0, 1, 2, 3].map((payload) => ({ payload })),
  );
  const fail = ({ payload }) => Promise.reject(payload ? new Reject(`no order ${payload}`) : new RetryLater(3_600_000));
  const worker = start(fail, { queues: queue });
  await until(async () => (await stored(client, dead)).length === 3 && (await client.queueStats(queue)).retrying === 1);
  await worker.stop();

  const { counts } = await client.previewRedrive(dead, { errorMatch: "cause" });
  assert.deepEqual(counts, [{ kind: "", error: "no order <n>", count: 3 }]);
  assert.equal((await client.previewRedrive(dead, { error: "order 2", errorMatch: "contains" })).total, 1);
  await assert.rejects(client.redrive(dead, { ids: [] }), /at least one id/);
  const [first, ...others] = await stored(client, dead);
  await client.redrive(dead, { ids: [first] });
  await until(async () => String(await stored(client, dead)) === String(others));
});

nodeTest("a deploy does not resume a paused schedule", async ({ client, queue }) => {
  const schedule = { name: "nightly", item: { payload: 1 }, cron: "@daily" };
  assert.equal((await client.putSchedule(queue, schedule)).paused, false);
  assert.equal((await client.pauseSchedule(queue, "nightly")).paused, true);
  const state = await client.putSchedule(queue, schedule);
  assert.equal(state.paused, true);
  assert.equal((await client.putSchedule(queue, { ...state, ...schedule, paused: false })).paused, false);
  await client.pauseSchedule(queue, "nightly");
  assert.equal((await client.resumeSchedule(queue, "nightly")).paused, false);
  await assert.rejects(client.pauseSchedule(queue, "night"), /has no schedule 'night'/);
});

nodeTest("putQueue creates a queue and then applies what is given", async ({ client, queue }) => {
  const [name, results] = [`${queue}-put`, []];
  for (const options of [{ leaseTimeoutMs: 5000 }, {}, { maxAttempts: 3 }])
    results.push(await client.putQueue(name, options));
  const { lease_timeout, max_attempts, dead_queue } = await client.call("queues.info", { queue_name: name });
  for (const each of [name, `${name}-dead`]) await client.deleteQueue(each);
  assert.deepEqual(results, ["created", "unchanged", "updated"]);
  assert.deepEqual([lease_timeout, max_attempts, dead_queue], ["5s", 3, `${name}-dead`]);
});

nodeTest("putQueue neither resumes tenants nor starts to delete", async ({ client, queue }) => {
  const [name, paused] = [`${queue}-put`, true];
  await client.putQueue(name, { flow: { tenants: { a: { paused }, b: { paused }, c: { paused } } } });
  const declared = { a: { weight: 2 }, c: { paused: false }, "": { rate: 5 } };
  await client.putQueue(name, { deadQueue: "", flow: { tenants: declared } });
  const { tenants } = await client.getFlow(name);
  const { max_attempts = 0 } = await client.call("queues.info", { queue_name: name });
  for (const each of [name, `${name}-dead`]) await client.deleteQueue(each);
  assert.deepEqual(tenants, { a: { weight: 2, paused }, b: { rate: 5, paused }, c: {}, "": { rate: 5 } });
  assert.equal(max_attempts, 0);
});

nodeTest("a queue's durations have the limits of a node", async ({ client, newQueue, start }) => {
  const longest = {
    keepMs: 3650 * 86_400_000,
    leaseTimeoutMs: 2_562_047 * 3_600_000,
    expireTimeoutMs: 2_562_047 * 3_600_000,
  };
  for (const [name, ms] of Object.entries(longest)) {
    await assert.rejects(newQueue({ [name]: ms + 1 }), {
      name: "RangeError",
      message: new RegExp(`${name} .* to ${ms},`),
    });
  }
  const queue = await newQueue(longest);
  const { id } = await client.produce(queue, 1);

  // Progress makes the worker extend the lease, whose end lies beyond the range of a timer.
  const progress = async () => (await client.call("storage/items.find", { queue_name: queue, id })).item.progress;
  const worker = start((item) => (item.progress("half"), until(progress)), { queues: queue });
  await until(() => worker.counts.completed === 1);
  assert.equal(worker.counts.lost, 0);
});
