"""The tasks of one queue: a thin layer over `Client` and `Worker`."""

import dataclasses
import inspect
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Literal, overload

from .._base.durations import Duration, parse, positive_seconds, seconds
from .._base.errors import QueratorError
from .._base.telemetry import TraceMode
from .._client.async_client import AsyncClient
from .._client.client import Client
from .._client.failure_handlers import HANDLER_SUFFIX
from .._client.flow_control import Flow
from .._client.items import Produced
from .._client.jobs import job_fields
from .._client.queues import write_options, write_settings
from .._client.schedules import Schedule, checked_run_options
from .._steps.policy import Policy
from .._steps.retries import ErrorTypes, Retries, require_error_types
from .._steps.transactions import refuse_enqueue_in_atomic
from .._worker.handlers import Handler, Middleware
from .._worker.worker import Worker
from .declaration import SCHEDULE_NOTE, Declaration
from .job import Job, tasks_by_queue
from .task import Task, TaskItem


class Tasks:
    """A queue and its tasks (Celery: the app). `python -m querator module:tasks` runs their worker.

    A job's `kind` is the name of its task, and its payload is a JSON object of the named arguments.
    """

    queue: str

    def __init__(
        self,
        queue: str,
        *,
        client: Client | AsyncClient | None = None,
        keep: Duration | None = None,
        dead_queue: str | None = None,
        partitions: int | None = None,
        max_attempts: int | None = None,
        lease_timeout: Duration | None = None,
        expire_timeout: Duration | None = None,
        retry_delay: Duration | None = None,
        retry_delay_max: Duration | None = None,
        flow: Flow | None = None,
        drop_expired: bool | None = None,
        tags: Mapping[str, str] | None = None,
        in_transaction: Callable[[], bool] | None = None,
        topic: bool = False,
        strict_order: bool | None = None,
    ) -> None:
        """Connects on first use. `client` supplies the URL, key and TLS settings, for threads and asyncio.

        `Client.put_queue` explains the other arguments. Results, aliases and checkpoints need `keep`. A
        worker applies the settings when it starts. A producer uses them only to create a missing queue.
        A publisher needs `topic=True`, or it would create an ordinary queue if it starts before its topic.

        `in_transaction` is called before and after each step, and before `save`, in the caller's thread and
        context. If it returns true, the job is rejected, because a rollback would undo a stored step.
        """
        if not isinstance(queue, str) or not queue.strip():
            raise ValueError(f"queue must be a name, not {queue!r}")
        self._policy = Policy(in_transaction)
        settings = write_settings(
            dead_queue,
            partitions,
            max_attempts,
            flow,
            strict_order,
            keep=keep,
            lease_timeout=lease_timeout,
            expire_timeout=expire_timeout,
            retry_delay=retry_delay,
            retry_delay_max=retry_delay_max,
        )
        if topic:
            settings["topic"] = True
        self.queue = queue
        tasks_by_queue[queue] = self
        self._declaration = Declaration(queue, settings | write_options(drop_expired, tags))
        self._max_runtimes: dict[tuple[str, str], float] = {}
        self._by_name: dict[str, Task[..., Any]] = {}
        self._failure_handlers: dict[str, Handler] = {}
        """By the kind of their own jobs."""
        self._client = client._as(Client) if isinstance(client, AsyncClient) else client
        self._async_client = client if isinstance(client, AsyncClient) else None

    @property
    def client(self) -> Client:
        """The client that the tasks use. Assigning another one also replaces `async_client`."""
        self._client = self._client or Client()
        return self._client

    @client.setter
    def client(self, client: Client) -> None:
        self._client, self._async_client = client, None

    @property
    def async_client(self) -> AsyncClient:
        """The client that the `_async` methods use."""
        self._async_client = self._async_client or self.client._as(AsyncClient)
        return self._async_client

    @overload
    def task[**P, R](self, function: Callable[P, R], /) -> Task[P, R]: ...
    @overload
    def task[**P, R](
        self,
        *,
        name: str | None = None,
        max_attempts: int | None = None,
        max_runtime: Duration | None = None,
        retry_delay: Duration | None = None,
        retry_delay_max: Duration | None = None,
        retry_on: ErrorTypes | None = None,
        cron: str | Literal[False] = "",
        every: Duration | None = None,
        time_zone: str = "",
        overlap: Literal["skip", "queue", "allow"] | None = None,
        catch_up: Duration | None = None,
        jitter: Duration | None = None,
        arguments: Mapping[str, object] | None = None,
        retired: Sequence[str] = (),
        ignore_unknown_fields: bool = False,
        failure_body: bool = False,
        named_zones: bool = False,
    ) -> Callable[[Callable[P, R]], Task[P, R]]: ...
    def task(
        self,
        function: Callable[..., Any] | None = None,
        *,
        name: str | None = None,
        max_attempts: int | None = None,
        max_runtime: Duration | None = None,
        retry_delay: Duration | None = None,
        retry_delay_max: Duration | None = None,
        retry_on: ErrorTypes | None = None,
        cron: str | Literal[False] = "",
        every: Duration | None = None,
        time_zone: str = "",
        overlap: Literal["skip", "queue", "allow"] | None = None,
        catch_up: Duration | None = None,
        jitter: Duration | None = None,
        arguments: Mapping[str, object] | None = None,
        retired: Sequence[str] = (),
        ignore_unknown_fields: bool = False,
        failure_body: bool = False,
        named_zones: bool = False,
    ) -> object:
        """A decorator that makes a plain or async function a `Task`. `Item.payload` lists the allowed types.

        - `name`: the `kind` of its jobs. Default: the function's name, without its module.
        - `max_attempts`: the worker rejects the job when this attempt fails. It cannot exceed the queue's.
        - `max_runtime`: replaces the worker's `max_runtime` for this task.
        - `retry_delay`, `retry_delay_max`: replace the queue's back-off. The delay doubles with each attempt,
          and is up to a tenth shorter at random.
        - `retry_on`: an exception class, or a tuple of them. Any other exception rejects the job at once.
          `RetryLater`, a crash and `max_runtime` still cause a retry. Default: every exception is retried.
        - `cron`, `every`, `time_zone`: the worker declares a `Schedule` with the task's name, whose jobs get
          the `arguments`. A schedule keeps running if you only remove these. `cron=False` pauses it.
        - `overlap`, `catch_up`, `jitter`: as in `Schedule`. If you omit one, the schedule keeps its value.
        - `retired`: arguments that old jobs may still have, and that are ignored. `"lines.tax"` names a field
          inside an argument.
        - `ignore_unknown_fields`: drops the arguments, and the fields inside arguments, that the function's
          types do not have, as in another team's events. By default, such a job is given back.
        - `failure_body`: `Reject.failure` also has the body of a response, which is stored with the job.
        - `named_zones`: a `datetime` keeps its `ZoneInfo`, as in `2027-01-01T00:30:00+01:00[Europe/Berlin]`.
          Only the Python and Java SDKs can read that.
        """
        retries = self._retries(max_attempts, retry_delay, retry_delay_max)
        if retry_on is not None:
            retries = dataclasses.replace(retries, retry_on=require_error_types(retry_on))
        if cron and not isinstance(cron, str):
            raise TypeError("cron must be an expression such as '0 2 * * *', or False to pause the schedule")
        limit = None if max_runtime is None else positive_seconds("max_runtime", max_runtime)
        is_periodic = bool(cron) or every is not None
        run_options = checked_run_options(overlap, catch_up, jitter)
        if not is_periodic and cron is not False:
            if time_zone or arguments:
                raise ValueError("time_zone and arguments belong to a schedule; also give cron or every")
            if run_options:
                raise ValueError("overlap, catch_up and jitter belong to a schedule; also give cron or every")
        if not isinstance(arguments, Mapping | None):
            raise TypeError("arguments must be given by name, as in arguments={'days': 30}")

        options = {
            "retired": retired,
            "ignore_unknown_fields": ignore_unknown_fields,
            "failure_body": failure_body,
            "named_zones": named_zones,
        }

        def register[**P, R](function: Callable[P, R]) -> Task[P, R]:
            task = Task(self, self._free_name(name, function), function, retries, **options)
            if is_periodic:
                try:
                    item = task._item((), dict(arguments or {}))
                except TypeError as error:
                    raise TypeError(f"{error}; a periodic task gets them from arguments={{...}}") from None
                self._declaration.schedules.append(
                    Schedule(
                        task.name,
                        item,
                        cron=cron or "",
                        every=every,
                        time_zone=time_zone,
                        note=SCHEDULE_NOTE,
                        **run_options,
                    )
                )
            elif cron is False:
                self._declaration.paused.add(task.name)
            if max_attempts:
                self._declaration.max_attempts[task.name] = max_attempts
            if limit:
                self._max_runtimes[self.queue, task.name] = limit
            self._by_name[task.name] = task
            return task

        return register if function is None else register(function)

    def enqueue_all[R](
        self, items: Iterable[TaskItem[R]], *, idempotency_key: str | None = None
    ) -> list[Job[R]]:
        """Adds jobs as `produce_all` does: `tasks.enqueue_all(invoice.item(n) for n in orders)`."""
        refuse_enqueue_in_atomic()
        items, client = self._own(items), self.client
        try:
            produced = client.produce_all(self.queue, items, idempotency_key=idempotency_key)
        except QueratorError as error:
            client._run_calls(self._declaration.create_if_missing, error)
            produced = client.produce_all(self.queue, items, idempotency_key=idempotency_key)
        return list(map(self._job_of, items, produced, strict=False))

    async def enqueue_all_async[R](
        self, items: Iterable[TaskItem[R]], *, idempotency_key: str | None = None
    ) -> list[Job[R]]:
        """`enqueue_all` for asyncio."""
        refuse_enqueue_in_atomic()
        items, client = self._own(items), self.async_client
        try:
            produced = await client.produce_all(self.queue, items, idempotency_key=idempotency_key)
        except QueratorError as error:
            await client._run_calls(self._declaration.create_if_missing, error)
            produced = await client.produce_all(self.queue, items, idempotency_key=idempotency_key)
        return list(map(self._job_of, items, produced, strict=False))

    def job(self, job_id: str = "", *, alias: str = "") -> Job[Any]:
        """The handle of any job in the queue. Its result is plain JSON, unlike with `Task.job`."""
        job_fields(self.queue, job_id, alias)
        return Job(self, Any, job_id, alias)

    def worker(
        self,
        *others: Tasks,
        concurrency: int = 10,
        grace: Duration = 25,
        max_runtime: Duration | None = None,
        middleware: Sequence[Middleware] = (),
        trace: TraceMode = "parent",
        stack_traces: bool = True,
        unknown_kind_delay: Duration = 30,
        prefetch: int | None = None,
        cancel_grace: Duration = 5,
        health: int | str | None = None,
        in_transaction: Callable[[], bool] | None = None,
    ) -> Worker:
        """Returns a `Worker` for the tasks that are defined so far, and for those of `others`.

        When the worker starts, it declares the queues and schedules, or warns if its API key may not. It
        stops with a `ValueError` if a task's `max_attempts` exceeds the limit of its queue.
        """
        worker = Worker(
            [each.queue for each in (self, *others)],
            client=self.client,
            concurrency=concurrency,
            grace=grace,
            max_runtime=max_runtime,
            middleware=middleware,
            trace=trace,
            stack_traces=stack_traces,
            unknown_kind_delay=unknown_kind_delay,
            prefetch=prefetch,
            cancel_grace=cancel_grace,
            health=health,
            in_transaction=in_transaction,
        )
        for each in (self, *others):
            each._add_to(worker)
        return worker

    def _add_to(self, worker: Worker) -> None:
        if not self._by_name:
            raise ValueError(f"the queue {self.queue!r} has no tasks; import the modules that define them")
        self._declaration.require_attempts_within(self._declaration.settings)
        worker._plan.declarations.append(self._declaration)
        worker._tasks.append(self)
        worker._handlers.max_runtimes |= self._max_runtimes
        for task in self._by_name.values():
            task._types.resolve()
            handle = task._handle_async if inspect.iscoroutinefunction(task._function) else task._handle
            policy = dataclasses.replace(
                task._policy,
                in_transaction=worker._handlers.policy.in_transaction or self._policy.in_transaction,
                unknown_delay=worker._handlers.policy.unknown_delay,
                declared=self._declaration.settings,
            )
            worker._handlers.add(handle, task.name, self.queue, policy)
            if on_failure := self._failure_handlers.get(kind := task.name + HANDLER_SUFFIX):
                worker._handlers.add(on_failure, kind, self.queue, dataclasses.replace(policy, retries=None))
        self._declaration.kinds |= {*self._by_name, *self._failure_handlers}

    def _add_failure_handler(self, name: str, handler: Handler, final: bool) -> None:
        kind = name + HANDLER_SUFFIX
        if kind in self._failure_handlers:
            raise ValueError(f"the task {name!r} already has a failure handler; combine the two functions")
        if kind in self._by_name:
            raise ValueError(f"the failure handler of {name!r} needs the name {kind!r}; rename that task")
        if name in self._declaration.kinds:
            raise RuntimeError(f"define the failure handler of {name!r} before you create the task's worker")
        self._failure_handlers[kind] = handler
        self._declaration.finals[name] = final

    def _free_name(self, name: str | None, function: Callable[..., object]) -> str:
        if not callable(function):
            raise TypeError(f"a task is a function; to name one, write @tasks.task(name={function!r})")
        name = getattr(function, "__name__", "") if name is None else name
        if not isinstance(name, str) or name in ("", "*", "<lambda>"):
            raise ValueError(f"a task needs a name such as 'invoice', not {name!r}")
        if name in self._failure_handlers:
            raise ValueError(f"a failure handler already has the name {name!r}; give the task another name=")
        if other := self._by_name.get(name):
            raise ValueError(
                f"the module {other.__module__!r} already has a task named {name!r} in the queue "
                f"{self.queue!r}; give one of them another name="
            )
        return name

    def _retries(self, attempts: int | None, delay: Duration | None, delay_max: Duration | None) -> Retries:
        if attempts is not None and (type(attempts) is not int or attempts < 1):
            raise ValueError(f"max_attempts must be a whole number from 1, not {attempts!r}")
        if delay is None and delay_max is None:
            return Retries(attempts, None, 0)
        queue = self._declaration.settings
        first = parse(queue.get("retry_delay", "1s")) if delay is None else seconds("retry_delay", delay)
        if delay_max is None:
            return Retries(attempts, first, max(first, parse(queue.get("retry_delay_max", "1h"))))
        return Retries(attempts, first, seconds("retry_delay_max", delay_max))

    def _own[R](self, items: Iterable[TaskItem[R]]) -> list[TaskItem[R]]:
        items = list(items)
        if not all(isinstance(each, TaskItem) and each.queue == self.queue for each in items):
            raise TypeError(f"expected items of the tasks in {self.queue!r}, such as invoice.item(17)")
        return items

    def _job_of[R](self, item: TaskItem[R], produced: Produced) -> Job[R]:
        return Job(
            self, item._returns, produced.id, "" if produced.id else item.alias, produced.duplicate, item.kind
        )
