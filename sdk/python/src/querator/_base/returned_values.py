"""Judges what a handler has returned, because returning would otherwise complete a job that has failed."""

import asyncio
import concurrent.futures
import inspect
from collections import deque
from collections.abc import Coroutine, Iterable
from types import AsyncGeneratorType, CoroutineType, GeneratorType
from typing import Any

from .outputs import Done
from .verdicts import Reject, ReturnedFailure

_FUTURES = (asyncio.Future, concurrent.futures.Future)
_LAZY = (Coroutine, GeneratorType, AsyncGeneratorType, map, filter, zip, enumerate)
_COLLECTIONS: tuple[Any, ...] = (list, tuple, set, frozenset, deque, type({}.values()))
_MAPS: tuple[Any, ...] = (dict, frozendict)
_PLAIN = frozenset((type(None), str, int, float, bool))
_FAILURES_KEY = "batchItemFailures"
_FAILURE_CHARACTERS_MAX = 200


def error_in(returned: object, is_batch: bool = False, may_use_done: bool = False) -> Exception | None:
    """Returns a `Reject` for unfinished work, a `ReturnedFailure` for a failure, and otherwise nothing.

    It looks at the value and at its direct members. It calls no method of an unknown class, and avoids
    `isinstance`, because either could run a query or evaluate a lazy proxy. The handler's own `Done`
    exempts data that only looks like a failure.
    """
    is_data = False
    if type(returned) is Done:
        returned, is_data = returned.result, not returned._is_implied
    if type(returned) in _PLAIN:
        return None
    values = [returned, *_members(returned)]
    if unfinished := list(filter(_is_unfinished, values)):
        for each in unfinished:
            if type(each) is CoroutineType and inspect.getcoroutinestate(each) == inspect.CORO_CREATED:
                each.close()  # Python would warn that it was never awaited.
        return Reject(
            f"the handler returned unfinished work ({_described(unfinished[0], returned)}); finish it before "
            "you return, as in await asyncio.gather(*coroutines), future.result() or list(map(...))"
        )
    failures = [(each, failure) for each in values if (failure := _failure_of(each, is_data)) is not None]
    if not failures:
        return None
    value, failure = failures[0]
    advice = "call item.fail(error) for each item that has failed" if is_batch else "use raise error"
    if may_use_done and _failure_of(value, is_data=True) is None:
        advice += ", or return Done(value) if it is no failure"
    what = failure if type(failure) is str else _described(value, returned)
    error = ReturnedFailure(f"the handler returned a failure ({what}) instead of raising it; {advice}")
    error.__cause__ = failure if issubclass(type(failure), BaseException) else None
    return error


def _members(value: Any) -> Iterable[object]:
    """The base class does the iterating, because a subclass may load its members on demand."""
    kind = type(value)
    if issubclass(kind, tuple) and [type(each) for each in tuple.__iter__(value)] == [set, set]:
        return set().union(*tuple.__iter__(value))  # `wait` returns its futures as (done, pending).
    members: Iterable[object] = ()
    for base in (*_COLLECTIONS, *_MAPS):
        if issubclass(kind, base):
            members = base.values(value) if base in _MAPS else base.__iter__(value)
    return [each for each in members if type(each) not in _PLAIN]


def _is_unfinished(value: Any) -> bool:
    kind: Any = type(value)
    if kind is CoroutineType:
        return value.cr_frame is not None
    if kind is GeneratorType:
        return value.gi_frame is not None
    if kind is AsyncGeneratorType:
        return value.ag_frame is not None
    if issubclass(kind, _FUTURES):
        return not value.done()
    return issubclass(kind, _LAZY) or kind.__module__ == "itertools"


def _failure_of(value: Any, is_data: bool) -> Any:
    """Returns the exception, or a text if the failure has none."""
    kind = type(value)
    if issubclass(kind, BaseException):
        return value
    if issubclass(kind, type) and issubclass(value, BaseException):
        return f"the class {value.__name__}"
    if issubclass(kind, _FUTURES):
        return "a cancelled future" if value.cancelled() else value.exception()
    if issubclass(kind, _MAPS):
        get = next(base.get for base in _MAPS if issubclass(kind, base))
        if not is_data and type(entries := get(value, _FAILURES_KEY)) in (list, tuple) and entries:
            return f"{_FAILURES_KEY} with {entries[0]!r}"[:_FAILURE_CHARACTERS_MAX]
        # With any other reason, a status such as "rejected" is ordinary data.
        if issubclass(type(reason := get(value, "reason")), BaseException):
            return reason
    return None


def _described(value: object, returned: object) -> str:
    name = type(value).__name__
    return name if value is returned else f"{name} in {type(returned).__name__}"
