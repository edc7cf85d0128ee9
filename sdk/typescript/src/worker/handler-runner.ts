import { aboutJob, type Warn } from "../base/log.js";
import { verdictOfReturn } from "../base/outputs.js";
import { observe } from "../base/telemetry.js";
import type { Carrier } from "../base/trace-context.js";
import { withStackTrace, type Verdict } from "../base/verdicts.js";
import { Cancelled, type CancelReason } from "../steps/item.js";
import type { QueueCache } from "../steps/queue-settings.js";
import { Attempt } from "./attempt.js";
import type { Router } from "./handlers.js";
import type { Result, Start } from "./loop-protocol.js";
import { writeOutput } from "./output-encoding.js";

/** The options of a worker that apply where its handlers run. */
export interface ExecutionSettings {
  url: string;
  trace?: "parent" | "link";
  maxRuntimeMs?: number;
  unknownKindDelayMs: number;
  stackTraces: boolean;
}

/** How a running job reaches its worker. */
export interface WorkerLinks {
  /** The handler is about to be called. */
  started(key: number, maxRuntimeMs: number | undefined): void;
  progress(key: number, text: string): void;
  call<A>(key: number, name: string, fields: Readonly<Record<string, unknown>>): Promise<A>;
  warn: Warn;
}

/** How an attempt has ended. */
export interface Ending {
  result: Result;
  /** The context of the handler's span. */
  trace?: Carrier;
  /** `requested` is true if the handler threw `Reject` or `RetryLater`. `text` has no stack trace. */
  failure?: { thrown: unknown; text?: string; requested: boolean };
}

/** A job that an executor has accepted. */
export interface Execution {
  ended: Promise<Ending>;
  interrupt(reason: CancelReason, cancelMessage?: string): void;
}

/** Runs handlers, either on this thread or in child processes. */
export interface Executor {
  execute(start: Start): Execution;
}

export const UNKNOWN_KIND = "no handler for this kind; the item is released for another worker";
export const NOT_STARTED: Ending = { result: { verdict: { action: "release" } } };

/** Runs handlers on this thread, which is the main thread of a worker or of one of its child processes. */
export class LocalExecutor implements Executor {
  readonly #queues: QueueCache = new Map();

  constructor(
    private readonly router: Router,
    private readonly settings: ExecutionSettings,
    private readonly links: WorkerLinks,
  ) {}

  execute(start: Start): Execution {
    const cancel = new AbortController();
    const attempt = new Attempt(this.router, start, {
      cancel,
      now: Date.now,
      queues: this.#queues,
      logStepError: (values) => this.links.warn("step failed", { ...aboutJob(start), ...values }),
      call: (name, fields) => this.links.call(start.key, name, fields),
      progress: (text) => this.links.progress(start.key, text),
      warn: (message, values) => this.links.warn(message, { ...aboutJob(start), ...values }),
    });
    return {
      ended: this.#run(start, attempt),
      interrupt(reason, cancelMessage) {
        if (cancelMessage !== undefined) Reflect.set(attempt.item, "cancelMessage", cancelMessage);
        cancel.abort(new Cancelled(reason));
      },
    };
  }

  async #run(start: Start, attempt: Attempt): Promise<Ending> {
    const { item } = attempt;
    const { settings } = this;
    const route = this.router.find(item);
    if (!route) {
      const values = { ...aboutJob(start), kind: item.kind };
      this.links.warn(UNKNOWN_KIND, values);
      return { result: { verdict: { action: "release", delayMs: settings.unknownKindDelayMs } } };
    }
    this.links.started(start.key, route.limits?.maxRuntimeMs ?? settings.maxRuntimeMs);
    const parent = settings.trace === "link" ? {} : item.headers;
    let trace: Carrier = {};
    try {
      const returned = await observe(
        settings.url,
        { queue: item.queue, type: "process", parent, links: [item.headers], item },
        (own) => {
          trace = own;
          return attempt.run();
        },
      );
      const { action, delayMs, error, output } = verdictOfReturn(returned);
      return { result: { verdict: { action, delayMs, error }, output: output && writeOutput(output, trace) }, trace };
    } catch (thrown) {
      return { ...this.#endingOf(thrown, attempt), trace };
    }
  }

  #endingOf(thrown: unknown, attempt: Attempt): Ending {
    const verdict = attempt.verdictOf(thrown);
    if (!attempt.isUnreadable) return endingOf(verdict, thrown, this.settings);
    return { result: { verdict: { action: verdict.action, delayMs: this.settings.unknownKindDelayMs } } };
  }
}

/** Separates what a node gets from what stays on this thread. */
export function endingOf(
  verdict: Verdict,
  thrown: unknown,
  { stackTraces }: ExecutionSettings,
): Required<Omit<Ending, "trace">> {
  const { cause, ...plain } = verdict;
  const requested = !("cause" in verdict);
  if (!requested && stackTraces) plain.error = withStackTrace(verdict.error ?? "", cause);
  return { result: { verdict: plain }, failure: { thrown, text: verdict.error, requested } };
}
