"""The methods that both clients have. `./check generate` derives `methods.py` from `async_methods.py`."""

import time
from collections.abc import Callable, Coroutine, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any, Concatenate, Literal

from .._base import Json
from .._base.durations import Duration
from .._base.errors import QueratorError
from .._base.telemetry import Telemetry
from .._transport.connection import Call, MakeCall, named_call
from .._transport.settings import Settings
from .._values.attributes import Attributes
from .flow_control import Flow, read_flow, require_flow
from .items import NewItem, Produced
from .jobs import (
    CancelState,
    JobInfo,
    OpenPart,
    Signal,
    cancel_job,
    cancel_jobs,
    find_job,
    job_fields,
    list_open_parts,
    reschedule_job,
    signal_job,
)
from .producing import Share, after_storing, prepare
from .push import Push, write_push
from .queues import (
    PutResult,
    QueueStats,
    declare,
    read_stats,
    stats_call,
    write_create,
    write_options,
    write_settings,
    write_update,
)
from .redrives import (
    ErrorMatch,
    Redrive,
    RedrivePreview,
    list_fields,
    read_latest,
    read_preview,
    read_redrive,
    write_redrive,
)
from .results import wait_for_result
from .schedules import Schedule, ScheduleRun, ScheduleState, put, read_run, read_state, set_paused
from .subscriptions import Subscription, read_subscriptions, write_subscription


