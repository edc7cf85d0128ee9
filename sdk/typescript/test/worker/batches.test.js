// Batch workers with their loop. test/testing/batches.test.js has the rules for halves, marks and groups.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { BatchWorker, Client, GiveBack, Reject, RetryLater, Worker } from "querator";
import { localNode } from "querator/testing";
import { BatchCalls, RELEASED } from "../../dist/worker/batches/batch-calls.js";
import { BatchFilling } from "../../dist/worker/batches/batch-filling.js";
import { BatchRecovery } from "../../dist/worker/batches/batch-recovery.js";
import { ids, scripted, settled, start } from "../scripted-node.js";
import { nodeTest, refusal, tapped, until } from "../support.js";

const LONG_WAIT_MS = 300_000;
const numbers = (count) => Array.from({ length: count }, (_, index) => ({ payload: index + 1 }));

test("a batch has one handler, and is due by size, bytes or time", () => {
  const filling = new BatchFilling({ size: 2, waitMs: 100 }, [
    { kind: "a", handler: 0 },
    { kind: "*", handler: 1 },
  ]);
  const add = (now, ...items) =>
    filling.add(
      "q",
      items.map((item) => ({ item, id: item.id })),
      now,
    );
  const due = () => filling.takeDueBy(Infinity).map(({ members }) => ids(members));

  add(0, { id: 1, kind: "a" }, { id: 2, kind: "b" }, { id: 3, kind: "c" }, { id: 4 });
  filling.advance(99);
  assert.equal(filling.nextTime(2000), 100);
  filling.advance(100);
  assert.deepEqual(due(), ["1", "2 3", "4"]);
  add(200, { id: 5, bytes: "x".repeat(Math.ceil((16 * 2 ** 20 * 4) / 3)) }, { id: 6 });
  assert.deepEqual(due(), ["5"]);

  const leftOver = add(
    200,
    ...["a", "b", "a"].map((kind, id) => ({ id: 7 + id, kind, group: "g" })),
    { id: 10, group: "h" },
    { id: 11, group: "h" },
  );
  filling.flush(200);
  assert.deepEqual([ids(leftOver), due(), filling.isEmpty], ["8 9 11", ["6 10", "7"], true]);
});

test("eleven timed-out calls find one hanging item among a thousand, and then the open items are released", async () => {
  const members = Array.from({ length: 1000 }, () => ({ item: {}, mayStart: true }));
  const outcome = { verdict: { action: "retry" } };
  const calls = new BatchCalls(members, async () => ({ type: "timed-out", outcome }));

  assert.deepEqual(await calls.run(), [outcome, ...Array(999).fill(RELEASED)]);
  assert.equal(calls.count, 11);
});

test("outcomes are sent in the order that keeps groups in order, and each item is counted once", async (t) => {
  const items = [{ id: "a1" }, { id: "b" }, { id: "a2" }, { id: "a3" }, { id: "c" }, { id: "d" }, { id: "e" }];
  const grouped = items.map((item) => ({ ...item, group: item.id[0] }));
  const node = scripted({ q: [grouped] }, ({ ids }) =>
    ids?.includes("a3") ? Response.json({ details: { ids: "a3" } }) : undefined,
  );
  const marks = {
    b: new GiveBack(7_200_000, { hold: true }),
    a2: new RetryLater(5),
    c: new Reject("no"),
    d: new GiveBack(0, { hold: true }),
  };
  const handler = (batch) => batch.forEach((item) => marks[item.id] && item.fail(marks[item.id]));

  const { worker, logger } = start(t, "q", handler, { client: node.client, batchSize: 10 });
  await until(() => settled(worker) === 7);

  assert.deepEqual(node.outcomes, [
    "complete a1 e",
    "retry a2 c",
    "release b 7200000ms 3600000ms",
    "release d 1000ms",
    "release a3",
  ]);
  assert.deepEqual(worker.counts, { completed: 2, retried: 1, released: 3, rejected: 1, lost: 0 });
  assert.deepEqual(logger.find(/a batch had failures/), [
    { queue: "q", items: 7, calls: 1, retried: 1, rejected: 1, released: 3, lost: 0 },
  ]);
  assert.deepEqual(
    logger.find(/failed permanently/, "error").map(({ error }) => error),
    [marks.c],
  );
  assert.deepEqual(logger.find(/lease lost/), []);
});

