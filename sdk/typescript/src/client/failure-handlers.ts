// Registers failure handlers in the definition of their queue when a worker starts.
import { QueratorError } from "../base/errors.js";
import type { Warn } from "../base/log.js";
import type { FailureHandler, QueueInfo } from "../base/messages.js";
import type { MakeCall } from "./queue-declaration.js";

export const HANDLER_SUFFIX = ".on_failure";
const FORBIDDEN = 403;

/** Rejects unless the queue is known to have the handlers. `info` is the queue's definition, if it could be read. */
export async function register(
  call: MakeCall,
  queue: string,
  wanted: readonly FailureHandler[],
  { info, warn }: { info: QueueInfo | undefined; warn: Warn },
): Promise<void> {
  const stored = new Map(info?.failure_handlers?.map((each) => [each.kind, each]));
  const changed = wanted.filter(({ kind, final }) => {
    const old = stored.get(kind);
    return old?.handler !== kind + HANDLER_SUFFIX || Boolean(old.final) !== final;
  });
  if (changed.length === 0) return;
  try {
    await call("queues.put", { queue_name: queue, failure_handlers: changed });
  } catch (error) {
    if (!(error instanceof QueratorError) || error.temporary) throw error;
    const message = `cannot register the failure handlers of the queue '${queue}': ${error.message}`;
    const advice = error.code === FORBIDDEN ? permissionAdvice(changed) : "";
    throw new QueratorError(message + advice, { code: error.code, details: error.details });
  }
  for (const now of changed.filter(({ kind }) => stored.has(kind))) {
    const values = { queue, kind: now.kind, old: JSON.stringify(stored.get(now.kind)), new: JSON.stringify(now) };
    warn("the worker changed a failure handler", values);
  }
}

/** Restores the handlers of a queue that was missing. It rejects if the queue is still missing. */
export async function registerAgain(
  call: MakeCall,
  queue: string,
  wanted: readonly FailureHandler[],
  warn: Warn,
): Promise<void> {
  if (wanted.length === 0) return;
  const info = await call<QueueInfo>("queues.info", { queue_name: queue }).catch((error: unknown) => {
    if (error instanceof QueratorError && error.code === FORBIDDEN) return undefined;
    throw error;
  });
  await register(call, queue, wanted, { info, warn });
}

function permissionAdvice(entries: FailureHandler[]): string {
  return (
    "; give the API key the permissions queue.create and queue.update, or give it queue.stats and add this to the " +
    `queue in the file for querator apply: failure_handlers: ${JSON.stringify(entries, null, 1).replace(/\n */g, " ")}`
  );
}
