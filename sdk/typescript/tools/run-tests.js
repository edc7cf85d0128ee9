// run-tests.js [FILE…]: runs test files in parallel, by default all that are not in test/long.
// Without QUERATOR_TEST_URL, they share one node of QUERATOR_COMMAND.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname, join, resolve } from "node:path";
import { localNode } from "querator/testing";

/** The tests mostly wait. Node's default would run one file at a time on two cores. */
const CONCURRENCY = Math.max(availableParallelism(), 4);

const named = process.argv.slice(2);
const all = readdirSync("test", { recursive: true })
  .filter((file) => file.endsWith(".test.js") && dirname(file) !== "long")
  .map((file) => join("test", file));

const { QUERATOR_TEST_URL, QUERATOR_COMMAND } = process.env;
const node = !QUERATOR_TEST_URL && QUERATOR_COMMAND ? await localNode() : undefined;
const env = {
  // The many test processes then compile each library only once.
  NODE_COMPILE_CACHE: resolve("node_modules/.cache/node"),
  ...process.env,
  ...(node && { QUERATOR_TEST_URL: node.url }),
};
const flags = ["--test", "--test-reporter=spec", `--test-concurrency=${CONCURRENCY}`];
const tests = spawn(process.execPath, [...flags, ...(named.length > 0 ? named : all)], { env, stdio: "inherit" });
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => tests.kill(signal));
const [status] = await once(tests, "exit").finally(() => node?.stop());
process.exitCode = status ?? 1;
