"""A task: a function together with the queue and the kind of its jobs."""

import copy
import functools
import importlib
import inspect
from collections.abc import Awaitable, Callable, Coroutine, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import TYPE_CHECKING, Any, Generic, Literal, ParamSpec, TypeVar, cast, overload

from .._base import Json
from .._base.durations import Duration
from .._base.outputs import Done, Split
from .._base.verdicts import Reject
from .._client.items import NewItem
from .._client.jobs import job_fields
from .._client.outbox import OutboxRow, write_row
from .._steps.item import Item
from .._steps.retries import Retries
from .._steps.unreadable_jobs import decoded, leave_unknown_arguments, read_payload
from .._values.attributes import Attributes
from .failed_job import Failed, item_handler
from .job import Job, tasks_by_queue
from .payload_check import TaskTypes
lazy from .tasks import Tasks

P = ParamSpec("P")
R_co = TypeVar("R_co", covariant=True)
_Output = Done | Split | Coroutine[Any, Any, Done | Split]
_CHOOSE_FINAL = (
    "a failure handler needs final: write @task.on_failure(final=True) if it undoes steps, such as a refund, "
    "so that a redrive can only restart the job; write @task.on_failure(final=False) if it undoes nothing, "
    "such as an alert, so that a redrive resumes the job after its stored steps"
)
_FROM_CELERY = {
    "delay": "enqueue(...)",
    "apply_async": "using(delay=...).enqueue(...)",
    "s": "item(...)",
    "si": "item(...)",
    "request": "current_item()",
    "retry": "raise RetryLater(seconds)",
}


def _requires_final[M: Callable[..., object]](on_failure: M) -> M:
    """Python's own error for a missing argument would not explain the choice."""

    @functools.wraps(on_failure)
    def checked(task: object, *function: object, final: object = None) -> object:
        if function or not isinstance(final, bool):
            raise TypeError(_CHOOSE_FINAL)
        return on_failure(task, final=final)

    return cast(M, checked)


@dataclass(frozen=True)
class TaskItem(NewItem, Generic[R_co]):
    """A `NewItem` with the checked arguments of a task (Celery: signature). `Task.item` returns it."""

    _returns: Any = field(default=Any, kw_only=True, repr=False, compare=False)


