// The rules of steps that tests/replay.json cannot state, because they depend on JavaScript or on a real worker.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { GiveBack, Reject, RetryLater, Tasks, TaskWorker } from "querator";
import { FakeQueue, runItem } from "querator/testing";
import { nodeTest, processWarnings, recorder, until } from "../support.js";
import { deployable, bothTest } from "../worlds.js";

const throws = (error) => () => Promise.reject(error);
const [fail, refuse] = [() => Promise.reject(new RangeError("down")), () => Promise.reject(new Reject("declined"))];
const run = (work, options, more) =>
  runItem(
    new Tasks("q").task("t", options).handler((_, item) => work(item)),
    {},
    more,
  );

test("a job that dies after its handler has caught a step's error says so", async (t) => {
  processWarnings(t);
  const advice =
    /^RangeError: down.*; the handler tried to continue after the step 'card' failed.*attempts and catch Reject$/;
  const card = (item, work = fail) => item.once("card", work);
  const withFallback = (item, work) => card(item, work).catch(() => item.once("invoice", assert.fail));
  for (const work of [
    withFallback,
    (item) => withFallback(item, throws(new RangeError("down".repeat(1000)))),
    (item) => card(item).catch(String),
    (item) => card(item).catch(() => item.waitFor("approval")),
    (item) => item.once("pay", () => withFallback(item)),
    (item) => item.once("pay", () => card(item).catch(String)),
  ]) {
    const { state, error } = await (await deployable()).deploy(work, {}, {}, {});
    assert.deepEqual([state, error.length < 2000], ["dead", true]);
    assert.match(error, advice);
  }
  for (const work of [card, (item) => item.once("pay", () => card(item))]) {
    assert.equal((await run(work)).error, "RangeError: down");
  }
});

test("retryOn, maxAttempts and middleware treat a step's error as the handler's own", async (t) => {
  processWarnings(t);
  const error = new RangeError("down");
  const step = (item) => item.once("a", throws(error));
  for (const work of [step, (item) => step(item).catch(String), (item) => void step(item)]) {
    const seen = [];
    const middleware = [(_, next) => next().catch((thrown) => seen.push(thrown))];
    const { action, cause } = await run(work, {}, { middleware });
    assert.deepEqual([action, cause], ["retry", error]);
    assert.equal(seen[0], error);
    assert.equal((await run(work, { retryOn: [TypeError] })).action, "reject");
    assert.equal((await run(work, { maxAttempts: 1 })).action, "reject");
  }
});

test("a handler can replace the error of a plain step, but not of a step with attempts", async () => {
  const replacing = (error, options) => run((item) => item.once("a", fail, options).catch(throws(error)));
  assert.equal((await replacing(new RetryLater(7))).delayMs, 7);
  assert.equal((await replacing(new Reject("no"), { attempts: 2 })).action, "release");
  assert.equal((await run((item) => item.once("a", throws(new GiveBack()), { attempts: 1 }))).action, "release");
});

test("a handler or step that retries for ever cannot run a failed step again", async (t) => {
  processWarnings(t);
  const work = t.mock.fn(fail);
  const insist = async (item) => {
    for (;;) await item.once("a", work).catch(String);
  };
  assert.match((await run(insist)).error, /^RangeError: down/);
  assert.match((await run((item) => item.once("outer", () => insist(item)))).error, /^RangeError: down/);
  assert.equal(work.mock.callCount(), 2);
});

test("a rejection does not end the job while a failed step keeps the handler from compensating", async (t) => {
  processWarnings(t);
  const verdict = await run((item) =>
    item.once("charge", refuse).catch((rejection) => item.once("undo", fail).finally(throws(rejection))),
  );
  assert.equal(verdict.action, "retry");
});

test("a step with attempts follows the task's back-off, or the longest RetryLater", async () => {
  const { action, delayMs } = await run((item) => item.once("a", fail, { attempts: 2 }), {
    retryDelayMs: 5000,
    retryOn: [],
    maxAttempts: 1,
  });
  assert.ok(action === "release" && delayMs >= 4500 && delayMs <= 5000, `${action} after ${delayMs} ms`);
  const both = (item) =>
    Promise.all([1, 9].map((ms) => item.once(`s${ms}`, throws(new RetryLater(ms)), { attempts: 2 })));
  assert.deepEqual(await run(both), { action: "release", delayMs: 9 });
});

test("a failure is bounded, and has no secrets from URLs", async () => {
  const error = new Error(`GET https://ada:pw@shop.test/pay?key=k failed\0${"é".repeat(5000)}`);
  const { output } = await run((item) =>
    item.once("a", throws(error), { attempts: 1 }).catch(({ failure }) => failure),
  );
  assert.match(output.result.message, /^GET https:\/\/shop.test\/pay failed é{900,1000}$/);
});

