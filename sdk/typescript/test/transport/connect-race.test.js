// A load balancer that sends some connections to a lost machine.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import dns from "node:dns";
import { once } from "node:events";
import { connect, Socket } from "node:net";
import { describe, test } from "node:test";
import { Worker } from "node:worker_threads";
import { Client } from "querator";
import { listen, until } from "../support.js";

/** Returns the port of a listener with a full backlog, which drops every SYN. Its thread is blocked. */
async function lostMachine(t, address = { host: "127.0.0.1", port: 0 }) {
  const source = `
    const server = require("node:net").createServer().listen(${JSON.stringify({ ...address, backlog: 1 })}, () => {
      require("node:worker_threads").parentPort.postMessage(server.address().port);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    });`;
  const thread = new Worker(source, { eval: true });
  const [port] = await once(thread, "message");
  const queued = [connect(port, address.host), connect(port, address.host)];
  t.after(() => (queued.forEach((each) => each.destroy()), thread.terminate()));
  await Promise.all(queued.map((each) => once(each, "connect")));
  return port;
}

async function healthyMachine(t, tls) {
  const requests = [];
  const { server, url } = await listen(t, (request, reply) => (requests.push(request.url), reply.end("{}")), tls);
  return { url, requests, port: server.address().port };
}

async function refusingMachine(t) {
  const { server } = await listen(t, assert.fail);
  const { port } = server.address();
  server.close();
  return port;
}

/** Sends each attempt to the next port, or to the last. Returns the sockets of the attempts. */
function route(t, ...ports) {
  const [attempts, original] = [[], Socket.prototype.connect];
  t.mock.method(Socket.prototype, "connect", function (...args) {
    const [options, connected] = args.flat();
    const port = ports[Math.min(attempts.push(this), ports.length) - 1];
    return original.call(this, { ...options, port }, connected);
  });
  return attempts;
}

const destroyed = (attempts) => attempts.map((each) => each.destroyed);

describe("connecting", { skip: process.platform !== "linux" && "relies on the size of Linux's backlog" }, () => {
  test("a later attempt wins although another was refused", async (t) => {
    const { url, port, requests } = await healthyMachine(t);
    const attempts = route(t, await lostMachine(t), await refusingMachine(t), port);
    await new Client(url.replace("127.0.0.1", "localhost"), { timeoutMs: 9000 }).call("queues.create");
    assert.deepEqual([destroyed(attempts), requests], [[true, true, false], ["/v1/queues.create"]]);
  });

  test("a name's next address is tried if its first is silent", async (t) => {
    const { port, requests } = await healthyMachine(t);
    await lostMachine(t, { host: "127.0.0.2", port });
    const addresses = ["127.0.0.2", "127.0.0.1"].map((address) => ({ address, family: 4 }));
    const lookup = t.mock.method(dns, "lookup", (_, { all }, found) =>
      setImmediate(() => (all ? found(null, addresses) : found(null, addresses[0].address, 4))),
    );
    t.mock.method(globalThis, "setInterval", () => undefined); // Only the first attempt can connect now.
    await new Client(`http://localhost:${port}`, { timeoutMs: 9000 }).call("queues.create");
    assert.deepEqual([lookup.mock.callCount(), requests], [1, ["/v1/queues.create"]]);
  });

  test("a later attempt wins with TLS", async (t) => {
    const request = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -subj /CN=node -keyout -";
    const options = `${request} -addext subjectAltName=IP:127.0.0.1`.split(" ");
    const pem = execFileSync("openssl", options, { stdio: "pipe" });
    const { url, port } = await healthyMachine(t, { cert: pem, key: pem });
    const attempts = route(t, await lostMachine(t), port);
    await new Client(url, { tls: { ca: pem }, timeoutMs: 9000 }).call("queues.create");
    assert.deepEqual(destroyed(attempts), [true, false]);
  });

  test("the twelfth attempt starts before the connection times out", async (t) => {
    const { url, port } = await healthyMachine(t);
    const attempts = route(t, ...Array(11).fill(await lostMachine(t)), port);
    await new Client(url, { timeoutMs: 9000 }).call("queues.create");
    assert.deepEqual(destroyed(attempts), [...Array(11).fill(true), false]);
  });

  test("a slow response starts no other attempt", async (t) => {
    const { url, server } = await listen(t, (_, reply) => setTimeout(() => reply.end("{}"), 1200));
    const attempts = route(t, server.address().port);
    await new Client(url).call("queues.create");
    assert.equal(attempts.length, 1);
  });

  test("a refusal ends the race without waiting for another attempt", async (t) => {
    const { url, port } = await healthyMachine(t);
    const attempts = route(t, await refusingMachine(t), port);
    t.mock.method(globalThis, "setInterval", () => undefined); // Only the client's own retry can connect now.
    await new Client(url, { timeoutMs: 9000 }).call("queues.create");
    assert.deepEqual(destroyed(attempts), [true, false]);
  });

  test("the timeout closes every attempt, and the call is not executed", async (t) => {
    const port = await lostMachine(t);
    const attempts = route(t, port);
    const call = new Client(`http://127.0.0.1:${port}`, { timeoutMs: 2500 }).call("queues.create");
    const rejected = assert.rejects(call, { outcome: "not-executed", message: /timed out/ });
    await until(() => attempts.length > 1, 5000);
    await rejected;
    assert.ok(!destroyed(attempts).includes(false));
  });
});
