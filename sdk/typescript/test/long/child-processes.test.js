// Jobs in child processes, with real hangs and crashes. The scenarios of tests/sdk also run in this mode.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { inChildProcess, Worker } from "querator";
import { alive, compileSegfault, MODULE, processTest } from "../process-support.js";
import { listen, probe, root, runNode, tapped, until } from "../support.js";

const spawns = [{}, { detached: true }];

for (const [action, stack] of Object.entries({
  spin: /at .*spin /,
  backtrack: /backtrack/,
  native: /ms$/,
  never: /ms$/,
})) {
  processTest(`a hang is killed with its programs before the job fails (${action})`, async (context) => {
    const { log, notes, serve, perform } = context;
    serve({ maxRuntimeMs: 3_600_000, cancelGraceMs: 1000 });
    const { error } = await perform(action, "limited", { spawns }).catch((dead) => dead);

    assert.deepEqual(alive([notes("pids")[0], ...notes("grandchildren")]), []);
    assert.match(error, /^the handler ran for more than 300 ms/);
    assert.match(error, stack);
    assert.equal(log.find(/its process is killed/, "error")[0].kind, "limited");
    await perform("return");
  });
}

processTest("a handler that obeys its signal leaves no programs", async ({ log, notes, serve, perform }) => {
  serve({ cancelGraceMs: 600_000 });
  await assert.rejects(perform("obey", "limited", { spawns }), /more than 300 ms/);
  assert.deepEqual([alive(notes("grandchildren")), notes("shutdowns").length, log.find(/stuck/)], [[], 1, []]);
  assert.equal(log.find(/is replaced/)[0].reason, "its job was cancelled");
  await assert.rejects(perform("exitOnCancel", "limited"), /more than 300 ms/);
  assert.match(log.find(/cancelled job has ended/)[0].error.message, /status 3/);
});

processTest(
  "a crash fails only its job, with the cause",
  async ({ client, queue, folder, notes, serve, add, perform }) => {
    compileSegfault(folder);
    serve({ concurrency: 2 });
    const neighbour = await add({ action: "obey" });
    await until(() => notes("starts").length === 1);
    for (const [action, error] of Object.entries({
      segfault: /^the job's process was killed by SIGSEGV$/,
      sigkill: /SIGKILL, possibly because it ran out of memory$/,
      exit: /exited with status 3\n[^]*faulty-tasks\.js/,
      unhandled: /exited with status 1\nRangeError: not awaited\n.*faulty-tasks\.js/,
    })) {
      await assert.rejects(perform(action, "plain", { spawns }), { error });
    }
    assert.equal((await client.status(queue, neighbour)).state, "leased");
  },
);

function runWorker(t, ...flags) {
  const text = `import { TaskWorker } from "querator";
    import { handlers } from "${MODULE}";
    await new TaskWorker(handlers, { processes: "${MODULE}", concurrency: 2, graceMs: 0, cancelGraceMs: 200 }).run();`;
  return runNode(t, root, ...flags, "--input-type=module", "--eval", text);
}

processTest("children inherit Node's flags, and report a full heap", async ({ perform, t }) => {
  const program = runWorker(t, "--max-old-space-size=64");
  await assert.rejects(perform("fillHeap"), { error: /killed by SIG[A-Z]+\nFATAL ERROR: .*heap out of memory/ });
  await program.stops();
});

processTest("children and their programs end when the worker is killed", async ({ notes, add, t }) => {
  const program = runWorker(t);
  await add({ action: "native", spawns });
  await until(() => notes("starts").length === 1 && notes("pids").length === 2);
  assert.equal(alive([...notes("pids"), ...notes("grandchildren")]).length, 4);
  program.kill();
});

if (process.platform === "linux") {
  processTest("a daemon ends with the child that started it, and with no other", async ({ notes, add, perform, t }) => {
    const program = runWorker(t);
    await add({ action: "native", daemon: true });
    await until(() => notes("starts").length === 1);
    await assert.rejects(perform("sigkill", "plain", { daemon: true }), /SIGKILL/);
    const [neighbours, own] = notes("grandchildren");
    await until(() => alive([own]).length === 0);
    assert.equal(alive([neighbours]).length, 1);
    program.kill();
  });
}

processTest("a stop kills a hung job and releases it", async ({ client, queue, notes, add, t }) => {
  const [program, id] = [runWorker(t), await add({ action: "shell" })];
  await until(() => notes("pids").length === 3);
  await program.stops();
  const { state, attempts } = await client.status(queue, id);
  assert.deepEqual([state, attempts, alive(notes("pids"))], ["waiting", 0, []]);
});

processTest(
  "a cancel or a lost lease kills a hung job",
  async ({ client, queue, notes, serve, add, result, perform }) => {
    serve();
    const id = await add({ action: "never" });
    await until(() => notes("starts").length === 1);
    await client.cancel(queue, id);
    await assert.rejects(result(id), { name: "JobCancelled" });
    await add({ action: "never" });
    await until(() => notes("starts").length === 2);
    await client.call("queue.clear", { queue_name: queue, queue: true, destructive: true });
    await perform("return");
    assert.deepEqual(alive(notes("pids").slice(0, 2)), []);
  },
);

