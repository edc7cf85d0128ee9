"""The calls that name a job by the id from `produce`, or by its alias."""

import uuid
from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Literal

from .._base import Json
from .._base.durations import Duration
from .._base.errors import QueratorError
from .._base.log import warn
from .._base.parts import read_value
from .._transport.connection import MakeCall
from .._values.stored_values import write_value
from .batching import ITEMS_MAX
from .items import write_delay
from .results import gone

CancelState = Literal["cancelled", "cancelling", "completed", "dead", "gone"]
JobStatus = Literal[
    "waiting",
    "scheduled",
    "leased",
    "waiting_for_parts",
    "waiting_for_signal",
    "sleeping",
    "cancelling",
    "cancelled",
    "completed",
    "dead",
    "redriven",
    "gone",
]
JobPhase = Literal[
    "waiting",
    "delayed",
    "retrying",
    "leased",
    "cancelling",
    "waiting_for_parts",
    "waiting_for_signal",
    "sleeping",
    "dead_lettering",
    "redriving",
    "completed",
    "dead",
    "cancelled",
    "gone",
]


@dataclass(frozen=True)
class JobInfo:
    """The current state of a job."""

    id: str
    """The id that the producer got. Empty for an unknown alias."""
    status: JobStatus
    """`leased` while it runs, `scheduled` during a delay or a back-off, and `gone` if it is unknown."""
    kind: str = ""
    attempts: int = 0
    progress: str = ""
    error: str = ""
    """The error of the last failed attempt, or the reason for cancelling."""
    dead_queue: str = ""
    """For a dead job, the dead-letter queue that has its payload."""
    awaited_signals: tuple[str, ...] = ()
    """The names of the signals that the job is waiting for."""
    # It is not compared, so that a JobInfo that a program builds without it still equals a found one.
    phase: JobPhase = field(default="gone", compare=False)
    """Unlike `status`, it tells a delay from a back-off, and is the same with and without a group."""
    handler_job: str = field(default="", compare=False)
    """For a dead or cancelled job, the id of the job that was added for its failure handler."""


@dataclass(frozen=True)
class Signal:
    """What a job has stored under the name of a signal. The first write wins."""

    value: Any
    created: bool
    """This call stored the value. It is also false if the client had to repeat a call that had succeeded."""
    timed_out: bool
    """The signal came too late, because the job had stopped waiting for it."""
    job_dead: bool = False
    """The job is dead. It gets the signal if you resume it, but not if you restart it."""


@dataclass(frozen=True)
class OpenPart:
    """A part that its job is still waiting for."""

    number: int
    queue: str
    origin: str
    """Empty while the part is on its way to its queue."""
    state: str
    attempts: int
    progress: str
    error: str
    dead_queue: str
    """For a dead part of a split with `require_success`, the dead-letter queue to redrive it from."""


def new_alias() -> str:
    """Returns a random alias, by which you can wait for a job that has no id yet, as in the outbox."""
    return str(uuid.uuid4())


def job_fields(queue: str, item_id: str, alias: str) -> Json:
    if not isinstance(item_id, str) or not isinstance(alias, str) or bool(item_id) == bool(alias):
        raise ValueError(f"give either the id of a job or its alias as text, not {item_id!r} and {alias!r}")
    return {"queue_name": queue, "alias": alias} if alias else {"queue_name": queue, "id": item_id}


async def find_job(call: MakeCall, job: Json) -> JobInfo:
    try:
        answer = await call("storage/items.find", job)
    except QueratorError as error:
        if error.reason != "no-item":
            raise
        return JobInfo(job.get("id", ""), "gone")
    item = answer["item"]
    return JobInfo(
        item.get("origin", item["id"]),
        answer["status"],
        item.get("kind", ""),
        item.get("attempts", 0),
        item.get("progress", ""),
        item.get("error", ""),
        answer.get("dead_queue", ""),
        tuple(item.get("until", ())),
        item["phase"],
        item.get("handler_job", ""),
    )


async def cancel_job(call: MakeCall, job: Json, reason: str) -> CancelState:
    fields = {"queue_name": job["queue_name"], "ids": [job["id"]]} if "id" in job else job
    return (await _cancel(call, fields, reason))[0]


async def cancel_jobs(call: MakeCall, queue: str, ids: Iterable[str], reason: str) -> list[CancelState]:
    if isinstance(ids, str):
        raise TypeError("ids must be a list of ids; use cancel for one job")
    ids, states = list(ids), []
    for start in range(0, len(ids), ITEMS_MAX):
        states += await _cancel(call, {"queue_name": queue, "ids": ids[start : start + ITEMS_MAX]}, reason)
    return states


async def _cancel(call: MakeCall, fields: Json, reason: str) -> list[CancelState]:
    answer = await call("queue.cancel", {**fields, "reason": reason})
    if skipped := answer.get("skipped_queues"):
        warn("parts keep running in queues in which the API key may not cancel", queues=skipped)
    return [each["state"] for each in answer["items"]]


async def signal_job(call: MakeCall, job: Json, name: str, value: object) -> Signal:
    answer = await call(
        "queue.signal", {**job, "name": name, "value": write_value("signal", value) or "null"}
    )
    return Signal(
        read_value(answer.get("value", "")),
        answer.get("created", False),
        answer.get("timed_out", False),
        answer.get("job_dead", False),
    )


async def reschedule_job(call: MakeCall, job: Json, delay: Duration | datetime) -> bool:
    when = write_delay(delay)
    if not (item_id := job.get("id") or (await find_job(call, job)).id):
        raise gone(job)
    answer = await call("storage/items.run", {"queue_name": job["queue_name"], "ids": [item_id], **when})
    if answer.get("not_found"):
        raise gone(job)
    return not answer.get("skipped")


async def list_open_parts(call: MakeCall, job: Json) -> list[OpenPart]:
    parts: list[OpenPart] = []
    skipped: set[str] = set()
    while True:
        page = await call("queue.parts", {**job, "open": True, "pivot": parts[-1].number + 1 if parts else 0})
        skipped.update(page.get("skipped_queues", ()))
        if not page.get("items"):
            break
        parts += map(_read_open_part, page["items"])
    if skipped:
        warn("parts are left out in queues that the API key may not read", queues=sorted(skipped))
    return parts


def _read_open_part(fields: Json) -> OpenPart:
    return OpenPart(
        number=fields.get("part", 0),
        queue=fields.get("queue_name", ""),
        origin=fields.get("origin", ""),
        state=fields.get("state", ""),
        attempts=fields.get("attempts", 0),
        progress=fields.get("progress", ""),
        error=fields.get("error", ""),
        dead_queue=fields.get("dead_queue", ""),
    )
