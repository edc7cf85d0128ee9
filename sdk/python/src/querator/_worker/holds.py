"""Remembers a worker's own holds, because a node cannot stop the items that it has already delivered."""

import asyncio
import math
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field

from .lease_extension import Lease


@dataclass(slots=True)
class _Hold:
    ends_at: float
    answered_at: float = math.inf
    answered: asyncio.Event = field(default_factory=asyncio.Event)


class Holds:
    """The latest hold of each partition of one queue. Times are monotonic. Owned by the worker's loop."""

    def __init__(self) -> None:
        self._latest: dict[int, _Hold] = {}

    @contextmanager
    def sending(self, partition: int, seconds: float) -> Iterator[None]:
        """Lasts until the node has answered the call that tells it about a hold."""
        earlier = self._latest.get(partition)
        hold = _Hold(max(time.monotonic() + seconds, earlier.ends_at if earlier else 0))
        self._latest[partition] = hold
        try:
            yield
        finally:
            hold.answered_at = time.monotonic()
            hold.answered.set()

    def covers(self, lease: Lease) -> bool:
        """If a later lease call returns an item, the node has ended the hold early, or has refused it."""
        hold = self._latest.get(lease.item.partition)
        return hold is not None and lease.requested_at <= hold.answered_at and time.monotonic() < hold.ends_at

    async def until_known(self, partition: int) -> None:
        """Comes before a release. Until the node knows of the hold, it would deliver the item again."""
        if hold := self._latest.get(partition):
            await hold.answered.wait()


class UnsentHolds:
    """The holds of one batch. They cover other batches while this one reports its other outcomes."""

    def __init__(self, holds: Holds) -> None:
        self._holds = holds
        self._by_partition: dict[int, ExitStack] = {}

    def add(self, partition: int, seconds: float) -> None:
        stack = self._by_partition.setdefault(partition, ExitStack())
        stack.enter_context(self._holds.sending(partition, seconds))

    def sending(self, partition: int) -> ExitStack:
        """Must end even if no hold is left to send, because every release without a hold waits for it."""
        return self._by_partition.pop(partition, None) or ExitStack()
