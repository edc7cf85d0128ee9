"""The worker's loop: fills free slots, follows each item to its end, and stops cleanly."""

import asyncio
import time
from collections import Counter, deque
from collections.abc import Collection, Coroutine, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ._connection import ATTEMPT_SECONDS, AsyncConnection, Call, Json, backoff
from ._declaring import Declaration
from ._errors import QueratorError, ends_worker
from ._gathering import ITEMS_MAX
from ._handlers import Handlers, Result
from ._leases import Lease, by_group
from ._log import warn, warn_of
from ._prefetch import PERIOD_SECONDS, Prefetch
from ._running import Run, Runner, change_of
from ._settings import Settings
from ._sources import Ask, Source, next_asks
from ._telemetry import Telemetry
from ._verdicts import Verdict

_LONG_RUN_SECONDS = 3600
_CANCEL_CHECK_SECONDS = 2.0
_ANSWER_SECONDS = 1.0
_CLEAN_UP_SECONDS = 0.5
_LAST_CALLS_SECONDS = 4.0


@dataclass(frozen=True)
class Plan:
    settings: Settings
    queues: Sequence[Telemetry]
    concurrency: int
    grace: float
    max_runtime: float | None
    stack_traces: bool
    prefetch: int
    declarations: list[Declaration] = field(default_factory=list)


