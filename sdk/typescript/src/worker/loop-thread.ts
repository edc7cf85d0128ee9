// The entry point of the work loop's thread.
import { workerData } from "node:worker_threads";
import type { ThreadInput } from "../base/threads.js";
import { trustCas } from "../transport/tls.js";
import { BatchLoop } from "./batches/batch-loop.js";
import type { Command, Report, ThreadData } from "./loop-protocol.js";
import { WorkLoop } from "./work-loop.js";

const { port, data } = workerData as ThreadInput<ThreadData>;

// All reports of one turn of the event loop travel in one message.
const reports: Report[] = [];
const flush = () => port.postMessage(reports.splice(0));

const { plan, cas } = data;
if (cas) trustCas(cas);
const loop = new (plan.batches ? BatchLoop : WorkLoop)(plan, (report) => {
  if (reports.push(report) === 1) setImmediate(flush);
});
port.on("message", (command: Command) => loop.receive(command));
void loop.run();
