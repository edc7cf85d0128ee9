// Runs workers whose child processes import programs/faulty-tasks.js.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeTest, recorder, until } from "./support.js";

export const MODULE = new URL("programs/faulty-tasks.js", import.meta.url);

/** The processes that still run. A zombie has ended. */
export function alive(pids) {
  const { stdout, error } = spawnSync("ps", ["-o", "pid=,stat=", "-p", pids.join()], { encoding: "utf8" });
  assert.ifError(error);
  return stdout.split("\n").filter((line) => /\d +[^Z ]/.test(line));
}

/** Builds an addon that writes to a null pointer. Without a C compiler, the task sends itself the signal instead. */
export function compileSegfault(folder) {
  const input = "__attribute__((constructor)) static void crash(void) { *(volatile int *)0 = 1; }";
  spawnSync("cc", ["-shared", "-fPIC", "-o", join(folder, "segfault.node"), "-x", "c", "-"], { input });
}

/** A test with a queue that allows one attempt. At its end, no child or grandchild may be left. */
export function processTest(name, body, timeoutMs) {
  const run = async ({ client, queue: deadQueue, newQueue, start, t }) => {
    const queue = await newQueue({ deadQueue, maxAttempts: 1, keepMs: 3_600_000 });
    const [folder, log, workers] = [mkdtempSync(join(tmpdir(), "querator-")), recorder(), []];
    t.after(() => rmSync(folder, { recursive: true }));
    Object.assign(process.env, { TEST_FOLDER: folder, TEST_QUEUE: queue });
    const notes = (file) =>
      existsSync(join(folder, file)) ? readFileSync(join(folder, file), "utf8").split("\n").slice(0, -1) : [];
    const serve = (options, handlers) => {
      const defaults = { queues: queue, processes: MODULE, concurrency: 1, cancelGraceMs: 200, logger: log };
      workers.push(start(handlers, { ...defaults, ...options }));
      return workers.at(-1);
    };
    const add = async (payload, kind = "plain") => (await client.produce(queue, payload, { kind })).id;
    const result = (id) => client.result(queue, id, { timeoutMs: 60_000 });
    const perform = async (action, kind, more) => result(await add({ action, ...more }, kind));
    await body({ client, queue, deadQueue, folder, log, notes, serve, add, result, perform, t });
    await Promise.all(workers.map((worker) => worker.stop(0)));
    await until(() => alive([...notes("pids"), ...notes("grandchildren")]).length === 0);
  };
  nodeTest(name, run, timeoutMs);
}
