// A handler must not return without the loser of a race, which could make the job wait for ever.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Reject } from "querator";
import { processWarnings } from "../support.js";
import { deployable } from "../worlds.js";

const approval = (item) => item.waitFor("approval");
const deadline = (item) => item.pause("deadline", 2000);

const LOST = /^dead: .*the wait 'approval', which has lost a race.*timeoutMs.*waitForAny/;

for (const [name, racers] of Object.entries({
  "a signal and a pause": (item) => [approval(item), deadline(item)],
  "two signals": (item) => [approval(item), item.waitFor("refusal")],
  "promises that follow from waits": (item) => [approval(item).then(() => true), deadline(item).then(() => false)],
})) {
  test(`a race of ${name} is refused if it leaves its loser behind`, async () => {
    for (const combinator of ["race", "any"]) {
      const [{ job, deploy }, effects] = [await deployable(), []];
      await job.signal("refusal", false);
      const { state, error } = await deploy(async (item) => {
        const step = (await Promise[combinator](racers(item))) ? "charge" : "release";
        await item.once(step, () => effects.push(step));
      });
      assert.match(`${state}: ${error}`, LOST);
      assert.deepEqual(effects, ["release"]);
    }
  });
}

for (const [name, loser] of Object.entries({
  "a pause": deadline,
  "a wait with a timeout": (item) => item.waitFor("refusal", { timeoutMs: 2000, default: false }),
  "a wait for several signals with a timeout": (item) => item.waitForAny(["veto"], { timeoutMs: 2000 }),
})) {
  test(`a job completes with a warning if ${name} has lost a race`, async (t) => {
    const [{ job, deploy }, effects, warnings] = [await deployable(), [], processWarnings(t)];
    await job.signal("approval", true);
    const { state } = await deploy(async (item) => {
      const step = (await Promise.race([approval(item), loser(item)])) ? "charge" : "release";
      await item.once(step, () => effects.push(step));
    });
    assert.deepEqual([state, effects], ["completed", ["charge"]]);
    assert.match(warnings.join(), /returned before its wait '(deadline|refusal|veto)'/);
  });
}

test("a race keeps its winner if the loser ends while the job waits for something else", async () => {
  const [{ job, deploy }, effects] = [await deployable(), []];
  const work = async (item) => {
    const step = (await Promise.race([approval(item), deadline(item)])) ? "charge" : "release";
    await item.once(step, () => effects.push(step));
    await item.waitFor("go");
  };
  await deploy(work);
  await job.signal("approval", true);
  await job.signal("go", true);
  assert.equal((await deploy(work)).state, "completed");
  assert.deepEqual(effects, ["release"]);
});

test("a pool may race its waits if it awaits all of them", async (t) => {
  const [{ job, deploy }, effects, warnings] = [await deployable(), [], processWarnings(t)];
  const work = async (item) => {
    const pool = new Map(["a", "b", "c"].map((name) => [name, item.waitFor(name).then(() => name)]));
    for (let number = 0; pool.size > 0; number++) {
      const name = await Promise.race(pool.values());
      pool.delete(name);
      await item.once(`handle-${number}`, () => effects.push(name));
    }
  };
  const states = [];
  for (const name of ["c", "a", "b"]) {
    await job.signal(name, true);
    states.push((await deploy(work)).state);
  }
  assert.deepEqual(states, ["waiting_for_signal", "waiting_for_signal", "completed"]);
  assert.deepEqual(effects, ["c", "a", "b"]);
  assert.deepEqual(warnings, []);
});

test("a pool that a rejection ends early still compensates", async (t) => {
  processWarnings(t);
  const [{ deploy }, undo] = [await deployable(), t.mock.fn()];
  const { state } = await deploy(async (item) => {
    try {
      await Promise.race([item.waitFor("a", { timeoutMs: 1000 }), item.pause("b", 5000)]);
    } catch (error) {
      if (!(error instanceof Reject)) throw error;
      await item.once("undo", undo);
    }
  });
  assert.deepEqual([state, undo.mock.callCount()], ["completed", 1]);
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
