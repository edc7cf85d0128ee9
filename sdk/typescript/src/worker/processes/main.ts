// The entry point of a child process. It runs one job at a time, and reaches the nodes through its worker.
import type { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Worker as Thread } from "node:worker_threads";
import { startThread } from "../../base/threads.js";
import { LocalExecutor, type Execution, type WorkerLinks } from "../handler-runner.js";
import type { Start } from "../loop-protocol.js";
import { importHandlers, routerOf, type HandlerModule } from "./handler-module.js";
import { IS_CHILD, packError, unpackError, WATCHDOG_FD } from "./protocol.js";
import type { ChildSettings, Envelope, FromChild, ToChild } from "./protocol.js";
import { killOtherGroups, killTree, MARK_VARIABLE } from "./tree.js";

const mark = process.env[MARK_VARIABLE];
const calls = new Map<number, { resolve(value: unknown): void; reject(error: unknown): void }>();
let loaded: { settings: ChildSettings; exported: HandlerModule; executor: LocalExecutor } | undefined;
let execution: Execution | undefined;
let callCount = 0;
let jobCount = 0;

const links: WorkerLinks = {
  started: (key, maxRuntimeMs) => send({ type: "started", key, maxRuntimeMs }),
  progress: (key, text) => send({ type: "progress", key, text }),
  warn: (message, { error, ...values }) =>
    send({ type: "warn", message, values, error: error === undefined ? undefined : packError(error) }),
  call: (key, name, fields) =>
    new Promise((resolve, reject) => {
      send({ type: "call", id: ++callCount, key, name, fields });
      calls.set(callCount, { resolve, reject });
    }),
};

function send(message: FromChild): void {
  process.send!({ querator: message } satisfies Envelope);
}

async function receive(message: ToChild): Promise<void> {
  switch (message.type) {
    case "load":
      return load(message.settings);
    case "start":
      return run(message);
    case "interrupt":
      return execution?.interrupt(message.reason, message.cancelMessage);
    case "answer": {
      const call = calls.get(message.id);
      calls.delete(message.id);
      return message.error === undefined ? call?.resolve(message.value) : call?.reject(unpackError(message.error));
    }
    case "exit":
      return exit();
  }
}

async function load(settings: ChildSettings): Promise<void> {
  // Without the rest of the environment, the thread does not load the modules that NODE_OPTIONS names.
  const env = { [MARK_VARIABLE]: mark };
  const watching = startThread(
    (options) => new Thread(new URL("./watchdog.js", import.meta.url), { ...options, env }),
    WATCHDOG_FD,
  );
  const [exported] = await Promise.all([importHandlers(settings.module), watching]);
  const router = routerOf(exported, settings);
  loaded = { settings, exported, executor: new LocalExecutor(router, settings, links) };
  send({ type: "ready", routes: router.describe() });
}

async function run(start: Start): Promise<void> {
  execution = loaded!.executor.execute(start);
  const ending = await execution.ended;
  // A rejection that the handler has left unhandled ends the process now, and so fails this job instead of the next.
  await nextTurn();
  execution = undefined;
  if (ending.failure) ending.failure.thrown = packError(ending.failure.thrown);
  jobCount++;
  send({ type: "ended", ending, spent: reachedLimit(loaded!.settings) });
}

function reachedLimit({ maxJobs = Infinity, maxMemoryBytes }: ChildSettings): string | undefined {
  const bytes = maxMemoryBytes === undefined ? 0 : process.memoryUsage.rss();
  if (bytes > (maxMemoryBytes ?? Infinity)) return `it uses ${bytes} bytes, which is more than maxMemoryPerProcess`;
  return jobCount >= maxJobs ? "it has reached maxJobsPerProcess" : undefined;
}

async function exit(): Promise<void> {
  try {
    await loaded?.exported.shutdown?.();
  } catch (error) {
    links.warn("the shutdown function of a child process failed", { error });
  }
  for (const stream of [process.stdout, process.stderr]) await new Promise((resolve) => stream.write("", resolve));
  process.exit(0);
}

function fail(error: unknown): void {
  send({ type: "exiting", error: packError(error) });
  process.exit(1);
}

/** After a crash of this process, the worker could not otherwise find a program that was started with `detached`. */
function reportProgram(program: ChildProcess): void {
  program.once("spawn", () => send({ type: "program", pid: program.pid!, running: true }));
  program.once("exit", () => send({ type: "program", pid: program.pid!, running: false }));
}

Reflect.set(globalThis, IS_CHILD, true);
subscribe("child_process", (event) => reportProgram((event as { process: ChildProcess }).process));
// Supervisors such as systemd signal every process of a service. The worker decides when its children end.
for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => {});
process.on("message", (message: ToChild) => void receive(message).catch(fail));
// Sending fails only if the worker has died.
for (const event of ["disconnect", "error"]) process.on(event, () => killTree(process.pid, mark));
process.on("uncaughtExceptionMonitor", (error) => send({ type: "exiting", error: packError(error) }));
process.on("exit", () => {
  send({ type: "exiting", error: packError(new Error("process.exit() was called")) });
  killOtherGroups(process.pid, mark);
});
