"""The backend for `django.tasks`."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import UTC, datetime, timedelta
from functools import cached_property
from typing import Any

from django.core import checks
from django.core.exceptions import ImproperlyConfigured
from django.tasks import DEFAULT_TASK_QUEUE_NAME, Task, TaskResult, TaskResultStatus
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.exceptions import InvalidTask, TaskResultDoesNotExist
from django.tasks.signals import task_enqueued

from .._base import Json
from .._base.durations import Duration
from .._base.errors import QueratorError
from .._client.client import Client
from .._client.items import NewItem
from .._client.outbox import write_row
from .._steps.policy import Policy
from .._worker.handlers import Middleware
from .._worker.worker import Worker
from . import _registry
from ._arguments import check_arguments
from ._commit import after_commits, open_transactions
from ._handler import TaskHandler
from ._ids import job_of, new_id, short_name
from ._lookup import Found, find_in_outbox, find_in_queue
from ._options import Options
from ._records import Call, History, as_enqueued, aware, now, task_result

# The lowest Django priority of Querator's priorities 1 to 4.
_PRIORITY_BOUNDS = (50, 1, 0, -49)


class QueratorBackend(BaseTaskBackend):
    """Stores Django tasks in Querator. `manage.py querator_worker` runs them.

    A job's queue is the task's `queue_name`, its `kind` is the `module_path`, and its alias is the id of
    the `TaskResult`.
    """

    supports_defer = True
    supports_async_task = True
    supports_get_result = True
    supports_priority = True

    @cached_property
    def _options(self) -> Options:
        """They are read on first use, so that `check` can report a mistake."""
        return Options(self.alias, self.options)

    @property
    def client(self) -> Client:
        """The client, for what Django has no API for: `client.cancel(queue, alias=result.id)`."""
        return self._options.client

    def validate_task(self, task: Task[..., Any]) -> None:
        super().validate_task(_with_time(task, now()))
        if not self.queues and short_name(task.queue_name) != task.queue_name:
            raise InvalidTask(
                f"The queue {task.queue_name!r} must be listed in QUEUES, or have a name of up to 35 ASCII "
                "letters, digits, dots, hyphens and underscores."
            )
        _registry.register(task)

    def enqueue[**P, R](self, task: Task[P, R], args: list[Any], kwargs: dict[str, Any]) -> TaskResult[P, R]:
        self.validate_task(task)
        if task.backend != self.alias:
            task = task.using(backend=self.alias)
        enqueued_at = now()
        task = _with_time(task, enqueued_at)
        run_after = aware(task.run_after) if task.run_after else None
        call = Call(args, kwargs, int(task.priority), run_after, enqueued_at)
        priority = 1 + sum(task.priority < bound for bound in _PRIORITY_BOUNDS) if task.priority else None
        result = task_result(task, new_id(task.queue_name), TaskResultStatus.READY, call, History())
        call.args, call.kwargs = result.args, result.kwargs  # Django has converted these to JSON types.
        check_arguments(task, call)
        item = NewItem(
            call, kind=_registry.kind_of(task), alias=result.id, priority=priority, delay=run_after
        )

        def store() -> None:
            self._store(task.queue_name, item)
            task_enqueued.send(type(self), task_result=result)

        if self._options.on_commit and not self._options.outbox and (databases := open_transactions()):
            write_row(task.queue_name, item)  # An invalid item must raise before the commit.
            after_commits(databases, store)
        else:
            store()
        return result

    def get_result(self, result_id: str) -> TaskResult[..., Any]:
        job = job_of(str(result_id), self.queues)
        if job is None or (found := self._find(job)) is None:
            raise TaskResultDoesNotExist(result_id)
        if _registry.find(found.kind) is None:
            _registry.discover(self._options.imports)
        if (task := _registry.find(found.kind)) is None:
            raise TaskResultDoesNotExist(f"{result_id} belongs to {found.kind!r}, which is not a known task")
        return task_result(
            as_enqueued(task, self.alias, job["queue_name"], found.call),
            result_id,
            found.status,
            found.call,
            found.history,
            finished_at=found.finished_at,
            return_value=found.return_value,
        )

    def check(self, **kwargs: Any) -> list[checks.CheckMessage]:
        try:
            return list(self._options.check())
        except ImproperlyConfigured as error:
            return [checks.Error(str(error), id="querator.E001")]

    def worker(
        self,
        *queues: str,
        concurrency: int = 10,
        grace: Duration = 25,
        max_runtime: Duration | None = None,
        middleware: Sequence[Middleware] = (),
        cancel_grace: Duration = 5,
        health: int | str | None = None,
        in_transaction: Callable[[], bool] | None = None,
    ) -> Worker:
        """Returns a `Worker` for these queues, or for all `QUEUES`. It declares them when it starts."""
        if self.queues and (unknown := sorted(set(queues) - self.queues)):
            raise ValueError(
                f"the backend {self.alias!r} has the queues {sorted(self.queues)}, not {unknown}"
            )
        _registry.discover(self._options.imports)
        names = queues or sorted(self.queues) or [DEFAULT_TASK_QUEUE_NAME]
        worker = Worker(
            names,
            client=self.client,
            concurrency=concurrency,
            grace=grace,
            max_runtime=max_runtime,
            middleware=middleware,
            cancel_grace=cancel_grace,
            health=health,
        )
        options = self._options
        declared = options.declaration(names[0]).settings
        policy = Policy(in_transaction, options.failure_body, declared=declared)
        worker._handlers.add(TaskHandler(self, options).handle, "*", policy=policy)
        worker._plan.declarations.extend(map(self._options.declaration, names))
        return worker

    def _store(self, queue: str, item: NewItem) -> None:
        if database := self._options.outbox:
            from .models import Outbox  # Django may load the backend before the apps are ready.

            Outbox.objects.using(database).create(**write_row(queue, item))
            return
        try:
            self.client.produce_all(queue, [item])
        except QueratorError as error:
            self.client._run_calls(self._options.declaration(queue).create_if_missing, error)
            self.client.produce_all(queue, [item])

    def _find(self, job: Json) -> Found | None:
        """A node deletes an outbox row only after it has stored the job, so this order misses no job."""
        database, alias = self._options.outbox, job.get("alias")
        found = find_in_outbox(database, job["queue_name"], alias) if database and alias else None
        return found or find_in_queue(self.client, job)


def _with_time[**P, R](task: Task[P, R], start: datetime) -> Task[P, R]:
    """Django documents that `run_after` can be a `timedelta`, but its validation fails for one."""
    delay: object = task.run_after
    return task.using(run_after=start.astimezone(UTC) + delay) if isinstance(delay, timedelta) else task