processTest("a process is reused until it reaches a limit", async ({ log, notes, serve, perform }) => {
  serve({ maxJobsPerProcess: 3, maxMemoryPerProcess: "200MB", cancelGraceMs: 60_000 });
  const used = [];
  for (const action of ["return", "throw", "return", "leak", "return"])
    used.push(await perform(action).catch(() => {}));
  assert.deepEqual(
    used.map((each) => each && notes("pids").indexOf(String(each.pid))),
    [0, undefined, 0, 1, 2],
  );
  assert.deepEqual(notes("shutdowns"), notes("pids").slice(0, 2));
  const [jobs, memory] = log.find(/is replaced/);
  assert.match(jobs.reason, /maxJobsPerProcess/);
  assert.match(memory.reason, /\d+ bytes.*maxMemoryPerProcess/);
});

processTest("a child that exits too slowly is logged", async ({ folder, log, serve, perform }) => {
  writeFileSync(
    `${folder}/slow.mjs`,
    `export * from "${MODULE}"; export const shutdown = () => new Promise(() => {});`,
  );
  const worker = serve({ processes: `${folder}/slow.mjs` });
  await perform("return");
  await worker.stop();
  assert.match(log.find(/it is killed/)[0].reason, /more than 1000 ms; raise cancelGraceMs/);
});

for (const [trouble, cause] of Object.entries({ broken: /deploy is broken/, hanging: /startTimeoutMs/ })) {
  processTest(`the liveness probe fails while no child starts despite retries (${trouble})`, async (context) => {
    const { folder, log, serve, perform } = context;
    writeFileSync(`${folder}/${trouble}`, "");
    const worker = serve({ health: "127.0.0.1:0", startTimeoutMs: 10_000 });
    await until(() => log.find(/cannot start/).length > 1);
    await until(async () => (await probe(worker.healthPort)).every((each) => each === "503 cannot-start"));
    assert.ok(log.find(/cannot start/).some(({ error }) => cause.test(error.cause)));
    rmSync(`${folder}/${trouble}`);
    await perform("return");
    assert.deepEqual(await probe(worker.healthPort), ["200 ok", "200 ok"]);
  });
}

processTest("a module can leave a port to the parent", async ({ folder, log, serve, perform, t }) => {
  const { port } = (await listen(t)).server.address();
  const source = (condition) => `
    import { once } from "node:events";
    import { createServer } from "node:http";
    import { inChildProcess } from ${JSON.stringify(`${root}dist/cjs/index.js`)};
    export * from "${MODULE}";
    if (${condition}) await once(createServer().listen(${port}, "127.0.0.1"), "listening");`;
  writeFileSync(`${folder}/metrics.mjs`, source("true"));
  serve({ processes: `${folder}/metrics.mjs` });
  await until(() => log.find(/cannot start/).some(({ error }) => /inChildProcess/.test(error.message)));
  writeFileSync(`${folder}/metrics.mjs`, source("!inChildProcess()"));
  await perform("return");
  assert.equal(inChildProcess(), false);
});

for (const [file, text] of Object.entries({
  "handlers.tsx": "export const handlers = String;",
  "enum.mts": "enum Kind { Mail } export const handlers = String;",
})) {
  processTest(`a module that Node cannot load is reported with the remedy: ${file}`, async ({ folder, log, serve }) => {
    writeFileSync(`${folder}/${file}`, text);
    serve({ processes: `${folder}/${file}` });
    await until(() => log.find(/cannot start/).length > 0);
    assert.match(String(log.find(/cannot start/)[0].error.cause), /ts-node\/register/);
  });
}

// This is what systemd does with KillMode=mixed.
processTest("a job's program finishes if only the worker gets SIGTERM", async ({ folder, notes, add, result, t }) => {
  const text = `import { writeFileSync } from "node:fs";
    import { TaskWorker } from "querator";
    import { handlers } from "${MODULE}";
    const running = new TaskWorker(handlers, { processes: "${MODULE}", concurrency: 1, graceMs: 600_000 }).run();
    process.on("SIGTERM", () => writeFileSync(${JSON.stringify(`${folder}/proceed`)}, ""));
    await running;`;
  const [program, id] = [runNode(t, root, "--input-type=module", "--eval", text), await add({ action: "program" })];
  await until(() => notes("grandchildren").length === 1);
  await program.stops();
  assert.equal((await result(id)).attempts, 1);
});

processTest("a child that cannot start is reported, and uses no attempts", async (context) => {
  const { client, queue, folder, log, serve, add, result } = context;
  writeFileSync(`${folder}/broken`, "");
  const worker = serve({ health: "127.0.0.1:0" });
  for (const round of ["at the start", "after an idle process was killed"]) {
    const [id, before] = [await add({ action: "return" }), log.find(/cannot start/).length];
    await until(() => log.find(/cannot start/, "error").length > before);
    await until(async () => (await client.status(queue, id)).state === "waiting");
    assert.deepEqual(await probe(worker.healthPort), ["200 ok", "503 starting"], round);
    rmSync(`${folder}/broken`);
    const { pid, attempts } = await result(id);
    assert.equal(attempts, 1, round);
    writeFileSync(`${folder}/broken`, "");
    process.kill(pid, "SIGKILL");
  }
  assert.equal(log.find(/cannot start/)[0].error.cause.message, "the deploy is broken");
});

