"""The loop of a batch worker: leases while there is room, and gives each due batch a slot."""

import asyncio
import math
import time
from collections import Counter
from collections.abc import Coroutine, Iterable
from functools import partial
from typing import Any

from .._base import Json
from .._transport.connection import Call
from . import work_loop
from .batch_calls import BatchCalls
from .batch_filling import BatchFilling
from .batch_outcomes import BatchOutcomes
from .batch_recovery import BatchRecovery, suspects_among
from .batch_watching import BatchWatcher
from .handler_run import Run, Runner
from .handlers import Handlers
from .holds import UnsentHolds
from .intake import BUSY_WAIT_SECONDS, Ask, Source, next_asks
from .lease_extension import Lease
from .options import Plan

_FOCUS_SECONDS = 5.0


class BatchLoop(work_loop.WorkLoop):
    """Starts and stops like a `WorkLoop`, but each task in `_items` runs or releases a whole batch."""

    _watcher: BatchWatcher

    def __init__(self, plan: Plan, handlers: Handlers, threads: Runner, counts: Counter[str]) -> None:
        super().__init__(plan, handlers, threads, counts)
        self._watcher = BatchWatcher(plan, handlers, threads)
        self._filling = BatchFilling(plan.batch_size, plan.batch_wait, handlers.route)
        self._timer: asyncio.TimerHandle | None = None
        self._room = plan.concurrency * plan.batch_size
        """How many more items the worker may hold."""
        self._reserved = 0
        """The part of that room that lease calls may fill."""
        self._running: dict[BatchCalls, list[Lease]] = {}
        self._recovery = BatchRecovery()
        self._isolated: Lease | None = None
        """An isolated item that waits for the other lease calls to end. No batch runs meanwhile."""
        self._focus: Source | None = None
        """The queue that has returned suspects. No other is asked, because ending a poll takes a second."""
        self._focus_ends_at = 0.0

    def _start_polls(self) -> None:
        self._start_waiting()
        if self._recovery.pauses or self._is_halted() or self._free <= 0:
            return
        room, size = self._room - self._reserved, self._plan.batch_size
        if not self._focus or time.monotonic() >= self._focus_ends_at:
            self._focus, asks = None, next_asks(self._rotation, room, size)
        elif room > 0 and not self._focus.is_asking:
            asks = [self._focus.ask(min(room, size), min(room, size), BUSY_WAIT_SECONDS)]
        else:
            asks = []
        for ask in asks:
            self._reserved += ask.reserved
            self._polls[self._spawn(self._poll(ask))] = time.monotonic()

    async def _poll(self, ask: Ask) -> None:
        try:
            leases = await ask.source.lease(ask)
        finally:
            self._reserved -= ask.reserved
        self._room -= len(leases)
        if self._stopping or self._isolated or (leases and ask.source.settler.holds.covers(leases[0])):
            self._release(leases)
        elif leases:
            self._accept(leases, ask.source)
        elif ask.source is self._focus:
            self._focus = None
        self._start_waiting()

    async def _refill(self, complete: Call, ended: list[Lease]) -> Json | None:
        """A batch is completed with a plain call, so that only `_start_polls` fills the room."""
        return None

    def _accept(self, leases: list[Lease], source: Source) -> None:
        now, suspects = time.monotonic(), suspects_among(leases)
        conflicts = self._watcher.conflicts(suspects)
        has_suspects = len(suspects) > len(conflicts)  # Items that will be refused cannot crash the worker.
        if has_suspects and self._focus is not source:
            self._focus, self._focus_ends_at = source, now + _FOCUS_SECONDS
        if self._recovery.arrived(has_suspects, now):
            self._spawn(self._end_polls())
        if not leases[0].isolated:  # An isolated item is the only item in its response.
            self._release(self._filling.add(leases, now))
        elif conflicts:
            self._begin(self._refuse_all(conflicts))
        elif self._running or self._filling.batches:
            self._release(leases)  # Their crash would cost it an attempt. It stays isolated.
        else:
            self._isolated = leases[0]

    def _start_waiting(self) -> None:
        now = time.monotonic()
        if self._stopping or self._recovery.pauses:
            self._filling.make_all_due(now)
        if self._cannot_start():
            for each in self._filling.take_all_due(math.inf):
                self._release(each.leases)
        while self._may_start() and (batch := self._filling.take_next(now, may_wait=self._room > 0)):
            self._start(batch.leases)
        if self._isolated:
            self._start_isolated(self._isolated)
        elif self._recovery.pauses and self._is_idle():
            self._recovery.resume(now)
        if self._timer:
            self._timer.cancel()
        if (due_at := self._filling.next_due_time(now)) < math.inf:
            self._timer = asyncio.get_running_loop().call_later(due_at - now, self._changed.set)

    def _may_start(self) -> bool:
        """A lease call may bring an isolated item, and a release may still be returning one."""
        is_quiet = not self._polls and len(self._items) == len(self._running)
        return self._free > 0 and (is_quiet or self._stopping or not self._recovery.pauses)

    def _is_idle(self) -> bool:
        return not (self._items or self._polls or self._filling.batches)

    def _cannot_start(self) -> bool:
        """During a stop, due batches still run, unless stuck handlers have all slots."""
        if self._watcher.grace_over or self._watcher.all_stuck or self._runner.obstacle:
            return True
        return self._stopping and self._free <= 0 and not self._running

    def _start_isolated(self, lease: Lease) -> None:
        if self._is_halted():
            self._isolated = None
            self._release([lease])
        elif self._free > 0 and self._is_idle():
            self._isolated = None
            self._start([lease])

    def _release_overdue(self) -> None:
        overdue = self._filling.take_all_due(time.monotonic() - work_loop.SLOT_WAIT_SECONDS)
        for batch in overdue:
            self._release(batch.leases)
        self._keep_turns([batch.leases[0].item.queue for batch in overdue])

    def _in_use_for(self, seconds: float) -> Iterable[Lease]:
        """Includes the batches that are filling, so that a cancelled job is kept from the handler."""
        cutoff = time.monotonic() - seconds
        batches = (*self._running.values(), *(each.leases for each in self._filling.batches))
        return (lease for each in batches if each[0].arrived_at <= cutoff for lease in each if not lease.lost)

    def _count_unconfirmed(self) -> int:
        return self._plan.concurrency * self._plan.batch_size - self._room

    def _begin(self, work: Coroutine[Any, Any, None]) -> None:
        self._items.add(self._spawn(work))

    def _release(self, leases: list[Lease]) -> None:
        if leases:
            self._begin(self._report(leases, _calls_of(leases)))

    async def _refuse_all(self, conflicts: dict[Lease, Run]) -> None:
        calls = _calls_of(conflicts)
        await self._watcher.refuse(conflicts, calls)
        await self._report(list(conflicts), calls)

    def _start(self, leases: list[Lease]) -> None:
        if conflicts := self._watcher.conflicts(leases):
            self._begin(self._refuse_all(conflicts))
            if not (leases := [lease for lease in leases if lease not in conflicts]):
                return
        self._free -= 1
        self._running[calls := _calls_of(leases)] = leases
        self._begin(self._work_on(leases, calls))

    async def _work_on(self, leases: list[Lease], calls: BatchCalls) -> None:
        source = self._sources[leases[0].item.queue]
        holds = UnsentHolds(source.settler.holds)
        calls.on_hold = holds.add
        stuck = await self._watcher.run_calls(leases, calls, source.may_start)
        await self._report(leases, calls, holds)
        if any(map(source.settler.holds.covers, leases)):  # A batch releases its held items when it starts.
            self._filling.make_all_due(time.monotonic())
        del self._running[calls]
        if stuck and not stuck.result:  # A handler that ignores its cancellation keeps its slot.
            stuck.on_end = partial(self._end_run, stuck)
            self._start_waiting()
        else:
            self._free_slots()

    async def _report(self, leases: list[Lease], calls: BatchCalls, holds: UnsentHolds | None = None) -> None:
        await BatchOutcomes(self._reporter, leases, calls).report(holds)
        self._room += len(leases)


def _calls_of(leases: Iterable[Lease]) -> BatchCalls:
    return BatchCalls([lease.item for lease in leases])
