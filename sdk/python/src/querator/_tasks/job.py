"""The handle of a task's job."""

from collections.abc import Callable
from datetime import datetime
from typing import TYPE_CHECKING, Any, Generic, TypeVar, cast
from weakref import WeakValueDictionary

from .._base import Json
from .._base.current_job import running_item
from .._base.durations import Duration
from .._base.parts import read_value
from .._client.jobs import CancelState, JobInfo, JobPhase, JobStatus, Signal, find_job, job_fields
from .._client.outbox_wait import after_outbox
from .._client.results import wait_for_result
from .._transport.blocking_connection import finish
from .._transport.connection import MakeCall
from .._values.job_handles import HANDLE_KINDS, HandleKind
from .._values.loss_check import UNDECLARED, loss_in
from .._values.stored_values import write_value
lazy from .tasks import Tasks

R_co = TypeVar("R_co", covariant=True)
_FROM_CELERY = {"get": "result()", "state": "status()", "ready": "status()", "revoke": "cancel()"}

tasks_by_queue: WeakValueDictionary[str, Tasks] = WeakValueDictionary()
"""Supplies the client and the result type of a handle that a step has stored."""


class Job(Generic[R_co]):
    """One call of a task (Celery: `AsyncResult`). `Task.enqueue` and `Task.job` return it.

    `Client` has methods of the same names, and explains them.
    """

    queue: str
    id: str
    """The id stays the same through retries and redrives. It is empty if the job is known by its alias."""
    alias: str
    """Set if the job is known by its alias."""
    duplicate: bool
    """Nothing was added because the job is `unique`, and this is the existing job."""

    def __init__(
        self,
        tasks: Tasks,
        returns: Any,
        job_id: str,
        alias: str = "",
        duplicate: bool = False,
        task: str = "",
    ) -> None:
        self.queue, self.id, self.alias, self.duplicate = tasks.queue, job_id, alias, duplicate
        self._tasks = tasks
        self._returns = returns
        self._task = task

    if not TYPE_CHECKING:  # Type checkers would otherwise accept every attribute.

        def __getattr__(self, name: str) -> object:
            advice = f"; use {_FROM_CELERY[name]}" if name in _FROM_CELERY else ""
            raise AttributeError(f"'Job' object has no attribute {name!r}{advice}")

    def __repr__(self) -> str:
        return f"<Job {self.id or self.alias!r} in {self.queue!r}>"

    def result(
        self, timeout: Duration | None = None, *, on_progress: Callable[[str], object] | None = None
    ) -> R_co:
        """Waits for the task's return value. Raises `Dead`, `JobCancelled`, `Gone` or `TimeoutError`."""
        job, run = job_fields(self.queue, self.id, self.alias), self._tasks.client._run_calls
        return cast(R_co, run(self._result, job, timeout, on_progress))

    def status(self) -> JobStatus:
        """The job's current status. `Client.find` has more details."""
        return finish(self._find(blocking=True)).status

    def phase(self) -> JobPhase:
        """Where the job is in its life cycle. Unlike `status`, it tells a delay from a back-off."""
        return finish(self._find(blocking=True)).phase

    def cancel(self, reason: str = "") -> CancelState:
        """Cancels the job and its parts (Celery: `revoke`)."""
        job_id, alias = finish(self._target(blocking=True))
        return self._tasks.client.cancel(self.queue, job_id, alias=alias, reason=reason)

    def signal(self, name: str, value: object = None) -> Signal:
        """Sends a value to the job's `item.wait_for(name)`."""
        value = self._checked_signal(name, value)
        job_id, alias = finish(self._target(blocking=True))
        return self._tasks.client.signal(self.queue, job_id, name, value, alias=alias)

    def awaited_signals(self) -> list[str]:
        """The names of the signals that the job is waiting for now."""
        return list(finish(self._find(blocking=True)).awaited_signals)

    def reschedule(self, delay: Duration | datetime) -> bool:
        """Moves a waiting or delayed job to another time. Returns false if it is in another state."""
        job_id, alias = finish(self._target(blocking=True))
        return self._tasks.client.reschedule(self.queue, job_id, delay, alias=alias)

    async def result_async(
        self, timeout: Duration | None = None, *, on_progress: Callable[[str], object] | None = None
    ) -> R_co:
        """`result` for asyncio."""
        job, run = job_fields(self.queue, self.id, self.alias), self._tasks.async_client._run_calls
        return cast(R_co, await run(self._result, job, timeout, on_progress))

    async def status_async(self) -> JobStatus:
        """`status` for asyncio."""
        return (await self._find(blocking=False)).status

    async def phase_async(self) -> JobPhase:
        """`phase` for asyncio."""
        return (await self._find(blocking=False)).phase

    async def cancel_async(self, reason: str = "") -> CancelState:
        """`cancel` for asyncio."""
        job_id, alias = await self._target(blocking=False)
        return await self._tasks.async_client.cancel(self.queue, job_id, alias=alias, reason=reason)

    async def signal_async(self, name: str, value: object = None) -> Signal:
        """`signal` for asyncio."""
        value = self._checked_signal(name, value)
        job_id, alias = await self._target(blocking=False)
        return await self._tasks.async_client.signal(self.queue, job_id, name, value, alias=alias)

    async def awaited_signals_async(self) -> list[str]:
        """`awaited_signals` for asyncio."""
        found = await self._find(blocking=False)
        return list(found.awaited_signals)

    async def reschedule_async(self, delay: Duration | datetime) -> bool:
        """`reschedule` for asyncio."""
        job_id, alias = await self._target(blocking=False)
        return await self._tasks.async_client.reschedule(self.queue, job_id, delay, alias=alias)

    async def _result(
        self, call: MakeCall, job: Json, timeout: Duration | None, on_progress: Callable[[str], object] | None
    ) -> Any:
        arguments = job, timeout, on_progress, self._returns, self._require_kind
        if self.alias:
            return await after_outbox(call, wait_for_result, *arguments)
        return await wait_for_result(call, *arguments)

    async def _find(self, blocking: bool) -> JobInfo:
        tasks = self._tasks
        if self.alias:
            job = job_fields(self.queue, self.id, self.alias)
            if blocking:
                return self._own(tasks.client._run_calls(after_outbox, find_job, job))
            return self._own(await tasks.async_client._run_calls(after_outbox, find_job, job))
        if blocking:
            return self._own(tasks.client.find(self.queue, self.id, alias=self.alias))
        return self._own(await tasks.async_client.find(self.queue, self.id, alias=self.alias))

    async def _target(self, blocking: bool) -> tuple[str, str]:
        """The id or alias for a call that changes the job. A checked alias is replaced, since it can move."""
        if self.alias and (found := await self._find(blocking)).id:
            return found.id, ""
        return self.id, self.alias

    def _own(self, found: JobInfo) -> JobInfo:
        if found.status != "gone":
            self._require_kind(found.kind)
        return found

    def _require_kind(self, kind: str) -> None:
        if self.alias and self._task and kind != self._task:
            raise LookupError(
                f"the alias {self.alias!r} belongs to a job of the kind {kind!r}, not {self._task!r}; "
                "give each task its own aliases, or use tasks.job for a job of any kind"
            )

    def _checked_signal(self, name: str, value: object) -> object:
        task = self._tasks._by_name.get(self._task)
        policy = task._policy if task else self._tasks._policy
        text = write_value("signal", value, named_zones=policy.named_zones)
        if loss := loss_in(value, text, UNDECLARED, "signal"):
            raise TypeError(str(loss))
        return read_value(text) if policy.named_zones else value


def _write_job(job: Job[Any]) -> Json:
    tasks_by_queue[job.queue] = job._tasks
    return {
        "queue": job.queue,
        "id": job.id,
        "alias": job.alias,
        "duplicate": job.duplicate,
        "task": job._task,
    }


def _read_job(fields: Json) -> Job[Any]:
    from .tasks import Tasks

    # A module that only the step imports is not loaded in a replay.
    if not (tasks := tasks_by_queue.get(fields["queue"])):
        own = tasks_by_queue.get(item.queue) if (item := running_item()) else None
        tasks = Tasks(fields["queue"], client=own.client if own else None)
    task = tasks._by_name.get(name := fields.get("task", ""))
    returns = task._types.result if task else Any
    return Job(
        tasks, returns, fields.get("id", ""), fields.get("alias", ""), fields.get("duplicate", False), name
    )


HANDLE_KINDS["queue"] = HandleKind(Job, _write_job, _read_job)
