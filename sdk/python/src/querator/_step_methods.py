"""The methods of `Item` for checkpoints. `_steps.py` implements them."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable, Sequence
from datetime import datetime
from typing import TYPE_CHECKING, Any, TypeVar, cast, overload

from ._blocking import finish
from ._durations import Duration
from ._steps import Steps

if TYPE_CHECKING:
    from ._items import Item, NewItem

R = TypeVar("R")
D = TypeVar("D")
J = TypeVar("J", bound=str | int | float | list[Any] | dict[str, Any] | None)
"""A type that JSON returns unchanged."""


class StepMethods:
    """The base class of `Item`."""

    @overload
    def once(self, name: str, function: Callable[[], R], *, returns: type[R]) -> R: ...
    @overload
    def once(self, name: str, function: Callable[[], J]) -> J: ...
    @overload
    def once(self, name: str, function: Callable[[], object]) -> Any: ...
    def once(self, name: str, function: Callable[[], object], *, returns: Any = None) -> Any:
        """Runs a step and stores its value, or returns the value that an earlier attempt has stored.

        All checkpoints need a queue with `keep`, and a name can be used once in an attempt. A step that was
        running during a crash runs again, so pass `f"{item.origin}/{name}"` as an idempotency key.

        The value is up to 64 KiB of JSON, or else the job is rejected. Every attempt, including the first,
        gets it decoded as `returns`, or as the function's return annotation, or else as plain JSON: a
        dataclass from a lambda needs `returns`, or it becomes a dict. A `Reject` is stored too, and is raised
        as a plain `Reject` in every attempt. Any other exception stores nothing.
        """
        return finish(self._steps(blocking=True).once(name, function, returns))

    def save(self, name: str, value: object) -> None:
        """Stores or replaces a value, such as a cursor, and returns when it is durable."""
        finish(self._steps(blocking=True).save(name, value))

    @overload
    def saved(self, name: str, default: None = None) -> Any: ...
    @overload
    def saved(self, name: str, default: J) -> J: ...
    @overload
    def saved(self, name: str, default: D, *, returns: type[R]) -> R | D: ...
    def saved(self, name: str, default: object = None, *, returns: Any = None) -> Any:
        """The latest value of `save`, as plain JSON or decoded as `returns`. Without one, `default`."""
        return finish(self._steps(blocking=True).saved(name, default, returns))

    def pause(self, name: str, duration: Duration | datetime) -> None:
        """Waits for so long, or until a time, without occupying a worker.

        Every wait ends the handler with an exception that `except Exception` does not catch, so `finally`
        blocks run. The handler later starts again from its first line, with `attempts` back at 1.
        """
        finish(self._steps(blocking=True).pause(name, duration))

    @overload
    def wait_for(self, name: str, timeout: Duration | None = None, default: object = ...) -> Any: ...
    @overload
    def wait_for(self, name: str, timeout: Duration | None = None, *, returns: type[R]) -> R: ...
    @overload
    def wait_for(self, name: str, timeout: Duration | None, default: D, *, returns: type[R]) -> R | D: ...
    def wait_for(
        self, name: str, timeout: Duration | None = None, default: object = ..., *, returns: Any = None
    ) -> Any:
        """Waits for `Client.signal` as `pause` waits, and returns the value. The signal may come first.

        After `timeout`, it returns `default`, or raises `SignalTimeout` if you gave none. A value that does
        not fit `returns` raises `Reject`.
        """
        return finish(self._steps(blocking=True).wait_for(name, timeout, default, returns))

    def wait_for_any(self, names: Sequence[str], timeout: Duration | None = None) -> tuple[str, Any]:
        """Returns the name and the value of the first of up to 32 signals, or raises `SignalTimeout`."""
        return finish(self._steps(blocking=True).wait_for_any(names, timeout))

    @overload
    def gather(
        self,
        name: str,
        parts: Iterable[NewItem],
        *,
        combine: Callable[[list[Any]], J],
        timeout: Duration | None = None,
        require_success: bool = False,
    ) -> J: ...
    @overload
    def gather(
        self,
        name: str,
        parts: Iterable[NewItem],
        *,
        combine: Callable[[list[Any]], object] = list,
        timeout: Duration | None = None,
        require_success: bool = False,
    ) -> Any: ...
    def gather(
        self,
        name: str,
        parts: Iterable[NewItem],
        *,
        combine: Callable[[list[Any]], object] = list,
        timeout: Duration | None = None,
        require_success: bool = False,
    ) -> Any:
        """Runs up to 10,000 parts in parallel, and waits for them as `pause` waits (Celery: chord).

        `combine` then runs as a step. It gets the list of results in order, decoded as the annotation of its
        parameter. If parts have failed or timed out, the step's outcome is a `Reject`. `Split` explains the
        other arguments. A job runs one `gather` at a time.
        """
        return finish(self._steps(blocking=True).gather(name, parts, combine, timeout, require_success))

    @overload
    async def once_async(
        self, name: str, function: Callable[[], Awaitable[R] | R], *, returns: type[R]
    ) -> R: ...
    @overload
    async def once_async(self, name: str, function: Callable[[], Awaitable[J]]) -> J: ...
    @overload
    async def once_async(self, name: str, function: Callable[[], object]) -> Any: ...
    async def once_async(self, name: str, function: Callable[[], object], *, returns: Any = None) -> Any:
        """`once` for async handlers. If the function returns an awaitable, that is awaited."""
        return await self._steps(blocking=False).once(name, function, returns)

    async def save_async(self, name: str, value: object) -> None:
        """`save` for async handlers."""
        await self._steps(blocking=False).save(name, value)

    @overload
    async def saved_async(self, name: str, default: None = None) -> Any: ...
    @overload
    async def saved_async(self, name: str, default: J) -> J: ...
    @overload
    async def saved_async(self, name: str, default: D, *, returns: type[R]) -> R | D: ...
    async def saved_async(self, name: str, default: object = None, *, returns: Any = None) -> Any:
        """`saved` for async handlers."""
        return await self._steps(blocking=False).saved(name, default, returns)

    async def pause_async(self, name: str, duration: Duration | datetime) -> None:
        """`pause` for async handlers."""
        await self._steps(blocking=False).pause(name, duration)

    @overload
    async def wait_for_async(
        self, name: str, timeout: Duration | None = None, default: object = ...
    ) -> Any: ...
    @overload
    async def wait_for_async(self, name: str, timeout: Duration | None = None, *, returns: type[R]) -> R: ...
    @overload
    async def wait_for_async(
        self, name: str, timeout: Duration | None, default: D, *, returns: type[R]
    ) -> R | D: ...
    async def wait_for_async(
        self, name: str, timeout: Duration | None = None, default: object = ..., *, returns: Any = None
    ) -> Any:
        """`wait_for` for async handlers."""
        return await self._steps(blocking=False).wait_for(name, timeout, default, returns)

    async def wait_for_any_async(
        self, names: Sequence[str], timeout: Duration | None = None
    ) -> tuple[str, Any]:
        """`wait_for_any` for async handlers."""
        return await self._steps(blocking=False).wait_for_any(names, timeout)

    @overload
    async def gather_async(
        self,
        name: str,
        parts: Iterable[NewItem],
        *,
        combine: Callable[[list[Any]], J],
        timeout: Duration | None = None,
        require_success: bool = False,
    ) -> J: ...
    @overload
    async def gather_async(
        self,
        name: str,
        parts: Iterable[NewItem],
        *,
        combine: Callable[[list[Any]], object] = list,
        timeout: Duration | None = None,
        require_success: bool = False,
    ) -> Any: ...
    async def gather_async(
        self,
        name: str,
        parts: Iterable[NewItem],
        *,
        combine: Callable[[list[Any]], object] = list,
        timeout: Duration | None = None,
        require_success: bool = False,
    ) -> Any:
        """`gather` for async handlers. `combine` can be async too."""
        return await self._steps(blocking=False).gather(name, parts, combine, timeout, require_success)

    def _steps(self, blocking: bool) -> Steps:
        return Steps(cast("Item[Any]", self), blocking)
