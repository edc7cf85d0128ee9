import assert from "node:assert/strict";
import { test } from "node:test";
import { Client, Dead, newAlias, Tasks, TaskWorker } from "querator";
import { FakeQueue, runItem, runOutboxRow } from "querator/testing";
import * as v from "valibot";
import { z } from "zod";
import { forward, listen, nodeTest, refusal, tapped, until } from "../support.js";
import { bothTest, taskTest } from "../worlds.js";

bothTest("schemas check and convert payloads and results", async ({ client, tasks, serve, result }) => {
  const price = tasks.task("price", {
    payload: z.object({ order: z.number(), currency: z.string().default("EUR") }),
    result: v.pipeAsync(
      v.string(),
      v.transform((text) => text.split(" ")),
    ),
  });
  serve(price.handler(({ order, currency }) => order && `${order} ${currency}`));
  const [good, bad] = await price.enqueueAll([{ payload: { order: 17 } }, { payload: { order: 0 } }]);
  const foreign = await client.produce(tasks.queue, { order: "17" }, { kind: "price" });

  assert.deepEqual(await result(good), ["17", "EUR"]);
  await assert.rejects(result(bad), /the result of 'price' is invalid/);
  await assert.rejects(result(price.job(foreign.id)), /rejected.*order: /);
  await assert.rejects(price.enqueue({ order: "17" }), /the payload of 'price' is invalid; order: /);
  assert.throws(() => price.item({}), /order: /);
  assert.throws(() => price.outboxRow({}), /order: /);
});

bothTest("the last failed attempt of a task rejects its job", async ({ tasks, serve, result }) => {
  const flaky = tasks.task("flaky", { maxAttempts: 2 });
  serve(flaky.handler((_, { attempts }) => assert.fail(`attempt ${attempts}`)));
  await assert.rejects(
    result(await flaky.enqueue({})),
    (error) => error instanceof Dead && /rejected.*attempt 2/.test(error),
  );
  assert.equal(
    (
      await runItem(
        flaky.handler(() => {}),
        {},
        { attempts: 3 },
      )
    ).action,
    "reject",
  );
});

bothTest("a task replaces only its own jobs", async ({ tasks }) => {
  const [charge, reindex] = [tasks.task("charge"), tasks.task("reindex")];
  const jobs = [await charge.enqueue({}, { group: "g" })];
  for (const n of [1, 2]) jobs.push(await reindex.enqueue({ n }, { group: "g", replace: true }));
  const again = await reindex.enqueue({}, { group: "g", unique: "waiting" });

  assert.deepEqual(await Promise.all(jobs.map(async (job) => (await job.status()).state)), [
    "waiting",
    "gone",
    "waiting",
  ]);
  assert.deepEqual([again.duplicate, again.id], [true, jobs[2].id]);
});

taskTest("a job of an unknown kind waits for a newer worker", async ({ tasks, serve, reaches, warnings }) => {
  serve(tasks.task("old").handler(() => {}));
  const job = await tasks.task("new").enqueue({});
  await reaches(job, "scheduled");
  assert.equal((await job.status()).attempts, 0);
  assert.match(warnings.join(), /no handler for this kind/);
});

nodeTest("a producer creates a missing queue, and only a worker changes it", async ({ client, queue, t }) => {
  const name = `${queue}-tasks`;
  t.after(() => client.deleteQueue(name, { force: true }));
  const define = (leaseTimeoutMs) =>
    new Tasks(name, { client, leaseTimeoutMs, deadQueue: "" }).task("tidy", { cron: "@yearly" });
  const timeout = async () => (await client.call("queues.info", { queue_name: name })).lease_timeout;
  await Promise.all([define(20_000).enqueue({}), define(20_000).enqueue({})]);
  const job = await define(30_000).enqueue({});
  assert.deepEqual([await timeout(), (await job.status()).state], ["20s", "waiting"]);

  const worker = new TaskWorker([define(30_000).handler(() => {})], { signals: false });
  worker.run();
  await until(() => worker.counts.completed >= 3).finally(() => worker.stop());
  assert.deepEqual([await timeout(), (await job.status()).state], ["30s", "gone"]);
  assert.equal((await client.listSchedules(name))[0].name, "tidy");
});

