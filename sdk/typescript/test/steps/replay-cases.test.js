// Runs each case of tests/replay.json without a crash, with a crash after each single write, and after all of them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Tasks, TaskWorker } from "querator";
import { FakeQueue } from "querator/testing";
import { runProgram, shared, TYPES, World } from "../replay-cases.js";
import { processWarnings } from "../support.js";

const PHASES = {
  waiting: /^waiting_for_signal$/,
  given_back: /^(delayed|retrying)$/,
  dead: /^dead$/,
  completed: /^completed$/,
};

/** After a crash, no write reaches the queue until the next attempt lists the checkpoints. */
function injectCrashes(client, crashesAfter) {
  const [call, counts] = [client.call.bind(client), { writes: 0 }];
  let crashed = false;
  client.call = async (name, fields) => {
    if (name === "queue.checkpoints") crashed = false;
    if (name !== "queue.checkpoint") return call(name, fields);
    const answer = crashed ? undefined : await call(name, fields);
    if ((crashed ||= crashesAfter(++counts.writes))) throw new Error("the worker has crashed");
    return answer;
  };
  return counts;
}

async function checkStage(client, id, stage) {
  const { error } = await client.status("q", id);
  assert.match(await client.phase("q", id), PHASES[stage.state]);
  for (const text of stage.error ?? []) assert.ok(error.includes(text), error);
  const records = new Map((await client.checkpoints("q", id)).map(({ name, value }) => [name, value]));
  if (stage.unreadable) assert.match(records.get("querator:unreadable").reason, new RegExp(stage.unreadable));
  for (const [name, expected] of Object.entries(stage.records ?? {})) {
    if (!expected) assert.equal(records.get(name) ?? null, null);
    for (const key in expected) assert.deepEqual(records.get(name)[key] ?? null, expected[key]);
  }
}

/** Resolves to the number of writes. */
async function runCase({ stages, payload = { total: "5" }, max_attempts = shared.queue.max_attempts }, crashesAfter) {
  const [fake, world] = [new FakeQueue(), new World()];
  const { client } = fake;
  const counts = injectCrashes(client, crashesAfter);
  await client.call("queues.put", { ...shared.queue, queue_name: "q", max_attempts });
  const { id } = await client.produce("q", payload, { kind: "case" });
  let program;
  for (const stage of stages) {
    program = stage.program ?? program;
    const { schema, retired } = TYPES[stage.arguments ?? "Base"];
    const tasks = new Tasks("q", { client });
    const handler = tasks
      .task("case", { payload: schema, retired })
      .handler((_, item) => runProgram(program, { item, world }));
    if (stage.signal) await client.signal("q", id, stage.signal, true);
    if (stage.resume) await client.redrive("q-dead", { resume: true });
    const before = world.effects.length;
    await fake.run(new TaskWorker([handler]), { forMs: 1000 * (stage.seconds ?? 100) });
    assert.deepEqual(world.effects.slice(before), stage.effects);
    await checkStage(client, id, stage);
  }
  return counts.writes;
}

for (const each of shared.cases) {
  test(each.name, async (t) => {
    processWarnings(t);
    const writes = await runCase(each, () => false);
    if (each.crashes === false || each.max_attempts) return;
    for (let point = 1; point <= writes; point++) {
      await assert.doesNotReject(
        runCase(each, (write) => write === point),
        `with a crash after write ${point}`,
      );
    }
    await runCase(each, () => true);
  });
}
