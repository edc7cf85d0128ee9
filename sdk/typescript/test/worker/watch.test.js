// `node --watch` posts messages of its own from each thread and child process.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeTest, probe, root, until, url } from "../support.js";

const handlersOf = (version) => `
  export const handlers = async ({ payload }) => {
    await import("node:zlib");
    for (const message of ["ready", null, 7, { type: "ended" }]) process.send(message);
    console.log("version ${version} handled", payload);
  };`;

for (const [where, args] of Object.entries({
  "on its main thread": '(await import("./handlers.mjs")).handlers, options',
  "in child processes": '{ ...options, processes: new URL("./handlers.mjs", import.meta.url) }',
})) {
  nodeTest(`a worker that runs handlers ${where} restarts with node --watch`, async ({ client, queue, t }) => {
    const cwd = mkdtempSync(join(tmpdir(), "querator-"));
    mkdirSync(join(cwd, "node_modules"));
    symlinkSync(root, join(cwd, "node_modules/querator"));
    writeFileSync(join(cwd, "handlers.mjs"), handlersOf(1));
    writeFileSync(
      join(cwd, "worker.mjs"),
      `import { Worker } from "querator";
      const options = { concurrency: 1, graceMs: 0, health: "127.0.0.1:0" };
      const worker = new Worker("${queue}", ${args});
      setInterval(() => console.log("port", worker.healthPort, "completed", worker.counts.completed), 50).unref();
      await worker.run();`,
    );
    const watcher = spawn(process.execPath, ["--watch", "worker.mjs"], {
      cwd,
      env: { ...process.env, QUERATOR_URL: url, FORCE_COLOR: undefined },
    });
    const exited = once(watcher, "exit");
    t.after(() => (watcher.kill(), exited.then(() => rmSync(cwd, { recursive: true }))));
    let [output, log] = ["", ""];
    watcher.stdout.on("data", (text) => (output += text));
    watcher.stderr.on("data", (text) => (log += text));
    const prints = (pattern) => until(() => (assert.equal(log, ""), pattern.test(output)));

    await client.produce(queue, 1);
    await prints(/completed 1/);
    assert.deepEqual(await probe(/port (\d+) completed 1/.exec(output)[1]), ["200 ok", "200 ok"]);

    writeFileSync(join(cwd, "handlers.mjs"), handlersOf(2));
    await prints(/completed 1[^]*completed 0/);
    await client.produce(queue, 2);
    await prints(/version 2 handled 2/);
  });
}
