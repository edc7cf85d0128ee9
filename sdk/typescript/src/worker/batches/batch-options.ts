import { checkOptions } from "../../base/option-checks.js";
import { withoutTemporal, type Duration } from "../../base/temporal.js";
import { ITEMS_MAX } from "../../client/batching.js";
import type { Schema } from "../handlers.js";
import type { Plan } from "../loop-protocol.js";
import { planOf, WORKER_OPTIONS, type WorkerOptions } from "../options.js";

const WAIT_MS_MAX = 300_000;

type ProcessOption = "processes" | "maxJobsPerProcess" | "maxMemoryPerProcess" | "startTimeoutMs";
type SingleItemOption = ProcessOption | "prefetch" | "middleware" | "trace" | "failureBody" | "inTransaction";

/**
 * The settings of a batch worker. It has those of a `Worker`, except for child processes, `prefetch`, `middleware`, `trace` and
 * steps. `concurrency` counts batches, and `maxRuntimeMs` applies to each call of a handler.
 */
export interface BatchWorkerOptions<T = unknown> extends Omit<WorkerOptions, SingleItemOption> {
  /** The most items in a batch: 1 to 1,000. A batch is also full at 16 MiB of payloads. */
  batchSize: number;
  /** How long a batch waits for more items after its first one: up to five minutes. The default of 0 takes what is there. */
  batchWaitMs?: Duration;
  /** Checks each payload, as `withSchema` does. An item that does not fit fails alone, and no handler gets it. */
  schema?: Schema<T>;
}

export function batchPlanOf(queues: readonly string[], options: BatchWorkerOptions | undefined): Plan {
  if (options?.batchSize === undefined) throw new TypeError("batch handlers and batchWaitMs need batchSize");
  checkOptions("the options of a batch worker", options, {
    ...WORKER_OPTIONS,
    batchSize: true,
    batchWaitMs: true,
    schema: true,
  });
  const { batchSize: size, batchWaitMs: waitMs = 0, ...others } = withoutTemporal(options);
  if (!Number.isInteger(size) || size < 1 || size > ITEMS_MAX) {
    throw new RangeError(`batchSize must be from 1 to ${ITEMS_MAX}, not ${size}`);
  }
  if (!Number.isFinite(waitMs) || waitMs < 0 || waitMs > WAIT_MS_MAX) {
    throw new RangeError(`batchWaitMs must be from 0 to 5 minutes, not ${waitMs}`);
  }
  delete others.schema;
  refuseSingleItemOptions(others);
  return { ...planOf(queues, { ...others, prefetch: 0 }), batches: { size, waitMs } };
}

function refuseSingleItemOptions(options: WorkerOptions): void {
  const { prefetch, middleware, processes, maxJobsPerProcess, maxMemoryPerProcess, startTimeoutMs } = options;
  if (prefetch) throw new TypeError("a batch worker cannot prefetch; raise batchSize or concurrency instead");
  if ([processes, maxJobsPerProcess, maxMemoryPerProcess, startTimeoutMs].some((each) => each !== undefined)) {
    throw new TypeError("a batch worker cannot use child processes; start several workers instead");
  }
  if (middleware?.length) throw new TypeError("middleware takes one item; wrap the batch handler instead");
}
