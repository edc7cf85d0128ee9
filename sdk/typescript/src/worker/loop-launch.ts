import { Worker as Thread, type WorkerOptions } from "node:worker_threads";
import { startThread } from "../base/threads.js";
import { defaultCas } from "../transport/tls.js";
import { BatchLoop } from "./batches/batch-loop.js";
import type { Command, Plan, Report, ThreadData } from "./loop-protocol.js";
import { WorkLoop } from "./work-loop.js";

export type Send = (command: Command) => void;

/** Starts the work loop on a thread of its own, so that leases are extended while handlers block the event loop. */
export async function launch(plan: Plan, report: (report: Report) => void): Promise<Send> {
  let why = "the client has its own fetch";
  if (!plan.settings.fetch) {
    try {
      return await onThread(plan, report);
    } catch (error) {
      why = `${String(error)}; if you use a bundler, mark querator as external`;
    }
  }
  const message = "leases are extended on the main thread, so handlers must not block it";
  report({ type: "warn", message, values: { why } });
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
