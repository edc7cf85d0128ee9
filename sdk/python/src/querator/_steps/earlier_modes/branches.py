"""Recognises the branches of one fan-out, such as `pool.map` or `asyncio.gather` over a list."""

import asyncio
import threading
import traceback
from dataclasses import dataclass
from typing import Any

_THREAD_POOL = "concurrent.futures.thread"


@dataclass(frozen=True)
class Branch:
    """The thread or task in which a step has failed."""

    task: asyncio.Task[Any] | None
    peers: frozenset[object]
    """The threads or tasks that existed at the first failure. Branches of one fan-out share this object."""

    @staticmethod
    def current(blocking: bool, previous: Branch | None) -> Branch:
        task = None if blocking else asyncio.current_task()
        if previous and (task in previous.peers if task else not previous.task):
            return Branch(task, previous.peers)
        return Branch(task, frozenset(asyncio.all_tasks() if task else threading.enumerate()))

    def is_beside(self, other: Branch) -> bool:
        return self.peers is other.peers and self._code() is other._code()

    def ended_with(self, error: BaseException) -> bool:
        if self.task:
            return self.task.done() and not self.task.cancelled() and self.task.exception() is error
        return _modules_of(error)[:1] == [_THREAD_POOL]

    def has_raised(self, error: BaseException) -> bool:
        """Like `ended_with`, but the handler may since have taken the error from the branch's future."""
        return self.ended_with(error) if self.task else _THREAD_POOL in _modules_of(error)

    def _code(self) -> object:
        return getattr(self.task.get_coro(), "cr_code", None) if self.task else None


def _modules_of(error: BaseException) -> list[object]:
    """The modules in the traceback, starting with the one that last caught the error."""
    return [frame.f_globals.get("__name__") for frame, _ in traceback.walk_tb(error.__traceback__)]
