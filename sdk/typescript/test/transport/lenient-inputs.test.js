// The option fetch, and the unusual values that the client accepts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client, withSchema } from "querator";
import { FakeQueue } from "querator/testing";
import { listen, nodeTest, until } from "../support.js";

test("a replaced global fetch is used only if it is passed as the option", async (t) => {
  const { url } = await listen(t, (_, reply) => reply.end('{"from":"server"}'));
  const { mock } = t.mock.method(globalThis, "fetch", async () => Response.json({ from: "mock" }));
  assert.deepEqual(await new Client(url).call("access.me"), { from: "server" });

  const client = new Client(url, { fetch });
  assert.deepEqual(await client.call("access.me"), { from: "mock" });
  await client.queueStats("q");
  assert.equal(mock.calls[1].arguments[1].cache, "no-store");
});

test("a value that JSON would leave out is refused, except for a property that is undefined", async () => {
  const fake = new FakeQueue();
  for (const [payload, message] of [
    [() => 1, /not a function/],
    [{ total() {} }, /not a function \(at 'total'\)/],
    [{ tag: Symbol() }, /not a symbol/],
    [[undefined, 2], /not undefined in an array/],
  ]) {
    await assert.rejects(fake.client.produce("q", payload), message);
  }
  await fake.client.produce("q", { id: 1, note: undefined });
  assert.deepEqual(fake.items("q"), [{ payload: { id: 1 } }]);
});

nodeTest("a limit can be Infinity, null or an integer in a string", async ({ client, queue, newQueue }) => {
  const flow = { maxLeased: Infinity, rate: 5, groupBatch: "2", burst: null };
  const name = await newQueue({ deadQueue: queue, maxAttempts: Infinity, flow });
  const stored = await client.call("queues.info", { queue_name: name });
  assert.deepEqual([stored.max_attempts ?? 0, stored.flow.max_leased ?? 0, stored.flow.group_batch], [0, 0, 2]);
});

test("a time can come from a date library", async () => {
  const fake = new FakeQueue();
  await fake.client.produce("q", 2, { at: { toISOString: () => "2040-01-01T00:00:00Z" } });
  assert.deepEqual(fake.items("q"), [{ payload: 2, at: new Date("2040-01-01") }]);
});

nodeTest("a worker can read all text as JSON, and report no stack traces", async ({ client, queue, start }) => {
  await client.call("queue.produce", { queue_name: queue, items: [{ utf8: "42" }] });
  let seen;
  const failOnce = ({ payload, error }) => {
    if (!error) throw new Error("once");
    seen = [payload, error];
  };
  start(
    withSchema((value) => value, failOnce),
    { stackTraces: false },
  );
  assert.deepEqual(await until(() => seen).then(() => seen), [42, "Error: once"]);
});
