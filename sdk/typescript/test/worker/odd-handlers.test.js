// Nothing that a handler returns, throws or reports stops its worker or harms another item.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client, Done, RetryLater, Split } from "querator";
import { FakeQueue, runItem } from "querator/testing";
import { nodeTest, processWarnings, refusal, until, url } from "../support.js";

const SEED = Number(process.env.SEED ?? 1);
const USES = [
  (value) => value,
  (value) => new Done(value),
  (payload) => new Done(0, { then: [{ payload }] }),
  (reference) => new Done(0, { then: [{ payload: 0, reference }] }),
  (value) => new Done(0, { then: [{ payload: 0, headers: { value } }] }),
  (tenant) => new Split([{ payload: 0, tenant }]),
  (memo) => new Split([], { memo }),
  (value, item) => item.progress(value),
  (value) => Promise.reject(value),
  (cause) => Promise.reject(new Error("outer", { cause })),
  (value) => Promise.reject(new RetryLater(0, value)),
  (delayMs) => Promise.reject(Object.assign(new RetryLater(0), { delayMs })),
];
const healthy = () => new Done("fine", { then: [{ payload: 0 }] });

/** Returns a function that gives a whole number below its argument (the Park-Miller generator). */
function seeded(state) {
  return (bound) => (state = (state * 48_271) % 2_147_483_647) % bound;
}

function oddValues(below) {
  const pick = (values) => values[below(values.length)];
  const letters = [...'a \n"\\\0é😀\ud83d'];
  const texts = Array.from({ length: 8 }, () => (pick(letters) + pick(letters)).repeat(pick([1, 150, 2500])));
  const [cycle, { proxy, revoke }] = [[], Proxy.revocable({}, {})];
  cycle.push(cycle);
  revoke();
  const values = [...texts, "\ud83d", "x".repeat(70_000), new Uint8Array(3), NaN, 1n, Symbol(), () => 1, cycle, proxy];
  return [...values, { in: [pick(values)] }, [pick(values)]];
}

/** Gives each behaviour the first attempt of an item, and resolves to the errors of those that failed, by index. */
async function attemptsOf({ client, queue, start }, behaviours, options) {
  const [errors, seen] = [{}, new Set()];
  const handler = (item) => {
    if (item.parent || item.step) return;
    if (seen.has(item.payload)) return void (errors[item.payload] = item.error);
    seen.add(item.payload);
    return behaviours[item.payload](item);
  };
  await client.produceAll(
    queue,
    behaviours.map((_, payload) => ({ payload })),
  );
  const worker = start(handler, { concurrency: 50, ...options });
  await until(async () => {
    const { waiting, leased, scheduled } = await client.queueStats(queue);
    const allRan = seen.size === behaviours.length && worker.counts.retried === Object.keys(errors).length;
    return allRan && waiting + leased + scheduled === 0;
  });
  await worker.stop();
  assert.equal(worker.counts.lost, 0);
  return errors;
}

nodeTest(`an attempt fails in a worker only if it fails alone in runItem (SEED=${SEED})`, async (context) => {
  processWarnings(context.t);
  const below = seeded(SEED);
  const odd = USES.flatMap((use) => oddValues(below).map((value) => (item) => use(value, item)));
  const behaviours = Array(50).fill(healthy);
  for (const each of odd) behaviours.splice(below(behaviours.length), 0, each);
  const verdicts = await Promise.all(behaviours.map((each) => runItem(each, 0)));
  const failing = Object.keys(verdicts).filter((index) => verdicts[index].action === "retry");

  assert.ok(failing.length > 0 && failing.length < odd.length);
  assert.deepEqual(Object.keys(await attemptsOf(context, behaviours)), failing);
});

nodeTest("follow-ups that the node refuses fail only their own item", async (context) => {
  const refused = [
    [{ payload: 0, queue: `${context.queue}-absent` }],
    [{ payload: new Uint8Array(30_000_000) }],
    Array(10_001).fill({ payload: 0 }),
  ].map((then) => () => new Done(0, { then }));
  const errors = await attemptsOf(context, [...refused, ...Array(10).fill(healthy)]);
  assert.deepEqual(Object.keys(errors), ["0", "1", "2"]);
  assert.match(errors[1], /body exceeds/);
});

nodeTest("a forbidden follow-up fails only its own item", async (context) => {
  const forbid = async (target, request) => (request.body.includes('"secret"') ? refusal(403) : fetch(target, request));
  const behaviours = [() => new Done(0, { then: [{ payload: 0, queue: "secret" }] }), ...Array(10).fill(healthy)];
  const errors = await attemptsOf(context, behaviours, { client: new Client(url, { fetch: forbid }) });
  assert.deepEqual(errors, { 0: "refused" });
});

test("the error says what a result may be", async () => {
  for (const [result, message] of [
    ["é".repeat(35_000), /a result is up to 64 KiB of JSON, but this one has 70002 bytes/],
    [new Uint8Array(3), /the Uint8Array loses|not an instance of Uint8Array/],
  ]) {
    assert.match((await runItem(() => new Done(result), 0)).error, message);
    assert.throws(() => new FakeQueue().setResult("q", result), message);
  }
  assert.equal((await runItem(() => new Done("x".repeat(65_534)), 0)).action, "complete");
});

nodeTest("the error for a large payload explains the limit", async ({ client, queue }) => {
  for (const each of [client, new FakeQueue().client]) {
    const message = /^request body exceeds 5.0MB limit; .*base64.*http.produce-body-max/;
    await assert.rejects(each.produce(queue, new Uint8Array(4_000_000)), { message });
  }
});
