// A value arrives as it was sent, or is refused. A worker gives back a job that it cannot read.
import assert from "node:assert/strict";
import { test } from "node:test";
import { plainToInstance } from "class-transformer";
import { IsInt, validateSync } from "class-validator";
import Decimal from "decimal.js";
import { Again, Done, Reject, Split, Tasks, TaskWorker, withSchema } from "querator";
import { FakeQueue, runBatch, runItem } from "querator/testing";
import * as v from "valibot";
import { z } from "zod";
import { fromGuide } from "../guide.js";
import { processWarnings, until } from "../support.js";
import { bothTest, deployable, redrive, taskTest } from "../worlds.js";

const SEED = Number(process.env.SEED ?? 1);
const define = (options) => new Tasks("q", { client: new FakeQueue().client }).task("t", options);

class Order {
  state = "paid";
  get isPaid() {
    return this.state === "paid";
  }
}

class Wallet {
  #cents;
  constructor(cents) {
    [this.id, this.#cents] = [1, cents];
  }
  get cents() {
    return this.#cents;
  }
}

const PLAIN = [null, true, 0, -1.5, 1e21, 2 ** 53, "", "é\0\ud800", "2027-01-01T00:00:00.000Z"];
const CHANGING = [
  ...[new Date(0), new Date(NaN), new Decimal("9.5"), new Order(), new Wallet(5), new Map([[1, 2]]), new Set([1])],
  ...[NaN, Infinity, 1n, /a/, "a".match(/a/), Buffer.from("a"), new URL("a:b"), new Error("a"), Symbol("a"), String],
  ...[Promise.resolve(1), Object("a"), Object.create({ inherited: 1 }), { toJSON: () => 1 }],
];

/** A random value, and the paths of the parts that JSON would change. */
function generate(seed) {
  let state = seed * 7919;
  const below = (bound) => (state = (state * 48_271) % 2_147_483_647) % bound;
  const paths = [];
  const part = (path, depth) => {
    const [kind, length] = [below(depth < 3 ? 8 : 4), below(4)];
    if (kind === 0) return paths.push(path) && CHANGING[below(CHANGING.length)];
    if (kind < 4) return PLAIN[below(PLAIN.length)];
    if (kind < 6) return Array.from({ length }, () => part(`${path}[]`, depth + 1));
    return Object.fromEntries(Array.from({ length }, (_, n) => [`k${n}`, part(`${path}.k${n}`, depth + 1)]));
  };
  return { value: { top: part("top", 0) }, paths };
}

async function outputOf(handler) {
  const { output, error } = await runItem(handler, 1);
  return output ?? Promise.reject(new Error(error));
}

const inHandler = (pass) => async (value) => (await outputOf(async (item) => new Done(await pass(item, value)))).result;
const asJson = (value) => JSON.parse(JSON.stringify(value));

for (const [name, send] of Object.entries({
  payload: async (value) => define().item(value).payload,
  step: inHandler((item, value) => item.once("a", () => value)),
  "saved value": inHandler((item, value) => item.save("a", value).then(() => item.saved("a"))),
  "state of a loop": inHandler((item, value) => item.loop("a", (state) => state ?? new Again(value), null)),
  signal: async (value) => (await (await define().enqueue({})).signal("a", value)).value,
  result: async (value) => asJson((await outputOf(() => new Done(value))).result),
  part: async (payload) => asJson((await outputOf(() => new Split([{ payload }]))).parts[0].payload),
})) {
  test(`a random ${name} arrives as it was sent, or is refused with its path`, async () => {
    const all = Array.from({ length: 60 }, (_, index) => generate(SEED + index));
    for (const { value, paths } of [...all, ...CHANGING.map((top) => ({ value: { top }, paths: ["top"] }))]) {
      if (paths.length === 0) assert.deepEqual(await send(value), value);
      else if (name === "result" && (value.top instanceof Error || value.top instanceof Promise))
        await assert.rejects(send(value), /the handler returned (an error|unfinished work)/);
      else
        await assert.rejects(send(value), ({ message }) => paths.includes(/(\S+) would not arrive/.exec(message)?.[1]));
    }
  });
}

test("a schema must restore the whole value", async () => {
  const cycle = {};
  cycle.left = cycle.right = cycle;
  for (const [value, schema, expected] of [
    [cycle, undefined, /right.right.* contains itself/],
    [{ rows: [undefined] }, undefined, /rows\[] would not arrive/],
    [{ total: new Decimal("9.5") }, z.object({ total: z.coerce.number() }), /total would not arrive/],
    [new Order(), z.object({ state: z.string() }), /the Order loses its member 'isPaid'/],
    [new Wallet(5), z.any().transform(() => new Wallet(0)), /cents would not arrive/],
    [{ id: 1, note: "a" }, z.object({ id: z.number() }), /note would not arrive.*the schema drops it/],
    [{ paidAt: null }, z.object({ paidAt: z.coerce.date() }), /paidAt would not arrive.*make it nullable/],
    [{ id: "1" }, z.object({ id: z.number() }), /is invalid; id/],
  ]) {
    const step = define().handler((_, item) => item.once("a", () => value, { schema }).catch(String));
    for (const handler of [step, define({ result: schema }).handler(() => value)]) {
      const { action, error } = await runItem(handler, {});
      assert.equal(action, "reject");
      assert.match(error, expected);
    }
  }
  assert.equal(
    (
      await runItem(
        define({ result: z.number() }).handler(() => {}),
        {},
      )
    ).action,
    "reject",
  );
});

test("a schema restores dates, decimals and entities in every replay", async () => {
  const base = fromGuide("Quote", { z, Decimal });
  const order = z.object({ state: z.string() }).transform(async (fields) => Object.assign(new Order(), fields));
  const [schema, seen] = [base.extend({ order }), []];
  const value = { total: new Decimal("9.5"), until: new Date(0), order: new Order() };
  const { job, deploy } = await deployable();
  await deploy(async (item) => {
    const quote = await item.once("quote", () => value, { schema });
    if (quote.order.isPaid) await item.once("ship", () => 1);
    quote.order.state = "shipped";
    await item.save("last", await item.saved("last", value, { schema }));
    seen.push(
      await item.saved("last", null, { schema }),
      await item.gather("none", [], { combine: () => value, schema }),
    );
    const round = (state) => (state.total.gt(10) ? state : new Again({ ...state, total: state.total.plus(10) }));
    return (await item.loop("add", round, value, { schema, resultSchema: schema })).total.toFixed(2);
  });
  assert.equal(await job.result(), "19.50");
  for (const each of seen) assert.deepEqual(each, value);
});

test("a validator that copies its input does not hide a new argument", async (t) => {
  const warnings = processWarnings(t);
  class Purge {}
  IsInt()(Purge.prototype, "id");
  const id = z.object({ id: z.number() });
  const migrating = z.preprocess(({ user, ...others }) => ({ id: user, ...others }), id);
  const action = async (options, payload) => (await runItem(define(options).handler(String), payload)).action;
  for (const payload of [fromGuide("schemaOf", { plainToInstance, validateSync })(Purge), migrating]) {
    assert.equal(await action({ payload }, { id: 7 }), "complete");
    assert.equal(await action({ payload }, { id: "x" }), "reject");
    assert.equal(await action({ payload }, { id: 7, dryRun: true }), "release");
    assert.equal(await action({ payload, retired: ["dryRun"] }, { id: 7, dryRun: true }), "complete");
  }
  assert.equal(await action({ payload: migrating }, { user: 7 }), "complete");
  assert.match(warnings.join(), /dryRun is unknown/);
});

test("a renamed argument gives a new job back, and a wrong one rejects it", async (t) => {
  processWarnings(t);
  for (const payload of [
    z.object({ id: z.number() }),
    z.strictObject({ id: z.number() }),
    v.object({ id: v.number() }),
  ]) {
    const handler = define({ payload }).handler(String);
    assert.equal((await runItem(handler, { user: 7 })).action, "release");
    assert.equal((await runItem(handler, { id: { of: 7 } })).action, "reject");
  }
});

test("withSchema gives back a job with a new argument", async (t) => {
  processWarnings(t);
  const handler = withSchema(z.object({ id: z.number() }), String);
  assert.equal((await runItem(handler, { id: 7, dryRun: true })).action, "release");
  assert.equal((await runItem(handler, { id: 7 })).action, "complete");
});

test("a schema that keeps unknown fields welcomes them", async () => {
  const payload = { id: 7, dryRun: true, customer: { name: "Ada", vip: true } };
  const zod = z.looseObject({ id: z.number(), customer: z.looseObject({ name: z.string() }) });
  for (const schema of [zod, v.looseObject({ id: v.number() })]) {
    const task = define({ payload: schema });
    await task.enqueue(payload);
    const { output } = await runItem(
      task.handler((given) => given),
      payload,
    );
    assert.deepEqual(output.result, payload);
  }
  for (const schema of [zod, (value) => ({ ...value, id: String(value.id) })]) {
    assert.equal((await runItem(withSchema(schema, String), payload)).action, "complete");
    assert.equal((await runBatch(() => {}, [{ payload }], { schema }))[0].action, "complete");
  }
});

test("a loop whose state has a renamed or nested unknown field waits for other code", async (t) => {
  processWarnings(t);
  const { job, deploy } = await deployable();
  const state = { refunded: "private", lines: [{ id: 1, discount: 5 }] };
  const loop = (fields, retired) => (item) =>
    item.loop("poll", () => item.waitFor("go"), state, { schema: v.object(fields), retired });
  const [any, lines] = [v.any(), v.array(v.object({ id: v.number() }))];
  await deploy(loop({ refunded: any, lines: any }));
  await job.signal("go");
  for (const [fields, problem] of [
    [{ refunded: any, lines }, "lines[].discount is unknown"],
    [{ refunded: v.number(), lines: any }, "refunded is missing or invalid"],
    [{ repaid: v.optional(any, false), lines: any }, "refunded is unknown, and repaid is missing"],
    [{ repaid: v.optional(any), lines: any }, "refunded is unknown, and repaid is missing"],
  ]) {
    assert.equal(
      (await deploy(loop(fields))).unreadable,
      `the loop 'poll' does not fit this worker's code: ${problem}`,
    );
  }
  assert.equal((await deploy(loop({ refunded: any, lines }, ["lines.discount"]))).state, "completed");
});

taskTest(
  "a job that no worker can read is rejected after the queue's expiry",
  async ({ client, tasks, serve, reaches }) => {
    const task = tasks.task("purge", { payload: z.object({}) });
    const { id } = await client.produce(tasks.queue, { coupon: 1 }, { kind: "purge" });
    const [leased] = (
      await client.call("queue.lease", {
        queue_name: tasks.queue,
        client_id: "c",
        batch_size: 1,
        request_timeout: "30s",
      })
    ).items;
    const value = JSON.stringify({ reason: "old", since: new Date(0), progress: "0/0" });
    await client.call("queue.checkpoint", {
      queue_name: tasks.queue,
      id: leased.id,
      name: "querator:unreadable",
      value,
    });
    await client.call("queue.release", { queue_name: tasks.queue, ids: [leased.id] });
    const young = await client.produce(tasks.queue, { coupon: 1 }, { kind: "purge" });
    serve(task.handler(assert.fail));
    await assert.rejects(client.result(tasks.queue, id), /no worker could read this job.*coupon is unknown/);
    await reaches(task.job(young.id), "scheduled");
    assert.match(
      (await client.checkpoints(tasks.queue, young.id))[0].value.reason,
      /^the payload does not fit.*coupon/,
    );
  },
);

bothTest("a failure handler reads signals apart from steps", async ({ tasks, serve, reaches }) => {
  const [order, seen] = [tasks.task("order"), []];
  const job = await order.enqueue({});
  await job.signal("paid", 5);
  serve(
    order.handler((_, item) => item.waitFor("late", { timeoutMs: 0 })),
    order.onFailure(({ signal, saved }) => seen.push(signal("paid"), signal("late", "no"), saved("paid", "no")), {
      final: false,
    }),
  );
  await reaches(job, "dead");
  await until(() => seen.length > 0);
  assert.deepEqual(seen, [5, "no", "no"]);
});

test("a failure handler that cannot read the failed job waits for other code", async (t) => {
  const [fake, seen, warnings] = [new FakeQueue(), [], processWarnings(t)];
  const task = (payload) => new Tasks("q", { keepMs: 1000, client: fake.client }).task("t", { payload });
  const work = (_, item) => item.once("at", () => 0).then(() => Promise.reject(new Reject()));
  const deploy = (order, read) =>
    fake.run(
      new TaskWorker([order.handler(work), order.onFailure((failed) => seen.push(read(failed)), { final: false })]),
    );
  await (await task().enqueue({})).signal("approved");
  await deploy(task(), ({ saved }) => saved("at", null, { schema: z.string() }));
  await deploy(task(z.object({ id: z.number() })), ({ payload }) => payload);
  await deploy(task(), ({ saved }) => saved("approved") ?? saved("at", null, { schema: z.coerce.date() }));
  assert.deepEqual(seen, [new Date(0)]);
  assert.match(warnings.join(), /the step 'at' does not fit.*the payload does not fit.*read it with failed.signal/);
});

bothTest("a handle from an alias refuses a job of another task", async ({ tasks, serve, result }) => {
  const [purge, welcome, ref] = [tasks.task("purge"), tasks.task("welcome"), { alias: "ada" }];
  await welcome.enqueue({}, ref);
  assert.equal((await purge.job({ alias: "other" }).cancel()).state, "gone");
  for (const method of ["cancel", "signal", "status", "phase", "reschedule", "awaitedSignals"]) {
    await assert.rejects(purge.job(ref)[method](), /kind 'welcome', not 'purge'/);
  }
  await welcome.job(ref).signal("go", 1);
  serve(welcome.handler((_, item) => item.waitFor("go")));
  assert.equal(await result(welcome.job(ref)), 1);
  assert.equal(await welcome.job(ref).phase(), "completed");
  await assert.rejects(purge.job(ref).result(), /kind 'welcome', not 'purge'/);
});

test("a step whose value does not fit its schema does not run again after a resume", async (t) => {
  for (const wrong of [z.object({ id: z.string() }), z.object({})]) {
    const [fake, charge] = [new FakeQueue(), t.mock.fn(() => ({ id: 7 }))];
    const task = new Tasks("q", { keepMs: 1000, client: fake.client }).task("t");
    const deploy = (schema) =>
      fake.run(new TaskWorker([task.handler((_, item) => item.once("charge", charge, { schema }))]));
    const job = await task.enqueue({});
    await deploy(wrong);
    await assert.rejects(job.result(), /'charge' has run.*id.*correct the schema, and resume the job/);
    await redrive(fake.client, "q-dead", { resume: true });
    await deploy(z.object({ id: z.number() }));
    assert.deepEqual([await job.result(), charge.mock.callCount()], [{ id: 7 }, 1]);
  }
});

test("a loop that ends with its state keeps the fields of newer code", async (t) => {
  processWarnings(t);
  const schema = z.object({ n: z.number() });
  class State {}
  IsInt()(State.prototype, "n");
  const schemaOf = fromGuide("schemaOf", { plainToInstance, validateSync });
  for (const options of [
    { schema },
    { schema, resultSchema: schema },
    { schema: schemaOf(State) },
    { schema: schemaOf(State), resultSchema: schemaOf(State) },
  ]) {
    const { job, deploy } = await deployable();
    const poll = (known) => (item) =>
      item.loop("poll", ({ n }) => item.waitFor("go").then(() => ({ n })), { n: 1, refunded: true }, known);
    await deploy(poll({}));
    await job.signal("go");
    assert.deepEqual((await deploy(poll(options))).records["querator:loop:poll"], { n: 1, refunded: true });
  }
});

test("the guide's schema names a decimal that an earlier deploy has not stored", async (t) => {
  processWarnings(t);
  const { job, deploy } = await deployable();
  const order = (schema) => (item) =>
    item.once("quote", () => ({ until: "2027-01-01", sum: "9.5" }), { schema }).then(() => item.waitFor("go"));
  await deploy(order());
  await job.signal("go");
  assert.match((await deploy(order(fromGuide("Quote", { z, Decimal })))).unreadable, /total is missing/);
});
