// Compares a join with a BullMQ flow: one job has many parts, and adds up their results. A round lasts until the
// producer has that sum. `querator bench chains` starts the node, and runs this program.
import { parseArgs } from "node:util";
import { FlowProducer, Worker as BullWorker } from "bullmq";
import { Client, Done, Split, Worker } from "../dist/cjs/index.js";
import { Servers } from "./servers.js";
import { CONCURRENCY, PREFETCH } from "./sides.js";
import { spread } from "./statistics.js";

const [JOINS, PARTS] = ["node-joins", "node-parts"];
const TEXT = "x".repeat(100);

const { values: options } = parseArgs({ options: { rounds: { type: "string" }, parts: { type: "string" } } });

/** Each side starts its workers, and returns a function that runs one join. */
async function querator(prefetch) {
  const [joinQueue, partQueue] = [`${JOINS}-${prefetch}`, `${PARTS}-${prefetch}`];
  const client = new Client();
  await client.putQueue(joinQueue, { keepMs: 3_600_000 });
  await client.putQueue(partQueue);
  async function join(item) {
    if (item.step === 0) return new Split(Array(item.payload).fill({ payload: TEXT, queue: partQueue }));
    let sum = 0;
    for await (const part of item.parts) sum += part.result;
    return new Done(sum);
  }
  void new Worker(joinQueue, join, { client }).run();
  void new Worker(partQueue, async () => new Done(1), { client, concurrency: CONCURRENCY, prefetch }).run();
  return async (parts) => client.result(joinQueue, (await client.produce(joinQueue, parts)).id);
}

function bullmq(port) {
  const connection = { host: "127.0.0.1", port };
  const opts = { removeOnComplete: true };
  const flows = new FlowProducer({ connection });
  const add = async (job) => Object.values(await job.getChildrenValues()).reduce((sum, value) => sum + value);
  const joins = new BullWorker(JOINS, add, { connection });
  new BullWorker(PARTS, async () => 1, { connection, concurrency: CONCURRENCY });
  return async (parts) => {
    const sum = new Promise((resolve) => joins.once("completed", (_, result) => resolve(result)));
    const children = Array(parts).fill({ name: "part", queueName: PARTS, data: TEXT, opts });
    await flows.add({ name: "join", queueName: JOINS, opts, children });
    return sum;
  };
}

async function seconds(join, parts) {
  const began = performance.now();
  const sum = await join(parts);
  if (sum !== parts) throw new Error(`expected the sum ${parts}, but got ${sum}`);
  return (performance.now() - began) / 1000;
}

const servers = new Servers();
try {
  await servers.startRedis();
  const sides = [
    { name: "Node.js SDK join", join: await querator(0), times: [] },
    { name: "Node.js SDK join with prefetch", join: await querator(PREFETCH), times: [] },
    { name: "BullMQ flow", join: bullmq(servers.addresses.redisPort), times: [] },
  ];
  const parts = Number(options.parts);
  for (const { join } of sides) await seconds(join, parts); // The warm-up.
  for (let round = 0; round < Number(options.rounds); round++) {
    for (const { join, times } of sides) times.push(await seconds(join, parts));
  }
  for (const { name, times } of sides) console.log(`${name}: ${spread(times, 2)} s`);
} finally {
  await servers.stop();
}
process.exit();
