import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { Client } from "querator";
import { nodeTest, refusal, stored, tapped } from "../support.js";

nodeTest("a long list says what is stored, and can be sent again with its key", async ({ client, queue }) => {
  const [items, options] = [Array.from({ length: 2500 }, (_, payload) => ({ payload })), { idempotencyKey: "k" }];

  const error = await client
    .produceAll(queue, [...items, { payload: 1, group: "x".repeat(5000) }], options)
    .catch((each) => each);
  const produced = await client.produceAll(queue, items, options);

  assert.match(error.message, /^the first 2000 items are stored, and the next ones are not/);
  assert.deepEqual([error.details.stored, error.outcome], ["2000", "unknown"]);
  assert.equal(
    produced.findIndex((each) => !each.repeated),
    2000,
  );
  assert.deepEqual(
    [(await client.queueStats(queue)).waiting, new Set(produced.map((each) => each.id)).size],
    [2500, 2500],
  );
});

nodeTest("gathers produces in order, and gives each caller its id", async ({ queue }) => {
  const { client, calls } = tapped();
  const produced = await Promise.all(Array.from({ length: 1200 }, (_, n) => client.produce(queue, n)));
  assert.deepEqual(
    calls.map((call) => call.items.length),
    [1000, 200],
  );
  assert.deepEqual(
    produced.map((each) => each.id),
    await stored(client, queue),
  );
});

nodeTest("urgent items come first", async ({ client, queue }) => {
  await Promise.all([5, 1].map((priority) => client.produce(queue, 0, { priority })));
  const request = { queue_name: queue, client_id: "test", batch_size: 1, request_timeout: "1m" };
  const { items } = await client.call("queue.lease", request);
  assert.equal(items[0].priority, 1);
});

nodeTest("a bad item fails its caller only", async ({ client, queue }) => {
  const results = await Promise.allSettled(
    ["a", "Not A Name", "c"].map((name) => client.produce(queue, 1, { headers: { [name]: "x" } })),
  );
  assert.match(results[1].reason.message, /headers is invalid/);
  assert.deepEqual(await stored(client, queue), [results[0].value.id, results[2].value.id]);
});

nodeTest("a produce whose answer is lost is stored once", async ({ queue }) => {
  const { client } = tapped(async (send, number) => {
    const answer = await send();
    return number === 1 ? new Response("<html>", { status: 504 }) : answer;
  });
  const { id, repeated } = await client.produce(queue, 1);
  assert.deepEqual([await stored(client, queue), repeated], [[id], false]);
});

nodeTest("an item with its own key shares no call", async ({ client, queue }) => {
  const keys = [undefined, "k", undefined, "k"];
  const produced = await Promise.all(keys.map((idempotencyKey) => client.produce(queue, 1, { idempotencyKey })));
  assert.deepEqual(produced[3], { ...produced[1], repeated: true });
  assert.equal((await stored(client, queue)).length, 3);
});

nodeTest("close waits for what is under way", async ({ client, queue }) => {
  const closing = tapped().client;
  closing.produce(queue, 1);
  await closing.close();
  assert.equal((await stored(client, queue)).length, 1);
  await assert.rejects(closing.produce(queue, 2), /closed/);
});

nodeTest("creates a queue once, and schedules items", async ({ client, queue }) => {
  assert.equal(await client.createQueue(queue), false);
  await client.produceAll(queue, [
    { payload: 1, delayMs: 3_600_000 },
    { payload: 2, at: new Date(Date.now() + 3 * 86_400_000) },
  ]);
  assert.equal((await client.call("storage/scheduled.list", { queue_name: queue })).items.length, 2);
});

for (const [name, code, details, attempts] of [
  ["queue.release", 454, { outcome: "not-executed" }, 2],
  ["queue.release", 454, { outcome: "unknown" }, 1],
  ["queue.complete", 454, { outcome: "unknown" }, 2],
  ["queue.complete", 453, { reason: "stopping" }, 2],
  ["queue.complete", 453, { reason: "deleted" }, 1],
  ["queue.complete", 400, {}, 1],
]) {
  test(`${name} after ${code} ${inspect(details)} goes to ${attempts} node(s)`, async () => {
    const answer = (_, number) => (number === 1 ? refusal(code, details) : Response.json({}));
    const { client, calls } = tapped(answer, { urls: "http://localhost/a,http://localhost/b" });
    await (attempts === 1 ? assert.rejects(client.call(name), { code }) : client.call(name));
    assert.equal(new Set(calls.map((call) => call.target)).size, attempts);
  });
}

test("an unknown outcome stays unknown, and its items are not sent under new keys", async () => {
  const { client, calls } = tapped((_, number) => refusal(number === 1 ? 500 : 400));
  await Promise.all([1, 2].map((n) => assert.rejects(client.produce("q", n), { outcome: "unknown" })));
  assert.equal(new Set(calls.map((call) => call.idempotency_key)).size, 1);
});

test("gives up when the timeout is over", async () => {
  const { client } = tapped(() => refusal(454, { outcome: "not-executed", reason: "paused" }), { timeoutMs: 150 });
  await assert.rejects(client.call("queue.produce"), { reason: "paused", outcome: "not-executed" });
});

test("sends the key, and does not show it", async () => {
  const { client, calls } = tapped(() => Response.json({}), { apiKey: "secret\n" });
  await client.call("access.me");
  assert.equal(calls[0].headers.authorization, "Bearer secret");
  assert.doesNotMatch(inspect(client, { depth: 9 }), /secret/);
});

test("refuses bad input before it sends anything", async () => {
  const { client, calls } = tapped(() => Response.json({}));
  for (const url of ["localhost:2319", [], "http://a:b@localhost", {}])
    assert.throws(() => new Client(url), /url must/);
  for (const payload of [undefined, new Map(), Promise.resolve()])
    await assert.rejects(client.produce("q", payload), /JSON or bytes/);
  await assert.rejects(client.produce("q", 1, { delayMs: "5s" }), /delayMs must/);
  await assert.rejects(
    client.produceAll("q", [...Array(1000).fill({ payload: 1 }), { payload: new Map() }]),
    /JSON or bytes/,
  );
  await assert.rejects(client.call("../health"), /looks like/);
  assert.deepEqual(calls, []);
});

nodeTest("a missing queue fails all callers by one call", async () => {
  const { client, calls } = tapped();
  await Promise.all([1, 2, 3].map((n) => assert.rejects(client.produce("absent", n), /queue does not exist/)));
  assert.equal(calls.length, 1);
});
