// record.js VERSION COMMIT [STRICT…]: runs the workflows with the SDK of that commit, and writes VERSION.jsonl.
// Each STRICT is a JSON value for the option `strict`, which gives a further run. It needs a node at QUERATOR_URL.
// A workflow that dies in a mode, because that mode refuses it, is left out.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "querator";
import { handlersOf, WORKFLOWS } from "./workflows.js";

const [version, commit, ...modes] = process.argv.slice(2);
const [root, cwd] = [join(import.meta.dirname, "../.."), mkdtempSync(join(tmpdir(), "querator-"))];
execFileSync("git", ["archive", "--output", join(cwd, "sdk.tar"), commit], { cwd: root });
execFileSync("tar", ["-xf", "sdk.tar"], { cwd });
symlinkSync(join(root, "node_modules"), join(cwd, "node_modules"));
execFileSync(join(root, "node_modules/.bin/tsc"), ["--noCheck", "--declaration", "false"], { cwd });
const sdk = await import(join(cwd, "dist/index.js"));
const server = createServer((_, reply) => reply.writeHead(402).end()).listen(0, "127.0.0.1");
await once(server, "listening");
const [client, queue, lines] = [new Client(), "recorded", []];

for (const options of [{}, ...modes.map((mode) => ({ strict: JSON.parse(mode) }))]) {
  const [effects, crashed] = [{}, new Set()];
  const crash = (item) => crashed.add(item.origin) && new Promise(() => {});
  const tasks = new sdk.Tasks(queue, { keepMs: 600_000, retryDelayMs: 1, maxAttempts: 3, deadQueue: "", ...options });
  const handlers = handlersOf(tasks, effects, { sdk, crash, bank: `http://127.0.0.1:${server.address().port}` });
  const worker = new sdk.TaskWorker(handlers, { logger: { warn() {} } });
  await client.putQueue(queue, { keepMs: 600_000, deadQueue: "" });
  void worker.run();
  for (const [workflow, { signals = {} }] of Object.entries(WORKFLOWS)) {
    const { id } = await client.produce(queue, {}, { kind: workflow });
    for (const [name, value] of Object.entries(signals)) await client.signal(queue, id, name, value);
    const isAtRest = async () => {
      const phase = await client.phase(queue, id);
      if (phase === "dead" || crashed.has(id) || (phase === "sleeping" && workflow === "a sleep")) return true;
      return (await client.awaitedSignals(queue, id)).includes("go");
    };
    while (!(await isAtRest())) await sleep(20);
    if ((await client.phase(queue, id)) === "dead") continue;
    const { items } = await client.call("queue.checkpoints", { queue_name: queue, id });
    const checkpoints = items.map((each) => ({ ...each, at: undefined }));
    lines.push(JSON.stringify({ ...options, workflow, ran: effects[workflow], checkpoints }));
  }
  await worker.stop(0);
  await client.deleteQueue(queue, { force: true });
}
writeFileSync(join(import.meta.dirname, `${version}.jsonl`), `${lines.join("\n")}\n`);
rmSync(cwd, { recursive: true });
process.exit();
