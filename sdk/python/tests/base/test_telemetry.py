import pytest
from opentelemetry import metrics, trace
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import InMemoryMetricReader
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from support import until

from querator import Client, NewItem, Worker, outbox_row
from querator._base import telemetry
from querator.testing import FakeQueue, run_item


@pytest.fixture(autouse=True)
def fresh_instruments():
    telemetry._api.cache_clear()


@pytest.fixture
def span(monkeypatch):
    """Finds a span by name. The provider is patched in, since setting it could not be undone."""
    exporter, provider = InMemorySpanExporter(), TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    monkeypatch.setattr(trace, "_TRACER_PROVIDER", provider)
    return lambda name: next(each for each in exporter.get_finished_spans() if each.name == name)


@pytest.mark.parametrize("mode", ["parent", "link"])
def test_traces_an_item(client, queue, span, mode):
    def handle(_):
        trace.get_tracer("test").start_span(f"own {queue}").end()
        worker.stop()

    produced = client.produce(queue, 1)
    worker = Worker(queue, handle, client=client, trace=mode, concurrency=1)
    with worker:
        until(lambda: worker.counts.completed)
    send, receive, process, own, complete = (
        span(f"{name} {queue}") for name in ("send", "receive", "process", "own", "complete")
    )
    assert (process.parent and process.parent.span_id) == (send.context.span_id if mode == "parent" else None)
    assert receive.links[0].context.span_id == process.links[0].context.span_id == send.context.span_id
    assert own.parent.span_id == complete.parent.span_id == process.context.span_id
    assert (process.kind, process.attributes["messaging.message.id"]) == (
        trace.SpanKind.CONSUMER,
        produced.id,
    )


def test_a_key_can_be_repeated_from_another_trace(client, queue, span):
    assert [client.produce(queue, 1, idempotency_key="k").repeated for _ in range(2)] == [False, True]
    [item] = client.call("storage/items.list", {"queue_name": queue})["items"]
    assert f"{span(f'send {queue}').context.trace_id:032x}" in item["headers"]["traceparent"]


def test_a_failure_is_on_its_span(span):
    run_item(lambda _: {}[1], 1)
    assert span("process test").attributes["error.type"] == "KeyError"


def test_a_span_has_no_credentials(span):
    run_item(Worker("test", lambda item: {}[item.payload]), "redis://:hunter2@cache")
    [event] = span("process test").events
    assert event.attributes["exception.message"] == "'redis://***@cache'"
    assert "hunter2" not in event.attributes["exception.stacktrace"]


def test_counts_sent_items(monkeypatch):
    reader = InMemoryMetricReader()
    monkeypatch.setattr(metrics._internal, "_METER_PROVIDER", MeterProvider(metric_readers=[reader]))
    Client(transport=FakeQueue()).produce_all("q", [NewItem(1)] * 3)
    found = {
        each.name: each for each in reader.get_metrics_data().resource_metrics[0].scope_metrics[0].metrics
    }
    assert found["messaging.client.sent.messages"].data.data_points[0].value == 3


def test_does_nothing_without_a_provider():
    Client(transport=FakeQueue()).produce("q", 1)
    assert telemetry._api.cache_info().misses == 0


def test_an_item_whose_headers_are_full_is_stored(client, queue, span):
    assert client.produce(queue, 1, headers={"full": "ü" * 2045}).id


def test_an_outbox_row_carries_the_current_trace(span):
    with trace.get_tracer("test").start_as_current_span("order"):
        options = outbox_row("q", 1)["options"]
    context = span("order").context
    assert f'"traceparent":"00-{context.trace_id:032x}-{context.span_id:016x}-' in options
    assert "headers" not in outbox_row("q", 1)["options"]


def test_traces_a_batch_in_a_new_trace_with_links_to_its_producers(client, queue, span):
    headers = [{"traceparent": f"00-{n // 2 + 1:032x}-{n // 2 + 1:016x}-01"} for n in range(300)]
    client.call("queue.produce", {"queue_name": queue, "items": [{"headers": each} for each in headers]})
    with Worker(queue, repr, client=client, batch_size=300) as worker:
        until(lambda: worker.counts.completed)
    process, complete = span(f"process {queue}"), span(f"complete {queue}")
    assert (process.parent, complete.parent.span_id) == (None, process.context.span_id)
    assert [each.context.trace_id for each in process.links] == list(range(1, 129))
    assert [each.attributes["messaging.batch.message_count"] for each in (process, complete)] == [300, 300]
