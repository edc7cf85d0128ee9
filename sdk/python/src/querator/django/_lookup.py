"""Reads the state of a task from the outbox or from a node."""

import base64
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime

from django.tasks import TaskResultStatus

from .._base import Json
from .._base.durations import parse_time
from .._base.errors import QueratorError
from .._base.parts import read_value
from .._client.client import Client
from .._client.results import Dead, JobCancelled
from .._values.stored_values import read_typed
from ._records import HISTORY_NAME, Call, History, read_call, task_error

_STATUS_BY_STATE = {
    "leased": TaskResultStatus.RUNNING,
    "completed": TaskResultStatus.SUCCESSFUL,
    "dead": TaskResultStatus.FAILED,
}


@dataclass
class Found:
    kind: str
    status: TaskResultStatus
    call: Call
    history: History
    finished_at: datetime | None = None
    return_value: object = None


def find_in_outbox(database: str, queue: str, alias: str) -> Found | None:
    from .models import Outbox  # Django may load the backend before the apps are ready.

    row = Outbox.objects.using(database).filter(queue=queue, options__contains=f'"{alias}"').first()
    if row is None:
        return None
    found = Found(row.kind or "", TaskResultStatus.READY, _call((row.payload or "").encode()), History())
    if row.error:
        found.status = TaskResultStatus.FAILED
        found.history.errors.append(
            task_error(QueratorError(f"the outbox row was refused: {row.error}", 400))
        )
    return found


def find_in_queue(client: Client, job: Json) -> Found | None:
    if not (answer := _unless_unknown(client, "storage/items.find", job)):
        return None
    item, status = answer["item"], _STATUS_BY_STATE.get(answer["state"], TaskResultStatus.READY)
    origin = item.get("origin", item["id"])
    history = _history(client, job["queue_name"], origin) if item.get("has_checkpoints") else History()
    payload = base64.b64decode(item.get("payload", "")) or history.payload.encode()
    call = _call(payload or _dead_letter(client, answer.get("dead_queue", ""), origin))
    call.enqueued_at = call.enqueued_at or parse_time(item["created_at"])
    if status == TaskResultStatus.RUNNING and (history.last_failed or not history.attempts):
        status = TaskResultStatus.READY  # A worker holds the job, but is not inside the task.
    if status == TaskResultStatus.FAILED:
        _explain_death(item, history)
    finished_at = parse_time(item["ended_at"]) if "ended_at" in item else None
    return Found(item.get("kind", ""), status, call, history, finished_at, read_value(item.get("result", "")))


def _explain_death(item: Json, history: History) -> None:
    """Adds an error if the task did not fail by an exception of its own."""
    reason, text = item.get("dead_reason", ""), item.get("error", "")
    if reason == "cancelled":
        history.errors.append(task_error(JobCancelled(reason, text)))
    elif reason == "expired" or not history.last_failed:
        history.errors.append(task_error(Dead(reason, text)))


def _history(client: Client, queue: str, origin: str) -> History:
    request = {"queue_name": queue, "id": origin}
    while True:
        page = _unless_unknown(client, "queue.checkpoints", request)
        for each in page.get("items", ()):
            if each["name"] == HISTORY_NAME and not each.get("signal"):
                history: History = read_typed(each["value"], History)
                return history
        if not page.get("next"):
            return History()
        request["pivot"] = page["next"]


def _dead_letter(client: Client, dead_queue: str, origin: str) -> bytes:
    """A result is still useful without its arguments, so the dead letter may be deleted or forbidden."""
    if dead_queue:
        with suppress(QueratorError):
            answer = client.call("storage/items.find", {"queue_name": dead_queue, "id": origin})
            return base64.b64decode(answer["item"].get("payload", ""))
    return b""


def _call(payload: bytes) -> Call:
    try:
        return read_call(payload)
    except ValueError, TypeError:  # The worker rejects such a job, and its error says why.
        return Call()


def _unless_unknown(client: Client, name: str, fields: Json) -> Json:
    try:
        return client.call(name, fields)
    except QueratorError as error:
        if error.code != 400 and error.reason != "no-queue":
            raise
        return {}
