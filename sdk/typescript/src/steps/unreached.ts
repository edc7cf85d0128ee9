import type { StepContext } from "./context.js";
import { NESTED, PREFIX, UNREACHED, type Scope } from "./scope.js";

const NAMED_MAX = 10;
/** The name of a record that is too long is hashed, so it may be one of the SDK's too. */
const SDK_RECORD = /^(querator|deadline|first):|^[0-9a-f]{64}$/;

/** Call it before a call inside a step. A replay skips such calls, so the first of each scope leaves a record. */
export async function noteNesting({ branches, records }: StepContext): Promise<void> {
  const address = branches.scope.address(NESTED);
  if (records.steps.has(address.name) || records.isFull(branches.runningCount)) return;
  await (branches.scope.nesting ??= records.write({ ...address, value: "null" }));
}

/**
 * Call it when the job or a round completes. A stored step that the handler has not reached lies on a path that an earlier
 * attempt took, and may have undone work. This only warns, because a step that a deploy has removed looks the same.
 */
export async function warnOfUnreached({ records, links, isCurrent }: StepContext, scope: Scope): Promise<void> {
  if (!isCurrent) return;
  const reached = new Set([...scope.calledNames(), ...scope.read]);
  const [loop, prefix] = [scope.round ? PREFIX.loop + scope.round.loop : "", scope.storedName("")];
  const nested = scope.storedName(NESTED);
  const firstInner = records.steps.has(nested) ? records.positionOf(nested) : Infinity;
  const mayBeInner = (position: number) => position > firstInner && position < scope.lastReplayed;
  const steps = [...records.steps.values()]
    .filter(({ name, loop: own = "" }) => own === loop && !reached.has(name) && !mayBeInner(records.positionOf(name)))
    .map(({ name }) => name.slice(prefix.length))
    .filter((name) => !SDK_RECORD.test(name))
    .slice(0, NAMED_MAX);
  if (steps.length === 0) return;
  links.warn(
    `the handler completed without reaching the stored step '${steps[0]}'; unless a deploy has removed it, ` +
      "put what decides the handler's path into a step, and undo steps only after a Reject",
    { steps, ...(scope.round && { round: scope.label }) },
  );
  await records.note({ name: UNREACHED }, { steps });
}
