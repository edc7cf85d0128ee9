// run-tests.js FILE…: runs test files in parallel. Without QUERATOR_TEST_URL, they share one node of QUERATOR_COMMAND.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { localNode } from "querator/testing";

/** The tests mostly wait. Node's default would run one file at a time on two cores. */
const CONCURRENCY = Math.max(availableParallelism(), 4);

const { QUERATOR_TEST_URL, QUERATOR_COMMAND } = process.env;
const node = !QUERATOR_TEST_URL && QUERATOR_COMMAND ? await localNode() : undefined;
const env = {
  // From Node 22, the many test processes then compile each library only once.
  NODE_COMPILE_CACHE: resolve("node_modules/.cache/node"),
  ...process.env,
  ...(node && { QUERATOR_TEST_URL: node.url }),
};
const flags = ["--test", "--test-reporter=spec", `--test-concurrency=${CONCURRENCY}`];
const tests = spawn(process.execPath, [...flags, ...process.argv.slice(2)], { env, stdio: "inherit" });
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => tests.kill(signal));
const [status] = await once(tests, "exit").finally(() => node?.stop());
process.exitCode = status ?? 1;
