"""Lets concurrent steps share requests."""

import asyncio
import math
import time
from collections import defaultdict, deque
from dataclasses import dataclass, field

from ._connection import Call, Connection, Json
from ._errors import QueratorError
from ._owners import Partition

_BATCH_MAX = 100
_VALUE_CHARS_MAX = 8192
"""A full batch of such values fits into a request, even if each character is escaped."""
_WAIT_SECONDS_MAX = 0.01
_PAUSE_SECONDS = 60


@dataclass
class _Batch:
    calls: list[Call]
    stored: dict[int, Json | None] = field(default_factory=dict)
    """The checkpoints, by the index of their call."""
    ended: asyncio.Event = field(default_factory=asyncio.Event)


class StepBatcher:
    """The task of a batch's first step makes one attempt to send the batch. Owned by the worker's loop.

    Whatever that has not stored is repeated as a single call, so each job has its own retries and errors.
    """

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._open: dict[Partition, _Batch] = {}
        self._latest: dict[Partition, deque[asyncio.Future[None]]] = defaultdict(lambda: deque(maxlen=2))
        """Two requests are in flight, so that one travels while the node commits the other."""
        self._paused_until = -math.inf
        """No batches are sent before this time, because an older node or a proxy has refused one."""

    async def write(self, call: Call, deadline: float, patience: float) -> Json:
        """Like `Connection.repeat`, for a call of `queue.checkpoint`."""
        partition, is_large = call.partition, len(call.fields.get("value", "")) > _VALUE_CHARS_MAX
        if not partition or is_large or time.monotonic() < self._paused_until:
            return await self._connection.repeat(call, deadline, patience)
        if (batch := self._open.get(partition)) and len(batch.calls) < _BATCH_MAX:
            index = len(batch.calls)
            batch.calls.append(call)
            await batch.ended.wait()
        else:
            index, batch, ended = 0, _Batch([call]), asyncio.get_running_loop().create_future()
            try:
                await self._fill(partition, batch, ended)
                if len(batch.calls) == 1:
                    return await self._connection.repeat(call, deadline, patience)
                await self._send(partition, batch, patience)
            finally:
                batch.ended.set()
                ended.set_result(None)
        return batch.stored.get(index) or await self._connection.repeat(call, deadline, patience)

    async def _fill(self, partition: Partition, batch: _Batch, ended: asyncio.Future[None]) -> None:
        """Lets other steps join until it is time to send the batch."""
        in_flight = [request for request in self._latest[partition] if not request.done()]
        self._latest[partition].append(ended)
        self._open[partition] = batch
        try:
            if len(in_flight) > 1:
                await asyncio.wait(in_flight[:1], timeout=_WAIT_SECONDS_MAX)
            elif in_flight:
                await asyncio.sleep(0)
        finally:
            if self._open.get(partition) is batch:
                del self._open[partition]

    async def _send(self, partition: Partition, batch: _Batch, patience: float) -> None:
        leased = {
            i: call.fields for i, call in enumerate(batch.calls) if not call.is_wanted or call.is_wanted()
        }
        if not leased:
            return
        fields = {"queue_name": partition[0], "partition": partition[1], "items": list(leased.values())}
        try:
            answer = await self._connection.send(Call("queue.checkpoint.batch", fields), patience)
        except Exception as error:  # If the problem lasts, the single calls that it concerns report it.
            if not (isinstance(error, QueratorError) and error.temporary):
                self._paused_until = time.monotonic() + _PAUSE_SECONDS
        else:
            results = zip(leased, answer.get("items", ()), strict=False)
            batch.stored = {index: result.get("checkpoint") for index, result in results}
