// What producers and operators can do to a workflow that has begun.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Reject, Tasks, TaskWorker } from "querator";
import { FakeQueue } from "querator/testing";
import { bothTest, redrive } from "../worlds.js";

const HOUR_MS = 3_600_000;

bothTest(
  "a job that waits in gather is neither rescheduled nor replaced",
  async ({ tasks, serve, reaches, result }) => {
    const [order, part] = [tasks.task("order"), tasks.task("part")];
    serve(
      order.handler(async ({ version }, item) => {
        if (version === 1) await item.gather("parts", [part.item({}, { alias: "part" })]);
        return version;
      }),
      part.handler((_, item) => item.waitFor("go")),
    );
    const first = await order.enqueue({ version: 1 }, { uniqueKey: "k" });
    await reaches(first, "waiting_for_parts");

    assert.equal(await first.reschedule(), false);
    const second = await order.enqueue({ version: 2 }, { uniqueKey: "k" });
    const third = await order.enqueue({ version: 3 }, { uniqueKey: "k", replace: true });

    assert.deepEqual(
      [await first.phase(), second.duplicate, await second.phase()],
      ["waiting_for_parts", false, "gone"],
    );
    await reaches(part.job({ alias: "part" }), "waiting_for_signal");
    await part.job({ alias: "part" }).signal("go");
    assert.deepEqual([await result(first), await result(third)], [1, 3]);
  },
);

bothTest("the alias of a duplicate names the existing job", async ({ tasks }) => {
  const order = tasks.task("order");
  await order.enqueue({ version: 1 }, { uniqueKey: "k" });
  await order.enqueue({ version: 2 }, { alias: "second", delayMs: 3_600_000 });
  await order.enqueue({ version: 3 }, { uniqueKey: "k", alias: "second" });

  assert.equal(await order.job({ alias: "second" }).phase(), "waiting");
});

bothTest("tasks protect a job that waits for a signal, unless they opt out", async ({ tasks, serve, reaches }) => {
  const task = tasks.task("remind");
  serve(task.handler((_, item) => item.waitFor("go")));
  const cases = [
    [undefined, "waiting_for_signal"],
    [false, "gone"],
  ];
  for (const [index, [protectStarted, phase]] of cases.entries()) {
    const first = await task.enqueue({}, { uniqueKey: `k${index}` });
    await reaches(first, "waiting_for_signal");

    await task.enqueue({}, { uniqueKey: `k${index}`, replace: true, protectStarted });

    assert.equal(await first.phase(), phase);
  }
});

bothTest("a dead job stores a signal for its resume", async ({ client, tasks, deadQueue, serve, reaches, result }) => {
  const order = tasks.task("order");
  let broken = true;
  serve(
    order.handler(async (_, item) => {
      await item.once("reserve", () => 1);
      if (broken) throw new Reject("a bug");
      return item.waitFor("approval");
    }),
  );
  const job = await order.enqueue({});
  await reaches(job, "dead");

  assert.deepEqual(await job.signal("approval", 7), { value: 7, created: true, timedOut: false, jobDead: true });

  broken = false;
  await redrive(client, deadQueue, { ids: [job.id] });
  await reaches(job, "completed");
  assert.equal(await result(job), 7);
});

test("a part that expires in a fake ends its join, and the default timeout does not apply", async () => {
  for (const [expireTimeoutMs, phase] of [
    [HOUR_MS, "dead"],
    [undefined, "waiting_for_parts"],
  ]) {
    const fake = new FakeQueue();
    await fake.client.putQueue("parts", { expireTimeoutMs });
    const order = new Tasks("orders", { client: fake.client, keepMs: HOUR_MS }).task("order");
    const job = await order.enqueue({});
    const handler = order.handler((_, item) => item.gather("parts", [{ payload: 1, queue: "parts" }]));

    await fake.run(new TaskWorker([handler]), { forMs: 1000 * HOUR_MS });

    assert.equal(await job.phase(), phase);
  }
});
