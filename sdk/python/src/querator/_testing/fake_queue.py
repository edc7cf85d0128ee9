"""A transport that stands in for a node in tests."""

import base64
import json
import os
import re
import uuid
from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any

import httpx

from .._base import Json
from .._base.durations import parse
from .._base.parts import read_value
from .._client.items import NewItem
from .._client.node_checks import (
    RefusedError,
    check_outbox_item,
    check_produce,
    check_push,
    check_request,
    check_schedule,
    check_strict_order,
    require,
)
from .._client.outbox import OutboxRow, read_row
from .._client.push import Push
from .._client.schedules import Schedule
from .._transport.blocking_connection import finish
from .._values.attributes import read_attributes
from .._values.payloads import decode
from .._values.stored_values import write_value
from .fake_failure_handlers import updated_settings
from .fake_job_calls import FakeJobCalls
from .fake_jobs import FakeJobs


class FakeQueue(httpx.AsyncBaseTransport, httpx.BaseTransport):
    """Records what `Client(transport=fake)` or `AsyncClient(transport=fake)` produces, without a network.

    It refuses the items that a node refuses, honours idempotency keys, and records queues, schedules,
    subscriptions, push settings, signals and cancels. For other calls, use `local_node`. No time passes: its
    items wait for ever, and its subscriptions copy nothing. A `Simulation` runs the items.
    """

    _querator_in_memory = True  # It has no connections, so a forked child may use it.

    def __init__(self, *, strict: bool = False) -> None:
        """`strict` also refuses undeclared queues, and calls that need `keep` in a queue without it."""
        self._jobs = FakeJobs(strict)
        self._job_calls = FakeJobCalls(self._jobs)
        self._answers: dict[tuple[str, str], tuple[list[Json], Json]] = {}
        self._schedules: dict[str, dict[str, Json]] = {}
        self._subscriptions: dict[str, dict[str, Json]] = {}
        self._pushes: dict[str, Json] = {}

    def set_result(self, queue: str, result: object) -> None:
        """Makes `Client.result` return this for every item of the queue. Without it, the items are `Gone`."""
        self._job_calls.results[queue] = write_value("result", result)

    def items(self, queue: str) -> list[NewItem]:
        """What was produced and not cancelled, in order, with parsed payloads. `run_item` takes these."""
        jobs = (each for each in self._jobs.all if each.queue == queue and not each.is_cancelled)
        return [_recorded(each.fields) for each in jobs]

    def signals(self, queue: str, item_id: str) -> dict[str, Any]:
        """The values that were sent to a job, by name."""
        job = self._jobs.find(queue, {"id": item_id})
        stored = job.checkpoints.stored.values() if job else ()
        sent = (each for each in stored if each["signal"] and not each["timed_out"])
        return {each["name"]: read_value(each["value"]) for each in sent}

    def push(self, queue: str) -> Push | None:
        """The settings of the last `put_push`, unless they were deleted."""
        if not (fields := self._pushes.get(queue)):
            return None
        given = {
            name: each for name, each in fields.items() if each and name not in ("queue_name", "timeout")
        }
        return Push(**given, timeout=_seconds(fields, "timeout"))

    def add_outbox_row(self, row: OutboxRow) -> None:
        """Adds the row's item, as a node does after the commit. Raises `ValueError` if a node would not."""
        fields = read_row(row)
        try:
            check_outbox_item(row["queue"], fields)
            with self._jobs.lock:
                self._produce(row["queue"], {"items": [fields]})
        except RefusedError as error:
            raise ValueError(str(error)) from None

    def schedules(self, queue: str) -> list[Schedule]:
        """The schedules that were put and not deleted, by name."""
        return [_recorded_schedule(each) for each in self._list_schedules(queue, {})["items"]]

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        return finish(self.handle_async_request(request))

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        calls: dict[str, Callable[[str, Json], Json]] = {
            "queue.produce": self._produce,
            "queues.create": self._create_queue,
            "queues.info": self._queue_info,
            "queues.update": self._put_queue,
            "queues.put": self._put_queue,
            "schedules.put": self._put_schedule,
            "schedules.list": self._list_schedules,
            "schedules.delete": self._delete_schedule,
            "subscriptions.put": self._subscribe,
            "subscriptions.list": self._list_subscriptions,
            "subscriptions.delete": self._unsubscribe,
            "schedules.run": self._run_schedule,
            "push.put": self._put_push,
            "push.delete": self._delete_push,
            **self._job_calls.by_name,
        }
        if not (call := calls.get(name := request.url.path.rpartition("/")[2])):
            message = f"FakeQueue does not have the call {request.url.path}; use local_node"
            return httpx.Response(501, json={"code": 501, "message": message})
        fields = json.loads(request.content)
        queue = fields.get("dead_queue" if name == "queue.redrive" else "queue_name", "")
        try:
            check_request(queue, len(request.content))
            with self._jobs.lock:
                if name not in ("queues.create", "queues.put"):
                    self._jobs.require_queue(queue)
                return httpx.Response(200, json=call(queue, fields))
        except RefusedError as error:
            return httpx.Response(400, json={"code": 400, "message": str(error), "details": error.details})

    def _produce(self, queue: str, fields: Json) -> Json:
        check_produce(fields)
        scoped = any(each.get("unique_scope") == "partition" for each in fields["items"])
        require(not scoped, "FakeQueue does not have the unique_scope 'partition'; use local_node")
        self._jobs.check_targets(queue, fields["items"])
        key = (queue, fields.get("idempotency_key") or uuid.uuid4().hex)
        repeated = key in self._answers
        if not repeated:
            added = [self._jobs.add(queue, each) for each in fields["items"]]
            ids = [job.id for job, _ in added]
            duplicates = [index for index, (_, duplicate) in enumerate(added) if duplicate]
            self._answers[key] = fields["items"], {"ids": ids, "duplicates": duplicates}
        items, answer = self._answers[key]
        require(
            items == fields["items"],
            "idempotency key is invalid; it has been used for a request with other items",
        )
        return {**answer, "repeated": repeated}

    def _create_queue(self, queue: str, fields: Json) -> Json:
        if self._jobs.strict:
            self._put_queue(queue, {**fields, "create_only": True})
        return {}

    def _queue_info(self, queue: str, _: Json) -> Json:
        defaults = {
            "dead_queue": self._jobs.dead_queue(queue),
            "max_attempts": self._jobs.max_attempts(queue),
        }
        return {"queue_name": queue, **defaults, **self._jobs.settings.get(queue, {})}

    def _put_queue(self, queue: str, fields: Json) -> Json:
        before = self._jobs.settings.get(queue)
        if fields.pop("create_only", False) and before:
            raise RefusedError(f"invalid queue; '{queue}' already exists", "queue-exists")
        after = updated_settings(before or {}, fields, queue in self._pushes)
        check_strict_order(after)
        self._jobs.settings[queue] = after
        return {"result": "created" if before is None else "unchanged" if after == before else "updated"}

    def _put_push(self, queue: str, fields: Json) -> Json:
        check_push(fields)
        require(
            "failure_handlers" not in self._jobs.settings.get(queue, {}),
            "queue_name is invalid; a pushed queue cannot have failure_handlers, remove them first",
        )
        has_secret = queue in self._pushes or fields.get("secrets")
        self._pushes[queue] = fields
        return {} if has_secret else {"secret": "whsec_" + base64.b64encode(os.urandom(32)).decode()}

    def _delete_push(self, queue: str, _: Json) -> Json:
        self._pushes.pop(queue, None)
        return {}

    def _subscribe(self, queue: str, fields: Json) -> Json:
        self._jobs.require_queue(fields["to"])
        subscriptions = self._subscriptions.setdefault(queue, {})
        old = subscriptions.get(fields["name"], fields)
        start = {name: old[name] for name in ("to", "since") if name in old}
        require(
            all(start.get(name) == fields[name] for name in ("to", "since") if name in fields),
            f"subscription is invalid; '{fields['name']}' exists with another to or since",
        )
        require(
            not any(re.search(r"(^|[./])[#+>]($|[./])|,", kind) for kind in fields.get("kinds", ())),
            "kinds is invalid; the only wildcard is *, and each kind needs its own entry",
        )
        subscriptions[fields["name"]] = fields | start
        return {}

    def _list_subscriptions(self, queue: str, _: Json) -> Json:
        return {"items": [each for _, each in sorted(self._subscriptions.get(queue, {}).items())]}

    def _unsubscribe(self, queue: str, fields: Json) -> Json:
        self._subscriptions.get(queue, {}).pop(fields["name"], None)
        return {}

    def _put_schedule(self, queue: str, fields: Json) -> Json:
        check_schedule(fields)
        schedules = self._schedules.setdefault(queue, {})
        keeps_pause = fields.pop("keep_paused", True) and "paused" not in fields
        if keeps_pause and schedules.get(fields["name"], {}).get("paused"):
            fields["paused"] = True
        schedules[fields["name"]] = fields
        return fields

    def _list_schedules(self, queue: str, fields: Json) -> Json:
        by_name = sorted(self._schedules.get(queue, {}).items())
        return {"items": [each for name, each in by_name if name >= fields.get("pivot", "")]}

    def _run_schedule(self, queue: str, fields: Json) -> Json:
        schedule = self._schedules.get(queue, {}).get(fields["name"], {})
        require(schedule, f"name is invalid; the queue has no schedule '{fields['name']}'")
        return {"id": self._jobs.add(queue, schedule.get("item", {}))[0].id}

    def _delete_schedule(self, queue: str, fields: Json) -> Json:
        self._schedules.get(queue, {}).pop(fields["name"], None)
        return {}


