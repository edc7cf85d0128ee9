import type { QueueLeaseItem } from "../base/messages.js";
import { Done, Split } from "../base/outputs.js";
import { checkReturned } from "../base/returned-values.js";
import { checkRules, type StepRules } from "../base/step-rules.js";
import type { WithoutTemporal } from "../base/temporal.js";
import { describe, GiveBack, RetryLater } from "../base/verdicts.js";
import type { QueueOptions } from "../client/queues.js";
import { UndecodablePayload, UNKNOWN_KIND_DELAY_MS, UnknownArguments } from "../steps/endings.js";
import { renewItem, type Item, type JobItem } from "../steps/item.js";
import type { Limits, RouteInfo } from "../steps/retries.js";
import { Shape } from "../values/declared-types.js";
import { decode, readings } from "../values/payloads.js";
import { andThen, orElse } from "../values/type-check.js";

/**
 * Does the work for an item. Returning completes the item, unless it returns a `Split`; throwing retries it. A returned
 * error or rejected result also retries it, and unfinished work, such as a list of promises, rejects it.
 */
export type Handler<T = unknown> = (item: Item<T>) => unknown;

/** A `Handler` that can also use checkpoints. */
export type JobHandler<T = unknown> = (item: JobItem<T>) => unknown;

/** A function that returns the checked value or throws, or an object with such a `parse`, as Zod's schemas are. */
export type Schema<T> = ((value: unknown) => T | Promise<T>) | { parse(value: unknown): T };

/** A handler with its decoder, made by `withSchema` or `withBytes`. */
export class Route {
  /** @internal */
  declare readonly limits?: Limits;
  /** @internal Whether an error is worth another attempt. */
  declare readonly retries?: (thrown: unknown) => boolean;
  /** @internal */
  declare readonly failureBody?: boolean;
  /** @internal What the task's `Tasks` declares. */
  declare readonly queueOptions?: WithoutTemporal<QueueOptions>;
  /** @internal The task has a schema for its result. */
  declare readonly checksResult?: boolean;
  /** @internal The schema of `withSchema`. */
  declare readonly shape?: Shape;

  constructor(
    readonly decode: (item: Item) => unknown,
    readonly handler: Handler<never>,
  ) {
    checkHandler(handler);
  }
}

export function checkHandler(handler: unknown): void {
  if (typeof handler !== "function") throw new TypeError(`a handler must be a function, not ${typeof handler}`);
  // Calling one runs nothing, so its item would be completed undone.
  if (handler.constructor.name.endsWith("GeneratorFunction")) throw new TypeError("a handler must not yield");
}

/**
 * One handler, or one for each kind, with `"*"` for all others. An item without a handler is given back, since a newer
 * worker may know its kind.
 */
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- each kind has a payload type of its own
export type Handlers<T = unknown> = Handler<T> | Route | Readonly<Record<string, Handler<any> | Route>>;

/** `Handlers` that can also use checkpoints. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- each kind has a payload type of its own
export type JobHandlers<T = unknown> = JobHandler<T> | Route | Readonly<Record<string, JobHandler<any> | Route>>;

/**
 * Runs around each handler. It must return or await `next()`. If it calls that again, the payload is decoded again. As in a
 * handler, a returned error or rejected result retries the item.
 */
export type Middleware = (item: Item, next: () => Promise<unknown>) => Promise<unknown>;

/**
 * Checks each payload before the handler gets it. An item that does not fit is rejected, or given back if it has steps. An
 * item is also given back if the schema would drop one of its fields. If extra fields are welcome, use a schema that keeps them,
 * such as `z.looseObject`.
 */
export function withSchema<T>(schema: Schema<T>, handler: JobHandler<T>): Route {
  const { decode, shape } = schemaRoute(schema, handler as Handler<T>);
  return Object.assign(new Route(async (item) => await decode(item), handler as Handler<T>), { shape });
}

/** @internal Like `withSchema`, but the route decodes synchronously unless the schema is asynchronous. */
export function schemaRoute<T>(schema: Schema<T>, handler: Handler<never>): Route {
  const check = typeof schema === "function" ? schema : schema?.parse?.bind(schema);
  if (!check) throw new TypeError("a schema must be a function, or an object with a method parse");
  const route = new Route((item) => {
    const [first, ...others] = readings(item);
    const tryOther = (error: unknown) => {
      if (others.length === 0 || !blamesPayload(error)) throw error;
      return check(others[0]);
    };
    return orElse(() => nativePromise(check(first)), tryOther);
  }, handler);
  const validate = (input: unknown) => andThen(check(input), (value) => ({ value }));
  return Object.assign(route, {
    shape: new Shape({ schema: { "~standard": { version: 1, vendor: "querator", validate } } }),
  });
}

/** Gives the handler each payload as it was stored, JSON or not. */
export function withBytes(handler: JobHandler<Uint8Array>): Route {
  return new Route((item) => item.data, handler as Handler<Uint8Array>);
}

export function isHandler(value: unknown): value is Handler | Route {
  return typeof value === "function" || value instanceof Route;
}

