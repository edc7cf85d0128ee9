// Tasks whose definitions change between deploys, and the options that programs ported from other queues need.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { Again, QueratorError, Reject, RetryLater, Tasks, TaskWorker } from "querator";
import { FakeQueue, runItem } from "querator/testing";
import * as v from "valibot";
import { z } from "zod";
import { nodeTest, processWarnings, recorder, until } from "../support.js";
import { deployable, taskTest } from "../worlds.js";

const define = (options) => new Tasks("shop", { client: new FakeQueue().client }).task("purge", options);

taskTest("a worker leaves a job with a new argument", async ({ client, tasks, serve, reaches, warnings }) => {
  const old = new Tasks(tasks.queue, { client }).task("purge", { payload: z.object({ id: z.number() }) });
  serve(old.handler(() => {}));
  const job = await tasks.task("purge").enqueue({ id: 7, dryRun: true });
  await reaches(job, "scheduled");
  assert.equal((await job.status()).attempts, 0);
  assert.match(warnings.join(), /dryRun is unknown.*z.looseObject/);
});

test("only arguments that a schema ignores are unknown", async () => {
  const id = z.object({ id: z.number() });
  for (const [payload, value, action] of [
    [v.objectAsync({ id: v.number() }), { id: 7, dryRun: true }, "release"],
    [z.object({ all: z.array(id) }), { all: [{ id: 1 }, { id: 2, dryRun: true }] }, "release"],
    [id.transform((each) => each.id), { id: 7, dryRun: true }, "release"],
    [id.transform((each) => ({ renamed: each.id })), { id: 7 }, "complete"],
    [z.object({ any: z.unknown() }).transform(({ any }) => ({ moved: any })), { any: { a: 1 } }, "complete"],
    [id.loose(), { id: 7, dryRun: true }, "complete"],
  ]) {
    assert.equal((await runItem(define({ payload }).handler(String), value)).action, action, JSON.stringify(value));
  }
  assert.throws(
    () => define({ payload: id }).item({ id: 7, dryRun: true }),
    /dryRun would not arrive.*the schema drops it/,
  );
});

test("a producer refuses a Date that would arrive as a string", async () => {
  await assert.rejects(define().enqueue({ rows: [{ at: new Date() }] }), /rows\[\].at would not arrive.*the Date/);
  assert.throws(
    () => define({ payload: z.object({ at: z.any() }) }).outboxRow({ at: new Date() }),
    /at would not arrive/,
  );
  await define({ payload: z.object({ at: z.coerce.date() }) }).enqueue({ at: new Date() });
});

test("a task chooses which errors are retried, and when", async (t) => {
  const fail = (options, error, attempts) =>
    runItem(
      define(options).handler(() => Promise.reject(error)),
      {},
      { attempts },
    );
  processWarnings(t);
  for (const [retryOn, error, action] of [
    [[RangeError], new RangeError(), "retry"],
    [[RangeError], new TypeError(), "reject"],
    [[], new RetryLater(1), "retry"],
    [({ code }) => code === "ECONNRESET", { code: "ECONNRESET" }, "retry"],
    [({ code }) => code === "ECONNRESET", new Error(), "reject"],
    [({ response }) => response.status > 500, new Error(), "retry"],
  ]) {
    assert.equal((await fail({ retryOn }, error)).action, action);
  }
  const backOff = { retryDelayMs: 1000, retryDelayMaxMs: 3000 };
  for (const [attempts, ms] of Object.entries({ 1: 1000, 2: 2000, 5000: 3000 })) {
    const { delayMs } = await fail(backOff, new Error(), Number(attempts));
    assert.ok(delayMs >= 0.9 * ms && delayMs <= ms, `${delayMs} ms in attempt ${attempts}`);
  }
  assert.equal((await fail(backOff, new RetryLater(7))).delayMs, 7);
});