def _recorded_schedule(fields: Json) -> Schedule:
    texts = {
        name: fields[name] for name in ("cron", "time_zone", "overlap", "paused", "note") if name in fields
    }
    durations: Json = {name: _seconds(fields, name) for name in ("every", "catch_up", "jitter")}
    return Schedule(fields["name"], _recorded(fields.get("item", {})), **texts, **durations)


def payload_bytes(fields: Mapping[str, str]) -> bytes:
    return base64.b64decode(fields.get("bytes", "")) or fields.get("utf8", "").encode()


def _recorded(fields: Mapping[str, Any]) -> NewItem:
    at = datetime.fromisoformat(fields["enqueue_at"]) if "enqueue_at" in fields else None
    return NewItem(
        decode(payload_bytes(fields), fields.get("encoding", ""), Any),
        kind=fields.get("kind", ""),
        reference=fields.get("reference", ""),
        headers=dict(fields.get("headers", ())) or None,
        attributes=read_attributes(fields.get("attributes", ())) or None,
        delay=at or _seconds(fields, "delay"),
        priority=fields.get("priority"),
        tenant=fields.get("tenant", ""),
        group=fields.get("group", ""),
        unique_key=fields.get("unique_key", ""),
        unique=fields.get("unique")
        if fields.get("unique") in ("waiting", "done")
        else _seconds(fields, "unique"),
        replace=fields.get("replace", False),
        max_delay=_seconds(fields, "max_delay"),
        alias=fields.get("alias", ""),
        protect_started=fields.get("protect_started", True),
    )


def _seconds(fields: Mapping[str, Any], name: str) -> float | None:
    return round(parse(fields[name]), 3) if name in fields else None
