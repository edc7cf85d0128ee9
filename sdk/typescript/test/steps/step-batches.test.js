// Concurrent steps share requests, but not their errors.
import assert from "node:assert/strict";
import { Done } from "querator";
import { nodeTest, tapped, until } from "../support.js";

const JOBS = 8;
const isBatch = ({ target }) => String(target).endsWith("/queue.checkpoint.batch");
const isSingle = ({ target }) => String(target).endsWith("/queue.checkpoint");

/** Runs jobs of two steps, whose first steps end together. `onBatch(send, call)` answers the batches. */
async function runJobs({ client, newQueue, start }, onBatch, value = "small") {
  const [queue, runs, ended] = [await newQueue({ keepMs: 600_000 }), [], []];
  const tap = tapped((send, number) =>
    isBatch(tap.calls[number - 1]) ? onBatch(send, tap.calls[number - 1]) : send(),
  );
  const together = until(() => runs.length >= JOBS);
  const handler = async (item) => {
    const first = await item.once("first", () => runs.push(item.payload) && together.then(() => [item.payload, value]));
    assert.deepEqual(await item.once("second", () => first), [item.payload, value]);
    ended.push(item.id);
    return new Done();
  };
  const worker = start(handler, { queues: queue, client: tap.client, concurrency: JOBS });
  await Promise.all(Array.from({ length: JOBS }, (_, index) => client.produce(queue, index)));
  await until(() => Object.values(worker.counts).reduce((sum, count) => sum + count) >= JOBS);
  assert.equal(runs.length, JOBS);
  for (const id of ended)
    assert.equal((await client.call("queue.checkpoints", { queue_name: queue, id })).items.length, 2);
  return { ended: ended.length, batches: tap.calls.filter(isBatch).length, singles: tap.calls.filter(isSingle).length };
}

nodeTest("concurrent steps share a request, unless their values are large", async (world) => {
  assert.deepEqual(await runJobs(world, (send) => send()), { ended: JOBS, batches: 2, singles: 0 });
  assert.deepEqual(await runJobs(world, assert.fail, "x".repeat(9000)), { ended: JOBS, batches: 0, singles: 2 * JOBS });
});

nodeTest("a lost lease stops only its own job", async (world) => {
  const endOne = async (send, { queue_name, items: [{ id, name }] }) => {
    if (name === "first") await world.client.call("queue.complete", { queue_name, ids: [id] });
    return send();
  };
  const { ended, batches } = await runJobs(world, endOne);
  assert.deepEqual([ended, batches], [JOBS - 1, 2]);
});

nodeTest("steps do not run again if the response to their batch is lost", async (world) => {
  const { ended, singles } = await runJobs(world, (send) => send().then(() => Promise.reject(new Error("reset"))));
  assert.deepEqual([ended, singles], [JOBS, 2 * JOBS]);
});

nodeTest("steps are sent one by one after a proxy has refused a batch", async (world) => {
  const refuse = () => new Response("Forbidden", { status: 403 });
  assert.deepEqual(await runJobs(world, refuse), { ended: JOBS, batches: 1, singles: 2 * JOBS });
});
