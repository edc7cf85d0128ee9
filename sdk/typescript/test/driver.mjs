// The program that the scenarios in tests/sdk control. It uses the public API only.
//   driver.mjs work URLS QUEUE CONCURRENCY GRACE_MS
//   driver.mjs batches URLS QUEUE CONCURRENCY GRACE_MS BATCH_SIZE BATCH_WAIT_MS
//   driver.mjs produce URLS QUEUE CONCURRENCY
//   driver.mjs tasks URLS QUEUE CONCURRENCY GRACE_MS
//   driver.mjs enqueue URLS QUEUE CONCURRENCY
// For work and batches, QUEUE can be several names with commas between them.
// With DRIVER_PROCESSES=1, a worker runs its handlers in child processes, which import this file.
import { mkdtempSync, readFileSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Again, BatchWorker, Client, Done, GiveBack, JobCancelled, Reject, RetryLater } from "querator";
import { Tasks, TaskWorker, Worker } from "querator";

const [mode, urls, queue, concurrency, graceMs, batchSize, batchWaitMs] = process.argv.slice(2);
const client = new Client(urls);
const processes = process.env.DRIVER_PROCESSES === "1" ? import.meta.url : undefined;
const isChild = process.send !== undefined;
const seen = processes ? countsInFiles() : new Map();
const say = (line) => writeSync(1, `${line}\n`);

const FOREVER_MS = 2 ** 31 - 1;
const HOUR_MS = 3_600_000;

class Declined extends Error {
  code = 402;
}

async function sleepUnlessCancelled(item, ms) {
  try {
    await sleep(ms, undefined, { signal: item.signal });
  } catch (error) {
    say(`cancelled ${item.payload.name}`);
    if (item.cancelMessage) say(`message ${item.payload.name} ${item.cancelMessage}`);
    throw error;
  }
}

/** Runs the operations that contain others, and passes the rest to `perform`. */
async function interpret(item, text) {
  const { name } = item.payload;
  const [operation, ...fields] = text.split(":");
  const rest = fields.join(":");
  switch (operation) {
    case "try":
      return interpret(item, rest).catch(() => {});
    case "first":
      return seen.get(name) === 1 && interpret(item, rest);
    case "all":
      return Promise.all(rest.split(",").map((each) => interpret(item, each)));
    case "loop": {
      const [step, rounds, ...body] = fields;
      const round = async (n) => {
        say(`round ${name} ${n} ${item.stepKey("x")}`);
        for (const each of body.join(":").split(",")) await interpret(item, each.replaceAll("#", n));
        return n + 1 < Number(rounds) ? new Again(n + 1) : n + 1;
      };
      return say(`got ${name} ${step} ${await item.loop(step, round, 0)}`);
    }
    default:
      return perform(item, operation, ...fields);
  }
}

