// What a worker logs and stores of the errors of real HTTP clients.
import assert from "node:assert/strict";
import { format } from "node:util";
import axios from "axios";
import { Reject } from "querator";
import { listen, nodeTest, recorder, until } from "./support.js";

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
  ];
  for (const level of ["warn", "error"]) t.mock.method(console, level, (...values) => lines.push(format(...values)));
  const queue = await newQueue({ keepMs: 600_000, maxAttempts: 1, deadQueue: "" });
  const jobs = await client.produceAll(
    queue,
    forms.map((_, payload) => ({ payload })),
  );
  start((item) => item.once("charge", () => Promise.reject(forms[item.payload])), { queues: queue, logger: undefined });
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
