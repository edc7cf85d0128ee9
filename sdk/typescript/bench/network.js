// Compares Querator with BullMQ, pg-boss and DBOS while PostgreSQL and Redis are a round trip away. The Querator node runs
// beside its clients, so every side crosses that distance once. The sides of a workload take turns.
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { Redis } from "ioredis";
import pg from "pg";
import { NETWORK_SIDES, PARTS, STEPS } from "./network-sides.js";
import { Roles } from "./roles.js";
import { Servers } from "./servers.js";
import { format, median, spread, sum } from "./statistics.js";

const WORKLOADS = {
  plain: { title: "Plain jobs", note: "pg-boss and DBOS keep the rows of completed jobs until a later cleanup." },
  kept: { title: "Jobs with kept results" },
  steps: { title: `Jobs of ${STEPS} steps`, note: "BullMQ and pg-boss have no durable steps." },
  joins: {
    title: `Joins of ${PARTS} parts`,
    note: "A flow of pg-boss waits for its parts, but does not get their results.",
  },
};
const PINGS = 200;
const FIRST_JOBS = 4;
const WARM_UP_STEP_SECONDS = 2;
const CLIENT_WARM_UP_SECONDS = 4;
/** Connection pools shrink while the other sides run, so a round begins with this share of unmeasured jobs. */
const LEAD_IN = 0.1;

const defaults = {
  "round-trip": "2",
  rounds: "3",
  seconds: "4",
  "warm-up": "30",
  producers: "64",
  concurrency: "200",
  workloads: Object.keys(WORKLOADS).join(),
};
const { values: options } = parseArgs({
  options: Object.fromEntries(
    Object.entries(defaults).map(([name, value]) => [name, { type: "string", default: value }]),
  ),
});
const [roundTripMs, rounds, seconds, warmUp, producers, concurrency] = Object.keys(defaults).map((name) =>
  Number(options[name]),
);
const workloads = [...new Set(options.workloads.split(","))];
const isBetween = (number, min, max) => Number.isInteger(number) && number >= min && number <= max;
check(isBetween(roundTripMs, 0, 100), "--round-trip takes whole milliseconds from 0 to 100, where 0 means no proxy");
check(isBetween(rounds, 1, 1000) && isBetween(concurrency, 1, 1000), "--rounds and --concurrency take 1 to 1000");
check(isBetween(producers, 5, 200), "--producers takes 5 to 200, because it is also the size of the connection pools");
check(seconds > 0 && warmUp > 0, "--seconds and --warm-up take positive numbers of seconds");
check(
  workloads.every((name) => Object.hasOwn(WORKLOADS, name)),
  `--workloads takes some of ${defaults.workloads}`,
);

function check(condition, problem) {
  if (!condition) throw new Error(problem);
}

const { dependencies } = JSON.parse(readFileSync(new URL("package.json", import.meta.url)));
const TITLES = {
  querator: "Querator",
  bullmq: `BullMQ ${dependencies.bullmq}`,
  "pg-boss": `pg-boss ${dependencies["pg-boss"]}`,
  dbos: `DBOS ${dependencies["@dbos-inc/dbos-sdk"]}`,
};
const servers = new Servers();
const roles = new Roles(servers, { producers, concurrency });

async function roundTrips(ping) {
  const times = [];
  while (times.length < PINGS) {
    const began = performance.now();
    await ping();
    times.push(performance.now() - began);
  }
  return `${spread(times, 2)} ms`;
}

/** Measures and reads what the sides get, at the addresses that they use. */
async function printStores({ postgresUrl, redisPort }) {
  const [postgres, redis] = [new pg.Client(postgresUrl), new Redis(redisPort, "127.0.0.1")];
  await postgres.connect();
  const { rows } = await postgres.query(
    "SELECT name, setting FROM pg_settings WHERE name IN ('fsync', 'synchronous_commit')",
  );
  const settings = rows.map(({ name, setting }) => `${name}=${setting}`).join(", ");
  console.log(`Round trip to PostgreSQL (${settings}): ${await roundTrips(() => postgres.query("SELECT 1"))}.`);
  const [, appendfsync] = await redis.config("GET", "appendfsync");
  console.log(`Round trip to Redis (appendfsync=${appendfsync}): ${await roundTrips(() => redis.ping())}.`);
  await Promise.all([postgres.end(), redis.quit()]);
}

/** Adds as many jobs as the side has last handled in `duration`, because some sides add jobs much faster than they run them. */
const runFor = (side, duration) => roles.measure(side, { jobs: Math.ceil(side.rate * duration) });

async function warmUpSide(side, duration) {
  side.rate = (await roles.measure(side, { jobs: FIRST_JOBS })).rate;
  const end = performance.now() + 1000 * duration;
  do side.rate = (await runFor(side, Math.min(WARM_UP_STEP_SECONDS, duration))).rate;
  while (performance.now() < end);
}

async function compare(workload, nodeWarmUp) {
  const sides = [];
  for (const name of Object.keys(NETWORK_SIDES).filter((name) => name.startsWith(`${workload}-`))) {
    console.error(`warming up ${name}`);
    const side = await roles.start(name, NETWORK_SIDES[name]);
    await warmUpSide(side, sides.length === 0 ? nodeWarmUp : Math.min(warmUp, CLIENT_WARM_UP_SECONDS));
    sides.push(side);
  }
  for (let round = 0; round < rounds; round++) {
    for (const side of round % 2 ? sides.toReversed() : sides) {
      await runFor(side, LEAD_IN * seconds);
      side.results.push(await runFor(side, seconds));
      side.rate = side.results.at(-1).rate;
    }
  }
  for (const side of sides) side.verified = await side.producer.ask("verify");
  await roles.stop();
  print(WORKLOADS[workload], sides);
}

function print({ title, note }, sides) {
  const printRow = (...cells) => console.log(`| ${cells.join(" | ")} |`);
  console.log();
  printRow(
    title,
    "Per second",
    "Querator's ratio",
    "CPU µs each",
    "Proxy's CPU µs each",
    "Completed",
    "Results checked",
  );
  console.log("|---|---:|---:|---:|---:|---:|---:|");
  for (const { name, system, results, added, verified } of sides) {
    const rates = results.map(({ rate }) => rate);
    const ratios = sides[0].results.map(({ rate }, round) => rate / rates[round]);
    printRow(
      [TITLES[system], NETWORK_SIDES[name].note].join(" ").trim(),
      spread(rates, median(rates) < 100 ? 1 : 0),
      system === "querator" ? "" : spread(ratios, 2),
      format(median(results.map(({ costs }) => sum(costs.slice(0, -1))))),
      format(median(results.map(({ costs }) => costs.at(-1)))),
      format(added),
      verified || "",
    );
  }
  if (note) console.log(`\n${note}`);
}

async function stop() {
  await roles.stop();
  await servers.stop();
}

for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => stop().then(() => process.exit(1)));
try {
  await servers.start(roundTripMs);
  console.log(`Node.js ${process.versions.node}, ${servers.versions()}, ${availableParallelism()} cores.`);
  console.log(`${producers} producers, and a worker with a concurrency of ${concurrency}.`);
  console.log(`Median and range of ${rounds} rounds of about ${seconds} s. Ratios are computed within each round.`);
  // A new JVM needs longest. Later workloads share much of its compiled code.
  for (const [index, workload] of workloads.entries()) await compare(workload, index === 0 ? warmUp : warmUp / 2);
  console.log();
  await printStores(servers.addresses);
} finally {
  await stop();
}
