import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { Client, GiveBack, Reject, RetryLater, withBytes, withSchema } from "querator";
import { FakeQueue, localNode, runItem } from "querator/testing";
import { decode } from "../../dist/values/payloads.js";

test("the end of a handler gives the verdict", async () => {
  const throwing = (error) => runItem(() => Promise.reject(error), 1);
  const cause = new TypeError("broken");
  assert.deepEqual(await runItem(() => {}, 1), { action: "complete" });
  assert.deepEqual(await throwing(cause), { action: "retry", error: "TypeError: broken", cause });
  assert.deepEqual(await throwing(new RetryLater(5, "busy")), { action: "retry", delayMs: 5, error: "busy" });
  assert.deepEqual(await throwing(new GiveBack()), { action: "release", delayMs: 0 });
  assert.deepEqual(await throwing(new Reject("never")), { action: "reject", error: "never" });
  assert.equal((await throwing(Object.create(null))).action, "retry");
});

test("each kind has its handler and its payload type", async () => {
  const seen = [];
  const note = (item) => seen.push(item.payload);
  const handlers = {
    big: withSchema(BigInt, note),
    date: withSchema({ parse: Date.parse }, note),
    raw: withBytes(note),
  };
  for (const kind of Object.keys(handlers)) await runItem(handlers, "1970", { kind });
  assert.deepEqual(seen, [1970n, 0, Buffer.from('"1970"')]);
  assert.equal((await runItem(handlers, "x", { kind: "big" })).action, "reject");
  assert.equal((await runItem(handlers, 1, { kind: "constructor" })).action, "release");
});

test("middleware runs outermost first, and can change the verdict", async () => {
  const layer = (name) => (_, next) => next().catch((error) => Promise.reject(new Reject(`${name}(${error.message})`)));
  const verdict = await runItem(() => assert.fail("x"), 1, { middleware: [layer("a"), layer("b")] });
  assert.deepEqual(verdict, { action: "reject", error: "a(b(x))" });
});

test("FakeQueue records items, once for each key", async () => {
  const fake = new FakeQueue();
  const items = [{ payload: { to: "ü" }, kind: "k", delayMs: 5 }, { payload: Buffer.from([255, 0]) }];
  await fake.client.produceAll("q", items, { idempotencyKey: "k" });
  await fake.client.produceAll("q", items, { idempotencyKey: "k" });
  assert.deepEqual([fake.items("q"), fake.items("other")], [items, []]);
  await assert.rejects(fake.client.call("queue.stats"), /use localNode/);
});

test("localNode starts a node", { skip: !process.env.QUERATOR_COMMAND && "set QUERATOR_COMMAND" }, async (t) => {
  const node = await localNode();
  t.after(node.stop);
  assert.equal(await new Client(node.url).createQueue("q"), true);
});

test("localNode says when there is no server", async () => {
  await assert.rejects(localNode("./absent"), /set QUERATOR_COMMAND/);
});

test("text is a string", () => {
  assert.equal(decode({ data: Buffer.from("hello"), encoding: "text" }), "hello");
});

test("a fault of the schema rejects nothing", async () => {
  for (const error of [new ReferenceError("typo"), new RetryLater(5)]) {
    const broken = withSchema(() => Promise.reject(error), assert.fail);
    assert.equal((await runItem(broken, 1)).action, "retry");
  }
});

test("no item is completed before its handler has run", async () => {
  const failsLater = () => setImmediate().then(assert.fail);
  const forgetful = async (_, next) => void next();
  assert.equal((await runItem(failsLater, 1, { middleware: [forgetful] })).action, "retry");
  await assert.rejects(
    runItem(async function* () {}, 1),
    /must not yield/,
  );
});