async function perform(item, operation, step, argument, signal) {
  const { name } = item.payload;
  const got = (value, of = step) => say(`got ${name} ${of} ${JSON.stringify(value)}`);
  const run = (of, work, options) => item.once(of, () => say(`ran ${name} ${of}`) && work(), options);
  const once = async (of, error, options) => {
    got(await run(of, () => (error ? Promise.reject(error) : { step: of }), options), of);
  };
  const catchReject = (error) => {
    if (!(error instanceof Reject)) throw error;
    say(`caught ${name} ${step} ${error.message}`);
  };
  switch (operation) {
    case "once":
      return once(step);
    case "both":
      return Promise.all([once(step), once(argument)]);
    case "reject":
      return once(step, new Reject(`rejected ${step}`)).catch(catchReject);
    case "attempts":
      return once(step, new Error(`failed ${step}`), { attempts: Number(argument) }).catch(catchReject);
    case "fallback":
      return once(step, new Declined(`declined ${step}`)).catch((error) => {
        if (!(error instanceof Declined)) throw error;
        say(`caught ${name} ${step} ${error.message} ${error.code}`);
        return once(argument);
      });
    case "alert":
      return perform(item, "flaky", step).catch((error) => once(argument).then(() => Promise.reject(error)));
    case "cleanup":
      return perform(item, "hang").catch(() => once(step));
    case "nap":
      return got(await item.pause(step, Number(argument), { signal }));
    case "flag":
      return got(await item.waitFor(step, { schema: (await import("valibot")).boolean() }));
    case "large":
      return got((await run(step, () => "x".repeat(Number(argument)))).length);
    case "slow":
      return item.once(step, () => sleepUnlessCancelled(item, FOREVER_MS));
    case "save":
      return item.save(step, "x".repeat(Number(argument)));
    case "child":
    case "result": {
      const child = await run(step, () => addTask().enqueue({ a: 1, b: 2 }, { delayMs: HOUR_MS }));
      got(child.id);
      return operation === "result" && child.result({ timeoutMs: HOUR_MS });
    }
    case "flaky":
      return once(step, item.attempts === 1 && new Error(`failed ${name}`));
    case "count": {
      const count = (await item.saved(step, 0)) + 1;
      await item.save(step, count);
      return got(count);
    }
    case "wait":
      return got(await item.waitFor(step, argument && { timeoutMs: Number(argument), default: "timeout" }));
    case "any":
      return item.waitForAny([step, argument]).then((first) => got(first.value, first.name));
    case "swallow":
      return item.waitFor(step).catch(() => {});
    case "pause":
      return item.pause(step, Number(argument));
    case "gather": {
      const part = (_, i) => ({ payload: { name: `${name}.${i + 1}`, do: "result", ms: i + 1, times: 1000 } });
      const combine = (results) => results.reduce((sum, each) => sum + each, 0);
      return got(await item.gather(step, Array.from({ length: Number(argument) }, part), { combine }));
    }
    case "fail":
      if (item.attempts === 1) throw new Error(`failed ${name}`);
      return;
    case "hang":
      if (item.attempts > 1) return;
      say(`hanging ${name}`);
      return sleepUnlessCancelled(item, FOREVER_MS);
    case "die":
      if (seen.get(name) === 1) throw new Reject(`rejected ${name}`);
  }
}

async function handle(item) {
  const { payload: job, attempts } = item;
  say(`start ${job.name} ${attempts}`);
  seen.set(job.name, (seen.get(job.name) ?? 0) + 1);
  switch (seen.get(job.name) <= job.times || job.do === "script" ? job.do : "return") {
    case "sleep":
      await sleepUnlessCancelled(item, job.ms);
      break;
    case "linger":
      await sleepUnlessCancelled(item, FOREVER_MS).catch(() => sleep(job.ms));
      return say(`lingered ${job.name}`);
    case "script":
      for (const operation of job.script) await interpret(item, operation);
      break;
    case "result":
      say(`done ${job.name}`);
      return new Done(job.ms);
    case "oversized":
      say(`done ${job.name}`);
      return new Done("x".repeat(70_000));
    case "block":
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, job.ms);
      break;
    case "fail":
      throw new Error(`failed ${job.name}`);
    case "later":
      throw new RetryLater(job.ms);
    case "giveback":
      throw new GiveBack(job.ms);
    case "reject":
      throw new Reject(`rejected ${job.name}`);
  }
  say(`done ${job.name}`);
}

/** Performs the action of an item of a batch. Resolves to the error with which the item is to be marked, if any. */
async function act(item) {
  const { payload: job, attempts } = item;
  seen.set(job.name, (seen.get(job.name) ?? 0) + 1);
  const count = ["giveback", "hold"].includes(job.do) ? seen.get(job.name) : attempts;
  switch (count <= job.times ? job.do : "return") {
    case "sleep":
      return sleepUnlessCancelled(item, job.ms);
    case "step":
      return item.once("step", () => {});
    case "crash":
      return process.exit(9);
    case "fail":
      throw new Error(`failed ${job.name}`);
    case "reject":
      throw new Reject(`rejected ${job.name}`);
    case "later":
      throw new RetryLater(job.ms);
    case "giveback":
      throw new GiveBack(job.ms);
    case "hold":
      throw new GiveBack(job.ms, { hold: true });
    case "mark-fail":
      return new Error(`failed ${job.name}`);
    case "mark-reject":
      return new Reject(`rejected ${job.name}`);
    case "mark-later":
      return new RetryLater(job.ms);
  }
}

