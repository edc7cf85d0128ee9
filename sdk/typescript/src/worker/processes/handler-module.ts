import { createRequire } from "node:module";
import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import type { TaskHandler } from "../../tasks/task.js";
import { isHandler, Router, type JobHandlers, type Middleware } from "../handlers.js";
import type { ChildSettings } from "./protocol.js";

const TS_NODE = Symbol.for("ts-node.register.instance");
/** Node itself only strips types, so it cannot load JSX or syntax such as `enum`. */
const NEEDS_COMPILER = ["ERR_UNKNOWN_FILE_EXTENSION", "ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX"];

/** What the module in the option `processes` exports. */
export interface HandlerModule {
  /** What you would pass to a `TaskWorker` or a `Worker`. */
  handlers: readonly TaskHandler[] | JobHandlers<never>;
  /** Runs in the child process. The outermost comes first. */
  middleware?: readonly Middleware[];
  /** The worker's option of this name. It runs in the child process. */
  inTransaction?: () => boolean | Promise<boolean>;
  /** Runs before a child process exits, for up to `cancelGraceMs`. Use it to flush spans and close connections. */
  shutdown?: () => unknown;
}

export async function importHandlers(url: string): Promise<HandlerModule> {
  const loaded = (await load(url)) as Partial<HandlerModule> & { default?: Partial<HandlerModule> };
  // Node finds only some of a CommonJS module's exports by name, but its default export has all of them.
  const exported = { ...loaded.default, ...loaded };
  if (!exported.handlers) throw new TypeError(`${url} must export 'handlers', as in: export const handlers = [...]`);
  return exported as HandlerModule;
}

async function load(url: string): Promise<unknown> {
  const file = fileURLToPath(url);
  // In a CommonJS project, ts-node compiles only what is required. `import()` would fail, or merely strip the types.
  if (TS_NODE in process && [".ts", ".cts", ".tsx"].includes(extname(file))) {
    try {
      return createRequire(url)(file);
    } catch (error) {
      if (codeOf(error) !== "ERR_REQUIRE_ESM") throw error;
    }
  }
  try {
    // With a second argument, the CommonJS build keeps this `import`, which an ES module needs.
    return await import(url, {});
  } catch (cause) {
    if (!NEEDS_COMPILER.includes(codeOf(cause) ?? "")) throw cause;
    throw new TypeError(
      `a child process cannot load ${file}; name the compiled file in processes, or start the worker with ` +
        "'node --import tsx' or 'node --require ts-node/register', because children inherit those flags",
      { cause },
    );
  }
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException | undefined)?.code;
}

/** Throws if the module lacks a handler or middleware that the worker was given, since that would silently not run. */
export function routerOf({ handlers, middleware = [], inTransaction }: HandlerModule, settings: ChildSettings): Router {
  const { module, routes, middlewareCount, failureBody } = settings;
  if (settings.checksTransactions && !inTransaction) {
    throw new TypeError(`inTransaction runs in the child processes, so ${module} must export it under that name`);
  }
  if (middlewareCount > 0 && middleware.length !== middlewareCount) {
    throw new TypeError(`middleware runs in the child processes, so ${module} must export it as 'middleware'`);
  }
  const exported = entriesOf(handlers);
  const wanted = routes.flatMap(({ queue, kind }) => {
    const found = exported.filter((each) => each.kind === kind && each.queue === queue);
    if (found.length === 0) throw new TypeError(`the 'handlers' of ${module} lack the worker's handler for '${kind}'`);
    return found;
  });
  const router = new Router(undefined, middleware, { failureBody, inTransaction });
  for (const { kind, handler, queue } of routes.length > 0 ? wanted : exported) router.add(kind, handler, queue);
  router.checkServes(settings.queues);
  return router;
}

interface Entry {
  kind: string;
  handler: Parameters<Router["add"]>[1];
  queue?: string;
}

function entriesOf(handlers: HandlerModule["handlers"]): Entry[] {
  if (isHandler(handlers)) return [{ kind: "*", handler: handlers }];
  if (!Array.isArray(handlers)) {
    return Object.entries(handlers as Record<string, Entry["handler"]>).map(([kind, handler]) => ({ kind, handler }));
  }
  return handlers.map((handler: TaskHandler) => ({ kind: handler.kind, handler, queue: handler.tasks?.queue }));
}
