import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as http from "node:http";
import * as https from "node:https";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Client, Worker } from "querator";
import { localNode } from "querator/testing";

const { QUERATOR_TEST_URL, QUERATOR_COMMAND } = process.env;
const own = !QUERATOR_TEST_URL && QUERATOR_COMMAND ? await localNode() : undefined;
after(() => own?.stop());

/** A test may stop `performance.now`, and `until` must still give up. */
const realNow = performance.now.bind(performance);

export const url = own?.url ?? QUERATOR_TEST_URL;
export const root = fileURLToPath(new URL("..", import.meta.url));

/** A test with a real node and a new queue. `start` runs a worker on that queue, or on the option `queues`. */
export function nodeTest(name, body, timeout = 120_000) {
  test(name, { skip: !url && "set QUERATOR_TEST_URL or QUERATOR_COMMAND", timeout }, async (t) => {
    const [client, queue, warnings, workers] = [new Client(url), `ts-${crypto.randomUUID()}`, [], []];
    const start = (handler, { queues = queue, ...options } = {}) => {
      const logger = { warn: (message) => warnings.push(message) };
      const worker = new Worker(queues, handler, { client, logger, signals: false, ...options });
      workers.push(worker);
      worker.run();
      return worker;
    };
    const created = [queue];
    const newQueue = async (options, suffix = "") => {
      const name = `${queue}-${created.length}${suffix}`;
      await client.createQueue(name, { deadQueue: "", ...options });
      created.unshift(name);
      return name;
    };
    await client.createQueue(queue, { deadQueue: "", retryDelayMs: 1 });
    t.after(async () => {
      await Promise.all(workers.map((worker) => worker.stop(0)));
      for (const name of created) await client.deleteQueue(name, { force: true });
    });
    await body({ client, queue, newQueue, start, warnings, t });
  });
}

export async function until(condition, limitMs = 60_000) {
  const deadline = realNow() + limitMs;
  while (!(await condition())) {
    assert.ok(realNow() < deadline, `never true: ${condition}`);
    await sleep(10);
  }
}

export async function stored(client, queue) {
  const { items = [] } = await client.call("storage/items.list", { queue_name: queue, limit: 5000 });
  return items.map((item) => item.id);
}

/** A client that notes its calls. `answer(send, number)` decides what each one gets. */
export function tapped(answer = (send) => send(), { urls = url, ...options } = {}) {
  const calls = [];
  const tap = async (target, request) => {
    calls.push({ target, headers: request.headers, ...JSON.parse(request.body ?? "{}") });
    return answer(() => fetch(target, request), calls.length);
  };
  return { client: new Client(urls, { ...options, fetch: tap }), calls };
}

export const refusal = (code, details) => Response.json({ code, message: "refused", details }, { status: code });

/** Starts a server for the length of a test; with `tls`, an HTTPS server. */
export async function listen(t, respond, tls) {
  const server = (tls ? https.createServer(tls, respond) : http.createServer(respond)).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  return { server, url: `http${tls ? "s" : ""}://127.0.0.1:${server.address().port}` };
}

/** Passes a request on to the node. With `status`, the node's answer is replaced by that status. */
export function forward(call, reply, status) {
  const passed = http.request(url + call.url, { method: call.method, headers: call.headers, agent: false }, (answer) =>
    status ? reply.writeHead(status).end() : answer.pipe(reply.writeHead(answer.statusCode)),
  );
  call.pipe(passed).on("error", () => reply.destroy());
  reply.on("close", () => passed.destroy());
}

/** Runs Node with `args` for the length of a test. */
export function runNode(t, cwd, ...args) {
  const env = { ...process.env, QUERATOR_URL: url, PORT: "0" };
  const child = spawn(process.execPath, args, { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
  let [output, log] = ["", ""];
  child.stderr.on("data", (text) => ((log += text), process.stderr.write(text)));
  child.stdout.on("data", (text) => (output += text));
  t.after(() => child.kill("SIGKILL"));
  return {
    prints: (pattern) => until(() => pattern.test(output)).then(() => pattern.exec(output)[0]),
    logs: (pattern) => until(() => pattern.test(log)),
    stops: async () => assert.deepEqual(child.kill() && (await once(child, "exit")), [0, null]),
    kill: () => child.kill("SIGKILL"),
    hasEnded: () => child.exitCode !== null || child.signalCode !== null,
  };
}

/** A logger for workers. `find` returns the values of the matching records. */
export function recorder() {
  const records = [];
  const record = (level) => (message, values) => records.push({ level, message, values });
  const find = (pattern, level) =>
    records.filter((each) => pattern.test(each.message) && (!level || each.level === level)).map((each) => each.values);
  return { warn: record("warn"), error: record("error"), find };
}

/** The answers of a worker's liveness and readiness probes, such as `200 ok`. */
export function probe(port) {
  const ask = async (name) => {
    const answer = await fetch(`http://127.0.0.1:${port}/health/${name}`);
    return `${answer.status} ${(await answer.text()).trim()}`;
  };
  return Promise.all(["live", "ready"].map(ask));
}

/** Collects the process warnings for the length of a test. */
export function processWarnings(t) {
  const messages = [];
  t.mock.method(process, "emitWarning", (message) => messages.push(message));
  return messages;
}
