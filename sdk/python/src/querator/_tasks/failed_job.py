"""What a failure handler knows about the job that has failed."""

import inspect
from collections.abc import Callable, Sequence
from functools import cached_property
from typing import Any, Literal, overload

from .._base import Json
from .._base.errors import QueratorError
from .._base.log import warn_once
from .._base.signatures import signature_of
from .._base.verdicts import Reject
from .._steps.checkpoints import LOOP_PREFIX, ROUND_PREFIX, is_sent, key_of_step, prefixed, require_name
from .._steps.item import Item
from .._steps.policy import require_retired
from .._steps.step_call import StepCall
from .._steps.step_values import Codec
from .._steps.unreadable_jobs import decoded, has_steps, leave, leave_unknown_arguments
from .._steps.waits import read_signal
from .._transport.blocking_connection import finish
from .._values.type_errors import misfit_of
from .._worker.handlers import Handler
from .failed_parts import cancel_parts
from .payload_check import TaskTypes
lazy from .tasks import Tasks

FailureReason = Literal["attempts", "expired", "rejected", "cancelled"]


class Failed:
    """A job that has died or was cancelled, as the handler of `Task.on_failure` gets it.

    Only `cancel_parts` makes calls, so async handlers use the other methods too. `current_item()` is the
    handler's own job.
    """

    id: str
    """The id that the producer got."""
    reason: FailureReason
    """A task that has used its own `max_attempts` is `rejected`."""
    error: str
    """The error of the last failed attempt, or the reason for cancelling. It can be empty."""

    _tasks: Tasks

    def __init__(self, item: Item[Any], types: TaskTypes, steps: list[Json] | QueratorError) -> None:
        job = item._attempt.failed_job
        self.id, self.reason, self.error = job["id"], job["reason"], job.get("error", "")
        self._item = item
        self._types = types
        records = steps if isinstance(steps, list) else []
        by_name = {each["name"]: each for each in records if not each.get("signal")}
        self._steps = steps if isinstance(steps, QueratorError) else by_name
        self._signals = {each["name"]: each for each in records if is_sent(each)}

    def __repr__(self) -> str:
        return f"<Failed {self.id!r} in {self._item.queue!r}: {self.reason}>"

    @property
    def arguments(self) -> dict[str, Any]:
        """The task's arguments by name, with their defaults.

        If they do not fit the task, reading this raises `Reject`. `current_item().data` has the raw payload.
        If the failed job has stored steps, the handler's job is given back instead.
        """
        return self._arguments

    @cached_property
    def _arguments(self) -> Json:
        item, types = self._item, self._types
        parsed = decoded(types.parse, item.data)
        has_begun = isinstance(self._steps, dict) and has_steps(self._steps)
        if has_begun and (unknown := decoded(types.unknown, parsed)):
            leave_unknown_arguments(item, unknown)
        try:
            return types.defaults | decoded(types.read, parsed)
        except Reject as rejection:
            if has_begun and rejection.__cause__:
                problem = misfit_of(rejection.__cause__, "payload")
                leave(StepCall(item, blocking=True), "the payload", problem)
            raise

    def finished(self, name: str) -> bool:
        """Whether a step has returned, even with `None`. A step that was interrupted may be unrecorded."""
        stored = self._find(name)
        return stored is not None and not _is_open_loop(stored)

    @overload
    def saved(self, name: str, default: object = None) -> Any: ...
    @overload
    def saved[D, R](
        self, name: str, default: D, *, returns: type[R], retired: Sequence[str] = ()
    ) -> R | D: ...
    @overload
    def saved[R](self, name: str, *, returns: type[R], retired: Sequence[str] = ()) -> R | None: ...
    def saved(
        self, name: str, default: object = None, *, returns: Any = None, retired: Sequence[str] = ()
    ) -> Any:
        """The value of a step or of `save`, as plain JSON or decoded as `returns`.

        It is `default` if the step has not run, has failed or was rejected. The name of a loop gives its
        latest state or its result, and the steps of its unfinished round are found by their own names.
        If the job's steps no longer exist, this and `finished` raise `Reject`.
        """
        require_retired(retired)
        if (stored := self._find(name)) is None:
            if name in self._signals:
                message = "failed.saved does not read signals; use failed.signal"
                warn_once(message, kind=self._item.kind, signal=name)
            return default
        call = StepCall(self._item, blocking=True)
        return Codec(call, name, returns or Any, retired, is_state=_is_open_loop(stored)).read(stored)

    @overload
    def signal(self, name: str, default: object = None) -> Any: ...
    @overload
    def signal[D, R](self, name: str, default: D, *, returns: type[R]) -> R | D: ...
    @overload
    def signal[R](self, name: str, *, returns: type[R]) -> R | None: ...
    def signal(self, name: str, default: object = None, *, returns: Any = None) -> Any:
        """The value of a signal that was sent to the failed job, or `default` if none came in time.

        A value that does not fit `returns` raises `Reject`. A boolean `default` implies `returns=bool`.
        """
        require_name(name)
        self._existing_steps()
        if name not in self._signals:
            return default
        return read_signal(self._signals[name], returns or (bool if isinstance(default, bool) else Any))

    def step_key(self, name: str, *, loop: str | None = None) -> str:
        """The idempotency key that the failed job had for a step.

        For a step in a loop, name the `loop` to get the key of its unfinished round. If that loop has not
        started or has ended, no step has used the key. Without `loop`, this raises `Reject` if the step is
        recorded only in a loop.
        """
        require_name(name)
        label = ""
        if loop is not None:
            require_name(loop)
            label = f"{loop}/{self._existing_steps().get(LOOP_PREFIX + loop, {}).get('round', 1)}"
        elif isinstance(self._steps, dict) and name not in self._steps:
            for other, prefix in self._open_rounds.items():
                if prefixed(prefix, name) in self._steps:
                    raise Reject(f"the step {name!r} is in a loop; call step_key({name!r}, loop={other!r})")
        return key_of_step(self.id, self._item._attempt.failed_job.get("undone_runs", 0), label, name)

    def cancel_parts(self) -> None:
        """Cancels the job's parts at every depth, and waits until none of them is waiting or running.

        Call it before you undo anything, because parts outlive a gather that has timed out. It raises
        `PermissionError` if the API key may not cancel some of the parts.
        """
        self._tasks.client._run_calls(cancel_parts, StepCall(self._item, blocking=True), self.id)

    async def cancel_parts_async(self) -> None:
        """`cancel_parts` for asyncio."""
        await self._tasks.async_client._run_calls(cancel_parts, StepCall(self._item, blocking=False), self.id)

    def _existing_steps(self) -> dict[str, Json]:
        if isinstance(self._steps, QueratorError):
            raise Reject(f"cannot read the steps of the failed job: {self._steps}")
        return self._steps

    def _find(self, name: str) -> Json | None:
        require_name(name)
        steps = self._existing_steps()
        in_rounds = (prefixed(prefix, name) for prefix in self._open_rounds.values())
        stored = next(filter(None, map(steps.get, (*in_rounds, name, LOOP_PREFIX + name))), None)
        return None if stored is None or stored.get("rejected") else stored

    @cached_property
    def _open_rounds(self) -> dict[str, str]:
        """By the name of each unfinished loop, the prefix of the steps in its round."""
        loops = filter(_is_open_loop, self._existing_steps().values())
        rounds = {each["name"].removeprefix(LOOP_PREFIX): each["round"] for each in loops}
        return {loop: f"{ROUND_PREFIX}{loop}/{number}/" for loop, number in rounds.items()}


