import type { Duration, Time } from "../base/temporal.js";
import { firstChange } from "../values/loss-check.js";
import { validate, type StandardSchema } from "../values/type-check.js";
import { Client } from "./client.js";
import { find, writeRef } from "./jobs.js";
import type { CancelOptions, CancelResult, JobPhase, JobRef, JobStatus, SignalResult } from "./jobs.js";
import type { MakeCall } from "./queue-declaration.js";
import type { ResultOptions } from "./results.js";

/** A handle in the value of a step. */
export interface StoredJob {
  queue: string;
  kind?: string;
  id: string;
  alias?: string;
  duplicate: boolean;
}

/** What a restored handle takes from its task. */
interface Source {
  tasks: { client: Client };
  schema?: StandardSchema;
}

/** The tasks of this program, by queue and kind. */
const sources = new Map<string, Source>();

export function registerTask(queue: string, kind: string, source: Source): void {
  sources.set(`${queue} ${kind}`, source);
}

/**
 * The handle of a job. `Task.enqueue` and `Task.job` make one, and a step can return one. If it was made from an alias that
 * names a job of another task, its methods reject with a `TypeError`.
 */
export class Job<R = unknown> {
  readonly queue: string;
  /** Store it to get the handle again with `Task.job`. Empty for a handle that was made from an alias. */
  readonly id: string;
  /** Nothing was added because of `unique`, and this is the handle of the existing job. */
  readonly duplicate: boolean;
  readonly #client: Client;
  readonly #kind: string | undefined;
  readonly #ref: JobRef;
  readonly #schema: StandardSchema<unknown, R> | undefined;

  /** @internal */
  constructor(
    client: Client,
    job: { queue: string; kind?: string; ref: JobRef; duplicate?: boolean },
    schema?: StandardSchema<unknown, R>,
  ) {
    this.queue = job.queue;
    this.id = writeRef(job.ref).id ?? "";
    this.duplicate = job.duplicate ?? false;
    this.#client = client;
    this.#kind = job.kind;
    this.#ref = job.ref;
    this.#schema = schema;
  }

  /** @internal If this program has not defined the job's task, the handle makes its calls with the worker's `call`. */
  static restore({ queue, kind, id, alias, duplicate }: StoredJob, call: MakeCall): Job {
    const source = sources.get(`${queue} ${kind}`);
    const client = source?.tasks.client ?? Object.assign(new Client(), { call });
    return new Job(client, { queue, kind, ref: alias ? { alias } : id, duplicate }, source?.schema);
  }

  /** @internal */
  stored(): StoredJob {
    return { queue: this.queue, kind: this.#kind, id: this.id, ...writeRef(this.#ref), duplicate: this.duplicate };
  }

  /** Waits for the result, as `Client.result` does, and checks it with the task's schema. */
  async result(options?: ResultOptions): Promise<R> {
    const result = await this.#use((ref) => {
      const waiting = this.#client.result(this.queue, ref, options);
      // A job that did not exist yet can be checked only afterwards.
      return typeof ref === "string" ? waiting : waiting.finally(() => this.#resolveAlias());
    });
    return validate(this.#schema, this.#schema ? result : (result ?? null), "the job's result");
  }

  /** The job's current state. */
  status(): Promise<JobStatus> {
    return this.#use((ref) => this.#client.status(this.queue, ref));
  }

  /** Where the job is in its life cycle. Unlike the `state` of `status`, it tells a delay from a back-off. */
  phase(): Promise<JobPhase> {
    return this.#use((ref) => this.#client.phase(this.queue, ref));
  }

  /** Cancels the job and its parts. */
  cancel(options?: CancelOptions): Promise<CancelResult> {
    return this.#use((ref) => this.#client.cancel(this.queue, ref, options));
  }

  /** Sends a value that the handler receives with `waitFor`. */
  async signal(name: string, value?: unknown): Promise<SignalResult> {
    const problem = firstChange(value);
    if (problem) throw new TypeError(`in a signal, ${problem}`);
    return this.#use((ref) => this.#client.signal(this.queue, ref, name, value));
  }

  /** The names of the signals for which the job is waiting now. */
  awaitedSignals(): Promise<string[]> {
    return this.#use((ref) => this.#client.awaitedSignals(this.queue, ref));
  }

  /**
   * Moves a waiting or delayed job to another time, by default to now. Resolves to false if it moved nothing, as for a job
   * that waits for its parts.
   */
  async reschedule(time?: { delayMs?: Duration; at?: Time }): Promise<boolean> {
    const id = this.id || (await this.status()).id;
    return id !== "" && (await this.#client.reschedule(this.queue, [id], time)).skipped.length === 0;
  }

  async #use<A>(call: (ref: JobRef) => Promise<A>): Promise<A> {
    return call(this.id || !this.#kind ? this.#ref : await this.#resolveAlias({ after_outbox: true }));
  }

  /** Resolves to the job's id if it exists, because the alias could pass to another job before the next call. */
  async #resolveAlias(options: { after_outbox?: true } = {}): Promise<JobRef> {
    const fields = { queue_name: this.queue, ...writeRef(this.#ref), ...options };
    const { state, item = {} } = await find(this.#client.call.bind(this.#client), fields);
    if (state === "gone") return this.#ref;
    if (item.kind !== this.#kind) {
      const problem = `the alias names a job of the kind '${item.kind ?? ""}', not '${this.#kind}'`;
      throw new TypeError(`${problem}; give the jobs of each task their own aliases`);
    }
    return item.origin ?? this.#ref;
  }
}
