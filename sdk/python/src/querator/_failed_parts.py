"""`Failed.cancel_parts`: stops the parts of a failed job, and waits for those that are running."""

import asyncio

from ._connection import Json, MakeCall
from ._errors import QueratorError
from ._step_call import StepCall
from ._verdicts import Reject

_AT_REST = ("dead", "missing", "reporting", "cancelled", "completed")
"""A part in one of these states is not running, and does not start by itself."""
_PAUSE_SECONDS_MIN = 0.05
_PAUSE_SECONDS_MAX = 2.0


async def cancel_parts(call: MakeCall, handler: StepCall, job_id: str) -> None:
    await _require_still_failed(handler)
    queue = handler.item.queue
    fields = {"queue_name": queue, "ids": [job_id], "cancel_parts": True, "reason": "its workflow has failed"}
    _require_none_skipped(await call("queue.cancel", fields), "queue.cancel")
    pause = _PAUSE_SECONDS_MIN
    while await _may_run(call, queue, job_id):
        if handler.blocking:
            handler.item.sleep(pause)
        else:
            await asyncio.sleep(pause)
        pause = min(2 * pause, _PAUSE_SECONDS_MAX)


async def _require_still_failed(handler: StepCall) -> None:
    """After a redrive, the cancel would stop the job itself."""
    try:
        await handler.answer(handler.attempt.send("queue.checkpoints", {"of_failed_job": True}))
    except QueratorError as error:
        handler.item.raise_if_cancelled()
        if error.code != 400 or error.reason == "too-old":
            raise
        raise Reject(f"cannot cancel the parts of the failed job: {error}") from error


async def _may_run(call: MakeCall, queue: str, job_id: str) -> bool:
    pivot = 0
    while True:
        page = await call("queue.parts", {"queue_name": queue, "id": job_id, "open": True, "pivot": pivot})
        _require_none_skipped(page, "queue.stats")
        if not (parts := page.get("items")):
            return False
        if any(each["state"] not in _AT_REST for each in parts):
            return True
        pivot = parts[-1].get("part", 0) + 1


def _require_none_skipped(answer: Json, permission: str) -> None:
    if skipped := ", ".join(answer.get("skipped_queues", ())):
        raise PermissionError(
            f"parts may still be running, because the API key lacks {permission} for {skipped}"
        )
