// Builds the SDK of version 0.4.0 from the git history, and runs its workers beside today's.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as current from "querator";
import { BASIC, generate, violation } from "../programs.js";
import { nodeTest, until } from "../support.js";
import { buildRelease } from "./build-release.js";

buildRelease("4d89a924");
// This import also registers the tests that every release must pass.
const { released, serve, SETTINGS } = await import("../released-workers.js");

nodeTest("a released worker takes no new record for a step", async ({ client, newQueue, t }) => {
  const queue = await newQueue(SETTINGS);
  const { id } = await client.produce(queue, 0);
  const child = new current.Tasks(queue, { client }).task("child").job("its-id");
  const worker = serve(t, current, queue, async (item) => {
    await item.once("child", () => child);
    await item.once("card", assert.fail).catch(String);
    await item.loop("poll", () => item.once("ask", () => "new").then(() => item.waitFor("go")), 0);
  });
  await until(async () => (await client.awaitedSignals(queue, id)).includes("go"));
  await worker.stop();
  serve(t, released, queue, async ({ once }) => {
    const [handle, ...values] = await Promise.all(
      ["child", "card", "poll", "ask"].map((name) => once(name, () => "old")),
    );
    return new released.Done([handle.id, ...values]);
  });
  await client.signal(queue, id, "go");
  assert.deepEqual(await client.result(queue, id), ["its-id", "old", "old", "old"]);
});

test("the property test finds the repeated payment and the skipped charges of version 0.4.0", async () => {
  const found = [];
  for (let seed = 1; seed <= 30; seed++)
    found.push(await violation(generate(seed, [...BASIC, "cursor"]), released, {}));
  const silent = found.filter((each) => each?.state === "completed");
  assert.ok(silent.some(({ extra }) => extra.some((effect) => effect.startsWith("/fallback"))));
  assert.ok(silent.some(({ missing }) => missing.some((effect) => effect.startsWith("/cursor"))));
});
