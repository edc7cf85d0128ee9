// Stops the parts of a failed job, and waits for those that are running.
import { setTimeout as sleep } from "node:timers/promises";
import type { MakeCall } from "../declaring.js";
import type { Item } from "../items.js";
import { cancelJobs, listOpenParts } from "../jobs.js";

/** A part in one of these states is not running, and does not start by itself. */
const AT_REST = ["dead", "missing", "reporting", "cancelled", "completed"];
const PAUSE_MS_MIN = 50;
const PAUSE_MS_MAX = 2_000;

export async function cancelParts(call: MakeCall, { queue, signal }: Item, id: string): Promise<void> {
  const request = { queue_name: queue, ids: [id], cancel_parts: true };
  const [cancelled] = await cancelJobs(call, request, { reason: "its workflow has failed" });
  requireNone(cancelled!.skippedQueues, "queue.cancel");
  for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
    const { parts, skippedQueues } = await listOpenParts(call, queue, id);
    requireNone(skippedQueues, "queue.stats");
    if (parts.every(({ state }) => AT_REST.includes(state))) return;
    await sleep(pauseMs, undefined, { signal });
  }
}

function requireNone(skipped: string[], permission: string): void {
  if (skipped.length === 0) return;
  throw new Error(`parts may still be running, because the API key lacks ${permission} for ${skipped.join(", ")}`);
}
