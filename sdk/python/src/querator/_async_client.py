"""The client for asyncio."""

import asyncio
import threading
from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any, Literal

from . import _calls
from ._connection import Connection
from ._durations import Duration
from ._errors import QueratorError
from ._flow import Flow, read_flow, with_flow, write_flow
from ._items import NewItem, Produced
from ._producing import Producer, prepare
from ._schedules import Schedule, ScheduleRun, ScheduleState, read_run, read_state, write_schedule
from ._settings import Configured
from ._telemetry import Telemetry


class AsyncClient(Configured):
    """`Client` for asyncio. Share one between all tasks. An `async with` block closes it."""

    def _reset(self) -> None:
        self._local = threading.local()

    async def produce(
        self,
        queue: str,
        payload: object,
        *,
        kind: str = "",
        reference: str = "",
        headers: Mapping[str, str] | None = None,
        delay: Duration | datetime | None = None,
        priority: int | None = None,
        tenant: str = "",
        group: str = "",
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
            delay=delay,
            priority=priority,
            tenant=tenant,
            group=group,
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
    ) -> bool:
        """Creates a queue, as `Client.create_queue` does. Returns false if it exists."""
        info = _calls.queue_info(
            name,
            dead_queue,
            partitions,
            max_attempts,
            lease_timeout=lease_timeout,
            expire_timeout=expire_timeout,
            retry_delay=retry_delay,
            retry_delay_max=retry_delay_max,
        )
        if flow is not None:
            info["flow"] = write_flow(flow)
        try:
            await self.call("queues.create", info)
        except QueratorError as error:
            if _calls.exists_already(error):
                return False
            raise
        return True

    async def delete_queue(self, name: str, *, force: bool = False) -> None:
        """Deletes a queue. One that has items needs `force`."""
        await self.call("queues.delete", {"queue_name": name, "force": force})

    async def get_flow(self, queue: str) -> Flow:
        """The limits of a queue, and the shares and limits of its tenants."""
        return read_flow(await self.call("queues.info", {"queue_name": queue}))

    async def set_flow(self, queue: str, flow: Flow) -> None:
        """Replaces the whole flow. The queue's other settings are read, and written back."""
        await self.call(
            "queues.update", with_flow(await self.call("queues.info", {"queue_name": queue}), flow)
        )

    async def put_schedule(self, queue: str, schedule: Schedule) -> ScheduleState:
        """Makes a schedule, or replaces the one of that name."""
        return read_state(await self.call("schedules.put", write_schedule(queue, schedule)))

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

    async def call(self, name: str, fields: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """Makes any call of the API, such as `call("queue.stats", {"queue_name": "email"})`."""
        return await _calls.call(self._open().connection, name, fields or {}, self._settings.timeout)

    async def close(self) -> None:
        """Waits for the items that are being produced, and refuses new calls."""
        self._closed = True
        if getattr(self._local, "loop", None) is asyncio.get_running_loop():
            await self._local.producer.close()

    async def __aenter__(self) -> "AsyncClient":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def _open(self) -> Producer:
        """Connections belong to an event loop, but a client in a global variable can outlive that."""
        if self._closed:
            raise RuntimeError("the client is closed")
        loop = asyncio.get_running_loop()
        if getattr(self._local, "loop", None) is not loop:
            self._local.loop, self._local.producer = loop, Producer(Connection(self._settings))
        producer: Producer = self._local.producer
        return producer
