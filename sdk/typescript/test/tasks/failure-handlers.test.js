// Failure handlers, with a node and with FakeQueue.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Again, Client, Reject, Tasks, TaskWorker } from "querator";
import { FakeQueue, runItem } from "querator/testing";
import { z } from "zod";
import { nodeTest, recorder, refusal, until } from "../support.js";
import { bothTest, redrive } from "../worlds.js";

const HOUR_MS = 3_600_000;

/** The job that was added for the failure of `job`. */
async function handlerOf(task, job) {
  return task.job((await job.status()).handlerJob);
}

/** Waits until the job has arrived in the dead-letter queue. */
async function dies(reaches, job) {
  await reaches(job, "dead");
  await until(async () => (await job.phase()) === "dead");
}

for (const reason of ["rejected", "attempts", "cancelled"]) {
  bothTest(`a handler gets the arguments and steps of a job that ends as ${reason}`, async (world) => {
    const { tasks, serve, reaches, result } = world;
    const order = tasks.task("order", { payload: z.object({ at: z.coerce.date() }) });
    const seen = [];
    serve(
      order.handler(async (_, item) => {
        await item.once("reserve", () => ({ hold: 7 }));
        await item.once("mail", () => {});
        if (reason === "cancelled") await item.waitFor("approval");
        await item.once("charge", () => {
          throw reason === "rejected" ? new Reject("no money") : new Error("no money");
        });
      }),
      order.onFailure(
        async (failed, item) => {
          seen.push([failed.id, failed.reason, failed.error.includes("no money"), failed.payload]);
          seen.push([failed.saved("reserve"), failed.saved("charge", "no value")]);
          seen.push([failed.finished("mail"), failed.finished("charge"), failed.stepKey("charge")]);
          seen.push([item.kind, item.parent, item.tenant, item.group, await item.saved("reserve", null)]);
        },
        { final: false },
      ),
    );
    const job = await order.enqueue({ at: new Date(0) }, { tenant: "acme", group: "g" });
    if (reason === "cancelled") {
      await reaches(job, "waiting_for_signal");
      await job.cancel({ reason: "no money" });
    }

    await reaches(job, reason === "cancelled" ? reason : "dead");
    await result(await handlerOf(order, job));

    assert.deepEqual(seen, [
      [job.id, reason, true, { at: new Date(0) }],
      [{ hold: 7 }, "no value"],
      [true, false, `${job.id}/charge`],
      ["order.on_failure", job.id, "acme", "", null],
    ]);
  });
}

for (const final of [false, true]) {
  bothTest(`a redrive waits for a handler with final ${final}, and resumes only what was not undone`, async (world) => {
    const { client, tasks, deadQueue, serve, reaches, result } = world;
    const order = tasks.task("order");
    let reservations = 0;
    serve(
      order.handler(async (_, item) => {
        await item.once("reserve", () => reservations++);
        throw new Reject("a bug");
      }),
      order.onFailure((_, item) => item.waitFor("go"), { final }),
    );
    const job = await order.enqueue({});
    await dies(reaches, job);
    const first = await handlerOf(order, job);
    const isKept = async (resume) => {
      await redrive(client, deadQueue, { ids: [job.id], resume });
      return (await client.getRedrive(deadQueue)).keptNotResumable === 1;
    };

    assert.equal(await isKept(false), true);
    await first.signal("go");
    await result(first);
    if (final) await assert.rejects(job.signal("approval"), /ended/);
    if (final) assert.equal(await isKept(undefined), true);
    assert.equal(await isKept(!final), false);

    await until(async () => {
      await dies(reaches, job);
      return ![undefined, first.id].includes((await job.status()).handlerJob);
    });
    assert.equal(reservations, final ? 2 : 1);
  });
}

bothTest("a handler whose failed job was restarted gets no fallbacks", async (world) => {
  const { client, tasks, deadQueue, serve, reaches } = world;
  const order = tasks.task("order");
  let broken = true;
  serve(
    order.handler(async (_, item) => {
      if (!broken) return;
      await item.once("reserve", () => 1);
      throw new Reject("a bug");
    }),
    order.onFailure(
      (failed) => {
        if (broken) throw new Reject("a bug");
        failed.saved("reserve", null);
      },
      { final: false },
    ),
  );
  const job = await order.enqueue({});
  await dies(reaches, job);
  const handler = await handlerOf(order, job);
  await dies(reaches, handler);
  assert.equal((await handler.status()).handlerJob, undefined);
  broken = false;
  await redrive(client, deadQueue, { ids: [job.id], resume: false });
  await reaches(job, "completed");

  await redrive(client, deadQueue, { ids: [handler.id] });

  await until(async () => {
    await dies(reaches, handler);
    return (await handler.status()).error.includes("cannot read the steps of the failed job");
  });
});