async function handleBatch(items) {
  say(`batch ${items.map((item) => `${item.payload.name}:${item.attempts}`).join(" ")}`);
  const [done, failedGroups] = [[], new Set()];
  for (const item of items) {
    const group = item.group && JSON.stringify([item.tenant, item.group]);
    if (group && failedGroups.has(group)) continue;
    const mark = await act(item);
    if (mark) {
      item.fail(mark);
      failedGroups.add(group);
    } else {
      done.push(item.payload.name);
    }
  }
  for (const name of done) say(`done ${name}`);
}

/** Counts of deliveries that all child processes of one worker share. */
function countsInFiles() {
  const folder = (process.env.DRIVER_FOLDER ??= mkdtempSync(`${tmpdir()}/querator-driver-`));
  if (!isChild) process.on("exit", () => rmSync(folder, { recursive: true }));
  return {
    get: (name) => Number(readFileSync(`${folder}/${name}`, { encoding: "utf8", flag: "a+" })),
    set: (name, count) => writeFileSync(`${folder}/${name}`, String(count)),
  };
}

function workerOptions() {
  const port = process.env.DRIVER_HEALTH_PORT;
  const cancelGraceMs = Number(process.env.DRIVER_CANCEL_GRACE_MS);
  const limits = port && { health: `127.0.0.1:${port}`, maxRuntimeMs: 2000, cancelGraceMs };
  return { client, processes, concurrency: Number(concurrency), graceMs: Number(graceMs), ...limits };
}

async function work() {
  const running = new Worker(queue.split(","), handle, workerOptions()).run();
  say("ready");
  await running;
}

async function batches() {
  const options = { ...workerOptions(), batchSize: Number(batchSize), batchWaitMs: Number(batchWaitMs) };
  const running = new BatchWorker(queue.split(","), handleBatch, options).run();
  say("ready");
  await running;
}

async function produce() {
  const underWay = new Set();
  for await (const line of createInterface({ input: process.stdin })) {
    const job = JSON.parse(line);
    const sending = client
      .produce(queue, job)
      .then(
        () => say(`produced ${job.name}`),
        (error) => say(`refused ${job.name} ${error.message}`),
      )
      .finally(() => underWay.delete(sending));
    underWay.add(sending);
    if (underWay.size >= Number(concurrency)) await Promise.race(underWay);
  }
  await Promise.all(underWay);
}

const addTask = () => new Tasks(queue, { client }).task("add");

const adding = addTask().handler(({ a, b }) => {
  say(`added ${a} ${b}`);
  return { sum: a + b };
});

async function tasks() {
  const running = new TaskWorker([adding], workerOptions()).run();
  say("ready");
  await running;
}

async function enqueue() {
  const add = addTask();
  for await (const line of createInterface({ input: process.stdin })) {
    const [verb, a, b] = line.split(" ");
    const job = await add.enqueue({ a: Number(a), b: Number(b) }, verb === "cancel" ? { delayMs: HOUR_MS } : {});
    if (verb === "cancel") await job.cancel({ reason: "not needed" });
    try {
      say(`sum ${a} ${b} ${(await job.result({ timeoutMs: 60_000 })).sum}`);
    } catch (error) {
      if (!(error instanceof JobCancelled)) throw error;
      say(`revoked ${a} ${b} ${error.error}`);
    }
  }
}

async function exportSpans() {
  const { OTLPTraceExporter } = await import("@opentelemetry/exporter-trace-otlp-proto");
  const { resourceFromAttributes } = await import("@opentelemetry/resources");
  const { BatchSpanProcessor, NodeTracerProvider } = await import("@opentelemetry/sdk-trace-node");
  const provider = new NodeTracerProvider({
    resource: resourceFromAttributes({ "service.name": "typescript" }),
    spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
  });
  provider.register();
  return provider;
}

const provider = process.env.OTEL_EXPORTER_OTLP_ENDPOINT ? await exportSpans() : undefined;
export const handlers = mode === "tasks" ? [adding] : handle;
export const shutdown = () => provider?.shutdown();
if (!isChild) {
  await { work, batches, produce, tasks, enqueue }[mode]();
  await shutdown();
}
