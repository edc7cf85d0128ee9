// The producer's or the worker's process of one side: role.js producer|worker SIDE ADDRESSES
import assert from "node:assert/strict";
import { SIDES } from "./sides.js";

const TASKS = 16;
const TEXT = "x".repeat(80); // The payload has about 100 bytes.
const SAMPLE_EVERY = 199;
const [role, side, addresses] = process.argv.slice(2);

const resultOf = (n) => ({ invoice: n });

/**
 * Each request is a number of seconds to add jobs for. The reply is the number of jobs added in all rounds so far. The
 * request "verify" checks the stored results of a sample of the jobs, and its reply is the size of that sample.
 */
async function producer() {
  const add = await SIDES[side].producer(JSON.parse(addresses), side);
  const sample = new Map();
  let added = 0;
  return async (request) => {
    if (request === "verify") {
      for (const [n, readResult] of sample) assert.deepEqual(await readResult(), resultOf(n));
      return sample.size;
    }
    const end = performance.now() + request * 1000;
    const task = async () => {
      while (performance.now() < end) {
        const n = added++;
        const readResult = await add({ n, text: TEXT });
        if (SIDES[side].keeps && n % SAMPLE_EVERY === 0) sample.set(n, readResult);
      }
    };
    await Promise.all(Array.from({ length: TASKS }, task));
    return added;
  };
}

/** Each request is a number of jobs. The reply is sent when every one of them has been handled. */
async function worker() {
  const early = new Set();
  let next = 0;
  let onProgress = () => {};
  const wake = await SIDES[side].worker(JSON.parse(addresses), side, ({ n }) => {
    early.add(n);
    while (early.delete(next)) next++;
    onProgress();
    return resultOf(n);
  });
  return (added) =>
    new Promise((resolve) => {
      onProgress = () => next >= added && resolve(next);
      onProgress();
      wake?.();
    });
}

const reply = await { producer, worker }[role]();
process.on("message", async (request) => process.send(await reply(request)));
process.on("disconnect", () => process.exit());
process.send("ready");
