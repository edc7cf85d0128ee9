"""Notices the async steps and waits that a handler cancels, or forgets to await."""

import asyncio
import functools
import weakref
from collections.abc import Callable, Coroutine
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from .._base.verdicts import Reject
from .checkpoints import prefixed
from .item import Item
from .replay_order import Turns
from .step_call import RunningStep, StepCall, in_step
from .wait_order import note_place, place_of

_Work = Coroutine[Any, Any, Any]
_PRUNE_EVERY = 1000


@dataclass(eq=False, slots=True)
class _Pending:
    name: str
    is_wait: bool
    unstarted: weakref.ref[_Work] | None = None
    task: asyncio.Task[Any] | None = None


class AsyncCalls:
    """The calls of one attempt. Owned by the handler's event loop."""

    def __init__(self) -> None:
        self._pending: set[_Pending] = set()
        self._dropped: list[str] = []
        self._rejected: set[asyncio.Task[Any]] = set()

    def watch(
        self, item: Item[Any], name: str, start: Callable[[], _Work], has_effect: bool, is_wait: bool
    ) -> _Work:
        self._pending.add(pending := _Pending(name, is_wait))
        work = self._run(item, pending, start, has_effect)
        outer = in_step.get()
        pending.unstarted = weakref.ref(work, lambda _: self._note_dropped(name, outer))
        return work

    def _note_dropped(self, name: str, outer: RunningStep | None) -> None:
        self._dropped.append(name)
        if outer:
            outer.has_inner_calls, outer.dropped_call = True, name

    async def _run(
        self, item: Item[Any], pending: _Pending, start: Callable[[], _Work], has_effect: bool
    ) -> Any:
        pending.unstarted, pending.task = None, asyncio.current_task()
        try:
            return await start()
        except GeneratorExit:
            raise
        except BaseException as error:
            call = StepCall(item, blocking=False)
            if isinstance(error, asyncio.CancelledError):
                if has_effect:
                    call.journal.errors.interrupt(call, pending.name, error)
                raise
            if isinstance(error, Reject):
                self._note_rejected()
            # A task group would cancel the running steps as soon as this task raises.
            if outer := call.enclosing:
                is_fatal = _is_in_task_group()
            else:
                is_fatal = call.attempt.is_failing or (isinstance(error, Reject) and _is_in_task_group())
            if is_fatal and not item.cancelled:
                with suppress(asyncio.CancelledError):  # The call already has its outcome.
                    if call.turns and not (outer or call.attempt.is_failing):
                        await _hold_rejection(call, call.turns, pending)
                    else:
                        await call.attempt.let_others_proceed(outer)
                    if not isinstance(error, Exception):  # The task with the step's error raises first.
                        await call.attempt.let_others_proceed(outer)
                item.raise_if_cancelled()
            raise
        finally:
            self._pending.discard(pending)

    def _note_rejected(self) -> None:
        if len(self._rejected) % _PRUNE_EVERY == 0:
            self._rejected = {each for each in self._rejected if not each.done() or _is_unread(each)}
        if task := asyncio.current_task():
            self._rejected.add(task)

    def require_none_dropped(self, call: StepCall) -> None:
        if self._dropped:
            call.reject_unawaited(self._dropped[0])

    def require_all_awaited(self, call: StepCall) -> None:
        for task in list(self._rejected):
            if _is_unread(task) and isinstance(error := task.exception(), Reject):
                call.fail(error)
        for pending in list(self._pending):
            if not (pending.is_wait and pending.task):
                call.reject_unawaited(pending.name)
            if not any(pending.task in each.ended_waits for each in call.journal.turns.values()):
                call.reject(
                    f"the wait {pending.name!r} was never awaited, or has lost a race; add await, give the "
                    "wait a timeout, or use wait_for_any for the first of several signals"
                )


async def _hold_rejection(call: StepCall, turns: Turns, pending: _Pending) -> None:
    """Returns when the other tasks are idle, and the earlier rejections have reached their task groups."""
    name = prefixed("querator:held-wait:" if pending.is_wait else "querator:held:", pending.name)
    with turns.holding(place := place_of(call, name)) as own:
        try:
            await call.attempt.let_others_proceed()
            while next(iter(turns.holds)) is not own:
                await call.attempt.let_others_proceed()
        finally:
            if not place:
                note_place(call, turns, name)


def _is_unread(task: asyncio.Task[Any]) -> bool:
    """Whether the task has an exception that nobody has read. asyncio has no public way to ask this."""
    return getattr(task, "_log_traceback", False)


def _is_in_task_group() -> bool:
    """A task group shows only in the callback that it adds to its tasks."""
    callbacks = getattr(asyncio.current_task(), "_callbacks", None) or ()
    return any("TaskGroup." in getattr(each, "__qualname__", "") for each, _ in callbacks)


def _watched(method: Callable[..., _Work], has_effect: bool, is_wait: bool = False) -> Any:
    @functools.wraps(method)
    def call(item: Item[Any], *args: object, **kwargs: object) -> _Work:
        calls = item._attempt.async_calls = item._attempt.async_calls or AsyncCalls()
        name = str(args[0] if args else kwargs.get("name", kwargs.get("names")))
        return calls.watch(item, name, functools.partial(method, item, *args, **kwargs), has_effect, is_wait)

    return call


class WatchedItem(Item[Any]):
    """The item of a running handler. An `async def` of `Item` cannot notice a call that is never awaited."""

    once_async = _watched(Item.once_async, has_effect=True)
    gather_async = _watched(Item.gather_async, has_effect=True)
    loop_async = _watched(Item.loop_async, has_effect=True)
    save_async = _watched(Item.save_async, has_effect=False)
    pause_async = _watched(Item.pause_async, has_effect=False, is_wait=True)
    wait_for_async = _watched(Item.wait_for_async, has_effect=False, is_wait=True)
    wait_for_any_async = _watched(Item.wait_for_any_async, has_effect=False, is_wait=True)
