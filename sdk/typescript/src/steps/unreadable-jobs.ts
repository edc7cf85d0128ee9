// A worker that cannot read what is stored for a job neither changes nor ends that job, but gives it back.
//
// A release stores no reason, and its delay renews the job's expiry. A record therefore has the reason and the first time.
import { cut } from "../base/step-failure.js";
import { Reject } from "../base/verdicts.js";
import { misfitText } from "../values/type-check.js";
import type { StepContext } from "./attempt-state.js";
import { PREFIX, UNREADABLE } from "./checkpoint-names.js";
import type { Records } from "./checkpoints.js";
import { UndecodablePayload, Unreadable } from "./endings.js";

interface UnreadableRecord {
  reason: string;
  since: string;
  /** Changes when the job advances. A worker that advances the job and then crashes has not cleared the record. */
  progress: string;
}

/** Records an attempt that has ended with `thrown`, and resolves to what must be thrown in its place. */
export async function recordUnreadable(context: StepContext, thrown: Unreadable | UndecodablePayload): Promise<Error> {
  const { records, leased, links } = context;
  const keeps = leased.has_checkpoints !== undefined;
  if (keeps) await records.load();
  if (thrown instanceof UndecodablePayload && stepCount(records) === 0) {
    await clearUnreadable(records);
    return thrown;
  }
  const ending = thrown instanceof Unreadable ? thrown : new Unreadable("the payload", misfitText(thrown.cause));
  const [reason, progress] = [cut(ending.message), progressOf(records)];
  const before = records.value<UnreadableRecord | null>(UNREADABLE);
  const since = (before?.progress === progress && before.since) || new Date(links.now()).toISOString();
  if (before && links.now() - Date.parse(since) >= (await links.queue.expireTimeoutMs())) {
    await clearUnreadable(records);
    return new Reject(`no worker could read this job within the queue's expire_timeout: ${reason}`);
  }
  if (keeps) await records.note({ name: UNREADABLE }, { reason, since, progress } satisfies UnreadableRecord);
  links.warn(unreadableWarning(ending), {});
  return ending;
}

export function unreadableWarning({ message }: Unreadable): string {
  return (
    `${cut(message)}; deploy code that can read it: give a new field a default, read a renamed field under its old ` +
    "name too, or list a field that no job needs as retired; if extra fields are welcome, use a schema that keeps them, " +
    "such as z.looseObject"
  );
}

/** Call it only when the attempt has ended in another way. Otherwise, the deadline would start again. */
export async function clearUnreadable(records: Records): Promise<void> {
  if (records.value(UNREADABLE)) await records.note({ name: UNREADABLE }, null);
}

function stepCount({ steps }: Records): number {
  return steps.size - Number(steps.has(UNREADABLE));
}

function progressOf(records: Records): string {
  const loops = [...records.steps.values()].filter(({ name }) => name.startsWith(PREFIX.loop));
  return `${stepCount(records)}/${loops.reduce((sum, { round = 0 }) => sum + round, 0)}`;
}
