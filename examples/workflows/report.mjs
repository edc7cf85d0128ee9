// Starts a report, prints its progress, and waits for the result.
import { setTimeout as sleep } from "node:timers/promises";
import { Client, Done, Worker } from "querator";

const client = new Client();
await client.putQueue("js-reports", { keepMs: 24 * 3_600_000 });
const worker = new Worker("js-reports", async (item) => {
  for (const quarter of [1, 2, 3, 4]) {
    item.progress(`${quarter}/4`);
    await sleep(1000);
  }
  return new Done({ url: `/reports/${item.payload}.pdf` });
});
const running = worker.run();

const job = await client.produce("js-reports", 2026);
console.log((await client.result("js-reports", job.id, { onProgress: console.log })).url);
await worker.stop();
await running;
