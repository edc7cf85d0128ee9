// Ordinary handlers whose replays could repeat or skip work.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { Again, Done, Tasks, Worker } from "querator";
import { FakeQueue, runItem } from "querator/testing";
import { z } from "zod";
import { nodeTest, root, until } from "../support.js";
import { bothTest, simulate } from "../worlds.js";

const DAY_MS = 86_400_000;
const COMPARE = { compareReplays: true };

class CardError extends Error {
  code = 402;
}

/** `step` notes each run in `ran`. With an error, its first run throws that error. */
function noting() {
  const ran = [];
  const step = (item, name, error) =>
    item.once(name, () => (ran.push(name) === ran.indexOf(name) + 1 && error ? Promise.reject(error) : name));
  return { ran, step };
}

test("an uncaught error beside a step and a wait is retried", async () => {
  const { ran, step } = noting();
  const { state } = await simulate(async (item) => {
    const mail = step(item, "mail", new Error("busy"));
    const ship = step(item, "ship").then(() => item.pause("rest", 1));
    for (const { reason } of await Promise.allSettled([ship, mail])) if (reason) throw reason;
  });
  assert.deepEqual([state, ran], ["completed", ["mail", "ship", "mail"]]);
});

test("a queue that does not count retries has no last attempt", async () => {
  const fake = new FakeQueue();
  await fake.client.call("queues.put", { queue_name: "q", keep: "1h", max_attempts: 2, count_retries: false });
  const { error } = await simulate((item) => item.once("card", assert.fail, { attempts: 4 }), {}, fake);
  assert.match(error, /failed after 4 attempts/);
});

bothTest("the last error of a step with attempts is a rejection", async ({ tasks, serve, result }) => {
  const task = tasks.task("charge", { retryOn: [CardError] });
  const decline = () => Promise.reject(new Error("declined"));
  serve(task.handler((options, item) => item.once("charge", decline, options).catch(String)));
  // The queue allows three attempts, which do not limit those of a step.
  for (const attempts of [2, 5]) {
    const expected = `Reject: the step 'charge' failed after ${attempts} attempts: Error: declined`;
    assert.equal(await result(await task.enqueue({ attempts })), expected);
  }
});

bothTest("a loop reminds until a signal ends its pause", async ({ client, tasks, serve, reaches, result }) => {
  const [task, keys] = [tasks.task("remind"), []];
  const remind = (item) => async (history) => {
    if (await item.pause("a-day", history.length < 2 ? 0 : DAY_MS, { signal: "approval" })) {
      return [history.length, await item.waitFor("approval", { schema: z.boolean() })];
    }
    return new Again([
      ...history,
      await item.once("mail", () => keys.push(item.stepKey("mail")) && "x".repeat(500_000)),
    ]);
  };
  serve(task.handler((_, item) => item.loop("reminders", remind(item), [])));
  const job = await task.enqueue({});
  await reaches(job, "waiting_for_signal");
  assert.deepEqual(await job.awaitedSignals(), ["approval"]);
  await job.signal("approval", true);
  assert.deepEqual([await result(job), await job.awaitedSignals()], [[2, true], []]);
  assert.deepEqual(keys, [`${job.id}/reminders/1/mail`, `${job.id}/reminders/2/mail`]);
  const names = (await client.checkpoints(tasks.queue, job.id)).map((each) => each.name);
  assert.deepEqual(names.sort(), ["approval", "querator:loop:reminders", "querator:taken:approval"]);
});

test("mistakes with loops reject the job", async () => {
  const rounds = (item, body, name = "a") => item.loop(name, async (n) => (await body(), n < 2 && new Again(n + 1)), 0);
  const approve = (item) => item.pause("rest", 1).then(() => item.waitFor("yes", { timeoutMs: 0, default: 1 }));
  for (const [handler, expected] of [
    [(item) => rounds(item, () => approve(item).catch(String)), /'yes' is used twice: round a\/1/],
    [(item) => rounds(item, () => rounds(item, String, "b")), /nested or concurrent/],
    [(item) => Promise.all([rounds(item, String), rounds(item, String, "b")]), /nested or concurrent/],
    [(item) => item.once("step", () => rounds(item, String)), /nested or concurrent/],
    [(item) => item.once("step", () => new Again(1)), /only a round/],
    [(item) => void rounds(item, String), /await the loop/],
  ]) {
    const { state, attempts, error } = await simulate(handler);
    assert.match(error, expected);
    assert.deepEqual([state, attempts], ["dead", 1]);
  }
});

test("the comparison finds a cursor that skips a pause, and accepts a race inside a step", async () => {
  const cursor = async (item) => {
    for (let n = await item.saved("n", 0); n < 3; n++) {
      await item.save("n", n + 1);
      await item.pause(`day-${n}`, DAY_MS);
    }
  };
  await assert.rejects(simulate(cursor, COMPARE), /a replay differs.*pause\("day-0"\)/);
  for (const delays of [
    [1, 20],
    [20, 1],
  ]) {
    const book = (race) => async (item) => {
      await item.once(`book-${await race(item)}`, String);
      await item.waitFor("arrival");
    };
    const inside = (item) => item.once("ask", () => Promise.race(delays.map((ms) => sleep(ms, ms))));
    assert.equal((await simulate(book(inside), COMPARE)).state, "waiting_for_signal");
  }
});

