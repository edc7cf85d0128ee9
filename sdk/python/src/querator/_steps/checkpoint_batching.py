"""Lets concurrent steps share requests."""

import asyncio
import math
import time
from collections import defaultdict, deque
from dataclasses import dataclass, field
from itertools import islice

from .._base import Json
from .._base.errors import QueratorError
from .._transport.connection import Call, Connection
from .._transport.partition_owners import Partition

_BATCH_MAX = 100
_VALUE_CHARS_MAX = 8192
"""A full batch of such values fits into a request, even if each character is escaped."""
_WAIT_SECONDS_MAX = 0.01
_PAUSE_SECONDS = 60


@dataclass(eq=False)
class _Write:
    call: Call
    places: int
    """A large value takes several of the places in a batch."""
    is_batched: bool = False
    stored: Json | None = None
    is_first: asyncio.Future[None] | None = None


_Job = deque[_Write]
"""The writes of one job that are not answered yet. Only the first of them can send a request."""


@dataclass
class _Batch:
    jobs: list[_Job]
    ended: asyncio.Event = field(default_factory=asyncio.Event)


class StepBatcher:
    """The task of a batch's first step makes one attempt to send the batch. Owned by the worker's loop.

    Whatever that has not stored is repeated as a single call, so each job has its own retries and errors.
    A job has one request in flight, so its writes are answered in the order in which they were stored.
    """

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._jobs: dict[tuple[object, ...], _Job] = {}
        self._open: dict[Partition, _Batch] = {}
        self._latest: dict[Partition, deque[asyncio.Future[None]]] = defaultdict(lambda: deque(maxlen=2))
        """Two requests are in flight, so that one travels while the node commits the other."""
        self._paused_until = -math.inf
        """No batches are sent before this time, because a proxy or a node has refused one."""

    async def write(self, call: Call, deadline: float, patience: float) -> Json:
        """Like `Connection.repeat`, for a call of `queue.checkpoint`."""
        key = call.partition, call.fields["id"], call.fields.get("releases")
        write = _Write(call, math.ceil(len(call.fields.get("value", "")) / _VALUE_CHARS_MAX) or 1)
        job = self._jobs.setdefault(key, deque())
        job.append(write)
        try:
            await _until_first(job, write)
            if not write.is_batched and call.partition and time.monotonic() >= self._paused_until:
                if alone := await self._share(call.partition, job, deadline, patience):
                    return alone
                await _until_first(job, write)
            return write.stored or await self._connection.repeat(call, deadline, patience)
        finally:
            job.remove(write)
            if job:
                _wake_first(job)
            else:
                del self._jobs[key]

    async def _share(self, partition: Partition, job: _Job, deadline: float, patience: float) -> Json | None:
        """Puts the job's writes into a batch. If its first write stays alone, that is sent and returned."""
        first = job[0]
        # Large values would delay the other jobs, so they share a request only with their own job's writes.
        if first.places == 1 and (batch := self._open.get(partition)) and len(batch.jobs) < _BATCH_MAX:
            batch.jobs.append(job)
            await batch.ended.wait()
            return None
        batch, ended = _Batch([job]), asyncio.get_running_loop().create_future()
        try:
            await (self._fill(partition, batch, ended) if first.places == 1 else asyncio.sleep(0))
            writes = _take_writes(batch.jobs)
            if writes == [first]:
                return await self._connection.repeat(first.call, deadline, patience)
            await self._send(partition, writes, patience)
            for each in batch.jobs:
                _move_stored_ahead(each)
            return None
        finally:
            batch.ended.set()
            ended.set_result(None)

    async def _fill(self, partition: Partition, batch: _Batch, ended: asyncio.Future[None]) -> None:
        """Lets other steps join until it is time to send the batch."""
        in_flight = [request for request in self._latest[partition] if not request.done()]
        self._latest[partition].append(ended)
        self._open[partition] = batch
        try:
            if len(in_flight) > 1:
                await asyncio.wait(in_flight[:1], timeout=_WAIT_SECONDS_MAX)
            else:
                await asyncio.sleep(0)
        finally:
            if self._open.get(partition) is batch:
                del self._open[partition]

    async def _send(self, partition: Partition, writes: list[_Write], patience: float) -> None:
        leased = [each for each in writes if not each.call.is_wanted or each.call.is_wanted()]
        if not leased:
            return
        items = [each.call.fields for each in leased]
        fields = {"queue_name": partition[0], "partition": partition[1], "items": items}
        try:
            answer = await self._connection.send(Call("queue.checkpoint.batch", fields), patience)
        except Exception as error:  # If the problem lasts, the single calls that it concerns report it.
            if not (isinstance(error, QueratorError) and error.temporary):
                self._paused_until = time.monotonic() + _PAUSE_SECONDS
        else:
            for write, result in zip(leased, answer.get("items", ()), strict=False):
                write.stored = result.get("checkpoint")


def _take_writes(jobs: list[_Job]) -> list[_Write]:
    """The first write of each job, and as many of the next ones as fit."""
    writes: list[_Write] = []
    spare = _BATCH_MAX - sum(job[0].places for job in jobs if job)
    for job in jobs:
        for index, write in enumerate(job):
            if index > 0:
                if write.places > spare:
                    break
                spare -= write.places
            write.is_batched = True
            writes.append(write)
    return writes


def _move_stored_ahead(job: _Job) -> None:
    """A write that the batch has not stored is repeated, and is then stored after the others."""
    if len(job) > 1:
        stored = [each for each in islice(job, _BATCH_MAX) if each.stored]
        for each in stored:
            job.remove(each)
        job.extendleft(reversed(stored))
        _wake_first(job)


async def _until_first(job: _Job, write: _Write) -> None:
    while job[0] is not write:
        write.is_first = asyncio.get_running_loop().create_future()
        await write.is_first


def _wake_first(job: _Job) -> None:
    if (waiting := job[0].is_first) and not waiting.done():
        waiting.set_result(None)
