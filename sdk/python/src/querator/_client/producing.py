"""Turns the produces of many callers into few calls."""

import hashlib
import itertools
import json
import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from .._base import Json
from .._base.errors import QueratorError
from .._base.telemetry import Carrier, first_sampled
from .._transport.connection import Call, Connection
from .batching import ITEMS_MAX, Answer, Entry, Gatherer
from .items import NewItem, Produced, write_item

CALL_BYTES_MAX = 900_000  # nginx takes 1 MiB by default.
_HEADERS_BYTES_MAX = 4096
_serialise = json.JSONEncoder(ensure_ascii=False).encode


@dataclass(slots=True)
class Share:
    """The items of one caller."""

    queue: str
    items: list[Json]
    size: int
    key: str | None
    traceparent: str
    deadline: float = 0
    """It is set when the share is sent."""


def require_queue_name(queue: object) -> None:
    if not isinstance(queue, str):
        raise TypeError(f"queue must be a name, not {type(queue).__name__}")


def prepare(queue: str, items: Sequence[NewItem], key: str | None, trace: Carrier) -> list[Share]:
    """Returns a share for each 1,000 items.

    It encodes in the caller's thread, so that what cannot be sent fails no other caller.
    """
    require_queue_name(queue)
    if key == "":
        raise ValueError("idempotency_key must not be empty; leave it out to get a random one")
    written = [write_item(item, queue) for item in items]
    # A repeat under the caller's key must have the same items. These get the trace from the HTTP header.
    if trace and key is None:
        for fields in written:
            fields["headers"] = traced(fields.get("headers", {}), trace)
    shares, traceparent = [], trace.get("traceparent", "")
    for start in range(0, len(written), ITEMS_MAX):
        part = written[start : start + ITEMS_MAX]
        own_key = hashlib.sha256(f"{start}:{key}".encode()).hexdigest() if key and start else key
        shares.append(Share(queue, part, len(_serialise(part).encode()), own_key, traceparent))
    return shares


def after_storing(count: int, error: QueratorError) -> QueratorError:
    """The error of a list whose first `count` items are stored."""
    others = "may or may not be" if error.outcome == "unknown" else "are not"
    message = f"the first {count} items are stored, and the next ones {others}: {error}"
    return QueratorError(message, error.code, "unknown", {**error.details, "stored": str(count)})


def traced(headers: Carrier, trace: Carrier) -> Carrier:
    """Adds the trace, unless the item has one or has no room: tracing must not make a produce fail."""
    both = {**trace, **headers}
    size = sum(len(f"{name}{value}".encode()) for name, value in both.items())
    return headers if "traceparent" in headers or size > _HEADERS_BYTES_MAX else both


def entry_of[A: Answer[Any]](share: Share, answer: A) -> Entry[Share, list[Produced], A]:
    return Entry(share, answer, share.size, len(share.items), share.key is not None)


def produce_call(connection: Connection, shares: list[Share]) -> Call:
    items = [item for share in shares for item in share.items]
    given = shares[0].key
    key, partition = (given, None) if given else connection.next_keys.take(shares[0].queue)
    # The node would put the call's trace on items that have none.
    traces = [share.traceparent for share in shares]
    safe = len(shares) == 1 or all("traceparent" in item.get("headers", ()) for item in items)
    traceparent = (first_sampled(traces) or traces[0]) if safe else ""
    fields = {"queue_name": shares[0].queue, "items": items, "idempotency_key": key}
    return Call("queue.produce", fields, traceparent, partition=partition, takes_offer=not given)


async def send_produce(connection: Connection, call: Call, shares: list[Share]) -> list[list[Produced]]:
    """Returns the result for each share."""
    deadline = shares[-1].deadline
    if deadline <= time.monotonic():
        message = f"the timeout passed while earlier items for '{shares[0].queue}' were being sent"
        raise QueratorError(message, 0, "unknown" if call.uncertain else "not-executed")
    answer = await connection.repeat(call, deadline)
    ids, partition = iter(answer.get("ids", ())), answer.get("partition", 0)
    repeated = shares[0].key is not None and answer.get("repeated", False)
    duplicates = set(answer.get("duplicates", ()))
    produced = (Produced(next(ids, ""), partition, repeated, i in duplicates) for i in itertools.count())
    return [list(itertools.islice(produced, len(share.items))) for share in shares]


class Producer:
    """Gathers the produces of tasks. Owned by one event loop."""

    def __init__(self, connection: Connection) -> None:
        self.connection = connection
        self._gatherer = Gatherer(self._send, CALL_BYTES_MAX)

    def add(self, share: Share, answer: Answer[list[Produced]]) -> None:
        self._gatherer.add(share.queue, entry_of(share, answer))

    async def close(self) -> None:
        await self._gatherer.flush()
        await self.connection.close()

    async def _send(self, _: str, shares: list[Share]) -> list[list[Produced]]:
        return await send_produce(self.connection, produce_call(self.connection, shares), shares)