test("a string is no approval for a schema, or for a boolean default", async () => {
  const approve = async (options) => {
    const fake = new FakeQueue();
    const task = new Tasks("q", { client: fake.client }).task("order");
    const job = await task.enqueue({});
    await job.signal("approval", "False");
    await fake.run(
      new Worker(
        "q",
        task.handler((_, item) => item.waitFor("approval", options)),
      ),
    );
    return job.result();
  };
  await assert.rejects(approve({ default: false }), /rejected.*cannot decode the signal 'approval'/);
  await assert.rejects(approve({ schema: z.boolean() }), /rejected.*cannot decode the signal 'approval'/);
});

test("waits that are awaited late do not end the process, but other unhandled rejections do", async () => {
  const program = `
    import { setTimeout as sleep } from "node:timers/promises";
    import { runItem } from "querator/testing";
    process.on("unhandledRejection", (error) => process.stdout.write(error.message, () => process.exit(1)));
    const verdict = await runItem(async (item) => {
      const both = Promise.all([item.waitFor("a"), item.waitFor("b")]);
      await item.once("ask", String);
      await sleep(20);
      await both;
    }, 0);
    console.log(verdict.output.until.join());
    Promise.reject(new Error("a bug"));`;
  const running = promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], { cwd: root });
  await assert.rejects(running, { code: 1, stdout: "a,b\na bug", stderr: "" });
});

bothTest("gathers can be concurrent, and a deploy can remove or move one", async ({ tasks, serve, result }) => {
  const [parent, part, ran] = [tasks.task("parent"), tasks.task("part"), []];
  const handler = async (_, item) => {
    const gather = (name) => item.gather(name, [part.item({ name })], { combine: String });
    if (item.step < 2) await gather(["removed", "moved"][item.step]);
    return [...(await Promise.all(["a", "b", "c"].map(gather))), await gather("moved")];
  };
  serve(
    parent.handler(handler),
    part.handler(({ name }) => ran.push(name) && name),
  );
  assert.deepEqual(await result(await parent.enqueue({})), ["a", "b", "c", "moved"]);
  assert.deepEqual(ran, ["removed", "moved", "a", "b", "c"]);
});

test("a gather whose name keeps changing rejects the job", async () => {
  assert.match((await simulate((item) => item.gather(`parts-${item.step}`, []))).error, /changes in every attempt/);
});

bothTest("a step returns the handle of a job, also in a replay", async ({ tasks, serve, result }) => {
  const [order, mail] = [tasks.task("order"), tasks.task("mail")];
  const handler = async (_, item) => {
    const job = await item.once("mail", () => mail.enqueue({}));
    assert.equal((await job.status()).id, job.id);
    assert.equal(item.attempts, 2);
    return (await job.cancel()).state;
  };
  serve(
    order.handler(handler),
    mail.handler((_, item) => item.waitFor("never")),
  );
  assert.match(await result(await order.enqueue({})), /^cancell/);
});

nodeTest(
  "a result that cannot be stored is dropped if nobody can read it",
  async ({ client, queue, newQueue, start }) => {
    const queues = [queue, await newQueue({ keepMs: 60_000 })];
    for (const each of queues) await client.produceAll(each, [{ payload: 0 }, { payload: 1 }]);
    const worker = start(({ payload }) => new Done([1n, "x".repeat(70_000)][payload]), { queues });
    await until(() => worker.counts.completed + worker.counts.rejected + worker.counts.retried >= 4);
    assert.deepEqual(worker.counts, { completed: 2, rejected: 2, retried: 0, released: 0, lost: 0 });
  },
);

test("a saved value or a follow-up that cannot be stored rejects the job", async () => {
  for (const handler of [(item) => item.save("n", 1n).catch(String), () => new Done(0, { then: [{ payload: 1n }] })]) {
    const { action, error } = await runItem(handler, 0);
    assert.deepEqual([action, /cannot be stored/.test(error)], ["reject", true]);
  }
});

test("signals leave room for steps, and a full job starts no step", async () => {
  const fake = new FakeQueue();
  const { id } = await fake.client.produce("q", 0);
  for (let n = 0; n < 256; n++) await fake.client.signal("q", id, `noise-${n}`, "x".repeat(65_534));
  let runs = 0;
  const hoard = async (item) => {
    for (let n = 0; n < 20; n++) await item.once(`step-${n}`, () => ++runs && "x".repeat(1_000_000));
  };
  await fake.run(new Worker("q", hoard));
  assert.match((await fake.client.status("q", id)).error, /'step-17' cannot start.*checkpoints are full/);
  assert.equal(runs, 17);
});

nodeTest("a handler that waits for a result is warned, and can be cancelled", async (context) => {
  const { client, newQueue, start, warnings } = context;
  const queue = await newQueue({ keepMs: 60_000 });
  const [parent, child] = await client.produceAll(queue, [{ payload: "parent" }, { payload: "child" }]);
  start((item) => item.payload === "parent" && client.result(queue, child.id), { queues: queue, concurrency: 1 });
  await until(() => /use item.gather/.test(warnings.join()));
  await client.cancel(queue, parent.id);
  await client.result(queue, child.id, { timeoutMs: 60_000 });
});

nodeTest("the log explains steps that an interruption stops", async ({ client, newQueue, start, warnings }) => {
  const queue = await newQueue({ keepMs: 60_000 });
  await client.produce(queue, 0);
  const handler = ({ once, signal }) =>
    once("slow", () => until(() => signal.aborted)).catch(() => once("undo", String));
  start(handler, { queues: queue, maxRuntimeMs: 100 });
  await until(() => /ran past maxRuntimeMs.*does not run.*a retry resumes/.test(warnings.join()));
});
