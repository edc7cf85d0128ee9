"""One call of a handler, and what the worker's loop needs from the threads or processes that make it."""

import time
from collections.abc import Awaitable, Callable
from typing import Any, Protocol

from .._base import Json
from .._base.verdicts import Verdict
from .._steps.item import CancelReason, Item
from .handlers import Handlers, Result, RunAwaitable

CHECK_SECONDS = 0.25
"""How often the worker's loop calls `Runner.check`."""
START_SECONDS_MAX = 2.0
"""How long a job waits for the event loop or for a process before it is released."""


class Run:
    """One call of a handler. The runner sets `began` and `thread`, and the worker's loop owns the rest."""

    def __init__(self, item: Item[Any], fields: Json, ended: Callable[[Run], object]) -> None:
        self.item = item
        self.fields = fields
        """The item as the node sent it, without its payload."""
        self.began: float | None = None
        self.thread: int | None = None
        self.result: Result | None = None
        self.hours_logged = 0
        self.last_stack = ""
        """Where the handler was when its process was killed."""
        self.on_end: Callable[[], object] | None = None
        self._ended = ended

    def call(self, handlers: Handlers, wait: RunAwaitable) -> Result:
        return handlers.run(self.item, wait)

    def call_async(self, handlers: Handlers) -> Awaitable[Result]:
        return handlers.run_async(self.item)

    def cancel(self, reason: CancelReason) -> None:
        self.item._cancel(reason)

    def end(self, result: Result) -> None:
        self.result = result
        self._ended(self)
        if on_end := self.on_end:
            self.on_end = None
            on_end()

    def withdraw(self) -> None:
        """Ends a run whose handler was never called, so that its item is released."""
        self.end(Result(Verdict("release")))

    def seconds(self) -> float:
        return 0 if self.began is None else time.monotonic() - self.began


class Runner(Protocol):
    """Runs handlers on threads or in processes. Only the worker's loop calls it."""

    @property
    def obstacle(self) -> str:
        """`blocked`, `starting` or `cannot-start` while no handler can start. Otherwise it is empty."""

    @property
    def missing(self) -> int:
        """The number of slots that have no process at the moment."""

    def check(self) -> None:
        """Withdraws the runs that cannot start."""

    def start(self, run: Run) -> None: ...

    def cancel(self, run: Run, reason: CancelReason) -> None: ...

    def abort(self, run: Run) -> None:
        """Reports a handler that has ignored its cancellation, and ends it if that is possible."""

    async def stop(self) -> None: ...
