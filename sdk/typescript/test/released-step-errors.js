// Previous release: workers of 0.8.0 in each of their modes and today's workers read what the others have stored.
// bin/check-compatibility builds that SDK, and sets QUERATOR_RELEASED_SDK to its folder.
import assert from "node:assert/strict";
import * as current from "querator";
import { nodeTest, until, url } from "./support.js";

const released = await import(`${process.env.QUERATOR_RELEASED_SDK}/index.js`);
const SETTINGS = { keepMs: 600_000, retryDelayMs: 1 };
const EFFECTS = ["card", "card", "invoice", "poll", "poll", "ship"];

function serve(t, sdk, queue, work, strict = sdk === released ? "0.6" : undefined) {
  const tasks = new sdk.Tasks(queue, { client: new sdk.Client(url), strict });
  const handler = tasks.task("order").handler((_, item) => work(item, sdk));
  const worker = new sdk.TaskWorker([handler], { concurrency: 1, signals: false, logger: { warn() {} } });
  worker.run();
  t.after(() => worker.stop(0));
  return worker;
}

/** Without `attempts`, the handler catches the card's own error, as only a released worker can. */
function saga(effects, attempts, versions = new Set()) {
  return async (item, sdk) => {
    versions.add(sdk);
    const note = (name) => (effects[item.origin] ??= []).push(name);
    const step = (name) => item.once(name, () => note(name));
    const decline = () => note("card") && Promise.reject(new Error("declined"));
    await item.once("card", decline, { attempts }).catch(() => step("invoice"));
    await item.loop("polls", (n) => step("poll").then(() => (n === 0 ? new sdk.Again(1) : item.waitFor("go"))), 0);
    await step("ship");
  };
}

for (const [name, first, second, attempts, expected, strict] of [
  ["a waiting job moves to today's SDK", released, current, 2, EFFECTS],
  ["a waiting job moves back to the release", current, released, 2, EFFECTS],
  ["a waiting job with a caught error moves to today's SDK", released, current, undefined, EFFECTS.slice(1), true],
]) {
  nodeTest(name, async ({ client, newQueue, t }) => {
    const [queue, effects] = [await newQueue(SETTINGS), {}];
    const { id } = await client.produce(queue, {}, { kind: "order" });
    const worker = serve(t, first, queue, saga(effects, attempts), strict);
    await until(async () => (await client.awaitedSignals(queue, id)).includes("go"));
    await worker.stop();
    serve(t, second, queue, saga(effects, 2));
    await client.signal(queue, id, "go");
    await client.result(queue, id);
    assert.deepEqual(effects[id], expected);
  });
}

nodeTest("released workers and today's workers share a queue", async ({ client, newQueue, t }) => {
  const [queue, effects, versions, jobs] = [await newQueue(SETTINGS), {}, new Set(), []];
  for (const sdk of [released, current]) serve(t, sdk, queue, saga(effects, 2, versions));
  await until(async () => jobs.push(await client.produce(queue, {}, { kind: "order" })) >= 10 && versions.size === 2);
  for (const { id } of jobs) await client.signal(queue, id, "go");
  for (const { id } of jobs) {
    await client.result(queue, id);
    assert.deepEqual(effects[id], EFFECTS);
  }
});