class AsyncClientMethods:
    """Turns arguments into API calls, and responses into results. A subclass sends the calls."""

    _settings: Settings

    async def produce(
        self,
        queue: str,
        payload: object,
        *,
        kind: str = "",
        reference: str = "",
        headers: Mapping[str, str] | None = None,
        attributes: Attributes | None = None,
        delay: Duration | datetime | None = None,
        priority: int | None = None,
        tenant: str = "",
        group: str = "",
        unique_key: str = "",
        unique: Literal["waiting", "done"] | Duration | None = None,
        replace: bool = False,
        max_delay: Duration | None = None,
        protect_started: bool = True,
        alias: str = "",
        idempotency_key: str | None = None,
    ) -> Produced:
        """Adds an item, and returns when it is stored. `NewItem` explains the arguments.

        An idle client sends at once. Items that arrive while a call is under way share the next call, in
        order. The client's own repeats never add an item twice. To make your repeats safe as well, for 15
        minutes, give an `idempotency_key`; such an item takes a call of its own.
        """
        item = NewItem(
            payload,
            kind=kind,
            reference=reference,
            headers=headers,
            attributes=attributes,
            delay=delay,
            priority=priority,
            tenant=tenant,
            group=group,
            unique_key=unique_key,
            unique=unique,
            replace=replace,
            max_delay=max_delay,
            protect_started=protect_started,
            alias=alias,
        )
        return (await self.produce_all(queue, [item], idempotency_key=idempotency_key))[0]

    async def produce_all(
        self, queue: str, items: Iterable[NewItem], *, idempotency_key: str | None = None
    ) -> list[Produced]:
        """Adds any number of items, in order, with one request for each 1,000.

        A request stores all its items or none. In a queue of several partitions, that holds for each tenant,
        or each group without one. If a later request fails, the error's `details["stored"]` says how many
        items are stored. With an `idempotency_key`, you can send the whole list again.
        """
        if not (items := list(items)):
            return []
        with Telemetry(self._settings.urls[0], queue).send(len(items)) as trace:
            produced: list[Produced] = []
            for share in prepare(queue, items, idempotency_key, trace):
                share.deadline = time.monotonic() + self._settings.timeout
                try:
                    produced += await self._send(share)
                except QueratorError as error:
                    if produced:
                        raise after_storing(len(produced), error) from error
                    raise
            return produced

    async def put_queue(
        self,
        name: str,
        *,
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
        keep: Duration | None = None,
        topic: bool = False,
        strict_order: bool | None = None,
    ) -> PutResult:
        """Creates a queue, or applies the settings that you give to an existing one. Call it at every start.

        Returns `created`, `updated` or `unchanged`. The defaults apply only to a new queue:

        - `dead_queue`: the dead-letter queue for items that are rejected, expired or out of attempts. It is
          created if necessary. Default: the name followed by `-dead`. With `""`, such items are deleted.
        - `max_attempts`: default: 10, or no limit (0) without a dead-letter queue. With `dead_queue=""`, that
          default also applies to an existing queue.
        - `lease_timeout`: how long the items of a crashed worker stay leased. Default: a minute.
        - `expire_timeout`: how long an item is kept. Default: 30 days.
        - `retry_delay`: the first back-off, by default a second. It doubles up to `retry_delay_max`, an hour.
        - `flow`: replaces all limits and tenant rules. A tenant stays paused unless it has `paused=False`.
        - `drop_expired`: deletes expired items instead of dead-lettering them. Default: false.
        - `tags`: replaces the queue's tags, which are for your own use.
        - `keep`: how long completed, dead and cancelled items are kept, with results. Default: not at all.
        - `topic`: the new queue has no workers. Its items are copied to the queues that `subscribe`.
        - `strict_order`: an item that has a group is never dead-lettered and never expires. It is retried
          until it succeeds or is cancelled, and its group waits. Default: false.
        """
        durations = {
            "lease_timeout": lease_timeout,
            "expire_timeout": expire_timeout,
            "retry_delay": retry_delay,
            "retry_delay_max": retry_delay_max,
            "keep": keep,
        }
        settings = write_settings(dead_queue, partitions, max_attempts, flow, strict_order, **durations)
        settings |= write_options(drop_expired, tags)
        if topic:
            settings["topic"] = True
        return await self._run_calls(declare, name, settings)

    async def create_queue(
        self,
        name: str,
        *,
        dead_queue: str | None = None,
        partitions: int = 1,
        max_attempts: int | None = None,
        lease_timeout: Duration = 60,
        expire_timeout: Duration = 30 * 24 * 3600,
        retry_delay: Duration = 1,
        retry_delay_max: Duration = 3600,
        flow: Flow | None = None,
        keep: Duration | None = None,
        topic: bool = False,
        strict_order: bool | None = None,
    ) -> bool:
        """Creates a queue. Returns false, and changes nothing, if it exists. Prefer `put_queue`.

        - `dead_queue`: an existing queue, the dead-letter queue, for items that are rejected, expired or out
          of attempts. With `""` they are deleted. By default, the first of them creates `NAME-dead`.
        - `max_attempts`: default: 10 with a `dead_queue`, otherwise 0, which means no limit.
        - `lease_timeout`: how long the items of a crashed worker stay leased. Handlers can run longer.
        - `retry_delay`: the back-off after the first failure. It doubles up to `retry_delay_max`.
        - `keep`, `topic`, `strict_order`: as in `put_queue`.
        """
        settings = write_settings(
            dead_queue,
            partitions,
            max_attempts,
            flow,
            strict_order,
            lease_timeout=lease_timeout,
            expire_timeout=expire_timeout,
            retry_delay=retry_delay,
            retry_delay_max=retry_delay_max,
            keep=keep,
        )
        if topic:
            settings["topic"] = True
        try:
            await self.call("queues.create", write_create(name, settings))
        except QueratorError as error:
            if error.reason == "queue-exists":
                return False
            raise
        return True

    async def update_queue(
        self,
        name: str,
        *,
        dead_queue: str | None = None,
        partitions: int | None = None,
        max_attempts: int | None = None,
        lease_timeout: Duration | None = None,
        expire_timeout: Duration | None = None,
        retry_delay: Duration | None = None,
        retry_delay_max: Duration | None = None,
        flow: Flow | None = None,
        keep: Duration | None = None,
        strict_order: bool | None = None,
    ) -> None:
        """Changes the settings that you give, and keeps the others. `create_queue` explains them.

        With `dead_queue=""`, dead items are deleted. The method reads the queue and then writes it, so it
        can undo a simultaneous change of `dead_queue` or `max_attempts`.
        """
        settings = write_settings(
            dead_queue,
            partitions,
            max_attempts,
            flow,
            strict_order,
            lease_timeout=lease_timeout,
            expire_timeout=expire_timeout,
            retry_delay=retry_delay,
            retry_delay_max=retry_delay_max,
            keep=keep,
        )
        info = await self.call("queues.info", {"queue_name": name})
        await self.call("queues.update", write_update(info, settings))

    async def queue_stats(self, name: str) -> QueueStats:
        """Counts the items of a queue. It is cheap enough to call every second."""
        return read_stats(await self._repeat(stats_call(name)))

    async def redrive(
        self,
        dead_queue: str,
        *,
        to: str | None = None,
        kind: str | None = None,
        reference: str | None = None,
        error: str | None = None,
        error_match: ErrorMatch | None = None,
        ids: Sequence[str] | None = None,
        parent: str | None = None,
        older_than: Duration | None = None,
        limit: int | None = None,
        rate: int | None = None,
        resume: bool | None = None,
        rerun_step: str | None = None,
    ) -> Redrive:
        """Starts to move items out of a dead-letter queue, and returns. `get_redrive` reports the progress.

        - `to`: the queue that gets the items. Default: the queue that each item came from.
        - `kind`, `reference`, `error`: only items with exactly this value.
        - `error_match`: with `contains`, `error` is a part of the error. With `cause`, it is the error's
          first line, in which numbers and ids may differ.
        - `ids`: only these items, up to 1,000. The ids from `produce` work here.
        - `parent`: only the parts of the job with this id.
        - `older_than`: only items that have been dead for at least this long.
        - `limit`: the most items to move. `rate`: items per second. By default neither is limited.
        - `resume`: true continues each job at the step at which it died. False restarts it, and discards its
          checkpoints and signals. By default, only jobs that have checkpoints are resumed.
        - `rerun_step`: resumes the one job in `ids`, and runs this rejected step again with all its attempts.
        """
        fields = write_redrive(
            dead_queue,
            older_than,
            limit,
            rate,
            ids,
            to=to,
            kind=kind,
            reference=reference,
            error=error,
            error_match=error_match,
            parent=parent,
            resume=resume,
            rerun_step=rerun_step,
        )
        answer = await self.call("queue.redrive", fields)
        return read_redrive(answer["redrive"], answer.get("not_found", ()))

    async def preview_redrive(
        self,
        dead_queue: str,
        *,
        to: str | None = None,
        kind: str | None = None,
        reference: str | None = None,
        error: str | None = None,
        error_match: ErrorMatch | None = None,
        ids: Sequence[str] | None = None,
        parent: str | None = None,
        older_than: Duration | None = None,
        limit: int | None = None,
        by_cause: bool = False,
    ) -> RedrivePreview:
        """Counts what `redrive` would move, by kind and error, or by kind and cause. It moves nothing."""
        fields = write_redrive(
            dead_queue,
            older_than,
            limit,
            None,
            ids,
            to=to,
            kind=kind,
            reference=reference,
            error=error,
            error_match=error_match,
            parent=parent,
        )
        if by_cause:
            fields["by_cause"] = True
        return read_preview(await self.call("queue.redrive", fields | {"dry_run": True}))

    async def get_redrive(self, dead_queue: str) -> Redrive | None:
        """The latest redrive of a dead-letter queue, or `None` if there was none."""
        return read_latest(await self.call("redrives.list", list_fields(dead_queue)))

    async def stop_redrive(self, dead_queue: str) -> None:
        """Stops the redrive of a dead-letter queue. Items that were moved stay moved."""
        await self.call("redrives.stop", {"dead_queue": dead_queue})

    async def delete_queue(self, name: str, *, force: bool = False) -> None:
        """Deletes a queue. One that has items or schedules, or is a dead-letter queue, needs `force`."""
        await self.call("queues.delete", {"queue_name": name, "force": force})

    async def get_flow(self, queue: str) -> Flow:
        """The limits of a queue, and the shares and limits of its tenants."""
        return read_flow(await self.call("queues.info", {"queue_name": queue}))

    async def set_flow(self, queue: str, flow: Flow) -> None:
        """Replaces all limits and tenant rules. A tenant stays paused unless it has `paused=False`."""
        await self.update_queue(queue, flow=require_flow(flow))

    async def put_schedule(self, queue: str, schedule: Schedule) -> ScheduleState:
        """Creates a schedule, or replaces the one of that name."""
        return await self._run_calls(put, queue, schedule)

    async def pause_schedule(self, queue: str, name: str) -> ScheduleState:
        """Pauses a schedule. It stays paused when a deploy puts it again."""
        return await self._run_calls(set_paused, queue, name, True)

    async def resume_schedule(self, queue: str, name: str) -> ScheduleState:
        """Resumes a paused schedule."""
        return await self._run_calls(set_paused, queue, name, False)

    async def list_schedules(self, queue: str) -> list[ScheduleState]:
        """All schedules of a queue, by name."""
        answer = await self.call("schedules.list", {"queue_name": queue})
        return [read_state(each) for each in answer.get("items", ())]

    async def run_schedule(self, queue: str, name: str) -> ScheduleRun:
        """Runs a schedule now, besides its times."""
        return read_run(await self.call("schedules.run", {"queue_name": queue, "name": name}))

    async def delete_schedule(self, queue: str, name: str) -> None:
        """Deletes a schedule, if it exists. The items that it has added stay."""
        await self.call("schedules.delete", {"queue_name": queue, "name": name})

    async def put_push(self, queue: str, push: Push) -> str | None:
        """Makes the cluster send the queue's items to a URL, or replaces these settings.

        Returns the signing secret if this call has generated one. It cannot be read again later.
        """
        answer = await self.call("push.put", write_push(queue, push))
        return answer.get("secret")

    async def delete_push(self, queue: str) -> None:
        """Stops push delivery, and deletes its settings and secrets. The items stay."""
        await self.call("push.delete", {"queue_name": queue})

    async def result(
        self,
        queue: str,
        item_id: str = "",
        *,
        alias: str = "",
        timeout: Duration | None = None,
        on_progress: Callable[[str], object] | None = None,
    ) -> Any:
        """Waits until an item has ended, and returns its result. The queue needs `keep`.

        Raises `Dead` or `Gone` if there is no result, and `TimeoutError` after `timeout`. `on_progress` gets
        each new text that the handler reports. The `Dead` of a cancelled job is a `JobCancelled`. With an
        `alias` in place of the id, it waits for the job to arrive, and raises `Gone` only at the timeout.
        """
        job = job_fields(queue, item_id, alias) if alias else {"queue_name": queue, "id": item_id}
        return await self._run_calls(wait_for_result, job, timeout, on_progress)

    async def find(self, queue: str, item_id: str = "", *, alias: str = "") -> JobInfo:
        """The current state of a job, by its id or alias. Without `keep`, a completed job is `gone`."""
        return await self._run_calls(find_job, job_fields(queue, item_id, alias))

    async def cancel(
        self, queue: str, item_id: str = "", *, alias: str = "", reason: str = ""
    ) -> CancelState:
        """Cancels a job and its parts, by the job's id or alias, and returns its state:

        - `cancelled`: the job has ended as cancelled, now or earlier.
        - `cancelling`: a worker holds the job. Its handler is told within 3 seconds, and there is no retry.
        - `completed`, `dead`: the job had already ended.
        - `gone`: the job is unknown. Without `keep`, that includes a job that has ended.

        Parts in queues in which your API key may not cancel keep running, and a warning names those queues.
        """
        return await self._run_calls(cancel_job, job_fields(queue, item_id, alias), reason)

    async def cancel_all(self, queue: str, ids: Iterable[str], *, reason: str = "") -> list[CancelState]:
        """Cancels many jobs, with one request for each 1,000, and returns their states in order."""
        return await self._run_calls(cancel_jobs, queue, ids, reason)

    async def signal(
        self, queue: str, item_id: str = "", name: str = "", value: object = None, *, alias: str = ""
    ) -> Signal:
        """Sends up to 64 KiB of JSON to a job's `item.wait_for(name)`, even before the job waits.

        The first value under a name wins. A dead job that can be resumed stores the signal, and the result
        then has `job_dead`. Raises `QueratorError` if the job is unknown or has ended in another way, unless
        it has stored that name.
        """
        return await self._run_calls(signal_job, job_fields(queue, item_id, alias), name, value)

    async def reschedule(
        self, queue: str, item_id: str = "", delay: Duration | datetime = 0, *, alias: str = ""
    ) -> bool:
        """Moves a waiting or delayed job to so long from now, or to a time.

        Returns false if the job is in another state, and raises `Gone` if it is unknown.
        """
        return await self._run_calls(reschedule_job, job_fields(queue, item_id, alias), delay)

    async def open_parts(self, queue: str, item_id: str) -> list[OpenPart]:
        """The parts that a job is waiting for, in order. A warning names queues that you may not read."""
        return await self._run_calls(list_open_parts, job_fields(queue, item_id, ""))

    async def subscribe(
        self,
        queue: str,
        *,
        to: str,
        name: str = "",
        kinds: Sequence[str] = (),
        since: datetime | None = None,
        until: datetime | None = None,
        accept_reordering: bool = False,
    ) -> None:
        """Copies the items that a topic, or a queue with `keep`, completes. Call it at every start.

        - `name`: default: `to`.
        - `kinds`: only items of these kinds, where `*` matches any text.
        - `since`, `until`: only items completed in this period. A `since` in the past replays kept items.
        - `accept_reordering`: allows a replay across a change of the number of partitions.
        """
        fields = write_subscription(queue, to, name, kinds, since=since, until=until)
        if accept_reordering:
            fields["accept_reordering"] = True
        await self.call("subscriptions.put", fields)

    async def list_subscriptions(self, queue: str) -> list[Subscription]:
        """All subscriptions of a queue, by name."""
        return read_subscriptions(await self.call("subscriptions.list", {"queue_name": queue}))

    async def unsubscribe(self, queue: str, name: str) -> None:
        """Deletes a subscription, if it exists. The copies that it has made stay."""
        await self.call("subscriptions.delete", {"queue_name": queue, "name": name})

    async def call(self, name: str, fields: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """Makes any call of the API, such as `call("queue.stats", {"queue_name": "email"})`."""
        return await self._repeat(named_call(name, fields))

    async def _repeat(self, call: Call) -> Json:
        """Makes a call, and retries it where that is safe."""
        raise NotImplementedError

    async def _send(self, share: Share) -> list[Produced]:
        """Produces one caller's items, possibly in the same call as the items of other callers."""
        raise NotImplementedError

    async def _run_calls[**P, T](
        self,
        calls: Callable[Concatenate[MakeCall, P], Coroutine[Any, Any, T]],
        *args: P.args,
        **kwargs: P.kwargs,
    ) -> T:
        """Runs a coroutine function that makes API calls through its first argument."""
        raise NotImplementedError