class Task(Generic[P, R_co]):
    """A function that `Tasks.task` has decorated. Calling it runs the function at once, as before."""

    name: str
    """The `kind` of its jobs."""

    def __init__(
        self, tasks: Tasks, name: str, function: Callable[P, R_co], retries: Retries, **options: Any
    ) -> None:
        functools.update_wrapper(self, function, updated=())
        self.name = name
        self._tasks = tasks
        self._function = function
        self._policy = replace(tasks._policy, retries=retries, **options)
        self._types = TaskTypes(name, function, self._policy)
        self._options: Json = {}

    def __call__(self, /, *args: P.args, **kwargs: P.kwargs) -> R_co:
        return self._function(*args, **kwargs)

    if not TYPE_CHECKING:  # Type checkers would otherwise accept every attribute.

        def __getattr__(self, name: str) -> object:
            if name == "__annotations__":  # `update_wrapper` copies only `__annotate__`.
                return self._function.__annotations__
            advice = f"; use {_FROM_CELERY[name]}" if name in _FROM_CELERY else ""
            raise AttributeError(f"'Task' object has no attribute {name!r}{advice}")

    def __reduce__(self) -> tuple[Any, ...]:
        """A task is pickled by reference, as a function is."""
        place = self.__module__, getattr(self, "__name__", "")
        return _unpickled, (*place, self._tasks.queue, self.name, self._options)

    def __copy__(self) -> Task[P, R_co]:
        other = object.__new__(type(self))
        vars(other).update(vars(self))
        return other

    def __deepcopy__(self, _: object) -> Task[P, R_co]:
        return copy.copy(self)

    def __repr__(self) -> str:
        return f"<Task {self.name!r} in {self._tasks.queue!r}>"

    @overload
    def enqueue(self: Task[P, _Output], /, *args: P.args, **kwargs: P.kwargs) -> Job[Any]: ...
    @overload
    def enqueue[R](self: Task[P, Coroutine[Any, Any, R]], /, *args: P.args, **kwargs: P.kwargs) -> Job[R]: ...
    @overload
    def enqueue[R](self: Task[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Job[R]: ...
    def enqueue(self, /, *args: Any, **kwargs: Any) -> Job[Any]:
        """Adds a job with these arguments, and returns when it is stored (Celery: `delay`).

        Arguments that do not fit the function raise `TypeError`. A missing queue is created. Inside Django's
        `atomic`, it raises `RuntimeError`; call it from `transaction.on_commit`.
        """
        item, key = self._item(args, kwargs), self._options.get("idempotency_key")
        return self._tasks.enqueue_all([item], idempotency_key=key)[0]

    @overload
    async def enqueue_async(self: Task[P, _Output], /, *args: P.args, **kwargs: P.kwargs) -> Job[Any]: ...
    @overload
    async def enqueue_async[R](
        self: Task[P, Coroutine[Any, Any, R]], /, *args: P.args, **kwargs: P.kwargs
    ) -> Job[R]: ...
    @overload
    async def enqueue_async[R](self: Task[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Job[R]: ...
    async def enqueue_async(self, /, *args: Any, **kwargs: Any) -> Job[Any]:
        """`enqueue` for asyncio."""
        item, key = self._item(args, kwargs), self._options.get("idempotency_key")
        return (await self._tasks.enqueue_all_async([item], idempotency_key=key))[0]

    @overload
    def item(self: Task[P, _Output], /, *args: P.args, **kwargs: P.kwargs) -> TaskItem[Any]: ...
    @overload
    def item[R](
        self: Task[P, Coroutine[Any, Any, R]], /, *args: P.args, **kwargs: P.kwargs
    ) -> TaskItem[R]: ...
    @overload
    def item[R](self: Task[P, R], /, *args: P.args, **kwargs: P.kwargs) -> TaskItem[R]: ...
    def item(self, /, *args: Any, **kwargs: Any) -> TaskItem[Any]:
        """Returns an item for `Tasks.enqueue_all`, `Item.gather`, `Done(then=...)` or a `Schedule`."""
        return self._shared_item(args, kwargs)

    def outbox_row(self, /, *args: P.args, **kwargs: P.kwargs) -> OutboxRow:
        """Returns a row for the outbox table, as `outbox_row` does."""
        return write_row(self._tasks.queue, self._shared_item(args, kwargs))

    @overload
    def job(self: Task[P, _Output], job_id: str = "", *, alias: str = "") -> Job[Any]: ...
    @overload
    def job[R](self: Task[P, Coroutine[Any, Any, R]], job_id: str = "", *, alias: str = "") -> Job[R]: ...
    @overload
    def job[R](self: Task[P, R], job_id: str = "", *, alias: str = "") -> Job[R]: ...
    def job(self, job_id: str = "", *, alias: str = "") -> Job[Any]:
        """The handle of a job of this task, by its id or alias. This method makes no call.

        The handle's methods raise `LookupError` if the alias belongs to a job of another kind. They look the
        job up first, which needs the permission for `Client.find`.
        """
        job_fields(self._tasks.queue, job_id, alias)
        return Job(self._tasks, self._types.result, job_id, alias, task=self.name)

    def using(
        self,
        *,
        delay: Duration | datetime | None = None,
        priority: int | None = None,
        tenant: str | None = None,
        group: str | None = None,
        alias: str | None = None,
        reference: str | None = None,
        headers: Mapping[str, str] | None = None,
        attributes: Attributes | None = None,
        unique_key: str | None = None,
        unique: Literal["waiting", "done"] | Duration | None = None,
        replace: bool | None = None,
        max_delay: Duration | None = None,
        protect_started: bool | None = None,
        idempotency_key: str | None = None,
    ) -> Task[P, R_co]:
        """Returns a copy of the task whose jobs have these options. `NewItem` explains them.

        `unique` and `replace` compare only jobs of this task, and never their arguments: the stored key is
        the task's name, followed by a colon and `unique_key` if you give one.
        """
        given = {name: each for name, each in locals().items() if name != "self" and each is not None}
        task = copy.copy(self)
        task._options = self._options | given
        return task

    @_requires_final
    def on_failure[F: Callable[[Failed], object]](self, *, final: bool) -> Callable[[F], F]:
        """A decorator for a plain or async function that gets a `Failed` when a job dies or is cancelled.

        The queue needs `keep`. It adds one job of the kind `NAME.on_failure` for each failure, with the
        queue's retries and with steps of its own. A worker registers the handler when it starts, and stops
        with a `QueratorError` if it cannot.

        With `final=True`, the handler undoes the job's steps, so a redrive can only restart the job. With
        `final=False`, the handler undoes nothing, and a redrive resumes the job after its stored steps.
        """

        def register(function: F) -> F:
            if isinstance(function, Task):
                raise TypeError("a failure handler is a plain function; remove its @tasks.task")
            handler = item_handler(function, self._types, self._tasks)
            self._tasks._add_failure_handler(self.name, handler, final)
            return function

        return register

    def _shared_item(self, args: Sequence[object], kwargs: Json) -> TaskItem[Any]:
        if "idempotency_key" in self._options:
            raise ValueError("idempotency_key covers a request, so only enqueue and enqueue_all can use it")
        return self._item(args, kwargs)

    def _item(self, args: Sequence[object], kwargs: Json) -> TaskItem[Any]:
        options: Json = dict(self._options)
        options.pop("idempotency_key", None)
        if (key := options.get("unique_key", "")) != "":
            options["unique_key"] = f"{self.name}:{key}"
        elif "unique" in options or options.get("replace"):
            options["unique_key"] = self.name
        payload = self._types.write(args, kwargs)
        return TaskItem(
            payload, kind=self.name, queue=self._tasks.queue, _returns=self._types.result, **options
        )

    def _handle(self, item: Item[Any]) -> Done | Split | Awaitable[Done | Split]:
        limit = self._policy.retries.max_attempts if self._policy.retries else None
        if limit and item.attempts > limit:
            # The worker of the last attempt crashed, so it could not reject the job.
            cause = item.failures[-1].error if item.failures else item.error
            raise Reject(f"the task has used its {limit} attempts: {cause or 'the lease ran out'}")
        parsed = decoded(self._types.parse, item.data)
        if unknown := decoded(self._types.unknown, parsed):
            leave_unknown_arguments(item, unknown)
        item.payload = read_payload(item, self._types.read, parsed)
        function: Callable[..., Any] = self._function
        returned = function(**item.payload)
        output = _awaited_output if inspect.isawaitable(returned) else _output
        return output(returned, self._types.result)

    async def _handle_async(self, item: Item[Any]) -> Done | Split:
        output = self._handle(item)
        return output if isinstance(output, (Done, Split)) else await output


def _unpickled(module: str, variable: str, queue: str, name: str, options: Json) -> Task[..., Any]:
    found = getattr(importlib.import_module(module), variable, None)
    is_own = isinstance(found, Task) and found._tasks.queue == queue
    tasks = found._tasks if found and is_own else tasks_by_queue.get(queue)
    if not tasks or name not in tasks._by_name:
        raise LookupError(f"this process has no task {name!r} in {queue!r}; define it at the top of {module}")
    return tasks._by_name[name].using(**options) if options else tasks._by_name[name]


async def _awaited_output(returned: Awaitable[object], wanted: Any) -> Done | Split:
    return _output(await returned, wanted)


def _output(returned: object, wanted: Any) -> Done | Split:
    if isinstance(returned, (Done, Split)):
        return returned
    done = Done(returned)
    done._type, done._is_implied = wanted, True
    return done
