// What a worker logs and stores of the errors of real HTTP clients.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { format } from "node:util";
import axios from "axios";
import { Reject, RetryLater } from "querator";
import { runItem } from "querator/testing";
import { listen, nodeTest, processWarnings, recorder, until } from "../support.js";
import { deployable } from "../worlds.js";

const TOKEN = "s3cr3t";
const headers = { authorization: `Bearer ${TOKEN}` };

/** Starts a payment service that declines every card. */
async function declining(t) {
  const { url } = await listen(t, (_, reply) => reply.writeHead(402, { "set-cookie": TOKEN }).end('{"why":"funds"}'));
  return { url, charge: () => axios.post(url, { card: TOKEN }, { headers, proxy: false }) };
}

nodeTest("neither the console nor the node gets a request's credentials", async ({ client, newQueue, start, t }) => {
  const { url, charge } = await declining(t);
  const [error, lines] = [await charge().catch((thrown) => thrown), []];
  const forms = [
    error,
    new Error("payment failed", { cause: error }),
    new AggregateError([error, new Error("other")]),
    new Reject("declined", { cause: error.response }),
    { failed: [error] },
    error.response,
    await fetch(url, { headers }),
    await fetch(url.replace("//", `//ada:${TOKEN}@`)).catch((thrown) => thrown),
    await fetch(url, { headers: { authorization: `Bearer ${TOKEN}\n1` } }).catch((thrown) => thrown),
  ];
  for (const level of ["warn", "error"]) t.mock.method(console, level, (...values) => lines.push(format(...values)));
  const queue = await newQueue({ keepMs: 600_000, maxAttempts: 1, deadQueue: "" });
  const jobs = await client.produceAll(
    queue,
    forms.map((_, payload) => ({ payload })),
  );
  start((item) => item.once("charge", () => Promise.reject(forms[item.payload])), {
    queues: queue,
    logger: undefined,
  });
  await until(() => lines.filter((line) => /failed permanently/.test(line)).length === forms.length);

  for (const { id } of jobs) lines.push((await client.status(queue, id)).error);
  assert.doesNotMatch(lines.join(), new RegExp(TOKEN));
  assert.match(lines.join(), /\[cause\]: .*Request failed with status code 402\n +at /);
  assert.ok(lines.every((line) => line.split("\n").length < 60));
});

nodeTest("a custom logger gets the original error", async ({ client, queue, start, t }) => {
  const [{ charge }, logger] = [await declining(t), recorder()];
  await client.produce(queue, 1);
  start(charge, { logger });
  await until(() => logger.find(/handler failed/).length > 0);
  assert.equal(logger.find(/handler failed/)[0].error.response.status, 402);
});

/** The failure that a handler sees, which must be the same in the first run and in each replay. */
async function failureOf(work, options) {
  const seen = [];
  const { records } = await (
    await deployable()
  ).deploy(async (item) => {
    await item.once("charge", work, { attempts: 2 }).catch((error) => error instanceof Reject && seen.push(error));
    await item.pause("rest", 1000);
  }, options);
  for (const { failure, cause } of seen) assert.deepEqual([failure, cause], [seen[1].failure, undefined]);
  assert.doesNotMatch(JSON.stringify(records), new RegExp(TOKEN));
  return seen[0].failure;
}

test("the credentials in an error's text are masked as in the other SDKs", async () => {
  const { masked, unchanged } = JSON.parse(
    readFileSync(new URL("../../../../tests/credentials.json", import.meta.url)),
  );
  for (const [text, stored] of [...masked, ...unchanged.map((each) => [each, each])]) {
    assert.equal((await runItem(() => Promise.reject(new Error(text)), 1)).error, `Error: ${stored}`);
  }
  assert.equal((await failureOf(() => Promise.reject(new Error(headers.authorization)))).message, "Bearer ***");
});

test("the text of every kind of error is masked", async () => {
  const text = "page_token=abc";
  for (const thrown of [new Error(text), new Reject(text), new Reject(new Error(text)), new RetryLater(1000, text)]) {
    assert.match((await runItem(() => Promise.reject(thrown), 1)).error, /^(Error: )?page_token=\*\*\*$/);
  }
});

test("a Reject describes the error of Axios", async (t) => {
  const { charge } = await declining(t);
  const expected = {
    type: "AxiosError",
    message: "Request failed with status code 402",
    status: 402,
    code: "ERR_BAD_REQUEST",
  };
  assert.deepEqual(await failureOf(charge), expected);
  assert.deepEqual(await failureOf(() => charge().catch((error) => Promise.reject(new Reject(error)))), expected);
  assert.deepEqual(await failureOf(charge, { failureBody: true }), { ...expected, body: '{"why":"funds"}' });
});

test("a Reject describes the errors and responses of fetch", async (t) => {
  const [{ url }, broken] = [await declining(t), await listen(t, (call) => call.socket.destroy())];
  const { type, code } = await failureOf(() => fetch(broken.url, { headers }));
  assert.match(`${type} ${code}`, /^TypeError (UND_ERR_SOCKET|ECONNRESET)$/);
  const declined = async () => Promise.reject(new Reject("declined", { cause: await fetch(url, { headers }) }));
  const { status, body } = await failureOf(declined, { failureBody: true });
  assert.deepEqual([status, body], [402, undefined]);
});

test("an order whose card was declined is not shipped", async (t) => {
  const [{ charge }, warnings] = [await declining(t), processWarnings(t)];
  const ended = await (
    await deployable()
  ).deploy(async (item) => {
    const declined = await item.once("charge", charge).catch((error) => error.response?.status === 402);
    await item.pause("rest", 1000);
    if (!declined) await item.once("ship", () => true);
  });
  assert.deepEqual([ended.state, ended.records.ship], ["dead", undefined]);
  assert.equal(warnings.filter((each) => /tried to continue after the step 'charge'/.test(each)).length, 1);
  assert.doesNotMatch(JSON.stringify(ended), new RegExp(TOKEN));
});
