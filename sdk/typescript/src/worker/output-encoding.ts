// Converts a `Done` or `Split` to the fields of its request.
import { optionalDuration } from "../base/durations.js";
import type { QueueProduceItem } from "../base/messages.js";
import { Done, Gather, Split, Wait, type NextItem, type Output } from "../base/outputs.js";
import { traced, type Carrier } from "../base/trace-context.js";
import { describe, Reject } from "../base/verdicts.js";
import { checkItem, NEW_ITEM, writeItem } from "../client/items.js";
import { writeValue } from "../values/stored-values.js";

const ITEMS_MAX = 10_000;

/** Throws for what cannot be sent, so that it fails only the attempt of its own item. */
export function writeOutput(output: Done | Split, trace: Carrier): Output {
  if (output instanceof Done) {
    const result = orReject("the result", () => writeValue("result", output.result));
    return output.followUps.length > 0 ? { result, then: writeItems(output.followUps, trace) } : { result };
  }
  const timeout = optionalDuration("timeoutMs", output.timeoutMs);
  if (output instanceof Wait)
    return output.until.length > 0 ? { until: output.until, timeout } : { sleep: true, timeout };
  return {
    parts: writeItems(output.parts, trace),
    memo: orReject("the memo", () => writeValue("memo", output.memo)),
    timeout,
    require_success: output.requireSuccess,
    gather: output instanceof Gather ? output.name : undefined,
  };
}

/** A retry would repeat the finished work, and fail in the same way. */
function orReject<T>(what: string, write: () => T): T {
  try {
    return write();
  } catch (cause) {
    throw new Reject(`${what} cannot be stored: ${describe(cause)}`, { cause });
  }
}

function writeItems(items: readonly NextItem[], trace: Carrier): QueueProduceItem[] {
  if (items.length > ITEMS_MAX) {
    throw new RangeError(`a handler can return up to ${ITEMS_MAX} follow-ups or parts, not ${items.length}`);
  }
  const written = items.map(({ queue, ...item }) => {
    checkItem("an item", item, NEW_ITEM);
    const fields = orReject("a follow-up or part", () => writeItem(item.payload, item));
    fields.queue_name = queue;
    return trace.traceparent ? traced(fields, trace) : fields;
  });
  // The copy holds none of the handler's objects, which may be impossible to pass to another thread.
  return JSON.parse(JSON.stringify(written)) as QueueProduceItem[];
}
