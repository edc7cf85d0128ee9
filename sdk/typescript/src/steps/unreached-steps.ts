import type { StepContext } from "./attempt-state.js";
import { PREFIX, UNREACHED, type Scope } from "./checkpoint-names.js";
import { nameInRound } from "./earlier-steps.js";

const NAMED_MAX = 10;

/**
 * If the handler has not reached a stored step, an earlier attempt took another path, and may have undone work.
 * This only warns, because a step that a deploy has removed looks the same.
 *
 * Call it when the job or a `round` completes. Also call it when the job waits after new steps, because the next attempt
 * would take the unreached steps for inner steps of those.
 */
export async function warnOfUnreached({ records, links }: StepContext, round?: Scope): Promise<void> {
  const steps = [...records.trail.leftBehind()]
    .filter(({ stored }) => !round || stored.loop === PREFIX.loop + round.round!.loop)
    .map(({ stored }) => nameInRound(stored))
    .slice(0, NAMED_MAX);
  if (steps.length === 0) return;
  links.warn(
    `the handler has continued without reaching the stored step '${steps[0]}'; unless a deploy has changed the steps, ` +
      "put what decides the handler's path into a step, and undo steps only after a Reject",
    { steps, ...(round && { round: round.label }) },
  );
  await records.note({ name: UNREACHED }, { steps });
}
