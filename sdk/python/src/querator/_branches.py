"""Recognises the branches of one fan-out, such as `pool.map` or `asyncio.gather` over a list."""

from __future__ import annotations

import asyncio
import threading
from dataclasses import dataclass
from typing import Any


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
        # A traceback starts in the frame that last caught the exception.
        trace = error.__traceback__
        return bool(trace and trace.tb_frame.f_globals.get("__name__") == "concurrent.futures.thread")

    def _code(self) -> object:
        return getattr(self.task.get_coro(), "cr_code", None) if self.task else None
