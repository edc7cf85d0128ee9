// Generates small workflows, and compares their effects with and without replays.
import { setImmediate as nextTurn } from "node:timers/promises";
import { Again, Done, Reject, Worker } from "querator";
import { FakeQueue } from "querator/testing";

export const ALL = [
  "step",
  "reject",
  "fallback",
  "flaky",
  "nested",
  "pause",
  "signal",
  "timeout",
  "gather",
  "for",
  "all",
  "cursor",
  "again",
  "attempts",
  "nap",
  "loop",
];

class Declined extends Error {
  code = 402;
}

/** A program is a list of statements, and each statement has a unique name and two blocks that it may run. */
export function generate(seed, kinds) {
  let [state, names] = [seed * 7919, 0];
  const below = (bound) => (state = (state * 48_271) % 2_147_483_647) % bound;
  const block = (depth, allowed) =>
    Array.from({ length: depth === 0 ? 0 : 1 + below(depth) }, () => {
      const kind = allowed[below(allowed.length)];
      // Loops cannot be nested or concurrent, and a cursor would reject most programs if it were frequent.
      const inner = allowed.filter((each) => each !== "cursor" && !(each === "loop" && ["all", "loop"].includes(kind)));
      return { kind, name: `${kind}${names++}`, first: block(depth - 1, inner), second: block(depth - 1, inner) };
    });
  return block(3 + (seed % 5 === 0), kinds);
}

/** Returns a handler that runs the program. `effects` gets each run of a step, and what the handler had seen before it. */
function handlerOf(program, effects, { retries }) {
  const runs = new Map();
  return async (item) => {
    const keyOf = (name) => item.stepKey(name).slice(item.origin.length);
    const step = (name, seen, work = () => name) =>
      item.once(name, () => {
        const key = keyOf(name);
        runs.set(key, (runs.get(key) ?? 0) + 1);
        // The error of such a step fails the attempt, so it may run again.
        if (retries && name.startsWith("flaky") && runs.get(key) === 1) throw new Error("try again");
        effects.push(`${key} after ${seen}`);
        return work();
      });
    // A crash can repeat a step whose error is not stored yet, but not once its fallback has run.
    const decline = (name, fallback) =>
      item.once(
        name,
        () => {
          if (!runs.has(keyOf(fallback))) throw new Declined("declined");
          effects.push(`${keyOf(name)} paid again`);
        },
        { attempts: 1 },
      );
    const catching = (type, handle) => (error) => (error instanceof type ? handle(error) : Promise.reject(error));
    const block = async (statements, place, seen) => {
      for (const each of statements) seen = await statement(each, place, seen);
      return seen;
    };
    const statement = async ({ kind, name: base, first, second }, place, seen) => {
      const [name, signal] = [base + place.index, base + place.index + place.round];
      const recover = (error) => block(first, place, `${error.message} ${error.code}`);
      switch (kind) {
        case "step":
        case "flaky":
          return step(name, seen, () => nextTurn(name));
        case "reject":
          return step(name, seen, () => Promise.reject(new Reject("no"))).catch(catching(Reject, recover));
        case "fallback": {
          const pay = ({ failure }) => step(`${name}-bank`, failure.code).then(() => recover(failure));
          return decline(name, `${name}-bank`).catch(catching(Reject, pay));
        }
        case "again":
          // A step's error ends the attempt, so the second step must never run.
          return step(`flaky-${name}`, seen).catch(() => step(name, seen));
        case "attempts": {
          const failing = item.once(name, () => Promise.reject(new Declined("declined")), { attempts: 2 });
          return failing.catch(catching(Reject, () => block(first, place, "gave up")));
        }
        case "nested":
          return item.once(name, () => step(`${name}-inner`, seen));
        case "pause":
          return item.pause(name, 1000).then(() => seen);
        case "nap":
          return item.pause(name, 1000, { signal });
        case "signal":
          return item.waitFor(signal);
        case "timeout":
          return item.waitFor(signal, { timeoutMs: 1000, default: "late" });
        case "gather":
          return item.gather(name, [{ payload: `${signal} after ${seen}`, kind: "part" }]);
        case "all":
          return Promise.all([block(first, place, seen), block(second, place, seen)]);
        case "for":
          for (const n of [0, 1]) seen = await block(first, { ...place, index: `${place.index}-${n}` }, seen);
          return seen;
        case "cursor":
          for (let n = await item.saved(name, 0); n < 3; n++) {
            await step(`${name}-charge`, n);
            await item.save(name, n + 1);
          }
          return seen;
        case "loop": {
          const round = async ([n, before]) => {
            const after = await block(first, { ...place, round: `@${n}` }, before);
            return n < 2 ? new Again([n + 1, after]) : after;
          };
          return item.loop(name, round, [0, seen]);
        }
      }
    };
    await step("end", await block(program, { index: "", round: "" }, "start"));
  };
}

/** Runs a program as a plain function, without the SDK's steps. */
async function runStraight(program) {
  const effects = [];
  let prefix = "";
  const reject = ({ message, code }) => Promise.reject(Object.assign(new Reject(), { failure: { message, code } }));
  const item = {
    origin: "",
    stepKey: (name) => `${prefix}/${name}`,
    once: async (_, work, { attempts } = {}) => (attempts ? Promise.resolve().then(work).catch(reject) : work()),
    save: async () => {},
    saved: async (_, fallback) => fallback,
    pause: async () => false,
    waitFor: async (name, options) => options?.default ?? name,
    gather: async (_, parts) => parts.map(({ payload }) => effects.push(payload) && payload),
    async loop(name, round, state, number = 1) {
      prefix = `/${name}/${number}`;
      const returned = await round(state).finally(() => (prefix = ""));
      return returned instanceof Again ? this.loop(name, round, returned.state, number + 1) : returned;
    },
  };
  await handlerOf(program, effects, { retries: false })(item);
  return effects;
}

async function runInFake(program, options) {
  const [fake, effects, awaited] = [new FakeQueue(), [], new Set()];
  const handler = handlerOf(program, effects, { retries: true });
  const worker = new Worker("q", {
    "*": (item) =>
      handler({ ...item, waitFor: (name, limit) => (limit ?? awaited.add(name)) && item.waitFor(name, limit) }),
    part: ({ payload }) => effects.push(payload) && new Done(payload),
  });
  await fake.client.putQueue("q", { keepMs: 1000, maxAttempts: 100 });
  const { id } = await fake.client.produce("q", null);
  await fake.run(worker, options);
  for (const name of awaited) {
    if ((await fake.client.status("q", id)).state === "dead") break;
    await fake.client.signal("q", id, name, name);
    await fake.run(worker, options);
  }
  return { ...(await fake.client.status("q", id)), effects };
}

/** Resolves to nothing if the job has the same effects as the plain function, or if it is refused for its cursor. */
export async function violation(program, options) {
  const expected = await runStraight(program);
  const hasCursor = program.some(({ kind }) => kind === "cursor");
  const { state, error, effects = [] } = await runInFake(program, options).catch((thrown) => ({ error: thrown.stack }));
  const [missing, extra] = [without(expected, effects), without(effects, expected)];
  const isRefused = hasCursor && /'cursor\d+-charge' is used twice|a replay differs.*cursor\d+-charge/.test(error);
  const isRight = extra.length === 0 && (state === "completed" ? missing.length === 0 : isRefused);
  return isRight ? undefined : { state, error, missing, extra };
}

/** Each of `others` removes one equal value. */
function without(values, others) {
  return others.reduce((left, each) => (left.includes(each) ? left.toSpliced(left.indexOf(each), 1) : left), values);
}
