// The checkpoints querator:failed:N:STEP, beyond those of the recorded jobs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Reject } from "querator";
import { copyError } from "../../dist/steps/stored-errors/error-records.js";
import { deployable, redrive } from "../worlds.js";

const ROUND = { loop: "querator:loop:rounds", round: 1 };

/** A job whose step `card` has this record, and whose step `invoice` is stored. */
async function afterFallback(record, isInRound = false) {
  const world = await deployable();
  const write = (fields) => world.client.call("queue.checkpoint", { queue_name: "q", id: world.job.id, ...fields });
  if (isInRound) await write({ name: ROUND.loop, round: 1, value: "0" });
  for (const [name, value] of Object.entries({ "querator:failed:1:card": record, invoice: "invoiced" })) {
    const address = isInRound ? { name: `querator:round:rounds/1/${name}`, ...ROUND } : { name };
    await write({ ...address, value: JSON.stringify(value) });
  }
  return world;
}

test("an incomplete copy cannot lead the job to another step", async (t) => {
  const record = { message: "declined", attributes: { status: 402 }, complete: false, next: "invoice" };
  const effect = t.mock.fn();
  for (const isInRound of [false, true]) {
    for (const otherwise of [(item) => item.once("ship", effect), () => "paid"]) {
      const { client, job, deploy } = await afterFallback(record, isInRound);
      const order = (isDeclined) => (item) => {
        const pay = async () =>
          (await item.once("card", effect).catch(isDeclined)) ? item.once("invoice", effect) : otherwise(item);
        return isInRound ? item.loop("rounds", pay, 0) : pay();
      };
      const { error } = await deploy(
        order((copy) => copy.details),
        {},
        {},
        {},
      );
      assert.match(error, /incomplete copy.*'card'.*'invoice' no longer follows/);
      await redrive(client, "q-dead", { resume: true });
      await deploy(
        order((copy) => copy.status === 402),
        {},
        {},
        {},
      );
      assert.equal(await job.result(), "invoiced");
    }
  }
  assert.equal(effect.mock.callCount(), 0);
});

test("a record that was replaced by null lets its step run again", async () => {
  const { job, deploy } = await afterFallback(null);
  await deploy((item) => item.once("card", () => "charged"));
  assert.equal(await job.result(), "charged");
});

test("a copy gets its class in a process that has never seen the original", () => {
  class CardError extends Error {}
  class Unseen extends CardError {
    isFinal() {
      return this.code === 402;
    }
  }
  const copy = copyError({ message: "no", attributes: { code: 402 }, lineage: "Error/CardError/Unseen/" });
  assert.equal(copy instanceof Reject, false);
  assert.ok(copy instanceof Unseen && copy.isFinal());
  assert.equal(new CardError() instanceof Unseen, false);
});

test("copies keep built-in classes, causes and values that are not errors", () => {
  const cause = { message: "slow", attributes: { name: "TimeoutError", code: 23 }, lineage: "Error/DOMException/" };
  const failed = copyError({ message: "fetch failed", attributes: {}, lineage: "Error/TypeError/", cause });
  assert.deepEqual(
    [failed.constructor, String(failed.cause), failed.cause.code],
    [TypeError, "TimeoutError: slow", 23],
  );
  assert.deepEqual(copyError({ thrown: { status: 1 } }), { status: 1 });
});
