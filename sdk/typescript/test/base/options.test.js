import assert from "node:assert/strict";
import { test } from "node:test";
import { BatchWorker, Client, Done, GiveBack, outboxRow, Tasks, TaskWorker, Worker } from "querator";
import { FakeQueue, runBatch, runItem } from "querator/testing";
import { tapped } from "../support.js";

const item = { payload: 1 };

test("a misspelt option is refused with the name of the right one", async () => {
  const { client, calls } = tapped(() => Response.json({}));
  const mistakes = {
    delayMs: () => client.produce("q", 1, { delay: 60_000 }),
    idempotencyKey: () => client.produce("q", 1, { jobId: "a" }),
    payload: () => client.produceAll("q", [{ ...item, data: 1 }]),
    timeZone: () => client.putSchedule("q", { name: "n", item, cron: "@daily", timezone: "Asia/Tokyo" }),
    maxDelayMs: () => client.putSchedule("q", { name: "n", item: { ...item, max_delay: 1 } }),
    deadQueue: () => client.createQueue("q", { dead_queue: "d" }),
    maxAttempts: () => client.updateQueue("q", { attempts: 3 }),
    force: () => client.deleteQueue("q", { Force: true }),
    groupBatch: () => client.setFlow("q", { group_batch: 1 }),
    maxLeased: () => client.setFlow("q", { tenants: { a: { max_leased: 1 } } }),
    timeoutMs: async () => new Client(undefined, { timeout: 1 }),
    graceMs: async () => new Worker("q", () => {}, { grace: 1 }),
    hold: async () => new GiveBack(1, { Hold: true }),
    attempts: () => runItem(() => {}, 1, { attempt: 2 }),
  };
  for (const [right, mistake] of Object.entries(mistakes)) {
    await assert.rejects(mistake, { name: "TypeError", message: new RegExp(`did you mean '${right}'`) });
  }
  await assert.rejects(client.produceAll("q", [item], { delayMs: 1 }), /the options are idempotencyKey/);
  assert.deepEqual(calls, []);
});

test("a redrive with a misspelt filter is refused, because it would move all items", async () => {
  const { client, calls } = tapped(() => Response.json({}));
  await assert.rejects(client.redrive("d", { olderThan: 1 }), {
    name: "TypeError",
    message: /did you mean 'olderThanMs'/,
  });
  assert.deepEqual(calls, []);
});

test("a follow-up with a misspelt option fails the attempt, because it could go to the wrong queue", async () => {
  const verdict = await runItem(() => new Done(null, { then: [{ ...item, queueName: "next" }] }), 1);
  assert.equal(verdict.action, "retry");
  assert.match(verdict.error, /unknown option 'queueName'/);
});

test("the option strict is refused, and is not mistaken for strictOrder", async () => {
  for (const strict of [false, true, "0.6"]) {
    for (const leftover of [
      () => new Tasks("q", { strict }),
      () => new Worker("q", { strict }),
      () => new Worker("q", String, { strict }),
      () => new TaskWorker([new Tasks("q").task("t").handler(String)], { strict }),
      () => new BatchWorker("q", String, { batchSize: 2, strict }),
      () => outboxRow("q", 1, { strict }),
      () => new Tasks("q").task("t").outboxRow({}, { strict }),
      () => runItem(String, 1, { strict }),
      () => runBatch(String, [item], { strict }),
    ]) {
      await assert.rejects(async () => leftover(), /unknown option 'strict' in .*; remove it/);
    }
  }
});

test("a value that a node would read as absent is refused", async () => {
  const { client, calls } = tapped(() => Response.json({}));
  await assert.rejects(client.produce("q", 1, 60_000), /must be an object/);
  await assert.rejects(client.produce("q", 1, { priority: NaN }), /priority must be a number/);
  await assert.rejects(client.setFlow("q", { tenants: { a: { weight: Infinity } } }), /weight must be a number/);
  await assert.rejects(client.produce("q", 1, { headers: new Map([["a", "b"]]) }), /plain object/);
  await assert.rejects(client.produce("q", 1, { at: Date.now() }), /valid Date/);
  await assert.rejects(client.createQueue("q", { maxAttempts: NaN }), /not NaN/);
  await assert.rejects(client.redrive("d", { limit: 0 }), /limit must be 1 or more/);
  await assert.rejects(client.call("queue.complete", { ids: new Set(["a"]) }), /instance of Set/);
  assert.deepEqual(calls, []);
});

test("a leased item can be forwarded as it is", async () => {
  const fake = new FakeQueue();
  await runItem((leased) => fake.client.produceAll("next", [leased]), 7, { kind: "k" });
  assert.deepEqual(
    fake.items("next").map(({ payload, kind }) => [payload, kind]),
    [[7, "k"]],
  );
});

test("an item can be the options of its own payload", async () => {
  const [fake, mail] = [new FakeQueue(), { payload: 7, kind: "k" }];
  await fake.client.produce("q", mail.payload, mail);
  await assert.rejects(fake.client.produce("q", 8, mail), /unknown option 'payload'/);
  assert.deepEqual(fake.items("q"), [mail]);
});
