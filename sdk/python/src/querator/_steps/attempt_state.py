"""The state that the steps of one attempt share: its checkpoints, its running steps, and how it must end."""

import asyncio
import math
import os
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Future
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

from .._base import Json
from .._base.verdicts import GiveBack, Reject, Unreadable, hold_seconds, verdict_of
from .checkpoints import Journal, Round
from .policy import Policy
from .replay_order import IDLE_TURNS

if TYPE_CHECKING:
    from .._testing.replay_check import History, Replay
    from .step_call import RunningStep
    from .unawaited_calls import AsyncCalls

Send = Callable[[str, Json], "Future[Json]"]

SIGNALS_MAX = 32
_WAIT_SECONDS_MIN = 0.001
_WAIT_SECONDS_MAX = 365 * 24 * 3600


class Suspended(BaseException):
    """Unwinds a handler whose attempt is over, usually because its job waits. Catching it changes nothing."""


class StepRetry(GiveBack):
    """Ends the attempt after the error of a step that has attempts left."""


class Attempt:
    """Any thread can use it. `lock` guards the journal, the running steps and the ending."""

    journal: Journal | None = None
    async_calls: AsyncCalls | None = None
    policy = Policy()
    has_failed_step = False
    """A step's error ends the attempt. Unlike an `ending`, the handler can replace it with its own error."""
    has_refused_call = False
    is_concluded = False
    thread = 0
    """The thread of a plain handler."""
    observer: History | Replay | None = None
    """Set by a `Simulation` that compares replays."""
    is_comparison = False
    """It is such a replay, which also gets the records of finished rounds."""

    def __init__(self, lease: Mapping[str, Any] = {}) -> None:
        """`lease` is the QueueLeaseItem."""
        self.send: Send = _not_leased
        """Starts an API call about the item. The worker adds the queue and the id.

        It answers `queues.info` from a cache, as `QueueLimits.settings` does.
        """
        self.clock: Callable[[], float] = time.time
        self.lock = threading.Lock()
        self.loaded = not lease.get("has_checkpoints", True)
        self.process = os.getpid()
        self.has_store = "has_checkpoints" in lease
        self.had_checkpoints: bool = lease.get("has_checkpoints", False)
        self.keeps_result = "has_checkpoints" in lease or "part" in lease
        """Whether anyone can read the job's result."""
        self.gather: str = lease.get("gather", "")
        """The stored name of the gather whose results are in `item.parts`."""
        self.failed_job: Json = lease.get("failed_job", {})
        """For a failure handler's job, the FailedJob."""
        self.undone_runs: int = lease.get("undone_runs", 0)
        """How often the job was restarted after a final failure handler."""
        self.ending: object = None
        """A `Wait`, `Split` or exception that replaces whatever the handler returns or raises."""
        self.waiters = 0
        """How many asyncio tasks are about to make the job wait. Owned by the handler's event loop."""
        self._closed = False
        self._running: dict[Future[None], tuple[Round | None, RunningStep | None]] = {}
        self._started = 0

    @property
    def is_failing(self) -> bool:
        return self.has_failed_step or isinstance(self.ending, Exception)

    def require_open(self) -> None:
        if self.ending is not None or self._closed or self.has_failed_step:
            self.has_refused_call |= self.has_failed_step
            raise Suspended

    def end(self, ending: object) -> None:
        """Concurrent waits are merged. The first gather beats them, and an exception beats all."""
        with self.lock:
            if isinstance(self.ending, Reject):
                return
            if isinstance(ending, Exception):
                self.ending = max(self.ending, ending, key=_weight)
            elif isinstance(ending, Wait) and isinstance(self.ending, Wait):
                self.ending.merge(ending)
            elif not self._closed and isinstance(self.ending, Wait | None):
                self.ending = ending

    @contextmanager
    def running(
        self, scope: Round | None, nested: bool = False, outer: RunningStep | None = None
    ) -> Iterator[None]:
        """Marks a step that must be stored before the lease ends. A `nested` one helps another to finish."""
        done: Future[None] = Future()
        with self.lock:
            if not nested:
                self.require_open()
            self._running[done] = scope, outer
            self._started += 1
        try:
            yield
        finally:
            with self.lock:
                del self._running[done]
            done.set_result(None)

    def running_in(self, scope: Round | RunningStep | None) -> list[Future[None]]:
        """`None` stands for the whole attempt."""
        with self.lock:
            return [done for done, places in self._running.items() if scope is None or scope in places]

    async def let_others_proceed(self, outer: RunningStep | None = None) -> None:
        """Returns when the handler's other asyncio tasks run no step, or none inside `outer`.

        One of them may be about to request the signal that this task waits for. A task group would also
        cancel their steps as soon as this task raises.
        """
        self.waiters += 1
        try:
            idle_turns, turns = 0, self.journal and self.journal.turns.get(asyncio.get_running_loop())
            while idle_turns < IDLE_TURNS:
                started = self._started
                await asyncio.sleep(0)
                running = self.running_in(outer)
                is_busy = running or started != self._started or (turns and turns.is_busy)
                idle_turns = 0 if is_busy else idle_turns + 1
                for step in running:
                    await shielded(step)
        finally:
            self.waiters -= 1

    def close(self) -> list[Future[None]]:
        """Lets no further step start, and returns the steps that are still running."""
        with self.lock:
            self._closed = True
            return list(self._running)


def _weight(ending: object) -> tuple[int, float]:
    if isinstance(ending, StepRetry):
        return 1, ending.delay
    if isinstance(ending, Unreadable):
        return 2, 0
    return (3, hold_seconds(verdict_of(ending))) if isinstance(ending, Exception) else (0, 0)


class Wait:
    """The job waits for one of the signals, or until the deadline, in seconds since the epoch."""

    def __init__(self, signals: list[str], deadline: float) -> None:
        self.signals = signals
        self.deadline = deadline

    def merge(self, other: Wait) -> None:
        self.signals = list(dict.fromkeys(self.signals + other.signals))[:SIGNALS_MAX]
        self.deadline = min(self.deadline, other.deadline)

    def fields(self, now: float) -> Json:
        """The fields of `queue.split`. A wait that is too long for a node is repeated by the next attempt."""
        left = min(max(self.deadline - now, _WAIT_SECONDS_MIN), _WAIT_SECONDS_MAX)
        condition: Json = {"until": self.signals} if self.signals else {"sleep": True}
        return {"timeout": f"{math.ceil(left * 1000)}ms", **condition}


async def shielded[T](future: Future[T]) -> T:
    """Awaits a future of another thread. Cancelling the caller does not cancel the future."""
    return future.result() if future.done() else await asyncio.shield(asyncio.wrap_future(future))


def _not_leased(_call: str, _fields: Json) -> Future[Json]:
    raise RuntimeError("checkpoints need an item from a Worker, from run_item or from a Simulation")
