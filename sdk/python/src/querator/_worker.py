"""The worker as its user sees it: settings, start, stop and signals."""

import asyncio
import signal
import threading
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import Future, wait
from contextlib import ExitStack, contextmanager

from ._async_client import AsyncClient
from ._client import Client
from ._durations import Duration, positive_seconds, seconds
from ._gathering import ITEMS_MAX
from ._handlers import Handler, Handlers, Middleware
from ._running import Runner
from ._telemetry import Telemetry, TraceMode
from ._threads import LoopThread, post
from ._verdicts import Counts
from ._work_loop import Plan, WorkLoop


class Worker:
    """Runs a handler for each item of a queue, and extends the leases from a thread of its own.

    Plain handlers run on threads, and learn of a cancellation from their `Item`. Async handlers run as tasks,
    which are cancelled. A worker runs once: by `run`, by `run_async`, or in the background of a `with` or
    `async with` block, which leaves signals to your program.
    """

    def __init__(
        self,
        queue: str,
        handler: Handler | Mapping[str, Handler],
        *,
        client: Client | AsyncClient | None = None,
        concurrency: int = 10,
        grace: Duration = 25,
        max_runtime: Duration | None = None,
        middleware: Sequence[Middleware] = (),
        trace: TraceMode = "parent",
    ) -> None:
        """Starts nothing yet.

        - `handler`: a function that takes an `Item`, or one for each kind, with `"*"` for all others. An item
          without a handler is retried, since a newer worker may know its kind.
        - `client`: supplies the URL, key and TLS settings. The worker opens its own connections.
        - `concurrency`: how many handlers run at a time, 1 to 1,000.
        - `grace`: how long handlers may go on after a stop.
        - `max_runtime`: a handler that runs longer is cancelled, and its item is retried.
        - `middleware`: functions that take the item and return a context manager to run the handler in,
          the outermost first.
        - `trace`: `parent` continues the producer's trace; `link` starts a new one that links to it.
        """
        if not isinstance(queue, str) or not queue.strip():
            raise ValueError(f"queue must be a name, not {queue!r}")
        if not isinstance(concurrency, int) or not 1 <= concurrency <= ITEMS_MAX:
            raise ValueError(f"concurrency must be from 1 to {ITEMS_MAX}, not {concurrency!r}")
        if trace not in ("parent", "link"):
            raise ValueError(f"trace must be 'parent' or 'link', not {trace!r}")
        settings = (client or Client())._settings
        limit = None if max_runtime is None else positive_seconds("max_runtime", max_runtime)
        telemetry = Telemetry(settings.urls[0], queue, trace)
        self._plan = Plan(settings, queue, concurrency, seconds("grace", grace), limit, telemetry)
        self._handlers = Handlers(handler, middleware, telemetry)
        self._counts: Counter[str] = Counter()
        self._stop: Callable[[float], None] | None = None
        self._stop_asked = False

    @property
    def counts(self) -> Counts:
        """What became of its items so far."""
        return Counts(*(self._counts[fate] for fate in ("complete", "retry", "release", "reject", "lost")))

    def run(self) -> None:
        """Works until `stop`, SIGTERM or Ctrl-C. A second signal ends the grace period.

        It waits for nodes that are down and for a queue that does not exist yet. It raises `QueratorError`
        if the API key is refused.
        """
        with self._signals(), self:
            # Python handles a signal that another thread received only when the main thread wakes.
            while not self._ended.done():
                wait([self._ended], timeout=0.2)

    async def run_async(self) -> None:
        """Like `run`, with async handlers on the caller's event loop. Cancelling it stops the worker."""
        with self._signals():
            async with self:
                await self._end()

    def stop(self, grace: Duration | None = None) -> None:
        """Begins a clean stop, and returns at once. Any thread or handler can call it.

        No more items are taken. Handlers have `grace` to finish while their leases are still extended. Then
        they are cancelled, and their items are released without counting the attempt.
        """
        grace = self._plan.grace if grace is None else seconds("grace", grace)
        self._stop_asked = True
        if self._stop:
            self._stop(grace)

    def __enter__(self) -> "Worker":
        handlers = LoopThread("querator-async-handlers")
        try:
            self._start(handlers.loop)
        except BaseException:
            handlers.stop()
            raise
        self._ended.add_done_callback(lambda _: handlers.stop())
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
        self._ended.result()

    async def __aenter__(self) -> "Worker":
        self._start(asyncio.get_running_loop())
        return self

    async def __aexit__(self, *_: object) -> None:
        self.stop()
        await self._end()

    async def _end(self) -> None:
        await asyncio.shield(asyncio.wrap_future(self._ended))

    def _start(self, handlers_loop: asyncio.AbstractEventLoop) -> None:
        if self._stop:
            raise RuntimeError("a worker runs once; make a new one")
        work = WorkLoop(
            self._plan, Runner(self._handlers, self._plan.concurrency, handlers_loop), self._counts
        )
        thread = LoopThread("querator-worker")
        self._stop = lambda grace: post(thread.loop, work.stop, grace)
        if self._stop_asked:
            self.stop()
        self._ended: Future[None] = asyncio.run_coroutine_threadsafe(work.run(), thread.loop)
        self._ended.add_done_callback(lambda _: thread.stop())

    @contextmanager
    def _signals(self) -> Iterator[None]:
        """Workers that run side by side share the signals; the last one restores the earlier handlers."""
        if threading.current_thread() is not threading.main_thread():
            yield
            return
        _listening.append(self)
        if len(_listening) == 1:
            for number in (signal.SIGTERM, signal.SIGINT):
                _restore.callback(signal.signal, number, signal.signal(number, _on_signal) or signal.SIG_DFL)
        try:
            yield
        finally:
            _listening.remove(self)
            if not _listening:
                _restore.close()


# Owned by the main thread.
_listening: list[Worker] = []
_restore = ExitStack()


def _on_signal(*_: object) -> None:
    for worker in _listening:
        worker.stop(0 if worker._stop_asked else None)
