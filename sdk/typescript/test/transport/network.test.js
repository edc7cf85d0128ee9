// Certificates, proxies and dispatchers. The servers of these tests forward to the real node.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { after, test } from "node:test";
import { Client } from "querator";
import { Agent, getGlobalDispatcher, setGlobalDispatcher } from "undici";
import { forward, listen, nodeTest, root, runNode, until } from "../support.js";

const folder = mkdtempSync(`${tmpdir()}/querator-tls-`);
after(() => rmSync(folder, { recursive: true }));

/** The paths of a new self-signed certificate and its key. */
function certificate(name) {
  const [cert, key] = [`${folder}/${name}.pem`, `${folder}/${name}-key.pem`];
  const request = `req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -subj /CN=${name}`.split(" ");
  const files = ["-addext", "subjectAltName=IP:127.0.0.1", "-out", cert, "-keyout", key];
  execFileSync("openssl", [...request, ...files], { stdio: "pipe" });
  return { cert, key };
}

const contents = ({ cert, key }) => ({ cert: readFileSync(cert), key: readFileSync(key) });
const node = certificate("node");

function useDispatcher(t, dispatcher) {
  const before = getGlobalDispatcher();
  setGlobalDispatcher(dispatcher);
  t.after(() => setGlobalDispatcher(before));
}

for (const [name, options] of Object.entries({ "node:https": {}, fetch: { fetch } })) {
  test(`an untrusted certificate fails at once with ${name}`, async (t) => {
    const { url, server } = await listen(t, assert.fail, contents(node));
    let connections = 0;
    server.on("connection", () => connections++);
    const expected = { reason: "certificate", outcome: "not-executed", temporary: false, message: /self-signed/ };
    await assert.rejects(new Client([url, url], options).produce("q", 1), expected);
    assert.equal(connections, 2);
  });
}

nodeTest(
  "the tls option reaches the worker's thread, which reads renewed files",
  async ({ queue, start, warnings, t }) => {
    const [first, second] = [certificate("first"), certificate("second")];
    const trusting = ({ cert }) => ({ ...contents(node), ca: readFileSync(cert), requestCert: true });
    const { url, server } = await listen(t, forward, trusting(first));
    const client = new Client(url, { tls: { ca: readFileSync(node.cert), ...first } });
    const worker = start(() => {}, { client });
    await client.produce(queue, 1);
    await until(() => worker.counts.completed === 1);
    assert.deepEqual(warnings, []);

    for (const name of ["cert", "key"]) copyFileSync(second[name], first[name]);
    server.setSecureContext(trusting(second));
    server.closeAllConnections();
    // The node may give an item to the lease call that was cut, so this produces until one arrives.
    await until(async () => (await client.produce(queue, 2)) && worker.counts.completed > 1);
  },
);

const ways = [{ name: "tls.setDefaultCACertificates", setUp: "setDefaultCACertificates([ca]);" }];
// macOS and Windows keep the system's CAs in a store that a test must not change.
if (process.platform === "linux") ways.push({ name: "--use-system-ca", flags: ["--use-system-ca"] });

for (const { name, setUp = "", flags = [] } of ways) {
  nodeTest(`the worker's thread trusts a CA from ${name}`, async ({ queue, t }) => {
    t.mock.property(process, "env", { ...process.env, SSL_CERT_FILE: node.cert });
    const { url } = await listen(t, forward, contents(node));
    const text = `import { setDefaultCACertificates } from "node:tls";
      import { Client, Worker } from "querator";
      const ca = ${JSON.stringify(readFileSync(node.cert, "utf8"))};
      ${setUp}
      const client = new Client("${url}");
      await client.produce("${queue}", 1);
      const logger = { warn: (message) => console.log("outcome:", message) };
      await new Worker("${queue}", () => console.log("outcome: handled"), { client, logger }).run();`;

    const program = runNode(t, root, ...flags, "--input-type=module", "--eval", text);

    assert.equal(await program.prints(/outcome: .*/), "outcome: handled");
    await program.stops();
  });
}

test("unusable tls options are refused when the client is made", () => {
  const refused = (tls, message, url = "https://localhost") => assert.throws(() => new Client(url, { tls }), message);
  refused({ ca: `${folder}/absent.pem` }, /ENOENT/);
  refused({ cert: node.cert }, /both cert and key/);
  refused({ cert: node.cert, key: certificate("other").key }, /key values mismatch/);
  refused({ ca: Buffer.from("DER") }, /not PEM/);
  refused({ ca: node.cert }, /https:/, "http://localhost");
});

