// The module that the child processes of the tests import. TEST_FOLDER holds their notes, and TEST_QUEUE names their queue.
import { execFileSync, spawn } from "node:child_process";
import { pbkdf2Sync } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, existsSync } from "node:fs";
import { Tasks } from "querator";

const { TEST_FOLDER: folder, TEST_QUEUE: queue } = process.env;
const note = (file, text) => appendFileSync(`${folder}/${file}`, `${text}\n`);
const never = () => new Promise(() => {});
const leaked = [];

if (existsSync(`${folder}/broken`)) throw new Error("the deploy is broken");
if (process.send) note("pids", process.pid);
if (existsSync(`${folder}/hanging`)) await never();

const actions = {
  return() {},
  never,
  spin() {
    for (;;);
  },
  backtrack: () => /(a+)+$/.test(`${"a".repeat(80)}b`),
  native: () => pbkdf2Sync("", "", 2 ** 31 - 1, 64, "sha512"),
  shell: () => execFileSync("sh", ["-c", 'echo $$ >>"$TEST_FOLDER/pids"; exec sleep 600']),
  obey: ({ signal }) => signal.aborted || once(signal, "abort"),
  exitOnCancel: (item) => Promise.resolve(actions.obey(item)).then(actions.exit),
  program: () =>
    execFileSync("sh", ["-c", "echo $$ >>grandchildren; until [ -e proceed ]; do sleep 0.1; done"], { cwd: folder }),
  segfault() {
    if (existsSync(`${folder}/segfault.node`)) process.dlopen({ exports: {} }, `${folder}/segfault.node`);
    else process.kill(process.pid, "SIGSEGV");
    return never();
  },
  sigkill: () => process.kill(process.pid, "SIGKILL"),
  exit: () => process.exit(3),
  leak: () => void leaked.push(Buffer.alloc(200_000_000, 1)),
  fillHeap() {
    for (;;) leaked.push(Array(1_000_000).fill(1));
  },
  unhandled: () => void Promise.reject(new RangeError("not awaited")),
  throw() {
    throw Object.assign(new RangeError("no paper", { cause: new Error("tray 2") }), { code: "EPAPER" });
  },
  async workflow(item) {
    process.send("ready"); // Programs for pm2 do that.
    await item.once("first", () => note("steps", item.layer));
    await item.waitFor("go");
    item.progress({ page: 3 });
    await once(item.signal, "abort");
    note("steps", item.cancelMessage);
  },
};

async function perform({ action, name = action, spawns = [], daemon }, item) {
  if (daemon)
    execFileSync("setsid", ["sh", "-c", 'sleep 600 & echo $! >>"$TEST_FOLDER/grandchildren"'], { stdio: "ignore" });
  for (const options of spawns) {
    const program = spawn("sleep", ["600"], { stdio: "ignore", ...options });
    note("grandchildren", program.pid);
    await once(program, "spawn");
  }
  note("starts", name);
  await actions[action](item);
  return { pid: process.pid, attempts: item.attempts };
}

const tasks = new Tasks(queue);

export const handlers = [
  tasks.task("plain").handler(perform),
  tasks.task("limited", { maxRuntimeMs: 300 }).handler(perform),
];
export const middleware = [(item, next) => ((item.layer = "middleware"), next())];
export const shutdown = () => note("shutdowns", process.pid);
