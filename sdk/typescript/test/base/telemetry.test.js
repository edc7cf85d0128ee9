import assert from "node:assert/strict";
import { test } from "node:test";
import { SpanKind, trace } from "@opentelemetry/api";
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from "@opentelemetry/sdk-trace-node";
import { BatchWorker, outboxRow } from "querator";
import { nodeTest, until } from "../support.js";

const exporter = new InMemorySpanExporter();
new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
const span = (name) => exporter.getFinishedSpans().find((each) => each.name === name);
const idOf = (each) => each.spanContext().spanId;

for (const mode of ["parent", "link"]) {
  nodeTest(`traces an item with the producer as ${mode}`, async ({ client, queue, start }) => {
    const { id } = await client.produce(queue, 1);
    start(() => trace.getTracer("test").startSpan(`own ${queue}`).end(), { trace: mode });
    await until(() => span(`complete ${queue}`));
    const [send, receive, process, own, complete] = ["send", "receive", "process", "own", "complete"].map((name) =>
      span(`${name} ${queue}`),
    );
    assert.equal(process.parentSpanContext?.spanId, mode === "parent" ? idOf(send) : undefined);
    for (const each of [receive, process]) assert.equal(each.links[0].context.spanId, idOf(send));
    for (const each of [own, complete]) assert.equal(each.parentSpanContext.spanId, idOf(process));
    assert.deepEqual([process.kind, process.attributes["messaging.message.id"]], [SpanKind.CONSUMER, id]);
  });
}

nodeTest("a key can be repeated from another trace", async ({ client, queue }) => {
  await client.produce(queue, 1, { idempotencyKey: "k" });
  assert.equal((await client.produce(queue, 1, { idempotencyKey: "k" })).repeated, true);
  const { items } = await client.call("storage/items.list", { queue_name: queue });
  assert.ok(items[0].headers.traceparent.includes(span(`send ${queue}`).spanContext().traceId));
});

nodeTest("a failure is on its span", async ({ client, queue }) => {
  await assert.rejects(client.produce(queue, 1, { kind: "\0" }));
  assert.equal(span(`send ${queue}`).attributes["error.type"], "QueratorError");
});

nodeTest("a span has no credentials", async ({ client, queue, start }) => {
  await client.produce(queue, 1);
  start(() => Promise.reject(new Error("redis://:hunter2@cache")));
  await until(() => span(`process ${queue}`));
  const [{ attributes }] = span(`process ${queue}`).events;
  assert.equal(attributes["exception.message"], "redis://***@cache");
  assert.doesNotMatch(attributes["exception.stacktrace"], /hunter2/);
});

nodeTest("an item whose headers are full is stored", async ({ client, queue }) => {
  assert.ok((await client.produce(queue, 1, { headers: { full: "ü".repeat(2045) } })).id);
});

test("an outbox row carries the active trace", () => {
  const headers = () => JSON.parse(outboxRow("q", 1).options).headers;
  trace.getTracer("test").startActiveSpan("order", (order) => {
    assert.deepEqual(headers(), { traceparent: `00-${order.spanContext().traceId}-${idOf(order)}-01` });
  });
  assert.equal(headers(), undefined);
});

nodeTest("each call of a batch has one span in a new trace, and each request another", async ({ client, queue, t }) => {
  await client.produceAll(queue, Array(200).fill({ payload: 1 }));
  const worker = new BatchWorker(queue, () => {}, { client, batchSize: 200, batchWaitMs: 300_000, signals: false });
  void worker.run();
  t.after(() => worker.stop(0));
  await until(() => span(`complete ${queue}`));

  const [process, complete] = [span(`process ${queue}`), span(`complete ${queue}`)];
  assert.deepEqual([process.parentSpanContext, process.links.length, process.droppedLinksCount], [undefined, 128, 0]);
  assert.equal(process.links[0].context.spanId, idOf(span(`send ${queue}`)));
  assert.equal(complete.parentSpanContext.spanId, idOf(process));
  for (const each of [process, complete]) assert.equal(each.attributes["messaging.batch.message_count"], 200);
});