bothTest("a job is not restarted while its final handler is dead", async (world) => {
  const { client, tasks, deadQueue, serve, reaches } = world;
  const order = tasks.task("order");
  const fail = () => Promise.reject(new Reject("a bug"));
  serve(order.handler(fail), order.onFailure(fail, { final: true }));
  const job = await order.enqueue({});
  await dies(reaches, job);
  await reaches(await handlerOf(order, job), "dead");

  await redrive(client, deadQueue, { ids: [job.id], resume: false });

  assert.equal((await client.getRedrive(deadQueue)).keptNotResumable, 1);
});

bothTest("a handler runs for arguments that do not fit", async ({ client, tasks, serve, reaches }) => {
  const order = tasks.task("order", { payload: z.object({ number: z.number() }) });
  const seen = [];
  serve(
    order.handler(() => {}),
    order.onFailure(
      (failed, item) => {
        seen.push(String(item.data));
        return failed.payload;
      },
      { final: false },
    ),
  );
  const payloads = ['{"number":"x"}', "{"];
  const ready = await order.enqueue({ number: 1 });
  await reaches(ready, "completed");

  for (const utf8 of payloads) {
    const items = [{ kind: "order", encoding: "json", utf8 }];
    const job = order.job((await client.call("queue.produce", { queue_name: tasks.queue, items })).ids[0]);
    await dies(reaches, job);
    const handler = await handlerOf(order, job);
    await dies(reaches, handler);
    assert.match((await handler.status()).error, /cannot decode the payload/);
  }

  assert.deepEqual(seen, payloads);
});

bothTest("a handler finds the state of a loop and the steps of its last round", async (world) => {
  const { tasks, serve, reaches, result } = world;
  const order = tasks.task("order");
  let seen;
  const book = (item) => async (count) => {
    await item.once("seat", () => `seat ${count}`);
    if (count === 2) throw new Reject("sold out");
    return new Again(count + 1);
  };
  serve(
    order.handler((_, item) => item.loop("seats", book(item), 0)),
    order.onFailure(({ saved, finished }) => (seen = [saved("seats"), finished("seats"), saved("seat")]), {
      final: false,
    }),
  );
  const job = await order.enqueue({});

  await dies(reaches, job);
  await result(await handlerOf(order, job));

  assert.deepEqual(seen, [2, false, "seat 2"]);
});

test("a fake runs the handlers of expired jobs and cancelled parts through replays", async () => {
  const fake = new FakeQueue({ strict: true });
  const tasks = new Tasks("shop", { client: fake.client, keepMs: HOUR_MS, expireTimeoutMs: 60_000 });
  const [order, part, seen] = [tasks.task("order"), tasks.task("part"), []];
  const worker = new TaskWorker([
    order.handler((_, item) => item.gather("parts", [part.item({}, { group: "g" })])),
    part.handler((_, item) => item.once("reserve", () => 1).then(() => item.waitFor("never"))),
    part.onFailure((failed, item) => item.once(`undo-${failed.saved("reserve")}`, () => seen.push(failed.reason)), {
      final: false,
    }),
  ]);
  const run = (forMs) => fake.run(worker, { forMs, compareReplays: true });
  const job = await order.enqueue({});
  await run(0);
  await part.enqueue({}, { group: "g" });
  const deleted = await part.enqueue({}, { delayMs: HOUR_MS });
  await fake.client.call("storage/items.delete", { queue_name: "shop", ids: [deleted.id] });

  await run(61_000);
  await job.cancel();
  await run(0);

  assert.deepEqual(seen, ["expired", "cancelled"]);
});

test("mistakes in a definition are refused", async () => {
  const order = new Tasks("shop").task("order");
  const handler = order.onFailure(() => {}, { final: false });

  for (const options of [undefined, {}, { final: "true" }]) {
    assert.throws(
      () => order.onFailure(String, options),
      /final: true } if it undoes steps.*final: false } if it undoes nothing/,
    );
  }
  assert.throws(() => order.onFailure({ final: true }, () => {}), /must be a function/);
  assert.throws(() => order.onFailure(() => {}, { finale: true }), /unknown option 'finale'/);
  assert.throws(() => new TaskWorker([handler, order.onFailure(() => {}, { final: false })]), /already has a handler/);
  assert.match((await runItem(handler, {})).error, /names no failed job/);
  await assert.rejects(new FakeQueue().run(new TaskWorker([handler])), /cannot register the failure handlers .*keep/);
});

nodeTest("a worker does not start in a queue without keepMs", async ({ client, queue }) => {
  const handler = new Tasks(queue, { client }).task("order").onFailure(() => {}, { final: false });

  await assert.rejects(new TaskWorker([handler], { signals: false }).run(), /cannot register the failure .*keep/);
});

