// Installs the packed SDK into a copy of examples/commonjs outside the checkout, and compiles and runs the example.
// It downloads TypeScript, so it is not part of `npm test`.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { installExample } from "./installed-example.js";
import { nodeTest, runNode } from "./support.js";

test("the CommonJS example runs from an installed package", async (t) => {
  const { cwd, run } = installExample(t, "commonjs");
  run("npx", "tsc", "--noEmit", "--skipLibCheck", "--module", "node16");
  run(process.execPath, "dist/handlers.test.js");

  // The flag proves that the package has a CommonJS form, which loaders such as Jest's need.
  const program = runNode(t, cwd, "--no-require-module", "dist/main.js");
  await program.prints(/welcomed ada@example.com/);
  await program.prints(/made the report for 2030-01/);
  await program.stops();
  assert.equal(await program.prints(/completed \d+, rejected \d+/), "completed 2, rejected 1");
});

nodeTest(
  "child processes load TypeScript with ts-node",
  async ({ client, queue, t }) => {
    // ts-node needs the compiler's JavaScript API, which TypeScript 7 does not have.
    const { cwd } = installExample(t, "commonjs", "ts-node@10.9.2", "typescript@6.0.3");
    const worker = `import { Worker } from "querator";
    void new Worker("${queue}", { processes: require.resolve("./child"), concurrency: 1 }).run();`;
    writeFileSync(`${cwd}/worker.ts`, worker);
    writeFileSync(`${cwd}/child.ts`, 'export { welcome as handlers } from "./handlers";');

    for (const flags of [
      ["node_modules/.bin/ts-node", "--transpileOnly"],
      ["--require", "ts-node/register"],
    ]) {
      await client.produce(queue, { to: "ada@example.com" });
      const program = runNode(t, cwd, ...flags, "worker.ts");
      await program.prints(/welcomed ada@example.com/);
      await program.stops();
    }
  },
  600_000,
);
