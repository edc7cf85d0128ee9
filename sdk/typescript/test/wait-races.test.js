// A race with a wait is refused, because its loser would make the job wait.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Reject, Tasks } from "querator";
import { runItem } from "querator/testing";
import { processWarnings, until } from "./support.js";
import { deployable } from "./worlds.js";

const approval = (item) => item.waitFor("approval");
const deadline = (item) => item.pause("deadline", 2000);

for (const [name, racers] of Object.entries({
  "a signal and a pause": (item) => [approval(item), deadline(item)],
  "two signals": (item) => [approval(item), item.waitFor("refusal")],
  "promises that follow from waits": (item) => [approval(item).then(() => true), deadline(item).then(() => false)],
})) {
  test(`a race of ${name} is refused before its next step`, async (t) => {
    for (const combinator of ["race", "any"]) {
      const [{ deploy }, effect] = [await deployable(), t.mock.fn()];
      const { state, error } = await deploy(async (item) => {
        await Promise[combinator](racers(item)).catch(String);
        await item.once("release", effect);
      });
      assert.match(`${state}: ${error}`, /^dead: .*a wait takes part in a race.*timeoutMs.*waitForAny.*'approval'/);
      assert.equal(effect.mock.callCount(), 0);
    }
  });
}

test("the earlier modes only warn of a race with a wait", async (t) => {
  const warnings = processWarnings(t);
  const handler = new Tasks("q").task("t").handler((_, item) => Promise.race([approval(item), deadline(item)]));
  assert.equal((await runItem(handler, {})).action, "split");
  await until(() => /would refuse.*a wait takes part in a race/.test(warnings.join()));
});

test("a race of async functions that wait keeps its winner, and is logged", async (t) => {
  const [{ job, deploy }, effects, warnings] = [await deployable(), [], processWarnings(t)];
  const work = async (item) => {
    const isApproved = await Promise.race([approval, deadline].map(async (wait) => await wait(item)));
    await item.once(isApproved ? "charge" : "release", () => effects.push(isApproved ? "charge" : "release"));
  };
  assert.equal((await deploy(work)).state, "waiting_for_signal");
  assert.match(warnings.join(), /returned before its wait 'approval'.*timeoutMs.*waitForAny/);
  await job.signal("approval", true);
  assert.equal((await deploy(work)).state, "completed");
  assert.deepEqual(effects, ["release"]);
});

test("waits in Promise.all are no race, even if a branch ends it early", async (t) => {
  processWarnings(t);
  for (const isApproved of [true, false]) {
    const { job, deploy } = await deployable();
    const work = (item) => {
      const check = approval(item).then((value) => value || Promise.reject(new Reject("refused")));
      return Promise.all([check, deadline(item)]).then(String, (error) => assert.ok(error instanceof Error));
    };
    await job.signal("approval", isApproved);
    assert.equal((await deploy(work)).state, "completed");
  }
});
