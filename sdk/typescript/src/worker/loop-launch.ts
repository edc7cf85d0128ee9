import { setTimeout as sleep } from "node:timers/promises";
import { Worker as Thread, type WorkerOptions } from "node:worker_threads";
import { FOREIGN_ANSWER, QueratorError } from "../base/errors.js";
import type { Warn } from "../base/log.js";
import { startThread } from "../base/threads.js";
import { backoffMs, Connection } from "../transport/connection.js";
import { directTransport, hasCustomDispatcher, type Transport } from "../transport/http.js";
import type { Settings } from "../transport/settings.js";
import { defaultCas } from "../transport/tls.js";
import { BatchLoop } from "./batches/batch-loop.js";
import type { Command, Plan, Report, ThreadData } from "./loop-protocol.js";
import { WorkLoop } from "./work-loop.js";

export type Send = (command: Command) => void;

const PROBE_MS = 3000;

/** Starts the work loop on a thread of its own, so that leases are extended while handlers block the event loop. */
export async function launch(plan: Plan, report: (report: Report) => void, stopping: AbortSignal): Promise<Send> {
  const warn: Warn = (message, values) => report({ type: "warn", message, values });
  let why: string;
  if (plan.settings.fetch) {
    why = "the client has its own fetch";
  } else if (await needsGlobalDispatcher(plan.settings, warn, stopping)) {
    why =
      "only fetch's global dispatcher reaches the node, and other threads do not see it; for certificates, use the client's tls option";
  } else {
    try {
      return await onThread(plan, report);
    } catch (error) {
      why = `${String(error)}; if you use a bundler, mark querator as external`;
    }
  }
  warn("leases are extended on the main thread, so handlers must not block it", { why });
  const loop = new (plan.batches ? BatchLoop : WorkLoop)(plan, report);
  void loop.run();
  return (command) => loop.receive(command);
}

async function onThread(plan: Plan, report: (report: Report) => void): Promise<Send> {
  const data: ThreadData = { plan, cas: defaultCas(plan.settings) };
  const create = (options: WorkerOptions) => new Thread(new URL("./loop-thread.js", import.meta.url), options);
  const { thread, port } = await startThread(create, data, (reports: Report[], thread) => {
    for (const each of reports) {
      if (each.type === "ended") void thread.terminate();
      report(each);
    }
  });
  thread.on("error", (error: Error) =>
    report({ type: "ended", failure: { message: `the worker's thread failed: ${error.stack}` } }),
  );
  return (command) => port.postMessage(command);
}

/**
 * A program may set a global dispatcher for Querator or for other servers, so this tries whether the node can be reached
 * without it. It waits until one of the two ways gets an answer, or the worker is stopped.
 */
async function needsGlobalDispatcher(settings: Settings, warn: Warn, stopping: AbortSignal): Promise<boolean> {
  // With NODE_USE_ENV_PROXY, Node gives every thread the same dispatcher.
  if (settings.tls || process.env.NODE_USE_ENV_PROXY === "1" || !hasCustomDispatcher()) return false;
  const direct = directTransport(settings);
  for (let failures = 1; !stopping.aborted; failures++) {
    if ((await probe(settings, stopping, direct)) === 200) return false;
    const status = await probe(settings, stopping);
    // The node may have come up between the two probes.
    if (status !== 0) return status !== (await probe(settings, stopping, direct));
    if (failures % 20 === 1 && !stopping.aborted) warn("cannot reach a node; trying again", {});
    await sleep(backoffMs(failures), undefined, { signal: stopping }).catch(() => {}); // It rejects only on a stop.
  }
  return false;
}

/** Resolves to the HTTP status of a node's answer, or to 0 if no node answers. */
async function probe(settings: Settings, stopping: AbortSignal, transport?: Transport): Promise<number> {
  const connection = new Connection(settings, stopping, transport);
  for (let left = settings.urls.length; left > 0; left--) {
    try {
      await connection.send({ name: "access.me", fields: {} }, PROBE_MS);
      return 200;
    } catch (error) {
      if (error instanceof QueratorError && error.code !== 0 && error.reason !== FOREIGN_ANSWER) return error.code;
    }
  }
  return 0;
}
