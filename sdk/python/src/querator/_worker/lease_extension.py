"""Extends leases, and notices when one is lost or its job is cancelled."""

import asyncio
import functools
import math
import time
from collections import deque
from collections.abc import Callable, Coroutine
from concurrent.futures import Future
from typing import Any

from .._base import Json
from .._base.durations import parse
from .._base.errors import QueratorError, ends_worker
from .._base.log import warn
from .._base.threads import post
from .._client.batching import ITEMS_MAX
from .._client.items import Cancelled
from .._steps.checkpoint_batching import StepBatcher
from .._steps.item import CancelReason, Item
from .._transport.connection import ATTEMPT_SECONDS, Call, Connection
from .queue_limits import QueueLimits

_INTERVAL_SECONDS_MIN = 0.05
_PROGRESS_SECONDS = 1.0
_STEP_CALL_SECONDS = 60


class Lease:
    """An item in a worker's hands. Times are monotonic, so a wrong clock does no harm."""

    def __init__(self, loop: asyncio.AbstractEventLoop, item: Item[Any], left: float, isolated: bool) -> None:
        self.loop = loop
        """The worker's loop."""
        self.item = item
        self.fields: Json = {}
        """The item as the node sent it, without its payload. A child process reads its item from them."""
        self.isolated = isolated
        """An earlier lease ran out, so the item may crash its worker. It must run without other items."""
        self.arrived_at = time.monotonic()
        self.requested_at = self.arrived_at
        """When the call began that has brought the item."""
        self.deadline = self.arrived_at + left
        self._duration = left
        self.interrupted: CancelReason | None = None
        self.on_interrupt: Callable[[], object] | None = None
        self.lost = False
        self.confirmed = False
        """A node has said that it took the result. Else somebody else may have given the item back."""
        self.extending = False
        self.check_at = 0.0
        """When it is to be extended or, while an extension is under way, lost."""
        self.reported = ""
        """The progress that the last extension carried."""
        self.reported_at = -math.inf
        self.asked_at = -math.inf
        """When the worker last asked whether the job is cancelled."""

    @property
    def patience(self) -> float:
        """How long to wait for one node, so that there is time to ask another."""
        return min(max(self._duration / 4, 0.5), ATTEMPT_SECONDS)

    @property
    def cancelled(self) -> bool:
        return self.item.cancel_message is not None

    def interrupt(self, reason: CancelReason) -> None:
        if self.interrupted and not self.cancelled:
            return
        self.interrupted = self.interrupted or reason
        if self.on_interrupt:
            self.on_interrupt()


def by_group(leases: list[Lease]) -> list[deque[Lease]]:
    """The items of each tenant and group, in order. An item without a group is alone."""
    groups: dict[object, deque[Lease]] = {}
    for lease in leases:
        key = (lease.item.tenant, lease.item.group) if lease.item.group else lease
        groups.setdefault(key, deque()).append(lease)
    return list(groups.values())


