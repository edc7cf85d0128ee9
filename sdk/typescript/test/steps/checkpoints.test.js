import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Done, Reject, TimedOut } from "querator";
import { FakeQueue, runItem } from "querator/testing";
import { nodeTest, tapped, until } from "../support.js";
import { bothTest, redrive, simulate } from "../worlds.js";

const DAY_MS = 86_400_000;

async function order(item, effects, timeoutMs = 3 * DAY_MS, pauseMs = 14 * DAY_MS) {
  const step = (name) => item.once(name, () => effects.push(name));
  await step("reserve");
  try {
    if (!(await item.waitFor("approval", { timeoutMs, default: false }))) throw new Reject("not approved");
    await step("charge");
  } catch (error) {
    if (error instanceof Reject) await step("release");
    throw error;
  }
  await item.pause("cooling-off", pauseMs);
  await step("survey");
}

bothTest("a saga waits for its approval", async ({ client, tasks, serve, reaches, result }) => {
  const [task, effects] = [tasks.task("order"), []];
  serve(task.handler((_, item) => order(item, effects, DAY_MS, 500)));
  const job = await task.enqueue({});
  await reaches(job, "waiting_for_signal");
  assert.deepEqual(await job.signal("approval", true), { value: true, created: true, timedOut: false });
  await result(job);
  assert.deepEqual(effects, ["reserve", "charge", "survey"]);
  assert.deepEqual(await job.signal("approval", false), { value: true, created: false, timedOut: false });
  const names = (await client.checkpoints(tasks.queue, job.id)).map((each) => each.name);
  assert.deepEqual(names, [
    "reserve",
    "deadline:approval",
    "approval",
    "querator:accepted",
    "charge",
    "cooling-off",
    "survey",
  ]);
});

bothTest("a timeout is final until the job is restarted", async ({ client, tasks, deadQueue, serve, result }) => {
  const [task, effects] = [tasks.task("order"), []];
  serve(task.handler((_, item) => order(item, effects, 0)));
  const job = await task.enqueue({});
  await assert.rejects(result(job), /not approved/);
  assert.equal((await job.signal("approval", true)).timedOut, true);
  for (const [resume, expected] of [
    [undefined, "reserve,release"],
    [false, "reserve,release,reserve,release"],
  ]) {
    await redrive(client, deadQueue, { ids: [job.id], resume });
    await assert.rejects(result(job), /not approved/);
    assert.equal(effects.join(), expected);
  }
});

bothTest("the first of several early signals wins", async ({ tasks, serve, result }) => {
  const task = tasks.task("vote");
  const job = await task.enqueue({});
  await job.signal("no", 1);
  await job.signal("yes", 2);
  const timesOut = (item) => item.waitForAny(["a", "b"], { timeoutMs: 0 }).catch((error) => error instanceof TimedOut);
  serve(task.handler(async (_, item) => [await item.waitForAny(["yes", "no"]), await timesOut(item)]));
  assert.deepEqual(await result(job), [{ name: "no", value: 1 }, true]);
});

bothTest("values, cursors and rejections are the same after a retry", async ({ tasks, serve, result }) => {
  const [task, seen] = [tasks.task("train"), []];
  const train = async (_, { once, save, saved, attempts }) => {
    const refuse = () => Promise.reject(new Reject(`no ${attempts}`));
    seen.push(
      await Promise.all([once("at", () => new Date(attempts).toISOString()), once("no", refuse).catch(String)]),
    );
    const epoch = await saved("epoch", 0);
    await Promise.all([save("epoch", 6), save("epoch", 7)]);
    return attempts === 1 ? assert.fail() : epoch;
  };
  serve(task.handler(train));
  assert.equal(await result(await task.enqueue({})), 7);
  assert.deepEqual(seen, Array(2).fill(["1970-01-01T00:00:00.001Z", "Reject: no 1"]));
});

bothTest("a failed gather can be followed by another", async ({ tasks, serve, result }) => {
  const [video, segment] = [tasks.task("video"), tasks.task("segment")];
  const join = (item, name, numbers) =>
    item.gather(
      name,
      numbers.map((n) => segment.item({ n })),
      { combine: String },
    );
  serve(
    video.handler(async (_, item) => [
      await join(item, "a", [1, 0]).catch(String),
      await join(item, "b", [2, 3]),
      await join(item, "c", []),
    ]),
    segment.handler(({ n }) => n || Promise.reject(new Reject("zero"))),
  );
  assert.deepEqual(await result(await video.enqueue({})), ["Reject: 1 of 2 parts failed; part 1: zero", "2,3", ""]);
});

nodeTest("without keep, a step fails before its effect", async ({ client, queue, start }) => {
  let [ran, error] = [false, ""];
  await client.produce(queue, 1);
  start((item) => (error = item.error) || item.once("charge", () => (ran = true)));
  await until(() => error);
  assert.deepEqual([ran, /keep/.test(error)], [false, true]);
});

nodeTest(
  "a first attempt reads nothing, and repeats a write whose response was lost",
  async ({ client, newQueue, start }) => {
    const queue = await newQueue({ keepMs: 60_000 });
    const sent = () => lossy.calls.filter((call) => call.target.includes("checkpoint"));
    const lossy = tapped((send, number) => (lossy.calls[number - 1] === sent()[0] ? send().then(assert.fail) : send()));
    let runs = 0;
    start(async (item) => new Done(await item.once("charge", () => ++runs)), { queues: queue, client: lossy.client });
    assert.equal(await client.result(queue, (await client.produce(queue, 1)).id), 1);
    assert.deepEqual(
      sent().map((call) => call.name),
      ["charge", "charge"],
    );
  },
);

