import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { LONG_POLL_MS } from "../../dist/worker/polling.js";
import { Prefetch } from "../../dist/worker/prefetch.js";
import { QueueLimits } from "../../dist/worker/queue-limits.js";
import { parseDuration } from "../../dist/base/durations.js";
import { nodeTest, tapped, until } from "../support.js";

/** Stops the clock of this thread, so that a worker counts as fast on any machine. */
function stopClock(t) {
  const clock = { now: performance.now() };
  t.mock.method(performance, "now", () => clock.now);
  return clock;
}

test("prefetches as many items as it has recently handled, unless they have a tenant or a group", (t) => {
  const [clock, prefetch] = [stopClock(t), new Prefetch({ concurrency: 1, prefetch: 100 })];
  const allowedAfter = (handled) => {
    for (let i = 0; i < handled; i++) if (prefetch.tryEnter(false)) prefetch.leave();
    return 100 - prefetch.withheld;
  };
  assert.deepEqual([0, 19, 11, 500].map(allowedAfter), [0, 0, 30, 100]);
  clock.now += 401;
  assert.equal(allowedAfter(0), 0);
  for (const item of [{ tenant: "a" }, { group: "a" }]) {
    prefetch.note([item]);
    assert.equal(allowedAfter(100), 0);
    clock.now += 60_001;
    assert.deepEqual([0, 100].map(allowedAfter), [0, 100]);
  }
});

test("child processes prefetch at a lower rate", (t) => {
  stopClock(t);
  const prefetch = new Prefetch({ concurrency: 1, prefetch: 100, hasProcesses: true });
  assert.equal(prefetch.withheld, 100);
  for (let i = 0; i < 3; i++) if (prefetch.tryEnter(false)) prefetch.leave();
  assert.equal(prefetch.withheld, 97);
});

test("the results of child processes wait for half of the waiting items, but not for long", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const hasEnded = (wait) => Promise.race([wait.then(() => true), nextTurn(false)]);
  const withWaiting = (count, hasProcesses = true) => {
    const prefetch = new Prefetch({ concurrency: 2, prefetch: 100, hasProcesses });
    while (prefetch.tryEnter(false));
    for (let i = 0; i < count; i++) void prefetch.wait(1);
    return prefetch;
  };
  assert.equal(withWaiting(2).halfStarted(), undefined);
  assert.equal(withWaiting(8, false).halfStarted(), undefined);
  for (const end of [(each) => each.leave(), (each) => each.releaseAll(), () => t.mock.timers.tick(100)]) {
    const prefetch = withWaiting(8);
    const wait = prefetch.halfStarted();
    for (let i = 0; i < 3; i++) prefetch.leave();
    assert.equal(await hasEnded(wait), false);
    end(prefetch);
    assert.equal(await hasEnded(wait), true);
  }
});

test("a worker prefetches by default only where it is harmless", async () => {
  for (const [info, limits, expected] of [
    [{}, {}, Infinity],
    [{ max_attempts: 3 }, {}, 1],
    [{ max_attempts: 10 }, { maxAttempts: 5 }, 3],
    [{ max_attempts: 2 }, {}, 0],
    [{}, { maxAttempts: 1 }, 0],
    [{ flow: { rate: 500 } }, {}, 0],
    [{ flow: { max_leased: 5 } }, {}, 0],
    [undefined, {}, 0],
  ]) {
    const connection = { send: async () => info ?? assert.fail("forbidden") };
    const queues = new QueueLimits({ queues: ["q"], routes: [{ kind: "*", limits }] }, connection);
    assert.equal(queues.lastAttemptToPrefetch(), 0);
    await nextTurn();
    assert.equal(queues.lastAttemptToPrefetch(), expected);
  }
});

nodeTest("prefetching keeps the concurrency and the size limit of calls", async ({ client, queue, start, t }) => {
  const numbers = Array.from({ length: 2000 }, (_, number) => number);
  await client.produceAll(
    queue,
    numbers.map((payload) => ({ payload })),
  );
  stopClock(t);
  const [tap, seen] = [tapped(), []];
  let [running, mostRunning] = [0, 0];
  const handle = async ({ payload }) => {
    seen.push(payload);
    mostRunning = Math.max(mostRunning, ++running);
    await nextTurn();
    running--;
  };
  const worker = start(handle, { client: tap.client, concurrency: 10, prefetch: 1000 });
  await until(() => worker.counts.completed === numbers.length);
  await until(() => tap.calls.some((call) => call.batch_size > 100));
  seen.sort((a, b) => a - b);
  assert.deepEqual([seen, mostRunning], [numbers, 10]);
  assert.ok(!tap.calls.some((call) => call.batch_size > 1000));
});

nodeTest(
  "a default worker releases an item near its last attempt instead of prefetching it",
  async ({ client, queue, start, t }) => {
    await client.putQueue(queue, { maxAttempts: 3 });
    await client.produce(queue, "second attempt");
    const { items } = await client.call("queue.lease", {
      queue_name: queue,
      client_id: "a",
      batch_size: 1,
      request_timeout: "5s",
    });
    await client.produceAll(queue, [...Array(200).fill({ payload: "quick" }), ...Array(3).fill({ payload: "slow" })]);
    stopClock(t);
    const [gate, attempts] = [Promise.withResolvers(), []];
    const handle = async (item) => {
      if (item.payload !== "quick") attempts.push(item.attempts) && (await gate.promise);
    };
    const worker = start(handle, { client: tapped().client, concurrency: 1 });
    const leased = async () => (await client.queueStats(queue)).leased;
    await until(async () => worker.counts.completed === 200 && (await leased()) === 4);

    await client.call("queue.retry", { queue_name: queue, items: [{ id: items[0].id, delay: "0s" }] });

    await until(() => worker.counts.released === 1);
    assert.equal(await leased(), 3);
    gate.resolve();
    await until(() => worker.counts.completed === 204);
    assert.deepEqual(attempts, [1, 1, 1, 2]);
  },
);

nodeTest("a long poll asks for no more items than the concurrency", async ({ client, queue, start, t }) => {
  await client.produceAll(queue, Array(60).fill({ payload: 1 }));
  stopClock(t);
  const tap = tapped();
  const worker = start(() => {}, { client: tap.client, concurrency: 5, prefetch: 100 });
  await until(() => worker.counts.completed === 60);

  const longPolls = tap.calls.filter((call) => parseDuration(call.request_timeout ?? "") === LONG_POLL_MS);
  assert.equal(Math.max(...longPolls.map((call) => call.batch_size)), 5);
});

for (const [when, cause] of Object.entries({
  "after a second": (_, clock) => (clock.now += 10),
  "on a stop": (worker) => void worker.stop(3_600_000),
})) {
  nodeTest(`releases prefetched items ${when}, without using an attempt`, async ({ client, queue, start, t }) => {
    await client.produceAll(queue, Array(60).fill({ payload: 1 }));
    const [clock, tap] = [stopClock(t), tapped()];
    let started = 0;
    const handle = ({ signal }) => ++started > 30 && once(signal, "abort");
    const worker = start(handle, { client: tap.client, concurrency: 5, prefetch: 15 });
    const leased = async () => (await client.queueStats(queue)).leased;
    await until(async () => worker.counts.completed === 30 && started === 35 && (await leased()) === 20);

    await until(() => (cause(worker, clock), worker.counts.released === 15));

    assert.deepEqual([started, await leased()], [35, 5]);
    const attempts = [];
    start((item) => attempts.push(item.attempts));
    await until(() => attempts.length === 25);
    assert.deepEqual(attempts, Array(25).fill(1));
  });
}
