// Right programs compile. A line after `@ts-expect-error` is a wrong program, and tsc fails if it accepts that line.
import { Again, BatchWorker, Done, Reject, Tasks, TaskWorker, withSchema, Worker } from "querator";
import type { Failed, Handler, Item, Job, JobItem, RetryLater, StepFailure } from "querator";
import { FakeQueue, runBatch } from "querator/testing";
import * as v from "valibot";
import { z } from "zod";

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
/** Compiles only if the value has exactly the type `T`. */
declare function has<T>(): <V>(value: V, ...mismatch: Same<T, V> extends true ? [] : [never]) => void;

const shop = new Tasks("shop", { keepMs: 1000 });
const mail = shop.task<{ to: string; at?: Date }, { sentAt: Date }>("mail");
const invoice = shop.task("invoice", {
  payload: z.object({ order: z.number(), currency: z.string().default("EUR") }),
  result: v.pipe(v.string(), v.transform(Number)),
});
const tidy = shop.task("tidy", { cron: "@daily" });

has<{ sentAt: string }>()(await (await mail.enqueue({ to: "ada" })).result());
has<Job<number>>()(await invoice.enqueue({ order: 17 }, { delayMs: 1 }));
await new FakeQueue().run(
  new TaskWorker([
    tidy.handler(() => {}),
    invoice.onFailure(
      (failed) => {
        has<string>()(failed.payload.currency);
        has<number | undefined>()(failed.saved<number>("total"));
      },
      { final: false },
    ),
    mail.handler(({ at }) => {
      has<string | undefined>()(at);
      return Promise.resolve({ sentAt: new Date() });
    }),
    invoice.handler(({ currency }) => invoice.done(currency, { then: [mail.item({ to: "ada" })] })),
  ]),
);

// @ts-expect-error -- a misspelt field
await mail.enqueue({ too: 5 });
// @ts-expect-error -- a kind of the producer's own
await mail.enqueue({ to: "ada" }, { kind: "welcom" });
// @ts-expect-error -- a wrong type in a batch
await invoice.enqueueAll([{ payload: { order: "17" } }]);
// @ts-expect-error -- a payload for a task that has none
await tidy.enqueue({ all: true });
// @ts-expect-error -- a wrong follow-up
invoice.item({});
// @ts-expect-error -- a wrong outbox row
mail.outboxRow({ to: 5 });
// @ts-expect-error -- a wrong result
invoice.handler(() => Promise.resolve(5));
// @ts-expect-error -- a missing result
invoice.handler(() => {});
// @ts-expect-error -- an unchecked result
invoice.handler(() => new Done(5));
// @ts-expect-error -- a wrong result with follow-ups
invoice.done(5, { then: [] });
// @ts-expect-error -- a handler for another payload
invoice.handler((payload: { to: string }) => payload.to);
// @ts-expect-error -- a payload that is no object
shop.task("count", { payload: z.number() });
shop.task<{ days: number }>("purge", { everyMs: 1000, scheduledPayload: { days: 1 }, retryOn: [RangeError] });
tidy.handler((_, item) => item.progress({ page: 3 }));
// @ts-expect-error -- a wrong scheduled payload
shop.task("expire", { payload: z.object({ days: z.number() }), cron: "@daily", scheduledPayload: { days: "1" } });
// @ts-expect-error -- a task without its code
new TaskWorker([mail]);

async function steps(item: JobItem<{ order: number }>) {
  has<{ id: number; at: string }>()(await item.once("hold", () => Promise.resolve({ id: 1, at: new Date() })));
  has<null>()(await item.once("nothing", () => {}));
  const approved = await item.waitFor("approval", { timeoutMs: 1, default: false });
  has<boolean>()(approved);
  if (!approved) throw new Reject("not approved");
  for (let epoch = await item.saved("epoch", 0); epoch < 100; epoch++) await item.save("epoch", epoch + 1);
  const epoch = await item.saved("epoch", 0);
  has<number>()(epoch);
  has<"yes" | "no">()((await item.waitForAny(["yes", "no"])).name);
  has<string[]>()(await item.gather("all", [invoice.item({ order: 1 })]));
  has<number>()(await item.gather("length", [invoice.item({ order: 1 })], { combine: (all) => all[0].length }));
  has<string>()(await item.gather("plain", [{ payload: 1 }], { combine: (all: string[]) => all.join() }));
  has<Job<number>>()(await item.once("child", () => invoice.enqueue({ order: 1 }), { attempts: 3 }));
  const remind = async (sent: number) => {
    if (await item.pause("a-day", 1, { signal: "yes" })) return item.waitFor("yes", { schema: z.boolean() });
    return new Again(sent + 1);
  };
  has<boolean>()(await item.loop("reminders", remind, 0));
  has<string>()(await item.loop("count", (n) => (n < 3 ? new Again(n + 1) : n.toFixed()), 0));
  // @ts-expect-error -- a state of the wrong type
  await item.loop("reminders", remind, "0");
  // @ts-expect-error -- these parts do not return numbers
  await item.gather("sum", [invoice.item({ order: 1 })], { combine: (all: number[]) => all[0] });
  // @ts-expect-error -- the work has already started
  await item.once("early", Promise.resolve(1));
}
new Worker("orders", steps).handle("other", ({ once }) => once("step", () => 1));
withSchema(Number, (item) => item.pause("rest", item.payload));

