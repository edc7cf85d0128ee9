"""Waits for items."""

import asyncio
import math
import os
import secrets
import socket
import time
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from .._base import Json
from .._base.durations import as_text, parse
from .._base.errors import QueratorError, ends_worker
from .._base.log import warn
from .._base.parts import FetchPage, Page
from .._base.telemetry import Telemetry
from .._steps.item import Item
from .._transport.connection import ATTEMPT_SECONDS, Call, Connection, backoff
from .lease_extension import Lease
from .pauses import Pauses

if TYPE_CHECKING:
    from .._tasks.declaration import Declaration

WAIT_SECONDS = 30.0
_NEXT_TIMEOUT = "11ms"
"""The shortest that a node accepts. Without one, a worker would stay with its partition until it is empty."""
_CUT_SECONDS_MIN = 0.5
_SHORT_POLLS = 100
_PARTS_SECONDS = 60
_FAILURE_SECONDS = 10

ReadItem = Callable[[str, int, Json], Item[Any]]
"""Takes the queue, the partition and a QueueLeaseItem."""


class Contact:
    """Whether the lease calls of a queue succeed. Owned by the worker's loop."""

    failed_at = -math.inf
    was_missing = False
    """The queue was not found, so it may have been created again without its failure handlers."""
    with_handlers: tuple[Declaration, ...] = ()
    """The queue's declarations that have failure handlers."""

    @property
    def is_lost(self) -> bool:
        """A failure expires, because the long poll that follows it may get no response for a long time."""
        return time.monotonic() - self.failed_at < _FAILURE_SECONDS


class Poller:
    """Makes one lease call at a time. Owned by the worker's loop."""

    def __init__(
        self,
        connection: Connection,
        telemetry: Telemetry,
        contact: Contact,
        read_item: ReadItem,
        pauses: Pauses,
    ) -> None:
        self._pauses = pauses
        self._read_item = read_item
        self._contact = contact
        self._connection = connection
        self._queue = telemetry.queue
        self._telemetry = telemetry
        self._client_id = _new_client_id()
        self._failures = 0
        self._short_wait = self._short_until = 0.0

    async def poll(self, slots: int, wait_max: float = WAIT_SECONDS) -> list[Lease]:
        """Returns nothing if nothing came or the call failed. Raises only if the API key is refused."""
        began = time.monotonic()
        wait = min(wait_max, self._short_wait if began < self._short_until else WAIT_SECONDS)
        fields = {
            "queue_name": self._queue,
            "client_id": self._client_id,
            "batch_size": slots,
            "request_timeout": as_text("wait", wait),
        }
        try:
            if self._contact.was_missing:
                await self._register_again()
            answer = await self._connection.send(Call("queue.lease", fields), ATTEMPT_SECONDS)
        except asyncio.CancelledError:
            self._client_id = _new_client_id()  # The node may not have noticed yet that the call has ended.
            raise
        except QueratorError as error:
            if ends_worker(error):
                raise
            if error.reason != "no-items":
                await self._recover(error, min(time.monotonic() - began, wait_max))
                return []
            answer = {}
        return self._read(answer, began)

    async def next(self, complete: Call, slots: int, patience: float) -> tuple[Json, list[Lease]]:
        """Sends a complete once, as a `queue.next` that also leases. Returns the response and its leases."""
        began = time.monotonic()
        fields = {name: each for name, each in complete.fields.items() if name != "partial"}
        fields |= {"client_id": self._client_id, "batch_size": slots, "request_timeout": _NEXT_TIMEOUT}
        try:
            answer = await self._connection.send(Call("queue.next", fields, complete.traceparent), patience)
        except QueratorError:
            self._client_id = _new_client_id()
            raise
        return answer, self._read(answer, began)

    async def _register_again(self) -> None:
        async def call(name: str, fields: Json) -> Json:
            return await self._connection.send(Call(name, fields), ATTEMPT_SECONDS)

        for declaration in self._contact.with_handlers:
            await declaration.register_again(call)
        self._contact.was_missing = False

    def _read(self, answer: Json, began: float) -> list[Lease]:
        self._failures, self._contact.failed_at = 0, -math.inf
        loop, partition = asyncio.get_running_loop(), answer.get("partition", 0)
        leases, waited = [], time.monotonic() - began
        unread = min(self._pauses.unread_seconds(), waited)
        for fields in answer.get("items", ()):
            item = self._read_item(self._queue, partition, fields)
            left = max(0, parse(fields["lease_left"]) - unread)
            lease = Lease(loop, item, left, fields.get("isolated", False))
            lease.requested_at = began
            fields.pop("bytes", None)
            lease.fields = fields
            if item.step:
                item.parts._fetch = self._parts_of(item.id, item.origin)
            leases.append(lease)
        if leases:
            self._telemetry.received([lease.item for lease in leases], waited)
        return leases

    def _parts_of(self, current: str, origin: str) -> FetchPage:
        """Lets a handler read pages of parts, from any thread, through the worker's connection."""
        loop = asyncio.get_running_loop()

        async def fetch_by(item_id: str, pivot: int) -> Page:
            call = Call("queue.parts", {"queue_name": self._queue, "id": item_id, "pivot": pivot})
            return await self._connection.repeat(call, time.monotonic() + _PARTS_SECONDS)

        async def fetch(pivot: int) -> Page:
            # The current id spares the node a search. Only the origin finds an item that has moved or ended.
            try:
                return await fetch_by(current, pivot)
            except QueratorError as error:
                if error.code != 400:
                    raise
                return await fetch_by(origin, pivot)

        return lambda pivot: asyncio.run_coroutine_threadsafe(fetch(pivot), loop)

    async def _recover(self, error: QueratorError, waited: float) -> None:
        # Behind a proxy, the node may still hold the old call under the old id.
        self._client_id = _new_client_id()
        if (error.code in (0, 408) or error.code > 501) and waited >= _CUT_SECONDS_MIN:
            # Probably a proxy's time-out. Stay below it, since an answer that is cut off costs an attempt.
            self._short_wait = min(waited / 2, WAIT_SECONDS)
            self._short_until = time.monotonic() + _SHORT_POLLS * self._short_wait
            self._failures = 0
        self._failures += 1
        self._contact.was_missing |= error.reason == "no-queue"
        self._contact.failed_at = time.monotonic()
        if self._failures % 20 == 1:
            warn("cannot lease; trying again", queue=self._queue, error=str(error))
        await asyncio.sleep(backoff(self._failures))


def _new_client_id() -> str:
    return f"{socket.gethostname()}-{os.getpid()}-{secrets.token_hex(3)}"
