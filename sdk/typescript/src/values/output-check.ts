// Checks that the values which a handler returns arrive as they were sent.
import { types } from "node:util";
import { Done, type Split } from "../base/outputs.js";
import { readValue } from "../base/parts.js";
import { attempt, describe, Reject } from "../base/verdicts.js";
import type { Shape } from "./declared-types.js";
import { changesIn, checkWritable, firstChange } from "./loss-check.js";
import { writeValue } from "./stored-values.js";

/** Checks the memo, the follow-ups and the parts, and with `hasPlainResult` also the result. */
export function checkPlainValues(output: Done | Split, hasPlainResult: boolean): void {
  const check = (what: string, value: unknown) => {
    const problem = attempt(() => firstChange(value));
    if (problem) throw unstorable(what, problem);
  };
  if (!(output instanceof Done)) check("the memo", output.memo);
  else if (hasPlainResult) check("the result", output.result);
  for (const item of output instanceof Done ? output.followUps : output.parts) {
    const payload = item?.payload;
    if (!ArrayBuffer.isView(payload) && !types.isAnyArrayBuffer(payload)) check("a follow-up or part", payload);
  }
}

/** Checks the result of a task that has a schema for it. */
export async function checkResult(result: unknown, shape: Shape): Promise<void> {
  try {
    const changes = changesIn(result ?? null);
    checkWritable(changes);
    const problem = await shape.problemOf(readValue(writeValue("result", result)), changes);
    if (problem) throw new TypeError(problem);
  } catch (error) {
    throw unstorable("the result", describe(error));
  }
}

/** A retry would repeat the finished work, and fail in the same way. */
function unstorable(what: string, problem: string): Reject {
  return new Reject(`${what} cannot be stored: ${problem}`);
}
