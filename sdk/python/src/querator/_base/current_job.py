"""Tracks which job the current thread or asyncio task is handling.

A context can outlive its job, or serve other jobs: a pool's thread or process keeps the context in which it
was started, and so does a background task. None of them may take another job for its own.
"""

import functools
import os
import sys
import threading
from contextlib import suppress
from contextvars import Context, ContextVar, copy_context
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from .._steps.item import Item


class HandlerCall:
    """A context manager around one call of a handler. All copies of the handler's context share it."""

    __slots__ = ("_token", "is_batch", "item")

    def __init__(self, item: Item[Any] | None) -> None:
        self.item = item
        """It is `None` for a batch, and after the call has ended."""
        self.is_batch = item is None

    def __enter__(self) -> None:
        self._token = _call.set(self)

    def __exit__(self, *_: object) -> None:
        self.item = None
        with suppress(ValueError):  # The garbage collector closes an abandoned handler in another context.
            _call.reset(self._token)


_call: ContextVar[HandlerCall | None] = ContextVar("querator_call", default=None)

if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=functools.partial(_call.set, None))


def running_item() -> Item[Any] | None:
    call = _call.get()
    return call.item if call else None


def in_batch_handler() -> bool:
    call = _call.get()
    return call is not None and call.is_batch


def lasting_context() -> Context:
    """A copy of the context that keeps its item after the call, for logging the call's failure."""
    context = copy_context()
    if item := running_item():
        context.run(_call.set, HandlerCall(item))
    return context


@functools.cache
def keep_jobs_out_of_new_threads() -> None:
    """Makes a thread that a job starts begin with an empty context, unless it is given one.

    With `thread_inherit_context`, a shared pool would run every job's functions with the item, the trace and
    the log fields of the job that has started its thread. Nothing distinguishes such a context from one that
    was passed on purpose, and Python has no hook for the start of a thread, so this wraps `Thread.start`.
    """
    if not sys.flags.thread_inherit_context:
        return
    start = threading.Thread.start

    @functools.wraps(start)
    def start_outside_job(thread: Any) -> None:
        if _call.get() and thread._context is None:
            thread._context = Context()
        start(thread)

    threading.Thread.start = start_outside_job  # type: ignore[method-assign, assignment]
