import type { Verdict } from "../base/verdicts.js";

const DOUBLINGS_MAX = 64;
const JITTER = 0.1;

/** What a task sets in place of its queue and its worker. It is plain data, so other threads and processes can read it. */
export interface Limits {
  maxAttempts?: number;
  maxRuntimeMs?: number;
  backOff?: BackOff;
}

export interface BackOff {
  firstMs: number;
  longestMs: number;
  factor?: number;
}

/** Describes a handler. The queue `undefined` stands for all queues, and the kind `"*"` for all other kinds. */
export interface RouteInfo {
  queue?: string;
  kind: string;
  limits?: Limits;
  /** In a batch worker, the routes with the same number share their batches. */
  handler?: number;
}

/** The handler that `Router.find` would choose. */
export function routeOf(routes: readonly RouteInfo[], queue: string, kind = ""): RouteInfo | undefined {
  const find = (name: string, scope?: string) => routes.find((each) => each.kind === name && each.queue === scope);
  return find(kind, queue) ?? find(kind) ?? find("*", queue) ?? find("*");
}

/** The last failed attempt of a task rejects its job, and earlier ones follow the task's back-off. */
export function limited(verdict: Verdict, attempt: number, { maxAttempts = Infinity, backOff }: Limits = {}): Verdict {
  if (verdict.action !== "retry") return verdict;
  if (attempt >= maxAttempts) return { ...verdict, action: "reject", delayMs: undefined };
  if (!backOff || verdict.delayMs !== undefined) return verdict;
  return { ...verdict, delayMs: backOffMs(backOff, attempt) };
}

export function backOffMs({ firstMs, longestMs, factor = 2 }: BackOff, attempt: number): number {
  return Math.min(firstMs * factor ** Math.min(attempt - 1, DOUBLINGS_MAX), longestMs) * (1 - JITTER * Math.random());
}