test("workflows survive a crash after each step, and take no real time", async () => {
  const [effects, epochs, crash] = [[], [], { crashAfterSteps: true }];
  let starts = 0;
  const train = async (item) => {
    starts++;
    for (let epoch = await item.saved("epoch", 0); epoch < 100; epoch++) await item.save("epoch", epochs.push(epoch));
  };
  const video = async (item) => {
    if (item.parent) return new Done(item.payload);
    const parts = Array.from({ length: 1000 }, (_, payload) => ({ payload }));
    await item.gather("segments", parts, { combine: (results) => effects.push(results.at(-1)) });
    await item.pause("embargo", 800 * DAY_MS);
  };
  assert.equal((await simulate((item) => order(item, effects), crash)).state, "dead");
  for (const handler of [train, video]) assert.equal((await simulate(handler, crash)).state, "completed");
  assert.deepEqual([effects, epochs.length, starts], [["reserve", "release", 999], 100, 101]);
});

test("no catch swallows a wait", async () => {
  let ran = false;
  const goesOn = async (item) => {
    await item.waitFor("go").catch(() => {});
    await item.once("next", () => (ran = true)).catch(() => {});
  };
  const retries = async (item) => {
    for (;;) await item.waitFor("go").catch(() => {});
  };
  const converts = (item) => item.waitFor("go").catch((error) => Promise.reject(new Reject(error)));
  const nests = (item) => item.once("outer", () => retries(item));
  const forgets = (item) => void item.waitFor("go");
  for (const handler of [goesOn, retries, converts, nests])
    assert.equal((await simulate(handler)).state, "waiting_for_signal");
  assert.match((await simulate(forgets)).error, /not awaited/);
  assert.equal(ran, false);
});

test("a step that turns a wait into a rejection stores nothing", async () => {
  const handler = (item) =>
    item.once("outer", () => item.pause("rest", 1).catch(() => Promise.reject(new Reject("no"))));
  assert.equal((await simulate(handler)).state, "completed");
});

test("a step beside a wait is stored or retried before the job waits", async () => {
  let runs = 0;
  const ask = () => nextTurn().then(() => assert.ok(++runs > 1));
  const { state } = await simulate((item) =>
    Promise.all([item.waitFor("go"), item.pause("rest", DAY_MS), item.once("ask", ask)]),
  );
  assert.deepEqual([state, runs], ["waiting_for_signal", 2]);
});

test("a value that cannot be stored rejects the job without compensation", async () => {
  for (const value of [new Map(), "x".repeat(1_100_000)]) {
    let released = false;
    const verdict = await runItem(
      ({ once }) => once("charge", () => value).catch(() => once("release", () => (released = true))),
      1,
    );
    assert.deepEqual([verdict.action, released], ["reject", false]);
  }
});

test("a cancelled job runs no further step", async () => {
  const fake = new FakeQueue();
  let ran = false;
  const handler = (item) => fake.client.cancel("q", item.origin).then(() => item.once("release", () => (ran = true)));
  assert.deepEqual([(await simulate(handler, {}, fake)).state, ran], ["cancelled", false]);
});

test("a repeated name rejects the job, whatever the handler catches", async () => {
  const { action, error } = await runItem(({ once }) => once("a", Date).then(() => once("a", Date).catch(String)), 1);
  assert.deepEqual([action, /used twice/.test(error)], ["reject", true]);
});

test("middleware sees a wait as a normal return, and cannot replace it", async () => {
  let committed = false;
  const transaction = (_, next) => next().then(() => new Done((committed = true)));
  const verdict = await runItem((item) => item.waitFor("go"), 1, { middleware: [transaction] });
  assert.deepEqual([verdict.action, committed], ["split", true]);
});

test("a handler sees no Reject for a value that cannot be stored", async () => {
  let caught;
  const verdict = await runItem(({ once }) => once("charge", () => new Map()).catch((error) => (caught = error)), 1);
  assert.deepEqual([verdict.action, caught instanceof Reject], ["reject", false]);
});

bothTest("a branch beside a wait gets to request the signal", async ({ tasks, serve, result }) => {
  const task = tasks.task("review");
  const job = await task.enqueue({});
  const ask = async ({ once, save }) => {
    await once("draft", () => nextTurn());
    return once("ask", () => save("phase", "asking").then(() => job.signal("yes", 1)));
  };
  const names = ["yes", "n".repeat(256)];
  serve(task.handler((_, item) => Promise.all([item.waitForAny(names, { timeoutMs: DAY_MS }), ask(item)])));
  assert.deepEqual((await result(job))[0], { name: "yes", value: 1 });
});

nodeTest("a step that a shutdown aborts stores no outcome", async ({ client, newQueue, start }) => {
  const queue = await newQueue({ keepMs: 60_000 });
  const { id } = await client.produce(queue, 1);
  let running = 0;
  const handler = ({ once, signal }) => {
    const aborted = () => ++running && until(() => signal.aborted);
    const rejects = () => aborted().then(() => Promise.reject(new Reject("the request has failed")));
    return Promise.all([once("returns", aborted), once("rejects", rejects)]);
  };
  const worker = start(handler, { queues: queue });
  await until(() => running === 2);
  await worker.stop(0);
  assert.deepEqual(await client.checkpoints(queue, id), []);
});
