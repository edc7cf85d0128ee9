"""The state that the steps of one attempt share: its checkpoints, its running steps, and how it must end."""

import asyncio
import math
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from typing import Any, TypeVar

T = TypeVar("T")
Json = dict[str, Any]
Send = Callable[[str, Json], "Future[Json]"]
Key = tuple[str, bool]
"""The name of a checkpoint, and whether it is a signal."""

SIGNALS_MAX = 32
_WAIT_SECONDS_MIN = 0.001
_WAIT_SECONDS_MAX = 365 * 24 * 3600


class Suspended(BaseException):
    """Unwinds a handler whose attempt is over, usually because its job waits. Catching it changes nothing."""


class Attempt:
    """Any thread can use it. `lock` guards `names`, `pages`, `gather`, the running steps and the ending."""

    def __init__(self, has_checkpoints: bool = True, gather: str = "") -> None:
        self.send: Send = _not_leased
        """Starts an API call about the item. The worker adds the queue and the id."""
        self.clock: Callable[[], float] = time.time
        self.lock = threading.Lock()
        self.loaded = not has_checkpoints
        self.pages: dict[str, Future[Json]] = {}
        """Concurrent steps share the calls that list the checkpoints."""
        self.checkpoints: dict[Key, Json] = {}
        self.names: dict[Key, bool] = {}
        """The names that this attempt has used, and whether each can be used again."""
        self.gather = gather
        """The name of the job's latest `gather`."""
        self.ending: object = None
        """A `Wait`, `Split` or exception that replaces whatever the handler returns or raises."""
        self.waiters = 0
        """How many asyncio tasks are about to make the job wait. Owned by the handler's event loop."""
        self._closed = False
        self._running: set[Future[None]] = set()

    def require_open(self) -> None:
        if self.ending is not None or self._closed:
            raise Suspended

    def end(self, ending: object) -> None:
        """Concurrent waits are merged. A gather beats a wait, and the first exception beats both."""
        with self.lock:
            if isinstance(ending, Wait) and isinstance(self.ending, Wait):
                self.ending.merge(ending)
            elif self.ending is None or not (isinstance(ending, Wait) or isinstance(self.ending, Exception)):
                self.ending = ending

    @contextmanager
    def running(self, nested: bool = False) -> Iterator[None]:
        """Marks a step that must be stored before the lease ends. A `nested` one helps another to finish."""
        done: Future[None] = Future()
        with self.lock:
            if not nested:
                self.require_open()
            self._running.add(done)
        try:
            yield
        finally:
            with self.lock:
                self._running.remove(done)
            done.set_result(None)

    async def let_others_proceed(self) -> None:
        """Returns when the handler's other asyncio tasks run no step.

        One of them may be about to request the signal that this task waits for. A task group would also
        cancel their steps as soon as this task raises.
        """
        self.waiters += 1
        try:
            while True:
                await asyncio.sleep(0)
                with self.lock:
                    running = list(self._running)
                if not running:
                    return
                for step in running:
                    await shielded(step)
        finally:
            self.waiters -= 1

    def close(self) -> list["Future[None]"]:
        """Lets no further step start, and returns the steps that are still running."""
        with self.lock:
            self._closed = True
            return list(self._running)


class Wait:
    """The job waits for one of the signals, or until the deadline, in seconds since the epoch."""

    def __init__(self, signals: list[str], deadline: float) -> None:
        self.signals = signals
        self.deadline = deadline

    def merge(self, other: "Wait") -> None:
        self.signals = list(dict.fromkeys(self.signals + other.signals))[:SIGNALS_MAX]
        self.deadline = min(self.deadline, other.deadline)

    def fields(self, now: float) -> Json:
        """The fields of `queue.split`. A wait that is too long for a node is repeated by the next attempt."""
        left = min(max(self.deadline - now, _WAIT_SECONDS_MIN), _WAIT_SECONDS_MAX)
        condition: Json = {"until": self.signals} if self.signals else {"sleep": True}
        return {"timeout": f"{math.ceil(left * 1000)}ms", **condition}


async def shielded(future: "Future[T]") -> T:
    """Awaits a future of another thread. Cancelling the caller does not cancel the future."""
    return future.result() if future.done() else await asyncio.shield(asyncio.wrap_future(future))


def _not_leased(_call: str, _fields: Json) -> "Future[Json]":
    raise RuntimeError("checkpoints need an item from a Worker, from run_item or from a Simulation")
