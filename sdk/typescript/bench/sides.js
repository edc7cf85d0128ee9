// Each queue as its users write it. A side has a `producer`, which returns a function that adds one job, and a `worker`,
// which passes each payload to `handle`. A worker may return a function that makes it look for jobs at once.
export const QUEUE = "bench";
export const CONCURRENCY = 50;

const querator = {
  async producer({ queratorUrl }) {
    const { Client } = await import("../dist/cjs/index.js");
    const client = new Client(queratorUrl);
    await client.createQueue(QUEUE);
    return (payload) => client.produce(QUEUE, payload);
  },
  async worker({ queratorUrl }, handle) {
    const { Client, Worker } = await import("../dist/cjs/index.js");
    const options = { client: new Client(queratorUrl), concurrency: CONCURRENCY };
    void new Worker(QUEUE, async (item) => handle(item.payload), options).run();
  },
};

// Completed jobs are removed, as BullMQ's production guide recommends and as Querator does.
const bullmq = {
  async producer({ redisPort }) {
    const { Queue } = await import("bullmq");
    const connection = { host: "127.0.0.1", port: redisPort };
    const queue = new Queue(QUEUE, { connection, defaultJobOptions: { removeOnComplete: true } });
    return (payload) => queue.add("job", payload);
  },
  async worker({ redisPort }, handle) {
    const { Worker } = await import("bullmq");
    const options = { connection: { host: "127.0.0.1", port: redisPort }, concurrency: CONCURRENCY };
    await new Worker(QUEUE, async (job) => handle(job.data), options).waitUntilReady();
  },
};

export async function startBoss(connectionString) {
  const { default: PgBoss } = await import("pg-boss");
  return new PgBoss({ connectionString, max: 16 }).start();
}

// pg-boss polls at most twice a second, so a batch of 50 would limit it to 100 jobs a second. It gets large batches.
const pgBoss = {
  async producer({ postgresUrl }) {
    const boss = await startBoss(postgresUrl);
    await boss.createQueue(QUEUE);
    return (payload) => boss.send(QUEUE, payload);
  },
  async worker({ postgresUrl }, handle) {
    const boss = await startBoss(postgresUrl);
    const id = await boss.work(QUEUE, { batchSize: 5000, pollingIntervalSeconds: 0.5 }, async (jobs) => {
      for (let first = 0; first < jobs.length; first += CONCURRENCY) {
        await Promise.all(jobs.slice(first, first + CONCURRENCY).map(async (job) => handle(job.data)));
      }
    });
    return () => boss.notifyWorker(id);
  },
};

export const SIDES = { querator, bullmq, "pg-boss": pgBoss };
