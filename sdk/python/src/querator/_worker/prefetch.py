"""Lets a busy worker hold more items than it has handlers, so that they share fewer calls and commits."""

import asyncio
import math
import time
from collections import deque

from .lease_extension import Lease

PERIOD_SECONDS = 0.2
_COMPLETED_MIN = 20
"""With fewer items in a period, calls are not the bottleneck."""
_COMPLETED_IN_PROCESSES_MIN = 3
"""A worker has few processes, and each would be idle during a call."""
_WAIT_SECONDS_MAX = 1.0
_SUSPENSION_SECONDS = 60
_LINGER_SECONDS_MAX = 0.02


class Prefetch:
    """Lends the worker as many extra slots as it completed items in the last period. Owned by its loop.

    The items in all slots then wait in line for one of the `concurrency` handlers.
    """

    def __init__(self, concurrency: int, slots_max: int, has_processes: bool = False) -> None:
        self.attempt_max = math.inf
        """An item in a later attempt must not wait for a handler."""
        self._completed_min = _COMPLETED_IN_PROCESSES_MIN if has_processes else _COMPLETED_MIN
        self.lent = 0
        self._slots_max = slots_max
        self._wanted = self._completed = self._recent = 0
        self._lingering: asyncio.Task[None] | None = None
        self._suspended_until = 0.0
        self._idle_handlers = concurrency if slots_max else math.inf
        self._line: deque[tuple[float, asyncio.Future[bool]]] = deque()

    @property
    def is_shrinking(self) -> bool:
        return self.lent > self._wanted

    def lend(self, free: int) -> int:
        """Returns how many slots the worker gains or loses. It loses only slots that are `free`."""
        change = max(self._wanted - self.lent, -max(free, 0))
        self.lent += change
        return change

    def was_busy(self, completed: int) -> bool:
        """Whether the period that ends with this total of completed items calls for prefetching."""
        return (
            completed - self._completed >= self._completed_min and time.monotonic() >= self._suspended_until
        )

    def end_period(self, completed: int) -> None:
        """Takes the worker's total of completed items."""
        is_wanted = self.attempt_max > 0 and self.was_busy(completed)
        self._recent, self._completed = completed - self._completed, completed
        self._wanted = min(self._recent, self._slots_max) if is_wanted else 0
        if self._line and time.monotonic() - self._line[0][0] >= _WAIT_SECONDS_MAX:
            self.dismiss_all()  # Newer items must not overtake the overdue one.

    def inspect(self, leases: list[Lease]) -> None:
        """Suspends prefetching if a waiting item would use up its tenant's limits or block its group."""
        if self._slots_max and any(each.item.tenant or each.item.group for each in leases):
            self._suspend(_SUSPENSION_SECONDS)

    def _suspend(self, seconds: float) -> None:
        self._wanted, self._suspended_until = 0, max(self._suspended_until, time.monotonic() + seconds)

    async def take_handler(self, lease: Lease) -> bool:
        """Waits until a handler is idle. Returns false if the item must be released instead."""
        if self._idle_handlers > 0:
            self._idle_handlers -= 1
            return True
        if lease.item.attempts > self.attempt_max:
            self._suspend(_WAIT_SECONDS_MAX)  # The item's next lease then finds an idle handler.
            return False
        admitted: asyncio.Future[bool] = lease.loop.create_future()
        self._line.append((time.monotonic(), admitted))
        return await admitted

    async def linger(self) -> None:
        """Holds a result back while the handlers work through half of the line, so that results share a call.

        Child processes need this, because their results arrive one by one.
        """
        if not (self._line and self._recent):
            return
        if not self._lingering or self._lingering.done():
            seconds = PERIOD_SECONDS * len(self._line) / self._recent / 2
            self._lingering = asyncio.create_task(asyncio.sleep(min(seconds, _LINGER_SECONDS_MAX)))
        await self._lingering

    def free_handler(self) -> None:
        if self._line:
            self._answer_first(True)
        else:
            self._idle_handlers += 1

    def dismiss_all(self) -> None:
        while self._line:
            self._answer_first(False)

    def _answer_first(self, may_start: bool) -> None:
        _, admitted = self._line.popleft()
        if not admitted.cancelled():  # A worker that ends cancels its tasks.
            admitted.set_result(may_start)
