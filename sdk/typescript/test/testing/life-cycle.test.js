// Checks the fake against tests/life-cycle.json, which a node is checked against too.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { QueratorError, Reject, RetryLater, Split, Worker } from "querator";
import { FakeQueue } from "querator/testing";

const TABLE = JSON.parse(readFileSync(new URL("../../../../tests/life-cycle.json", import.meta.url), "utf8"));
const HOUR_MS = 3_600_000;

const phaseOf = (job) => job.item.phase ?? "gone";

function contains(value, pattern) {
  if (typeof pattern !== "object") return value === pattern;
  return Object.entries(pattern).every(([name, each]) => contains(value?.[name], each));
}

/** Takes one job through the history of a row, applies an operation, and describes the outcome. */
async function trial(operation, row, grouping) {
  const fake = new FakeQueue({ strict: true });
  const job = (operation.job ?? TABLE.job)[grouping];
  const history = [...TABLE.rows[row]];
  let [id, outcome, openPart] = ["", "", ""];
  const fill = (fields) => JSON.parse(JSON.stringify(fields).replaceAll("$queue", "jobs").replaceAll("$id", id));
  const call = (name, fields) =>
    fake.client.call(name, fill(fields.dead_queue ? fields : { queue_name: "jobs", ...fields }));
  const takes = (word) => history[0] === word && history.shift();
  const find = () => call("queue.wait", { id });

  async function handle(item) {
    if (takes("step")) await item.save("step", 1);
    if (takes("hold")) await play();
    else if (takes("fail")) throw new RetryLater(HOUR_MS);
    else if (takes("reject")) throw new Reject("rejected");
    else if (takes("reject_step")) await item.once("pay", () => Promise.reject(new Reject("rejected")));
    else if (takes("split")) return new Split([{ payload: "", queue: "parts" }]);
    else if (takes("wait")) await item.waitForAny(["ok", "go"]);
    else if (takes("sleep")) await item.pause("pause", HOUR_MS);
    else takes("complete");
  }

  async function play() {
    while (history.length > 0) {
      if (takes("approve")) await call("queue.signal", { id, name: "ok", value: "1" });
      else if (takes("cancel")) await call("queue.cancel", { ids: [id] });
      else if (takes("delete")) await call("storage/items.delete", { ids: [id] });
      else if (takes("time_out")) {
        openPart = (await call("queue.parts", { id, open: true })).items[0].origin;
        await call("storage/items.run", { ids: [id], protect_joins: false });
      } else if (takes("end_part")) {
        const { items } = await call("queue.parts", { id, open: true });
        await call("queue.cancel", { queue_name: "parts", ids: [items[0].origin] });
      } else {
        const left = history.length;
        await fake.run(new Worker("jobs", handle), { forMs: 0 });
        assert.ok(history.length < left);
      }
    }
    outcome ||= await operate();
  }

  async function operate() {
    const before = await find();
    if (phaseOf(before) !== row.split(",")[0]) return `starts as ${phaseOf(before)}`;
    const response = await respond().catch((error) => (error instanceof QueratorError ? error : Promise.reject(error)));
    if (response.code === 501 && response.message.includes("use localNode")) return "unsupported";
    const answers = fill(operation.answers);
    const answer = Object.keys(answers).find((name) => contains(response, answers[name])) ?? "something else";
    const after = await find();
    const change = phaseOf(after) === phaseOf(before) || !operation.call ? "" : ` → ${phaseOf(after)}`;
    const lostSteps = before.item.has_checkpoints && !after.item.has_checkpoints && phaseOf(after) === "waiting";
    const lostPart = openPart && (await fake.client.phase("parts", openPart)) !== "waiting";
    return answer + change + (lostSteps ? " without its steps" : "") + (lostPart ? ", part cancelled" : "");
  }

  async function respond() {
    const { call: name, request } = operation;
    if (name) return call(name, { ...request, items: request.items?.map((item) => ({ ...job, ...item })) });
    await fake.run(new Worker("other", handle), { forMs: 60_000 });
    return find();
  }

  await call("queues.put", { queue_name: "parts", keep: "1h" });
  await call("queues.put", { keep: "1h", ...operation.queue });
  [id] = (await call("queue.produce", { items: [{ ...job, ...(takes("delay") && { delay: "1h" }) }] })).ids;
  await play();
  return outcome;
}

for (const [name, operation] of Object.entries(TABLE.operations)) {
  for (const grouping of ["alone", "grouped"]) {
    test(`the fake follows the table: ${name}, ${grouping}`, async () => {
      const [expected, observed] = [{}, {}];
      for (const [cell, rows] of Object.entries(operation.cells)) {
        for (const row of rows) expected[row] = operation.in_fakes ?? cell;
      }
      if (grouping === "grouped") Object.assign(expected, operation.grouped);

      for (const row of Object.keys(TABLE.rows)) observed[row] = await trial(operation, row, grouping);

      assert.deepEqual(observed, expected);
    });
  }
}

test("a deletion can skip ended jobs", async () => {
  const { client } = new FakeQueue();
  const call = (name, fields) => client.call(name, { queue_name: "jobs", ...fields });
  await call("queues.put", { keep: "1h" });
  const { ids } = await call("queue.produce", { items: [{ utf8: "a" }, { utf8: "b" }] });
  await call("queue.cancel", { ids: [ids[0]] });

  assert.deepEqual((await call("storage/items.delete", { ids, skip_ended: true })).not_found, [ids[0]]);
  assert.deepEqual((await call("storage/items.delete", { ids })).not_found, [ids[1]]);
});
