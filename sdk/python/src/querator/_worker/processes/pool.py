"""Keeps a worker's child processes running, and hands them jobs."""

import asyncio
import time
from collections.abc import Callable, Coroutine
from typing import Any

from ..._base.log import log_error
from ..._steps.item import CancelReason
from ..._transport.connection import backoff
from ..handler_run import START_SECONDS_MAX, Run
from ..options import Plan
from ..queue_limits import QueueLimits
from .child import EXIT_SECONDS, Child
from .watchdog import TRACKER_SECONDS

_SLOW_START_SECONDS = 60
_RETRY_SECONDS = 60
_KILL_SECONDS = 2 + TRACKER_SECONDS


class ProcessPool:
    """A `Runner`. Owned by the worker's loop."""

    def __init__(
        self,
        plan: Plan,
        limits: QueueLimits,
        spawn: Callable[[Coroutine[Any, Any, None]], asyncio.Task[None]],
        on_ready: Callable[[], None],
    ) -> None:
        assert plan.processes
        self._plan = plan
        self._retry_seconds = min(_RETRY_SECONDS, plan.processes.start_seconds or _RETRY_SECONDS)
        self._limits = limits
        self._spawn = spawn
        self._on_ready = on_ready
        self._keepers: list[asyncio.Task[None]] = []
        self._children: dict[Child, asyncio.Task[Any] | None] = {}
        self._ready: set[Child] = set()
        self._idle: list[Child] = []
        self._pending: dict[Run, float] = {}
        """The runs that wait for a child, oldest first, with their deadlines."""
        self._can_start = self._keeps_failing = self._stopping = False
        self._failing_since: float | None = None
        """When a start first failed while no child was running."""

    @property
    def obstacle(self) -> str:
        if self._keeps_failing:
            return "cannot-start"
        return "" if self._ready or self._can_start else "starting"

    @property
    def missing(self) -> int:
        return self._plan.concurrency - sum(bool(each.run) or not each.is_leaving for each in self._ready)

    def check(self) -> None:
        """The first check starts the children."""
        if not self._keepers:
            self._keepers = [self._spawn(self._keep_child()) for _ in range(self._plan.concurrency)]
        for run in [run for run, deadline in self._pending.items() if time.monotonic() >= deadline]:
            self._withdraw(run)

    def start(self, run: Run) -> None:
        if run.item.cancelled:
            run.withdraw()
        elif self._idle:
            self._idle.pop().start(run)
        else:
            self._pending[run] = time.monotonic() + START_SECONDS_MAX

    def cancel(self, run: Run, reason: CancelReason) -> None:
        run.item._cancel(reason)
        if run in self._pending:
            self._withdraw(run)
        elif child := self._child_of(run):
            child.forward_cancel()

    def abort(self, run: Run) -> None:
        if child := self._child_of(run):
            child.kill("it did not end within --cancel-grace after its job was cancelled")

    async def stop(self) -> None:
        self._stopping = True
        for child in self._children:
            child.retire()
        if keepers := list(filter(None, self._children.values())):
            await asyncio.wait(keepers, timeout=EXIT_SECONDS + _KILL_SECONDS)

    def _child_of(self, run: Run) -> Child | None:
        return next((each for each in self._ready if each.run is run), None)

    def _withdraw(self, run: Run) -> None:
        del self._pending[run]
        run.withdraw()

    def _use(self, child: Child) -> None:
        if child not in self._ready:
            self._ready.add(child)
            self._can_start, self._keeps_failing, self._failing_since = True, False, None
            self._on_ready()
        if run := next(iter(self._pending), None):
            del self._pending[run]
            child.start(run)
        else:
            self._idle.append(child)

    async def _keep_child(self) -> None:
        failures = 0
        while not self._stopping:
            child = Child(self._plan, self._limits, self._use)
            self._children[child] = asyncio.current_task()
            timer = asyncio.get_running_loop().call_later(_SLOW_START_SECONDS, self._check_start, child)
            ended = await child.live()
            timer.cancel()
            del self._children[child]
            self._ready.discard(child)
            if child in self._idle:
                self._idle.remove(child)
            failures = 0 if child.has_started else failures + 1
            if failures and not self._stopping:
                self._note_failed_start()
                message = "a child process cannot start; trying again"
                log_error(message, None, ended.stack, error=f"the process {ended.how}")
                await asyncio.sleep(backoff(failures))

    def _note_failed_start(self) -> None:
        self._can_start = False
        if not self._ready:
            self._failing_since = self._failing_since or time.monotonic()
            self._keeps_failing = time.monotonic() - self._failing_since >= self._retry_seconds

    def _check_start(self, child: Child) -> None:
        """It does not kill the child, because loading a large model can take this long."""
        if not child.has_started:
            self._can_start = False
            message = "a child process is still importing the application; --start-timeout limits this"
            log_error(message, seconds=_SLOW_START_SECONDS)