taskTest("a task's own runtime and back-off apply to a timeout", async ({ client, tasks, serve }) => {
  const slow = tasks.task("slow", { maxRuntimeMs: 20, retryDelayMs: 3_600_000, retryOn: [] });
  serve(slow.handler((_, { signal }) => once(signal, "abort")));
  await slow.enqueue({});
  await until(async () => {
    const { scheduled, dueSoon } = await client.queueStats(tasks.queue);
    return scheduled === 1 && dueSoon === 0;
  });
});

taskTest("an object as progress is JSON", async ({ tasks, serve }) => {
  const scan = tasks.task("scan");
  serve(scan.handler((_, item) => (item.progress({ page: 3 }), once(item.signal, "abort"))));
  const job = await scan.enqueue({});
  await until(async () => (await job.status()).progress === '{"page":3}');
});

/** Starts a worker for the task "tidy" with `run`, and returns the changes and the undeclared schedules that it logs. */
async function deploy(tasks, options, run) {
  const [tidy, logger] = [tasks.task("tidy", options), recorder()];
  await run(new TaskWorker([tidy.handler(() => {})], { logger, signals: false }), tidy);
  return logger.find(/changed|schedule/).map((each) => each.schedules ?? [each.setting, each.old, each.new]);
}

async function runUntilJobCompletes(worker, task) {
  void worker.run();
  // The node may give jobs to the lease call that the previous worker has aborted, so this enqueues until one arrives.
  await until(async () => (await task.enqueue({})) && worker.counts.completed > 0).finally(() => worker.stop());
}

nodeTest("a worker changes only the run options that its task declares", async ({ client, queue }) => {
  const start = (options) =>
    deploy(new Tasks(queue, { client }), { cron: "0 0 29 2 *", ...options }, runUntilJobCompletes);
  const schedule = async () => (await client.call("schedules.list", { queue_name: queue })).items[0];
  const options = () => schedule().then((each) => [each.overlap, each.catch_up, each.jitter]);
  await start({ overlap: "queue", catchUpMs: 30_000, jitterMs: 2000 });
  assert.deepEqual(await options(), ["queue", "30s", "2s"]);

  await client.call("schedules.put", { ...(await schedule()), overlap: "allow", catch_up: "2h", jitter: "1.5s" });
  for (const deployed of [{ cron: false }, {}]) await start(deployed);
  assert.deepEqual(await options(), ["allow", "2h0m0s", "1.5s"]);

  assert.deepEqual(await start({ overlap: "skip", jitterMs: 0 }), [
    ["overlap", "allow", "skip"],
    ["jitter", "1.5s", null],
  ]);
});

nodeTest("a starting worker logs what it changes", async ({ client, queue }) => {
  const start = (cron, settings) => deploy(new Tasks(queue, { client, ...settings }), { cron }, runUntilJobCompletes);
  assert.deepEqual(await start("0 0 1 2 *"), []);
  assert.deepEqual(await start("0 0 2 2 *", { leaseTimeoutMs: 20_000 }), [
    ["lease_timeout", "1m0s", "20s"],
    ["cron", "0 0 1 2 *", "0 0 2 2 *"],
  ]);
  assert.deepEqual(await start(false), [["paused", null, true]]);
});

test("a removed cron causes a warning, and only cron: false pauses it", async () => {
  const fake = new FakeQueue();
  const start = (options) => deploy(new Tasks("shop"), options, (worker) => fake.run(worker));
  const isPaused = () => Boolean(fake.schedules("shop")[0].paused);
  const hourly = { everyMs: 3_600_000, scheduledPayload: { days: 30 } };
  // A stored schedule can lack the note.
  await fake.client.putSchedule("shop", { name: "tidy", cron: "@daily", item: { kind: "tidy", payload: {} } });
  assert.deepEqual(await start({}), [["tidy"]]);

  await start(hourly);
  const [{ everyMs, item }] = fake.schedules("shop");
  assert.deepEqual({ everyMs, scheduledPayload: item.payload }, hourly);
  assert.deepEqual([await start({}), isPaused()], [[["tidy"]], false]);
  await start({ cron: false });
  assert.deepEqual([await start({}), isPaused()], [[], true]);
  await start(hourly);
  assert.equal(isPaused(), false);

  await fake.client.pauseSchedule("shop", "tidy");
  for (const options of [{ cron: false }, hourly]) await start(options);
  assert.equal(isPaused(), true);
});

