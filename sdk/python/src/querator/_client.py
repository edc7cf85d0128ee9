"""The client for threads."""

import asyncio
import os
import threading
import weakref
from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any, Literal

from . import _calls
from ._durations import Duration
from ._errors import QueratorError
from ._flow import Flow, read_flow, with_flow, write_flow
from ._items import NewItem, Produced
from ._producing import prepare
from ._schedules import Schedule, ScheduleRun, ScheduleState, read_run, read_state, write_schedule
from ._sender import Sender
from ._settings import Configured
from ._telemetry import Telemetry


class Client(Configured):
    """Produces items and makes other calls. Share one between all threads; it also works after `fork`.

    Failed calls are repeated where that is safe. Methods raise `QueratorError` once that no longer helps.
    A `with` block closes the client.
    """

    def _reset(self) -> None:
        self._lock = threading.Lock()
        self._sender: Sender | None = None
        _clients.add(self)

    def produce(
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
            delay=delay,
            priority=priority,
            tenant=tenant,
            group=group,
            unique=unique,
            replace=replace,
            max_delay=max_delay,
        )
        return self.produce_all(queue, [item], idempotency_key=idempotency_key)[0]

    def produce_all(
        self, queue: str, items: Iterable[NewItem], *, idempotency_key: str | None = None
    ) -> list[Produced]:
        """Adds up to 1,000 items, in order, all or none.

        In a queue of several partitions, that holds for each tenant, or each group without one.
        """
        if not (items := list(items)):
            return []
        with Telemetry(self._settings.urls[0], queue).send(len(items)) as trace:
            share = prepare(queue, items, idempotency_key, trace, self._settings.timeout)
            with self._lock:
                waiter = self._open().produce(share)
            return waiter.wait()

    def create_queue(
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
        """Creates a queue. Returns false, and changes nothing, if it exists.

        - `dead_queue`: an existing queue for items that are rejected, expired or out of attempts. Without
          one they are deleted.
        - `max_attempts`: default: 10 with a dead queue, otherwise 0, which means no limit.
        - `lease_timeout`: how long the items of a crashed worker stay leased. Handlers can run longer.
        - `retry_delay`: the back-off after the first failure. It doubles up to `retry_delay_max`.
        """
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
            self.call("queues.create", info)
        except QueratorError as error:
            if _calls.exists_already(error):
                return False
            raise
        return True

    def delete_queue(self, name: str, *, force: bool = False) -> None:
        """Deletes a queue. One that has items needs `force`."""
        self.call("queues.delete", {"queue_name": name, "force": force})

    def get_flow(self, queue: str) -> Flow:
        """The limits of a queue, and the shares and limits of its tenants."""
        return read_flow(self.call("queues.info", {"queue_name": queue}))

    def set_flow(self, queue: str, flow: Flow) -> None:
        """Replaces the whole flow. The queue's other settings are read, and written back."""
        self.call("queues.update", with_flow(self.call("queues.info", {"queue_name": queue}), flow))

    def put_schedule(self, queue: str, schedule: Schedule) -> ScheduleState:
        """Makes a schedule, or replaces the one of that name."""
        return read_state(self.call("schedules.put", write_schedule(queue, schedule)))

    def list_schedules(self, queue: str) -> list[ScheduleState]:
        """All schedules of a queue, by name."""
        answer = self.call("schedules.list", {"queue_name": queue})
        return [read_state(each) for each in answer.get("items", ())]

    def run_schedule(self, queue: str, name: str) -> ScheduleRun:
        """Runs a schedule now, besides its times."""
        return read_run(self.call("schedules.run", {"queue_name": queue, "name": name}))

    def delete_schedule(self, queue: str, name: str) -> None:
        """Deletes a schedule, if it exists. The items that it has added stay."""
        self.call("schedules.delete", {"queue_name": queue, "name": name})

    def call(self, name: str, fields: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """Makes any call of the API, such as `call("queue.stats", {"queue_name": "email"})`."""
        with self._lock:
            sender = self._open()
            call = _calls.call(sender.producer.connection, name, fields or {}, self._settings.timeout)
            answer = asyncio.run_coroutine_threadsafe(call, sender.thread.loop)
        return answer.result()

    def close(self) -> None:
        """Waits for the calls under way, and refuses new ones."""
        with self._lock:
            sender, self._sender, self._closed = self._sender, None, True
        if sender:
            try:
                sender.close().result()
            finally:
                sender.thread.stop()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __del__(self) -> None:
        if sender := getattr(self, "_sender", None):
            sender.abandon()

    def _open(self) -> Sender:
        if self._closed:
            raise RuntimeError("the client is closed")
        self._sender = self._sender or Sender(self._settings)
        return self._sender


_clients: weakref.WeakSet[Client] = weakref.WeakSet()
_inherited: list[Sender | None] = []


def _after_fork() -> None:
    """The child has none of the threads, and must neither use nor close the parent's sockets."""
    for client in list(_clients):
        _inherited.append(client._sender)
        client._reset()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
