import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { Client } from "./client.js";
import { ATTEMPT_MS, Connection } from "./connection.js";
import { QueratorError } from "./errors.js";
import { Cancelled } from "./items.js";
import type { Checkpoint, QueueCheckpointBatchResponse, QueueCheckpointRequest } from "./messages.js";
import type { Settings } from "./settings.js";

/** A step whose checkpoint is not stored runs again, so its call outlasts a failover even if the client's would not. */
const CALL_MS_MIN = 60_000;
const BATCH_MAX = 100;
/** A full batch of such values fits into a request, even if each character is escaped. */
const VALUE_CHARS_MAX = 8192;
const WAIT_MS_MAX = 10;
const PAUSE_MS = 60_000;

/** Returns the job's lease while the worker holds it. */
type FindLease = () => { partition: number } | undefined;

interface Write {
  fields: QueueCheckpointRequest;
  lease: FindLease;
  resolve: (stored: Checkpoint | Promise<Checkpoint>) => void;
}

/** The requests for one partition. Two are in flight, so that one travels while the node commits the other. */
interface Lane {
  address: { queue_name?: string; partition: number };
  open?: Write[];
  inFlight: Promise<void>[];
}

/**
 * Makes the calls of a worker's handlers, and lets concurrent checkpoints share requests. A batch gets one attempt.
 * Whatever it has not stored is repeated as a single call, so each job has its own retries and its own error.
 */
export class StepCalls {
  readonly #connection: Connection;
  readonly #client: Client;
  readonly #lanes = new Map<string, Lane>();
  /** No batches are sent before this time, because an older node or a proxy has refused one. */
  #pausedUntil = 0;

  constructor(settings: Settings, closed: AbortSignal) {
    const timeoutMs = Math.max(settings.timeoutMs, CALL_MS_MIN);
    this.#connection = new Connection(settings, closed);
    this.#client = Client.forWorker({ ...settings, timeoutMs }, closed, this.#connection);
  }

  call<A>(name: string, fields: Readonly<Record<string, unknown>>, lease: FindLease): Promise<A> {
    return name === "queue.checkpoint" ? (this.#write(fields, lease) as Promise<A>) : this.#client.call(name, fields);
  }

  #write(fields: QueueCheckpointRequest, lease: FindLease): Promise<Checkpoint> {
    const held = lease();
    if (!held || (fields.value ?? "").length > VALUE_CHARS_MAX || performance.now() < this.#pausedUntil) {
      return this.#sendAlone({ fields, lease });
    }
    const key = `${held.partition} ${fields.queue_name}`;
    const lane = this.#lanes.get(key) ?? {
      address: { queue_name: fields.queue_name, partition: held.partition },
      inFlight: [],
    };
    this.#lanes.set(key, lane);
    const batch = lane.open && lane.open.length < BATCH_MAX ? lane.open : this.#open(lane);
    return new Promise((resolve) => batch.push({ fields, lease, resolve }));
  }

  #open(lane: Lane): Write[] {
    lane.open = [];
    const request = this.#deliver(lane, lane.open).then(() => {
      lane.inFlight = lane.inFlight.filter((other) => other !== request);
    });
    lane.inFlight = [...lane.inFlight.slice(-1), request];
    return lane.open;
  }

  async #deliver(lane: Lane, batch: Write[]): Promise<void> {
    const beforeLast = lane.inFlight.at(-2);
    if (beforeLast) await Promise.race([beforeLast, sleep(WAIT_MS_MAX)]);
    await nextTurn(); // The handlers that were just answered can join.
    if (lane.open === batch) lane.open = undefined;
    const leased = batch.filter((write) => write.lease());
    const stored = leased.length > 1 ? await this.#sendTogether(lane, leased) : undefined;
    for (const write of batch) {
      const answer = stored?.get(write) ?? this.#sendAlone(write);
      write.resolve(answer);
      if (batch.length === 1) await Promise.allSettled([Promise.resolve(answer)]);
    }
  }

  async #sendTogether({ address }: Lane, writes: Write[]): Promise<Map<Write, Checkpoint | undefined>> {
    const call = { name: "queue.checkpoint.batch", fields: { ...address, items: writes.map(({ fields }) => fields) } };
    try {
      const { items = [] } = await this.#connection.send<QueueCheckpointBatchResponse>(call, ATTEMPT_MS);
      return new Map(writes.map((write, index) => [write, items[index]?.checkpoint]));
    } catch (error) {
      if (!(error instanceof QueratorError && error.temporary)) this.#pausedUntil = performance.now() + PAUSE_MS;
      return new Map(); // If the problem lasts, the single calls report it.
    }
  }

  async #sendAlone({ fields, lease }: Omit<Write, "resolve">): Promise<Checkpoint> {
    // A released item keeps its id, so a node could take this write for one of the item's next worker.
    if (!lease()) throw new Cancelled("lease-lost");
    return this.#client.call("queue.checkpoint", { ...fields });
  }
}
