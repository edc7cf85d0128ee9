// Each queue as its users write it. A side has a `producer`, which returns a function that adds one job, and a `worker`,
// which passes each payload to `handle`. A worker may return a function that makes it look for jobs at once. If a side
// `keeps` its jobs, it stores what `handle` returns, and adding a job resolves to a function that reads that result.
import { setTimeout as sleep } from "node:timers/promises";

export const CONCURRENCY = 50;
/** What the TypeScript guide advises for short jobs. */
export const PREFETCH = 1000;
export const KEEP_SECONDS = 3600;

export const sdk = () => import("../dist/cjs/index.js");

const querator = (prefetch) => ({
  system: "querator",
  async producer({ queratorUrl }, queue) {
    const { Client } = await sdk();
    const client = new Client(queratorUrl);
    await client.createQueue(queue);
    return (payload) => client.produce(queue, payload);
  },
  async worker({ queratorUrl, concurrency = CONCURRENCY }, queue, handle) {
    const { Client, Worker } = await sdk();
    const options = { client: new Client(queratorUrl), concurrency, prefetch };
    void new Worker(queue, async (item) => void handle(item.payload), options).run();
  },
});

export async function defineTask({ queratorUrl }, queue) {
  const { Client, Tasks } = await sdk();
  return new Tasks(queue, { client: new Client(queratorUrl), keepMs: KEEP_SECONDS * 1000 }).task("job");
}

const queratorTasks = (prefetch) => ({
  system: "querator",
  keeps: true,
  async producer(addresses, queue) {
    const task = await defineTask(addresses, queue);
    return async (payload) => {
      const job = await task.enqueue(payload);
      return () => job.result();
    };
  },
  async worker(addresses, queue, handle) {
    const { TaskWorker } = await sdk();
    const handler = (await defineTask(addresses, queue)).handler(async (payload) => handle(payload));
    void new TaskWorker([handler], { concurrency: addresses.concurrency ?? CONCURRENCY, prefetch }).run();
  },
});

// Completed jobs are removed at once or by their age, as BullMQ's production guide recommends and as Querator does.
const bullmq = (keeps) => ({
  system: "bullmq",
  keeps,
  async producer({ redisPort }, name) {
    const { Queue } = await import("bullmq");
    const defaultJobOptions = { removeOnComplete: keeps ? { age: KEEP_SECONDS } : true };
    const queue = new Queue(name, { connection: { host: "127.0.0.1", port: redisPort }, defaultJobOptions });
    if (!keeps) return (payload) => queue.add("job", payload);
    return async (payload) => {
      const { id } = await queue.add("job", payload);
      return async () => {
        while ((await queue.getJobState(id)) === "active") await sleep(10);
        return (await queue.getJob(id))?.returnvalue;
      };
    };
  },
  async worker({ redisPort }, queue, handle) {
    const { Worker } = await import("bullmq");
    const options = { connection: { host: "127.0.0.1", port: redisPort }, concurrency: CONCURRENCY };
    const work = keeps ? async (job) => handle(job.data) : async (job) => void handle(job.data);
    await new Worker(queue, work, options).waitUntilReady();
  },
});

export async function startBoss(connectionString) {
  const { PgBoss } = await import("pg-boss");
  return new PgBoss({ connectionString, max: 16 }).start();
}

// pg-boss polls at most twice a second, so a batch of 50 would limit it to 100 jobs a second. It gets large batches.
const pgBoss = {
  system: "pg-boss",
  async producer({ postgresUrl }, queue) {
    const boss = await startBoss(postgresUrl);
    await boss.createQueue(queue);
    return (payload) => boss.send(queue, payload);
  },
  async worker({ postgresUrl }, queue, handle) {
    const boss = await startBoss(postgresUrl);
    const id = await boss.work(queue, { batchSize: 5000, pollingIntervalSeconds: 0.5 }, async (jobs) => {
      for (let first = 0; first < jobs.length; first += CONCURRENCY) {
        await Promise.all(jobs.slice(first, first + CONCURRENCY).map(async (job) => handle(job.data)));
      }
    });
    return () => boss.notifyWorker(id);
  },
};

/** Each side uses a queue of its own name. */
export const SIDES = {
  querator: querator(),
  "querator-prefetch": querator(PREFETCH),
  bullmq: bullmq(false),
  "pg-boss": pgBoss,
  "querator-tasks": queratorTasks(),
  "querator-tasks-prefetch": queratorTasks(PREFETCH),
  "bullmq-kept": bullmq(true),
};
