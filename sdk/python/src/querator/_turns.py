"""Hands out the outcomes of async steps and waits, so that tasks interleave alike in every attempt.

After each outcome, the handler's tasks run up to their next calls. Of the outcomes that they have requested,
the earliest stored comes next. Nothing waits for an outcome that nobody has requested.
"""

import asyncio
import heapq
import math
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from typing import Any

# Each level of `asyncio.gather` or of a task group takes a few turns of the event loop between two steps.
IDLE_TURNS = 20


class Turns:
    """The outcomes of one attempt on one event loop, which owns it."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.replayed = 0
        """How many outcomes of earlier attempts are waiting for their turn."""
        self._loop = loop
        self._loading = 0
        self._waiting: list[tuple[float, int, asyncio.Future[None]]] = []
        self._arrivals = count()
        self._callers: dict[asyncio.Task[Any] | None, None] = {}
        self._receiver: asyncio.Task[Any] | None = None
        """The task that got the latest outcome."""
        self._is_counting = False

    def note_caller(self) -> None:
        self._callers[asyncio.current_task(self._loop)] = None

    @contextmanager
    def loading(self) -> Iterator[None]:
        """Marks a call that reads the job's checkpoints, and may then request the earliest outcome."""
        self._loading += 1
        try:
            yield
        finally:
            self._loading -= 1

    def has_other_callers(self) -> bool:
        """Whether another task has made a call, and has not ended."""
        own = asyncio.current_task(self._loop)
        while other := next((each for each in self._callers if each is not own), None):
            if not other.done():
                return True
            del self._callers[other]
        return False

    def can_skip(self) -> bool:
        """Whether a task that has just waited for a node is alone, and thus needs no turn."""
        is_settled = not self._is_counting or self._receiver is asyncio.current_task(self._loop)
        return is_settled and not self._waiting and not self.has_other_callers()

    async def take(self, position: float) -> None:
        """Returns when it is the turn of the record at this position. Infinity comes after all records."""
        turn = self._loop.create_future()
        heapq.heappush(self._waiting, (position, next(self._arrivals), turn))
        if not self._is_counting:
            self._is_counting = True
            self._loop.call_soon(self._count_down, IDLE_TURNS)
        await turn
        self._receiver = asyncio.current_task(self._loop)

    async def let_replay_proceed(self) -> None:
        """Comes before a step's function, so that a branch with stored steps does not fall behind."""
        if self.replayed:
            await self.take(math.inf)

    def _count_down(self, left: int) -> None:
        # If the standard event loop has no callback left to run, every task has reached its next call.
        if self._loading or (left > 0 and getattr(self._loop, "_ready", True)):
            self._loop.call_soon(self._count_down, left - 1)
            return
        while self._waiting:
            if not (turn := heapq.heappop(self._waiting)[-1]).cancelled():
                turn.set_result(None)
                self._loop.call_soon(self._count_down, IDLE_TURNS)
                return
        self._is_counting = False
