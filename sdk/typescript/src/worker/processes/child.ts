import { fork, type ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import type { Socket } from "node:net";
import { fileURLToPath } from "node:url";
import { atMost } from "../../base/durations.js";
import { aboutJob, type Log } from "../../base/log.js";
import { isObject } from "../../base/objects.js";
import { describe, withStackTrace } from "../../base/verdicts.js";
import type { CancelReason } from "../../steps/item.js";
import { limited, routeOf, type RouteInfo } from "../../steps/retries.js";
import { NOT_STARTED, type Ending, type WorkerLinks } from "../handler-runner.js";
import type { Start } from "../loop-protocol.js";
import { STACK_WAIT_MS } from "../main-stack.js";
import { packError, unpackError, WATCHDOG_FD } from "./protocol.js";
import type { ChildSettings, Envelope, FromChild, PackedError, ToChild } from "./protocol.js";
import { killTree, MARK_VARIABLE } from "./tree.js";

const ACCEPT_MS = 30_000;
const EXIT_MS_MIN = 1000;
/** How long to wait for the last output of a process. A daemon that it has started may keep the pipe open. */
const DRAIN_MS = 1000;
const STDERR_CHARACTERS_MAX = 16_000;
const PORT_ADVICE = "; each child loads the module, so open ports only if inChildProcess() is false";
/** How V8, Node, C, C++ and Rust begin the report of a fatal error. */
const FATAL_REPORT = /(FATAL ERROR|# Fatal |Assertion .*failed|terminate called|thread '.*panicked)[^]*/;
/** Node's flags that select the program or take a port. Children inherit all others, such as `--import tsx`. */
const PARENT_FLAG = /^(-e|-p|-pe|--(eval|print|input-type|inspect|watch|test)\b.*)$/s;

export interface ChildContext {
  settings: ChildSettings;
  cancelGraceMs: number;
  links: WorkerLinks;
  log: Log;
}

export interface Job {
  start: Start;
  resolve: (ending: Ending) => void;
  child?: Child;
  started?: boolean;
  interrupted?: boolean;
}

/** The worker's side of one child process. */
export class Child {
  /** Resolves when the process and its descendants have ended: to the cause, unless that was planned or failed a job. */
  readonly ended: Promise<Error | undefined>;
  /** The handlers of the process, once it is ready. */
  routes?: RouteInfo[];
  hasWorked = false;
  readonly #process: ChildProcess;
  readonly #mark = randomUUID();
  readonly #watchdog: Socket | undefined;
  /** The ids of the running programs that the process has started. */
  readonly #programs = new Set<number>();
  #job?: Job;
  #deadline?: NodeJS.Timeout;
  /** The check waits for one more turn of the event loop, which reads the messages that have already arrived. */
  readonly #acceptTimer = setTimeout(() => setImmediate(() => this.#checkAccepted()), ACCEPT_MS).unref();
  #sentAt = 0;
  #retiring = false;
  #stuck = false;
  #exited = false;
  /** What is known about the end of the process. It is cleared when a job starts. */
  #evidence: { cause?: unknown; stderr?: string; stack?: string } = {};

  /** `idle` is called whenever the process can take a job. */
  constructor(
    private readonly context: ChildContext,
    private readonly idle: (child: Child) => void,
  ) {
    this.#process = fork(fileURLToPath(new URL("./main.js", import.meta.url)), process.argv.slice(2), {
      detached: true, // The child leads a new process group, which its own children join.
      env: { ...process.env, [MARK_VARIABLE]: this.#mark },
      execArgv: inheritedFlags(),
      stdio: ["ignore", "inherit", "pipe", "ipc", "pipe"],
    });
    this.ended = this.#awaitEnd();
    if (this.#process.pid === undefined) return;
    this.#watchdog = this.#process.stdio[WATCHDOG_FD] as Socket;
    this.#watchdog.resume().on("error", () => this.#kill());
    this.#process.on("message", (message: Envelope | null) =>
      message?.querator ? this.#receive(message.querator) : passToWatcher(message),
    );
    this.#process.stderr!.on("data", (data: Buffer) => {
      process.stderr.write(data);
      this.#evidence.stderr = `${this.#evidence.stderr ?? ""}${data.toString()}`.slice(-STDERR_CHARACTERS_MAX);
    });
    this.#send({ type: "load", settings: context.settings });
    const { startTimeoutMs } = context.settings;
    this.#setDeadline(startTimeoutMs, () => {
      this.#evidence.cause = `its module did not load within startTimeoutMs (${startTimeoutMs} ms)`;
      this.#kill();
    });
  }

  run(job: Job): void {
    job.child = this;
    this.#job = job;
    this.#evidence = {};
    this.#send(job.start);
    this.#sentAt = performance.now();
    this.#acceptTimer.refresh();
  }

  /** The job then ends only with the process, because even a handler that returns may have left programs running. */
  interrupt(job: Job, reason: CancelReason, cancelMessage?: string): void {
    if (job !== this.#job || job.interrupted) return;
    job.interrupted = true;
    this.#send({ type: "interrupt", reason, cancelMessage });
    this.#setDeadline(this.context.cancelGraceMs, () => void this.#killStuck(job, reason));
  }

  /** Asks the process to exit, and kills it if it does not. */
  retire(): void {
    if (this.#retiring) return;
    this.#retiring = true;
    if (!this.routes) {
      this.context.log("info", "a child process is killed", {
        reason: "the worker stopped before the process was ready",
      });
      return this.#kill();
    }
    this.#send({ type: "exit" });
    const exitMs = Math.max(this.context.cancelGraceMs, EXIT_MS_MIN);
    this.#setDeadline(exitMs, () => {
      const reason = `its shutdown took more than ${exitMs} ms; raise cancelGraceMs`;
      this.context.log("warn", "a child process did not exit in time; it is killed", { reason });
      this.#kill();
    });
  }

  #send(message: ToChild): void {
    // Sending fails only if the process is ending, and its exit reports why.
    this.#process.send(message, () => {});
  }

  #receive(message: FromChild): void {
    const { links } = this.context;
    switch (message.type) {
      case "ready":
        clearTimeout(this.#deadline);
        this.routes = message.routes;
        return this.idle(this);
      case "started":
        if (this.#job) this.#job.started = this.hasWorked = true;
        return links.started(message.key, message.maxRuntimeMs);
      case "progress":
        return links.progress(message.key, message.text);
      case "warn": {
        const { values, error } = message;
        return links.warn(message.message, error === undefined ? values : { ...values, error: unpackError(error) });
      }
      case "call":
        return void links.call(message.key, message.name, message.fields).then(
          (value) => this.#send({ type: "answer", id: message.id, value }),
          (error) => this.#send({ type: "answer", id: message.id, error: packError(error) }),
        );
      case "ended":
        return this.#finishJob(message.ending, message.spent);
      case "program":
        return void (message.running ? this.#programs.add(message.pid) : this.#programs.delete(message.pid));
      case "exiting":
        this.#evidence.cause ??= unpackError(message.error);
    }
  }

  #finishJob(ending: Ending, spent: string | undefined): void {
    if (this.#job?.interrupted) return this.#replace("its job was cancelled");
    if (ending.failure) ending.failure.thrown = unpackError(ending.failure.thrown as PackedError);
    this.#job?.resolve(ending);
    this.#job = undefined;
    if (spent) this.#replace(spent);
    else if (!this.#exited) this.idle(this);
  }

  #replace(reason: string): void {
    this.context.log("info", "a child process is replaced", { reason });
    this.retire();
  }

  #setDeadline(ms: number, action: () => void): void {
    clearTimeout(this.#deadline);
    if (!this.#exited) this.#deadline = setTimeout(action, ms);
  }

  /** Code that an earlier job has left behind, such as a timer, can block an idle process. */
  #checkAccepted(): void {
    if (!this.#job || this.#job.started || performance.now() - this.#sentAt < ACCEPT_MS / 2) return;
    this.#evidence.cause = `it did not start its job within ${ACCEPT_MS} ms, because other code blocked it`;
    this.#kill();
  }

  async #killStuck({ start }: Job, reason: CancelReason): Promise<void> {
    this.#stuck = true;
    const answered = Promise.withResolvers<void>();
    this.#watchdog!.once("data", (data) => {
      this.#evidence.stack = data.toString().trimEnd();
      answered.resolve();
    }).write("stack\n");
    await atMost(2 * STACK_WAIT_MS, answered.promise);
    const { stack } = this.#evidence;
    const values = { ...aboutJob(start), reason, ...(stack && { stack }) };
    this.context.log("error", "a handler is stuck; its process is killed", values);
    this.#kill();
  }

  #kill(): void {
    if (this.#process.pid !== undefined && !this.#exited) killTree(this.#process.pid, this.#mark);
  }

  async #awaitEnd(): Promise<Error | undefined> {
    const drained = new Promise((resolve) => this.#process.once("close", resolve));
    const failure = await new Promise<Error | void>((resolve) => {
      this.#process.on("error", resolve).once("exit", () => resolve());
    });
    this.#kill();
    this.#exited = true;
    clearTimeout(this.#deadline);
    clearTimeout(this.#acceptTimer);
    await atMost(DRAIN_MS, drained);
    for (const pid of this.#programs) killTree(pid);
    this.#process.stderr?.destroy();
    this.#watchdog?.destroy();
    const job = this.#job;
    this.#job = undefined;
    if (job?.started && job.interrupted && !this.#retiring && !this.#stuck) {
      const values = { ...aboutJob(job.start), error: this.#exitError("the process") };
      this.context.log("warn", "the process of a cancelled job has ended; it is replaced", values);
    }
    job?.resolve(this.#endingOf(job));
    return job?.started || this.#retiring ? undefined : (failure ?? this.#exitError("the process"));
  }

  #endingOf({ start: { queue, item }, started, interrupted }: Job): Ending {
    const { stackTraces } = this.context.settings;
    if (!started) return NOT_STARTED;
    // The work loop decides what happens to a job that it has interrupted.
    if (interrupted) return { result: { ...NOT_STARTED.result, stack: stackTraces ? this.#evidence.stack : "" } };
    const thrown = this.#exitError("the job's process");
    const route = routeOf(this.routes!, queue, item.kind);
    const details = thrown.cause === undefined ? "" : withStackTrace(`\n${describe(thrown.cause)}`, thrown.cause);
    const error = thrown.message + (stackTraces ? details : details.split("\n", 2).join("\n"));
    const verdict = limited({ action: "retry", error }, item.attempts ?? 1, route?.limits);
    return { result: { verdict }, failure: { thrown, text: thrown.message, requested: false } };
  }

  #exitError(subject: string): Error {
    const { exitCode, signalCode } = this.#process;
    const { stderr = "", cause = FATAL_REPORT.exec(stderr)?.[0] } = this.#evidence;
    const guess = signalCode === "SIGKILL" && cause === undefined ? ", possibly because it ran out of memory" : "";
    const how = signalCode ? `was killed by ${signalCode}${guess}` : `exited with status ${exitCode}`;
    const advice = (cause as NodeJS.ErrnoException | undefined)?.code === "EADDRINUSE" ? PORT_ADVICE : "";
    return new Error(`${subject} ${how}${advice}`, cause === undefined ? {} : { cause });
  }
}

/** Under `node --watch`, a child reports the files that it loads. The watcher needs them, since only children may load them. */
function passToWatcher(message: unknown): void {
  const isReport = isObject(message) && ("watch:import" in message || "watch:require" in message);
  if (isReport && process.connected) process.send?.(message);
}

function inheritedFlags(): string[] {
  // An argument without a dash is the value of the flag before it.
  return process.execArgv.filter(
    (each, index, all) => !PARENT_FLAG.test(each.startsWith("-") ? each : all[index - 1]!),
  );
}
