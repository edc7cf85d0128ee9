// A replay gets the outcomes of concurrent steps and waits in the order in which the first run got them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Done, Reject, Tasks } from "querator";
import { runItem } from "querator/testing";
import { z } from "zod";
import { nodeTest, tapped, until } from "../support.js";
import { deployable, redrive, bothTest, taskTest } from "../worlds.js";

/** Starts a job whose handler gets the item and `step`. A step runs `work`, and then adds its name to `effects`. */
async function begin({ tasks, serve }, handle) {
  const [task, effects] = [tasks.task("job"), []];
  const stepOf = (item) => (name, work) =>
    item.once(name, async () => {
      await work?.();
      effects.push(name);
    });
  serve(task.handler((_, item) => handle(item, stepOf(item))));
  return { job: await task.enqueue({}), effects };
}

function failsOnce() {
  let calls = 0;
  return () => assert.ok(calls++ > 0, "the first call fails");
}

bothTest("a replay undoes every booking that came before the rejection", async (world) => {
  const flaky = failsOnce();
  const { job, effects } = await begin(world, async (item, step) => {
    const booked = [];
    const hotel = async () => {
      for (const name of ["room", "breakfast"]) await step(name).then(() => booked.push(name));
    };
    const flight = () => until(() => booked.length === 2).then(() => Promise.reject(new Reject("sold out")));
    try {
      await Promise.all([hotel(), item.once("flight", flight)]);
    } catch (error) {
      if (!(error instanceof Reject)) throw error;
      for (const name of [...booked]) await step(`cancel-${name}`, flaky);
    }
  });
  await world.result(job);
  assert.deepEqual(effects, ["room", "breakfast", "cancel-room", "cancel-breakfast"]);
});

bothTest("a replay gets the same one of two rejections first", async (world) => {
  const flaky = failsOnce();
  const { job, effects } = await begin(world, async (item, step) => {
    let first;
    const refuse = (name, ready) => item.once(name, () => until(ready).then(() => Promise.reject(new Reject(name))));
    await Promise.all([refuse("card", () => first), refuse("stock", () => true)]).catch((error) => (first = error));
    await step(`handle-${first.message}`);
    await step("close", flaky);
  });
  await world.result(job);
  assert.deepEqual(effects, ["handle-stock", "close"]);
});

bothTest("steps that are numbered as earlier ones finish keep their numbers", async (world) => {
  const [uploaded, flaky] = [[], failsOnce()];
  const { job } = await begin(world, async (_, step) => {
    let number = 0;
    const publish = async (file) => {
      await step(`render-${file}`, () => until(() => file === "small" || uploaded.length > 0));
      await step(`upload-${number++}`, () => (number === 2 && flaky(), uploaded.push(file)));
    };
    await Promise.all(["large", "small"].map(publish));
  });
  await world.result(job);
  assert.deepEqual(uploaded, ["small", "large"]);
});

bothTest("a signal keeps its place among the steps of another branch", async (world) => {
  const orders = [];
  const { job } = await begin(world, async (item, step) => {
    const seen = [];
    const note = (name, outcome) => outcome.then(() => seen.push(name));
    const deliver = async () => {
      for (const name of ["pick", "weigh", "pack"]) await note(name, step(name));
      await item.waitFor("label");
      await note("ship", step("ship"));
    };
    await Promise.all([note("paid", item.waitFor("paid")), deliver()]);
    orders.push(seen.join());
    await item.pause("rest", 50);
  });
  await world.reaches(job, "waiting_for_signal");
  await job.signal("paid", true);
  await world.reaches(job, "waiting_for_signal");
  await job.signal("label", true);
  await world.result(job);
  assert.deepEqual([...new Set(orders)], ["pick,weigh,pack,paid,ship"]);
});

bothTest("a signal that arrives during a step does not overtake the stored steps", async (world) => {
  const { job, effects } = await begin(world, async (item, step) => {
    const booked = [];
    const hotel = async () => {
      await step("room", () => until(() => job).then(() => job.signal("approval", false)));
      booked.push("room");
      await step("breakfast").then(() => booked.push("breakfast"));
    };
    try {
      await Promise.all([item.waitFor("approval").then(() => Promise.reject(new Reject("refused"))), hotel()]);
    } catch (error) {
      if (!(error instanceof Reject)) throw error;
      for (const name of [...booked]) await step(`cancel-${name}`);
    }
  });
  await world.result(job);
  assert.deepEqual(effects, ["room", "breakfast", "cancel-room", "cancel-breakfast"]);
});

