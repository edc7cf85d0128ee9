// The sides of network.js, in the form that sides.js describes. A job of a side with `pieces` has that many steps or parts,
// which its worker passes to `handlePiece`. `unfinished` counts the jobs that the store does not show as completed.
import { defineTask, KEEP_SECONDS, PREFETCH, sdk, SIDES } from "./sides.js";
import { sum } from "./statistics.js";

export const STEPS = 5;
export const PARTS = 100;
const BULLMQ_WORKERS = 8;
/** A poll of DBOS fills only the free slots, so its default of one second would allow only `concurrency` jobs per second. */
const DBOS_POLLING_MS = 20;
/** How often each waiting join of DBOS reads the states of its parts. */
const DBOS_JOIN_POLLING_MS = 100;

const partsQueue = (queue) => `${queue}-parts`;
const partsOf = (payload) => Array.from({ length: PARTS }, (_, piece) => ({ ...payload, piece }));

async function runSteps(payload, runStep) {
  let total = 0;
  for (let piece = 0; piece < STEPS; piece++) total += await runStep(`step-${piece}`, { ...payload, piece });
  return total;
}

const querator = {
  system: "querator",
  async unfinished({ queratorUrl }, queue) {
    const { Client } = await sdk();
    const { waiting, leased, scheduled } = await new Client(queratorUrl).queueStats(queue);
    return waiting + leased + scheduled;
  },
};

const queratorSteps = {
  ...SIDES["querator-tasks"],
  pieces: STEPS,
  async worker(setup, queue, handle, handlePiece) {
    const { TaskWorker } = await sdk();
    const handler = (await defineTask(setup, queue)).handler(async (payload, item) =>
      handle(payload, await runSteps(payload, (name, step) => item.once(name, () => handlePiece(step)))),
    );
    void new TaskWorker([handler], { concurrency: setup.concurrency }).run();
  },
};

const queratorJoins = {
  ...SIDES.querator,
  pieces: PARTS,
  async worker({ queratorUrl, concurrency }, queue, handle, handlePiece) {
    const { Client, Done, Split, Worker } = await sdk();
    const client = new Client(queratorUrl);
    await client.createQueue(partsQueue(queue));
    async function join(item) {
      if (item.step === 0)
        return new Split(partsOf(item.payload).map((payload) => ({ payload, queue: partsQueue(queue) })));
      let total = 0;
      for await (const part of item.parts) total += part.result;
      handle(item.payload, total);
    }
    const part = async (item) => new Done(handlePiece(item.payload));
    void new Worker(queue, join, { client, concurrency }).run();
    void new Worker(partsQueue(queue), part, { client, concurrency, prefetch: PREFETCH }).run();
  },
};

const redis = ({ redisPort }) => ({ host: "127.0.0.1", port: redisPort });

/**
 * A worker of BullMQ fills its slots one round trip at a time, and starts no job meanwhile. Several workers, which its guide
 * recommends, therefore share the concurrency.
 */
async function startBullmqWorkers(setup, queue, work) {
  const { Worker } = await import("bullmq");
  const options = { connection: redis(setup), concurrency: Math.ceil(setup.concurrency / BULLMQ_WORKERS) };
  await Promise.all(Array.from({ length: BULLMQ_WORKERS }, () => new Worker(queue, work, options).waitUntilReady()));
}

const bullmqWorker = (keeps) => (setup, queue, handle) =>
  startBullmqWorkers(setup, queue, keeps ? async (job) => handle(job.data) : async (job) => void handle(job.data));

const bullmq = {
  system: "bullmq",
  async unfinished(setup, name) {
    const { Queue } = await import("bullmq");
    const queue = new Queue(name, { connection: redis(setup) });
    const counts = await queue.getJobCounts();
    await queue.close();
    return sum(Object.values({ ...counts, completed: 0 }));
  },
};

const bullmqJoins = {
  pieces: PARTS,
  async producer(setup, queueName) {
    const { FlowProducer } = await import("bullmq");
    const [flows, opts] = [new FlowProducer({ connection: redis(setup) }), { removeOnComplete: true }];
    const child = (data) => ({ name: "part", queueName: partsQueue(queueName), data, opts });
    return (data) => flows.add({ name: "join", queueName, data, opts, children: partsOf(data).map(child) });
  },
  async worker(setup, queue, handle, handlePiece) {
    const join = async (job) => void handle(job.data, sum(Object.values(await job.getChildrenValues())));
    await startBullmqWorkers(setup, queue, join);
    await startBullmqWorkers(setup, partsQueue(queue), async (job) => handlePiece(job.data));
  },
};

async function countRows({ postgresUrl }, query, ...values) {
  const { default: pg } = await import("pg");
  const client = new pg.Client(postgresUrl);
  await client.connect();
  const { rows } = await client.query(query, values);
  await client.end();
  return Number(rows[0].count);
}

/** Every producer gets a connection, and every queue gets its own table, as pg-boss advises for large queues. */
async function startBoss({ postgresUrl, producers }, queue) {
  const { PgBoss } = await import("pg-boss");
  const boss = await new PgBoss({ connectionString: postgresUrl, max: producers, flowIntervalSeconds: 1 }).start();
  for (const name of [queue, partsQueue(queue)]) {
    await boss.createQueue(name, { partition: true, deleteAfterSeconds: KEEP_SECONDS });
  }
  return boss;
}

/** Works in batches, at the shortest polling interval, and without a pause after a full batch. */
function work(boss, queue, handle, perJobResults = false) {
  const options = { batchSize: PREFETCH, pollingIntervalSeconds: 0.5, burstWhenBatchFull: true, perJobResults };
  return boss.work(queue, options, async (jobs) =>
    jobs.map(({ id, data }) => ({ id, status: "completed", output: handle(data) })),
  );
}

