"""Decides which of a worker's queues to ask for items, and for how many."""

import math
import time
from collections import deque
from collections.abc import Callable, Coroutine
from typing import Any, NamedTuple

from .._base import Json
from .._base.errors import QueratorError
from .._base.telemetry import Telemetry
from .._transport.connection import Call, Connection
from .lease_extension import Lease, LeaseKeeper
from .outcome_batching import Settler
from .pauses import Pauses
from .polling import WAIT_SECONDS, Contact, Poller, ReadItem

_ASKS_MAX = 2
_REFILL_PAUSE_SECONDS = 10
BUSY_WAIT_SECONDS = 0.1


class Ask(NamedTuple):
    """A lease call to make."""

    source: Source
    items: int
    reserved: int
    """The slots that no other call may use meanwhile."""
    wait: float


class Source:
    """What a worker has for one queue. Owned by the worker's loop."""

    def __init__(
        self,
        connection: Connection,
        telemetry: Telemetry,
        spawn: Callable[[Coroutine[Any, Any, None]], object],
        settler: Settler,
        read_item: ReadItem,
        pauses: Pauses,
        takes_batches: bool,
    ) -> None:
        self.keeper = LeaseKeeper(connection, telemetry.queue, spawn)
        self.settler = settler
        self.contact = Contact()
        self.busy = False
        """The last call returned items."""
        self._came_full = False
        self._read_item = read_item
        self._pauses = pauses
        self._takes_batches = takes_batches
        self._connection = connection
        self._telemetry = telemetry
        self._idle: list[Poller] = []
        self._asks = 0
        self._refill_after = 0.0

    @property
    def is_asking(self) -> bool:
        return self._asks > 0

    @property
    def may_ask(self) -> bool:
        """A second call overlaps the first only while the queue has a backlog, and never for batches."""
        return self._asks < (_ASKS_MAX if self._came_full and not self._takes_batches else 1)

    @property
    def may_refill(self) -> bool:
        """Without a backlog, `queue.next` would only delay the confirmation of the completed items."""
        return self._came_full and time.monotonic() >= self._refill_after

    def may_start(self, lease: Lease) -> bool:
        """Otherwise the item is released. That cannot end a later lease, because an expiry changes the id."""
        return time.monotonic() < lease.deadline and not self.settler.holds.covers(lease)

    def ask(self, items: int, reserved: int, wait: float) -> Ask:
        self._asks += 1
        return Ask(self, items, reserved, wait)

    async def lease(self, ask: Ask) -> list[Lease]:
        poller = self._poller()
        try:
            return self._keep(await poller.poll(ask.items, ask.wait), ask.items)
        finally:
            self._asks -= 1
            self._idle.append(poller)

    async def refill(self, complete: Call, ended: list[Lease]) -> tuple[Json | None, list[Lease]]:
        """Completes items, and leases as many new ones in the same commit.

        After a failure it returns no response. The caller then sends the plain complete, which can be
        repeated without leasing items twice, and which reports any lasting error.
        """
        poller = self._poller()
        try:
            answer, leases = await poller.next(complete, len(ended), ended[0].patience)
        except QueratorError as error:
            complete.uncertain = error.outcome == "unknown"
            self._refill_after = time.monotonic() + _REFILL_PAUSE_SECONDS
            return None, []
        finally:
            self._idle.append(poller)
        return answer, self._keep(leases, len(ended))

    def _poller(self) -> Poller:
        """Each call in flight needs its own client id."""
        if self._idle:
            return self._idle.pop()
        return Poller(self._connection, self._telemetry, self.contact, self._read_item, self._pauses)

    def _keep(self, leases: list[Lease], asked: int) -> list[Lease]:
        if self._takes_batches:
            self.keeper.take_for_batches(leases)
        else:
            self.keeper.take(leases)
        self.busy, self._came_full = bool(leases), len(leases) == asked
        return leases


def next_asks(rotation: deque[Source], free: int, batch_size: int = 0) -> list[Ask]:
    """Returns the calls to start for `free` slots. A queue that gets slots moves to the end of `rotation`.

    A single queue reserves all free slots for a long poll. With several queues that would let an empty queue
    block the others. So an idle queue waits for one item without reserving a slot, and busy queues divide the
    free slots for calls that return almost at once.

    With a `batch_size`, `free` is the room for items, and each call asks for as much of a batch as fits.
    """
    if free <= 0:
        return []
    if len(rotation) == 1:
        items = min(free, batch_size or free)
        return [rotation[0].ask(items, items, WAIT_SECONDS)] if rotation[0].may_ask else []
    asks = [each.ask(1, 0, WAIT_SECONDS) for each in rotation if not each.busy and not each.is_asking]
    busy = [each for each in rotation if each.busy]
    share = batch_size or math.ceil(free / max(len(busy), 1))
    for source in busy:
        if free and not source.is_asking:
            slots = min(share, free)
            free -= slots
            asks.append(source.ask(slots, slots, BUSY_WAIT_SECONDS))
            rotation.remove(source)
            rotation.append(source)
    return asks
