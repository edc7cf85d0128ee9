// The values of steps. They are JSON, and can also contain the handles of jobs.
import type { Checkpoint } from "../base/messages.js";
import { Job, type StoredJob } from "../client/job.js";
import type { MakeCall } from "../client/queue-declaration.js";
import { valueOf } from "../client/stored-checkpoints.js";
import { changesIn, writeKnown } from "../values/loss-check.js";
import { checkedSize } from "../values/stored-values.js";

const HANDLE = "querator:job";
const KIB_MAX = 1024;

export function writeStepValue(value: unknown, changes = changesIn(value ?? null)): string {
  const withHandles = (each: unknown) => (each instanceof Job ? { [HANDLE]: each.stored() } : each);
  return checkedSize("checkpoint", writeKnown(value ?? null, changes, "a checkpoint is JSON", withHandles), KIB_MAX);
}

export function readStepValue(stored: Checkpoint, call: MakeCall): unknown {
  const value = valueOf(stored);
  return stored.value?.includes(`"${HANDLE}"`) ? restoreHandles(value, call) : value;
}

function restoreHandles(value: unknown, call: MakeCall): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((each) => restoreHandles(each, call));
  const handle = (value as Record<string, StoredJob | undefined>)[HANDLE];
  if (typeof handle?.queue === "string") return Job.restore(handle, call);
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, restoreHandles(each, call)]));
}
