import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Worker as Thread, type WorkerOptions } from "node:worker_threads";
import type { Warn } from "../../base/log.js";
import { startThread } from "../../base/threads.js";
import { Health } from "./state.js";

const PORT_MAX = 65_535;
const IDLE_MS = 10_000;

export interface Address {
  host?: string;
  port: number;
}

export interface ProbeSettings {
  address: Address;
  memory: SharedArrayBuffer;
}

export interface Probes {
  port: number;
  close(): Promise<unknown>;
}

export function addressOf(health: number | string): Address {
  const [, ipv6, host = ipv6, port] = /^(?:(?:\[(.+)\]|([^:]+))?:)?(\d+)$/.exec(String(health)) ?? [];
  if (Number(port) <= PORT_MAX) return { host, port: Number(port) };
  throw new RangeError(`health must be a port such as 8080, or an address such as "127.0.0.1:8080", not ${health}`);
}

/** Serves the probes from a thread of their own, so that they are answered while a handler blocks the event loop. */
export async function startProbes(settings: ProbeSettings, warn: Warn): Promise<Probes> {
  try {
    const create = (options: WorkerOptions) => new Thread(new URL("./thread.js", import.meta.url), options);
    const { thread, first } = await startThread<number>(create, settings);
    return { port: first, close: () => thread.terminate() };
  } catch (error) {
    // If the address is at fault, this fails too. Otherwise, a bundler has left out the thread's file.
    const probes = await serveProbes(settings);
    warn("health probes are answered on the main thread, so handlers must not block it", { why: String(error) });
    return probes;
  }
}

/** Serves the probes from this thread. */
export async function serveProbes({ address, memory }: ProbeSettings): Promise<Probes> {
  const health = new Health(memory);
  const server = createServer(({ url = "" }, response) => {
    const [status, text] = answer(url.split("?")[0]!, health);
    response.writeHead(status, { "content-type": "text/plain", connection: "close" }).end(`${text}\n`);
  });
  try {
    await once(server.setTimeout(IDLE_MS).listen(address), "listening");
  } catch (cause) {
    const { host = "", port } = address;
    throw new Error(`cannot serve the health probes on ${host}:${port}: ${(cause as Error).message}`, { cause });
  }
  return {
    port: (server.address() as AddressInfo).port,
    close: () => new Promise((resolve) => server.close(resolve).closeAllConnections()),
  };
}

function answer(path: string, { condition }: Health): [status: number, text: string] {
  const needsRestart = condition === "stuck" || condition === "cannot-start";
  if (path === "/health/live") return needsRestart ? [503, condition] : [200, "ok"];
  if (path === "/health/ready") return condition ? [503, condition] : [200, "ok"];
  return [404, "the paths are /health/live and /health/ready"];
}
