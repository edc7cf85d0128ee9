// With any crashes, retries and waits, a workflow has the effects of its function. SEED and PROGRAMS select other programs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ALL, generate, violation } from "../programs.js";

const SEED = Number(process.env.SEED ?? 1);
const PROGRAMS = Number(process.env.PROGRAMS ?? 60);
/** Most mistakes need concurrency, so it is more frequent. */
const KINDS = [...ALL, "all", "all", "all", "loop"];
/** In the program 101, a replay fails before it reaches a fallback that has paid. */
const SEEDS = [...Array.from({ length: PROGRAMS }, (_, index) => SEED + index), 101];

for (const [when, options] of [
  ["its waits and retries", {}],
  ["each write", { compareReplays: true }],
]) {
  test(`a random workflow has the same effects with a replay after ${when}`, async (t) => {
    t.mock.method(process, "emitWarning", () => {});
    for (const seed of SEEDS) {
      const found = await violation(generate(seed, KINDS), options);
      assert.equal(found, undefined, `SEED=${seed} PROGRAMS=1: ${JSON.stringify(found)}`);
    }
  });
}
