// Tests with the SDK of the last release. bin/check-compatibility builds it, and sets QUERATOR_RELEASED_SDK to its folder.
import assert from "node:assert/strict";
import * as current from "querator";
import { nodeTest, until, url } from "./support.js";

const folder = process.env.QUERATOR_RELEASED_SDK;
export const released = { ...(await import(`${folder}/index.js`)), ...(await import(`${folder}/testing.js`)) };
export const SETTINGS = { keepMs: 600_000, retryDelayMs: 1 };

export function serve(t, sdk, queue, handlers) {
  const client = new sdk.Client(url);
  const worker = new sdk.Worker(queue, handlers, { client, concurrency: 2, signals: false, logger: { warn() {} } });
  worker.run();
  t.after(() => worker.stop(0));
  return worker;
}

/** A workflow with each kind of record, and a wait for the signal `go` in the middle. */
function saga(sdk, effects, versions = new Set()) {
  const order = async (item) => {
    versions.add(sdk);
    const step = (name, work) => item.once(name, () => effects.push(`${item.payload} ${name}`) && work());
    const refuse = () => Promise.reject(new sdk.Reject("no"));
    const seen = [await step("hold", () => 7), await step("refuse", refuse).catch((error) => error.message)];
    await item.save("phase", await item.saved("phase", "held"));
    seen.push(await item.waitFor("never", { timeoutMs: 0, default: "late" }));
    seen.push(await item.gather("first", [{ kind: "part", payload: `${item.payload} first` }], { combine: () => 1 }));
    seen.push((await item.waitForAny(["go", "stop"], { timeoutMs: 600_000 })).name);
    await item.pause("rest", 50);
    await item.gather("second", [{ kind: "part", payload: `${item.payload} second` }]);
    return new sdk.Done([...seen, await step("ship", () => item.saved("phase", "lost"))]);
  };
  return { "*": order, part: (item) => effects.push(item.payload) };
}

async function finish(client, queue, jobs, effects) {
  for (const { id } of jobs) await client.signal(queue, id, "go");
  for (const { id } of jobs) assert.deepEqual(await client.result(queue, id), [7, "no", "late", 1, "go", "held"]);
  const expected = jobs.flatMap((_, n) => ["hold", "refuse", "first", "second", "ship"].map((name) => `${n} ${name}`));
  assert.deepEqual(effects.sort(), expected.sort());
}

for (const [name, first, second] of [
  ["a new worker finishes what a released worker began", released, current],
  ["a released worker finishes what a new worker began", current, released],
]) {
  nodeTest(name, async ({ client, newQueue, t }) => {
    const [queue, effects] = [await newQueue(SETTINGS), []];
    const job = await client.produce(queue, 0);
    const worker = serve(t, first, queue, saga(first, effects));
    await until(async () => (await client.awaitedSignals(queue, job.id)).includes("go"));
    await worker.stop();
    serve(t, second, queue, saga(second, effects));
    await finish(client, queue, [job], effects);
  });
}

nodeTest("both kinds of worker share a queue", async ({ client, newQueue, t }) => {
  const [queue, effects, versions, jobs] = [await newQueue(SETTINGS), [], new Set(), []];
  for (const sdk of [released, current]) serve(t, sdk, queue, saga(sdk, effects, versions));
  await until(async () => jobs.push(await client.produce(queue, jobs.length)) >= 10 && versions.size === 2);
  await finish(client, queue, jobs, effects);
});
