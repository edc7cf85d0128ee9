"""Runs handlers away from the thread that keeps their leases."""

import asyncio
import contextvars
import os
import sys
import time
from collections.abc import Callable, Coroutine
from functools import partial
from typing import Any

from ._handlers import Handlers, Result
from ._items import CancelReason, Item
from ._leases import Lease
from ._threads import Inbox, ThreadPool, post


class Run:
    """One call of a handler. It begins late if another handler blocks the event loop."""

    def __init__(self) -> None:
        self.began: float | None = None
        self.result: Result | None = None
        self.on_end: Callable[[], object] | None = None

    def end(self, result: Result) -> None:
        """Called by the worker's loop."""
        self.result = result
        if self.on_end:
            self.on_end()

    def seconds(self) -> float:
        return 0 if self.began is None else time.monotonic() - self.began


async def change_of(lease: Lease, run: Run, seconds: float | None) -> None:
    """Waits until the handler ends or the lease is interrupted. It is much cheaper than `asyncio.wait`."""
    changed = lease.loop.create_future()

    def wake() -> None:
        if not changed.done():
            changed.set_result(None)

    lease.on_interrupt = run.on_end = wake
    timer = None if seconds is None else lease.loop.call_later(seconds, wake)
    try:
        await changed
    finally:
        lease.on_interrupt = run.on_end = None
        if timer:
            timer.cancel()


class Runner:
    """Called by the worker's loop. `_tasks` is owned by the loop of the async handlers."""

    def __init__(
        self,
        handlers: Handlers,
        concurrency: int,
        handlers_loop: asyncio.AbstractEventLoop,
        worker_loop: asyncio.AbstractEventLoop,
    ) -> None:
        self.handlers = handlers
        self._pool = ThreadPool(concurrency)
        self._loop = handlers_loop
        self._starts = Inbox(handlers_loop)
        self._ends = Inbox(worker_loop)
        self._process = os.getpid()
        self._tasks: dict[Item[Any], asyncio.Task[Any] | None] = {}

    def start(self, item: Item[Any]) -> Run:
        run = Run()
        if self.handlers.is_async(item):
            self._starts.post(partial(self._start_task, item, run))
        else:
            self._pool.submit(partial(self._run_plain, item, run))
        return run

    def cancel(self, item: Item[Any], reason: CancelReason) -> None:
        item._cancel(reason)
        post(self._loop, self._cancel_task, item)

    def stop(self) -> None:
        self._pool.stop()

    def _run_plain(self, item: Item[Any], run: Run) -> None:
        run.began = time.monotonic()
        # A new context keeps one item's context variables from the next item on this thread.
        self._report(run, contextvars.Context().run(self.handlers.run, item, partial(self._wait, item)))

    def _wait(self, item: Item[Any], work: Coroutine[Any, Any, None]) -> None:
        asyncio.run_coroutine_threadsafe(self._cancellable(item, work), self._loop).result()

    def _start_task(self, item: Item[Any], run: Run) -> None:
        self._loop.create_task(self._cancellable(item, self._run_async(item, run)))

    async def _run_async(self, item: Item[Any], run: Run) -> None:
        run.began = time.monotonic()
        self._report(run, await self.handlers.run_async(item))

    def _report(self, run: Run, result: Result) -> None:
        if os.getpid() != self._process:
            _exit_child(result.verdict.cause)
        self._ends.post(partial(run.end, result))

    async def _cancellable(self, item: Item[Any], work: Coroutine[Any, Any, None]) -> None:
        self._tasks[item] = asyncio.current_task(self._loop)
        try:
            await work
        finally:
            del self._tasks[item]

    def _cancel_task(self, item: Item[Any]) -> None:
        if task := self._tasks.get(item):
            task.cancel(item.cancelled)


def _exit_child(raised: BaseException | None) -> None:
    """Ends a child that a handler made with `os.fork`. It would otherwise wait for items for ever."""
    status = raised.code if isinstance(raised, SystemExit) else raised
    try:
        if raised and not isinstance(raised, SystemExit):
            sys.excepthook(type(raised), raised, raised.__traceback__)
        sys.stdout.flush()
    finally:
        os._exit(status if isinstance(status, int) else int(status is not None))