class LeaseKeeper:
    """Extends a partition's leases in one call, after a third of the time. Owned by the worker's loop."""

    def __init__(
        self, connection: Connection, queue: str, spawn: Callable[[Coroutine[Any, Any, None]], object]
    ) -> None:
        self._connection = connection
        self._queue = queue
        self._spawn = spawn
        self._limits = QueueLimits(connection)
        self._steps = StepBatcher(connection)
        self._leases: set[Lease] = set()
        # One timer serves all leases, because most are dropped long before they are due.
        self._timer: asyncio.TimerHandle | None = None
        self._timer_at = math.inf
        self._scans_progress = False

    def take(self, leases: list[Lease]) -> None:
        """Holds new leases, and lets the steps of their items make calls from any thread."""
        send_step = self._send_step
        for lease in leases:
            lease.item._attempt.send = functools.partial(send_step, lease)
            self.hold(lease)

    def take_for_batches(self, leases: list[Lease]) -> None:
        """Like `take`, for items that have no steps. It creates no object for each item."""
        if not leases:
            return
        notice_progress = functools.partial(self._notice_any_progress, leases[0].loop)
        left = min(lease.deadline for lease in leases) - (now := time.monotonic())
        check_at = now + max(left / 3, _INTERVAL_SECONDS_MIN)
        for lease in leases:
            lease.check_at, lease.item._on_progress = check_at, notice_progress
        self._leases.update(leases)
        self._check_by(check_at)

    def drop_from_batch(self, leases: list[Lease]) -> None:
        self._leases.difference_update(leases)
        for lease in leases:
            lease.item._on_progress = lease.on_interrupt = None

    def hold(self, lease: Lease) -> None:
        now = time.monotonic()
        lease.extending = False
        lease.check_at = now + max((lease.deadline - now) / 3, _INTERVAL_SECONDS_MIN)
        self._leases.add(lease)
        self._check_by(lease.check_at)
        self._follow_progress(lease)

    def drop(self, lease: Lease) -> None:
        self._leases.discard(lease)
        lease.item._on_progress = None
        lease.item._attempt.send = _lease_ended

    async def ask(self, leases: list[Lease]) -> None:
        """Asks whether leases of one partition are lost or cancelled. The node answers from its memory."""
        fields = self._fields(leases) | {"check_only": True}
        try:
            answer = await self._connection.send(Call("queue.extend", fields), leases[0].patience)
        except QueratorError:
            return  # The next extension reports any other problem.
        states = {each["id"]: each for each in answer.get("items", ())}
        for lease in self._leases.intersection(leases):
            self._learn(lease, states.get(lease.item.id, {}))

    def _learn(self, lease: Lease, state: Json) -> None:
        """Acts on a QueueExtendedItem. The lease of a cancelled job is kept until its handler has ended."""
        if state.get("cancelled"):
            lease.item.cancel_message = state.get("cancel_message", "")
            lease.interrupt("lease-lost")
        elif state.get("lost"):
            self._lose(lease)

    def _send_step(self, lease: Lease, name: str, fields: Json) -> Future[Json]:
        return asyncio.run_coroutine_threadsafe(self._step_call(lease, name, fields), lease.loop)

    async def _step_call(self, lease: Lease, name: str, fields: Json) -> Json:
        """Repeats the call only while the lease is held."""
        # Previous release: its nodes can give the next worker the same id.
        if name == "queues.info":
            return await self._limits.settings(self._queue)
        item, give_up_at = lease.item, time.monotonic() + _STEP_CALL_SECONDS
        fields = {"queue_name": self._queue, "id": item.id, **fields}
        call = Call(name, fields, persistent=True, partition=(self._queue, item.partition))
        call.is_wanted = lambda: lease in self._leases
        repeat = self._steps.write if name == "queue.checkpoint" else self._connection.repeat
        try:
            return await repeat(call, max(give_up_at, lease.deadline), lease.patience)
        except QueratorError as error:
            if error.code == 400:
                await self.ask([lease])
                if "ids" in error.details and not lease.interrupted:
                    self._lose(lease)
            if lease.interrupted:
                item._cancel(lease.interrupted)
            raise

    def _fields(self, leases: list[Lease]) -> Json:
        ids = [lease.item.id for lease in leases]
        return {"queue_name": self._queue, "partition": leases[0].item.partition, "ids": ids}

    def _follow_progress(self, lease: Lease) -> None:
        """Brings the next extension forward if there is new progress, and else waits for some."""
        if lease.extending or lease not in self._leases:
            return
        item = lease.item
        item._on_progress = functools.partial(self._notice_progress, lease)
        if item._progress != lease.reported:
            item._on_progress = None
            lease.check_at = min(lease.check_at, lease.reported_at + _PROGRESS_SECONDS)
            self._check_by(max(lease.check_at, 0))

    def _notice_progress(self, lease: Lease) -> None:
        """Runs in the handler's thread."""
        lease.item._on_progress = None
        post(lease.loop, self._follow_progress, lease)

    def _notice_any_progress(self, loop: asyncio.AbstractEventLoop) -> None:
        """Runs in a batch handler's thread. After one scan, each item reports its own progress."""
        if not self._scans_progress:
            self._scans_progress = True
            post(loop, self._follow_all_progress)

    def _follow_all_progress(self) -> None:
        self._scans_progress = False
        for lease in self._leases:
            self._follow_progress(lease)

    def interrupt_all(self) -> None:
        for lease in self._leases:
            lease.interrupt("stopping")

    def _lose(self, lease: Lease) -> None:
        self.drop(lease)
        lease.lost = True
        lease.interrupt("lease-lost")

    def _check_by(self, when: float) -> None:
        if when < self._timer_at:
            if self._timer:
                self._timer.cancel()
            self._timer = asyncio.get_running_loop().call_later(when - time.monotonic(), self._check)
            self._timer_at = when

    def _check(self) -> None:
        self._timer_at, now = math.inf, time.monotonic()
        for lease in sorted(self._leases, key=lambda each: each.check_at):
            if lease.check_at <= now and lease.extending:
                self._lose(lease)
            elif lease.check_at <= now:
                self._extend_partition(lease)
        self._check_by(min((lease.check_at for lease in self._leases), default=math.inf))

    def _extend_partition(self, first: Lease) -> None:
        progress = first.item._progress
        leases = [
            each
            for each in self._leases
            if each.item.partition == first.item.partition
            and not each.extending
            and (each is first or each.item._progress == progress)
        ]
        for lease in leases:
            lease.extending, lease.check_at = True, lease.deadline
            if progress != lease.reported:
                lease.reported, lease.reported_at = progress, time.monotonic()
        for start in range(0, len(leases), ITEMS_MAX):
            self._spawn(self._extend(first, leases[start : start + ITEMS_MAX]))

    async def _extend(self, first: Lease, leases: list[Lease]) -> None:
        fields = self._fields(leases)
        if first.reported:
            fields["progress"] = first.reported
        call = Call("queue.extend", fields, persistent=True)
        try:
            answer = await self._connection.repeat(call, first.deadline, first.patience)
        except QueratorError as error:
            if ends_worker(error):
                raise
            warn("cannot extend leases", queue=self._queue, error=str(error))
            answer = {}
        extensions = {each["id"]: each for each in answer.get("items", ())}
        for lease in self._leases.intersection(leases):
            extension = extensions.get(lease.item.id, {})
            self._learn(lease, extension)
            if lease.lost:
                continue
            if "lease_left" in extension:
                lease.deadline = time.monotonic() + parse(extension["lease_left"])
            if time.monotonic() < lease.deadline:
                self.hold(lease)
            else:
                self._lose(lease)


def _lease_ended(_call: str, _fields: Json) -> Future[Json]:
    raise Cancelled("lease-lost")
