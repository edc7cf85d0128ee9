// Measures a new node's resident memory before, during and after a full load, and what each job costs PostgreSQL.
// It reads /proc, so it needs Linux.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { processorTime } from "./processor-time.js";
import { Roles } from "./roles.js";
import { Servers } from "./servers.js";
import { SIDES } from "./sides.js";
import { format } from "./statistics.js";

const REST_SECONDS = 120;
const WORKLOADS = { "Typed tasks with kept results": "querator-tasks", "Plain jobs": "querator" };

const seconds = Number(parseArgs({ options: { seconds: { type: "string", default: "60" } } }).values.seconds);
if (!(seconds > 0)) throw new Error("--seconds takes a positive number");

const servers = new Servers();
const roles = new Roles(servers);

function memory(field) {
  const status = readFileSync(`/proc/${servers.pids.querator[0]}/status`, "utf8");
  return `${format(status.match(`${field}:\\s*(\\d+) kB`)[1] / 1024)} MiB`;
}

/** Only a transaction that writes gets an id. */
function databaseCounters() {
  const row = servers.query("SELECT pg_snapshot_xmax(pg_current_snapshot()), pg_current_wal_lsn() - '0/0'");
  return [processorTime([servers.pids.querator[1]]), ...row.map(Number)];
}

async function load(title, name) {
  const side = await roles.start(name, SIDES[name]);
  const before = databaseCounters();
  const { rate } = await roles.measure(side, { seconds });
  const [time, commits, bytes] = databaseCounters().map((count, index) => (count - before[index]) / side.added);
  await side.producer.ask("verify");
  console.log(`${title}: ${format(rate)} jobs/s, and at most ${memory("VmHWM")} so far`);
  console.log(`  PostgreSQL per job: ${format(time)} µs, ${format(commits, 2)} commits, ${format(bytes)} bytes of log`);
}

async function stop() {
  await roles.stop();
  await servers.stop();
}

for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => stop().then(() => process.exit(1)));
try {
  await servers.startQuerator();
  console.log(`A new node: ${memory("VmRSS")}`);
  for (const [title, name] of Object.entries(WORKLOADS)) await load(title, name);
  // The time without load is part of the measurement.
  await sleep(REST_SECONDS * 1000);
  console.log(`${REST_SECONDS} s after the load: ${memory("VmRSS")}`);
} finally {
  await stop();
}