test("a rejection is not sent if an earlier item of its group was not completed after all", async (t) => {
  const items = ["a", "b"].map((id) => ({ id, group: "g" }));
  const node = scripted({ q: [items] }, ({ ids }) => Response.json({ details: { ids: ids?.join() } }));

  const { worker } = start(t, "q", ([, b]) => b.fail(new Reject("no")), { client: node.client, batchSize: 2 });
  await until(() => settled(worker) === 2);

  assert.deepEqual([node.outcomes, worker.counts.lost], [["complete a", "release b"], 1]);
});

test("without queues.info, a thrown RetryLater is not logged as a possible last failure", async (t) => {
  const items = ["a", "b", "c"].map((id) => ({ id }));
  const node = scripted({ q: [items] }, ({ verb }) => (verb === "info" ? refusal(403) : undefined));
  const [bad, later] = [new Error("bad"), new RetryLater(5)];
  const handler = ([{ id }]) => Promise.reject(id === "a" ? bad : later);

  const { worker, logger } = start(t, "q", handler, { client: node.client, batchSize: 3 });
  await until(() => worker.counts.retried === 3);

  assert.deepEqual(
    logger.find(/possibly for the last time/).map(({ error }) => error),
    [bad],
  );
});

test("the oldest filling batch starts when the worker has no room, and no lease call while no slot is free", async (t) => {
  const node = scripted({
    q: [
      [{ id: "1", kind: "a" }],
      [
        { id: "2", kind: "b" },
        { id: "3", kind: "b" },
      ],
    ],
  });
  const [calls, sizes] = [[], () => node.calls.flatMap((call) => call.batch_size ?? [])];
  const note = (items) => calls.push([ids(items), sizes()]);
  const options = { client: node.client, batchSize: 3, batchWaitMs: LONG_WAIT_MS, concurrency: 1 };

  const { worker } = start(t, "q", { a: note, b: (items) => note(items) }, options);
  await until(() => worker.counts.completed === 1);
  assert.deepEqual(calls, [["1", [3, 2]]]);

  await worker.stop();
  assert.deepEqual(node.outcomes, ["complete 1", "complete 2 3"]);
});

test("leasing pauses for suspects, and for five seconds after them", () => {
  const recovery = new BatchRecovery();
  assert.equal(recovery.arrived(false, 0), false);
  assert.deepEqual([recovery.arrived(true, 0), recovery.arrived(false, 1), recovery.pauses], [true, false, true]);
  recovery.resume(100_000);
  assert.deepEqual([recovery.pauses, recovery.arrived(false, 104_000)], [false, true]);
  recovery.resume(104_000);
  assert.equal(recovery.arrived(false, 105_000), false);
});

test("an isolated item is released before other batches run, and then only its queue is asked", async (t) => {
  const isolated = (id) => [{ id, isolated: true, attempts: 3 }];
  const leases = { q: [[{ id: "1" }], isolated("2"), isolated("2"), isolated("3"), isolated("4")], other: [] };
  const node = scripted(leases);
  const pollsOfOther = [];
  const handler = () => pollsOfOther.push(node.calls.filter((call) => call.queue_name === "other").length);
  t.mock.method(performance, "now", () => 0);

  start(t, ["q", "other"], handler, { client: node.client, batchSize: 10, batchWaitMs: LONG_WAIT_MS });
  await until(() => node.outcomes.length === 5);

  assert.deepEqual(node.outcomes, ["release 2", "complete 1", "complete 2", "complete 3", "complete 4"]);
  assert.equal(pollsOfOther[3], pollsOfOther[1]);
});

