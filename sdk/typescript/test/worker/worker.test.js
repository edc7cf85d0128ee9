// Faults of nodes and networks are in the scenarios of tests/sdk.
import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, Done, Worker } from "querator";
import { nodeTest, refusal, root, stored, tapped, until, url } from "../support.js";

nodeTest("completes in batches, also with a fetch of its own", async ({ client, queue, start, warnings }) => {
  await client.produceAll(queue, Array(100).fill({ payload: 1 }));
  const tap = tapped();
  const worker = start(() => {}, { client: tap.client, concurrency: 50 });
  await until(() => worker.counts.completed === 100);
  assert.ok(tap.calls.filter((call) => call.ids).length < 100);
  assert.deepEqual(await stored(client, queue), []);
  assert.match(warnings[0], /main thread/);
});

const verbOf = (call) => call.target.split(".").at(-1);

nodeTest("completes and leases in one call, for no more items than it has slots", async ({ client, queue, start }) => {
  await client.produceAll(queue, Array(100).fill({ payload: 1 }));
  const tap = tapped();
  let started = 0;
  const handle = ({ signal }) => ++started > 45 && once(signal, "abort");
  const worker = start(handle, { client: tap.client, concurrency: 10, prefetch: 0 });
  await until(() => worker.counts.completed === 45 && started === 55);
  assert.equal((await client.queueStats(queue)).leased, 10);
  assert.ok(tap.calls.some((call) => verbOf(call) === "next" && call.ids.length > 1));
});

for (const losesAnswer of [false, true]) {
  const name = `stores results of any size with a combined call${losesAnswer ? " that loses its answer" : ""}`;
  nodeTest(name, async ({ client, newQueue, start }) => {
    const queue = await newQueue({ keepMs: 60_000 });
    // These are on both sides of the size that the threads exchange through shared memory.
    const texts = [0, 1, 400, 465, 470, 475, 480, 20_000, 2].map((length) => "ü".repeat(length) + "\ud800");
    const produced = await client.produceAll(
      queue,
      texts.map((payload) => ({ payload })),
    );
    const tap = tapped(async (send, number) => {
      const answer = await send();
      return losesAnswer && verbOf(tap.calls[number - 1]) === "next" ? new Response("", { status: 504 }) : answer;
    });
    const options = { queues: queue, client: tap.client, concurrency: texts.length };
    const worker = start(({ payload }) => new Done(payload), options);
    await until(() => worker.counts.completed === texts.length);
    assert.deepEqual(await Promise.all(produced.map(({ id }) => client.result(queue, id))), texts);
    assert.ok(tap.calls.some((call) => verbOf(call) === "next" && call.done));
  });
}

nodeTest("late progress of an item does not reach the next item in its slot", async ({ client, queue, start }) => {
  await client.produceAll(queue, [{ payload: 1 }, { payload: 2 }]);
  const [tap, items] = [tapped(), []];
  const handle = async (item) => {
    if (items.push(item) === 1) return;
    item.progress("own");
    items[0].progress("late");
    await once(item.signal, "abort");
  };
  start(handle, { client: tap.client, concurrency: 1 });
  await until(() => tap.calls.some((call) => call.progress));
  assert.equal(tap.calls.find((call) => call.progress).progress, "own");
});

for (const [failure, answer] of Object.entries({
  "is refused": () => refusal(454, { reason: "quota", outcome: "not-executed" }),
  "loses its answer": (send) => send().then(() => new Response("", { status: 504 })),
})) {
  nodeTest(`completes on its own if a combined call ${failure}`, async ({ client, queue, start, warnings }) => {
    await client.produceAll(queue, Array(4).fill({ payload: 1 }));
    const tap = tapped((send, number) => (verbOf(tap.calls[number - 1]) === "next" ? answer(send) : send()));
    const worker = start(() => {}, { client: tap.client, concurrency: 4 });
    await until(() => worker.counts.completed + worker.counts.lost === 4);
    const [next, complete] = tap.calls.filter((call) => call.ids && verbOf(call) !== "extend");
    assert.deepEqual([verbOf(next), verbOf(complete), complete.ids], ["next", "complete", next.ids]);
    assert.deepEqual([worker.counts.lost, await stored(client, queue), warnings.length], [0, [], 1]);
  });
}

