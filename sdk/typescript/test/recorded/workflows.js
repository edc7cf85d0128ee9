// The workflows whose jobs released SDKs have begun. `record.js` runs each up to `waitFor("go")`, its long pause or `crash`.
// `then` has the steps that remain. The job ends with `result`, or dies with `error`.
import axios from "axios";
import Decimal from "decimal.js";

class CardError extends Error {
  code = "declined";
}

const fail = (error) => () => Promise.reject(error);

export const WORKFLOWS = {
  "steps, signals and a gather": {
    signals: { approval: true, paid: { amount: 5 } },
    async run({ item, step, part }) {
      const seen = [await step("reserve", () => 7)];
      await item.save("phase", await item.saved("phase", "reserved"));
      await item.pause("nap", 1);
      seen.push(await item.waitFor("approval", { timeoutMs: 600_000, default: false }));
      seen.push(await item.waitFor("never", { timeoutMs: 0, default: "late" }));
      seen.push(await item.waitForAny(["paid", "withdrawn"]));
      seen.push(await item.gather("parts", [part.item({ number: 1 }), part.item({ number: 2 })]));
      await item.waitFor("go");
      return [...seen, await step("ship", () => item.saved("phase", "lost"))];
    },
    then: ["ship"],
    result: [7, true, "late", { name: "paid", value: { amount: 5 } }, [1, 2], "reserved"],
  },
  "a sleep": {
    async run({ item, step }) {
      await Promise.all([step("mail"), step("text")]);
      await item.pause("rest", 3000);
      return step("survey");
    },
    then: ["survey"],
    result: "survey",
  },
  "a loop in its second round": {
    run: ({ item, step, sdk }) =>
      item.loop(
        "instalments",
        async ({ paid }) => {
          await step("pay");
          if (paid === 1) await item.waitFor("go");
          return paid < 2 ? new sdk.Again({ paid: paid + 1 }) : paid + 1;
        },
        { paid: 0 },
      ),
    then: ["pay"],
    result: 3,
  },
  "values that are not plain data": {
    async run({ item, step }) {
      const quote = await step("quote", () => ({ until: new Date(0), total: new Decimal("19.90"), note: undefined }));
      await item.waitFor("go");
      return quote;
    },
    then: [],
    result: { until: "1970-01-01T00:00:00.000Z", total: "19.9" },
  },
  "a job's handle": {
    async run({ item, step, part }) {
      const job = await step("child", () => part.enqueue({ number: 3 }));
      await item.waitFor("go");
      return job.id !== "" && job.queue;
    },
    then: [],
    result: "recorded",
  },
  "a signal that is not a boolean": {
    signals: { approval: "false" },
    async run({ item, step }) {
      if (await item.waitFor("approval", { timeoutMs: 600_000, default: false })) await step("charge");
      await item.waitFor("go");
      await step("ship");
    },
    then: [],
    error: /^cannot decode the signal 'approval': expected true or false/,
  },
  "a compensation after a Reject": {
    async run({ item, step, sdk }) {
      await step("reserve");
      await step("charge", fail(new sdk.Reject("no funds"))).catch(async (error) => {
        await step("release");
        await item.waitFor("go");
        await step("apologize");
        throw error;
      });
    },
    then: ["apologize"],
    error: /^no funds$/,
  },
  "a fallback after a step's attempts": {
    async run({ item, step, sdk }) {
      const paid = await step("card", fail(new CardError("no funds")), { attempts: 2 }).catch((error) =>
        error instanceof sdk.Reject ? step("bank") : Promise.reject(error),
      );
      await item.waitFor("go");
      return [paid, await step("ship")];
    },
    then: ["ship"],
    result: ["bank", "ship"],
  },
  "a fallback after a caught error": {
    catches: "card",
    async run({ item, step }) {
      const paid = await step("card", fail(new CardError("no funds"))).catch((error) =>
        error instanceof CardError && error.code === "declined" ? step("bank", () => error.message) : step("alert"),
      );
      await item.waitFor("go");
      return [paid, await step("ship")];
    },
    then: ["ship"],
    result: ["no funds", "ship"],
  },
  "a crash after a fallback": {
    catches: "card",
    async run({ step, crash }) {
      const paid = await step("card", fail("no funds")).catch((thrown) => step("bank", () => thrown));
      await crash();
      return [paid, await step("ship")];
    },
    then: ["ship"],
    result: ["no funds", "ship"],
  },
  "a fallback after an Axios error": {
    catches: "card",
    async run({ item, step, bank }) {
      const error = await step("card", () => axios.get(bank, { proxy: false })).catch((thrown) => thrown);
      await step(error.response?.status === 402 ? "bank" : "alert");
      await item.waitFor("go");
      return error instanceof axios.AxiosError;
    },
    then: [],
    result: true,
  },
  "a fallback in a round": {
    catches: "card",
    run: ({ item, step }) =>
      item.loop(
        "instalments",
        async () => {
          const paid = await step("card", fail(new RangeError("too much"))).catch(() => step("bank"));
          await item.waitFor("go");
          return paid;
        },
        0,
      ),
    then: [],
    result: "bank",
  },
  "a step that the handler has called again": {
    async run({ item, step }) {
      const paid = await step("card", fail(new Error("busy"))).catch(() => step("card"));
      await item.waitFor("go");
      return paid;
    },
    then: [],
    result: "card",
  },
  "a compensation after a caught error": {
    catches: "charge",
    async run({ item, step }) {
      await step("reserve");
      await step("charge", fail(new CardError("no funds"))).catch(async (error) => {
        await step("release");
        await item.waitFor("go");
        throw error;
      });
    },
    then: [],
    error: /^the step 'charge' cannot run again, because an earlier attempt has caught its error/,
  },
};

/** The handlers of all workflows. `effects` gets the names of the steps that run, by workflow. */
export function handlersOf(tasks, effects, links) {
  const part = tasks.task("part");
  const handlers = Object.entries(WORKFLOWS).map(([kind, { run }]) =>
    tasks.task(kind).handler((_, item) => {
      const step = (name, work = () => name, options = {}) =>
        item.once(name, () => (effects[kind] ??= []).push(name) && work(), options);
      return run({ ...links, item, step, part, crash: () => links.crash(item) });
    }),
  );
  return [...handlers, part.handler(({ number }) => number)];
}
