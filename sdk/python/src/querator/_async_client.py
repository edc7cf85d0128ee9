"""The client for asyncio."""

import asyncio
import os
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any, Literal

from ._attributes import Attributes
from ._connection import AsyncConnection, Call, Json, named_call
from ._durations import Duration
from ._errors import QueratorError
from ._flow import Flow, read_flow, require_flow
from ._items import NewItem, Produced
from ._producing import Producer, prepare
from ._push import Push, write_push
from ._queues import (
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
from ._redrives import (
    ErrorMatch,
    Redrive,
    RedrivePreview,
    list_fields,
    read_latest,
    read_preview,
    read_redrive,
    write_redrive,
)
from ._results import wait_for_result
from ._schedules import Schedule, ScheduleRun, ScheduleState, put, read_run, read_state, set_paused
from ._settings import Configured
from ._subscriptions import Subscription, read_subscriptions, write_subscription
from ._telemetry import Telemetry


class AsyncClient(Configured):
    """`Client` for asyncio. Share one between all tasks. An `async with` block closes it."""

    def _reset(self) -> None:
        self._settings.async_transport()
        self._local = threading.local()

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
        idempotency_key: str | None = None,
    ) -> Produced:
        """Adds an item, as `Client.produce` does. If the task is cancelled, the item may still be stored."""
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
        )
        return (await self.produce_all(queue, [item], idempotency_key=idempotency_key))[0]

    async def produce_all(
        self, queue: str, items: Iterable[NewItem], *, idempotency_key: str | None = None
    ) -> list[Produced]:
        """Adds up to 1,000 items, as `Client.produce_all` does."""
        if not (items := list(items)):
            return []
        with Telemetry(self._settings.urls[0], queue).send(len(items)) as trace:
            answer: asyncio.Future[list[Produced]] = asyncio.Future()
            self._open().add(prepare(queue, items, idempotency_key, trace, self._settings.timeout), answer)
            return await answer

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
    ) -> PutResult:
        """Declares a queue, as `Client.put_queue` does."""
        durations = {
            "lease_timeout": lease_timeout,
            "expire_timeout": expire_timeout,
            "retry_delay": retry_delay,
            "retry_delay_max": retry_delay_max,
            "keep": keep,
        }
        settings = write_settings(dead_queue, partitions, max_attempts, flow, **durations)
        settings |= write_options(drop_expired, tags)
        if topic:
            settings["topic"] = True
        return await declare(self.call, name, settings)

    async def create_queue(
        self,
        name: str,
        *,
        dead_queue: str = "",
        partitions: int = 1,
        max_attempts: int | None = None,
        lease_timeout: Duration = 60,
        expire_timeout: Duration = 30 * 24 * 3600,
        retry_delay: Duration = 1,
        retry_delay_max: Duration = 3600,
        flow: Flow | None = None,
        keep: Duration | None = None,
        topic: bool = False,
    ) -> bool:
        """Creates a queue, as `Client.create_queue` does. Returns false if it exists."""
        settings = write_settings(
            dead_queue,
            partitions,
            max_attempts,
            flow,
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
    ) -> None:
        """Changes the settings that you give, as `Client.update_queue` does."""
        settings = write_settings(
            dead_queue,
            partitions,
            max_attempts,
            flow,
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
        older_than: Duration | None = None,
        limit: int | None = None,
        rate: int | None = None,
    ) -> Redrive:
        """Starts to move items out of a dead-letter queue, as `Client.redrive` does."""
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
        )
        return read_redrive((await self.call("queue.redrive", fields))["redrive"])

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
        """Deletes a queue. One that has items needs `force`."""
        await self.call("queues.delete", {"queue_name": name, "force": force})

    async def get_flow(self, queue: str) -> Flow:
        """The limits of a queue, and the shares and limits of its tenants."""
        return read_flow(await self.call("queues.info", {"queue_name": queue}))

    async def set_flow(self, queue: str, flow: Flow) -> None:
        """Replaces the whole flow. The queue's other settings are read, and written back."""
        await self.update_queue(queue, flow=require_flow(flow))

    async def put_schedule(self, queue: str, schedule: Schedule) -> ScheduleState:
        """Creates a schedule, or replaces the one of that name."""
        return await put(self.call, queue, schedule)

    async def pause_schedule(self, queue: str, name: str) -> ScheduleState:
        """Pauses a schedule. It stays paused when a deploy puts it again."""
        return await set_paused(self.call, queue, name, True)

    async def resume_schedule(self, queue: str, name: str) -> ScheduleState:
        """Resumes a paused schedule."""
        return await set_paused(self.call, queue, name, False)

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
        item_id: str,
        *,
        timeout: Duration | None = None,
        on_progress: Callable[[str], object] | None = None,
    ) -> Any:
        """Waits for the result of an item, as `Client.result` does."""
        return await wait_for_result(self.call, queue, item_id, timeout, on_progress)

    async def subscribe(
        self,
        queue: str,
        *,
        to: str,
        name: str = "",
        kinds: Sequence[str] = (),
        since: datetime | None = None,
        until: datetime | None = None,
    ) -> None:
        """Creates or replaces a subscription, as `Client.subscribe` does."""
        await self.call(
            "subscriptions.put", write_subscription(queue, to, name, kinds, since=since, until=until)
        )

    async def list_subscriptions(self, queue: str) -> list[Subscription]:
        """All subscriptions of a queue, by name."""
        return read_subscriptions(await self.call("subscriptions.list", {"queue_name": queue}))

    async def unsubscribe(self, queue: str, name: str) -> None:
        """Deletes a subscription, if it exists. The copies that it has made stay."""
        await self.call("subscriptions.delete", {"queue_name": queue, "name": name})

    async def call(self, name: str, fields: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """Makes any call of the API, such as `call("queue.stats", {"queue_name": "email"})`."""
        return await self._repeat(named_call(name, fields))

    async def close(self) -> None:
        """Waits for the items that are being produced, and refuses new calls."""
        self._closed = True
        if getattr(self._local, "owner", None) == (asyncio.get_running_loop(), os.getpid()):
            await self._local.producer.close()

    async def __aenter__(self) -> "AsyncClient":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _repeat(self, call: Call) -> Json:
        return await self._open().connection.repeat(call, time.monotonic() + self._settings.timeout)

    def _open(self) -> Producer:
        """Connections belong to one event loop and process, but a global client outlives both."""
        if self._closed:
            raise RuntimeError("the client is closed")
        owner = (asyncio.get_running_loop(), os.getpid())
        if getattr(self._local, "owner", None) != owner:
            self._local.owner, self._local.producer = owner, Producer(AsyncConnection(self._settings))
        producer: Producer = self._local.producer
        return producer
