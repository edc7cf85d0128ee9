// Clients and workers in `await using`.
import assert from "node:assert/strict";
import { BatchWorker, Client, Worker } from "querator";
import { nodeTest, stored, url } from "../support.js";

nodeTest("await using waits for a client's calls, and closes it", async ({ client: other, queue }) => {
  const client = new Client(url);
  {
    await using open = client;
    void open.produce(queue, 1);
  }

  assert.equal((await stored(other, queue)).length, 1);
  await assert.rejects(client.produce(queue, 2), /the client is closed/);
});

for (const [Kind, own] of [
  [Worker, {}],
  [BatchWorker, { batchSize: 1 }],
]) {
  nodeTest(`await using lets the handler of a ${Kind.name} finish, and stops it`, async ({ client, queue }) => {
    const [started, finished] = [Promise.withResolvers(), Promise.withResolvers()];
    const worker = new Kind(queue, () => (started.resolve(), finished.promise), { client, signals: false, ...own });
    await client.produce(queue, 1);
    let running;
    {
      await using open = worker;
      running = open.run();
      await started.promise;
      setImmediate(finished.resolve);
    }

    assert.equal(worker.counts.completed, 1);
    await running;
  });
}
