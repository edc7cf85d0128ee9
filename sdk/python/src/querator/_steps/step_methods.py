"""The methods of `Item` for checkpoints. Each has a blocking and an async form."""

from collections.abc import Awaitable, Callable, Iterable, Sequence
from datetime import datetime
from typing import Any, cast, overload

from .._base.durations import Duration
from .._base.outputs import Again
from .._transport.blocking_connection import finish
from . import joins, loops, run_or_replay, waits
from .checkpoints import key_of_step, require_name
from .step_call import StepCall
lazy from .._client.items import NewItem
lazy from .item import Item

type _PlainJson = str | int | float | list[Any] | dict[str, Any] | None
"""A type that JSON returns unchanged."""


class StepMethods:
    """The base class of `Item`."""

    @overload
    def once[R](
        self,
        name: str,
        function: Callable[[], R],
        *,
        returns: type[R],
        attempts: int | None = None,
        retired: Sequence[str] = (),
    ) -> R: ...
    @overload
    def once[J: _PlainJson](
        self,
        name: str,
        function: Callable[[], J],
        *,
        attempts: int | None = None,
        retired: Sequence[str] = (),
    ) -> J: ...
    @overload
    def once(
        self,
        name: str,
        function: Callable[[], object],
        *,
        attempts: int | None = None,
        retired: Sequence[str] = (),
    ) -> Any: ...
    def once(
        self,
        name: str,
        function: Callable[[], object],
        *,
        returns: Any = None,
        attempts: int | None = None,
        retired: Sequence[str] = (),
    ) -> Any:
        """Runs a step and stores its value, or returns the value that an earlier attempt has stored.

        All checkpoints need a queue with `keep`, and a name can be used once in an attempt. A step that was
        running during a crash runs again, so pass `step_key(name)` as an idempotency key.

        The value is up to 1 MiB of JSON, or else the job is rejected. Every attempt, including the first,
        gets it decoded as `returns`, or as the function's return annotation, or else as plain JSON: a
        dataclass from a lambda needs `returns`. A `Reject` is stored too, and is raised as a plain `Reject`
        in every attempt.

        Any other exception ends the attempt, whatever the handler catches, and the next attempt runs the step
        again. With `attempts`, the job is given back with its back-off instead, and the step's last error
        becomes its `Reject`. A value that would arrive changed rejects the job. If a stored value no longer
        fits its type, the job is given back for a worker with other code.

        `retired` lists the fields of stored values that the type no longer has, such as `"lines.tax"`.
        """
        return finish(
            run_or_replay.once(self._call(blocking=True), name, function, returns, attempts, retired)
        )

    def save(self, name: str, value: object) -> None:
        """Stores or replaces a value, such as a cursor, and returns when it is durable.

        A value that is saved inside a `loop` is discarded with its round. A value that is neither plain
        JSON, a dataclass nor a model needs its type from an earlier call of `saved` with `returns`.
        """
        finish(run_or_replay.save(self._call(blocking=True), name, value))

    @overload
    def saved(self, name: str, default: None = None, *, retired: Sequence[str] = ()) -> Any: ...
    @overload
    def saved[J: _PlainJson](self, name: str, default: J, *, retired: Sequence[str] = ()) -> J: ...
    @overload
    def saved[D, R](
        self, name: str, default: D, *, returns: type[R], retired: Sequence[str] = ()
    ) -> R | D: ...
    def saved(
        self, name: str, default: object = None, *, returns: Any = None, retired: Sequence[str] = ()
    ) -> Any:
        """The latest value of `save`, as plain JSON or decoded as `returns`. Without one, `default`."""
        return finish(run_or_replay.saved(self._call(blocking=True), name, default, returns, retired))

    @overload
    def pause(self, name: str, duration: Duration | datetime) -> None: ...
    @overload
    def pause(self, name: str, duration: Duration | datetime, *, signal: str) -> bool: ...
    def pause(self, name: str, duration: Duration | datetime, *, signal: str | None = None) -> bool | None:
        """Waits for so long, or until a time, without occupying a worker.

        Every wait ends the handler with an exception that `except Exception` does not catch, so `finally`
        blocks run. The handler later starts again from its first line, with `attempts` back at 1.

        With `signal`, it returns true as soon as that signal has been sent, or false at the end of the pause.
        Unlike the timeout of `wait_for`, this leaves the signal open. Use `wait_for` to read its value.
        """
        return finish(waits.pause(self._call(blocking=True), name, duration, signal))

    @overload
    def wait_for(self, name: str, timeout: Duration | None = None, default: object = ...) -> Any: ...
    @overload
    def wait_for[R](self, name: str, timeout: Duration | None = None, *, returns: type[R]) -> R: ...
    @overload
    def wait_for[D, R](
        self, name: str, timeout: Duration | None, default: D, *, returns: type[R]
    ) -> R | D: ...
    def wait_for(
        self, name: str, timeout: Duration | None = None, default: object = ..., *, returns: Any = None
    ) -> Any:
        """Waits for `Client.signal` as `pause` waits, and returns the value. The signal may come first.

        After `timeout`, it returns `default`, or raises `SignalTimeout` if you gave none. A value that does
        not fit `returns` raises `Reject`. A boolean `default` implies `returns=bool`.
        """
        return finish(waits.wait_for(self._call(blocking=True), name, timeout, default, returns))

    def wait_for_any(self, names: Sequence[str], timeout: Duration | None = None) -> tuple[str, Any]:
        """Returns the name and the value of the first of up to 32 signals, or raises `SignalTimeout`."""
        return finish(waits.wait_for_any(self._call(blocking=True), names, timeout))

    @overload
    def gather[J: _PlainJson](
        self,
        name: str,
        parts: Iterable[NewItem],
        *,
        combine: Callable[[list[Any]], J],
        timeout: Duration | None = None,
        require_success: bool = False,
        retired: Sequence[str] = (),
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
        retired: Sequence[str] = (),
    ) -> Any: ...
    def gather(
        self,
        name: str,
        parts: Iterable[NewItem],
        *,
        combine: Callable[[list[Any]], object] = list,
        timeout: Duration | None = None,
        require_success: bool = False,
        retired: Sequence[str] = (),
    ) -> Any:
        """Runs up to 10,000 parts in parallel, and waits for them as `pause` waits (Celery: chord).

        `combine` then runs as a step. It gets the list of results in order, decoded as the annotation of its
        parameter. If parts have failed or timed out, the step's outcome is a `Reject`. `Split` explains the
        other arguments. Concurrent gathers of one job run one after another.
        """
        return finish(
            joins.gather(self._call(blocking=True), name, parts, combine, timeout, require_success, retired)
        )

    def loop[S, R](
        self, name: str, function: Callable[[S], Again[S] | R], initial: S, *, retired: Sequence[str] = ()
    ) -> R:
        """Calls `function(state)` for as long as it returns `Again(state)`, and returns its last value.

        Each round has its own step names. A finished round's checkpoints are discarded, and a replay resumes
        in the current round, so everything that later rounds need must be in the state. The state and the
        last value are up to 1 MiB of JSON, and are decoded as the function's annotations.

        Only one round can take the value of a signal. Loops cannot be nested or concurrent. A field at the
        top of the state that this code does not know is carried over, unless it is `retired`.
        """
        return cast(R, finish(loops.loop(self._call(blocking=True), name, function, initial, retired)))

    def step_key(self, name: str) -> str:
        """An idempotency key for a step: `origin/name`, or `origin/loop/round/name` inside a `loop`.

        A job that is restarted after a final failure handler gets new keys, such as `origin.1/name`.
        """
        require_name(name)
        call = self._call(blocking=True)
        label = call.round.label if call.round else ""
        return key_of_step(call.item.origin, call.attempt.undone_runs, label, name)

    @overload
    async def once_async[R](
        self,
        name: str,
        function: Callable[[], Awaitable[R] | R],
        *,
        returns: type[R],
        attempts: int | None = None,
        retired: Sequence[str] = (),
    ) -> R: ...
    @overload
    async def once_async[J: _PlainJson](
        self,
        name: str,
        function: Callable[[], Awaitable[J]],
        *,
        attempts: int | None = None,
        retired: Sequence[str] = (),
    ) -> J: ...
    @overload
    async def once_async(
        self,
        name: str,
        function: Callable[[], object],
        *,
        attempts: int | None = None,
        retired: Sequence[str] = (),
    ) -> Any: ...
    async def once_async(
        self,
        name: str,
        function: Callable[[], object],
        *,
        returns: Any = None,
        attempts: int | None = None,
        retired: Sequence[str] = (),
    ) -> Any:
        """`once` for async handlers. If the function returns an awaitable, that is awaited."""
        return await run_or_replay.once(
            self._call(blocking=False), name, function, returns, attempts, retired
        )

    async def save_async(self, name: str, value: object) -> None:
        """`save` for async handlers."""
        await run_or_replay.save(self._call(blocking=False), name, value)

    @overload
    async def saved_async(self, name: str, default: None = None, *, retired: Sequence[str] = ()) -> Any: ...
    @overload
    async def saved_async[J: _PlainJson](
        self, name: str, default: J, *, retired: Sequence[str] = ()
    ) -> J: ...
    @overload
    async def saved_async[D, R](
        self, name: str, default: D, *, returns: type[R], retired: Sequence[str] = ()
    ) -> R | D: ...
    async def saved_async(
        self, name: str, default: object = None, *, returns: Any = None, retired: Sequence[str] = ()
    ) -> Any:
        """`saved` for async handlers."""
        return await run_or_replay.saved(self._call(blocking=False), name, default, returns, retired)

    @overload
    async def pause_async(self, name: str, duration: Duration | datetime) -> None: ...
    @overload
    async def pause_async(self, name: str, duration: Duration | datetime, *, signal: str) -> bool: ...
    async def pause_async(
        self, name: str, duration: Duration | datetime, *, signal: str | None = None
    ) -> bool | None:
        """`pause` for async handlers."""
        return await waits.pause(self._call(blocking=False), name, duration, signal)

    @overload
    async def wait_for_async(
        self, name: str, timeout: Duration | None = None, default: object = ...
    ) -> Any: ...
    @overload
    async def wait_for_async[R](
        self, name: str, timeout: Duration | None = None, *, returns: type[R]
    ) -> R: ...
    @overload
    async def wait_for_async[D, R](
        self, name: str, timeout: Duration | None, default: D, *, returns: type[R]
    ) -> R | D: ...
    async def wait_for_async(
        self, name: str, timeout: Duration | None = None, default: object = ..., *, returns: Any = None
    ) -> Any:
        """`wait_for` for async handlers."""
        return await waits.wait_for(self._call(blocking=False), name, timeout, default, returns)

    async def wait_for_any_async(
        self, names: Sequence[str], timeout: Duration | None = None
    ) -> tuple[str, Any]:
        """`wait_for_any` for async handlers."""
        return await waits.wait_for_any(self._call(blocking=False), names, timeout)

    @overload
    async def gather_async[J: _PlainJson](
        self,
        name: str,
        parts: Iterable[NewItem],
        *,
        combine: Callable[[list[Any]], J],
        timeout: Duration | None = None,
        require_success: bool = False,
        retired: Sequence[str] = (),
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
        retired: Sequence[str] = (),
    ) -> Any: ...
    async def gather_async(
        self,
        name: str,
        parts: Iterable[NewItem],
        *,
        combine: Callable[[list[Any]], object] = list,
        timeout: Duration | None = None,
        require_success: bool = False,
        retired: Sequence[str] = (),
    ) -> Any:
        """`gather` for async handlers. `combine` can be async too."""
        return await joins.gather(
            self._call(blocking=False), name, parts, combine, timeout, require_success, retired
        )

    async def loop_async[S, R](
        self,
        name: str,
        function: Callable[[S], Awaitable[Again[S] | R]],
        initial: S,
        *,
        retired: Sequence[str] = (),
    ) -> R:
        """`loop` for async handlers."""
        return cast(R, await loops.loop(self._call(blocking=False), name, function, initial, retired))

    def _call(self, blocking: bool) -> StepCall:
        return StepCall(cast("Item[Any]", self), blocking)
