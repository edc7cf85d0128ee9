"""Tells the nodes what became of items, in as few calls as possible."""

import asyncio
import json
import time
from collections.abc import Awaitable, Callable, Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass
from typing import NamedTuple

from .._base import Json
from .._base.durations import as_text
from .._base.errors import QueratorError
from .._base.telemetry import Carrier, Telemetry, first_sampled
from .._base.verdicts import Verdict, error_text, hold_seconds
from .._client.batching import Entry, Gatherer
from .._transport.connection import Call, Connection
from .handlers import Result
from .holds import Holds
from .lease_extension import Lease

CALL_BYTES_MAX = 200_000
_TRY_SECONDS_MIN = 60
_NO_TARGETS: frozenset[str] = frozenset()
_NO_HOLD = nullcontext()

Refill = Callable[[Call, list[Lease]], Awaitable[Json | None]]
"""May send a complete as `queue.next`. Returns the response, or nothing if the complete is still due."""


class _Lane(NamedTuple):
    """What the items of one call have in common."""

    verb: str
    partition: int
    delay: float | None
    hold: float
    targets: frozenset[str]
    """The queues that get follow-ups or parts. A quota or permission there must not affect other items."""


@dataclass(slots=True)
class _Settlement:
    lease: Lease
    written: Json | str
    traceparent: str


class Settler:
    """Owned by the worker's loop."""

    def __init__(self, connection: Connection, telemetry: Telemetry, refill: Refill) -> None:
        self.holds = Holds()
        self._refill = refill
        self._connection = connection
        self._queue = telemetry.queue
        self._telemetry = telemetry
        self._gatherer = Gatherer(self._send, CALL_BYTES_MAX)

    async def settle(self, lease: Lease, result: Result) -> bool:
        """Returns false if the item was no longer leased."""
        item, verdict = lease.item, result.verdict
        verb = "retry" if verdict.action == "reject" else verdict.action
        written: Json | str = item.id
        if verb == "retry":
            written = _retry_item(item.id, verdict)
        elif verb == "split" or (verb == "complete" and result.output):
            written = {"id": item.id, **result.output}
        added = result.output.get("then") or result.output.get("parts", ())
        targets = frozenset(str(each.get("queue_name", "")) for each in added) if added else _NO_TARGETS
        lane = _lane(verb, item.partition, verdict, targets)
        with self._telemetry.settle(verb, item, result.trace) as trace, self._holding(lane):
            answer: asyncio.Future[bool] = lease.loop.create_future()
            settlement = _Settlement(lease, written, trace.get("traceparent", ""))
            size = 0 if verb == "split" else _size(written)
            self._gatherer.add(lane, Entry(settlement, answer, size, 1 + len(added), alone=verb == "split"))
            return await answer

    async def settle_all(self, leases: list[Lease], verdicts: list[Verdict], process: Carrier) -> list[bool]:
        """Makes one call for items of one partition. Only retries and rejections can have mixed verdicts."""
        verb = "retry" if verdicts[0].action == "reject" else verdicts[0].action
        ids = [lease.item.id for lease in leases]
        written = list(map(_retry_item, ids, verdicts, strict=True)) if verb == "retry" else ids
        lane = _lane(verb, leases[0].item.partition, verdicts[0], _NO_TARGETS)
        with self._telemetry.settle_batch(verb, len(leases), process) as trace, self._holding(lane):
            return await self._call(lane, leases, written, trace.get("traceparent", ""))

    def _holding(self, lane: _Lane) -> AbstractContextManager[None]:
        return self.holds.sending(lane.partition, lane.hold) if lane.hold else _NO_HOLD

    async def _send(self, lane: _Lane, batch: list[_Settlement]) -> list[bool]:
        leases, written = [each.lease for each in batch], [each.written for each in batch]
        return await self._call(lane, leases, written, first_sampled(each.traceparent for each in batch))

    async def _call(
        self, lane: _Lane, leases: list[Lease], written: Sequence[Json | str], traceparent: str
    ) -> list[bool]:
        if lane.verb == "release" and not lane.hold:
            await self.holds.until_known(lane.partition)
        fields = {"queue_name": self._queue, "partition": lane.partition, **_fields(lane, written)}
        call = Call(f"queue.{lane.verb}", fields, traceparent, persistent=True)
        gone, cancelled = await self._deliver(call, leases)
        for lease in leases:
            lease.confirmed = lease.item.id not in gone
            if lease.item.id in cancelled and not lease.cancelled:
                lease.item.cancel_message = ""
        # If an item is gone while its lease lasts, the attempt whose answer was lost has settled it.
        now = time.monotonic()
        return [lease.confirmed or (call.uncertain and now < lease.deadline) for lease in leases]

    async def _deliver(self, call: Call, leases: list[Lease]) -> tuple[set[str], set[str]]:
        """Returns the ids that were no longer leased, and those of cancelled jobs."""
        if call.name == "queue.complete" and (answer := await self._refill(call, leases)) is not None:
            return set(answer.get("lost", ())), set(answer.get("cancelled", ()))
        deadline = max(time.monotonic() + _TRY_SECONDS_MIN, *[lease.deadline for lease in leases])
        try:
            details = (await self._connection.repeat(call, deadline, leases[0].patience)).get("details", {})
        except QueratorError as error:
            is_lost = "ids" in error.details or error.reason == "not-leased"
            if call.name != "queue.split" or not is_lost:
                raise
            details = {**error.details, "ids": leases[0].item.id}
        return set(details.get("ids", "").split(",")), set(details.get("cancelled", "").split(","))


def _lane(verb: str, partition: int, verdict: Verdict, targets: frozenset[str]) -> _Lane:
    if verb == "release":
        return _Lane(verb, partition, verdict.delay, hold_seconds(verdict), targets)
    return _Lane(verb, partition, None, 0, targets)


def _size(written: Json | str) -> int:
    """An upper bound for the bytes in a request. A text is much cheaper to encode than an object."""
    if isinstance(written, str):
        return len(written) + 3
    if len(written) == 2 and "result" in written:
        return len('{"id":"","result":},') + len(written["id"]) + len(json.dumps(written["result"]))
    return len(json.dumps(written)) + 3


def _fields(lane: _Lane, written: Sequence[Json | str]) -> Json:
    ids = [each for each in written if isinstance(each, str)]
    objects = [each for each in written if not isinstance(each, str)]
    if lane.verb == "split":
        return objects[0]
    if lane.verb == "retry":
        return {"items": objects, "partial": True}
    if lane.verb == "release":
        durations = {"delay": lane.delay, "hold": lane.hold}
        return {"ids": ids, **{name: as_text(name, each) for name, each in durations.items() if each}}
    return {"ids": ids, "done": objects, "partial": True} if objects else {"ids": ids, "partial": True}


def _retry_item(item_id: str, verdict: Verdict) -> Json:
    fields: Json = {"id": item_id, "error": error_text(verdict), "dead": verdict.action == "reject"}
    if verdict.delay is not None:
        fields["delay"] = as_text("delay", verdict.delay)
    return fields
