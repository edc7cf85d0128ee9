"""Gathers what arrives while a call is under way into the next call."""

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable, Hashable, Sequence
from dataclasses import dataclass
from typing import Any, Protocol, cast

from .._base.errors import QueratorError

ITEMS_MAX = 1000
WAITING_MAX = 100_000
_REFUSED_CONTENT = (400, 413, 455)


class Answer[R](Protocol):
    """What a caller waits for: an asyncio future, or the like for a thread."""

    def cancelled(self) -> bool: ...
    def set_result(self, result: R, /) -> None: ...
    def set_exception(self, error: Exception, /) -> None: ...


@dataclass(slots=True)
class Entry[V, R, A: Answer[Any]]:
    """One caller's share of a call."""

    value: V
    answer: A
    size: int
    items: int = 1
    alone: bool = False

    def resolve(self, result: R | Exception) -> None:
        if not self.answer.cancelled():
            if isinstance(result, Exception):
                self.answer.set_exception(result)
            else:
                self.answer.set_result(result)


class Gatherer[K: Hashable, V, R]:
    """Keeps one call under way for each key, in the order of arrival. Owned by one event loop."""

    def __init__(self, send: Callable[[K, list[V]], Awaitable[Sequence[R]]], bytes_max: int) -> None:
        self._send = send
        self._bytes_max = bytes_max
        self._waiting: dict[K, deque[Entry[V, R, Answer[R]]]] = {}
        self._senders: dict[K, asyncio.Task[None]] = {}

    def add(self, key: K, entry: Entry[V, R, Answer[R]]) -> None:
        if key not in self._waiting:
            self._waiting[key] = deque([entry])
            self._senders[key] = asyncio.create_task(self._drain(key))
        elif len(self._waiting[key]) < WAITING_MAX:
            self._waiting[key].append(entry)
        else:
            entry.resolve(overloaded(key))

    async def flush(self) -> None:
        while self._senders:
            await asyncio.wait(self._senders.values())

    async def _drain(self, key: K) -> None:
        try:
            while batch := take(self._waiting[key], self._bytes_max):
                await self._deliver(key, batch)
                await asyncio.sleep(0)  # Callers that were just answered can join the next call.
        finally:
            del self._waiting[key], self._senders[key]

    async def _deliver(self, key: K, batch: list[Entry[V, R, Answer[R]]]) -> None:
        results: Sequence[R | Exception]
        try:
            results = await self._send(key, [entry.value for entry in batch])
        except Exception as error:
            if len(batch) > 1 and may_blame_one(error):
                await self._deliver(key, batch[: len(batch) // 2])
                await self._deliver(key, batch[len(batch) // 2 :])
                return
            results = cast(Sequence[R | Exception], [error] * len(batch))
        for entry, result in zip(batch, results, strict=True):
            entry.resolve(result)


def take[V, R, A: Answer[Any]](waiting: deque[Entry[V, R, A]], bytes_max: int) -> list[Entry[V, R, A]]:
    """Removes the entries that fit into one call."""
    batch: list[Entry[V, R, A]] = []
    items = size = 0
    while waiting:
        entry = waiting[0]
        if not entry.answer.cancelled():
            items += entry.items
            size += entry.size
            if batch and (entry.alone or batch[0].alone or items > ITEMS_MAX or size > bytes_max):
                break
            batch.append(entry)
        waiting.popleft()
    return batch


def overloaded(key: object) -> QueratorError:
    message = f"{WAITING_MAX} calls for {key} are waiting; await some before you make more"
    return QueratorError(message, details={"reason": "overloaded"})


def may_blame_one(error: Exception) -> bool:
    """Whether a single item may have caused the refusal, so that the others can succeed without it."""
    return (
        isinstance(error, QueratorError)
        and error.code in _REFUSED_CONTENT
        and error.outcome != "unknown"
        and error.reason != "no-queue"
    )
