import type { Session } from "node:inspector";
import { atMost } from "../base/durations.js";

export const STACK_WAIT_MS = 500;

/**
 * The frames that the main thread is executing, each after a line break. Call it on another thread. The inspector
 * interrupts JavaScript to evaluate an expression, and opens no port for that. The result is empty if the main thread is
 * idle or in native code.
 */
export async function mainThreadStack(): Promise<string> {
  let session: Session;
  try {
    session = new (await import("node:inspector")).Session();
    session.connectToMainThread();
  } catch {
    return ""; // This runtime has no inspector.
  }
  let stack = "";
  const answered = Promise.withResolvers<void>();
  session.post("Runtime.evaluate", { expression: "new Error().stack" }, (error, answer) => {
    if (!error) stack = String(answer.result.value);
    answered.resolve();
  });
  await atMost(STACK_WAIT_MS, answered.promise);
  session.disconnect();
  // The first frame is that of the expression.
  return (stack.match(/\n {4}at .*/g) ?? []).slice(1).join("");
}
