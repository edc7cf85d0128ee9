"""Runs batches in a test, with the calls and outcomes that a worker would have."""

import asyncio
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from .._steps.item import Item
from .._worker.batch_calls import BatchCall, BatchCalls
from .._worker.batch_handlers import BatchHandlers
from .._worker.handlers import Result


def in_batches[T](members: Iterable[T], key: Callable[[T], tuple[object, int]]) -> list[list[T]]:
    """`key` returns what the members of a batch have in common, and the size of that batch."""
    batches: list[list[T]] = []
    filling: dict[object, list[T]] = {}
    for member in members:
        common, size = key(member)
        if common not in filling or len(filling[common]) >= size:
            batches.append([])
            filling[common] = batches[-1]
        filling[common].append(member)
    return batches


def outcomes_of(handlers: BatchHandlers, items: Sequence[Item[Any]]) -> list[Result]:
    calls = BatchCalls(items)
    while call := calls.next_call():
        _end(calls, call, handlers.run_call(call, asyncio.run))
    return calls.outcomes()


async def outcomes_of_async(handlers: BatchHandlers, items: Sequence[Item[Any]]) -> list[Result]:
    calls = BatchCalls(items)
    while call := calls.next_call():
        _end(calls, call, await handlers.run_call_async(call))
    return calls.outcomes()


def _end(calls: BatchCalls, call: BatchCall, result: Result) -> None:
    if isinstance(result.verdict.cause, KeyboardInterrupt):
        raise result.verdict.cause
    calls.end(call, result)