test("a worker writes only the handlers that differ, and fails if it cannot", async (t) => {
  const fake = new FakeQueue();
  const order = new Tasks("shop", { keepMs: HOUR_MS }).task("order");
  const start = (final) => fake.run(new TaskWorker([order.onFailure(() => {}, { final })]));
  await start(false);
  const call = fake.client.call.bind(fake.client);
  const refusing = new Client("http://localhost", { fetch: async () => refusal(403, { reason: "no-permission" }) });
  t.mock.method(fake.client, "call", (name, fields) =>
    fields.failure_handlers ? refusing.call(name, fields) : call(name, fields),
  );

  await start(false);
  await assert.rejects(start(true), /apply: failure_handlers: \[ { "kind": "order", "final": true } \]/);
});

test("a worker refuses a forgotten handler, but only warns if the queue has it", async () => {
  const [fake, logger] = [new FakeQueue(), recorder()];
  const [newer, older] = [0, 1].map(() => new Tasks("shop", { keepMs: HOUR_MS }).task("order"));
  const forgotten = newer.onFailure(() => {}, { final: false });
  const start = (...handlers) => fake.run(new TaskWorker(handlers, { logger }));

  await assert.rejects(start(newer.handler(() => {})), /pass the result of onFailure/);
  await start(forgotten);
  await start(newer.handler(() => {}));
  await start(older.handler(() => {}));

  const warning = { queue: "shop", handlers: ["order.on_failure"] };
  assert.deepEqual(logger.find(/lacks failure handlers/), [warning, warning]);
  assert.equal((await fake.client.call("queues.info", { queue_name: "shop" })).failure_handlers.length, 1);
});

bothTest("a job gets new step keys after it was undone", async (world) => {
  const { client, tasks, deadQueue, serve, reaches, result } = world;
  const [order, keys] = [tasks.task("order"), []];
  serve(
    order.handler(async (_, item) => {
      await item.once("charge", () => keys.push(item.stepKey("charge")));
      throw new Reject("a bug");
    }),
    order.onFailure((failed) => keys.push(failed.stepKey("charge")), { final: true }),
  );
  const job = await order.enqueue({});
  await dies(reaches, job);
  await result(await handlerOf(order, job));
  assert.equal((await client.call("storage/items.find", { queue_name: tasks.queue, id: job.id })).item.undone, true);

  await redrive(client, deadQueue, { ids: [job.id], resume: false });

  await until(async () => {
    await dies(reaches, job);
    return keys.length === 4;
  });
  assert.deepEqual(
    keys,
    ["", "", ".1", ".1"].map((run) => `${job.id}${run}/charge`),
  );
});

bothTest("the key of a step in a loop needs the name of that loop", async ({ tasks, serve, reaches }) => {
  const [order, keys] = [tasks.task("order"), []];
  const book = (item) => async (count) => {
    await item.once("seat", () => {});
    if (count === 0) return new Again(1);
    keys.push(item.stepKey("seat"));
    throw new Reject("sold out");
  };
  serve(
    order.handler((_, item) => item.loop("seats", book(item), 0)),
    order.onFailure(({ stepKey }) => keys.push(stepKey("seat", { loop: "seats" })) && stepKey("seat"), {
      final: false,
    }),
  );
  const job = await order.enqueue({});

  await dies(reaches, job);
  const handler = await handlerOf(order, job);
  await dies(reaches, handler);

  assert.match((await handler.status()).error, /loop: "seats"/);
  assert.deepEqual(keys, [`${job.id}/seats/2/seat`, `${job.id}/seats/2/seat`]);
});

nodeTest("a worker registers again when its queue is back", async ({ client, queue }) => {
  const logger = recorder();
  const handler = new Tasks(queue, { client, keepMs: HOUR_MS }).task("order").onFailure(() => {}, { final: false });
  const worker = new TaskWorker([handler], { logger, signals: false });
  const hasHandler = async () => (await client.call("queues.info", { queue_name: queue })).failure_handlers?.length;
  const running = worker.run();
  try {
    await until(hasHandler);
    await client.deleteQueue(queue, { force: true });
    await until(() => logger.find(/cannot lease/).some(({ error }) => error.includes("does not exist")));
    await client.createQueue(queue, { keepMs: HOUR_MS });

    await until(hasHandler);
  } finally {
    await worker.stop(0);
    await running;
  }
});

test("a fake refuses a handler without a kind or with push delivery", async () => {
  const { client } = new FakeQueue();
  const put = (queue_name, kind) => client.call("queues.put", { queue_name, keep: "1h", failure_handlers: [{ kind }] });
  const push = (queue_name) => client.call("push.put", { queue_name, url: "https://shop.invalid" });
  await put("handled", "order");
  await push("pushed");

  await assert.rejects(put("handled", ""), /needs the kind/);
  await assert.rejects(put("pushed", "order"), /a pushed queue cannot have/);
  await assert.rejects(push("handled"), /a pushed queue cannot have/);
});
