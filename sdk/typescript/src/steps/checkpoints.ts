import { ok as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { exceedsLimit } from "../base/errors.js";
import type { Checkpoint, QueueCheckpointRequest, QueueLeaseItem } from "../base/messages.js";
import { describe } from "../base/verdicts.js";
import { CHECKPOINT_BYTES_MAX, CHECKPOINTS_MAX } from "../client/node-checks.js";
import { listCheckpoints } from "../client/stored-checkpoints.js";
import type { StepLinks } from "./attempt-state.js";
import type { Branches } from "./branches.js";
import { Trail } from "./earlier-steps.js";
import type { Item } from "./item.js";
import { readStepValue } from "./value-encoding.js";

/** The checkpoints of a job, as one attempt knows them. A read or write that fails halts the attempt. */
export class Records {
  readonly steps = new Map<string, Checkpoint>();
  /** In the order in which they arrived. */
  readonly signals = new Map<string, Checkpoint>();
  readonly trail = new Trail();
  /** The places of the records in the order of their first writes, in which a node lists them too. */
  readonly #positions = { steps: new Map<string, number>(), signals: new Map<string, number>() };
  #nextPosition = 0;
  readonly #usage = { count: 0, bytes: 0 };
  #loaded?: Promise<void>;

  constructor(
    private readonly item: Item,
    private readonly leased: QueueLeaseItem,
    private readonly links: Pick<StepLinks, "call" | "warn">,
    private readonly branches: Branches,
  ) {}

  /** In a queue that cannot store checkpoints, this fails before the first step has had any effect. */
  async load(): Promise<void> {
    if (this.leased.has_checkpoints !== false) await (this.#loaded ??= this.#loadAll());
  }

  async reloadSignals(): Promise<void> {
    for (const stored of await this.#list()) if (stored.signal) this.#put(stored);
  }

  /** Whether a node would refuse the next record, after those of the steps that are running. */
  isFull(running: number): boolean {
    return this.#usage.count + running >= CHECKPOINTS_MAX || this.#usage.bytes >= CHECKPOINT_BYTES_MAX;
  }

  /** The value of a step's record, if there is one. */
  value<V>(name: string): V | undefined {
    const stored = this.steps.get(name);
    return stored && (this.decode(stored) as V);
  }

  positionOf({ name, signal, timed_out }: Checkpoint): number {
    const position = this.#positions[signal || timed_out ? "signals" : "steps"].get(name);
    assert(position !== undefined, "only a stored record has a position");
    return position;
  }

  decode(stored: Checkpoint): unknown {
    return readStepValue(stored, this.links.call);
  }

  async write(fields: QueueCheckpointRequest): Promise<Checkpoint> {
    try {
      return this.#putWritten(fields, await this.#send(fields));
    } catch (error) {
      throw exceedsLimit(error) ? this.unstorable(fields.name!, error) : this.branches.fail(error);
    }
  }

  /** Writes a record that only explains how the attempt ends, so a failure must not change that ending. */
  async note(address: QueueCheckpointRequest & { name: string }, value: unknown): Promise<void> {
    // The last place belongs to the outcome of the step that will run again.
    if (this.item.signal.aborted || (this.isFull(1) && !this.steps.has(address.name))) return;
    try {
      this.#put(await this.#send({ ...address, value: JSON.stringify(value), replace: true }));
    } catch (error) {
      this.links.warn("cannot store why the attempt has ended", { checkpoint: address.name, error: describe(error) });
    }
  }

  /** Rejects the job, because a retry would run the step again, and fail in the same way. */
  unstorable(name: string, cause: unknown): Error {
    return this.branches.reject(`the value of '${name}' cannot be stored: ${describe(cause)}`);
  }

  /** Forgets the records that a node has discarded when the loop advanced. */
  forgetRound(loop: string): void {
    for (const stored of this.steps.values()) {
      if (stored.loop !== loop) continue;
      this.#count(stored, -1);
      this.steps.delete(stored.name);
      this.#positions.steps.delete(stored.name);
      this.trail.reach(stored.name);
    }
  }

  #send(fields: QueueCheckpointRequest): Promise<Checkpoint> {
    const { queue: queue_name, id, releases } = this.item;
    return this.links.call("queue.checkpoint", { queue_name, id, releases, ...fields });
  }

  #putWritten(fields: QueueCheckpointRequest, stored: Checkpoint): Checkpoint {
    if (fields.round && stored.round !== fields.round) {
      throw new Error(`expected round ${fields.round} for '${fields.name}', but the node has ${stored.round}`);
    }
    this.#put({ ...stored, signal: fields.timed_out });
    return stored;
  }

  async #loadAll(): Promise<void> {
    for (const stored of await this.#list()) {
      this.#put(stored);
      this.trail.add(stored, this.positionOf(stored));
    }
  }

  async #list(): Promise<Checkpoint[]> {
    try {
      return await listCheckpoints(this.links.call, this.item.queue, this.item.id);
    } catch (error) {
      throw this.branches.fail(error);
    }
  }

  #put(stored: Checkpoint): void {
    const space = stored.signal ? this.signals : this.steps;
    this.#count(space.get(stored.name), -1);
    this.#count(stored, 1);
    if (!space.has(stored.name))
      this.#positions[stored.signal ? "signals" : "steps"].set(stored.name, this.#nextPosition++);
    space.set(stored.name, stored);
  }

  #count(stored: Checkpoint | undefined, sign: 1 | -1): void {
    // The signals that are sent have an allowance of their own.
    if (!stored || (stored.signal && !stored.timed_out)) return;
    this.#usage.count += sign;
    this.#usage.bytes += sign * Buffer.byteLength(stored.value ?? "");
    assert(this.#usage.count >= 0 && this.#usage.bytes >= 0, "a record was subtracted twice");
  }
}
