// sentry.js QUEUE: fails two attempts under the manual's Sentry settings, and prints the events that Sentry would send.
import { setTimeout as sleep } from "node:timers/promises";
import * as Sentry from "@sentry/node";
import { Worker } from "querator";

const events = [];
const recording = {
  async send([, items]) {
    for (const [{ type }, event] of items) if (type === "event") events.push(event);
    return {};
  },
  flush: async () => true,
};
Sentry.init({
  dsn: "http://key@sentry.invalid/1",
  transport: () => recording,
  integrations: [Sentry.captureConsoleIntegration({ levels: ["error"] })],
});

const worker = new Worker(process.argv[2], function print({ attempts }) {
  throw new RangeError(`no paper in attempt ${attempts}`);
});
void worker.run();
while (worker.counts.retried < 2) await sleep(10);
await worker.stop();
await Sentry.flush(60_000);
console.log(JSON.stringify(events));