processTest("steps, progress, middleware and errors work", async (context) => {
  const { client, queue, log, notes, serve, add, perform } = context;
  serve({ cancelGraceMs: 60_000 });
  const id = await add({ action: "workflow" });
  await assert.rejects(perform("throw"), { error: /^RangeError: no paper; caused by Error: tray 2\n.*faulty-tasks/ });
  await client.signal(queue, id, "go");
  await until(async () => (await client.status(queue, id)).progress === '{"page":3}');
  await client.cancel(queue, id, { reason: "too late" });
  await until(() => notes("steps").length === 2);

  assert.deepEqual(notes("steps"), ["middleware", "too late"]);
  const [{ error }] = log.find(/failed permanently/, "error");
  assert.deepEqual([error.name, error.code, error.cause.message], ["RangeError", "EPAPER", "tray 2"]);
  assert.match(error.stack, /faulty-tasks\.js/);
});

processTest("a module that does not fit its worker is reported", async ({ folder, log, serve }) => {
  const runsWorker = `new (require(${JSON.stringify(root)}).Worker)("q", String).run();`;
  const cases = [
    [/must export 'handlers'/, "exports.other = 1;"],
    [/lack the worker's handler for 'b'/, "module.exports = { handlers: { a() {} } };", {}, { b() {} }],
    [/must export it as 'middleware'/, "exports.handlers = String;", { middleware: [(_, next) => next()] }],
    [/a child process cannot run a worker/, `exports.handlers = String; ${runsWorker}`],
  ];
  for (const [message, source, options, handlers] of cases) {
    writeFileSync(`${folder}/handlers.cjs`, source);
    const worker = serve({ processes: `${folder}/handlers.cjs`, ...options }, handlers);
    await until(() => log.find(/child process/, "error").some(({ error }) => message.test(error.cause)));
    await worker.stop();
  }
});

processTest("a handler's span continues the producer's trace", async ({ client, queue, folder, notes, serve }) => {
  const source = `
    const otel = require(${JSON.stringify(`${root}node_modules/@opentelemetry/sdk-trace-node`)});
    const note = (file, text) => require("fs").appendFileSync(__dirname + file, text + "\\n");
    const exporter = new otel.InMemorySpanExporter();
    new otel.NodeTracerProvider({ spanProcessors: [new otel.SimpleSpanProcessor(exporter)] }).register();
    exports.handlers = () => note("/pids", process.pid);
    exports.shutdown = () => exporter.getFinishedSpans().map((span) => note("/spans", span.spanContext().traceId));`;
  writeFileSync(`${folder}/traced.cjs`, source);
  await client.produce(queue, 1, { headers: { traceparent: `00-${"a".repeat(32)}-${"b".repeat(16)}-01` } });
  serve({ processes: `${folder}/traced.cjs`, maxJobsPerProcess: 1, cancelGraceMs: 60_000 });
  await until(() => notes("spans").length > 0);
  assert.deepEqual(notes("spans"), ["a".repeat(32)]);
});

processTest("a crash costs prefetched jobs no attempt", async ({ client, queue, notes, serve, t }) => {
  await client.updateQueue(queue, { maxAttempts: 3, retryDelayMs: 3_600_000 });
  const job = (_, name) => ({ kind: "plain", payload: { name, action: name === 100 ? "exit" : "return" } });
  await client.produceAll(queue, Array.from({ length: 200 }, job));
  // With a stopped clock, the worker counts as fast on any machine.
  const [tap, now] = [tapped(), performance.now()];
  t.mock.method(performance, "now", () => now);
  const worker = serve({ client: tap.client });
  await until(() => worker.counts.completed === 199 && worker.counts.retried === 1);
  assert.equal(notes("starts").length, 200);
  assert.ok(tap.calls.some((call) => call.batch_size > 1));
});

test("bad options are refused", () => {
  for (const [options, message] of [
    [{ processes: 4 }, /concurrency sets the number/],
    [{ processes: "absent.js" }, /absent\.js does not exist/],
    [{ startTimeoutMs: 5 }, /needs the option processes/],
    [{ processes: MODULE, startTimeoutMs: 0 }, /startTimeoutMs must/],
    [{ maxJobsPerProcess: 5 }, /need the option processes/],
    [{ processes: MODULE, maxJobsPerProcess: 0 }, /1 or more/],
    [{ processes: MODULE, maxMemoryPerProcess: 500 }, /such as "500MB"/],
    [{ processes: MODULE, maxMemoryPerProcess: "5 apples" }, /such as "500MB"/],
  ]) {
    assert.throws(() => new Worker("q", options), message);
  }
});
