// Handlers that block the event loop of a worker without child processes.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeTest, probe, root, runNode, until } from "../support.js";

/** The job "block" blocks the worker until `unblock` is called. */
async function runWorker(t, queue, options) {
  const flag = join(mkdtempSync(join(tmpdir(), "querator-")), "continue");
  t.after(() => rmSync(join(flag, ".."), { recursive: true }));
  const text = `
    const worker = new (require("querator").Worker)("${queue}", function transcode({ payload }) {
      console.log("port", worker.healthPort, "started", payload);
      const memory = new Int32Array(new SharedArrayBuffer(4));
      while (payload === "block" && !require("fs").existsSync("${flag}")) Atomics.wait(memory, 0, 0, 100);
    }, ${JSON.stringify({ health: "127.0.0.1:0", ...options })});
    worker.run();`;
  const program = runNode(t, root, "--eval", text);
  return { program, port: await program.prints(/(?<=port )\d+/), unblock: () => writeFileSync(flag, "") };
}

nodeTest("a blocked worker releases the jobs that have not started", async ({ client, queue, start, t }) => {
  await client.produceAll(queue, [{ payload: "block" }, ...Array(4).fill({ payload: "healthy" })]);
  const { program, port, unblock } = await runWorker(t, queue);
  await program.logs(/the event loop is blocked/);
  assert.deepEqual(await probe(port), ["200 ok", "503 blocked"]);
  await client.produceAll(queue, Array(5).fill({ payload: "healthy" }));
  const attempts = [];
  const other = start((item) => attempts.push(item.attempts));
  await until(() => other.counts.completed === 9);
  await other.stop();
  assert.deepEqual(attempts, Array(9).fill(1));

  unblock();
  await client.produce(queue, "later");
  assert.doesNotMatch(await program.prints(/[^]*started later/), /healthy/);
  assert.deepEqual(await probe(port), ["200 ok", "200 ok"]);
  await program.stops();
});

nodeTest("a handler that blocks beyond its runtime is logged with its stack", async ({ client, queue, t }) => {
  await client.produce(queue, "block", { kind: "video" });
  const { program, port, unblock } = await runWorker(t, queue, { maxRuntimeMs: 100, cancelGraceMs: 0 });
  await program.logs(/a handler is stuck[^]*kind: 'video'[^]*transcode/);
  await until(async () => (await probe(port)).join() === "503 stuck,503 stuck");
  unblock();
  await program.logs(/a stuck handler has returned/);
  await program.stops();
});