nodeTest(
  "with the option fetch, a private authority in the global dispatcher serves client and worker",
  async ({ queue, start, warnings, t }) => {
    const client = new Client((await listen(t, forward, contents(node))).url, { fetch });
    useDispatcher(t, new Agent({ connect: { ca: readFileSync(node.cert) } }));
    await client.produce(queue, 1);
    const worker = start(() => {}, { client });
    await until(() => worker.counts.completed === 1);
    assert.match(warnings.join(), /extended on the main thread/);
  },
);

nodeTest("a global dispatcher alone leaves the worker its thread", async (context) => {
  const { client, queue, start, warnings, t } = context;
  useDispatcher(t, new Agent({ connect: { ca: readFileSync(node.cert) } }));
  await client.produce(queue, 1);
  const worker = start(() => {});
  await until(() => worker.counts.completed === 1);
  assert.deepEqual(warnings, []);
});

nodeTest("NODE_USE_ENV_PROXY applies to the client and to the worker's thread", async ({ queue, t }) => {
  const paths = new Set();
  const proxy = await listen(t, (request, reply) => {
    paths.add((request.url = new URL(request.url).pathname));
    forward(request, reply);
  });
  const { url } = await listen(t, assert.fail);
  const variables = { NODE_USE_ENV_PROXY: "1", http_proxy: proxy.url, no_proxy: "", NO_PROXY: "" };
  t.mock.property(process, "env", { ...process.env, ...variables });
  const text = `import { Client, Worker } from "querator";
    const client = new Client("${url}");
    await client.produce("${queue}", 1);
    await new Worker("${queue}", () => console.log("handled"), { client, logger: { warn: () => process.exit(1) } }).run();`;

  const program = runNode(t, root, "--input-type=module", "--eval", text);

  await program.prints(/handled/);
  await program.stops();
  assert.ok(paths.has("/v1/queue.produce") && paths.has("/v1/queue.lease"));
});

// fetch is slower, and gives up on a long poll after 5 minutes.
test("fetch is not used just because the program has loaded it", async (t) => {
  const { url } = await listen(t, (request, reply) =>
    reply.end(JSON.stringify({ ...request.headers, path: request.url })),
  );
  assert.ok("user-agent" in (await (await fetch(url)).json()));
  const seen = await new Client(`${url}/behind/proxy/`).call("access.me");
  assert.deepEqual([seen["user-agent"], seen.path], [undefined, "/behind/proxy/v1/access.me"]);
});

test("a call is not executed without a connection, and unknown if its answer is cut off", async (t) => {
  const { url, server } = await listen(t, (request, reply) => reply.write("{", () => request.socket.destroy()));
  await assert.rejects(new Client(url).call("queues.create"), { code: 0, outcome: "unknown" });
  server.close();
  await assert.rejects(new Client(url, { timeoutMs: 1 }).call("queues.create"), { code: 0, outcome: "not-executed" });
});

for (const status of [401, 403, 404]) {
  nodeTest(`a proxy's page ${status} neither ends a worker nor loses a result`, async ({ client, queue, start, t }) => {
    const refused = new Set();
    const { url } = await listen(t, (request, reply) => {
      if (refused.has(request.url)) return forward(request, reply);
      refused.add(request.url);
      reply.writeHead(status).end("<html>Blocked</html>");
    });
    await client.produce(queue, 1);
    const worker = start(() => {}, { client: new Client(url) });
    await until(() => worker.counts.completed === 1);
    refused.delete("/v1/queue.extend"); // The worker checks for a cancel if it holds the item for two seconds.
    assert.deepEqual([...refused], ["/v1/queue.lease", "/v1/queue.complete"]);
  });
}

test("userAgent names the program, the SDK and its version", async (t) => {
  const { url } = await listen(t, (request, reply) => reply.end(JSON.stringify(request.headers)));
  const { version } = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8"));
  const seen = await new Client(url, { userAgent: "shop/1.2" }).call("access.me");
  assert.equal(seen["user-agent"], `shop/1.2 querator-typescript/${version.split("-")[0]}`);
  assert.throws(() => new Client(url, { userAgent: "shop\n" }), /printable ASCII/);
});
