"""Daemon threads: a handler that is stuck must not keep a stopped process alive."""

import asyncio
import contextlib
import queue
import sys
import threading
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future
from contextvars import Context


def require_native_threads(subject: str, advice: str) -> None:
    """With green threads, an event loop in one "thread" counts as running in all others, too."""
    gevent, eventlet = sys.modules.get("gevent.monkey"), sys.modules.get("eventlet.patcher")
    if (gevent and gevent.is_module_patched("threading")) or (
        eventlet and eventlet.is_monkey_patched("thread")
    ):
        raise RuntimeError(f"{subject} needs native threads, which gevent or eventlet has replaced. {advice}")


def post(loop: asyncio.AbstractEventLoop, function: Callable[..., object], *arguments: object) -> None:
    """Calls a function on another thread's loop, unless that is closed and nobody waits any more.

    The caller may be a job, whose context variables must not reach the other jobs of that loop.
    """
    with contextlib.suppress(RuntimeError):
        loop.call_soon_threadsafe(function, *arguments, context=Context())


async def in_thread[T](function: Callable[[], T]) -> T:
    """Like `asyncio.to_thread`, but also works after the main thread has ended."""
    result: Future[T] = Future()

    def run() -> None:
        if result.set_running_or_notify_cancel():
            try:
                result.set_result(function())
            except Exception as error:
                result.set_exception(error)

    threading.Thread(target=run, name="querator-connect", daemon=True).start()
    return await asyncio.wrap_future(result)


class Latch:
    """A `threading.Event` that cannot be cleared, and that is much cheaper to create."""

    __slots__ = ("_closed",)

    def __init__(self) -> None:
        self._closed = threading.Lock()
        self._closed.acquire()

    def set(self) -> None:
        with contextlib.suppress(RuntimeError):  # It is already set.
            self._closed.release()

    def wait(self, seconds: float) -> None:
        if self._closed.acquire(timeout=seconds):
            self.set()


class Inbox:
    """Like `post`, but wakes the loop once for all calls that wait. Waking it takes a system call."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self._calls: deque[Callable[[], object]] = deque()
        self._woken = False

    def post(self, call: Callable[[], object]) -> None:
        self._calls.append(call)
        if not self._woken:
            self._woken = True
            post(self._loop, self._empty)

    def _empty(self) -> None:
        self._woken = False
        while self._calls:
            self._calls.popleft()()


class LoopThread:
    """An event loop on a thread of its own."""

    def __init__(self, name: str) -> None:
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self._run, name=name, daemon=True).start()

    def stop(self) -> None:
        post(self.loop, self.loop.stop)

    def _run(self) -> None:
        with contextlib.closing(self.loop):
            while True:
                # asyncio raises these two from the loop, and also passes them to whatever awaits the task.
                with contextlib.suppress(SystemExit, KeyboardInterrupt):
                    self.loop.run_forever()
                    break
            if tasks := asyncio.all_tasks(self.loop):
                for task in tasks:
                    task.cancel()
                self.loop.run_until_complete(asyncio.wait(tasks))
            self.loop.run_until_complete(self.loop.shutdown_asyncgens())


class ThreadPool:
    """Unlike ThreadPoolExecutor, it is not joined at exit. Jobs come from one thread, and do not raise."""

    def __init__(self, size: int) -> None:
        self._size = size
        self._threads = 0
        self._jobs: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()

    def submit(self, job: Callable[[], None]) -> None:
        if self._threads < self._size:
            threading.Thread(target=self._run, name=f"querator-handler-{self._threads}", daemon=True).start()
            self._threads += 1
        self._jobs.put(job)

    def stop(self) -> None:
        for _ in range(self._threads):
            self._jobs.put(None)

    def _run(self) -> None:
        while job := self._jobs.get():
            job()
            del job  # An idle thread must not keep its last item in memory.


class CallingThread:
    """A pool that runs each job at once, on the thread that submits it."""

    def submit(self, job: Callable[[], None]) -> None:
        job()

    def stop(self) -> None:
        pass
