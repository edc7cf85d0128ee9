// What the steps need to know about errors. `StepErrors` has the rules of 0.6, and the folder `earlier-modes` has the others.
import type { StepFailure } from "../base/verdicts.js";
import { PREFIX, prefixed, type Scope, type StepCall } from "./checkpoint-names.js";

export type { StepCall };

/** What a handler or its middleware has thrown. */
export interface Thrown {
  error: unknown;
}

/** The record of a step's errors, which all SDKs share. */
export interface AttemptsRecord {
  /** Counts only the errors under the option `attempts`. */
  count: number;
  error: string;
  failure?: StepFailure;
  /** The text of the rejection to which `failure` belongs. A worker of version 0.5.0 rejects without updating the record. */
  rejection?: string;
  /** The handler tried to continue after the error. */
  continued?: boolean;
}

export interface ErrorRules {
  /** Only the earlier modes follow what a handler does after an error. */
  readonly tracker?: Tracker;
  readonly guard?: PathGuard;
  /** Throws a copy of the error that an earlier mode has stored for this call, if there is one. */
  replay(call: StepCall): void;
  /** Resolves to the text of the rejection that becomes the step's outcome. If there is none, it throws. */
  stepFailed(call: StepCall, thrown: unknown, attempts: number | undefined): Promise<string>;
  /** The handler has called this step, which was refused. */
  noteRefusal?(name: string): void;
  /** Whether the handler got this error from a step, so that `retryOn` applies to it. */
  includes(thrown: unknown): boolean;
  /** Whether the handler's error still counts, although the attempt has halted. */
  countsAfterHalt(thrown: unknown): boolean;
  /** Throws unless the job can wait or complete. `original` is the handler's error, before any middleware replaced it. */
  end(thrown: Thrown | undefined, original: Thrown | undefined): Promise<void>;
}

/** With 0.6, keeps a job on the path that it took after an error which an earlier mode has stored. */
export interface PathGuard {
  noteCall(name: string): void;
  /** Call it before the job advances. It halts the attempt with a rejection if the handler has left that path. */
  check(): Promise<void>;
}

export interface Tracker {
  note(event: "called" | "running" | "returned" | "waited" | "round-finished", call?: StepCall): void;
  beforeCall(name: string): Promise<void> | undefined;
  /** Returns an error that ends the attempt in place of the wait. */
  beforeWait(): Error | undefined;
  afterRound(round: Scope): Promise<void>;
}

export function attemptsAddress({ scope, name }: StepCall) {
  return scope.address(prefixed(PREFIX.attempts, name));
}

export function exhaustedText(step: string, { count, error }: AttemptsRecord): string {
  return `the step '${step}' failed after ${count} attempt${count === 1 ? "" : "s"}: ${error}`;
}