for (const [name, work] of Object.entries({
  step: (item) => void item.once("a", refuse),
  "async function": (item) => void (async () => await item.once("a", refuse))(),
  "Promise.all": (item) => void Promise.all([item.once("a", refuse)]),
  pause: (item) => item.pause("a", 60_000) && item.once("b", () => 1),
  "inner step": (item) => item.once("outer", () => void item.once("a", refuse)),
  "step of a round": (item) => item.loop("rounds", () => void item.once("a", refuse), 0),
})) {
  test(`a forgotten await rejects the job: ${name}`, async () => {
    const { action, error } = await run(work);
    assert.match(`${action}: ${error}`, /^reject: .*not awaited.*'a'/);
  });
}

for (const [ending, end] of Object.entries({ returns: () => 1, fails: fail, rejects: refuse })) {
  test(`a step whose function loses a race and then ${ending} rejects the job`, async () => {
    const race = async (item) => {
      const { promise: response, resolve: respond } = Promise.withResolvers();
      const charge = async () => await item.once("card", () => response.then(end));
      await Promise.race([charge(), nextTurn()]);
      await item.once("invoice", () => 1);
      setImmediate(respond);
    };
    for (const work of [race, (item) => item.loop("rounds", () => race(item), 0)]) {
      const { action, error } = await run(work);
      assert.match(`${action}: ${error}`, /^reject: .*timeout inside the step.*'card' was still running/);
    }
  });
}

test("a race with a step is refused before the step or its fallback runs", async (t) => {
  for (const combinator of ["race", "any"]) {
    const effect = t.mock.fn();
    const work = async (item) => {
      await Promise[combinator]([item.once("card", effect), nextTurn()]).catch(String);
      await item.once("invoice", effect);
    };
    const { action, error } = await run(work);
    assert.match(`${action}: ${error}`, /^reject: .*race.*inside the step 'card'/);
    assert.equal(effect.mock.callCount(), 0);
  }
});

for (const [ending, forget] of [
  ["complete", (item, later) => item.once("charge", later(String))],
  ["retry", (item, later) => item.once("charge", later(fail))],
  ["release", (item, later) => item.once("charge", later(fail), { attempts: 2 })],
  ["reject", (item, later) => item.once("charge", later(refuse))],
]) {
  test(`the next step waits for a step whose await was forgotten: ${ending}`, async (t) => {
    processWarnings(t);
    const effects = [];
    const later = (end) => () =>
      nextTurn()
        .then(nextTurn)
        .then(() => end(effects.push("charge")));
    const order = async (item) => {
      forget(item, later);
      return item.once("ship", () => effects.push("ship"));
    };
    for (const work of [
      order,
      (item) => item.once("outer", () => order(item)),
      (item) => item.loop("a", () => order(item), 0),
    ]) {
      assert.equal((await run(work)).action, ending);
      assert.deepEqual(effects.splice(0), ending === "complete" ? ["charge", "ship"] : ["charge"]);
    }
  });
}

test("no step overtakes a forgotten pause, but a step can request an expected signal", async (t) => {
  processWarnings(t);
  const mail = t.mock.fn();
  assert.equal((await run((item) => item.pause("a", 60_000) && item.once("mail", mail))).action, "reject");
  assert.equal(mail.mock.callCount(), 0);
  const asking = async (item) => {
    const approval = item.waitFor("approval");
    await item.once("mail", mail);
    await approval;
  };
  assert.deepEqual([(await run(asking)).action, mail.mock.callCount()], ["split", 1]);
});

test("inner steps can race, and Promise.all can end at a rejection", async () => {
  const steps = (item, first) => [item.once("a", first), item.once("b", () => nextTurn().then(nextTurn))];
  assert.equal((await run((item) => item.once("outer", () => Promise.race(steps(item, String))))).action, "complete");
  assert.equal((await run((item) => Promise.all(steps(item, refuse)).catch(String))).action, "complete");
});

test("a forgotten await causes a warning even if its step succeeds", async (t) => {
  const warnings = processWarnings(t);
  const order = (awaitsAll) => async (item) => {
    const steps = ["charge", "mail", "ship"].map((name) => item.once(name, () => nextTurn()));
    for (const step of awaitsAll ? steps : steps.slice(-1)) await step;
  };
  await runItem(order(true), 1, { kind: "careful" });
  await runItem(order(false), 1, { kind: "careless" });
  assert.match(warnings.join("\n"), /^a handler of 'careless' did not await a step.*$/);
});

test("a call can be awaited later, and a wait can be caught", async () => {
  const later = async (item) => {
    const calls = [item.once("a", String), Promise.all([item.once("b", refuse)])];
    await item.once("c", () => nextTurn().then(nextTurn));
    await Promise.allSettled(calls);
  };
  assert.equal((await run(later)).action, "complete");
  assert.equal((await run((item) => [item.waitFor("a"), item.waitFor("b")][0].catch(String))).action, "split");
});