test("a lost lease aborts the signal of that item only", async (t) => {
  const items = ["a", "b"].map((id) => ({ id, lease_left: "6s" }));
  const extended = {
    items: [
      { id: "a", lost: true },
      { id: "b", lease_left: "10m" },
    ],
  };
  const node = scripted({ q: [items] }, ({ verb }) => (verb === "extend" ? Response.json(extended) : undefined));
  const calls = [];
  const handler = async (batch) => {
    if (batch.length > 1) await once(batch[0].signal, "abort");
    calls.push(batch.map(({ id, signal }) => `${id} ${signal.reason?.reason}`));
    batch[0].signal.throwIfAborted();
  };

  const { worker } = start(t, "q", handler, { client: node.client, batchSize: 2 });
  await until(() => settled(worker) === 2);

  assert.deepEqual(calls, [["a lease-lost", "b undefined"], ["b undefined"]]);
  assert.deepEqual([node.outcomes, worker.counts.lost], [["complete b"], 1]);
});

test("a stuck call keeps its slot, its leases run out, and its jobs do not run beside it", async (t) => {
  let unstick;
  const { promise: again, resolve: deliverAgain } = Promise.withResolvers();
  const node = scripted({ q: [["a", "b", "c", "d"].map((id) => ({ id })), again] });
  const calls = [];
  const handler = (items) => {
    calls.push(ids(items));
    return items.length > 2 ? Promise.reject(new Error("bad")) : new Promise((resolve) => (unstick = resolve));
  };
  const options = { client: node.client, batchSize: 4, concurrency: 2, maxRuntimeMs: 500, cancelGraceMs: 10 };

  const { worker, logger } = start(t, "q", handler, options);
  await until(() => settled(worker) === 4);
  deliverAgain([{ id: "a2", origin: "a", attempts: 2 }]);
  await until(() => settled(worker) === 5);

  assert.deepEqual(
    [calls, node.outcomes],
    [
      ["a b c d", "a b"],
      ["release c d", "release a2"],
    ],
  );
  assert.deepEqual(worker.counts, { completed: 0, retried: 0, released: 3, rejected: 0, lost: 2 });
  assert.equal(logger.find(/a handler is stuck/, "error")[0].items, 2);
  unstick();
  await until(() => logger.find(/stuck handler has returned/).length === 1);
});

test("after the grace period, the outcomes so far are sent and the open items are released", async (t) => {
  const node = scripted({ q: [["a", "b", "c"].map((id) => ({ id }))] });
  let reason;
  const handler = async ([{ id, signal }, ...others]) => {
    if (id === "a" && others.length > 0) throw new Error("bad");
    if (id === "a") return;
    void worker.stop(0);
    await once(signal, "abort");
    reason = signal.reason.reason;
  };

  const { worker } = start(t, "q", handler, { client: node.client, batchSize: 3 });
  await until(() => settled(worker) === 3);

  assert.deepEqual([node.outcomes, reason], [["complete a", "release b c"], "stopping"]);
});

const WORKERS = [
  [Worker, {}],
  [BatchWorker, { batchSize: 1 }],
];

for (const [Type, options] of WORKERS) {
  nodeTest(
    `a ${Type.name} releases what waits for a slot, and leases it when one is free`,
    async ({ client, queue, newQueue, t }) => {
      const [other, attempts] = [await newQueue(), []];
      let finish;
      const handler = (given) => {
        const [item] = [given].flat();
        return item.queue === other ? attempts.push(item.attempts) : new Promise((resolve) => (finish = resolve));
      };
      const { worker } = start(t, [queue, other], handler, { client, concurrency: 1, ...options }, Type);
      await client.produce(queue, 1);
      await until(() => finish);

      await client.produce(other, 2);
      await until(() => worker.counts.released === 1);
      assert.equal((await client.queueStats(other)).leased, 0);

      finish();
      await until(() => worker.counts.completed === 2);
      assert.deepEqual([attempts, worker.counts.released], [[1], 1]);
    },
  );
}

