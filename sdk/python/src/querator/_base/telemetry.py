"""Spans and metrics by OpenTelemetry's messaging conventions. All their names are in this file."""

import functools
import inspect
import sys
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from typing import TYPE_CHECKING, Any, Literal
from urllib.parse import urlsplit

from .error_text import masked_traceback, safe_str, without_credentials
from .verdicts import GiveBack, RetryLater

if TYPE_CHECKING:
    from opentelemetry.context import Context
    from opentelemetry.trace import Link

    from .._steps.item import Item

TraceMode = Literal["parent", "link"]
Carrier = Mapping[str, str]
"""The context of a span as headers."""
Operation = AbstractContextManager[Carrier]

OFF: Operation = nullcontext({})
_LINKS_MAX = 128


def _is_on() -> bool:
    """Whether the application has set a provider. It imports the API for that, so we need not.

    The public getters search the environment on each call. Should these private names go, the answer is yes.
    """
    trace, metrics = (
        sys.modules.get("opentelemetry.trace"),
        sys.modules.get("opentelemetry.metrics._internal"),
    )
    return bool(
        (trace and getattr(trace, "_TRACER_PROVIDER", True))
        or (metrics and getattr(metrics, "_METER_PROVIDER", True))
    )


def current_trace() -> Carrier:
    """The context of the current span, which is empty if there is none."""
    carrier: dict[str, str] = {}
    if _is_on():
        _api().propagator.inject(carrier)
    return carrier


def first_sampled(traceparents: Iterable[str]) -> str:
    return next((each for each in traceparents if each and int(each[-2:], 16) & 1), "")


class Telemetry:
    """The operations on one queue."""

    def __init__(self, url: str, queue: str, mode: TraceMode = "parent") -> None:
        self._url = url
        self.queue = queue
        self._mode = mode

    def send(self, count: int) -> Operation:
        return self._operation("send", "send", count=count) if _is_on() else OFF

    def received(self, items: list[Item[Any]], seconds: float) -> None:
        if _is_on():
            linked = items if len(items) <= _LINKS_MAX else _of_distinct_producers(items)
            with self._operation(
                "receive", "receive", parent={}, linked=linked, count=len(items), ago=seconds
            ):
                pass

    def process(self, item: Item[Any]) -> Operation:
        if not _is_on():
            return OFF
        parent = item.headers if self._mode == "parent" else {}
        return self._operation("process", "process", parent=parent, linked=[item], item=item)

    def settle(self, name: str, item: Item[Any], process: Carrier) -> Operation:
        return self._operation(name, "settle", parent=process, item=item) if _is_on() else OFF

    def process_batch(self, items: Sequence[Item[Any]]) -> Operation:
        if not _is_on():
            return OFF
        linked = _of_distinct_producers(items)
        return self._operation(
            "process", "process", parent={}, linked=linked, count=len(items), is_batch=True
        )

    def settle_batch(self, name: str, count: int, process: Carrier) -> Operation:
        return (
            self._operation(name, "settle", parent=process, count=count, is_batch=True) if _is_on() else OFF
        )

    @contextmanager
    def _operation(
        self,
        name: str,
        kind: str,
        *,
        parent: Carrier | None = None,
        linked: Iterable[Item[Any]] = (),
        item: Item[Any] | None = None,
        count: int = 1,
        is_batch: bool = False,
        ago: float = 0,
    ) -> Iterator[Carrier]:
        api = _api()
        url = urlsplit(self._url)
        labels: dict[str, str | int] = {
            "messaging.system": "querator",
            "messaging.operation.name": name,
            "messaging.operation.type": kind,
            "messaging.destination.name": self.queue,
            "server.address": url.hostname or "",
            "server.port": url.port or (443 if url.scheme == "https" else 80),
        }
        attributes = dict(labels)
        if item:
            attributes["messaging.message.id"] = item.origin
            attributes["messaging.destination.partition.id"] = str(item.partition)
        if count > 1 or is_batch:
            attributes["messaging.batch.message_count"] = count
        began = time.monotonic() - ago
        with api.tracer.start_as_current_span(
            f"{name} {self.queue}",
            context=None if parent is None else api.extract(parent),
            kind=api.trace.SpanKind[{"send": "PRODUCER", "process": "CONSUMER"}.get(kind, "CLIENT")],
            attributes=attributes,
            links=api.links(linked),
            start_time=time.time_ns() - int(ago * 1e9),
            record_exception=False,
            set_status_on_exception=False,
        ) as span:
            carrier: dict[str, str] = {}
            api.propagator.inject(carrier)
            try:
                yield carrier
            except BaseException as error:
                if not isinstance(error, GiveBack | RetryLater):
                    labels["error.type"] = type(error).__name__
                    span.set_attribute("error.type", labels["error.type"])
                    span.set_status(api.trace.StatusCode.ERROR)
                    span.record_exception(error, _masked_attributes(error))
                raise
            finally:
                (api.processing if kind == "process" else api.calling).record(
                    time.monotonic() - began, labels
                )
                if kind in api.counters:
                    api.counters[kind].add(count, labels)


def _of_distinct_producers(items: Iterable[Item[Any]]) -> list[Item[Any]]:
    """Returns one item of each producer's span, for as many spans as a span can link to."""
    by_span = {item.headers["traceparent"]: item for item in items if "traceparent" in item.headers}
    return list(by_span.values())[:_LINKS_MAX]


class _Api:
    def __init__(self) -> None:
        from opentelemetry import metrics, trace
        from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

        self.trace = trace
        self.tracer = trace.get_tracer("querator")
        self.propagator = TraceContextTextMapPropagator()
        meter = metrics.get_meter("querator")
        buckets = (0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10)
        histogram = functools.partial(meter.create_histogram, unit="s")
        if (
            "explicit_bucket_boundaries_advisory" in inspect.signature(histogram).parameters
        ):  # Not in old APIs.
            histogram = functools.partial(histogram, explicit_bucket_boundaries_advisory=buckets)
        self.calling = histogram("messaging.client.operation.duration")
        self.processing = histogram("messaging.process.duration")
        self.counters = {
            "send": meter.create_counter("messaging.client.sent.messages", "{message}"),
            "receive": meter.create_counter("messaging.client.consumed.messages", "{message}"),
        }

    def extract(self, carrier: Carrier) -> Context:
        # An empty context would stand for the current one.
        return self.propagator.extract(carrier, self.trace.set_span_in_context(self.trace.INVALID_SPAN))

    def links(self, items: Iterable[Item[Any]]) -> list[Link]:
        producers = (
            self.trace.get_current_span(self.extract(item.headers)).get_span_context() for item in items
        )
        return [self.trace.Link(producer) for producer in producers if producer.is_valid]


_api = functools.cache(_Api)


def _masked_attributes(error: BaseException) -> dict[str, str] | None:
    if (trace := masked_traceback(error)) is None:
        return None
    return {"exception.message": without_credentials(safe_str(error)), "exception.stacktrace": trace}
