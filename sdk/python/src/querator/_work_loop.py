"""The worker's loop: fills free slots, follows each item to its end, and stops cleanly."""

import asyncio
import time
from collections import Counter, deque
from collections.abc import Collection, Coroutine
from dataclasses import dataclass
from typing import Any

from ._connection import Connection
from ._errors import QueratorError, ends_worker
from ._handlers import Result
from ._leases import Lease, LeaseKeeper, by_group
from ._log import warn, warn_of
from ._polling import Poller
from ._running import Run, Runner
from ._settings import Settings
from ._settling import Settler
from ._telemetry import Telemetry
from ._verdicts import Verdict

_POLLERS = 2
_LONG_RUN_SECONDS = 3600
_ANSWER_SECONDS = 1.0
_CLEAN_UP_SECONDS = 0.5
_LAST_CALLS_SECONDS = 4.0


@dataclass(frozen=True)
class Plan:
    settings: Settings
    queue: str
    concurrency: int
    grace: float
    max_runtime: float | None
    telemetry: Telemetry


class WorkLoop:
    """Owned by an event loop on which no handler runs."""

    def __init__(self, plan: Plan, runner: Runner, counts: Counter[str]) -> None:
        self._plan = plan
        self._runner = runner
        self._counts = counts
        self._connection = Connection(plan.settings)
        self._keeper = LeaseKeeper(self._connection, plan.queue, self._spawn)
        self._settler = Settler(self._connection, plan.queue, plan.telemetry)
        self._idle = [Poller(self._connection, plan.queue, plan.telemetry) for _ in range(_POLLERS)]
        self._tasks: set[asyncio.Task[None]] = set()
        self._polls: dict[asyncio.Task[None], float] = {}
        """When each began."""
        self._items: set[asyncio.Task[None]] = set()
        self._free = plan.concurrency
        self._came_full = False
        self._changed = asyncio.Event()
        self._stopping = False
        self._grace_over = False
        self._failure: BaseException | None = None

    def stop(self, grace: float) -> None:
        self._stopping = True
        self._changed.set()
        asyncio.get_running_loop().call_later(grace, self._end_grace)

    async def run(self) -> None:
        try:
            while not self._stopping:
                if self._free and self._idle and (self._came_full or len(self._idle) == _POLLERS):
                    self._polls[self._spawn(self._poll(self._idle.pop(), self._free))] = time.monotonic()
                    self._free = 0
                await self._change()
            await self._wind_down()
        finally:
            self._runner.stop()
            for task in asyncio.all_tasks() - {asyncio.current_task()}:
                task.cancel()
            await _wait(self._tasks, _CLEAN_UP_SECONDS)
            await self._connection.close()
        if self._failure:
            raise self._failure

    async def _wind_down(self) -> None:
        # The answer to a young call is probably on its way. Hanging up would leave its items leased.
        for poll, began in list(self._polls.items()):
            await _wait([poll], began + _ANSWER_SECONDS - time.monotonic())
            poll.cancel()
        while self._items and not self._grace_over:
            await self._change()
        await _wait(self._items, _LAST_CALLS_SECONDS)
        if self._items:
            self._counts["lost"] += len(self._items)
            warn("no node confirmed the last results", queue=self._plan.queue, items=len(self._items))

    def _end_grace(self) -> None:
        self._grace_over = True
        self._keeper.interrupt_all()
        self._changed.set()

    async def _change(self) -> None:
        await self._changed.wait()
        self._changed.clear()

    def _spawn(self, work: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
        task = asyncio.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._ended)
        return task

    def _ended(self, task: asyncio.Task[None]) -> None:
        self._tasks.discard(task)
        self._items.discard(task)
        self._polls.pop(task, None)
        self._changed.set()
        if not task.cancelled() and (error := task.exception()):
            self._fail(error)

    def _fail(self, error: BaseException) -> None:
        if not self._failure:
            self._failure = error
            warn("the worker stops", queue=self._plan.queue, error=str(error))
            self.stop(self._plan.grace)

    def _free_slots(self, count: int) -> None:
        self._free += count
        self._changed.set()

    async def _poll(self, poller: Poller, slots: int) -> None:
        leases = await poller.poll(slots)
        for lease in leases:
            self._keeper.hold(lease)
        groups = by_group(leases)
        for group in groups:
            self._items.add(self._spawn(self._work(group)))
        self._came_full = len(leases) == slots
        self._idle.append(poller)
        self._free_slots(slots - len(groups))

    async def _work(self, group: deque[Lease]) -> None:
        """Works on the items of a group in one slot. Each begins when the node has removed the one before."""
        if self._stopping:
            await asyncio.gather(*(self._settle(lease, Result(Verdict("release"))) for lease in group))
            return
        while True:
            lease = group.popleft()
            run = self._runner.start(lease.item)
            fate = await self._settle(lease, await self._watch(lease, run))
            removed = lease.confirmed and fate in ("complete", "reject")
            if not group or not removed or self._stopping or group[0].lost:
                break
        if group:
            await asyncio.gather(*map(self._drop, group))
        # A handler that ignores its cancellation keeps its slot.
        run.ended.add_done_callback(lambda _: self._free_slots(1))

    async def _drop(self, lease: Lease) -> None:
        """Releases an unworked item. If the node has taken it back already, it has a new id and stays."""
        self._keeper.drop(lease)
        try:
            if not lease.lost:
                await self._settler.settle(lease, Result(Verdict("release")))
        except QueratorError as error:
            warn_of(lease.item, "cannot release; the item comes back when its lease ends", error=str(error))

    async def _watch(self, lease: Lease, run: Run) -> Result | None:
        """Returns what to tell the node; nothing if the lease is lost."""
        item, ended, limit = lease.item, run.ended, self._plan.max_runtime
        allowed = limit or _LONG_RUN_SECONDS
        either: list[asyncio.Future[Any]] = [ended, lease.interrupted]
        while not (ended.done() or lease.interrupted.done()):
            if (left := allowed - run.seconds()) > 0:
                await asyncio.wait(either, timeout=left, return_when=asyncio.FIRST_COMPLETED)
            elif limit:
                lease.interrupt("max-runtime")
            else:
                warn_of(item, "a handler is still running", seconds=allowed)
                allowed += _LONG_RUN_SECONDS
        if ended.done():
            return ended.result()
        reason = lease.interrupted.result()
        self._runner.cancel(item, reason)
        await _wait([ended], _CLEAN_UP_SECONDS)
        if lease.lost:
            return None
        warn_of(item, "handler cancelled", reason=reason)
        verdict = (
            Verdict("release")
            if reason == "stopping"
            else Verdict("retry", error=f"the handler ran for more than {limit} s")
        )
        return Result(verdict, ended.result().trace if ended.done() else {})

    async def _settle(self, lease: Lease, result: Result | None) -> str:
        item, fate = lease.item, "lost"
        if result and result.verdict.action == "reject":
            warn_of(item, "item rejected", error=result.verdict.error)
        elif result and result.verdict.cause:
            warn_of(item, "handler failed", result.verdict.cause)
        try:
            if result and await self._settler.settle(lease, result):
                fate = result.verdict.action
            else:
                warn_of(item, "lease lost; the item may be delivered again")
        except QueratorError as error:
            warn_of(item, "cannot report the result; the item may be delivered again", error=str(error))
            if ends_worker(error):
                self._fail(error)
        finally:
            self._keeper.drop(lease)
        self._counts[fate] += 1
        return fate


async def _wait(futures: Collection[asyncio.Future[Any]], seconds: float) -> None:
    if futures:
        await asyncio.wait(futures, timeout=max(seconds, 0))
