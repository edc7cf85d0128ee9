"""Waits for the result of an item."""

import math
import time
from collections.abc import Callable
from typing import Any

from ._connection import MakeCall
from ._durations import Duration, as_text, seconds
from ._parts import read_value

_WAIT_SECONDS = 20.0


class Dead(Exception):
    """The item has died, so it has no result."""

    def __init__(self, reason: str, error: str) -> None:
        super().__init__(reason, error)
        self.reason = reason
        """`attempts`, `expired` or `rejected`."""
        self.error = error
        """The error of the last attempt."""

    def __str__(self) -> str:
        return f"the item is dead ({self.reason}): {self.error}".removesuffix(": ")


class Gone(Exception):
    """The item never existed, was removed, or ended more than the queue's `keep` ago."""


async def wait_for_result(
    call: MakeCall,
    queue: str,
    item_id: str,
    timeout: Duration | None,
    on_progress: Callable[[str], object] | None,
) -> Any:
    deadline = math.inf if timeout is None else time.monotonic() + seconds("timeout", timeout)
    # The first call for progress returns at once, with the token for the next.
    seen, progress = "", ""
    while True:
        fields = {"queue_name": queue, "id": item_id}
        wait = min(deadline - time.monotonic(), _WAIT_SECONDS)
        if wait > 0.05 and (seen or not on_progress):
            fields["request_timeout"] = as_text("timeout", wait)
        if on_progress and seen:
            fields["seen"] = seen
        answer = await call("queue.wait", fields)
        item, state, seen = answer.get("item", {}), answer["state"], answer.get("seen", "")
        if state == "completed":
            return read_value(item.get("result", ""))
        if state == "dead":
            raise Dead(item.get("dead_reason", ""), item.get("error", ""))
        if state == "gone":
            raise Gone(f"the queue {queue!r} has no item {item_id!r}, or no longer keeps it")
        if on_progress and item.get("progress", "") not in ("", progress):
            on_progress(progress := item["progress"])
        if wait <= 0.05:
            raise TimeoutError(f"the item {item_id!r} is still {state}")
