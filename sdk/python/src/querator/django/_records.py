"""What a `TaskResult` is made of: the job's payload, and a checkpoint about its attempts."""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from datetime import datetime
from traceback import format_exception
from typing import Any

from django.conf import settings
from django.tasks import Task, TaskResult, TaskResultStatus
from django.tasks.base import TaskError
from django.utils import timezone

from .._base import Json
from .._base.error_text import without_credentials
from .._steps.checkpoints import DJANGO_HISTORY
from .._values.job_handles import HANDLE_KINDS, HandleKind
from .._values.payloads import decode, to_json
from .._values.unknown_fields import unknown_fields
from . import _registry

HISTORY_NAME = DJANGO_HISTORY

# Together these keep a history below the 64 KiB of a checkpoint.
_WORKERS_MAX = 100
_ERRORS_MAX = 10
_ERRORS_BYTES_MAX = 40_000
_CALL_BYTES_MAX = 8_000
_TRACEBACK_CHARACTERS_MAX = 6_000


@dataclass
class Call:
    """The payload of a job. All fields are optional, so that schedules and other producers can write it."""

    args: list[Any] = field(default_factory=list)
    kwargs: dict[str, Any] = field(default_factory=dict)
    priority: int | None = None
    run_after: datetime | None = None
    enqueued_at: datetime | None = None


def read_call(payload: bytes) -> Call:
    call: Call = decode(payload or b"{}", "json", Call)
    if abs(call.priority or 0) > 100:
        raise ValueError(f"priority must be from -100 to 100, not {call.priority}")
    return call


def unknown_keys(payload: bytes) -> list[str]:
    """What `read_call` drops, as when a schedule has its arguments outside `kwargs`."""
    return list(unknown_fields(json.loads(payload or b"{}"), (Call,)))


@dataclass
class History:
    """What Django reports about a task's attempts, and a node does not record by itself."""

    attempts: int = 0
    started_at: datetime | None = None
    last_attempted_at: datetime | None = None
    worker_ids: list[str] = field(default_factory=list)
    errors: list[TaskError] = field(default_factory=list)
    last_failed: bool = False
    payload: str = ""
    """A copy of a failed job's payload if that is small, since the original moves to a dead-letter queue."""

    def start(self, worker_id: str) -> None:
        self.attempts += 1
        self.last_attempted_at = now()
        self.started_at = self.started_at or self.last_attempted_at
        self.worker_ids = [*self.worker_ids, worker_id][-_WORKERS_MAX:]
        self.last_failed = False

    def fail(self, error: BaseException, payload: bytes) -> None:
        self.last_failed = True
        self.errors.append(task_error(error))
        while len(self.errors) > _ERRORS_MAX or _size(self.errors) > _ERRORS_BYTES_MAX:
            del self.errors[0]
        if _size(text := payload[:_CALL_BYTES_MAX].decode(errors="replace")) <= _CALL_BYTES_MAX:
            self.payload = text


def task_error(error: BaseException) -> TaskError:
    text = "".join(format_exception(error))
    text = without_credentials(text).encode(errors="replace").decode()
    if len(text) > _TRACEBACK_CHARACTERS_MAX:
        half = _TRACEBACK_CHARACTERS_MAX // 2
        text = f"{text[:half]}\n  ...\n{text[-half:]}"
    path = f"{type(error).__module__}.{type(error).__qualname__}"
    return TaskError(exception_class_path=path, traceback=text)


def as_enqueued(task: Task[..., Any], backend: str, queue: str, call: Call) -> Task[..., Any]:
    """Repeats the producer's `using`."""
    run_after = _for_django(call.run_after)
    return task.using(backend=backend, queue_name=queue, priority=call.priority, run_after=run_after)


def task_result[**P, R](
    task: Task[P, R],
    result_id: str,
    status: TaskResultStatus,
    call: Call,
    history: History,
    *,
    finished_at: datetime | None = None,
    return_value: object = None,
) -> TaskResult[P, R]:
    result = TaskResult(
        task=task,
        id=result_id,
        status=status,
        enqueued_at=_for_django(call.enqueued_at),
        started_at=_for_django(history.started_at),
        last_attempted_at=_for_django(history.last_attempted_at),
        finished_at=_for_django(finished_at),
        args=call.args,
        kwargs=call.kwargs,
        backend=task.backend,
        errors=list(history.errors),
        # Django counts the attempts by this list.
        worker_ids=[""] * (history.attempts - len(history.worker_ids)) + history.worker_ids,
    )
    object.__setattr__(result, "_return_value", return_value)  # Django's own backends set it this way.
    return result


def now() -> datetime:
    return aware(timezone.now())


def aware(time: datetime) -> datetime:
    """Without `USE_TZ`, an application's times are naive, and are in its `TIME_ZONE`."""
    return time if timezone.is_aware(time) else timezone.make_aware(time, timezone.get_default_timezone())


def _for_django(time: datetime | None) -> datetime | None:
    if time is None:
        return None
    return (
        aware(time) if settings.USE_TZ else timezone.make_naive(aware(time), timezone.get_default_timezone())
    )


def _size(value: object) -> int:
    return len(to_json(value).encode())


def _write_result(result: TaskResult[..., Any]) -> Json:
    task = result.task
    call = Call(result.args, result.kwargs, task.priority, task.run_after, result.enqueued_at)
    return {
        "backend": result.backend,
        "queue_name": task.queue_name,
        "id": result.id,
        "task": _registry.kind_of(task),
        "call": call,
    }


def _read_result(fields: Json) -> TaskResult[..., Any]:
    """The result as `enqueue` has returned it. `refresh` reads its current state."""
    if (task := _registry.find(fields["task"])) is None:
        raise LookupError(f"no Django task is named {fields['task']!r}; is its module missing in IMPORTS?")
    call = read_call(to_json(fields["call"]).encode())
    task = as_enqueued(task, fields["backend"], fields["queue_name"], call)
    return task_result(task, fields["id"], TaskResultStatus.READY, call, History())


HANDLE_KINDS["backend"] = HandleKind(TaskResult, _write_result, _read_result)
