// Temporal values in place of milliseconds and dates.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BatchWorker, Client, Done, GiveBack, outboxRow, retryAfterMs, RetryLater, Split } from "querator";
import { Tasks, TaskWorker, Worker } from "querator";
import { FakeQueue } from "querator/testing";
import { nodeTest, until, url } from "../support.js";

const duration = (milliseconds) => Temporal.Duration.from({ milliseconds }).round({ largestUnit: "days" });
const DAY_MS = 86_400_000;
const DATE = new Date("2040-01-01T12:00:00.123Z");
const PLAIN = { ms: (ms) => ms, time: (date) => date };
const FORMS = {
  instant: { ms: duration, time: (date) => date.toTemporalInstant() },
  zoned: { ms: duration, time: (date) => date.toTemporalInstant().toZonedDateTimeISO("Asia/Kolkata") },
};

/** What the client sends, and what the SDK's own objects hold. */
async function requestsAndValues({ ms, time }) {
  const requests = [];
  const fetch = async (target, { body }) => {
    const fields = JSON.parse(body);
    requests.push({ target, ...fields, idempotency_key: null, request_timeout: parseInt(fields.request_timeout) > 0 });
    return Response.json({ ids: ["id"], redrive: {}, state: "completed" });
  };
  const client = new Client("http://localhost", { fetch, timeoutMs: ms(30_000) });
  const delayed = { delayMs: ms(1500), maxDelayMs: ms(9000), replace: true, group: "g" };
  const timed = { at: time(DATE), unique: ms(60_000), uniqueKey: "k" };
  const items = [delayed, timed].map((options) => ({ payload: 1, ...options }));
  const timeouts = { leaseTimeoutMs: ms(1000), expireTimeoutMs: ms(DAY_MS), keepMs: ms(2 * DAY_MS) };
  const delays = { retryDelayMs: ms(10), retryDelayMaxMs: ms(20) };

  await client.produceAll("q", items);
  await client.putQueue("q", { ...timeouts, ...delays, flow: { patienceMs: ms(5000) } });
  await client.putSchedule("q", { name: "s", item: items[0], everyMs: ms(3000), catchUpMs: ms(2000), jitterMs: ms(1) });
  await client.putPush("q", { url: "http://localhost", timeoutMs: ms(7000) });
  await client.subscribe("q", { to: "r", since: time(new Date(0)), until: time(DATE) });
  await client.redrive("q", { olderThanMs: ms(DAY_MS) });
  await client.reschedule("q", ["id"], { at: time(DATE) });
  await client.reschedule("q", ["id"], { delayMs: ms(250) });
  await client.result("q", "id", { timeoutMs: ms(60_000) });
  return {
    requests,
    row: outboxRow("q", 1, timed),
    item: new Tasks("q").task("t").item({}, timed),
    outputs: [new Done(1, { then: items }), new Split(items, { timeoutMs: ms(4000) })],
    delays: [new RetryLater(ms(5)).delayMs, new GiveBack(ms(6)).delayMs, retryAfterMs(null, { defaultMs: ms(7) })],
  };
}

/** How far a workflow has come after each simulated day. */
async function progressByDay({ ms, time }) {
  const [fake, reached, days] = [new FakeQueue(), [], []];
  const onThirdDay = new Date(Date.now() + 2.5 * DAY_MS);
  const tasks = new Tasks("q", { client: fake.client, keepMs: ms(30 * DAY_MS), retryDelayMs: ms(1.5 * DAY_MS) });
  const task = tasks.task("t", { retryDelayMaxMs: ms(2 * DAY_MS), maxRuntimeMs: ms(60_000) });
  const periodic = tasks.task("p", { everyMs: ms(DAY_MS), catchUpMs: ms(2000), jitterMs: ms(10) });
  const handler = task.handler(async (_, item) => {
    const note = (name) => item.once(name, () => reached.push(name));
    if (days.length === 0) throw new Error("once");
    await note("retried");
    await item.pause("time", time(onThirdDay));
    await note("paused until");
    await item.pause("duration", ms(DAY_MS));
    await note("paused for");
    await item.waitFor("a", { timeoutMs: ms(DAY_MS), default: null });
    await note("waited");
    await item.waitForAny(["b"], { timeoutMs: ms(DAY_MS) }).catch((error) => {
      if (error.name !== "TimedOut") throw error;
    });
    await note("waited for any");
    await item.gather("parts", [periodic.item({}, { delayMs: ms(DAY_MS) })], { timeoutMs: ms(2 * DAY_MS) });
    await note("gathered");
  });
  await task.enqueue({});
  for (let day = 0; day < 7; day++) {
    await fake.run(new TaskWorker([handler, periodic.handler(() => {})]), { forMs: ms(DAY_MS) });
    days.push(reached.length);
  }
  return { days, schedules: fake.schedules("q") };
}

for (const [name, form] of Object.entries(FORMS)) {
  test(`Temporal values give the same requests as numbers and dates (${name})`, async () => {
    assert.deepEqual(await requestsAndValues(form), await requestsAndValues(PLAIN));
  });

  test(`Temporal values time a workflow in the fake (${name})`, async () => {
    const progress = await progressByDay(form);

    assert.deepEqual(progress.days, [0, 1, 2, 3, 4, 5, 6]);
    assert.deepEqual(progress, await progressByDay(PLAIN));
  });
}

test("a Temporal value without a fixed length or instant is refused, as is one out of range", async () => {
  const { client } = new FakeQueue();
  for (const [options, message] of [
    [{ delayMs: Temporal.Duration.from({ months: 1 }) }, /delayMs cannot have weeks, months or years/],
    [{ delayMs: duration(-1) }, /delayMs must be .* not -1/],
    [{ delayMs: DATE.toTemporalInstant() }, /delayMs must be .* Temporal.Duration/],
    [{ at: Temporal.PlainDateTime.from("2040-01-01T12:00") }, /at must be .* Temporal.ZonedDateTime/],
    [{ at: duration(0) }, /at must be/],
  ]) {
    await assert.rejects(client.produce("q", 1, options), message);
  }
});

test("a payload stays as it is", () => {
  const payload = DATE.toTemporalInstant();
  assert.equal(new Split([{ payload, delayMs: duration(1) }]).parts[0].payload, payload);
});

for (const [Kind, own] of [
  [Worker, {}],
  [BatchWorker, { batchSize: 2, batchWaitMs: duration(1) }],
]) {
  nodeTest(`the durations of a ${Kind.name} reach its thread`, async ({ queue }) => {
    const [client, warnings] = [new Client(url, { timeoutMs: duration(60_000) }), []];
    const graces = { graceMs: duration(1000), cancelGraceMs: duration(1000), unknownKindDelayMs: duration(1000) };
    const logger = { warn: (message) => warnings.push(message), error() {} };
    const hang = (first) => until(() => [first].flat()[0].signal.aborted);
    const worker = new Kind(queue, hang, {
      client,
      logger,
      signals: false,
      maxRuntimeMs: duration(50),
      ...graces,
      ...own,
    });
    await client.produce(queue, 1);

    const running = worker.run();
    await until(() => worker.counts.retried > 0).finally(() => worker.stop(duration(0)));

    await running;
    assert.doesNotMatch(warnings.join(), /main thread/);
  });
}
