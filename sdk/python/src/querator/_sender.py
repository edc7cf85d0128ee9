"""The thread that makes the calls of a `Client`, and how other threads wait for it."""

import asyncio
import threading
import time
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future
from queue import SimpleQueue

from ._connection import Connection
from ._items import Produced
from ._producing import Producer, Share
from ._settings import Settings
from ._threads import LoopThread

_WAKE_SECONDS_MAX = 0.002


class Waiter:
    """A thread that waits for its produce. A `Future` would cost more than all else that an item needs."""

    def __init__(self, answered: Callable[["Waiter"], None]) -> None:
        self._answered = answered
        self._result: SimpleQueue[list[Produced] | Exception] = SimpleQueue()
        self.asleep = threading.Lock()
        self.asleep.acquire()

    def wait(self) -> list[Produced]:
        try:
            result = self._result.get()
        finally:
            self.asleep.release()
        if isinstance(result, Exception):
            raise result
        return result

    def cancelled(self) -> bool:
        return False

    def set_result(self, result: list[Produced] | Exception) -> None:
        self._answered(self)
        self._result.put(result)

    set_exception = set_result


class Sender:
    """Other threads add to the inbox; all else is owned by its event loop."""

    def __init__(self, settings: Settings) -> None:
        self.producer = Producer(Connection(settings))
        self.thread = LoopThread("querator-client")
        self._inbox: deque[tuple[Share, Waiter]] = deque()
        self._woken = False
        self._answered: list[Waiter] = []

    def produce(self, share: Share) -> Waiter:
        waiter = Waiter(self._note_answered)
        self._inbox.append((share, waiter))
        if not self._woken:  # Waking the loop takes a system call.
            self._woken = True
            self.thread.loop.call_soon_threadsafe(self._empty_inbox)
        return waiter

    def close(self) -> Future[None]:
        return asyncio.run_coroutine_threadsafe(self._close(), self.thread.loop)

    def abandon(self) -> None:
        """Closes without waiting."""
        self.thread.loop.call_soon_threadsafe(
            lambda: self.close().add_done_callback(lambda _: self.thread.stop())
        )

    def _note_answered(self, waiter: Waiter) -> None:
        if not self._answered:
            self._woken = True
            self.thread.loop.call_soon(self._let_callers_wake)
        self._answered.append(waiter)

    def _let_callers_wake(self) -> None:
        """Gives the GIL to the threads that were just answered, so that they can join the next call."""
        deadline = time.monotonic() + _WAKE_SECONDS_MAX
        while self._answered:
            self._answered.pop().asleep.acquire(timeout=max(deadline - time.monotonic(), 0))
        self._empty_inbox()

    def _empty_inbox(self) -> None:
        self._woken = False
        while self._inbox:
            self.producer.add(*self._inbox.popleft())

    async def _close(self) -> None:
        if calls := asyncio.all_tasks() - {asyncio.current_task()}:
            await asyncio.wait(calls)
        await self.producer.close()