/** A worker with two slots. Its first call leases `a` and `b`, `next` answers the second, and later calls find nothing. */
function workerOfTwoItems(t, next, handler = () => {}) {
  const { client, calls } = tapped(async (_, number) => {
    if (number === 1) return leased("a", "b");
    return number === 2 ? next() : sleep(10, Response.json({}));
  });
  const worker = new Worker("q", handler, { client, concurrency: 2, signals: false, logger: { warn() {} } });
  t.after(() => worker.stop(0));
  void worker.run();
  return { worker, calls };
}

const leased = (...ids) => Response.json({ items: ids.map((id) => ({ id, lease_left: "10m" })) });

test("counts an item as lost if the combined call reports it so", async (t) => {
  const { worker } = workerOfTwoItems(t, () => Response.json({ lost: ["b"] }));
  await until(() => worker.counts.completed + worker.counts.lost === 2);
  assert.deepEqual([worker.counts.completed, worker.counts.lost], [1, 1]);
});

test("releases the items that a combined call returns after a stop", async (t) => {
  const [seen, stops] = [[], []];
  const next = () => (stops.push(worker.stop()), leased("c"));
  const { worker, calls } = workerOfTwoItems(t, next, (item) => seen.push(item.id));
  await until(() => stops.length > 0);
  await stops[0];
  assert.deepEqual(seen, ["a", "b"]);
  assert.deepEqual(calls.map(verbOf), ["lease", "next", "release"]);
  assert.deepEqual(worker.counts, { completed: 2, retried: 0, released: 1, rejected: 0, lost: 0 });
});

nodeTest("an item's signal can be copied and replaced", async ({ client, queue, start }) => {
  await client.produce(queue, 1);
  const [own, seen] = [new AbortController().signal, []];
  const replace = (item, next) => (seen.push({ ...item }.signal), (item.signal = own), next());
  start((item) => seen.push(item.signal), { middleware: [replace] });
  await until(() => seen.length === 2);
  assert.ok(seen[0] instanceof AbortSignal && seen[0] !== own && seen[1] === own);
});

nodeTest("retries an item whose handler overran, even if that then returns", async ({ client, queue, start }) => {
  const { id } = await client.produce(queue, 1);
  const seen = [];
  start((item) => seen.push(item) === 1 && once(item.signal, "abort"), { maxRuntimeMs: 50 });
  await until(() => seen.length > 1);
  assert.equal(seen[0].signal.reason.reason, "max-runtime");
  assert.deepEqual([seen[1].origin, seen[1].attempts, seen[1].error], [id, 2, "the handler ran for more than 50 ms"]);
});

nodeTest("any error text reaches the next attempt", async ({ client, queue, start, warnings }) => {
  await client.produce(queue, 1);
  let error;
  start((item) => {
    if (item.attempts === 1) throw `\0\ud800${"ü".repeat(300_000)}`;
    error = item.error;
  });
  await until(() => error);
  assert.equal(error, ` \ufffd${"ü".repeat(998)}`);
  assert.deepEqual(warnings, ["querator: handler failed"]);
});

nodeTest("the error has the innermost frames after its first line", async ({ client, queue, start }) => {
  const deep = Object.assign(new RangeError("full"), {
    stack: `RangeError: full${"\n    at write (disk.js)".repeat(500)}`,
  });
  await client.produce(queue, 1);
  let error;
  start(function upload(item) {
    if (item.attempts === 1) throw new Error("upload failed", { cause: deep });
    error = item.error;
  });
  await until(() => error);
  assert.match(error, /^Error: upload failed; caused by RangeError: full\n {4}at Route\.upload /);
  assert.match(error, /\nCaused by: RangeError(\n {4}at write \(disk\.js\))+\n {4}\.\.\.$/);
});