const pgBoss = (keeps) => ({
  system: "pg-boss",
  keeps,
  unfinished: (setup, queue) =>
    countRows(setup, "SELECT count(*) FROM pgboss.job WHERE name = $1 AND state <> 'completed'", queue),
  async producer(setup, queue) {
    const boss = await startBoss(setup, queue);
    return async (payload) => {
      const id = await boss.send(queue, payload);
      return async () => (await boss.getJobById(queue, id)).output;
    };
  },
  async worker(setup, queue, handle) {
    const boss = await startBoss(setup, queue);
    const id = await work(boss, queue, handle, keeps);
    return () => boss.notifyWorker(id);
  },
});

// A flow of pg-boss makes a job wait for others, but does not give it their results.
const pgBossJoins = {
  ...pgBoss(false),
  pieces: PARTS,
  async producer(setup, queue) {
    const boss = await startBoss(setup, queue);
    return (payload) => {
      const parts = partsOf(payload).map((data) => ({ ref: `part-${data.piece}`, name: partsQueue(queue), data }));
      return boss.flow([...parts, { ref: "join", name: queue, data: payload, dependsOn: parts.map(({ ref }) => ref) }]);
    };
  },
  async worker(setup, queue, handle, handlePiece) {
    const boss = await startBoss(setup, queue);
    const ids = [await work(boss, queue, handle), await work(boss, partsQueue(queue), handlePiece)];
    return () => {
      if (!boss.isResolvingFlow()) void boss.resolveFlow();
      for (const id of ids) boss.notifyWorker(id);
    };
  },
};

const dbosSchema = (queue) => queue.replaceAll("-", "_");
/** Every producer gets a connection, and the worker gets as many. */
const dbosDatabase = ({ postgresUrl, producers }, queue) => ({
  systemDatabaseUrl: postgresUrl,
  systemDatabaseSchemaName: dbosSchema(queue),
  systemDatabasePoolSize: producers,
});

/** `define` returns the workflow. */
const dbos = (properties, define) => ({
  system: "dbos",
  ...properties,
  unfinished: (setup, queue) =>
    countRows(setup, `SELECT count(*) FROM ${dbosSchema(queue)}.workflow_status WHERE status <> 'SUCCESS'`),
  async producer(setup, queueName) {
    const { DBOSClient } = await import("@dbos-inc/dbos-sdk");
    const client = await DBOSClient.create(dbosDatabase(setup, queueName));
    return async (payload) => {
      const workflow = await client.enqueue({ queueName, workflowName: "job" }, payload);
      return () => workflow.getResult();
    };
  },
  async worker(setup, queue, handle, handlePiece) {
    const { DBOS } = await import("@dbos-inc/dbos-sdk");
    DBOS.setConfig({ name: "benchmark", logLevel: "error", ...dbosDatabase(setup, queue) });
    DBOS.registerWorkflow(define({ DBOS, queue, handle, handlePiece }), { name: "job" });
    await DBOS.launch();
    for (const name of properties.pieces === PARTS ? [queue, partsQueue(queue)] : [queue]) {
      await DBOS.registerQueue(name, { workerConcurrency: setup.concurrency, minPollingIntervalMs: DBOS_POLLING_MS });
    }
  },
});

const dbosSteps = dbos({ keeps: true, pieces: STEPS }, ({ DBOS, handle, handlePiece }) => {
  const runStep = (name, step) => DBOS.runStep(async () => handlePiece(step), { name });
  return async (payload) => handle(payload, await runSteps(payload, runStep));
});

// This follows DBOS's queue tutorial, but enqueues the parts and reads their results concurrently, which saves round trips.
const dbosJoins = dbos({ pieces: PARTS }, ({ DBOS, queue, handle, handlePiece }) => {
  const part = DBOS.registerWorkflow(async (payload) => handlePiece(payload), { name: "part" });
  const enqueue = (payload) => DBOS.startWorkflow(part, { queueName: partsQueue(queue) })(payload);
  return async (payload) => {
    const parts = await Promise.all(partsOf(payload).map(enqueue));
    await DBOS.waitAll(parts, { pollingIntervalMs: DBOS_JOIN_POLLING_MS });
    handle(payload, sum(await Promise.all(parts.map((each) => each.getResult()))));
  };
});

/** Each side uses a queue of its own name, which begins with its workload. */
export const NETWORK_SIDES = {
  "plain-querator": { ...SIDES["querator-prefetch"], ...querator },
  "plain-querator-defaults": { ...SIDES.querator, ...querator, note: "without `prefetch`" },
  "plain-bullmq": { ...SIDES.bullmq, ...bullmq, worker: bullmqWorker(false) },
  "plain-pg-boss": pgBoss(false),
  "plain-dbos": dbos(
    {},
    ({ handle }) =>
      async (payload) =>
        void handle(payload),
  ),
  "kept-querator": { ...SIDES["querator-tasks-prefetch"], ...querator },
  "kept-bullmq": { ...SIDES["bullmq-kept"], ...bullmq, worker: bullmqWorker(true) },
  "kept-pg-boss": pgBoss(true),
  "kept-dbos": dbos(
    { keeps: true },
    ({ handle }) =>
      async (payload) =>
        handle(payload),
  ),
  "steps-querator": { ...queratorSteps, ...querator },
  "steps-dbos": dbosSteps,
  "joins-querator": { ...queratorJoins, ...querator },
  "joins-bullmq": { ...bullmqJoins, ...bullmq },
  "joins-pg-boss": pgBossJoins,
  "joins-dbos": dbosJoins,
};