taskTest("a wait stores nothing until the next step, so a rejected step can run again", async (world) => {
  let isFixed = false;
  const { job } = await begin(world, async (item, step) => {
    const charge = step("charge", () => isFixed || Promise.reject(new Reject("declined")));
    const waits = [item.waitFor("approval", { schema: z.boolean() }), item.waitFor("review")];
    const outcomes = await Promise.allSettled([charge, ...waits]);
    for (const { reason } of outcomes) if (reason) throw reason;
    await step("ship", () => step("label"));
  });
  await world.reaches(job, "waiting_for_signal");
  await job.signal("approval", true);
  await job.signal("review", true);
  await world.reaches(job, "dead");
  isFixed = true;
  await redrive(world.client, world.deadQueue, { ids: [job.id], rerunStep: "charge" });
  await world.result(job);
  const names = (await world.client.checkpoints(job.queue, job.id)).map(({ name }) => name);
  const own = names.filter((name) => !["querator:accepted", "querator:places"].includes(name));
  assert.deepEqual(own, ["approval", "review", "querator:attempts:charge", "charge", "label", "ship"]);
});

test("nothing waits for a stored step that a deploy has removed", async (t) => {
  const { job, deploy } = await deployable();
  const work = (names) => async (item) => {
    await Promise.all(names.map((name) => item.once(name, () => name)));
    await item.waitFor("go");
  };
  await deploy(work(["a", "b", "c"]));
  await job.signal("go", true);
  const { state } = await deploy(work(["c", "d"]), {}, { logger: { warn: t.mock.fn() } }, { compareReplays: false });
  assert.equal(state, "completed");
});

test("sequential steps wait for no turn of the event loop, which would cost a third more processor time", async () => {
  let hasTurned = false;
  const handler = new Tasks("q").task("t").handler(async (_, item) => {
    const turn = setImmediate(() => (hasTurned = true));
    for (const name of ["a", "b", "c"]) await item.once(name, () => name);
    clearImmediate(turn);
  });
  assert.equal((await runItem(handler, {})).action, "complete");
  assert.equal(hasTurned, false);
});

test("steps run while a test has fake timers", async (t) => {
  t.mock.timers.enable({ apis: ["setImmediate"] });
  const handler = new Tasks("q").task("t").handler((_, item) => item.once("a", () => 1));
  assert.equal((await runItem(handler, {})).action, "complete");
});

for (const [size, value] of Object.entries({ small: "", large: "x".repeat(20_000) })) {
  nodeTest(`a job has one request in flight, which its ${size} values share`, async ({ client, newQueue, start }) => {
    const [queue, orders, writes] = [await newQueue({ keepMs: 600_000, retryDelayMs: 1 }), [], { now: 0, most: 0 }];
    const isWrite = ({ target }) => /queue\.checkpoint(\.batch)?$/.test(target);
    const tap = tapped(async (send, number) => {
      if (!isWrite(tap.calls[number - 1])) return send();
      writes.most = Math.max(writes.most, ++writes.now);
      // The first write is held back until all steps have run.
      await until(() => runs === 30);
      return send().finally(() => writes.now--);
    });
    let runs = 0;
    const handler = async (item) => {
      const order = [];
      // The delays make the steps finish in another order than they began.
      const work = (n) => sleep((n * 7) % 30).then(() => ++runs && value);
      await Promise.all(
        Array.from({ length: 30 }, (_, n) => item.once(`s${n}`, () => work(n)).then(() => order.push(n))),
      );
      if (orders.push(order) === 1) throw new Error("once more");
      return new Done();
    };
    start(handler, { queues: queue, client: tap.client });
    await client.produce(queue, null);
    await until(() => orders.length === 2);
    assert.deepEqual(orders[1], orders[0]);
    assert.equal(writes.most, 1);
    assert.ok(tap.calls.filter(isWrite).length <= 2);
  });
}
