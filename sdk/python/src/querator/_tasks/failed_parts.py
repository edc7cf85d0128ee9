"""`Failed.cancel_parts`: stops the parts of a failed job, and waits for those that are running."""

import asyncio

from .._base.errors import QueratorError
from .._base.verdicts import Reject
from .._steps.step_call import StepCall
from .._transport.connection import MakeCall

_PAUSE_SECONDS_MIN = 0.05
_PAUSE_SECONDS_MAX = 2.0


async def cancel_parts(call: MakeCall, handler: StepCall, job_id: str) -> None:
    queue = handler.item.queue
    fields = {"queue_name": queue, "ids": [job_id], "cancel_parts": True, "reason": "its workflow has failed"}
    pause = _PAUSE_SECONDS_MIN
    while True:
        await _require_still_failed(handler)
        answer = await call("queue.cancel", fields)
        if skipped := ", ".join(answer.get("skipped_queues", ())):
            raise PermissionError(
                f"parts may still be running, because the API key lacks queue.cancel for {skipped}"
            )
        if not answer.get("parts_open"):
            return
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
        if error.code != 400:
            raise
        raise Reject(f"cannot cancel the parts of the failed job: {error}") from error