const WITH_OWN_NODE = { skip: !process.env.QUERATOR_COMMAND && "set QUERATOR_COMMAND", timeout: 120_000 };

// A hold ends when its partition moves, and the shared cluster rebalances when other tests delete their queues.
test("on a node of its own", WITH_OWN_NODE, async (parent) => {
  const node = await localNode();
  parent.after(node.stop);
  const client = new Client(node.url);
  const handler = (given) => {
    throw [given].flat()[0].group ? new Reject("bad") : new GiveBack(600_000, { hold: true });
  };

  for (const [Type, options] of WORKERS) {
    await parent.test(`a ${Type.name} holds a partition, and logs a job that blocks its group`, async (t) => {
      const queue = Type.name;
      await client.createQueue(queue, { strictOrder: true });
      const { worker, logger } = start(t, queue, handler, { client, ...options }, Type);

      await client.produce(queue, 1, { group: "g" });
      await until(() => logger.find(/job failed and blocks its group/, "error").length === 1);
      await client.produce(queue, 2);
      await until(() => worker.counts.released === 1);
      await worker.stop();

      await client.produce(queue, 3);
      const lease = { queue_name: queue, client_id: "test", batch_size: 1, no_wait: true };
      const leased = await client.call("queue.lease", lease).catch((error) => assert.equal(error.reason, "no-items"));
      assert.deepEqual([leased?.items ?? [], logger.find(/permanently/)], [[], []]);
    });
  }
});

nodeTest(
  "a batch fills from all partitions, and its leases are extended meanwhile",
  async ({ client, newQueue, t }) => {
    const [queue, tap, calls] = [await newQueue({ partitions: 2, leaseTimeoutMs: 6000 }), tapped(), []];
    const handler = (items) => calls.push([items.length, new Set(items.map((item) => item.partition)).size]);
    const { worker } = start(t, queue, handler, { client: tap.client, batchSize: 40, batchWaitMs: LONG_WAIT_MS });

    await client.produceAll(
      queue,
      numbers(39).map((item) => ({ ...item, group: `g${item.payload}` })),
    );
    await until(() => tap.calls.some((call) => call.target.endsWith("extend") && !call.check_only));
    await client.produce(queue, 40);
    await until(() => worker.counts.completed === 40);

    assert.deepEqual(calls, [[40, 2]]);
    assert.equal(tap.calls.filter((call) => /complete$|next$/.test(call.target)).length, 2);
  },
);

nodeTest("a hanging item fails alone", async ({ client, newQueue, t }) => {
  const queue = await newQueue({ retryDelayMs: 600_000 });
  const [, hanging] = await client.produceAll(queue, numbers(3));
  const handler = (items) => Promise.all(items.map(({ payload, signal }) => payload === 2 && once(signal, "abort")));

  const { worker } = start(t, queue, handler, { client, batchSize: 3, maxRuntimeMs: 1000 });
  await until(() => settled(worker) === 3);

  assert.deepEqual(worker.counts, { completed: 2, retried: 1, released: 0, rejected: 0, lost: 0 });
  const { item } = await client.call("storage/items.find", { queue_name: queue, id: hanging.id });
  assert.equal(item.error, "the handler ran for more than 1000 ms");
});

nodeTest("a thousand long errors reach the node, and the log stays short", async ({ client, newQueue, t }) => {
  const queue = await newQueue({ retryDelayMs: 600_000 });
  await client.produceAll(queue, numbers(1000));
  const error = new Error("x".repeat(3000));

  const options = { client, batchSize: 1000, batchWaitMs: LONG_WAIT_MS };
  const { worker, logger } = start(t, queue, () => Promise.reject(error), options);
  await until(() => settled(worker) === 1000);

  assert.equal(worker.counts.retried, 1000);
  const logged = logger.find(/handler failed/).map((values) => values.error === error);
  assert.deepEqual(logged, [true, ...Array(10).fill(false)]);
  assert.equal(logger.find(/a batch had failures/)[0].calls, 1999);
});
