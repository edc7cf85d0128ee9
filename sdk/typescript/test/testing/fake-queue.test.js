// FakeQueue behaves as a node does.
import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeQueue } from "querator/testing";
import { nodeTest } from "../support.js";

/** The messages with which a node and the fake refuse a call. */
function refusals(client, call) {
  const refusal = (each) => call(each).then(assert.fail, (error) => `${error.code} ${error.message}`);
  return Promise.all([client, new FakeQueue().client].map(refusal));
}

nodeTest("FakeQueue refuses the items that a node refuses", async ({ client, queue }) => {
  for (const options of [
    { headers: { "X-Id": "1" } },
    { headers: { id: "\0" } },
    { headers: { id: "ü".repeat(2048) } },
    { kind: "a\0" },
    { priority: 0 },
    { tenant: "t".repeat(501) },
    { uniqueKey: "k".repeat(501) },
    { unique: "done" },
    { group: "g", unique: 25 * 3_600_000 },
    { group: "g", maxDelayMs: 1 },
    { delayMs: 1, at: new Date() },
    { idempotencyKey: "k".repeat(257) },
  ]) {
    const [ofNode, ofFake] = await refusals(client, (each) => each.produce(queue, 1, options));
    assert.equal(ofNode.slice(0, ofFake.length), ofFake);
  }
  const reuse = (each) =>
    each.produce(queue, 1, { idempotencyKey: "k" }).then(() => each.produce(queue, 2, { idempotencyKey: "k" }));
  assert.equal(...(await refusals(client, reuse)));
});

nodeTest("FakeQueue refuses the schedules that a node refuses", async ({ client, queue }) => {
  for (const options of [
    {},
    { cron: "* * *" },
    { everyMs: 500 },
    { everyMs: 1000, item: { payload: 1, delayMs: 1 } },
  ]) {
    const put = (each) => each.putSchedule(queue, { name: "s", item: { payload: 1 }, ...options });
    assert.equal(...(await refusals(client, put)).map((message) => message.split(";")[0]));
  }
});

nodeTest("FakeQueue skips the items that a node skips", async ({ client, queue }) => {
  const items = [
    { group: "order" },
    { group: "order", uniqueKey: "receipt" },
    { group: "order", uniqueKey: "receipt" },
    { uniqueKey: "receipt" },
    { uniqueKey: "receipt", unique: "done" },
    { group: "order", unique: "waiting" },
    { group: "order", unique: "waiting", kind: "other" },
    { group: "order", unique: "done" },
  ].map((options) => ({ payload: 1, ...options }));
  for (const each of [client, new FakeQueue().client]) {
    const duplicates = (await each.produceAll(queue, items)).map((produced) => produced.duplicate);
    assert.deepEqual(duplicates, [false, false, true, false, true, false, false, true]);
  }
});

test("FakeQueue records schedules and accepts declarations", async () => {
  const fake = new FakeQueue();
  const { client } = fake;
  const nightly = { name: "nightly", item: { payload: { a: 1 }, kind: "k" }, cron: "0 2 * * *", jitterMs: 5 };
  const paused = { name: "paused", item: { payload: 1 }, everyMs: 60_000 };
  assert.deepEqual([await client.putQueue("q"), await client.putQueue("q")], ["created", "unchanged"]);
  await client.putSchedule("q", paused);
  await client.pauseSchedule("q", "paused");
  assert.equal((await client.putSchedule("q", paused)).paused, true);
  await client.deleteSchedule("q", "paused");
  await client.putSchedule("q", nightly);
  assert.deepEqual([fake.schedules("q"), fake.items("q")], [[nightly], []]);
});
