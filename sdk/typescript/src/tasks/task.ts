import type { FailureHandler } from "../base/messages.js";
import { checkOptions } from "../base/option-checks.js";
import { Done, Split, type NextItem } from "../base/outputs.js";
import { checkReturned } from "../base/returned-values.js";
import { withoutTemporal, type WithoutTemporal } from "../base/temporal.js";
import { Reject } from "../base/verdicts.js";
import type { ProduceOptions } from "../client/client.js";
import { HANDLER_SUFFIX } from "../client/failure-handlers.js";
import { ITEM_OPTIONS, writeItem, type ItemOptions, type NewItem } from "../client/items.js";
import { Job, registerTask } from "../client/job.js";
import type { JobRef } from "../client/jobs.js";
import { checkProduce } from "../client/node-checks.js";
import { outboxRow, type OutboxRow } from "../client/outbox.js";
import type { Schedule } from "../client/schedules.js";
import type { Item, JobItem } from "../steps/item.js";
import type { Stored, TypedItem } from "../steps/step-methods.js";
import { Shape } from "../values/declared-types.js";
import { checkResult } from "../values/output-check.js";
import { decode } from "../values/payloads.js";
import { checkHandler, Route } from "../worker/handlers.js";
import { decodeIfPossible, readFailed, type FailedWithSignals, type FailureOptions } from "./failed-job.js";
import { PayloadCheck } from "./payload-check.js";
import { checkDefinition, isPeriodic, isRetried, taskLimits, type TaskOptions } from "./task-options.js";
import type { Tasks } from "./tasks.js";

/** The options of one job. `unique` and `replace` consider only jobs of the same task. */
export type JobOptions = Omit<ItemOptions, "kind">;

type Returned<R> = R | (Done & { readonly result: R }) | Split;

const JOB_OPTIONS = Object.fromEntries(Object.entries(ITEM_OPTIONS).filter(([name]) => name !== "kind"));
const ENQUEUE_OPTIONS = { ...JOB_OPTIONS, idempotencyKey: true } as const;
const NEEDS_FINAL =
  "a failure handler needs final: pass { final: true } if it undoes steps, such as by a refund, so that a redrive can " +
  "only restart the job; pass { final: false } if it undoes nothing, as with an alert, so that a redrive resumes the job " +
  "after its stored steps";

/** A task with its code, for a `TaskWorker`. `Task.handler` and `Task.onFailure` make one. */
export interface TaskHandler extends Route {
  readonly kind: string;
  readonly tasks: Tasks;
  /** @internal `false` pauses the schedule. */
  readonly schedule?: Schedule | false;
  /** @internal Set for a failure handler. */
  readonly registration?: FailureHandler;
}

/**
 * A queue, a kind, and the types of the payload and the result. Producers pass a `P`, and the handler returns an `R`.
 * `PO` and `RO` are the types in which these values arrive.
 */
export class Task<P, R = unknown, PO = Stored<P>, RO = Stored<R>> {
  readonly queue: string;
  readonly kind: string;
  readonly #tasks: Tasks;
  readonly #options: TaskOptions<P, R, PO, RO>;
  readonly #check: PayloadCheck<PO>;
  readonly #result: Shape<RO> | undefined;

  /** @internal */
  constructor(tasks: Tasks, kind: string, options: TaskOptions<P, R, PO, RO>) {
    checkDefinition(kind, options);
    this.queue = tasks.queue;
    this.kind = kind;
    this.#tasks = tasks;
    this.#options = options;
    this.#check = new PayloadCheck(kind, { schema: options.payload || undefined, retired: options.retired });
    this.#result = options.result && new Shape({ schema: options.result }, `the result of '${kind}'`);
    registerTask(this.queue, kind, { tasks, schema: options.result });
  }

