// Runs workers against answers that a test has prepared.
import { BatchWorker } from "querator";
import { recorder, tapped } from "./support.js";

export const ids = (items) => items.map(({ id }) => id).join(" ");
export const settled = ({ counts }) => Object.values(counts).reduce((sum, count) => sum + count);

export function start(t, queues, handler, options, Type = BatchWorker) {
  const logger = recorder();
  const worker = new Type(queues, handler, { logger, signals: false, ...options });
  void worker.run();
  t.after(() => worker.stop(0));
  return { worker, logger };
}

/**
 * A node that answers the lease calls for each queue with the next list of items, and later with none. `answer` can replace
 * the answer to any other call. `outcomes` lists the calls that settle items.
 */
export function scripted(leases, answer = () => undefined) {
  const outcomes = [];
  const { client, calls } = tapped(
    async (_, number) => {
      const call = calls[number - 1];
      call.verb = call.target.split(".").at(-1);
      if (call.verb === "lease") {
        const items = await leases[call.queue_name].shift();
        if (!items) return new Promise((resolve) => setTimeout(resolve, 20, Response.json({})));
        const { partition } = items[0];
        return Response.json({ partition, items: items.map((item) => ({ lease_left: "10m", ...item })) });
      }
      if (["complete", "retry", "release"].includes(call.verb)) {
        outcomes.push([call.verb, ...(call.ids ?? [ids(call.items)]), call.delay, call.hold].filter(Boolean).join(" "));
      }
      return (await answer(call)) ?? Response.json({});
    },
    { urls: "http://localhost" },
  );
  return { client, calls, outcomes };
}
