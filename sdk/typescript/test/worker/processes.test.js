// Workers in processes of their own: module formats, signals and crashes.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import * as imported from "querator";
import { nodeTest, root, runNode, until } from "../support.js";

const HEADERS = {
  module: 'import { Worker } from "querator";',
  commonjs: 'const { Worker } = require("querator");',
};

function runProgram(t, text, type = "module") {
  return runNode(t, root, `--input-type=${type}`, "--eval", HEADERS[type] + text);
}

test("import and require give the same classes", () => {
  const required = createRequire(import.meta.url)("querator");
  assert.ok(required.Reject);
  for (const [name, value] of Object.entries(required)) assert.equal(imported[name], value);
});

nodeTest("the ES modules, which bundlers take, run a worker on its thread", async ({ client, queue, t }) => {
  await client.produce(queue, 1);
  const text = `import { Worker } from "./dist/index.js";
    await new Worker("${queue}", () => console.log("handled"), { logger: { warn: () => process.exit(1) } }).run();`;
  const program = runNode(t, root, "--input-type=module", "--eval", text);
  await program.prints(/handled/);
  await program.stops();
});

for (const type of Object.keys(HEADERS)) {
  nodeTest(`a signal that a wrapper repeats leaves the grace period (${type})`, async ({ client, queue, t }) => {
    await client.produce(queue, 1);
    // The program repeats the signal itself, so that the test's speed does not decide how soon the repeat comes.
    const text = `
      const worker = new Worker("${queue}", ({ signal }) => new Promise((resolve) => {
        process.once("SIGTERM", () => {
          process.kill(process.pid);
          setTimeout(resolve, 1500);
        });
        console.log("started");
      }), { concurrency: 1, logger: { warn: () => process.exit(1) } });
      worker.run().then(() => console.log("completed", worker.counts.completed, "in all"));`;
    const program = runProgram(t, text, type);
    await program.prints(/started/);
    await program.stops();
    assert.equal(await program.prints(/completed \d in all/), "completed 1 in all");
  });
}

nodeTest("the first signal leaves the grace period of a stop that came before", async ({ client, queue, start }) => {
  await client.produce(queue, 1);
  let finish;
  const worker = start(() => new Promise((resolve) => (finish = resolve)), { signals: true, concurrency: 1 });
  await until(() => finish);
  const stopped = worker.stop();
  process.listeners("SIGTERM").at(-1)();
  await sleep(1000); // Longer than a cancelled handler has to clean up.
  finish();
  await stopped;
  assert.equal(worker.counts.completed, 1);
});

nodeTest("an item that crashes the process takes no others with it", async ({ client, queue: dead, newQueue, t }) => {
  const queue = await newQueue({ deadQueue: dead, maxAttempts: 2, leaseTimeoutMs: 3000, retryDelayMs: 1 });
  await client.produceAll(
    queue,
    Array.from({ length: 10 }, (_, payload) => ({ payload })),
  );
  const text = `
    await new Worker("${queue}", async ({ payload, attempts }) => {
      if (payload === 0) setTimeout(() => process.exit(9), 50);
      await new Promise((resolve) => setTimeout(resolve, payload === 0 || attempts === 1 ? 60_000 : 100));
    }).run();`;
  await until(runProgram(t, text).hasEnded);
  // The last attempts get long leases, so that a slow call cannot kill a healthy item.
  await client.updateQueue(queue, { leaseTimeoutMs: 600_000 });
  await until(runProgram(t, text).hasEnded);
  const left = await client.call("storage/items.list", { queue_name: queue });
  const ids = left.items.filter((item) => item.is_leased).map((item) => item.lease_id ?? item.id);
  await client.call("queue.extend", { queue_name: queue, ids, lease_timeout: "1ms", exact: true });
  const program = runProgram(t, text);
  await until(async () => {
    const { waiting, leased, scheduled } = await client.queueStats(queue);
    return waiting + leased + scheduled === 0 && (await client.queueStats(dead)).waiting > 0;
  });
  program.kill();
  const { items } = await client.call("storage/items.list", { queue_name: dead });
  assert.deepEqual(
    items.map((item) => atob(item.payload)),
    ["0"],
  );
});
