"""A transport that stands in for a node in tests."""

import base64
import json
import uuid
from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any

import httpx

from ._attributes import read_attributes
from ._blocking import finish
from ._connection import Json
from ._durations import parse
from ._fake_checks import RefusedError, check_produce, check_request, check_schedule, require
from ._items import NewItem
from ._output_fields import write_value
from ._payloads import decode
from ._schedules import Schedule


class FakeQueue(httpx.AsyncBaseTransport, httpx.BaseTransport):
    """Records what `Client(transport=fake)` or `AsyncClient(transport=fake)` produces, without a network.

    It refuses the items that a node refuses, honours idempotency keys, records schedules and
    subscriptions, and accepts `put_queue` and `create_queue`. For all other calls, use `local_node`. No time
    passes: its items wait for ever, its schedules never run, and its subscriptions copy nothing.
    """

    _querator_in_memory = True  # It has no connections, so a forked child may use it.

    def __init__(self) -> None:
        self._items: dict[str, list[tuple[str, NewItem]]] = {}
        self._answers: dict[tuple[str, str], tuple[list[Json], Json]] = {}
        self._queues: dict[str, Json] = {}
        self._schedules: dict[str, dict[str, Json]] = {}
        self._subscriptions: dict[str, dict[str, Json]] = {}
        self._results: dict[str, str] = {}

    def set_result(self, queue: str, result: object) -> None:
        """Makes `Client.result` return this for every item of the queue. Without it, the items are `Gone`."""
        self._results[queue] = write_value("result", result)

    def items(self, queue: str) -> list[NewItem]:
        """What was produced, in order, with payloads as parsed JSON or bytes. `run_item` takes these."""
        return [item for _, item in self._items.get(queue, ())]

    def schedules(self, queue: str) -> list[Schedule]:
        """The schedules that were put and not deleted, by name."""
        return [_recorded_schedule(each) for each in self._list_schedules(queue, {})["items"]]

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        return finish(self.handle_async_request(request))

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        calls: dict[str, Callable[[str, Json], Json]] = {
            "queue.produce": self._produce,
            "queues.create": lambda *_: {},
            "queues.put": self._put_queue,
            "schedules.put": self._put_schedule,
            "schedules.list": self._list_schedules,
            "schedules.delete": self._delete_schedule,
            "subscriptions.put": self._subscribe,
            "subscriptions.list": self._list_subscriptions,
            "subscriptions.delete": self._unsubscribe,
            "queue.wait": self._wait,
        }
        if not (call := calls.get(request.url.path.rpartition("/")[2])):
            message = "FakeQueue only records produces and schedules; use local_node"
            return httpx.Response(501, json={"code": 501, "message": message})
        fields = json.loads(request.content)
        try:
            check_request(fields, len(request.content))
            return httpx.Response(200, json=call(fields["queue_name"], fields))
        except RefusedError as error:
            return httpx.Response(400, json={"code": 400, "message": str(error)})

    def _produce(self, queue: str, fields: Json) -> Json:
        check_produce(fields)
        key = (queue, fields.get("idempotency_key") or uuid.uuid4().hex)
        repeated = key in self._answers
        if not repeated:
            added = [self._add(queue, _recorded(each)) for each in fields["items"]]
            ids = [item_id for item_id, _ in added]
            duplicates = [index for index, (_, duplicate) in enumerate(added) if duplicate]
            self._answers[key] = fields["items"], {"ids": ids, "duplicates": duplicates}
        items, answer = self._answers[key]
        require(
            items == fields["items"],
            "idempotency key is invalid; it has been used for a request with other items",
        )
        return {**answer, "repeated": repeated}

    def _add(self, queue: str, item: NewItem) -> tuple[str, bool]:
        """Returns the id, and whether the item is a duplicate."""
        waiting, new_id = self._items.setdefault(queue, []), uuid.uuid4().hex
        for index, (other_id, other) in enumerate(waiting):
            if _duplicates(item, other):
                if not item.replace:
                    return other_id, True
                waiting[index] = new_id, item
                return new_id, False
        waiting.append((new_id, item))
        return new_id, False

    def _put_queue(self, queue: str, fields: Json) -> Json:
        before = self._queues.get(queue)
        after = self._queues[queue] = {**(before or {}), **fields}
        return {"result": "created" if before is None else "unchanged" if after == before else "updated"}

    def _wait(self, queue: str, fields: Json) -> Json:
        if queue not in self._results:
            return {"state": "gone"}
        return {"state": "completed", "item": {"id": fields["id"], "result": self._results[queue]}}

    def _subscribe(self, queue: str, fields: Json) -> Json:
        self._subscriptions.setdefault(queue, {})[fields["name"]] = fields
        return {}

    def _list_subscriptions(self, queue: str, _: Json) -> Json:
        return {"items": [each for _, each in sorted(self._subscriptions.get(queue, {}).items())]}

    def _unsubscribe(self, queue: str, fields: Json) -> Json:
        self._subscriptions.get(queue, {}).pop(fields["name"], None)
        return {}

    def _put_schedule(self, queue: str, fields: Json) -> Json:
        check_schedule(fields)
        schedules = self._schedules.setdefault(queue, {})
        if fields.pop("keep_paused", False) and schedules.get(fields["name"], {}).get("paused"):
            fields["paused"] = True
        schedules[fields["name"]] = fields
        return fields

    def _list_schedules(self, queue: str, fields: Json) -> Json:
        by_name = sorted(self._schedules.get(queue, {}).items())
        return {"items": [each for name, each in by_name if name >= fields.get("pivot", "")]}

    def _delete_schedule(self, queue: str, fields: Json) -> Json:
        self._schedules.get(queue, {}).pop(fields["name"], None)
        return {}


def _duplicates(item: NewItem, other: NewItem) -> bool:
    return (
        bool(item.unique or item.replace or item.unique_key)
        and (item.tenant, item.group or item.unique_key) == (other.tenant, other.group or other.unique_key)
        and item.unique_key in ("", other.unique_key)
    )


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
        headers=fields.get("headers"),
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
    )


def _seconds(fields: Mapping[str, Any], name: str) -> float | None:
    return round(parse(fields[name]), 3) if name in fields else None
