"""Waits for the result of an item."""

import math
import time
from collections.abc import Callable
from typing import Any

from .._base import Json
from .._base.current_job import running_item
from .._base.durations import Duration, as_text, seconds
from .._base.log import warn_once
from .._transport.connection import MakeCall
from .._values.stored_values import read_typed

_WAIT_SECONDS = 20.0
_WAIT_SECONDS_IN_HANDLER = 1.0  # A blocked thread notices a cancel only between two calls.


class Dead(Exception):
    """The item has died, so it has no result."""

    def __init__(self, reason: str, error: str) -> None:
        super().__init__(reason, error)
        self.reason = reason
        """`attempts`, `expired`, `rejected` or `cancelled`."""
        self.error = error
        """The error of the last attempt."""

    def __str__(self) -> str:
        return f"the item is dead ({self.reason}): {self.error}".removesuffix(": ")


class JobCancelled(Dead):
    """The job was cancelled. It is a `Dead` whose `error` is the reason that was given."""

    def __str__(self) -> str:
        return f"the job was cancelled: {self.error}".removesuffix(": ")


class Gone(Exception):
    """The item never existed, was removed, or ended more than the queue's `keep` ago."""


def gone(job: Json) -> Gone:
    return Gone(f"the queue {job['queue_name']!r} has no item {_name_of(job)!r}, or no longer keeps it")


def _name_of(job: Json) -> object:
    return job.get("id", job.get("alias"))


async def wait_for_result(
    call: MakeCall,
    job: Json,
    timeout: Duration | None,
    on_progress: Callable[[str], object] | None,
    returns: Any = Any,
    check_kind: Callable[[str], None] | None = None,
) -> Any:
    deadline = math.inf if timeout is None else time.monotonic() + seconds("timeout", timeout)
    # The first call for progress returns at once, with the token for the next.
    state, seen, progress = "", "", ""
    if (caller := running_item()) and deadline > time.monotonic():
        message = "a handler waits for the result of another job, which occupies its slot"
        warn_once(
            f"{message} and can deadlock the worker; use item.gather", queue=caller.queue, kind=caller.kind
        )
    while True:
        if caller:
            caller.raise_if_cancelled()
        fields = dict(job)
        wait = min(deadline - time.monotonic(), _WAIT_SECONDS_IN_HANDLER if caller else _WAIT_SECONDS)
        if wait > 0.05 and (state or not on_progress):
            fields["request_timeout"] = as_text("timeout", wait)
        if on_progress and seen:
            fields["seen"] = seen
        answer = await call("queue.wait", fields)
        item, state, seen = answer.get("item", {}), answer["state"], answer.get("seen", "")
        if check_kind and item.get("id"):
            check_kind(item.get("kind", ""))
        if state == "completed":
            return read_typed(item.get("result", ""), returns)
        if state == "dead":
            reason = item.get("dead_reason", "")
            raise (JobCancelled if reason == "cancelled" else Dead)(reason, item.get("error", ""))
        if state == "gone":
            if "id" in job or wait <= 0.05:
                raise gone(job)
            seen = seen or "gone"  # The job may be in an outbox. Its arrival changes the token.
        if on_progress and item.get("progress", "") not in ("", progress):
            on_progress(progress := item["progress"])
        if wait <= 0.05:
            raise TimeoutError(f"the item {_name_of(job)!r} is still {state}")
