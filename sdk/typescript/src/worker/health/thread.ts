// The entry point of the thread that answers health probes.
import { workerData } from "node:worker_threads";
import type { ThreadInput } from "../../base/threads.js";
import { serveProbes, type ProbeSettings } from "./probes.js";

const { port, data } = workerData as ThreadInput<ProbeSettings>;
void serveProbes(data).then((probes) => port.postMessage(probes.port));
