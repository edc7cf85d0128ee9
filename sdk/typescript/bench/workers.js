// Measures how fast running workers drain a backlog. A round lasts until the server has confirmed the last job, and the
// sides take turns. By default, it compares child processes with BullMQ's sandboxed processors. With --baseline COMMIT, it
// compares workers without child processes with those of that commit.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { createRequire } from "node:module";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import * as bull from "bullmq";
import { processorTime } from "./processor-time.js";
import { Servers } from "./servers.js";
import { format, median, spread } from "./statistics.js";

const require = createRequire(import.meta.url);
const SDK = fileURLToPath(new URL("..", import.meta.url));
const WORKLOAD = require.resolve("./workload.cjs");
const BATCH = 1000;
const ROUND_MS_MAX = 120_000;

const text = (value) => ({ type: "string", default: value });
const { values: options } = parseArgs({
  options: {
    rounds: text("5"),
    jobs: text("3000"),
    "warm-up": text("45"),
    baseline: text(""),
    "cpu-only": { type: "boolean" },
  },
});
const [rounds, jobs, warmUp] = ["rounds", "jobs", "warm-up"].map((name) => Number(options[name]));
if (!(rounds >= 1 && Number.isInteger(jobs) && jobs >= 1 && warmUp >= 0)) {
  throw new Error("--rounds and --jobs take positive whole numbers, and --warm-up takes seconds");
}
const EMPTY = { title: "Empty jobs", count: jobs, payload: { iterations: 0 } };
const CPU_BOUND = { title: "CPU-bound jobs", count: Math.ceil(jobs / 75), payload: { iterations: 2_000_000 } };

const servers = new Servers();
const cleanUps = [() => servers.stop()];

async function querator(name, workerOptions, sdk = SDK) {
  const { Client, Worker } = require(sdk);
  const [client, queue] = [new Client(servers.addresses.queratorUrl), `jobs-${cleanUps.length}`];
  await client.createQueue(queue);
  const worker = new Worker(queue, require(WORKLOAD).handlers, { client, signals: false, ...workerOptions });
  void worker.run();
  cleanUps.push(() => worker.stop(0));
  return {
    name,
    serverPids: servers.pids.querator,
    pause: () => client.call("queue.pause", { queue_name: queue, lease: true }),
    add: (count, payload) => client.produceAll(queue, Array(count).fill({ payload })),
    resume: () => client.call("queue.resume", { queue_name: queue }),
    completed: () => worker.counts.completed,
  };
}

async function bullmq(name, concurrency) {
  const connection = { host: "127.0.0.1", port: servers.addresses.redisPort };
  const queue = new bull.Queue(`jobs-${cleanUps.length}`, {
    connection,
    defaultJobOptions: { removeOnComplete: true },
  });
  let completed = 0;
  const worker = new bull.Worker(queue.name, WORKLOAD, { connection, concurrency }).on("completed", () => completed++);
  cleanUps.push(() => Promise.all([worker.close(), queue.close()]));
  await worker.waitUntilReady();
  return {
    name,
    serverPids: servers.pids.bullmq,
    pause: () => queue.pause(),
    add: (count, data) => queue.addBulk(Array(count).fill({ name: "job", data })),
    resume: () => queue.resume(),
    completed: () => completed,
  };
}

/** The microseconds that the side's servers have used, and this process, which has the workers but not their children. */
function usage({ serverPids }) {
  const { user, system } = process.cpuUsage();
  return [processorTime(serverPids), user + system];
}

/** Returns jobs per second, and the `usage` per job. */
async function measure(side, { count, payload }) {
  const goal = side.completed() + count;
  await side.pause();
  for (let left = count; left > 0; left -= BATCH) await side.add(Math.min(left, BATCH), payload);
  const [before, began] = [usage(side), performance.now()];
  await side.resume();
  while (side.completed() < goal) {
    if (performance.now() - began > ROUND_MS_MAX) throw new Error(`${side.name} does not complete its jobs`);
    await sleep(5);
  }
  const rate = (1000 * count) / (performance.now() - began);
  return { rate, costs: usage(side).map((used, index) => (used - before[index]) / count) };
}

async function warmUpNode(side) {
  for (const end = performance.now() + 1000 * warmUp; performance.now() < end;) await measure(side, EMPTY);
}

/** Prints a table. The ratios refer to the last side, and are computed within each round. */
async function compare(workload, sides) {
  const results = new Map(sides.map((side) => [side, []]));
  for (const side of sides) await measure(side, workload);
  for (let round = 0; round < rounds; round++) {
    for (const side of round % 2 ? sides.toReversed() : sides) results.get(side).push(await measure(side, workload));
  }
  const title = `${workload.title}, ${workload.count} in a round`;
  console.log(`\n| ${title} | Jobs per second | Ratio to the last row | Servers, µs per job | Worker, µs per job |`);
  console.log("|---|---:|---:|---:|---:|");
  for (const [{ name }, own] of results) {
    const rates = own.map(({ rate }) => rate);
    const ratios = results.get(sides.at(-1)).map(({ rate }, round) => rates[round] / rate);
    const costs = [0, 1].map((index) => format(median(own.map((each) => each.costs[index]))));
    console.log(`| ${[name, spread(rates, 1), spread(ratios, 2), ...costs].join(" | ")} |`);
  }
}

async function compareWithBullmq() {
  const two = await querator("Querator, 2 processes", { processes: WORKLOAD, concurrency: 2 });
  const unbatched = await querator("Querator, 2 processes, `prefetch: 0`", {
    processes: WORKLOAD,
    concurrency: 2,
    prefetch: 0,
  });
  const one = await querator("Querator, 1 process", { processes: WORKLOAD, concurrency: 1 });
  const peer = await bullmq(`BullMQ ${require("./package.json").dependencies.bullmq}, 2 sandboxed processors`, 2);
  await Promise.all([two, unbatched].map(warmUpNode));
  if (!options["cpu-only"]) await compare(EMPTY, [two, unbatched, peer]);
  await compare(CPU_BOUND, [two, one, await bullmq("BullMQ, 1 sandboxed processor", 1), peer]);
}

async function compareWithCommit(commit) {
  const cwd = mkdtempSync(join(tmpdir(), "querator-baseline-"));
  cleanUps.push(() => rmSync(cwd, { recursive: true }));
  execFileSync("git", ["archive", "--output", join(cwd, "sdk.tar"), "--end-of-options", commit], { cwd: SDK });
  execFileSync("tar", ["-xf", "sdk.tar"], { cwd });
  symlinkSync(join(SDK, "node_modules"), join(cwd, "node_modules"));
  execFileSync("npm", ["run", "build"], { cwd });
  const sides = [
    await querator("This checkout", { concurrency: 50 }),
    await querator(commit, { concurrency: 50 }, cwd),
  ];
  await Promise.all(sides.map(warmUpNode));
  await compare({ ...EMPTY, count: 10 * jobs }, sides);
}

async function stop() {
  while (cleanUps.length > 0) await cleanUps.pop()();
}

for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => stop().then(() => process.exit(1)));
try {
  await servers.start();
  console.log(`Node.js ${process.versions.node}, ${servers.versions()}, ${availableParallelism()} cores.`);
  console.log(`Median and range of ${rounds} rounds.`);
  await (options.baseline ? compareWithCommit(options.baseline) : compareWithBullmq());
} finally {
  await stop();
}