test("only a worker that changes schedules needs to list them", async (t) => {
  const fake = new FakeQueue();
  const call = fake.client.call.bind(fake.client);
  const errors = [];
  t.mock.method(fake.client, "call", (name, ...rest) =>
    name === "schedules.list" && errors.length > 0 ? Promise.reject(errors.shift()) : call(name, ...rest),
  );
  const warningsAfter = async (code, options) => {
    errors.push(new QueratorError("the schedules cannot be listed", { code }));
    const warnings = [];
    const logger = { warn: (...parts) => warnings.push(JSON.stringify(parts)) };
    await fake.run(new TaskWorker([new Tasks("shop").task("tidy", options).handler(() => {})], { logger }));
    return warnings.join();
  };
  for (const code of [503, 400]) assert.match(await warningsAfter(code, {}), /cannot look for obsolete schedules/);
  assert.match(await warningsAfter(503, { cron: false }), /cannot declare the queues; retrying/);
});

test("mistakes in a task's options are refused", () => {
  assert.throws(() => define({ retryOn: RangeError }), /an array of classes/);
  assert.throws(() => define({ cron: "@daily", everyMs: 1000 }), /not both/);
  assert.throws(() => define({ scheduledPayload: {} }), /also give cron or everyMs/);
  assert.throws(() => define({ jitterMs: 0 }), /jitterMs belongs to a schedule/);
  assert.throws(() => define({ cron: "@daily", overlap: true }), /'skip', 'queue' or 'allow'/);
  assert.throws(() => define({ cron: "@daily", catchUpMs: 60 }), /catchUpMs must/);
  assert.throws(() => define({ cron: "@daily", jitterMs: -1 }), /jitterMs must/);
  assert.throws(() => define({ maxRuntimeMs: 0 }), /maxRuntimeMs must/);
  assert.throws(() => define({ retryDelayMs: 5, retryDelayMaxMs: 1 }), /retryDelayMaxMs must/);
  assert.throws(() => new TaskWorker([define().handler(String), define().handler(Number)]), /already has a handler/);
});

test("a loop without a schema cannot erase a field of newer code", async () => {
  const version = (next, initial, options) => (item) =>
    item.loop(
      "a",
      (state) => (state.n ? state : item.waitFor("go").then(() => new Again(next(state)))),
      initial,
      options,
    );
  const [copies, erases] = [(state) => ({ ...state, n: 1 }), () => ({ n: 1 })];
  for (const [corrected, result] of [
    [version(copies, { n: 0 }), { n: 1, refunded: true }],
    [version(erases, { n: 0, refunded: false }), { n: 1 }],
    [version(erases, { n: 0 }, { retired: ["refunded"] }), { n: 1 }],
  ]) {
    const { job, deploy } = await deployable();
    await deploy(version(copies, { n: 0, refunded: true }));
    await job.signal("go");
    assert.match((await deploy(version(erases, { n: 0 }))).unreadable, /the loop 'a' .*refunded is unknown/);
    await deploy(corrected);
    assert.deepEqual(await job.result(), result);
  }
});

test("only the function that has added a field to a loop can drop it", async () => {
  const polling = (item) => async (state) => {
    if (state.n === 0) return new Again({ n: 1, cursor: "a" });
    return state.n === 1 ? item.waitFor("go").then(() => new Again({ n: 2 })) : state;
  };
  const older = (item) => (state) =>
    state.n === 1 ? item.once("cursor", () => 0).then(() => new Again({ n: 2 })) : state;
  const wrapped = (body) => (item) => (state) => body(item)(state);
  const version = (body) => (item) => item.loop("a", body(item), { n: 0 });
  for (const [adds, drops] of [
    [polling, polling],
    [polling, older],
    [wrapped(polling), wrapped(older)],
  ]) {
    const { job, deploy } = await deployable();
    await deploy(version(adds));
    await job.signal("go");
    const { unreadable } = await deploy(version(drops));
    if (adds === drops) assert.equal((await job.status()).state, "completed");
    else assert.match(unreadable, /cursor is unknown/);
  }
});

