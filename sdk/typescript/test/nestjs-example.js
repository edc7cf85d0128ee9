// Runs examples/nestjs with the packed SDK. It downloads NestJS, so it is not part of `npm test`.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { Client } from "querator";
import { installExample } from "./installed-example.js";
import { root, runNode, until, url } from "./support.js";

/** Makes the file open slowly, and sends SIGTERM in the middle of the job for order 3. */
const DELAYS = `
  import { setTimeout as sleep } from "node:timers/promises";
  import { Receipts } from "./dist/receipts.js";
  const { onModuleInit, write } = Receipts.prototype;
  Receipts.prototype.onModuleInit = function () {
    return sleep(5000).then(() => onModuleInit.call(this));
  };
  Receipts.prototype.write = async function (order) {
    if (order === 3) {
      process.kill(process.pid);
      await sleep(2000);
    }
    return write.call(this, order);
  };`;

test("the NestJS example runs jobs only while its other modules are ready", async (t) => {
  const [{ cwd }, client] = [installExample(t, "nestjs"), new Client(url)];
  await client.createQueue("receipts", { maxAttempts: 1, keepMs: 86_400_000 });
  t.after(() => client.deleteQueue("receipts", { force: true }));
  const add = (order) => client.produce("receipts", { order }, { kind: "receipt" });
  const completes = ({ id }) => client.result("receipts", id, { timeoutMs: 60_000 });
  writeFileSync(`${cwd}/delays.js`, DELAYS);

  const waiting = await add(1);
  const program = runNode(t, cwd, "--import=./delays.js", "dist/main.js");
  await completes(waiting);

  const route = await program.prints(/http:\S+orders/);
  const post = (body) => fetch(route, { method: "POST", headers: { "Content-Type": "application/json" }, body });
  assert.equal((await post('{"order": "two"}')).status, 400);
  assert.equal((await post('{"order": 2}')).status, 202);
  await program.prints(/the receipt for order 2/);

  await completes(await add(3));
  await until(program.hasEnded);
  assert.equal(readFileSync(`${cwd}/dist/receipts.txt`, "utf8"), "order 1\norder 2\norder 3\n");
});

test("the guide shows the example's provider", () => {
  const read = (path) => readFileSync(`${root}../../${path}`, "utf8");
  const [, code] = /## NestJS.*?```ts\n(.*?)```/s.exec(read("docs/guides/typescript.md"));
  assert.ok(read("examples/nestjs/jobs.ts").endsWith(code));
});
