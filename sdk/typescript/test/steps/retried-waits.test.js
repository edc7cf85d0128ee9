import assert from "node:assert/strict";
import { Waiting } from "querator";
import { nodeTest, until } from "../support.js";

const WAITS = {
  approval: (item) => item.waitFor("approval"),
  nap: (item) => item.pause("nap", 3_600_000),
  parts: (item) => item.gather("parts", [{ payload: "part", delayMs: 3_600_000 }]),
};

nodeTest("a retried wait warns at once", async ({ client, newQueue, start, warnings }) => {
  const [queue, seen] = [await newQueue({ keepMs: 60_000 }), {}];
  const handler = async (item) => {
    const count = () => warnings.filter((each) => each.includes(`called the wait '${item.payload}' again`)).length;
    seen[item.payload] = [];
    for (let tries = 0; tries < 3; tries++) {
      await assert.rejects(WAITS[item.payload](item), Waiting);
      seen[item.payload].push(count());
    }
  };
  for (const name of Object.keys(WAITS)) await client.produce(queue, name);

  const worker = start(handler, { queues: queue });
  await until(() => worker.counts.completed === 3);

  assert.deepEqual(seen, { approval: [0, 1, 1], nap: [0, 1, 1], parts: [0, 1, 1] });
});
