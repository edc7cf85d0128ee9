import type { QueueInfo } from "../base/messages.js";

/** What `putQueue` did. */
export type PutResult = "created" | "updated" | "unchanged";

export type MakeCall = <A>(name: string, fields: Readonly<Record<string, unknown>>) => Promise<A>;

export async function declareQueue(call: MakeCall, given: QueueInfo): Promise<PutResult> {
  // Without a limit, count_retries has no effect, so it keeps its value.
  const { count_retries, ...others } = given;
  const fields = count_retries ? given : others;
  return (await call<{ result: PutResult }>("queues.put", { ...fields })).result;
}