test("a job is given back if a signal that it has taken no longer fits, but a new signal is rejected", async () => {
  const [before, after] = [z.object({ by: z.string() }), z.object({ by: z.string(), level: z.number() })];
  const effects = [];
  const order = (schema) => async (item) => {
    try {
      await item.waitFor("approval", { schema });
      await item.once("charge", () => effects.push("charge"));
      await item.waitFor("shipped");
    } catch (error) {
      if (error instanceof Reject) await item.once("release", () => effects.push("release"));
      throw error;
    }
  };
  const { job, deploy } = await deployable();
  await job.signal("approval", { by: "ada" });
  await deploy(order(before));
  await job.signal("shipped", true);
  const { unreadable } = await deploy(order(after));
  assert.match(unreadable, /the signal 'approval'.*level is missing/);
  assert.equal((await deploy(order(before))).state, "completed");
  assert.deepEqual(effects, ["charge"]);

  const fresh = await deployable();
  await fresh.job.signal("approval", { by: "ada" });
  assert.match((await fresh.deploy(order(after))).error, /cannot decode the signal 'approval'/);
  assert.deepEqual(effects, ["charge", "release"]);
});

test("a job that has refused a signal finishes its compensation", async () => {
  const [{ job, deploy }, effects] = [await deployable(), []];
  const work = async (item) => {
    try {
      await item.waitFor("approval", { schema: z.boolean() });
    } catch (error) {
      if (!(error instanceof Reject)) throw error;
      await item.once("undo", () => item.once("release", () => effects.push("release")));
      await item.waitFor("go");
      await item.once("close", () => effects.push("close"));
    }
  };
  await job.signal("approval", "yes");
  await deploy(work, {}, {}, { crashAfterSteps: true });
  await job.signal("go", true);
  const { state } = await deploy(work, {}, {}, { crashAfterSteps: true });
  assert.deepEqual([state, effects], ["completed", ["release", "close"]]);
});

for (const [name, compensate] of Object.entries({
  "saves a value before a stored step": async (item, notify) => {
    await item.save("status", "invalid");
    await item.once("notify", notify);
    await item.waitFor("corrected");
  },
  "is inside a step with a stored inner step": (item, notify, isFirstRun) =>
    item.once("undo", async () => {
      await item.once("notify", notify);
      if (isFirstRun) throw new RetryLater(3_600_000);
    }),
})) {
  test(`a job without a record of its signal finishes a compensation that ${name}`, async (t) => {
    const [{ job, deploy }, notify] = [await deployable(), t.mock.fn()];
    const work = (isFirstRun) => (item) =>
      item.waitFor("approval", { schema: z.boolean() }).catch(() => compensate(item, notify, isFirstRun));
    await job.signal("approval", "yes");
    const { records } = await deploy(work(true), {}, {}, { forMs: 1000 });
    assert.ok("notify" in records);
    assert.doesNotMatch(Object.keys(records).join(), /querator:(accepted|refused)/);
    await job.signal("corrected", true);
    const { state } = await deploy(work(false), {}, {}, { forMs: 7_200_000 });
    assert.deepEqual([state, notify.mock.callCount()], ["completed", 1]);
  });
}

test("a worker only warns of a changed schema if the job has no record that its signal has fitted", async (t) => {
  const [{ client, job, deploy }, warnings] = [await deployable(), processWarnings(t)];
  await job.signal("approval", "yes");
  await client.call("queue.checkpoint", { queue_name: "q", id: job.id, name: "charge", value: "null" });
  const order = (item) =>
    item.waitFor("approval", { schema: z.boolean() }).then(() => item.once("charge", assert.fail));
  assert.equal((await deploy(order, {}, {}, {})).state, "dead");
  assert.match(warnings.join(), /a signal does not fit its schema/);
});