class WorkLoop:
    """Owned by an event loop on which no handler runs."""

    def __init__(self, plan: Plan, runner: Runner, counts: Counter[str]) -> None:
        self._plan = plan
        self._runner = runner
        self._counts = counts
        self._connection = AsyncConnection(plan.settings)
        self._sources = {
            each.queue: Source(self._connection, each, self._spawn, self._refill) for each in plan.queues
        }
        self._rotation = deque(self._sources.values())
        self._names = ", ".join(self._sources)
        self._tasks: set[asyncio.Task[None]] = set()
        self._polls: dict[asyncio.Task[None], float] = {}
        """When each began."""
        self._items: set[asyncio.Task[None]] = set()
        self._runs: dict[Lease, Run] = {}
        self._free = plan.concurrency
        self._prefetch = Prefetch(plan.concurrency, plan.prefetch)
        self._waiting: deque[deque[Lease]] = deque()
        """Items without a slot: at most one for each queue, or those that replace just completed items."""
        self._changed = asyncio.Event()
        self._isolating = False
        """An item runs alone, or waits to. Meanwhile no other item is leased or started."""
        self._stopping = False
        self._grace_over = False
        self._failure: BaseException | None = None

    def stop(self, grace: float) -> None:
        self._stopping = True
        self._prefetch.dismiss_all()
        self._changed.set()
        asyncio.get_running_loop().call_later(grace, self._end_grace)

    async def run(self) -> None:
        if not self._plan.max_runtime:
            self._spawn(self._warn_of_long_runs())
        self._spawn(self._ask_for_cancels())
        if self._plan.prefetch:
            self._spawn(self._adapt_prefetch())
        try:
            if self._plan.declarations:
                declaring = self._spawn(self._declare())
                while declaring in self._tasks and not self._stopping:
                    await self._change()
            while not self._stopping:
                self._start_polls()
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

    def _start_polls(self) -> None:
        self._free += self._prefetch.lend(self._free)
        for ask in next_asks(self._rotation, 0 if self._isolating else min(self._free, ITEMS_MAX)):
            self._free -= ask.reserved
            if self._prefetch.lent and ask.reserved:  # A long poll would keep the extra slots.
                ask = ask._replace(wait=min(ask.wait, PERIOD_SECONDS))
            self._polls[self._spawn(self._poll(ask))] = time.monotonic()

    async def _adapt_prefetch(self) -> None:
        while True:
            await asyncio.sleep(PERIOD_SECONDS)
            self._prefetch.end_period(self._counts["complete"])
            self._changed.set()

    async def _declare(self) -> None:
        """Waits for nodes that are down, as the lease calls do."""

        async def call(name: str, fields: Json) -> Json:
            return await self._connection.repeat(Call(name, fields), time.monotonic() + ATTEMPT_SECONDS)

        pending, failures = deque(self._plan.declarations), 0
        while pending:
            try:
                await pending[0].apply(call)
                pending.popleft()
            except QueratorError as error:
                if not error.temporary:
                    raise
                warn("cannot declare the queue; trying again", queue=pending[0].queue, error=str(error))
                await asyncio.sleep(backoff(failures := failures + 1))

    async def _ask_for_cancels(self) -> None:
        """Asks every two seconds about handlers that have run that long, with one call for each partition."""
        while True:
            await asyncio.sleep(_CANCEL_CHECK_SECONDS / 8)
            now = time.monotonic()
            partitions: dict[tuple[str, int], list[Lease]] = {}
            for lease, run in self._runs.items():
                if run.seconds() >= _CANCEL_CHECK_SECONDS:
                    partitions.setdefault((lease.item.queue, lease.item.partition), []).append(lease)
            for (queue, _), leases in partitions.items():
                if any(now - each.asked_at >= _CANCEL_CHECK_SECONDS for each in leases):
                    for lease in leases:
                        lease.asked_at = now
                    self._spawn(self._sources[queue].keeper.ask(leases))

    async def _warn_of_long_runs(self) -> None:
        """Warns once an hour for each handler. One task is cheaper than a timer for each item."""
        warned: dict[Run, int] = {}
        while True:
            await asyncio.sleep(_LONG_RUN_SECONDS / 60)
            hours = {run: int(run.seconds() // _LONG_RUN_SECONDS) for run in self._runs.values()}
            for lease, run in self._runs.items():
                if hours[run] > warned.get(run, 0):
                    warn_of(lease.item, "a handler is still running", seconds=hours[run] * _LONG_RUN_SECONDS)
            warned = hours

    async def _wind_down(self) -> None:
        self._start_waiting()
        await self._end_polls()
        while self._items and not self._grace_over:
            await self._change()
        deadline = time.monotonic() + _LAST_CALLS_SECONDS
        while self._items and (left := deadline - time.monotonic()) > 0:
            await _wait(self._items, left)  # A refill in flight can bring more items to give back.
        if self._items:
            self._counts["lost"] += len(self._items)
            warn("no node confirmed the last results", queue=self._names, items=len(self._items))

    async def _end_polls(self) -> None:
        # The answer to a young call is probably on its way. Hanging up would leave its items leased.
        for poll, began in list(self._polls.items()):
            await _wait([poll], began + _ANSWER_SECONDS - time.monotonic())
            poll.cancel()

    def _end_grace(self) -> None:
        self._grace_over = True
        for source in self._sources.values():
            source.keeper.interrupt_all()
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
            warn("the worker stops", queue=self._names, error=str(error))
            self.stop(self._plan.grace)

    def _free_slots(self, count: int = 1) -> None:
        self._free += count
        self._start_waiting()
        self._changed.set()

    def _start_waiting(self) -> None:
        while self._waiting and (self._stopping or self._isolating):
            self._items.add(self._spawn(self._give_back(self._waiting.popleft())))
        while self._waiting and self._free > 0:
            self._free -= 1
            self._items.add(self._spawn(self._use_slot(self._waiting.popleft())))

    async def _poll(self, ask: Ask) -> None:
        try:
            self._receive(await ask.source.lease(ask))
        finally:
            self._free_slots(ask.reserved)

    async def _refill(self, complete: Call, ended: list[Lease]) -> Json | None:
        """Leases items for the slots of completed ones, unless a queue or a group is in line for them."""
        source = self._rotation[0]
        if not source.may_refill or self._stopping or self._isolating or self._prefetch.is_shrinking:
            return None
        if len(self._rotation) > 1 or any(lease.item.group for lease in ended):
            return None
        answer, leases = await source.refill(complete, ended)
        self._receive(leases)
        self._start_waiting()
        return answer

    def _receive(self, leases: list[Lease]) -> None:
        self._prefetch.inspect(leases)
        for group in by_group(leases):
            if group[0].isolated and not (self._isolating or self._stopping):
                self._isolating = True
                self._prefetch.dismiss_all()
                self._items.add(self._spawn(self._work_alone(group)))
            else:
                self._waiting.append(group)

    async def _give_back(self, group: deque[Lease]) -> None:
        release = Result(Verdict("release"))
        await asyncio.gather(*(self._settle(each, None if each.lost else release) for each in group))

    async def _work_alone(self, group: deque[Lease]) -> None:
        """Waits until the worker holds no other item, so that a crash uses up only this item's attempt."""
        try:
            await self._end_polls()
            while not self._stopping and (others := {*self._items, *self._polls} - {asyncio.current_task()}):
                await asyncio.wait(others, return_when=asyncio.FIRST_COMPLETED)
            self._free -= 1
            await self._use_slot(group)
        finally:
            self._isolating = False

    async def _use_slot(self, group: deque[Lease]) -> None:
        """Continues with waiting items, which is cheaper than a new task for each."""
        while await self._work(group):
            if not self._waiting:
                self._free_slots()
                return
            group = self._waiting.popleft()

    async def _work(self, group: deque[Lease]) -> bool:
        """Works on the items of a group, and returns whether the caller gets their slot back.

        Each item begins when the node has removed the one before.
        """
        admitted = not self._stopping and await self._prefetch.take_handler(group[0])
        if not admitted or self._stopping:
            await self._give_back(group)
            return True
        if group[0].lost:
            self._prefetch.free_handler()
            await self._settle(group.popleft(), None)
            await asyncio.gather(*map(self._drop, group))
            return True
        while True:
            lease = group.popleft()
            if lease.cancelled:
                lease.item._cancel("lease-lost")  # The handler is then not called.
            run = self._runner.start(lease.item)
            result = await self._watch(lease, run)
            if run.result and not group:
                self._prefetch.free_handler()
                await self._settle(lease, result)
                return True
            fate = await self._settle(lease, result)
            removed = lease.confirmed and fate in ("complete", "reject")
            if not group or not removed or self._stopping or self._isolating or group[0].lost:
                break
        if group:
            await asyncio.gather(*map(self._drop, group))
        if run.result:
            self._end_run()
        else:  # A handler that ignores its cancellation keeps its slot.
            run.on_end = self._end_run
        return False

    def _end_run(self) -> None:
        self._prefetch.free_handler()
        self._free_slots()

    async def _drop(self, lease: Lease) -> None:
        """Releases an unworked item. If the node has taken it back already, it has a new id and stays."""
        source = self._sources[lease.item.queue]
        source.keeper.drop(lease)
        try:
            if not lease.lost:
                await source.settler.settle(lease, Result(Verdict("release")))
        except QueratorError as error:
            warn_of(lease.item, "cannot release; the item comes back when its lease ends", error=str(error))

    async def _watch(self, lease: Lease, run: Run) -> Result | None:
        """Returns what to tell the node; nothing if the lease is lost."""
        item, limit = lease.item, self._plan.max_runtime
        self._runs[lease] = run
        while not (run.result or lease.interrupted):
            if limit and run.seconds() >= limit:
                lease.interrupt("max-runtime")
            else:
                await change_of(lease, run, limit and limit - run.seconds())
        del self._runs[lease]
        if lease.cancelled:
            return await self._stop_cancelled(lease, run)
        if run.result or not (reason := lease.interrupted):
            return run.result
        self._runner.cancel(item, reason)
        await change_of(lease, run, _CLEAN_UP_SECONDS)
        if lease.lost:
            return None
        warn_of(item, "handler cancelled", reason=reason)
        verdict = (
            Verdict("release")
            if reason == "stopping"
            else Verdict("retry", error=f"the handler ran for more than {limit} s")
        )
        return Result(verdict, run.result.trace if run.result else {})

    async def _stop_cancelled(self, lease: Lease, run: Run) -> Result | None:
        """Keeps the lease until the handler has ended, so that the group's next item does not overlap."""
        limit = self._plan.max_runtime
        self._runner.cancel(lease.item, "lease-lost")
        while not (run.result or lease.lost or self._grace_over or (limit and run.seconds() >= limit)):
            await change_of(lease, run, limit and limit - run.seconds())
        return None if lease.lost else Result(Verdict("release"), run.result.trace if run.result else {})

    async def _settle(self, lease: Lease, result: Result | None) -> str:
        item, fate, source = lease.item, "lost", self._sources[lease.item.queue]
        if result and result.verdict.action == "reject":
            warn_of(item, "item rejected", error=result.verdict.error)
        elif result and result.verdict.cause is not None:
            warn_of(item, "handler failed", result.verdict.cause)
            if not self._plan.stack_traces:
                result.verdict = replace(result.verdict, cause=None)
        try:
            action = result and await _report(source, self._runner.handlers, lease, result)
            if lease.cancelled:
                fate = "release"
                warn_of(item, "job cancelled", reason=item.cancel_message)
            elif action:
                fate = action
            else:
                warn_of(item, "lease lost; the item may be delivered again")
        except QueratorError as error:
            warn_of(item, "cannot report the result; the item may be delivered again", error=str(error))
            if ends_worker(error):
                self._fail(error)
        finally:
            source.keeper.drop(lease)
        self._counts["complete" if fate == "split" else fate] += 1
        return fate


async def _report(source: Source, handlers: Handlers, lease: Lease, result: Result) -> str | None:
    """Returns the action that took effect. An output that the node refuses fails the attempt instead."""
    result.verdict = handlers.limited(lease.item, result.verdict)
    try:
        return result.verdict.action if await source.settler.settle(lease, result) else None
    except QueratorError as error:
        refused = error.code in (400, 403, 413, 455) and error.outcome != "unknown"
        if not refused or result.verdict.output is None or error.reason == "no-queue":
            raise
        warn_of(lease.item, "the node refused what the handler returned", error=str(error))
        return await _report(
            source, handlers, lease, Result(Verdict("retry", error=str(error)), result.trace)
        )


async def _wait(futures: Collection[asyncio.Future[Any]], seconds: float) -> None:
    if futures:
        await asyncio.wait(futures, timeout=max(seconds, 0))
