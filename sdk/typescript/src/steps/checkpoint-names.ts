import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { CHECKPOINT_NAME_BYTES_MAX } from "../client/node-checks.js";
import type { Shape } from "../values/declared-types.js";

/** The prefixes of the records that all SDKs store beside a handler's own steps. */
export const PREFIX = {
  deadline: "deadline:",
  first: "first:",
  failed: "querator:failed:",
  attempts: "querator:attempts:",
  woken: "querator:woken:",
  parts: "querator:parts:",
  taken: "querator:taken:",
  fields: "querator:fields:",
  loop: "querator:loop:",
  round: "querator:round:",
};

/** The record of why a worker could not read the job. */
export const UNREADABLE = "querator:unreadable";
/** The record of the stored steps that the handler has continued without. */
export const UNREACHED = "querator:unreached";
/** The record of the signals that have fitted their schemas, and after which the job has run steps. */
export const ACCEPTED = "querator:accepted";
/** The record of where among the steps the concurrent waits have ended. */
export const PLACES = "querator:places";

/** A name that would be too long is hashed. */
export function prefixed(prefix: string, name: string): string {
  const whole = prefix + name;
  if (Buffer.byteLength(whole) <= CHECKPOINT_NAME_BYTES_MAX) return whole;
  return prefix + createHash("sha256").update(whole).digest("hex");
}

/** One call of a step. `number` counts the calls of that name in an attempt, from 1. */
export interface StepCall {
  scope: Scope;
  name: string;
  number: number;
}

/** Where the names of steps are unique: one round of a loop, or the handler outside its loops. */
export class Scope {
  readonly used = new Set<string>();
  /** How often each step was called. A step can be called again after it has thrown a stored error. */
  readonly calls = new Map<string, number>();
  /** The latest write of each name that `save` has used. Writes of one name are sent in order. */
  readonly saves = new Map<string, Promise<unknown>>();
  /** The schemas that `saved` was given. They also check the later writes of those names. */
  readonly shapes = new Map<string, Shape>();
  readonly running = new Set<Promise<unknown>>();
  ended = false;

  constructor(readonly round?: { loop: string; number: number }) {}

  /** `LOOP/ROUND`, or nothing outside a loop. */
  get label(): string | undefined {
    return this.round && `${this.round.loop}/${this.round.number}`;
  }

  storedName(name: string): string {
    return this.round ? prefixed(`${PREFIX.round}${this.label}/`, name) : name;
  }

  /** The fields of a write that belongs to this scope. */
  address(name: string): { name: string; loop?: string; round?: number } {
    if (!this.round) return { name };
    return { name: this.storedName(name), loop: PREFIX.loop + this.round.loop, round: this.round.number };
  }

  /** `run` is from `runOf`. */
  stepKey(run: string, name: string): string {
    return this.round ? `${run}/${this.label}/${name}` : `${run}/${name}`;
  }
}

/** The start of a job's step keys. A final failure handler may have revoked those of a run, so the next run gets new ones. */
export function runOf(origin: string, undoneRuns = 0): string {
  return undoneRuns > 0 ? `${origin}.${undoneRuns}` : origin;
}
