"""The worker's loop: fills free slots, follows each item to its end, and stops cleanly."""

import asyncio
import time
from collections import Counter, deque
from collections.abc import Collection, Coroutine, Iterable
from concurrent.futures import Future
from functools import partial
from typing import Any

from .._base import Json
from .._base.errors import QueratorError
from .._base.log import warn, warn_of
from .._base.verdicts import Verdict
from .._client.batching import ITEMS_MAX
from .._transport.connection import ATTEMPT_SECONDS, AsyncConnection, Call, backoff
from .failure_log import free_variables
from .handler_run import CHECK_SECONDS, Run, Runner
from .handlers import Handlers, Result
from .health import HealthServer
from .intake import Ask, Source, next_asks
from .lease_extension import Lease, by_group
from .options import Plan
from .outcome_batching import Settler
from .pauses import Pauses
from .prefetch import PERIOD_SECONDS, Prefetch
from .queue_limits import QueueLimits
from .reporting import Reporter
from .running_handlers import Watcher

SLOT_WAIT_SECONDS = 2.0
"""Items that have waited so long for a slot are released, because another worker may be idle."""
_LONG_RUN_SECONDS = 3600
_CANCEL_CHECK_SECONDS = 2.0
_ANSWER_SECONDS = 1.0
_CLEAN_UP_SECONDS = 0.5
_LAST_CALLS_SECONDS = 4.0