bothTest("each of many optional steps gets all its attempts", async ({ tasks, serve, result }) => {
  const [task, tried] = [tasks.task("enrich"), new Set()];
  const flaky = (n) => (tried.has(n) ? 1 : tried.add(n) && fail());
  serve(
    task.handler(async (_, item) => {
      let done = 0;
      for (let n = 0; n < 15; n++) done += await item.once(`s${n}`, () => flaky(n), { attempts: 3 }).catch(() => 0);
      return [done, item.attempts];
    }),
  );
  assert.deepEqual(await result(await task.enqueue({})), [15, 1]);
});

nodeTest(
  "a worker without tasks logs a step's error, and applies the queue's back-off",
  async ({ client, newQueue, start }) => {
    const [queue, logger] = [await newQueue({ keepMs: 600_000, retryDelayMs: 3_600_000 }), recorder()];
    const { id } = await client.produce(queue, 1);
    const worker = start((item) => item.once("a", fail, { attempts: 2 }), { queues: queue, logger });
    await until(() => worker.counts.released === 1);
    const { scheduled, dueSoon } = await client.queueStats(queue);
    assert.deepEqual([scheduled, dueSoon, (await client.status(queue, id)).attempts], [1, 0, 0]);
    assert.ok(logger.find(/step failed/)[0].error instanceof RangeError);
  },
);

nodeTest("the log names a failed step that has no attempts", async ({ client, newQueue, start }) => {
  const [queue, logger] = [await newQueue({ keepMs: 600_000 }), recorder()];
  start((item) => item.once("invoice", () => assert.fail("declined")), { queues: queue, logger });
  await client.produce(queue, 1);
  await until(() => logger.find(/handler failed/).length > 0);
  assert.equal(logger.find(/error of a step/)[0].step, "invoice");
});

nodeTest("child processes follow the worker's rules", async ({ client, newQueue, start }) => {
  const queue = await newQueue({ keepMs: 600_000, retryDelayMs: 1, maxAttempts: 1, deadQueue: "" });
  const [processes, logger] = [new URL("../programs/step-handlers.js", import.meta.url), recorder()];
  start(undefined, { queues: queue, processes, concurrency: 1, failureBody: true, logger });
  const result = async (kind) => client.result(queue, (await client.produce(queue, 1, { kind })).id);
  assert.deepEqual(await result("recover"), { type: "Error", message: "declined", status: 402, body: "no funds" });
  await assert.rejects(result("swallow"), /attempts.*declined/);
  await assert.rejects(result("date"), /at would not arrive/);
  await assert.rejects(result("transaction"), /inside a database transaction/);
  assert.deepEqual([logger.find(/step failed/).length, logger.find(/tried to continue/).length], [2, 1]);
  await client.produce(queue, 1, { kind: "changed" });
  await until(() => logger.find(/the step 'quote' does not fit/).length > 0);
});

test("a renamed step takes over the rejection of the old name", async () => {
  const fake = new FakeQueue();
  const task = new Tasks("q", { keepMs: 600_000, client: fake.client }).task("t");
  const deploy = (work, options) => fake.run(new TaskWorker([task.handler((_, item) => work(item))]), options);
  const job = await task.enqueue({});
  const order = (charge) => async (item) => {
    const declined = await charge(item).catch(({ failure }) => failure);
    await item.waitFor("go");
    return declined.type === "RangeError" ? "cancelled" : item.once("ship", () => "shipped");
  };
  await deploy(order((item) => item.once("charge", fail, { attempts: 1 })));
  await job.signal("go");
  await deploy(
    order((item) => item.saved("charge", null).then((old) => item.once("pay", () => old ?? assert.fail()))),
    { compareReplays: true },
  );
  assert.equal(await job.result(), "cancelled");
});

test("a retry library around a step is warned at its first refused call", async (t) => {
  const warnings = processWarnings(t);
  const count = () => warnings.filter((each) => /tried to continue after the step '\w+-pay' failed/.test(each)).length;
  // The fake emits each warning once, so the steps have different names.
  for (const [name, options] of Object.entries({ "plain-pay": {}, "limited-pay": { attempts: 3 } })) {
    const [{ deploy }, counts] = [await deployable(), []];
    warnings.length = 0;
    let runs = 0;
    const work = async (item) => {
      for (let tries = 0; tries < 3; tries++) {
        try {
          return await item.once(name, () => runs++ || fail(), options);
        } catch {
          counts.push(count());
        }
      }
    };
    assert.equal((await deploy(work, {}, {}, {})).state, "completed");
    assert.deepEqual(counts, [0, 1, 1]);
    assert.equal(count(), 1);
  }
});