  /** Adds a job, and resolves when it is stored. It creates the queue if that is missing. */
  async enqueue(payload: P, options: JobOptions & ProduceOptions = {}): Promise<Job<RO>> {
    checkOptions("the options of enqueue", options, ENQUEUE_OPTIONS);
    const { idempotencyKey, ...others } = options;
    return (await this.#add([this.#newItem(payload, others)], [payload], { idempotencyKey }))[0]!;
  }

  /** Adds any number of jobs, as `Client.produceAll` does. */
  async enqueueAll(jobs: readonly ({ payload: P } & JobOptions)[], options: ProduceOptions = {}): Promise<Job<RO>[]> {
    checkOptions("the options of enqueueAll", options, { idempotencyKey: true });
    const items = jobs.map(({ payload, ...others }) => this.#newItem(payload, others));
    return this.#add(
      items,
      jobs.map(({ payload }) => payload),
      options,
    );
  }

  /** The handle of a job that was added earlier, or that is still in the outbox. */
  job(ref: JobRef): Job<RO> {
    return new Job(this.#tasks.client, { queue: this.queue, kind: this.kind, ref }, this.#options.result);
  }

  /** Returns a follow-up or a part. If the schema is asynchronous, only the worker checks the payload. */
  item(payload: P, options: JobOptions = {}): WithoutTemporal<TypedItem<Stored<R>>> {
    return { ...withoutTemporal(this.#checkedItem(payload, options)), queue: this.queue };
  }

  /** Returns a row for the outbox, with the checks of `item`. To get the result, pass an `alias` here and to `job`. */
  outboxRow(payload: P, options: JobOptions = {}): OutboxRow {
    const { payload: checked, ...item } = this.#checkedItem(payload, options);
    return outboxRow(this.queue, checked, item);
  }

  /** Attaches the code. What `work` returns is the job's result. */
  handler(work: (payload: PO, item: JobItem<PO>) => Returned<R> | Promise<Returned<R>>): TaskHandler {
    checkHandler(work);
    const { kind } = this;
    const { maxAttempts = Infinity } = this.#options;
    const run = async (item: Item) => {
      // No worker could reject a last attempt that ended in a crash or a timeout.
      if (item.attempts > maxAttempts) {
        // After an expired lease, `error` is that of an earlier attempt.
        const cause = item.error && (item.failures.at(-1)?.error ?? item.error);
        throw new Reject(cause || `the task has used its ${maxAttempts} attempts`);
      }
      return this.#output(await work(item.payload as PO, item as JobItem<PO>));
    };
    return Object.assign(new Route((item) => this.#check.inWorker(decode(item) ?? {}), run), {
      kind,
      ...this.#routeSettings(),
      checksResult: Boolean(this.#result),
      limits: taskLimits(this.#options, this.#tasks.settings),
      retries: (thrown: unknown) => isRetried(this.#options, thrown),
      schedule: this.#schedule(),
    });
  }

  /**
   * Returns a handler that runs when a job of this task dies or is cancelled. Pass it to a `TaskWorker`, which registers it
   * when it starts, and rejects if it cannot. The queue needs `keepMs`. It adds one job of the kind `KIND.on_failure` for
   * each failure. `item` is that job, which has the queue's retries and steps of its own.
   */
  onFailure(work: (failed: FailedWithSignals<PO>, item: JobItem) => unknown, options: FailureOptions): TaskHandler {
    checkHandler(work);
    checkOptions("the options of onFailure", options ?? {}, { final: true });
    const final = options?.final;
    if (typeof final !== "boolean") throw new TypeError(NEEDS_FINAL);
    const check = (payload: unknown) => this.#check.validate(payload);
    const run = async (item: Item) => work(await readFailed(item, check), item as JobItem);
    this.#tasks.kindsWithFailureHandler.add(this.kind);
    return Object.assign(new Route(decodeIfPossible, run), {
      kind: this.kind + HANDLER_SUFFIX,
      ...this.#routeSettings(),
      registration: { kind: this.kind, final },
    });
  }

  /** Return it from the handler to add follow-ups. Unlike `new Done`, it checks the type of the result. */
  done(result: R, options: { then: Iterable<NextItem> }): Done & { readonly result: R } {
    return new Done(result, options) as Done & { readonly result: R };
  }

  #routeSettings() {
    const tasks = this.#tasks;
    return { tasks, queueOptions: tasks.settings, failureBody: this.#options.failureBody };
  }

  async #add(items: NewItem[], given: P[], options: ProduceOptions): Promise<Job<RO>[]> {
    await Promise.all(items.map(async ({ payload }, index) => this.#check.inProducer(given[index], payload)));
    const produced = await this.#tasks.produce(items, options);
    const handles: Job<RO>[] = [];
    for (const each of produced) handles.push(each.duplicate ? await this.#existing(each.id) : this.job(each.id));
    return handles;
  }

  async #output(returned: unknown): Promise<Done | Split | undefined> {
    // A value that is wrapped in `Done` would pass as a result.
    checkReturned(returned);
    if (returned instanceof Split) return returned;
    const done = returned instanceof Done ? returned : new Done(returned);
    if (this.#result) await checkResult(done.result, this.#result);
    return returned === undefined ? undefined : done;
  }

  #schedule(): TaskHandler["schedule"] {
    const { cron, everyMs, timeZone, overlap, catchUpMs, jitterMs, scheduledPayload = {} } = this.#options;
    if (cron === false) return false;
    if (!isPeriodic(this.#options)) return undefined;
    const item = this.#checkedItem(scheduledPayload, {});
    return { name: this.kind, cron, everyMs, timeZone, overlap, catchUpMs, jitterMs, item };
  }

  #checkedItem(payload: unknown, options: JobOptions): NewItem {
    const item = this.#newItem(payload, options);
    // An asynchronous verdict comes too late for the caller. The worker validates the payload again.
    Promise.resolve(this.#check.inProducer(payload, item.payload)).catch(() => {});
    checkProduce({ queue_name: this.queue, items: [writeItem(null, item)] });
    return item;
  }

  #newItem(payload: unknown, options: JobOptions): NewItem {
    checkOptions("the options of a job", options, JOB_OPTIONS);
    const { kind } = this;
    const item = Object.assign({}, options, {
      kind,
      payload: this.#check.toSend(payload),
    });
    if (!options.uniqueKey && options.unique === undefined && !options.replace) return item;
    const uniqueKey = options.uniqueKey ? `${kind}:${options.uniqueKey}` : kind;
    // Previous release: its nodes take an absent `protect_started` for false.
    return { ...item, uniqueKey, protectStarted: options.protectStarted ?? true };
  }

  /** For a duplicate, a node returns the current id of the existing job, which changes with that job's next retry. */
  async #existing(id: string): Promise<Job<RO>> {
    const { client, queue } = this.#tasks;
    // The job is stored, so a lookup that fails must not fail the enqueue.
    const status = await client.status(queue, id).catch(() => undefined);
    return new Job(client, { queue, kind: this.kind, ref: status?.id || id, duplicate: true }, this.#options.result);
  }
}