// Handlers that know only `Item` still fit.
const wrap = (handler: Handler<number>) => (item: Item<number>) => handler(item);
new Worker("numbers", wrap(String));

const Quote = z.object({ at: z.coerce.date(), rounds: z.number().default(0) });
type Quote = z.infer<typeof Quote>;
const quoting = new Tasks("quotes").task("quote", { retired: ["coupon"], failureBody: true });
quoting.handler(async (_, item) => {
  const quote = await item.once("quote", () => ({ at: new Date() }), { schema: Quote, attempts: 2, retired: ["old"] });
  has<Quote>()(quote);
  const saved = await item.saved("last", null, { schema: Quote });
  has<Quote | null>()(saved);
  const time = await item.loop(
    "poll",
    (state) => (state.rounds ? state.at.getTime() : new Again({ ...state, rounds: 1 })),
    quote,
    { schema: Quote },
  );
  has<number>()(time);
  has<Quote>()(await item.loop("last", (state) => state, quote, { schema: Quote, resultSchema: Quote }));
  const Flags = z.object({ done: z.boolean(), note: z.string().optional() });
  const note = await item.loop(
    "flags",
    (state) => state.note ?? new Again({ done: true }),
    { done: false },
    { schema: Flags },
  );
  has<string>()(note);
});
quoting.onFailure((failed) => has<Quote | null>()(failed.saved("quote", null, { schema: Quote })), { final: false });
quoting.onFailure((failed) => has<number>()(failed.signal<number>("paid", 0)), { final: false });
declare const caught: unknown, error: Error;
if (caught instanceof Reject) has<StepFailure | undefined>()(caught.failure);
if (error instanceof Reject) has<number | undefined>()(error.failure?.status);
new Worker("plain", { inTransaction: () => false });
// @ts-expect-error -- there is no such option
new Tasks("quotes", { strict: true });
// @ts-expect-error -- final is a required choice
quoting.onFailure(String, {});
// @ts-expect-error -- final is a required choice
quoting.onFailure(String);

// Subclasses and mocks need not have the members that only the SDK sets.
class Declined extends Reject {
  failure = "no funds";
}
export const rejection: Reject = new Declined();
if (caught instanceof Declined) has<string>()(caught.failure);
class Hidden extends Reject {
  private failure = 1;
  explain = () => this.failure;
}
class Computed extends Reject {
  get failure(): boolean {
    return true;
  }
}
if (caught instanceof Hidden) has<Hidden>()(caught);
if (caught instanceof Computed) has<boolean>()(caught.failure);
declare const outcome: Hidden | Reject | number;
if (!(outcome instanceof Reject)) has<number>()(outcome);
declare const request: Reject | RetryLater;
if (!(request instanceof Reject)) has<number>()(request.delayMs);
export const errors: Reject[] = [new Hidden(), new Computed(), new Error()];
void Promise.resolve().catch((thrown) => thrown instanceof Reject && has<StepFailure | undefined>()(thrown.failure));
export const mock: Failed<null> = {
  id: "1",
  reason: "rejected",
  error: "",
  payload: null,
  finished: () => true,
  saved: <V>(_: string, fallback?: V) => fallback,
  stepKey: (name) => name,
};
quoting.onFailure((failed: Failed) => failed.id, { final: false });

const Click = z.object({ page: z.string() });
const clicks = new BatchWorker(
  "clicks",
  (events) => {
    has<string>()(events[0].payload.page);
    events[0].fail(new Reject("unknown page"));
    // @ts-expect-error A batch has no steps.
    void events[0].once;
  },
  { schema: Click, batchSize: 500 },
).handle("view", (events) => has<number>()(events[0].payload), { schema: z.number() });
await new FakeQueue().run(clicks);
await runBatch((events) => has<string>()(events[0].payload.page), [{ payload: {} }], { schema: Click });
// @ts-expect-error A batch worker needs a size.
new BatchWorker("clicks", () => {}, {});
// @ts-expect-error A batch worker cannot prefetch.
new BatchWorker("clicks", () => {}, { batchSize: 10, prefetch: 10 });
// @ts-expect-error The handler takes one item.
new BatchWorker("clicks", (item: Item) => item.id, { batchSize: 10 });
// @ts-expect-error Only the items of a batch can be marked.
new Worker("clicks", (item) => void item.fail);

// Temporal values go in, and numbers and dates come out.
{
  const [hour, now] = [Temporal.Duration.from({ hours: 1 }), Temporal.Now.zonedDateTimeISO()];
  const fake = new FakeQueue();
  await using client = fake.client;
  await using worker = new Worker("q", (item) => item.pause("p", now.toInstant()), { client, graceMs: hour });
  await client.produce("q", 1, { at: now, unique: hour });
  await fake.run(worker, { forMs: hour });
  has<Date | undefined>()(fake.items("q")[0].at);
  has<number | undefined>()(tidy.item({}, { delayMs: hour }).delayMs);
  has<number | undefined>()((await client.getFlow("q")).patienceMs);
  // @ts-expect-error It has no time zone.
  await client.produce("q", 1, { at: now.toPlainDateTime() });
  // @ts-expect-error It is no duration.
  await client.produce("q", 1, { delayMs: now });
}