def _is_open_loop(stored: Json) -> bool:
    return stored["name"].startswith(LOOP_PREFIX) and not stored.get("finished")


def item_handler(function: Callable[[Failed], object], types: TaskTypes, tasks: Tasks) -> Handler:
    """Makes the user's function a handler of the jobs that a queue adds for it."""
    try:
        signature_of(function).bind(None)
    except TypeError:
        raise TypeError(f"a failure handler is a function that takes one Failed, not {function!r}") from None
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError(f"the failure handler {function!r} must not yield")

    async def read(item: Item[Any], blocking: bool) -> Failed:
        failed = Failed(item, types, await _read_steps(item, blocking))
        failed._tasks = tasks
        return failed

    def handle(item: Item[Any]) -> object:
        return function(finish(read(item, blocking=True)))

    async def handle_async(item: Item[Any]) -> object:
        returned: Any = function(await read(item, blocking=False))
        return await returned

    return handle_async if inspect.iscoroutinefunction(function) else handle


async def _read_steps(item: Item[Any], blocking: bool) -> list[Json] | QueratorError:
    """Returns the refusal if the steps are gone, because a handler that does not read them can still run."""
    if not (job := item._attempt.failed_job):
        raise Reject(f"only the queue can add jobs of the kind {item.kind!r}; this one names no failed job")
    steps: list[Json] = []
    call, pivot = StepCall(item, blocking), ""
    while job.get("has_checkpoints"):
        request = {"of_failed_job": True, "pivot": pivot}
        try:
            page = await call.answer(item._attempt.send("queue.checkpoints", request))
        except QueratorError as error:
            item.raise_if_cancelled()
            if error.code != 400:
                raise
            return error
        steps += page.get("items", ())
        if not (pivot := page.get("next", "")):
            break
    return steps
