// Runs a test with a real node and with FakeQueue, which shows that the two behave alike.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Tasks, TaskWorker, Worker } from "querator";
import { FakeQueue } from "querator/testing";
import { nodeTest, until } from "./support.js";

const SETTINGS = { keepMs: 600_000, retryDelayMs: 1, maxAttempts: 3 };

/** `serve` starts a worker, `reaches` waits for a state of a job, and `result` waits for its result. */
export function taskTest(name, body) {
  nodeTest(name, async ({ client, queue: deadQueue, newQueue }) => {
    const tasks = new Tasks(await newQueue({ ...SETTINGS, deadQueue }), { client });
    const [workers, warnings] = [[], []];
    const logger = { warn: (message) => warnings.push(message) };
    const serve = (...handlers) => {
      workers.push(new TaskWorker(handlers, { signals: false, logger }));
      workers.at(-1).run();
    };
    const reaches = (job, state) => until(async () => (await job.status()).state === state);
    const result = (job) => job.result({ timeoutMs: 60_000 });
    try {
      await body({ client, tasks, deadQueue, serve, reaches, result, warnings });
    } finally {
      await Promise.all(workers.map((worker) => worker.stop(0)));
    }
  });
}

export function bothTest(name, body) {
  taskTest(`${name} (node)`, body);
  test(`${name} (fake)`, () => {
    const fake = new FakeQueue({ strict: true });
    const { client } = fake;
    let worker;
    const serve = (...handlers) => (worker = new TaskWorker(handlers));
    const reaches = async (job, state) => {
      await fake.run(worker, { forMs: 100 });
      assert.equal((await job.status()).state, state);
    };
    const result = (job) => fake.run(worker).then(() => job.result());
    return body({
      client,
      tasks: new Tasks("shop", { ...SETTINGS, client }),
      deadQueue: "shop-dead",
      serve,
      reaches,
      result,
    });
  });
}

export async function redrive(client, deadQueue, options) {
  await client.redrive(deadQueue, options);
  await until(async () => (await client.getRedrive(deadQueue)).done);
}

/** Runs one job in a fake, and resolves to its state. */
export async function simulate(handler, options, fake = new FakeQueue()) {
  const { id } = await fake.client.produce("q", null);
  await fake.run(new Worker("q", handler), options);
  return fake.client.status("q", id);
}

/** One job of a task in a fake. Each call of `deploy` runs it with other code, and resolves to its status and records. */
export async function deployable(payload = {}) {
  const fake = new FakeQueue();
  const define = (options) => new Tasks("q", { ...SETTINGS, client: fake.client }).task("job", options);
  const job = await define().enqueue(payload);
  const deploy = async (work, options, workerOptions, runOptions = { compareReplays: true }) => {
    const handler = define(options).handler((_, item) => work(item));
    await fake.run(new TaskWorker([handler], workerOptions), runOptions);
    const records = Object.fromEntries(
      (await fake.client.checkpoints("q", job.id)).map(({ name, value }) => [name, value]),
    );
    return { ...(await job.status()), records, unreadable: records["querator:unreadable"]?.reason };
  };
  return { client: fake.client, job, deploy };
}
