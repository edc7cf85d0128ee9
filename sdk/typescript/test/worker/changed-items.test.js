// Every call of a handler gets its item as it was sent, whatever an earlier call has changed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BatchWorker, Worker } from "querator";
import { FakeQueue, runBatch, runItem } from "querator/testing";
import { settled, start } from "../scripted-node.js";
import { nodeTest, until } from "../support.js";

const labels = () => ({ headers: { unit: "euro" }, attributes: { seal: Uint8Array.of(1) } });
const orders = () =>
  Array.from({ length: 8 }, (_, n) => ({
    payload: n % 2 ? { 0: 5 } : Uint8Array.of(5),
    reference: `${n}`,
    ...labels(),
  }));

/** Returns what the item held before. */
function change({ payload, headers, attributes }) {
  const before = `${payload[0]} ${headers.unit} ${attributes.seal.value[0]}`;
  payload[0] *= 10;
  headers.unit = "cent";
  attributes.seal.value[0]++;
  return before;
}

const storingInto = (stored) => (items) => {
  const rows = items.map(change);
  if (items.some(({ reference }) => reference === "5")) throw new Error("bad");
  stored.push(...rows);
};

test("in the halves of runBatch", async () => {
  for (const schema of [undefined, (value) => value, async (value) => value]) {
    const stored = [];
    await runBatch(storingInto(stored), orders(), { schema });
    assert.deepEqual(stored, Array(7).fill("5 euro 1"));
  }
});

nodeTest("in the halves of a worker's batch", async ({ client, queue, t }) => {
  const stored = [];
  await client.produceAll(queue, orders());
  const { worker } = start(t, queue, storingInto(stored), { client, batchSize: 8 });
  await until(() => settled(worker) >= 8 && stored.length === 7);
  assert.deepEqual(stored, Array(7).fill("5 euro 1"));
});

test("in the retries of FakeQueue", async () => {
  for (const [Type, options] of [
    [Worker, {}],
    [BatchWorker, { batchSize: 8 }],
  ]) {
    const [fake, seen] = [new FakeQueue(), []];
    await fake.client.produce("q", Uint8Array.of(5), labels());
    await fake.run(new Type("q", (given) => assert.equal(seen.push(change([given].flat()[0])), 3), options));
    assert.deepEqual(seen, Array(3).fill("5 euro 1"));
  }
});

test("in the runs that compareReplays adds", async () => {
  const [fake, seen] = [new FakeQueue(), new Set()];
  await fake.client.putQueue("q", { keepMs: 60_000 });
  await fake.client.produce("q", Uint8Array.of(5), labels());
  const handler = (item) => (seen.add(change(item)), item.once("step", () => {}));
  await fake.run(new Worker("q", handler), { compareReplays: true });
  assert.deepEqual([...seen], ["5 euro 1"]);
});

test("when a middleware repeats the handler, unless a middleware has replaced the payload", async () => {
  const thrice = (_, next) => next().then(next).then(next);
  const decrypt = (item, next) => ((item.payload = [7]), next());
  const seenWith = async (middleware, read) => {
    const seen = [];
    await runItem((item) => seen.push(read(item)), Uint8Array.of(5), { ...labels(), middleware });
    return seen;
  };

  assert.deepEqual(await seenWith([thrice], change), Array(3).fill("5 euro 1"));
  assert.deepEqual(await seenWith([decrypt, thrice], ({ payload }) => payload[0]), [7, 7, 7]);
});
