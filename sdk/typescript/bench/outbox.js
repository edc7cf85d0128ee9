// Compares the outbox with pg-boss: each job is committed in one transaction with an order, and then handled by a
// worker. `querator bench outbox` starts the database and the node, and runs this program.
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import pg from "pg";
import { Client, outboxRow } from "../dist/cjs/index.js";
import { SIDES, startBoss } from "./sides.js";
import { spread } from "./statistics.js";

const CONNECTIONS = 8;
const TEXT = "x".repeat(80); // The payload has about 100 bytes.
const JVM_WARM_UP_MS = 8000;
const WAKE_MS = 20;

const { values: options } = parseArgs({
  options: { rounds: { type: "string" }, samples: { type: "string" }, jobs: { type: "string" } },
});
const [rounds, samples, jobs] = [options.rounds, options.samples, options.jobs].map(Number);
const addresses = { postgresUrl: process.env.DATABASE_URL, queratorUrl: process.env.QUERATOR_URL };
const pool = new pg.Pool({ connectionString: addresses.postgresUrl, max: CONNECTIONS });

const boss = await startBoss(addresses.postgresUrl);

/** How each system adds jobs to the transaction of the connection `db`, with one statement. */
const ENQUEUE = {
  querator(db, queue, payloads) {
    const rows = payloads.map((payload) => outboxRow(queue, payload));
    return db.query(
      "INSERT INTO querator_outbox (queue, payload, options) SELECT * FROM unnest($1::text[], $2::text[], $3::text[])",
      ["queue", "payload", "options"].map((column) => rows.map((row) => row[column])),
    );
  },
  "pg-boss"(db, queue, payloads) {
    const inTransaction = { db: { executeSql: (text, values) => db.query(text, values) } };
    const inserted = payloads.map((data) => ({ data }));
    return payloads.length === 1
      ? boss.send(queue, payloads[0], inTransaction)
      : boss.insert(queue, inserted, inTransaction);
  },
};

class Side {
  #added = 0;
  /** For each job that has not been handled, the function that reports when it is. */
  #waiting = new Map();

  constructor(name) {
    this.name = name;
    this.system = SIDES[name].system;
  }

  async startWorker() {
    await (this.system === "pg-boss" ? boss : new Client(addresses.queratorUrl)).createQueue(this.name);
    this.wake = await SIDES[this.name].worker(addresses, this.name, ({ n }) => {
      this.#waiting.get(n)?.(performance.now());
      this.#waiting.delete(n);
    });
  }

  /** Commits an order with `count` jobs. `handled` resolves to the milliseconds from the commit to each handler. */
  async order(count) {
    const payloads = Array.from({ length: count }, () => ({ n: this.#added++, text: TEXT }));
    const times = Promise.all(payloads.map(({ n }) => new Promise((resolve) => this.#waiting.set(n, resolve))));
    const db = await pool.connect();
    await db.query("BEGIN");
    await db.query("INSERT INTO orders (payload) VALUES ($1)", [TEXT]);
    await ENQUEUE[this.system](db, this.name, payloads);
    const began = performance.now();
    await db.query("COMMIT");
    db.release();
    return { handled: times.then((all) => all.map((time) => time - began)) };
  }

  /** Commits about ten orders a second. */
  async latencies() {
    const orders = [];
    while (orders.length < samples) {
      await sleep(50 + Math.random() * 100);
      orders.push((await this.order(1)).handled);
    }
    return (await Promise.all(orders)).flat();
  }

  /** Jobs a second, until the last is handled. pg-boss is woken, so that its polling interval does not limit it. */
  async rate(transactions, jobsEach) {
    const [began, orders] = [performance.now(), []];
    const waking = setInterval(() => this.wake?.(), WAKE_MS);
    let left = transactions;
    const connection = async () => {
      while (left-- > 0) orders.push((await this.order(jobsEach)).handled);
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, connection));
    await Promise.all(orders);
    clearInterval(waking);
    return (orders.length * jobsEach * 1000) / (performance.now() - began);
  }
}

const sides = ["querator", "querator-prefetch", "pg-boss"].map((name) => new Side(name));
for (const side of sides) await side.startWorker();

// The node has not served a worker yet, and has to compile that code first.
const warm = performance.now() + JVM_WARM_UP_MS;
while (performance.now() < warm) for (const side of sides.slice(0, 2)) await side.rate(CONNECTIONS, 100);

for (const [what, transactions, jobsEach] of [
  ["100 jobs", jobs / 100, 100],
  ["1 job", jobs / 5, 1],
]) {
  const rates = sides.map(() => []);
  // The first round is the warm-up.
  for (let round = 0; round <= rounds; round++) {
    for (const [index, side] of sides.entries()) rates[index].push(await side.rate(transactions, jobsEach));
  }
  sides.forEach(({ name }, i) => console.log(`${name}, ${what} per transaction: ${spread(rates[i].slice(1))} jobs/s`));
}
// At this rate, a worker does not prefetch.
for (const side of sides.filter(({ name, system }) => name === system)) {
  console.log(`${side.name}, commit to handler: ${spread(await side.latencies(), 1)} ms`);
}
process.exit();
