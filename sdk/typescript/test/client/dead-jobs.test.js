// Rerunning a step, cancelling a dead job's parts, and aliases whose job is still in an outbox.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { Tasks } from "querator";
import { tapped, until } from "../support.js";
import { redrive, bothTest, taskTest } from "../worlds.js";

taskTest("a rerun step gets all its attempts again", async ({ client, tasks, deadQueue, serve, reaches }) => {
  const [order, effects] = [tasks.task("order"), []];
  const invoice = () => assert.equal(effects.push("invoice"), 5);
  serve(
    order.handler(async (_, item) => {
      await item.once("charge", () => effects.push("charge"));
      await item.once("bill", () => item.once("invoice", invoice, { attempts: 2 }));
    }),
  );
  const job = await order.enqueue({});
  await reaches(job, "dead");

  await redrive(client, deadQueue, { ids: [job.id], rerunStep: "invoice" });

  await reaches(job, "completed");
  assert.deepEqual(effects, ["charge", "invoice", "invoice", "invoice", "invoice"]);
});

taskTest("the undo waits for a nested part, and no other part starts", async ({ tasks, serve }) => {
  const [trip, leg, book, effects] = [tasks.task("trip"), tasks.task("leg"), tasks.task("book"), []];
  const parts = () => [1, 2, 3].map(() => book.item({}, { group: "g" }));
  serve(
    trip.handler((_, item) => item.gather("legs", [leg.item({})], { timeoutMs: 1000 })),
    leg.handler((_, item) => item.gather("bookings", parts())),
    book.handler(async (_, item) => {
      effects.push("started");
      await once(item.signal, "abort");
      effects.push("stopped");
    }),
    trip.onFailure(
      async (failed) => {
        await until(() => effects.includes("started"));
        await failed.cancelParts();
        effects.push("undone");
      },
      { final: false },
    ),
  );

  await trip.enqueue({});

  await until(() => effects.includes("undone"));
  assert.deepEqual(effects, ["started", "stopped", "undone"]);
});

bothTest("cancelParts cancels a delayed part", async ({ tasks, serve, result }) => {
  const [trip, book, effects] = [tasks.task("trip"), tasks.task("book"), []];
  const part = book.item({}, { delayMs: 3_600_000 });
  serve(
    trip.handler((_, item) => item.gather("bookings", [part], { timeoutMs: 1000 })),
    book.handler(() => effects.push("booked")),
    trip.onFailure(
      async (failed) => {
        await failed.cancelParts();
        effects.push("undone");
      },
      { final: false },
    ),
  );
  const job = await trip.enqueue({});

  await assert.rejects(result(job), /in time/);

  await until(() => effects.length > 0);
  assert.deepEqual(effects, ["undone"]);
});

taskTest("a task's own limit reports the expired lease", async ({ client, tasks, serve, result }) => {
  const order = tasks.task("order", { maxAttempts: 2 });
  const job = await order.enqueue({});
  const call = (name, fields) => client.call(name, { queue_name: job.queue, ...fields });
  const lease = async () =>
    (await call("queue.lease", { client_id: "c", batch_size: 1, request_timeout: "30s" })).items[0].id;
  await call("queue.retry", { items: [{ id: await lease(), error: "first" }] });
  await call("queue.extend", { ids: [await lease()], lease_timeout: "1ms", exact: true });

  serve(order.handler(() => {}));

  await assert.rejects(result(job), /the lease ran out/);
});

for (const [code, message] of [
  [400, "alias is invalid"],
  [454, "rows are held"],
]) {
  test(`a handle reports that ${message}`, async () => {
    const { client, calls } = tapped(
      (_, number) =>
        number === 1 ? Response.json({ code, message }, { status: code }) : Promise.reject(new Error("timed out")),
      { urls: "http://localhost", timeoutMs: 1000 },
    );
    const job = new Tasks("orders", { client }).task("order").job({ alias: "a" });

    await assert.rejects(job.cancel(), { code, message });

    assert.ok(calls.every((call) => call.after_outbox));
  });
}