taskTest("a task cannot have more attempts than its queue", async ({ tasks }) => {
  const worker = new TaskWorker([tasks.task("eager", { maxAttempts: 4 }).handler(() => {})]);
  await assert.rejects(worker.run(), /maxAttempts 4, but the queue .* allows 3/);
});

nodeTest("a worker that may not declare warns and continues", async ({ queue, t }) => {
  const proxy = await listen(t, (call, reply) =>
    call.url.endsWith(".put") ? reply.writeHead(403).end('{"code":403}') : forward(call, reply),
  );
  const tidy = new Tasks(queue, { client: new Client(proxy.url) }).task("tidy", { cron: "@yearly" });
  const warnings = [];
  const worker = new TaskWorker([tidy.handler(() => {})], { logger: { warn: (message) => warnings.push(message) } });
  await tidy.enqueue({});
  worker.run();
  await until(() => worker.counts.completed === 1).finally(() => worker.stop());
  assert.match(warnings.join(), /cannot declare the queue.*cannot declare the schedule 'tidy'/);
});

test("a worker can be stopped while it waits to declare", async () => {
  const { client, calls } = tapped(() => refusal(454), { urls: "http://localhost" });
  const worker = new TaskWorker([new Tasks("q", { client }).task("a").handler(() => {})]);
  const running = worker.run();
  await until(() => calls.length > 1);
  await Promise.all([worker.stop(), running]);
});

test("mistakes in definitions and options are refused", async () => {
  const tasks = new Tasks("q", { client: new FakeQueue().client });
  const task = tasks.task("a");
  assert.throws(() => tasks.task("a"), /already has a task 'a'/);
  assert.throws(() => tasks.task("b", { payload: Number }), /Standard Schema/);
  assert.throws(() => tasks.task("c", { cron: "@daily", payload: z.object({ n: z.number() }) }).handler(String), /n: /);
  assert.throws(() => new Tasks("q", { keep: 1 }), /did you mean 'keepMs'/);
  assert.throws(() => new TaskWorker([task]), /array of handlers/);
  await assert.rejects(task.enqueue(17), /object of named arguments/);
  await assert.rejects(task.enqueue({}, { kind: "b" }), /unknown option 'kind'/);
});

test("a strict fake runs start-up code, outbox rows and follow-ups", async () => {
  const fake = new FakeQueue({ strict: true });
  const tasks = new Tasks("shop", { keepMs: 1000, client: fake.client });
  const [double, log, logged, alias] = [tasks.task("double"), tasks.task("log"), [], newAlias()];
  const doubling = double.handler(({ n }) => double.done(2 * n, { then: [log.item({ n })] }));
  const worker = new TaskWorker([doubling, log.handler(({ n }) => logged.push(n))]);
  const row = double.outboxRow({ n: 4 }, { alias });
  await fake.run(worker);
  fake.addOutboxRow(row);
  await assert.rejects(double.job({ alias }).result(), /has not ended/);
  await fake.run(worker);

  assert.deepEqual([await double.job({ alias }).result(), logged], [8, [4]]);
  assert.equal((await runOutboxRow(doubling, row)).output.result, 8);
  assert.match(
    (
      await runItem(
        log.handler(() => "x".repeat(100_000)),
        {},
      )
    ).error,
    /64 KiB/,
  );
  assert.match(await fake.client.putPush("shop", { url: "https://example.com" }), /^whsec_/);
  await assert.rejects(fake.client.produce("shopp", 1), { reason: "no-queue" });
});

nodeTest("a publisher creates a missing topic", async ({ client, queue }) => {
  const topic = `${queue}-topic`;
  await new Tasks(topic, { client, topic: true }).task("clicked").enqueue({});
  const info = await client.call("queues.info", { queue_name: topic });
  await client.deleteQueue(topic, { force: true });
  assert.equal(info.topic, true);
});
