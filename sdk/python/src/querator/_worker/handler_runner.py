"""Runs handlers away from the thread that keeps their leases."""

import asyncio
import contextvars
import os
import sys
import threading
import time
import traceback
from collections.abc import Callable, Coroutine
from functools import partial
from typing import Any

from .._base.log import about, log_error, warn
from .._base.threads import CallingThread, Inbox, ThreadPool, post
from .._steps.item import CancelReason
from .handler_run import CHECK_SECONDS, START_SECONDS_MAX, Run
from .handlers import Handlers, Result

_FRAMES_MAX = 50


class ThreadRunner:
    """A `Runner` with threads for plain handlers, and a loop for async ones. That loop owns `_tasks`."""

    missing = 0

    def __init__(
        self,
        handlers: Handlers,
        pool: ThreadPool | CallingThread,
        handlers_loop: asyncio.AbstractEventLoop,
        post_end: Callable[[Callable[[], None]], None],
    ) -> None:
        self.obstacle = ""
        self._handlers = handlers
        self._pool = pool
        self._loop = handlers_loop
        self._starts = Inbox(handlers_loop)
        self._post_end = post_end
        self._context = contextvars.copy_context()
        """Each async handler begins with a copy of the context in which its worker was started."""
        self._process = os.getpid()
        self._tasks: dict[Run, asyncio.Task[Any] | None] = {}
        self._unstarted: dict[Run, bool] = {}
        """The thread that removes a run decides whether it starts or is withdrawn."""
        self._uses_loop = False
        self._loop_thread: int | None = None
        self._ping_answered = True
        self._silent_checks = 0
        post(handlers_loop, self._answer_ping)

    def check(self) -> None:
        """It counts checks instead of seconds, so that a pause of the whole process is not a blocked loop."""
        if not self._uses_loop:
            return
        if self._ping_answered:
            self.obstacle, self._silent_checks, self._ping_answered = "", 0, False
            post(self._loop, self._answer_ping)
            return
        self._silent_checks += 1
        if not self.obstacle and self._silent_checks * CHECK_SECONDS >= START_SECONDS_MAX:
            self.obstacle = "blocked"
            message = "the event loop is blocked; the worker leases nothing until it continues"
            warn(message, queue=", ".join(self._handlers.queues), stack=_stack_of(self._loop_thread))
            for run in self._unstarted.copy():
                if self._unstarted.pop(run, False):
                    run.withdraw()

    def start(self, run: Run) -> None:
        if self.obstacle:
            run.withdraw()
        elif self._handlers.is_async(run.item):
            self._uses_loop = self._unstarted[run] = True
            self._starts.post(partial(self._start_task, run))
        else:
            self._pool.submit(partial(self._run_plain, run))

    def cancel(self, run: Run, reason: CancelReason) -> None:
        run.cancel(reason)
        post(self._loop, self._cancel_task, run, reason)

    def abort(self, run: Run) -> None:
        task = self._tasks.get(run)
        stack = (_awaits_of(task) or _stack_of(self._loop_thread)) if task else _stack_of(run.thread)
        message = "a handler is stuck; it keeps its slot until it returns"
        log_error(message, None, stack, **about(run.item), reason=run.item.cancelled)

    async def stop(self) -> None:
        self._pool.stop()

    def _answer_ping(self) -> None:
        self._loop_thread, self._ping_answered = threading.get_ident(), True

    def _run_plain(self, run: Run) -> None:
        run.began, run.thread = time.monotonic(), threading.get_ident()
        # A new context keeps one item's context variables from the next item on this thread.
        self._report(run, contextvars.Context().run(run.call, self._handlers, partial(self._wait, run)))

    def _wait(self, run: Run, work: Coroutine[Any, Any, None]) -> None:
        self._uses_loop = True
        asyncio.run_coroutine_threadsafe(self._cancellable(run, work), self._loop).result()

    def _start_task(self, run: Run) -> None:
        self._loop.create_task(self._cancellable(run, self._run_async(run)), context=self._context.copy())

    async def _run_async(self, run: Run) -> None:
        if self._unstarted.pop(run, False):
            run.began = time.monotonic()
            self._report(run, await run.call_async(self._handlers))

    def _report(self, run: Run, result: Result) -> None:
        if os.getpid() != self._process:
            _exit_child(result.verdict.cause)
        self._post_end(partial(run.end, result))

    async def _cancellable(self, run: Run, work: Coroutine[Any, Any, None]) -> None:
        self._tasks[run] = asyncio.current_task(self._loop)
        try:
            await work
        finally:
            del self._tasks[run]

    def _cancel_task(self, run: Run, reason: CancelReason) -> None:
        if task := self._tasks.get(run):
            task.cancel(reason)


def _stack_of(thread: int | None) -> str:
    frame = sys._current_frames().get(thread or 0)
    return "".join(traceback.format_stack(frame, _FRAMES_MAX)) if frame else ""


def _awaits_of(task: asyncio.Task[Any]) -> str:
    """The stack of a suspended task, or nothing if it is running. `Task.get_stack` has only one frame."""
    frames = []
    coroutine: Any = task.get_coro()
    while (frame := getattr(coroutine, "cr_frame", None)) and not coroutine.cr_running:
        frames.append((frame, frame.f_lineno))
        coroutine = coroutine.cr_await
    return "".join(traceback.StackSummary.extract(frames[-_FRAMES_MAX:]).format())


def _exit_child(raised: BaseException | None) -> None:
    """Ends a child that a handler made with `os.fork`. It would otherwise wait for items for ever."""
    status = raised.code if isinstance(raised, SystemExit) else raised
    try:
        if raised and not isinstance(raised, SystemExit):
            sys.excepthook(type(raised), raised, raised.__traceback__)
        sys.stdout.flush()
    finally:
        os._exit(status if isinstance(status, int) else int(status is not None))
