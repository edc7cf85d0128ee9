"""Runs the calls of a batch one after another, and interrupts them."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Collection, Hashable
from typing import Any, cast

from .._base.log import warn_of_all
from .._base.verdicts import Verdict
from .._steps.item import CancelReason, Item
from .batch_calls import RELEASED, BatchCall, BatchCalls
from .batch_handlers import BatchHandlers
from .failure_log import free_variables
from .handler_run import CHECK_SECONDS, Run
from .handlers import Handlers, Result, RunAwaitable
from .lease_extension import Lease
from .running_handlers import Watcher, overrun_text

_CLEAN_UP_SECONDS = 0.5

MayStart = Callable[[Lease], bool]


class BatchRun(Run):
    """One call of a batch handler. Its `item` is the first of the call."""

    def __init__(self, batch_call: BatchCall, ended: Callable[[Run], object]) -> None:
        super().__init__(next(iter(batch_call.items.values())), {}, ended)
        self.batch_call = batch_call
        self.keys = _keys(batch_call.items.values())

    def call(self, handlers: Handlers, wait: RunAwaitable) -> Result:
        return cast(BatchHandlers, handlers).run_call(self.batch_call, wait)

    def call_async(self, handlers: Handlers) -> Awaitable[Result]:
        return cast(BatchHandlers, handlers).run_call_async(self.batch_call)

    def cancel(self, reason: CancelReason) -> None:
        for item in (self.item, *self.batch_call.items.values()):
            item._cancel(item.cancelled or reason)


class BatchWatcher(Watcher):
    """Owned by the worker's loop."""

    def conflicts(self, leases: list[Lease]) -> dict[Lease, Run]:
        """Returns the items whose job or group is still in a running call, each with that call."""
        if not self._by_key or self._by_key.keys().isdisjoint(_keys([lease.item for lease in leases])):
            return {}
        return {lease: earlier for lease in leases if (earlier := self.conflict(lease.item))}

    async def refuse(self, conflicts: dict[Lease, Run], calls: BatchCalls) -> None:
        """Fails a job whose earlier attempt hangs in a call of its own, and releases any other item."""
        await self._pause_before_refusal()
        for position, (lease, earlier) in enumerate(conflicts.items()):
            passed = cast(BatchRun, earlier).batch_call.items
            is_alone = len(passed) == 1 and earlier.item in passed.values()
            calls.decide([position], self._refusal(lease.item, earlier) if is_alone else RELEASED)

    async def run_calls(self, leases: list[Lease], calls: BatchCalls, may_start: MayStart) -> Run | None:
        """Returns when the batch has ended. If a handler ignores its cancellation, it returns that run."""
        changed, has_failed = asyncio.Event(), False
        wake = changed.set
        for lease in leases:
            lease.on_interrupt = wake
        while not self.grace_over and (call := _next_call(leases, calls, may_start)):
            run = self._start_call(call, wake)
            if reason := await self._watch_call(leases, run, changed):
                await self._interrupt_call(leases, run, reason, changed)
                self._end_interrupted(leases, calls, run, reason)
                if not run.result:
                    run.on_end = None
                    return run
                free_variables(run.result)
                continue
            assert run.result
            calls.end(call, run.result)
            if (cause := run.result.verdict.cause) is not None and not has_failed:
                has_failed = True
                warn_of_all(list(call.items.values()) or [run.item], "handler failed", cause)
            if len(call.items) > 1:  # The traceback of a single item becomes part of its error.
                free_variables(run.result)
        return None

    def _start_call(self, call: BatchCall, wake: Callable[[], None]) -> BatchRun:
        run = BatchRun(call, self._ended)
        run.on_end = wake
        self._by_key.update(dict.fromkeys(run.keys, run))
        self._runner.start(run)
        return run

    async def _watch_call(
        self, leases: list[Lease], run: BatchRun, changed: asyncio.Event
    ) -> CancelReason | None:
        """Returns nothing when the call has ended, or else why it must be interrupted."""
        limit = self._plan.max_runtime
        self.runs[leases[0]] = run
        try:
            while not run.result:
                if self.grace_over:
                    return "stopping"
                items = run.batch_call.items
                ended = [item for position, item in items.items() if leases[position].interrupted]
                if ended and len(ended) == len(items):
                    return "lease-lost"
                for item in ended:
                    item._cancel("lease-lost")
                if limit and run.seconds() >= limit:
                    return "max-runtime"
                await _change(changed, limit and limit - run.seconds())
            return None
        finally:
            del self.runs[leases[0]]

    async def _interrupt_call(
        self, leases: list[Lease], run: BatchRun, reason: CancelReason, changed: asyncio.Event
    ) -> None:
        """Keeps the leases while the handler ends, so that neither a retry nor a group overlaps with it."""
        self._runner.cancel(run, reason)
        self._note_interruption(run, all(leases[position].lost for position in run.batch_call.items))
        cleaned_up_at = time.monotonic() + _CLEAN_UP_SECONDS
        while not run.result:
            if self._gives_up_call(leases, run) and time.monotonic() >= cleaned_up_at:
                return
            await _change(changed, CHECK_SECONDS)

    def _gives_up_call(self, leases: list[Lease], run: BatchRun) -> bool:
        """A batch of one item delays no other item, so it keeps its lease as long as in any other worker."""
        if len(leases) == 1 and not leases[0].lost:
            return self._gives_up(leases[0], run)
        return self.grace_over or self._interrupted[run].is_stuck

    def _end_interrupted(
        self, leases: list[Lease], calls: BatchCalls, run: BatchRun, reason: CancelReason
    ) -> None:
        """What an interrupted handler returns or raises is ignored."""
        call, trace = run.batch_call, run.result.trace if run.result else {}
        if reason != "lease-lost":
            warn_of_all(list(call.items.values()) or [run.item], "handler cancelled", None, reason=reason)
        if reason == "max-runtime" and (run.result or len(call.items) == 1):
            overrun = Verdict("retry", error=overrun_text(self._plan.max_runtime))
            calls.end_timed_out(call, Result(overrun, trace))
            return
        calls.end_without_outcome(call, trace)
        if not (run.result or self.grace_over) and len(call.items) > 1:
            # The node isolates the items when their leases end, and so finds the one that hangs.
            for position in call.items:
                leases[position].lost = True

    def _ended(self, run: Run) -> None:
        for key in cast(BatchRun, run).keys:
            self._by_key.pop(key, None)
        super()._ended(run)


def _next_call(leases: list[Lease], calls: BatchCalls, may_start: MayStart) -> BatchCall | None:
    calls.decide([position for position, lease in enumerate(leases) if lease.interrupted], RELEASED)
    calls.release_open(lambda position: not may_start(leases[position]))
    call = calls.next_call()
    if call and not call.is_first:
        for position, item in call.items.items():
            leases[position].item = item
    return call


def _keys(items: Collection[Item[Any]]) -> list[Hashable]:
    """The keys of all jobs and groups, as `Watcher.conflict` looks them up."""
    keys: list[Hashable] = [(item.queue, item.origin) for item in items]
    return keys + [(item.queue, item.tenant, item.group) for item in items if item.group]


async def _change(changed: asyncio.Event, seconds: float | None) -> None:
    timer = None if seconds is None else asyncio.get_running_loop().call_later(seconds, changed.set)
    try:
        await changed.wait()
        changed.clear()
    finally:
        if timer:
            timer.cancel()