class WorkLoop:
    """Owned by an event loop on which no handler runs."""

    def __init__(self, plan: Plan, handlers: Handlers, threads: Runner, counts: Counter[str]) -> None:
        self._plan = plan
        self._counts = counts
        self._connection = AsyncConnection(plan.settings)
        self._pauses = Pauses()
        self._sources = {
            each.queue: Source(
                self._connection,
                each,
                self._spawn,
                Settler(self._connection, each, self._refill),
                handlers.read_item,
                self._pauses,
                takes_batches=bool(plan.batch_size),
            )
            for each in plan.queues
        }
        for declaration in plan.declarations:
            if declaration.finals:
                self._sources[declaration.queue].contact.with_handlers += (declaration,)
        self.started: Future[bool] = Future()
        """True once everything is declared, or false if the worker ends first. Any thread can wait for it."""
        self._rotation = deque(self._sources.values())
        self._names = ", ".join(self._sources)
        self._tasks: set[asyncio.Task[None]] = set()
        self._polls: dict[asyncio.Task[None], float] = {}
        """When each began."""
        self._items: set[asyncio.Task[None]] = set()
        self._free = plan.concurrency
        self._prefetch = Prefetch(plan.concurrency, plan.prefetch_max, bool(plan.processes))
        self._waiting: deque[deque[Lease]] = deque()
        """Items without a slot: at most one for each queue, or those that replace just completed items."""
        self._changed = asyncio.Event()
        self._isolating = False
        """An item runs alone, or waits to. Meanwhile no other item is leased or started."""
        self._stopping = False
        self._declared = False
        self._failure: BaseException | None = None
        self._limits = limits = QueueLimits(self._connection)
        self._runner = threads
        if plan.processes:
            from .processes.pool import ProcessPool  # Windows cannot import it.

            self._runner = ProcessPool(plan, limits, self._spawn, self._changed.set)
        self._watcher = Watcher(plan, handlers, self._runner)
        self._reporter = Reporter(self._sources, handlers, limits, plan.stack_traces, counts, self._fail)

    def stop(self, grace: float) -> None:
        self._stopping = True
        self._prefetch.dismiss_all()
        self._changed.set()
        asyncio.get_running_loop().call_later(grace, self._end_grace)

    async def run(self, health: HealthServer | None) -> None:
        probes = health and await health.start(self._problem)
        self._spawn(self._check_regularly())
        if self._plan.prefetch_max:
            self._spawn(self._adapt_prefetch())
        try:
            if self._plan.declarations:
                declaring = self._spawn(self._declare())
                while declaring in self._tasks and not self._stopping:
                    await self._change()
            self._declared = True
            self.started.set_result(not self._stopping)
            while not self._stopping:
                self._start_polls()
                await self._change()
            await self._wind_down()
        finally:
            await self._runner.stop()
            if probes:
                probes.close()
            for task in asyncio.all_tasks() - {asyncio.current_task()}:
                task.cancel()
            await _wait(self._tasks, _CLEAN_UP_SECONDS)
            await self._connection.close()
        if self._failure:
            raise self._failure

    def _problem(self) -> str:
        """What the health probes report. It is empty if all is well."""
        if self._watcher.needs_restart():
            return "stuck"
        if self._stopping:
            return "stopping"
        if not self._declared:
            return "starting"
        is_cut_off = any(each.contact.is_lost for each in self._sources.values())
        return self._runner.obstacle or ("unreachable" if is_cut_off else "")

    def _is_halted(self) -> bool:
        """Whether no handler can start, so that the worker must leave items to others."""
        return self._stopping or self._watcher.all_stuck or bool(self._runner.obstacle)

    def _start_polls(self) -> None:
        self._free += self._prefetch.lend(self._free)
        free = 0 if self._isolating or self._is_halted() else self._free - self._runner.missing
        for ask in next_asks(self._rotation, min(free, ITEMS_MAX)):
            self._free -= ask.reserved
            if self._prefetch.lent and ask.reserved:  # A long poll would keep the extra slots.
                ask = ask._replace(wait=min(ask.wait, PERIOD_SECONDS))
            self._polls[self._spawn(self._poll(ask))] = time.monotonic()

    async def _adapt_prefetch(self) -> None:
        reading: asyncio.Task[None] | None = None
        if by_default := self._plan.prefetch is None:
            self._prefetch.attempt_max = 0
        while True:
            await asyncio.sleep(PERIOD_SECONDS)
            completed = self._counts["complete"]
            if by_default and reading not in self._tasks and self._prefetch.was_busy(completed):
                reading = self._spawn(self._read_prefetch_limits())
            self._prefetch.end_period(completed)
            self._changed.set()

    async def _read_prefetch_limits(self) -> None:
        self._prefetch.attempt_max = await self._limits.last_attempt_to_prefetch(self._plan)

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

    async def _check_regularly(self) -> None:
        """One task is cheaper than timers for each item."""
        while True:
            self._pauses.note_awake()
            self._runner.check()
            self._watcher.check()
            self._ask_for_cancels()
            if not self._plan.max_runtime:
                self._warn_of_long_runs()
            self._start_waiting()
            self._release_overdue()
            self._changed.set()
            await asyncio.sleep(CHECK_SECONDS)

    def _release_overdue(self) -> None:
        cutoff, overdue = time.monotonic() - SLOT_WAIT_SECONDS, []
        while self._waiting and self._waiting[0][0].arrived_at <= cutoff:
            overdue.append(group := self._waiting.popleft())
            self._items.add(self._spawn(self._give_back(group)))
        self._keep_turns([group[0].item.queue for group in overdue])

    def _keep_turns(self, queues: list[str]) -> None:
        """Gives the next free slots to these queues, whose items were released for lack of one."""
        for queue in reversed(queues):
            source = self._sources[queue]
            source.busy = True
            self._rotation.remove(source)
            self._rotation.appendleft(source)

    def _ask_for_cancels(self) -> None:
        """Asks every two seconds about handlers that have run that long, with one call for each partition."""
        now = time.monotonic()
        partitions: dict[tuple[str, int], list[Lease]] = {}
        for lease in self._in_use_for(_CANCEL_CHECK_SECONDS):
            partitions.setdefault((lease.item.queue, lease.item.partition), []).append(lease)
        for (queue, _), leases in partitions.items():
            if any(now - each.asked_at >= _CANCEL_CHECK_SECONDS for each in leases):
                for lease in leases:
                    lease.asked_at = now
                for start in range(0, len(leases), ITEMS_MAX):
                    self._spawn(self._sources[queue].keeper.ask(leases[start : start + ITEMS_MAX]))

    def _in_use_for(self, seconds: float) -> Iterable[Lease]:
        return (lease for lease, run in self._watcher.runs.items() if run.seconds() >= seconds)

    def _warn_of_long_runs(self) -> None:
        for run in self._watcher.runs.values():
            if (hours := int(run.seconds() // _LONG_RUN_SECONDS)) > run.hours_logged:
                run.hours_logged = hours
                warn_of(run.item, "a handler is still running", seconds=hours * _LONG_RUN_SECONDS)

    async def _wind_down(self) -> None:
        self._start_waiting()
        await self._end_polls()
        while self._items and not self._watcher.grace_over:
            await self._change()
        deadline = time.monotonic() + _LAST_CALLS_SECONDS
        if self._plan.processes:
            deadline += self._plan.cancel_grace
        while self._items and (left := deadline - time.monotonic()) > 0:
            await _wait(self._items, left)  # A refill in flight can bring more items to give back.
        if unconfirmed := self._count_unconfirmed():
            self._counts["lost"] += unconfirmed
            warn("no node confirmed the last results", queue=self._names, items=unconfirmed)

    def _count_unconfirmed(self) -> int:
        return len(self._items)

    async def _end_polls(self) -> None:
        # The answer to a young call is probably on its way. Hanging up would leave its items leased.
        for poll, began in list(self._polls.items()):
            await _wait([poll], began + _ANSWER_SECONDS - time.monotonic())
            poll.cancel()

    def _end_grace(self) -> None:
        self._watcher.grace_over = True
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
        while self._waiting and (self._isolating or self._is_halted()):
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
        if not source.may_refill or self._is_halted() or self._isolating or self._prefetch.is_shrinking:
            return None
        if len(self._rotation) > 1 or self._runner.missing or any(lease.item.group for lease in ended):
            return None
        answer, leases = await source.refill(complete, ended)
        self._receive(leases)
        self._start_waiting()
        return answer

    def _receive(self, leases: list[Lease]) -> None:
        self._prefetch.inspect(leases)
        for group in by_group(leases):
            if group[0].isolated and self._refuses(group):
                continue
            if group[0].isolated and not (self._isolating or self._is_halted()):
                self._isolating = True
                self._prefetch.dismiss_all()
                self._items.add(self._spawn(self._work_alone(group)))
            else:
                self._waiting.append(group)

    def _refuses(self, group: deque[Lease]) -> bool:
        """Refuses the items, without using a slot, if the worker still runs their job or their group."""
        if earlier := self._watcher.conflict(group[0].item):
            self._items.add(self._spawn(self._refuse(group, earlier)))
        return earlier is not None

    async def _refuse(self, group: deque[Lease], earlier: Run) -> None:
        lease = group.popleft()
        result = await self._watcher.refusal(lease.item, earlier)
        await self._reporter.settle(lease, None if lease.lost else result)
        await asyncio.gather(*map(self._reporter.drop, group))

    async def _give_back(self, group: deque[Lease]) -> None:
        release = Result(Verdict("release"))
        await asyncio.gather(*(self._reporter.settle(each, None if each.lost else release) for each in group))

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
        admitted = not self._is_halted() and await self._prefetch.take_handler(group[0])
        if not admitted or self._stopping:
            await self._give_back(group)
            return True
        if group[0].lost:
            self._prefetch.free_handler()
            await self._reporter.settle(group.popleft(), None)
            await asyncio.gather(*map(self._reporter.drop, group))
            return True
        may_start = self._sources[group[0].item.queue].may_start
        if not may_start(group[0]):
            self._prefetch.free_handler()
            await self._give_back(group)
            return True
        if self._refuses(group):
            self._prefetch.free_handler()
            return True
        while True:
            lease = group.popleft()
            if lease.cancelled:
                lease.item._cancel("lease-lost")  # The handler is then not called.
            run = self._watcher.start(lease)
            result = await self._watcher.watch(lease, run)
            if run.result and not group:
                self._prefetch.free_handler()
                # The next item in line must find the hold.
                if self._plan.processes and not run.result.verdict.hold:
                    await self._prefetch.linger()
                await self._reporter.settle(lease, result)
                free_variables(run.result)
                return True
            fate = await self._reporter.settle(lease, result)
            free_variables(run.result)
            removed = run.result and lease.confirmed and fate in ("complete", "reject")
            if not group or not removed or self._stopping or self._isolating:
                break
            if group[0].lost or not may_start(group[0]):
                break
        if group:
            await asyncio.gather(*map(self._reporter.drop, group))
        if run.result:
            self._end_run(run)
        else:  # A handler that ignores its cancellation keeps its slot.
            run.on_end = partial(self._end_run, run)
        return False

    def _end_run(self, run: Run) -> None:
        free_variables(run.result)
        self._prefetch.free_handler()
        self._free_slots()


async def _wait(futures: Collection[asyncio.Future[Any]], seconds: float) -> None:
    if futures:
        await asyncio.wait(futures, timeout=max(seconds, 0))
