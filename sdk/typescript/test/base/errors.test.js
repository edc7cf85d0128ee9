import assert from "node:assert/strict";
import { test } from "node:test";
import { GiveBack, Reject } from "querator";
import { runItem } from "querator/testing";
import { nodeTest, until } from "../support.js";

const verdictOf = (thrown) => runItem(() => Promise.reject(thrown), 1);
const unprintable = () => Object.assign(new Error("hidden"), { toString: assert.fail });

test("the error text names causes and the members of an AggregateError", async () => {
  const loop = new Error("loop");
  loop.cause = loop;
  for (const [thrown, text] of [
    [new Error("upload failed", { cause: new RangeError("full") }), "Error: upload failed; caused by RangeError: full"],
    [new AggregateError([new Error("a"), "b"], "all"), "AggregateError: all; caused by Error: a; caused by b"],
    [new Reject("never", { cause: new Error("404") }), "never; caused by Error: 404"],
    [new Error("x".repeat(9000), { cause: "root" }), `Error: ${"x".repeat(493)}; caused by root`],
    [loop, "Error: loop"],
  ]) {
    assert.equal((await verdictOf(thrown)).error, text);
  }
});

test("a verdict counts if it is the only member of an AggregateError", async () => {
  assert.deepEqual(await verdictOf(new AggregateError([new Reject("no")])), { action: "reject", error: "no" });
  assert.equal((await verdictOf(new AggregateError([new GiveBack()]))).action, "release");
  assert.equal((await verdictOf(new AggregateError([new Reject("no"), new Error()]))).action, "retry");
});

test("a Reject of an error that cannot be printed still rejects", async () => {
  assert.deepEqual(await verdictOf(new Reject(unprintable())), { action: "reject", error: "Error: hidden" });
});

nodeTest("a worker survives whatever a handler or the logger throws", async ({ client, queue, start, t }) => {
  const revoked = Proxy.revocable({}, {});
  revoked.revoke();
  const values = [unprintable(), Object.defineProperty(new Error(), "message", { get: assert.fail }), revoked.proxy];
  await client.produceAll(
    queue,
    values.map((_, payload) => ({ payload })),
  );
  const fallback = t.mock.method(console, "warn", () => {});
  const handle = ({ attempts, payload }) => {
    if (attempts === 1) throw values[payload];
  };
  const worker = start(handle, { logger: { warn: (_, { error }) => String(error) } });
  // A retry can be counted after the next attempt has completed.
  await until(() => worker.counts.completed === values.length && worker.counts.retried >= values.length);
  assert.deepEqual([worker.counts.retried, fallback.mock.callCount()], [values.length, values.length]);
});