nodeTest("a second signal ends the grace period", async ({ client, queue, start }) => {
  await client.produce(queue, 1);
  let began = false;
  const worker = start(() => new Promise(() => (began = true)), { signals: true, graceMs: 3_600_000, concurrency: 1 });
  await until(() => began);
  const onSignal = process.listeners("SIGTERM").at(-1);
  await until(() => (onSignal(), worker.counts.released === 1));
  await worker.stop();
  assert.ok(!process.listeners("SIGTERM").includes(onSignal));
});

test("ends when its key is refused", async (t) => {
  const server = createServer((_, response) => response.writeHead(401).end('{"code":401,"message":"unknown key"}'));
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  const worker = new Worker("q", () => {}, { client: new Client(`http://127.0.0.1:${server.address().port}`) });
  await assert.rejects(worker.run(), { name: "QueratorError", code: 401 });
  await assert.rejects(worker.run(), /runs once/);
});

test("refuses bad settings", async () => {
  for (const [name, value] of Object.entries({
    concurrency: 0,
    prefetch: 1001,
    graceMs: Infinity,
    maxRuntimeMs: 0,
    trace: "on",
  })) {
    assert.throws(() => new Worker("q", () => {}, { [name]: value }), new RegExp(`${name} must`));
  }
  await assert.rejects(new Worker("q").run(), /at least one handler/);
});

nodeTest("waiting for a blocked event loop is not runtime", async ({ client, queue, start }) => {
  await client.produceAll(queue, [{ payload: "blocks" }, { payload: "waits" }]);
  const seen = [];
  const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600);
  start((item) => seen.push([item.payload, item.attempts]) === 1 && block(), { maxRuntimeMs: 100, concurrency: 2 });
  await until(() => seen.length > 1);
  assert.deepEqual(seen[1], ["waits", 1]);
});

for (const [code, reason] of Object.entries({ 403: "no-permission", 400: "too-old" })) {
  test(`ends when it may lease but not complete: ${reason}`, { timeout: 60_000 }, async (t) => {
    const leased = Response.json({ items: [{ id: "a", lease_left: "1m" }] });
    const { client, calls } = tapped((_, number) => (number === 1 ? leased : refusal(Number(code), { reason })));
    const worker = new Worker("q", () => {}, { client, concurrency: 1, logger: { warn() {} } });
    t.after(() => worker.stop(0));
    await assert.rejects(worker.run(), { reason });
    assert.equal(calls.length, 2);
  });
}

nodeTest("a result is reported while the next handler blocks the event loop", async ({ client, queue, start }) => {
  await client.produceAll(queue, [{ payload: "quick" }, { payload: "result" }, { payload: "blocks" }]);
  const watch = `const client = new (require("querator").Client)("${url}");
    (async () => { while ((await client.queueStats("${queue}")).leased > 1); })();`;
  const block = () => execFileSync(process.execPath, ["--eval", watch], { cwd: root, timeout: 60_000 });
  const worker = start(({ payload }) => (payload === "blocks" ? block() : payload === "result" && new Done(1)));
  await until(() => worker.counts.completed === 3);
  assert.equal(worker.counts.retried, 0);
});

nodeTest("the async context of one item does not reach the next", async ({ client, queue, start }) => {
  await client.produceAll(queue, Array(6).fill({ payload: 1 }));
  const [storage, seen] = [new AsyncLocalStorage(), []];
  const worker = start(({ id }) => (seen.push(storage.getStore()), storage.enterWith(id)), { concurrency: 3 });
  await until(() => worker.counts.completed === 6);
  assert.deepEqual(seen, Array(6).fill(undefined));
});
