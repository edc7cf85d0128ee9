// Each thread of the SDK has a message port of its own. Other code also posts to `parentPort`, as `node --watch` does.
import { once } from "node:events";
import { MessageChannel, type MessagePort, type Worker as Thread, type WorkerOptions } from "node:worker_threads";

/** The `workerData` of a thread. Its first message on `port` says that it has started. */
export interface ThreadInput<D> {
  port: MessagePort;
  data: D;
}

/**
 * Resolves when the thread has posted its first message, and rejects if it ends before that. `receive` gets all its
 * messages. The caller creates the thread, because bundlers find its file only in the form `new Thread(new URL(…))`.
 */
export async function startThread<M>(
  create: (options: WorkerOptions) => Thread,
  data: unknown,
  receive?: (message: M, thread: Thread) => void,
): Promise<{ thread: Thread; port: MessagePort; first: M }> {
  const { port1: port, port2 } = new MessageChannel();
  const workerData: ThreadInput<unknown> = { port: port2, data };
  const thread = create({ workerData, transferList: [port2], execArgv: [] });
  if (receive) port.on("message", (message: M) => receive(message, thread));
  const started = new AbortController();
  const ended = once(thread, "exit", started).then(() => {
    throw new Error("the thread ended before it had started");
  });
  try {
    const [first] = (await Promise.race([once(port, "message"), ended])) as [M];
    return { thread, port, first };
  } finally {
    started.abort();
  }
}
