// Lets `Client.result` find the handler from which it is called.
import { AsyncLocalStorage } from "node:async_hooks";

export interface CurrentJob {
  /** Warns that the handler waits for another job. Returns the handler's signal, unless the handler has ended. */
  awaitsResult(): AbortSignal | undefined;
}

const current = new AsyncLocalStorage<CurrentJob>();

export function runAsCurrent<R>(job: CurrentJob, handler: () => R): R {
  return current.run(job, handler);
}

export function currentJob(): CurrentJob | undefined {
  return current.getStore();
}
