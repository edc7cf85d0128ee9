// After any crash, a concurrent workflow has the effects of one uninterrupted run. SEED and PROGRAMS select other programs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Reject, Worker } from "querator";
import { FakeQueue } from "querator/testing";

const SEED = Number(process.env.SEED ?? 1);
const PROGRAMS = Number(process.env.PROGRAMS ?? 6);
const WAITS = ["pause", "reminder", "signal", "timeout"];
const LEAVES = ["step", "step", "step", "numbered", "nested", "reject", "attempts", "throw", ...WAITS];
const FORKS = ["all", "allSettled"];

/** A statement has a kind, a unique name, a delay, and the branches that it runs concurrently. */
function generate(seed) {
  let [state, names] = [seed * 7919, 0];
  const below = (bound) => (state = (state * 48_271) % 2_147_483_647) % bound;
  const several = (count, make) => Array.from({ length: count }, make);
  const statement = (depth) => {
    const kinds = depth === 0 || (depth < 3 && below(5) === 0) ? FORKS : LEAVES;
    const [kind, name, delay] = [kinds[below(kinds.length)], `n${names++}`, below(12)];
    const branches = several(kinds === FORKS ? 2 + below(2) : 0, () =>
      several(1 + below(3), () => statement(depth + 1)),
    );
    return { kind, name, delay, branches };
  };
  return statement(0);
}

/** The waits that get a signal. Some of those with a time limit get none. */
function signalsOf({ kind, name, delay, branches }) {
  const isSent = kind === "signal" || (WAITS.includes(kind) && delay % 3 === 0);
  return isSent ? [name] : branches.flat().flatMap(signalsOf);
}

/**
 * Each effect names the outcomes of all steps and waits that the handler had seen, so it changes with any change of their
 * order. `calls` has the effects that the latest attempt has asked for. In the attempt with the effect number `crashAt`, no
 * later step is stored. A signal arrives while a step runs, or while the job waits.
 */
async function run(program, { crashAt, ...options }) {
  const [effects, unsent, fake] = [[], signalsOf(program), new FakeQueue()];
  await fake.client.putQueue("q", { keepMs: 60_000, maxAttempts: 100, retryDelayMs: 1 });
  const { id } = await fake.client.produce("q", null);
  const send = (name) => name && fake.client.signal("q", id, name, "sent");
  let calls;
  const handler = async (item) => {
    const [seen, started] = [[], []];
    let [number, hasCrashed] = [0, false];
    calls = [];
    const watch = (name, outcome) =>
      outcome.then(
        (value) => seen.push(`${name}=${value}`),
        (error) => {
          seen.push(`no ${name}`);
          throw error;
        },
      );
    const step = (name, delay, end = () => delay, stepOptions = {}) => {
      const effect = `${name} after ${seen}`;
      calls.push(effect);
      const work = async () => {
        for (let turn = 0; turn < (delay * item.attempts) % 12; turn++) await nextTurn();
        if (delay % 4 === 0) await send(unsent.pop());
        hasCrashed ||= effects.length === crashAt;
        effects.push(effect);
        if (hasCrashed && !stepOptions.attempts) throw new Error("crashed");
        return end();
      };
      return watch(name, item.once(name, work, stepOptions));
    };
    const block = async (statements) => {
      for (const each of statements) await statement(each);
    };
    const statement = async ({ kind, name, delay, branches }) => {
      const ms = 1000 * (delay >> 1);
      switch (kind) {
        case "step":
          return step(name, delay);
        case "numbered":
          return step(`upload-${number++}`, delay);
        case "nested":
          return step(name, delay, () => item.once(`${name}-inner`, () => delay));
        case "reject":
          return step(name, delay, () => Promise.reject(new Reject(name)));
        case "attempts":
          return step(name, delay, () => Promise.reject(new Error(name)), { attempts: 2 });
        case "throw":
          throw new Reject(name);
        case "pause":
          return watch(name, item.pause(name, ms));
        case "reminder":
          return watch(name, item.pause(name, ms, { signal: name }));
        case "signal":
          return watch(name, delay % 2 ? item.waitFor(name) : item.waitForAny([name, "never"]));
        case "timeout":
          return watch(name, item.waitFor(name, { timeoutMs: ms, ...(delay % 2 && { default: "late" }) }));
      }
      const running = branches.map(block);
      started.push(...running);
      try {
        await Promise[kind](running);
      } catch (error) {
        if (!(error instanceof Reject)) throw error;
        await step(`${name}-undo-${error.message}`, delay);
      }
    };
    await block([program]);
    // After a rejection, `Promise.all` leaves its other branches running.
    while (started.length > 0) await Promise.allSettled(started.splice(0));
    await step("end", program.delay);
  };
  const worker = new Worker("q", handler);
  const waits = async () => !["completed", "dead"].includes((await fake.client.status("q", id)).state);
  await fake.run(worker, { ...options, forMs: 2000 });
  while (unsent.length > 0 && (await waits())) {
    await send(unsent.shift());
    await fake.run(worker, { ...options, forMs: 2000 });
  }
  await fake.run(worker, options);
  const { state, error } = await fake.client.status("q", id);
  return {
    ending: `${state} ${error ?? ""}`.trim(),
    effects: new Set(effects),
    calls: new Set(calls),
    count: effects.length,
  };
}

async function check(seed, options) {
  const { ending, effects, calls, count } = await run(generate(seed), options);
  const message = `SEED=${seed} PROGRAMS=1 ${JSON.stringify(options)}`;
  assert.equal(ending, "completed", `${message}: ${ending}`);
  assert.deepEqual([...effects].sort(), [...calls].sort(), message);
  return count;
}

test("a concurrent workflow has the effects of one run, with a crash in any step", async (t) => {
  t.mock.method(process, "emitWarning", () => {});
  for (let seed = SEED; seed < SEED + PROGRAMS; seed++) {
    const count = await check(seed, {});
    for (let crashAt = 0; crashAt < count; crashAt++) await check(seed, { crashAt });
  }
});

test("a concurrent workflow has the effects of one run, with a crash after each write", async (t) => {
  t.mock.method(process, "emitWarning", () => {});
  for (let seed = SEED; seed < SEED + 4 * PROGRAMS; seed++) await check(seed, { compareReplays: true });
});
