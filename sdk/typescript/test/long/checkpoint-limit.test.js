import assert from "node:assert/strict";
import { bothTest } from "../worlds.js";

bothTest("a job that exceeds its limit of checkpoints is rejected", async ({ tasks, serve, result }) => {
  const task = tasks.task("hoard");
  const hoard = async (_, item) => {
    for (let n = 0; n < 300; n++) await item.once(`step-${n}`, () => "x".repeat(65_000));
  };
  serve(task.handler(hoard));
  await assert.rejects(result(await task.enqueue({})), /rejected.*cannot be stored/);
});
