// Transcodes a thousand segments in parallel, and then joins them in order.
import { Client, Done, Reject, Split, Worker } from "querator";

async function video(item) {
  if (item.step === 0) return new Split(Array.from({ length: 1000 }, (_, n) => ({ payload: n, queue: "js-segments" })));
  if (!item.parts.ok) throw new Reject(`${item.parts.failed} segments failed`);
  const files = [];
  for await (const part of item.parts) files.push(part.result);
  return new Done(`${item.payload}: ${files.length} segments, ${files[0]} to ${files.at(-1)}`);
}

const client = new Client();
await client.putQueue("js-videos", { keepMs: 3_600_000 });
await client.putQueue("js-segments");
const worker = new Worker(["js-videos", "js-segments"], { concurrency: 50 })
  .handle("*", video, { queue: "js-videos" })
  .handle("*", (item) => new Done(`${item.payload}.ts`), { queue: "js-segments" });
const running = worker.run();

const job = await client.produce("js-videos", "holiday");
console.log(await client.result("js-videos", job.id));
await worker.stop();
await running;
