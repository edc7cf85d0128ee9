"""Runs the jobs of a worker as Django tasks."""

from __future__ import annotations

import asyncio
import inspect
import os
import socket
from typing import Any

from asgiref.sync import async_to_sync
from django.tasks import TaskContext, TaskResult, TaskResultStatus
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.signals import task_finished, task_started
from django.utils.json import normalize_json

from .._base.log import warn_of
from .._base.outputs import Done
from .._base.returned_values import error_in
from .._base.verdicts import GiveBack, Reject, error_text, stored_rejection, verdict_of
from .._steps.attempt_end import conclude
from .._steps.attempt_state import Suspended
from .._steps.item import Item
from .._steps.unreadable_jobs import decoded, leave, read_payload
from .._transport.blocking_connection import finish
from .._values.loss_check import loss_in
from .._values.stored_values import write_value
from .._values.type_errors import unknown_problem
from . import _registry
from ._arguments import drop_retired, require_arguments, unknown_arguments
from ._ids import id_of
from ._options import Options
from ._records import HISTORY_NAME, History, as_enqueued, now, read_call, task_result, unknown_keys

_CANCEL_POLL_SECONDS = 0.1


class TaskHandler:
    """The worker's threads share it. An async task also has a thread, on which its queries run."""

    def __init__(self, backend: BaseTaskBackend, options: Options) -> None:
        self._alias = backend.alias
        self._sender = type(backend)
        self._max_attempts = options.max_attempts
        self._retired = options.retired
        self._worker_id = f"{socket.gethostname()[:50]}-{os.getpid()}"

    def handle(self, item: Item[bytes]) -> Done:
        if (task := _registry.find(item.kind)) is None:
            message = "no Django task has this name; the job is given back; is its module missing in IMPORTS?"
            warn_of(item, message, kind=item.kind)
            raise GiveBack(item._attempt.policy.unknown_delay)
        call = decoded(read_call, item.data)
        drop_retired(task, call, self._retired.get(item.kind, ()))
        if unknown := unknown_keys(item.data) + unknown_arguments(task, call):
            leave(item._call(blocking=True), "the payload", unknown_problem(unknown))
        if item._attempt.had_checkpoints:  # Django reports the TypeError of a new job.
            read_payload(item, require_arguments, task, call)
        task = as_enqueued(task, self._alias, item.queue, call)
        result_id = id_of(item.queue, item.origin, item.alias)
        history = item.saved(HISTORY_NAME, History(), returns=History)
        history.start(self._worker_id)
        _store(item, history)

        def result(status: TaskResultStatus, **ending: Any) -> TaskResult[..., Any]:
            return task_result(task, result_id, status, call, history, **ending)

        running = result(TaskResultStatus.RUNNING)
        task_started.send_robust(self._sender, task_result=running)
        has_run = False
        try:
            returned = _run_to_end(running, item)
            failure = error_in(returned)
            # These would end the attempt anyway, but only after `task_finished` had reported a success.
            item.raise_if_cancelled()
            if item._attempt.ending is not None:
                raise Suspended
            if failure is not None:
                raise failure
            has_run = True
            text = write_value("result", value := normalize_json(returned))
            if loss := loss_in(value, text, Any, "result"):
                raise TypeError(str(loss))
        except BaseException as error:
            # Receivers are called inside `except`, because Django's own receiver logs `sys.exc_info()`.
            if _is_interrupted(item, error):
                self._finished(result(TaskResultStatus.READY))
                raise
            history.fail(error, item.data)
            _store(item, history)
            if not has_run and self._is_retried(item, error):
                self._finished(result(TaskResultStatus.READY))
                raise
            self._finished(result(TaskResultStatus.FAILED, finished_at=now()))
            reason = error_text(verdict_of(error))
            rejection = stored_rejection(reason) if has_run else Reject(reason)
            rejection._logged = True
            raise rejection from error
        self._finished(result(TaskResultStatus.SUCCESSFUL, finished_at=now(), return_value=value))
        return Done(value)

    def _is_retried(self, item: Item[bytes], error: BaseException) -> bool:
        verdict = verdict_of(error)
        is_requested = verdict.delay is not None
        return verdict.action == "retry" and (is_requested or item.attempts < self._max_attempts)

    def _finished(self, result: TaskResult[..., Any]) -> None:
        task_finished.send_robust(self._sender, task_result=result)


def _store(item: Item[bytes], history: History) -> None:
    """`item.save` would count as the task having continued after a step's error."""
    finish(
        item._call(blocking=True).write(HISTORY_NAME, value=write_value("checkpoint", history), replace=True)
    )


def _is_interrupted(item: Item[bytes], error: BaseException) -> bool:
    """Whether the attempt has ended by a cancel, a lost lease, a wait or `GiveBack`, and has not failed."""
    return bool(item.cancelled or item._attempt.ending) or verdict_of(error).action == "release"


def _run_to_end(result: TaskResult[..., Any], item: Item[bytes]) -> object:
    """Raises a step's error even if the task has caught it, so that Django reports it as the task's own."""
    returned, raised = None, None
    try:
        returned = _run(result, item)
    except BaseException as error:
        raised = error
    for step in item._attempt.close():
        step.result()
    if (raised := finish(conclude(item, raised, blocking=True))) is not None:
        raise raised
    return returned


def _run(result: TaskResult[..., Any], item: Item[bytes]) -> object:
    args = [TaskContext(task_result=result), *result.args] if result.task.takes_context else result.args

    async def run_until_cancelled() -> object:
        watcher = asyncio.create_task(_forward_cancel(item, asyncio.current_task()))
        try:
            return await result.task.acall(*args, **result.kwargs)
        finally:
            watcher.cancel()

    if inspect.iscoroutinefunction(result.task.func):
        return async_to_sync(run_until_cancelled)()
    return result.task.call(*args, **result.kwargs)


async def _forward_cancel(item: Item[bytes], task: asyncio.Task[Any] | None) -> None:
    while not item.cancelled:
        await asyncio.sleep(_CANCEL_POLL_SECONDS)
    if task:
        task.cancel(item.cancelled)
