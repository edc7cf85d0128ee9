/** `not-executed`: nothing has changed. `unknown`: the call may have taken effect. */
export type Outcome = "not-executed" | "unknown";

/** The `reason` of an answer that did not come from a node, such as the error page of a proxy. */
export const FOREIGN_ANSWER = "not-querator";

const PERMANENT_REASONS = ["deleted", "certificate"];
const TEMPORARY_CODES = [0, 408, 429, 453, 454, 500];

/** A call was refused, or no node answered in time. */
export class QueratorError extends Error {
  override name = "QueratorError";
  /** The HTTP status; 0 if there was no answer. */
  readonly code: number;
  outcome: Outcome;
  /**
   * Why the node refused the call, such as `paused` or `quota`; empty if it did not say. `unreachable` means that the client
   * could not connect, `certificate` that the TLS handshake failed, and `not-querator` that a proxy or another server
   * answered.
   */
  readonly reason: string;
  /** The `details` of the node's answer. */
  readonly details: Readonly<Record<string, string>>;
  /** Whether the same call may succeed later, or on another node. */
  readonly temporary: boolean;

  constructor(
    message: string,
    facts: { code?: number; outcome?: Outcome; details?: Record<string, string>; cause?: unknown } = {},
  ) {
    super(message, facts);
    this.code = facts.code ?? 0;
    this.outcome = facts.outcome ?? "not-executed";
    this.details = facts.details ?? {};
    this.reason = this.details.reason ?? "";
    this.temporary =
      (TEMPORARY_CODES.includes(this.code) || this.code > 501) && !PERMANENT_REASONS.includes(this.reason);
  }
}

/** Whether a node has refused the worker itself. If it continued, it would repeat every item or get none. */
export function endsWorker(error: unknown): boolean {
  if (!(error instanceof QueratorError) || error.reason === FOREIGN_ANSWER) return false;
  return error.code === 401 || error.code === 403 || error.reason === "too-old";
}

/** Whether a node has refused a call because the queue has no `keep`. */
export function keepsNothing(error: unknown): boolean {
  return error instanceof QueratorError && error.reason === "no-keep";
}

/** Whether a checkpoint was refused because its job has no room for it. */
export function exceedsLimit(error: unknown): boolean {
  return error instanceof QueratorError && "limit" in error.details;
}
