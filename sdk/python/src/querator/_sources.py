"""Decides which of a worker's queues to ask for items, and for how many."""

import math
from collections import deque
from collections.abc import Callable, Coroutine
from typing import Any, NamedTuple

from ._connection import Connection
from ._leases import Lease, LeaseKeeper
from ._polling import WAIT_SECONDS, Poller
from ._settling import Settler
from ._telemetry import Telemetry

_POLLERS = 2
_BUSY_WAIT_SECONDS = 0.1


class Ask(NamedTuple):
    """A lease call to make."""

    source: "Source"
    poller: Poller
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
    ) -> None:
        self.keeper = LeaseKeeper(connection, telemetry.queue, spawn)
        self.settler = Settler(connection, telemetry.queue, telemetry)
        self.busy = False
        """The last call returned items."""
        self._came_full = False
        self._pollers = [Poller(connection, telemetry.queue, telemetry) for _ in range(_POLLERS)]

    @property
    def is_asking(self) -> bool:
        return len(self._pollers) < _POLLERS

    @property
    def may_ask(self) -> bool:
        """A second call overlaps the first only while the queue has a backlog."""
        return not self.is_asking or (self._came_full and bool(self._pollers))

    def ask(self, items: int, reserved: int, wait: float) -> Ask:
        return Ask(self, self._pollers.pop(), items, reserved, wait)

    async def lease(self, ask: Ask) -> list[Lease]:
        try:
            leases = await ask.poller.poll(ask.items, ask.wait)
        finally:
            self._pollers.append(ask.poller)
        for lease in leases:
            self.keeper.take(lease)
        self.busy, self._came_full = bool(leases), len(leases) == ask.items
        return leases


def next_asks(rotation: deque[Source], free: int) -> list[Ask]:
    """Returns the calls to start for `free` slots. A queue that gets slots moves to the end of `rotation`.

    A single queue reserves all free slots for a long poll. With several queues that would let an empty queue
    block the others. So an idle queue waits for one item without reserving a slot, and busy queues divide the
    free slots for calls that return almost at once.
    """
    if free <= 0:
        return []
    if len(rotation) == 1:
        return [rotation[0].ask(free, free, WAIT_SECONDS)] if rotation[0].may_ask else []
    asks = [each.ask(1, 0, WAIT_SECONDS) for each in rotation if not each.busy and not each.is_asking]
    busy = [each for each in rotation if each.busy]
    share = math.ceil(free / max(len(busy), 1))
    for source in busy:
        if free and not source.is_asking:
            slots = min(share, free)
            free -= slots
            asks.append(source.ask(slots, slots, _BUSY_WAIT_SECONDS))
            rotation.remove(source)
            rotation.append(source)
    return asks
