import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { Gone, JobCancelled, newAlias, Reject } from "querator";
import { FakeQueue } from "querator/testing";
import { nodeTest, refusal, tapped, until } from "../support.js";
import { bothTest, redrive, taskTest } from "../worlds.js";

bothTest("a job is found, moved and cancelled by its alias", async ({ client, tasks }) => {
  const report = tasks.task("report");
  const { id } = await report.enqueue({}, { alias: "report-1" });
  const [job, unknown] = [report.job({ alias: "report-1" }), report.job({ alias: "other" })];
  assert.equal(await job.reschedule({ delayMs: 3_600_000 }), true);
  assert.equal((await job.status()).state, "scheduled");

  assert.deepEqual(await job.cancel({ reason: "not needed" }), { id, state: "cancelled", skippedQueues: [] });
  await assert.rejects(job.result(), new JobCancelled("not needed"));
  assert.equal((await job.status()).state, "cancelled");
  assert.equal((await client.cancelAll(tasks.queue, [id]))[0].state, "cancelled");
  assert.deepEqual(
    [await job.reschedule(), await unknown.reschedule(), (await unknown.cancel()).state],
    [false, false, "gone"],
  );
});

bothTest("reschedule refuses a misplaced Temporal object instead of running the job at once", async ({ tasks }) => {
  const job = await tasks.task("report").enqueue({}, { delayMs: 3_600_000 });
  const later = Temporal.Now.zonedDateTimeISO().add({ hours: 2 });

  for (const time of [later, later.toInstant(), later.toPlainDate(), Temporal.Duration.from({ hours: 2 })]) {
    await assert.rejects(job.reschedule(time), /pass the time as/);
  }
  for (const at of [later.toPlainDate(), later.toPlainDateTime(), Temporal.Duration.from({ hours: 2 })]) {
    await assert.rejects(job.reschedule({ at }), /at must be a valid Date/);
  }

  assert.equal((await job.status()).state, "scheduled");
});

test("an unknown alias is gone in a strict FakeQueue without keep", async () => {
  const { client } = new FakeQueue({ strict: true });
  await client.call("queues.put", { queue_name: "plain" });
  assert.equal((await client.status("plain", { alias: "other" })).state, "gone");
});

taskTest("result waits for an alias to arrive", async ({ tasks, serve }) => {
  const [report, alias, { client, calls }] = [tasks.task("report"), newAlias(), tapped()];
  serve(report.handler((_, item) => item.alias));
  const result = client.result(tasks.queue, { alias }, { onProgress() {} });
  await assert.rejects(report.job({ alias }).result({ timeoutMs: 300 }), Gone);
  await until(() => calls.length > 1);
  await report.enqueue({}, { alias });
  assert.equal(await result, alias);
  assert.ok(calls.length < 10, "it waits in the node, and does not poll");
});

nodeTest(
  "a cancelled handler is told why, and keeps its group until it ends",
  async ({ client, newQueue, start, warnings }) => {
    const [queue, events] = [await newQueue({ leaseTimeoutMs: 600_000 }), []];
    const [first] = await client.produceAll(
      queue,
      [1, 2].map((payload) => ({ payload, group: "g" })),
    );
    const cancel = async () => (await client.cancel(queue, first.id, { reason: "too late" })).state;
    const handler = async (item) => {
      if (item.payload === 2) return events.push("second");
      const [state] = await Promise.all([cancel(), once(item.signal, "abort")]);
      events.push(state, item.signal.reason.reason, item.cancelMessage, await cancel());
    };
    const worker = start(handler, { queues: queue });
    await until(() => worker.counts.completed === 1 && worker.counts.released === 1);
    assert.deepEqual([events, warnings], [["cancelling", "lease-lost", "too late", "cancelling", "second"], []]);
  },
);

nodeTest("a failed check for cancels does not disturb a handler", async ({ client, queue, start, warnings }) => {
  const tap = tapped((send, number) => (tap.calls[number - 1].check_only ? refusal(500) : send()));
  await client.produce(queue, 1);
  const worker = start(() => until(() => tap.calls.some((call) => call.check_only)), { client: tap.client });
  await until(() => worker.counts.completed === 1);
  assert.doesNotMatch(warnings.join(), /cannot extend|lost/);
});

bothTest("cancelling a job cancels its parts", async ({ client, tasks, serve, reaches }) => {
  const [video, segment] = [tasks.task("video"), tasks.task("segment")];
  serve(video.handler((_, item) => item.gather("all", [segment.item({}, { delayMs: 3_600_000, alias: "part" })])));
  const [job, part] = [await video.enqueue({}), segment.job({ alias: "part" })];
  await reaches(part, "scheduled");
  assert.equal((await client.openParts(tasks.queue, job.id)).parts[0].queue, tasks.queue);
  await job.cancel();
  await reaches(part, "cancelled");
});

bothTest(
  "a required part is redriven, and its job finishes",
  async ({ client, tasks, deadQueue, serve, reaches, result }) => {
    const [video, segment, runs] = [tasks.task("video"), tasks.task("segment"), []];
    const parts = [0, 1, 2].map((n) => segment.item({ n }));
    let broken = 1;
    serve(
      video.handler((_, item) => item.gather("all", parts, { requireSuccess: true })),
      segment.handler(({ n }) => (runs.push(n) && n === broken ? Promise.reject(new Reject("bug")) : n)),
    );
    const job = await video.enqueue({});
    await reaches(job, "waiting_for_parts");
    const open = async () => (await client.openParts(tasks.queue, job.id)).parts;
    await until(
      async () => (await open()).map(({ number, state, error }) => [number, state, error]).join() === "1,dead,bug",
    );
    assert.equal((await open())[0].deadQueue, deadQueue);
    broken = undefined;
    await redrive(client, deadQueue, { parent: job.id, ids: [(await open())[0].origin] });
    assert.deepEqual(
      [await result(job), runs.sort()],
      [
        [0, 1, 2],
        [0, 1, 1, 2],
      ],
    );
    assert.deepEqual((await client.redrive(deadQueue, { ids: [job.id] })).notFound, [job.id]);
  },
);
