"""The worker as its user sees it: settings, start, stop and signals."""

import asyncio
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import Future, wait
from datetime import timedelta
from typing import TYPE_CHECKING, overload

from .._base.durations import Duration, positive_seconds, seconds
from .._base.telemetry import Telemetry, TraceMode
from .._base.threads import Inbox, LoopThread, ThreadPool, post, require_native_threads
from .._base.verdicts import Counts
from .._client.async_client import AsyncClient
from .._client.batching import ITEMS_MAX
from .._client.client import Client
from .._steps.policy import Policy
from .handler_runner import ThreadRunner
from .handlers import NEEDS_BATCH_SIZE, AnyHandler, Handlers, Middleware
from .health import HealthServer, health_address
from .options import Plan, checked_prefetch, require_batch_options
from .stop_signals import repeat_seconds_left, stopped_by_signals
from .work_loop import WorkLoop

if TYPE_CHECKING:
    from .._tasks.tasks import Tasks


_QUEUES_MAX = 100
_BATCH_WAIT_SECONDS_MAX = 300


class Worker:
    """Runs a handler for each item of its queues, and extends the leases from a thread of its own.

    Plain handlers run on threads, and learn of a cancellation from their `Item`. Async handlers run as tasks,
    which are cancelled. A worker runs once: by `run`, by `run_async`, or in the background of a `with` or
    `async with` block, which leaves signals to your program.

    Each item has its own context variables, and handlers can use `multiprocessing` and `subprocess`. If an
    `asyncio.TaskGroup` raises only `Reject`, only `RetryLater` or only `GiveBack`, that outcome applies. Any
    other exception group is an ordinary failure.

    With `batch_size`, each handler takes a list of items of one queue, such as `list[Item[Click]]`. Returning
    completes them all, except those for which it has called `Item.fail`. A raised `RetryLater` or `GiveBack`
    applies to the whole batch. After any other exception, including `Reject`, the worker calls the handler
    with each half of the list, until the bad item fails alone. So the handler must be idempotent. The later
    items of a failed item's group are released. A batch handler has no steps, waits or results.
    """

    def __init__(
        self,
        queue: str | Sequence[str],
        handler: AnyHandler | Mapping[str, AnyHandler] | None = None,
        *,
        client: Client | AsyncClient | None = None,
        concurrency: int = 10,
        grace: Duration = 25,
        max_runtime: Duration | None = None,
        middleware: Sequence[Middleware] = (),
        trace: TraceMode = "parent",
        stack_traces: bool = True,
        unknown_kind_delay: Duration = 30,
        prefetch: int | None = None,
        cancel_grace: Duration = 5,
        health: int | str | None = None,
        in_transaction: Callable[[], bool] | None = None,
        failure_body: bool = False,
        named_zones: bool = False,
        retired: Sequence[str] = (),
        ignore_unknown_fields: bool = False,
        batch_size: int | None = None,
        batch_wait: Duration = 0,
    ) -> None:
        """Starts nothing yet.

        - `queue`: a name, or a list of up to 100. The queues share `concurrency`: busy queues take turns, and
          any one can use all slots while the others are empty.
        - `handler`: a function that takes an `Item`, or one for each kind, with `"*"` for all others. You can
          also add handlers with the decorator `Worker.handler`. An item without a handler is given back,
          since a newer worker may know its kind.
        - `client`: supplies the URL, key and TLS settings. The worker opens its own connections.
        - `concurrency`: how many handlers run at a time, 1 to 1,000.
        - `grace`: how long handlers may go on after a stop.
        - `max_runtime`: a handler that runs longer is cancelled, and its item is retried.
        - `middleware`: functions that take the item and return a context manager to run the handler in,
          the outermost first.
        - `trace`: `parent` continues the producer's trace; `link` starts a new one that links to it.
        - `stack_traces`: false leaves the traceback out of the `error` of a failed item.
        - `unknown_kind_delay`: how long an item waits if it has no handler, or if its values do not fit the
          code. It uses no attempt, so it survives a rolling deploy.
        - `prefetch`: how many items a busy worker may lease in advance, up to 1,000. In a crash, each loses
          an attempt. By default, the worker prefetches only items that have two more attempts, and only if
          its queues have no rate or concurrency limit. A number skips these checks.
        - `cancel_grace`: how long a cancelled handler has to end. After that, it is logged as stuck, or its
          process is killed if you run the worker with `python -m querator module:worker --processes 4`.
        - `health`: a port or `"host:port"` on which to serve `/health/live` and `/health/ready`.
        - `in_transaction`: as for `Tasks`.
        - `failure_body`, `named_zones`, `retired`, `ignore_unknown_fields`: as for `Tasks.task`, for all
          handlers.
        - `batch_size`: the most items in a batch, 1 to 1,000. A batch is also full at 16 MiB of payloads. It
          takes one slot of `concurrency`, and `max_runtime` applies to each call of its handler. A batch
          worker cannot have `middleware`, `prefetch` or child processes, and each call starts a new trace.
        - `batch_wait`: how long a batch may wait for more items after its first, up to 5 minutes.
        """
        names = _queue_names(queue)
        if not isinstance(concurrency, int) or not 1 <= concurrency <= ITEMS_MAX:
            raise ValueError(f"concurrency must be from 1 to {ITEMS_MAX}, not {concurrency!r}")
        if trace not in ("parent", "link"):
            raise ValueError(f"trace must be 'parent' or 'link', not {trace!r}")
        settings = (client or Client())._settings
        settings.async_transport()
        limit = None if max_runtime is None else positive_seconds("max_runtime", max_runtime)
        queues = [Telemetry(settings.urls[0], name, trace) for name in names]
        self._plan = Plan(
            settings,
            queues,
            concurrency,
            seconds("grace", grace),
            limit,
            stack_traces,
            checked_prefetch(prefetch),
            seconds("cancel_grace", cancel_grace),
            None if health is None else health_address(health),
            batch_size=_checked_batch_size(batch_size),
            batch_wait=_checked_batch_wait(batch_wait, batch_size),
        )
        require_batch_options(self._plan)
        delay = positive_seconds("unknown_kind_delay", unknown_kind_delay)
        policy = Policy(
            in_transaction, failure_body, named_zones, retired, ignore_unknown_fields, unknown_delay=delay
        )
        handlers_class = Handlers
        if batch_size:
            from .batch_handlers import BatchHandlers  # Other programs need not load the code for batches.

            handlers_class = BatchHandlers
        self._handlers = handlers_class(queues, middleware, policy)
        self._tasks: list[Tasks] = []
        if handler is not None:
            self._handlers.add_all(handler)
        self._counts: Counter[str] = Counter()
        self._stop: Callable[[float], None] | None = None
        self._stop_asked = False
        self._health: HealthServer | None = None

    @property
    def health_port(self) -> int | None:
        """The port of the health probes, once the worker has started. Use it if you asked for port 0."""
        return self._health.port if self._health else None

    @property
    def counts(self) -> Counts:
        """What became of its items so far."""
        return Counts(*(self._counts[fate] for fate in ("complete", "retry", "release", "reject", "lost")))

    @overload
    def handler[H: AnyHandler](self, kind: H, /) -> H: ...

    @overload
    def handler[H: AnyHandler](self, kind: str = "*", *, queue: str | None = None) -> Callable[[H], H]: ...

    def handler(self, kind: str | AnyHandler = "*", *, queue: str | None = None) -> object:
        """A decorator that makes a function the handler of a kind: `@worker.handler("welcome")`.

        `@worker.handler` without a kind handles all kinds that have no handler of their own. With `queue`,
        the handler gets only that queue's items. A match of the kind wins over a match of the queue.
        """

        def register[H: AnyHandler](function: H) -> H:
            if self._stop:
                raise RuntimeError("add handlers before the worker starts")
            self._handlers.add(function, name, queue)
            return function

        name = "*" if callable(kind) else kind
        return register(kind) if callable(kind) else register

    def run(self, *, exclusive_signals: bool = False) -> None:
        """Works until `stop`, SIGTERM or Ctrl-C. A second signal ends the grace period.

        A signal that is repeated within a second counts once, so this returns no earlier than a second after
        the first signal. Signal handlers that your program or server has installed are still called. Signals
        are only handled if this runs in the main thread. With `exclusive_signals`, your own signal handlers
        are not called, every signal counts, and this returns as soon as the worker has stopped.

        It waits for nodes that are down and for a queue that does not exist yet. It raises `QueratorError`
        if the API key is refused.
        """
        with stopped_by_signals(self.stop, exclusive_signals):
            with self:
                # Python handles a signal that another thread received only when the main thread wakes.
                while not self._ended.done():
                    wait([self._ended], timeout=0.2)
            time.sleep(repeat_seconds_left(self.stop))

    async def run_async(self, *, exclusive_signals: bool = False) -> None:
        """Like `run`, with async handlers on the caller's event loop. Cancelling it stops the worker.

        If you start it as a task, await that task at shutdown, so that handlers can finish.
        """
        with stopped_by_signals(self.stop, exclusive_signals):
            async with self:
                await self._end()
            await asyncio.sleep(repeat_seconds_left(self.stop))

    def stop(self, grace: Duration | None = None) -> None:
        """Begins a clean stop, and returns at once. Any thread or handler can call it.

        No more items are taken. Handlers have `grace` to finish while their leases are still extended. Then
        they are cancelled, and their items are released without counting the attempt.
        """
        grace = self._plan.grace if grace is None else seconds("grace", grace)
        self._stop_asked = True
        if self._stop:
            self._stop(grace)

    def __enter__(self) -> Worker:
        self._require_startable()
        handlers = LoopThread("querator-async-handlers")
        try:
            self._start(handlers.loop)
        except BaseException:
            handlers.stop()
            raise
        self._ended.add_done_callback(lambda _: handlers.stop())
        if self._has_failure_handlers():
            try:
                while not self._started.done():  # The timeout lets the main thread handle signals.
                    wait([self._started], timeout=0.2)
            except BaseException:
                self.stop()
                raise
            if not self._started.result():
                self._ended.result()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
        self._ended.result()

    async def __aenter__(self) -> Worker:
        self._require_startable()
        self._start(asyncio.get_running_loop())
        if self._has_failure_handlers():
            try:
                has_started = await asyncio.shield(asyncio.wrap_future(self._started))
            except BaseException:
                self.stop()
                raise
            if not has_started:
                await self._end()
        return self

    async def __aexit__(self, *_: object) -> None:
        self.stop()
        await self._end()

    async def _end(self) -> None:
        await asyncio.shield(asyncio.wrap_future(self._ended))

    def _has_failure_handlers(self) -> bool:
        """A `with` block must not begin before they are registered, or its jobs could fail without them."""
        return any(each.finals for each in self._plan.declarations)

    def _require_startable(self) -> None:
        if self._stop:
            raise RuntimeError("a worker runs once; make a new one")
        require_native_threads("A worker", "Run it in a process of its own: python -m querator module:worker")
        self._handlers.require_complete()

    def _start(self, handlers_loop: asyncio.AbstractEventLoop) -> None:
        self._health = HealthServer(*self._plan.health) if self._plan.health else None
        thread = LoopThread("querator-worker")
        pool = ThreadPool(self._plan.concurrency)
        threads = ThreadRunner(self._handlers, pool, handlers_loop, Inbox(thread.loop).post)
        loop_class = WorkLoop
        if self._plan.batch_size:
            from .batch_loop import BatchLoop

            loop_class = BatchLoop
        work = loop_class(self._plan, self._handlers, threads, self._counts)
        self._stop = lambda grace: post(thread.loop, work.stop, grace)
        if self._stop_asked:
            self.stop()
        self._ended: Future[None] = asyncio.run_coroutine_threadsafe(work.run(self._health), thread.loop)
        self._started = work.started

        def clean_up(_: object) -> None:
            thread.stop()
            if not work.started.done():
                work.started.set_result(False)

        self._ended.add_done_callback(clean_up)


def _checked_batch_size(size: int | None) -> int:
    if size is not None and (type(size) is not int or not 1 <= size <= ITEMS_MAX):
        raise ValueError(f"batch_size must be from 1 to {ITEMS_MAX}, not {size!r}")
    return size or 0


def _checked_batch_wait(wait: Duration, size: int | None) -> float:
    value = wait.total_seconds() if isinstance(wait, timedelta) else wait
    if not isinstance(value, int | float) or not 0 <= value <= _BATCH_WAIT_SECONDS_MAX:
        raise ValueError(f"batch_wait must be from 0 to 5 minutes, not {wait!r}")
    if value and size is None:
        raise ValueError(NEEDS_BATCH_SIZE)
    return value


def _queue_names(queue: str | Sequence[str]) -> list[str]:
    names = list(queue) if isinstance(queue, Sequence) and not isinstance(queue, str) else [queue]
    if not all(isinstance(name, str) and name.strip() for name in names):
        raise ValueError(f"queue must be a name or a list of names, not {queue!r}")
    if not 1 <= len(names) <= _QUEUES_MAX or len(set(names)) < len(names):
        raise ValueError(f"queue must list 1 to {_QUEUES_MAX} different names, not {queue!r}")
    return names
