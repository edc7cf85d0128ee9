// Resumes the jobs that released SDKs have begun in each of their modes. `record.js` has written their checkpoints.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as sdk from "querator";
import { listen, nodeTest, until } from "../support.js";
import { handlersOf, WORKFLOWS } from "./workflows.js";

/** This release has stored nothing about a caught error, so its own replays ran the step again, too. */
const WITHOUT_STORED_ERRORS = "0.4.0.jsonl";
const MAX_ATTEMPTS = 2;

/** Adds a job with these checkpoints, and resolves to its id. The job stays leased. */
async function restore(client, queue_name, { workflow, checkpoints }) {
  const { id } = await client.produce(queue_name, {}, { kind: workflow });
  await client.call("queue.lease", { queue_name, client_id: "recorded", batch_size: 1, request_timeout: "30s" });
  for (const { signal, ...fields } of checkpoints) {
    const write = (call, more) => client.call(call, { queue_name, id, ...fields, ...more });
    const isLoop = fields.round && !fields.loop;
    for (let round = 1; isLoop && round < fields.round; round++) await write("queue.checkpoint", { round });
    await write(signal && !fields.timed_out ? "queue.signal" : "queue.checkpoint");
  }
  await client.signal(queue_name, id, "go");
  return id;
}

for (const file of readdirSync(import.meta.dirname).filter((name) => name.endsWith(".jsonl"))) {
  const lines = readFileSync(join(import.meta.dirname, file), "utf8")
    .trim()
    .split("\n");
  for (const [mode, recordings] of Map.groupBy(lines.map(JSON.parse), (each) => each.strict ?? false)) {
    nodeTest(`the jobs of ${file} with strict: ${mode} end, and repeat no step`, async (world) => {
      const { client, t } = world;
      const queue = await world.newQueue({ keepMs: 600_000, retryDelayMs: 1, maxAttempts: MAX_ATTEMPTS });
      const [effects, ids, bank] = [{}, [], await listen(t, (_, reply) => reply.writeHead(402).end())];
      for (const recording of recordings) ids.push(await restore(client, queue, recording));
      await client.call("queue.release", { queue_name: queue, partition: 0, ids });

      const tasks = new sdk.Tasks(queue, { client });
      const handlers = handlersOf(tasks, effects, { sdk, bank: bank.url, crash() {} });
      const worker = new sdk.TaskWorker(handlers, { signals: false, logger: { warn() {} } });
      void worker.run();
      try {
        for (const id of ids) await until(async () => ["completed", "dead"].includes(await client.phase(queue, id)));
      } finally {
        await worker.stop(0);
      }

      for (const [index, { workflow }] of recordings.entries()) {
        const { then, result, error, catches } = WORKFLOWS[workflow];
        const status = await client.status(queue, ids[index]);
        if (catches && file === WITHOUT_STORED_ERRORS) {
          assert.deepEqual([status.state, effects[workflow]], ["dead", Array(MAX_ATTEMPTS).fill(catches)], workflow);
          continue;
        }
        assert.deepEqual(effects[workflow] ?? [], then, workflow);
        if (error) assert.match(status.error, error, workflow);
        else assert.deepEqual(await client.result(queue, ids[index]), result, workflow);
      }
    });
  }
}
