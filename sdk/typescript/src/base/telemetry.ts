// Spans and metrics by OpenTelemetry's messaging conventions. All their names are in this file.
import type * as Otel from "@opentelemetry/api";
import { withoutCredentials } from "./credentials.js";
import { readContext, writeContext, type Carrier } from "./trace-context.js";
import { describe, GiveBack, RetryLater } from "./verdicts.js";

export interface Operation {
  queue: string;
  type: "send" | "receive" | "process" | "settle";
  /** Default: the type. */
  name?: string;
  /** Default: the active span. */
  parent?: Carrier;
  links?: Carrier[];
  item?: { origin: string; partition: number };
  count?: number;
  /** For how long it has been going on. */
  agoMs?: number;
}

type Located = Operation & { url: string };

/** Where each copy of the API keeps the providers that the application has set. */
const PROVIDERS = Symbol.for("opentelemetry.js.api.1");
/** The key under which each copy of the API keeps the span in a context. */
const SPAN = Symbol.for("OpenTelemetry Context Key SPAN");
const BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10];

let loading: Promise<typeof Otel | undefined> | undefined;
const meters = new WeakMap<Otel.Meter, ReturnType<typeof instrumentsOf>>();

/** Runs `work` in a span, if the application uses OpenTelemetry. Work starts in the order of the calls. */
export function observe<R>(url: string, operation: Operation, work: (trace: Carrier) => Promise<R>): Promise<R> {
  if (!(PROVIDERS in globalThis)) return work({});
  loading ??= load();
  return loading.then((api) => (api ? inSpan(api, { url, ...operation }, work) : work({})));
}

/** The context of the active span, or nothing. It avoids the API's package, which can only be loaded asynchronously. */
export function currentTrace(): Carrier {
  const providers = (globalThis as { [PROVIDERS]?: { context?: Otel.ContextManager } })[PROVIDERS];
  const context = (providers?.context?.active().getValue(SPAN) as Otel.Span | undefined)?.spanContext();
  return context && /[^0]/.test(context.traceId) ? writeContext(context) : {};
}

async function load(): Promise<typeof Otel | undefined> {
  try {
    return await import("@opentelemetry/api");
  } catch (error) {
    process.emitWarning(`querator makes no spans without the package @opentelemetry/api: ${describe(error)}`);
    return undefined;
  }
}

async function inSpan<R>(api: typeof Otel, operation: Located, work: (trace: Carrier) => Promise<R>): Promise<R> {
  const began = performance.now() - (operation.agoMs ?? 0);
  const labels = labelsOf(operation);
  const span = startSpan(api, operation, labels);
  try {
    const trace = api.isSpanContextValid(span.spanContext()) ? writeContext(span.spanContext()) : {};
    return await api.context.with(api.trace.setSpan(api.context.active(), span), () => work(trace));
  } catch (error) {
    recordFailure(api, span, labels, error);
    throw error;
  } finally {
    span.end();
    measure(api.metrics.getMeter("querator"), operation, (performance.now() - began) / 1000, labels);
  }
}

function recordFailure(api: typeof Otel, span: Otel.Span, labels: Otel.Attributes, error: unknown): void {
  if (error instanceof GiveBack || error instanceof RetryLater) return;
  labels["error.type"] = error instanceof Error ? error.name : "_OTHER";
  span.setAttributes(labels).setStatus({ code: api.SpanStatusCode.ERROR });
  span.recordException(error instanceof Error ? masked(error) : describe(error));
}

function masked(error: Error & { code?: string }): Otel.Exception {
  const message = withoutCredentials(String(error.message));
  if (message === error.message) return error;
  return { name: error.name, code: error.code, message, stack: error.stack && withoutCredentials(error.stack) };
}

function labelsOf({ url, queue, type, name = type }: Located): Otel.Attributes {
  const { hostname, port, protocol } = new URL(url);
  return {
    "messaging.system": "querator",
    "messaging.operation.name": name,
    "messaging.operation.type": type,
    "messaging.destination.name": queue,
    "server.address": hostname,
    "server.port": Number(port) || (protocol === "https:" ? 443 : 80),
  };
}

function startSpan(api: typeof Otel, operation: Operation, labels: Otel.Attributes): Otel.Span {
  const { queue, type, name = type, parent, links = [], item, count, agoMs } = operation;
  // Only the call of a batch handler has both this type and a count.
  const isBatch = count !== undefined && (count > 1 || type === "process");
  const read = ({ traceparent, tracestate }: Carrier): Otel.SpanContext[] => {
    const context = readContext(traceparent);
    return context ? [{ ...context, traceState: api.createTraceState(tracestate) }] : [];
  };
  const options: Otel.SpanOptions = {
    kind: type === "send" ? api.SpanKind.PRODUCER : type === "process" ? api.SpanKind.CONSUMER : api.SpanKind.CLIENT,
    startTime: agoMs === undefined ? undefined : Date.now() - agoMs,
    links: links.flatMap(read).map((context) => ({ context })),
    attributes: {
      ...labels,
      ...(item && { "messaging.message.id": item.origin, "messaging.destination.partition.id": `${item.partition}` }),
      ...(isBatch && { "messaging.batch.message_count": count }),
    },
  };
  const context = parent && api.trace.setSpanContext(api.ROOT_CONTEXT, read(parent)[0] ?? api.INVALID_SPAN_CONTEXT);
  return api.trace.getTracer("querator").startSpan(`${name} ${queue}`, options, context);
}

function measure(meter: Otel.Meter, { type, count = 1 }: Operation, seconds: number, labels: Otel.Attributes): void {
  const instruments = meters.get(meter) ?? instrumentsOf(meter);
  meters.set(meter, instruments);
  (type === "process" ? instruments.processing : instruments.calling).record(seconds, labels);
  if (type === "send" || type === "receive") instruments[type].add(count, labels);
}

function instrumentsOf(meter: Otel.Meter) {
  const seconds = { unit: "s", advice: { explicitBucketBoundaries: BUCKETS } };
  return {
    calling: meter.createHistogram("messaging.client.operation.duration", seconds),
    processing: meter.createHistogram("messaging.process.duration", seconds),
    send: meter.createCounter("messaging.client.sent.messages", { unit: "{message}" }),
    receive: meter.createCounter("messaging.client.consumed.messages", { unit: "{message}" }),
  };
}
