import type { Item } from "../../steps/item.js";
import type { RouteInfo } from "../../steps/retries.js";
import { decode } from "../../values/payloads.js";
import { Route, schemaRoute, type Handler, type Router, type Schema } from "../handlers.js";

/** An item of a batch. It has no steps or waits. */
export interface BatchItem<T = unknown> extends Item<T> {
  /**
   * Gives this item the outcome that throwing `error` has in a handler for single items, so it can also be a `Reject`,
   * `RetryLater` or `GiveBack`. It takes effect if the handler returns, and the last mark wins. Skip the later items of
   * the same group, because they are released.
   */
  fail(this: void, error: unknown): void;
}

/**
 * Does the work for one or more items, which are in lease order. Returning completes all that were not marked with `fail`.
 * A thrown `RetryLater` or `GiveBack` applies to all items that have no outcome yet. After any other error, the handler is
 * called with each half of the items, until the failing ones are alone. It must therefore be idempotent. Each call
 * gets the payloads as they were sent. A returned error or rejected result counts as an error, and unfinished work, such as a
 * list of promises, rejects the items.
 */
export type BatchHandler<T = unknown> = (items: BatchItem<T>[]) => unknown;

/** @internal The handler of the resulting route takes a list. */
export function batchRoute<T>(handler: BatchHandler<T>, schema: Schema<unknown> | undefined): Route {
  if (handler instanceof Route) throw new TypeError("a batch worker's handlers must take a list of items");
  const stored = handler as unknown as Handler<never>;
  return schema === undefined ? new Route(decode, stored) : schemaRoute(schema, stored);
}

/** @internal Like `Router.describe`, but it also numbers the handlers. */
export function describeBatchRoutes(router: Router): RouteInfo[] {
  const described = router.describe();
  const routes = described.map(({ queue = "", kind }) => router.find({ queue, kind }));
  return described.map((info, index) => ({ ...info, handler: routes.indexOf(routes[index]) }));
}
