import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { QueratorError } from "../base/errors.js";
import type { Checkpoint, QueueCheckpointBatchResponse, QueueCheckpointRequest } from "../base/messages.js";
import { Client } from "../client/client.js";
import { ATTEMPT_MS, Connection } from "../transport/connection.js";
import type { Settings } from "../transport/settings.js";
import { Cancelled } from "./item.js";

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
  resolve: (stored: Checkpoint) => void;
  reject: (error: unknown) => void;
}

/** A job whose writes are not all answered. */
interface Job {
  key: string;
  /** The writes that are in no request yet. */
  waiting: Write[];
}

/** The requests for one partition. Two are in flight, so that one travels while the node commits the other. */
interface Lane {
  address: { queue_name?: string; partition: number };
  open?: Job[];
  inFlight: Promise<void>[];
}

/**
 * Makes the calls of a worker's handlers, and lets concurrent checkpoints share requests. A batch gets one attempt.
 * Whatever it has not stored is repeated as a single call, so each job has its own retries and its own error.
 *
 * A job has one request in flight, so its writes are answered in the order in which the node has stored them.
 */
export class StepCalls {
  readonly #connection: Connection;
  readonly #client: Client;
  readonly #lanes = new Map<string, Lane>();
  readonly #jobs = new Map<string, Job>();
  /** No batches are sent before this time, because a proxy has refused one. */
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
    return new Promise((resolve, reject) => {
      const [key, write] = [`${fields.id} ${fields.releases} ${fields.queue_name}`, { fields, lease, resolve, reject }];
      const known = this.#jobs.get(key);
      if (known) return void known.waiting.push(write);
      const job = { key, waiting: [write] };
      this.#jobs.set(key, job);
      this.#schedule(job);
    });
  }

  /** Arranges the next request of a job that has none in flight. */
  #schedule(job: Job): void {
    const [first] = job.waiting;
    if (!first) return void this.#jobs.delete(job.key);
    const held = first.lease();
    if (!held || performance.now() < this.#pausedUntil) return void this.#settle(job, job.waiting.splice(0, 1));
    const address = { queue_name: first.fields.queue_name, partition: held.partition };
    // Large values would delay the other jobs, so they share a request only with the writes of their own job.
    if (placesOf(first) > 1) return void this.#deliver({ address, inFlight: [] }, [job]);
    const key = `${address.partition} ${address.queue_name}`;
    const lane = this.#lanes.get(key) ?? { address, inFlight: [] };
    this.#lanes.set(key, lane);
    (lane.open && lane.open.length < BATCH_MAX ? lane.open : this.#open(lane)).push(job);
  }

  #open(lane: Lane): Job[] {
    lane.open = [];
    const request = this.#deliver(lane, lane.open).then(() => {
      lane.inFlight = lane.inFlight.filter((other) => other !== request);
    });
    lane.inFlight = [...lane.inFlight.slice(-1), request];
    return lane.open;
  }

  async #deliver(lane: Lane, jobs: Job[]): Promise<void> {
    const beforeLast = lane.inFlight.at(-2);
    if (beforeLast) await Promise.race([beforeLast, sleep(WAIT_MS_MAX)]);
    await nextTurn(); // The handlers that were just answered can join.
    if (lane.open === jobs) lane.open = undefined;
    let spare = jobs.reduce((left, { waiting }) => left - placesOf(waiting[0]!), BATCH_MAX);
    const shares = jobs.map(({ waiting }) => {
      let count = 1;
      while (count < waiting.length && placesOf(waiting[count]!) <= spare) spare -= placesOf(waiting[count++]!);
      return waiting.splice(0, count);
    });
    const leased = shares.flat().filter((write) => write.lease());
    const stored = leased.length > 1 ? await this.#sendTogether(lane, leased) : undefined;
    const settling = jobs.map((job, index) => this.#settle(job, shares[index]!, stored));
    if (!stored) await Promise.all(settling);
  }

  /** Answers the writes that a batch has stored, and then sends the others one by one. */
  async #settle(job: Job, writes: Write[], stored?: Map<Write, Checkpoint | undefined>): Promise<void> {
    const unstored: Write[] = [];
    for (const write of writes) {
      const checkpoint = stored?.get(write);
      if (checkpoint) write.resolve(checkpoint);
      else unstored.push(write);
    }
    for (const write of unstored) await this.#sendAlone(write).then(write.resolve, write.reject);
    this.#schedule(job);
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

  async #sendAlone({ fields, lease }: Write): Promise<Checkpoint> {
    // Previous release: its nodes keep a released item's id, and could take this write for the next worker's.
    if (!lease()) throw new Cancelled("lease-lost");
    return this.#client.call("queue.checkpoint", { ...fields });
  }
}

/** A large value takes several of the places in a batch. */
function placesOf({ fields }: Write): number {
  return Math.ceil((fields.value ?? "").length / VALUE_CHARS_MAX) || 1;
}
