// Interprets the programs of tests/replay.json, which all SDKs share.
import { readFileSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Again, Reject } from "querator";
import { z } from "zod";

export const shared = JSON.parse(readFileSync(new URL("../../../tests/replay.json", import.meta.url), "utf8"));

const base = z.object({ total: z.string() });
export const TYPES = {
  Base: { schema: base },
  Optional: { schema: base.extend({ refunded: z.string().optional() }) },
  Required: { schema: base.extend({ refunded: z.string() }) },
  Renamed: { schema: base.extend({ refund: z.string() }) },
  Retired: { schema: base, retired: ["refunded"] },
};

class Declined extends Error {
  message = shared.declined.message;
  status = shared.declined.status;
  code = shared.declined.code;
}

/** What the steps of one job have done outside the queue. */
export class World {
  effects = [];
  #runs = new Map();

  countRun(name) {
    return this.#runs.set(name, (this.#runs.get(name) ?? 0) + 1).get(name);
  }
}

/** `place` has the item and the world, and in a block also the caught error, or the round and its state. */
export async function runProgram(operations, place) {
  for (const each of operations) await OPERATIONS[each.op](each, place);
}

async function work({ name, after, fails = 0, rejects, type }, { world, round = "" }) {
  if (after) {
    do await nextTurn();
    while (!world.effects.includes(after));
  }
  const isDeclined = world.countRun(name + round) <= fails;
  world.effects.push(name + round + (isDeclined || rejects ? "!" : ""));
  if (isDeclined) throw new Declined();
  if (rejects) throw new Reject("refused", rejects === "with_cause" ? { cause: new Declined() } : {});
  return shared.types[type]?.sample;
}

const OPERATIONS = {
  step(step, place) {
    const run = () => (step.body ? runProgram(step.body, place) : work(step, place));
    return place.item.once(step.name, run, { attempts: step.attempts, ...TYPES[step.type] });
  },
  try: ({ body, catch: wanted, then }, place) =>
    runProgram(body, place).catch((caught) => {
      if (caught instanceof Reject !== (wanted === "reject")) throw caught;
      return runProgram(then, { ...place, caught });
    }),
  rethrow: (_, { caught }) => Promise.reject(caught),
  if_declined: ({ body }, place) => (place.caught.failure ?? place.caught).status === 402 && runProgram(body, place),
  reject: ({ name }) => Promise.reject(new Reject(name)),
  fail: ({ name }, { world }) => world.countRun(name) === 1 && Promise.reject(new Error(name)),
  pause: ({ name }, { item }) => item.pause(name, 1000),
  wait: ({ name }, { item, round = "" }) => item.waitFor(name + round),
  parallel: ({ branches }, place) => Promise.all(branches.map((branch) => runProgram(branch, place))),
  loop({ name, rounds, body, type = "Base" }, place) {
    const { sample } = shared.types[type];
    const round = async (state) => {
      const number = Number(state.total);
      await runProgram(body, { ...place, state, round: `@${number}` });
      return number < rounds ? new Again({ ...sample, total: String(number + 1) }) : null;
    };
    return place.item.loop(name, round, { ...(type !== "Optional" && sample), total: "1" }, TYPES[type]);
  },
  unless_refunded: ({ body }, place) => place.state.refunded !== "yes" && runProgram(body, place),
};
