// A replay sees the end of a concurrent wait at the same place among the steps as the first run did.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Again, Worker } from "querator";
import { FakeQueue } from "querator/testing";
import { until } from "../support.js";
import { deployable, simulate, bothTest } from "../worlds.js";

const PLACES = "querator:places";

/** The signal `scan` arrives during `render`, so it is stored before that step, but the handler sees it afterwards. */
function uploads(item, sendScan, upload) {
  let number = 0;
  return Promise.all([
    item.waitFor("scan").then(() => upload(`upload-${number++}`, "scan")),
    item
      .once("render", () => sendScan().then(() => item.once("layout", () => null)))
      .then(() => upload(`upload-${number++}`, "page")),
  ]);
}

bothTest("steps that are numbered after a signal keep their numbers", async ({ tasks, serve, result }) => {
  const [task, uploaded] = [tasks.task("job"), []];
  let job;
  const sendScan = () => until(() => job).then(() => job.signal("scan", true));
  const work = async (_, item) => {
    await uploads(item, sendScan, (name, file) => item.once(name, () => uploaded.push(`${name} ${file}`)));
    await item.pause("rest", 50);
  };
  serve(task.handler(work));
  job = await task.enqueue({});
  await result(job);
  assert.deepEqual(uploaded, ["upload-0 page", "upload-1 scan"]);
});

/** The first attempt sees the signal before its step. A replay without a place would return the stored step first. */
async function signalThenStep(item) {
  const seen = [];
  const note = (name) => () => seen.push(name);
  await Promise.all([
    item.waitFor("scan").then(note("scan")),
    item.once("render", () => until(() => seen.length > 0)).then(note("render")),
  ]);
  return seen.join();
}

bothTest("a signal that came before a step stays before it", async ({ tasks, serve, result }) => {
  const [task, orders] = [tasks.task("job"), []];
  const work = async (_, item) => {
    await item.waitFor("start");
    const order = await signalThenStep(item);
    await item.once(order, () => orders.push(order));
    await item.pause("rest", 50);
  };
  serve(task.handler(work));
  const job = await task.enqueue({});
  await job.signal("scan", true);
  await job.signal("start", true);
  await result(job);
  assert.deepEqual(orders, ["scan,render"]);
});

test("the places are stored before a gather sends its parts", async () => {
  const [fake, orders] = [new FakeQueue(), new Set()];
  const handler = async (item) => {
    await fake.client.signal("q", item.origin, "scan", true);
    await item.pause("start", 1);
    orders.add(await signalThenStep(item));
    await item.gather("parts", [{ queue: "parts", payload: null }]);
  };
  await fake.client.putQueue("parts", {});
  await fake.client.produce("q", null);
  const worker = new Worker(["q", "parts"], (item) => (item.queue === "q" ? handler(item) : undefined), {});
  await fake.run(worker);
  assert.deepEqual([...orders], ["scan,render"]);
});

test("a loop keeps only the places of its latest round", async () => {
  const { job, deploy } = await deployable();
  for (const round of [0, 1, 2]) await job.signal(`scan-${round}`, true);
  const { state, records } = await deploy((item) => {
    const round = async (number) => {
      await Promise.all([item.waitFor(`scan-${number}`), item.pause("rest", 10)]);
      await item.once("send", () => null);
      return number < 2 ? new Again(number + 1) : null;
    };
    return item.loop("pages", round, 0);
  });
  assert.equal(state, "completed");
  assert.deepEqual(
    records[PLACES].map(([wait]) => wait),
    ["querator:round:pages/3/deadline:scan-2"],
  );
});

test("sequential waits store no places", async () => {
  const { deploy } = await deployable();
  const { state, records } = await deploy(async (item) => {
    await item.pause("rest", 10);
    await item.once("send", () => null);
  });
  assert.equal(state, "completed");
  assert.deepEqual(Object.keys(records), ["rest", "send"]);
});

test("a job that was begun without places finishes, and repeats no step", async () => {
  const [first, fake, effects] = [new FakeQueue(), new FakeQueue(), []];
  const handler = async (item) => {
    const branch = (name) => item.pause(`before-${name}`, 10).then(() => item.once(name, () => effects.push(name)));
    await Promise.all([branch("a"), branch("b"), item.once("c", () => effects.push("c"))]);
    await item.waitFor("go");
    await item.once("end", () => effects.push("end"));
  };
  const begun = await simulate(handler, {}, first);
  const { items } = await first.client.call("queue.checkpoints", { queue_name: "q", id: begun.id });
  const { id } = await fake.client.produce("q", null);
  for (const { name, value } of items.filter((each) => each.name !== PLACES)) {
    // The pauses have ended, by the clock of either fake.
    const stored = name.startsWith("before-") ? JSON.stringify(new Date(0)) : value;
    await fake.client.call("queue.checkpoint", { queue_name: "q", id, name, value: stored });
  }
  await fake.client.signal("q", id, "go", true);
  await fake.run(new Worker("q", handler), { crashAfterSteps: true });
  assert.equal((await fake.client.status("q", id)).state, "completed");
  assert.deepEqual(effects, ["c", "a", "b", "end"]);
});

test("a job whose places do not fit into their record finishes with a warning", async (t) => {
  const warn = t.mock.method(process, "emitWarning", () => {});
  const { deploy } = await deployable();
  const work = async (item) => {
    await item.once("s".repeat(250), () => null);
    await Promise.all(Array.from({ length: 140 }, (_, n) => item.pause(String(n).padEnd(250, "-"), 0)));
    await item.once("end", () => null);
  };
  const { state, records } = await deploy(work, {}, {}, {});
  assert.equal(state, "completed");
  assert.ok(JSON.stringify(records[PLACES]).length <= 65_536);
  assert.match(warn.mock.calls[0].arguments[0], /too many concurrent waits/);
});