/** Finds an item's handler, decodes the payload, and runs the middleware and the handler. */
export class Router {
  /** By queue and then by kind. The queue `undefined` stands for all queues. */
  readonly #routes = new Map<string | undefined, Map<string, Route>>();
  readonly #middleware: readonly Middleware[];
  readonly #rules: StepRules;

  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- the router does not depend on the payload's type
  constructor(handlers: JobHandlers<any> | undefined, middleware: readonly Middleware[] = [], rules: StepRules = {}) {
    checkRules(rules);
    this.#rules = rules;
    if (!Array.isArray(middleware) || !middleware.every((layer) => typeof layer === "function")) {
      throw new TypeError("middleware must be an array of functions");
    }
    this.#middleware = middleware;
    if (handlers === undefined) return;
    const byKind = typeof handlers === "function" || handlers instanceof Route ? { "*": handlers } : { ...handlers };
    for (const [kind, handler] of Object.entries(byKind)) this.add(kind, handler);
  }

  add(kind: string, handler: JobHandler<never> | Route, queue?: string): void {
    if (typeof kind !== "string") throw new TypeError(`a kind must be a string, or "*" for all other kinds`);
    const byKind = this.#routes.get(queue) ?? new Map<string, Route>();
    if (byKind.has(kind)) throw new TypeError(`the kind ${JSON.stringify(kind)} already has a handler`);
    this.#routes.set(
      queue,
      byKind.set(kind, handler instanceof Route ? handler : new Route(decode, handler as Handler<never>)),
    );
  }

  describe(): RouteInfo[] {
    return [...this.#routes].flatMap(([queue, byKind]) =>
      Array.from(byKind, ([kind, route]) => ({ queue, kind, limits: route.limits })),
    );
  }

  checkNotEmpty(): void {
    if (this.#routes.size === 0) throw new TypeError("a worker needs at least one handler");
  }

  /** A queue without any handler would only use up the attempts of its items. */
  checkServes(queues: readonly string[]): void {
    this.checkNotEmpty();
    const missing = this.#routes.has(undefined) ? [] : queues.filter((queue) => !this.#routes.has(queue));
    if (missing.length > 0) {
      throw new TypeError(`the worker has no handler for ${JSON.stringify(missing)}; add one with worker.handle`);
    }
  }

  /**
   * Sets the payload of `raw`. A copy would read its `signal`, which is expensive. `supervise` runs the handler inside the
   * middleware. `leased` renews the item if a middleware calls `next` again.
   */
  async dispatch(
    raw: Item,
    leased: QueueLeaseItem,
    supervise = (handler: () => unknown) => handler(),
  ): Promise<unknown> {
    const route = this.find(raw);
    if (!route) throw new GiveBack(UNKNOWN_KIND_DELAY_MS);
    await this.readPayload(raw, route);
    const item = raw as Item<never>;
    let decoded = raw.payload;
    let returned: unknown;
    const again = async (index: number): Promise<unknown> => {
      // A payload that a middleware has replaced cannot be restored from the bytes.
      if (raw.payload === decoded) {
        await this.readPayload(renewItem(raw, leased), route);
        decoded = raw.payload;
      }
      return from(index);
    };
    const from = async (index: number): Promise<unknown> => {
      const layer = this.#middleware[index];
      if (!layer) return (returned = await supervise(() => route.handler(item)));
      let calls = 0;
      const value = await around(layer, item, () => (calls++ === 0 ? from : again)(index + 1));
      // `supervise` has judged the handler's own value.
      if (value !== returned) checkReturned(value, "middleware");
      return value;
    };
    const outer = await from(0);
    // A middleware that only awaits `next()` must not lose the handler's follow-ups or parts.
    return outer instanceof Done || outer instanceof Split ? outer : (returned ?? outer);
  }

  /** Decodes, checks and sets the payload. It is asynchronous only if the route's decoder is. */
  readPayload(item: Item, route: Route): void | Promise<void> {
    const decoded = orElse(() => nativePromise(route.decode(item)), refuseUndecodable);
    return andThen(decoded, (payload) => {
      (item as { payload: unknown }).payload = payload;
      if (route.shape) return andThen(route.shape.unknownFields(decode(item), payload), refuseUnknown);
    });
  }

  find({ queue, kind }: Pick<Item, "queue" | "kind">): Route | undefined {
    const [own, shared] = [this.#routes.get(queue), this.#routes.get(undefined)];
    return own?.get(kind) ?? shared?.get(kind) ?? own?.get("*") ?? shared?.get("*");
  }

  /** A task's own settings come before the worker's. */
  rulesOf(route: Route | undefined): StepRules {
    const { failureBody, inTransaction } = this.#rules;
    return { failureBody: route?.failureBody ?? failureBody, inTransaction };
  }
}

/** Waits for the handler even if the layer forgets to await `next()`. */
async function around(layer: Middleware, item: Item, inner: () => Promise<unknown>): Promise<unknown> {
  const running = new Set<Promise<unknown>>();
  const result = await layer(item, () => {
    const run: Promise<unknown> = inner().finally(() => running.delete(run));
    running.add(run);
    return run;
  });
  await Promise.all(running);
  return result;
}

/** A schema can also throw because of a typo in its own code, or to ask for a retry. */
function blamesPayload(error: unknown): boolean {
  return ![RetryLater, GiveBack, ReferenceError].some((type) => error instanceof type);
}

function refuseUndecodable(cause: unknown): never {
  if (!blamesPayload(cause)) throw cause;
  throw new UndecodablePayload(`cannot decode the payload: ${describe(cause)}`, { cause });
}

function refuseUnknown(fields: string[]): void {
  if (fields.length > 0) throw new UnknownArguments(fields);
}

/** A schema may return the promise of a library, which `andThen` does not recognise. */
function nativePromise(value: unknown): unknown {
  return typeof (value as PromiseLike<unknown> | undefined)?.then === "function" ? Promise.resolve(value) : value;
}
