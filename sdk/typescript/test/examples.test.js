// Runs the programs of the README, of the guide and of examples/next-route.
import assert from "node:assert/strict";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { nodeTest, root, runNode } from "./support.js";

nodeTest("README", async ({ queue, t }) => {
  const [, text] = /```js\n(.*?)```/s.exec(readFileSync(`${root}README.md`, "utf8"));
  const program = runNode(t, root, "--input-type=module", "--eval", text.replaceAll('"email"', `"${queue}"`));
  await program.prints(/sending to ada@example.com/);
  await program.stops();
});

nodeTest("guide", async ({ t }) => {
  const guide = readFileSync(`${root}../../docs/guides/typescript.md`, "utf8");
  const [, text, output] = /```js\n(.*?)```\s*```text\n(.*?)\n```/s.exec(guide);
  const program = runNode(t, root, "--input-type=module", "--eval", text);
  for (const line of output.split("\n")) await program.prints(new RegExp(line));
  await program.stops();
});

test("the guide's workflows", async (t) => {
  const guide = readFileSync(`${root}../../docs/guides/typescript.md`, "utf8");
  for (const heading of ["## Checkpoints", "### Gather"]) {
    const [, text, output] = /```js\n(.*?)```\s*```text\n(.*?)```/s.exec(guide.slice(guide.indexOf(heading)));
    await runNode(t, root, "--input-type=module", "--eval", text).prints(new RegExp(`^${output}$`));
  }
});

for (const [file, printed] of [
  ["report.mjs", /\d\/4\n\/reports\/2026.pdf/],
  ["video.mjs", /holiday: 1000 segments, 0.ts to 999.ts/],
]) {
  nodeTest(file, async ({ t }) => {
    const text = readFileSync(`${root}../../examples/workflows/${file}`, "utf8");
    await runNode(t, root, "--input-type=module", "--eval", text).prints(printed);
  });
}

nodeTest("next-route", async ({ queue, t }) => {
  const folder = mkdtempSync(`${tmpdir()}/next-route-`);
  t.after(() => rmSync(folder, { recursive: true }));
  cpSync(`${root}../../examples/next-route`, folder, {
    recursive: true,
    filter: (path) => !path.endsWith("node_modules"),
  });
  // Other examples on the same cluster also consume from "reports", and would take this job.
  for (const file of [`${folder}/route.js`, `${folder}/serve.js`])
    writeFileSync(file, readFileSync(file, "utf8").replaceAll('"reports"', `"${queue}-reports"`));
  mkdirSync(`${folder}/node_modules`);
  symlinkSync(root, `${folder}/node_modules/querator`);

  const program = runNode(t, folder, "serve.js");
  const route = await program.prints(/http:\S+reports/);
  assert.equal((await fetch(route, { method: "POST", body: "{" })).status, 400);
  assert.equal((await fetch(route, { method: "POST", body: '{"month": "2030-01"}' })).status, 202);
  await program.prints(/making the report for 2030-01/);
  await program.stops();
});
