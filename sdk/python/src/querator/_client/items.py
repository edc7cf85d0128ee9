"""Items as producers see them, and the types that report a failed or cancelled attempt."""

import base64
from collections.abc import Mapping
from dataclasses import KW_ONLY, dataclass
from datetime import datetime
from typing import Any, Literal

from .._base.durations import Duration, as_text
from .._values.attributes import Attributes, write_attributes
from .._values.payloads import to_json

_BINARY = (bytes, bytearray, memoryview)


@dataclass(frozen=True)
class NewItem:
    """An item to produce."""

    payload: Any
    """Bytes are sent as they are. Everything else becomes JSON, including dataclasses and pydantic models."""
    _: KW_ONLY
    kind: str = ""
    """Selects the handler, if the worker has several."""
    reference: str = ""
    """Your own name for the item, such as an order number."""
    headers: Mapping[str, str] | None = None
    """Carried with the item. Names consist of `a-z`, `0-9` and `-`; 4 KiB in all."""
    attributes: Attributes | None = None
    """Up to 10 typed values of 1 MiB in all (SQS: message attributes): text, numbers or bytes."""
    delay: Duration | datetime | None = None
    """Hides the item for so long, or until a time, which must have a time zone."""
    priority: int | None = None
    """From 1, which is leased first, to 5. Without it, 3."""
    tenant: str = ""
    """The tenant, such as a customer, whose share of the workers and whose limits apply."""
    group: str = ""
    """Items of one tenant and group are worked on one after the other, in order."""
    unique_key: str = ""
    """The deduplication key: items with the same tenant, group and key are duplicates.

    With a key, `unique` defaults to `waiting` and `group` to the key. Without a key, the duplicates are
    the items of the same tenant, group and kind that also have `unique` or `replace` and no key.
    """
    unique: Literal["waiting", "done"] | Duration | None = None
    """Skips the item if a duplicate is `waiting`, is not `done`, or was added this recently."""
    replace: bool = False
    """It replaces a waiting duplicate. With a `delay`, that debounces."""
    max_delay: Duration | None = None
    """With `replace`: how long the work may be put off, counted from the first item."""
    queue: str = ""
    """For a follow-up or a part, the queue that gets it. Default: the queue of the handler's item."""
    alias: str = ""
    """A name that you can use in place of the id, of 1 to 128 visible ASCII characters. It needs `keep`.

    An alias does not deduplicate. If several items have the same alias, it means the newest.
    """
    protect_started: bool = True
    """A duplicate that has begun its workflow counts as running, even while it waits for a signal or sleeps.

    It is not replaced, and this item runs after it. With false, `replace` deletes such a job.
    """


@dataclass(frozen=True)
class Produced:
    """An item that is stored."""

    id: str
    """Handlers see it as `Item.origin`. Empty if the call was a repeat and the node no longer knows it."""
    partition: int
    """The partition of the call's first item. An item with a tenant or group may be stored in another."""
    repeated: bool
    """The node had seen your `idempotency_key` before, and added nothing."""
    duplicate: bool = False
    """The item was not added because it is `unique`. `id` is the current id of the existing item.

    Unknown, and false, if `id` is empty.
    """


@dataclass(frozen=True)
class Failure:
    """A failed attempt."""

    attempt: int
    at: datetime
    error: str


class Cancelled(BaseException):
    """Ends a plain handler whose item is cancelled. `except Exception` does not catch it."""


def write_item(item: NewItem, queue: str = "") -> dict[str, Any]:
    """Returns a QueueProduceItem. If the request is for `queue`, the item need not name that queue."""
    if not isinstance(item, NewItem):
        raise TypeError(f"expected NewItem(payload), not {type(item).__name__}")
    if isinstance(item.payload, NewItem):
        raise TypeError("the payload is a NewItem; pass a list of NewItems to produce_all instead")
    fields: dict[str, Any]
    if isinstance(item.payload, _BINARY):
        fields = {"encoding": "bytes", "bytes": base64.b64encode(item.payload).decode()}
    else:
        fields = {"encoding": "json", "utf8": to_json(item.payload)}
    if item.kind:
        fields["kind"] = item.kind
    if item.reference:
        fields["reference"] = item.reference
    if item.headers:
        fields["headers"] = dict(item.headers)
    if item.attributes:
        fields["attributes"] = write_attributes(item.attributes)
    if item.priority is not None:
        fields["priority"] = item.priority
    if item.delay is not None:
        fields |= write_delay(item.delay)
    if item.alias != "":
        fields["alias"] = item.alias
    if item.queue and item.queue != queue:
        fields["queue_name"] = item.queue
    _write_flow(item, fields)
    return fields


def write_delay(delay: Duration | datetime) -> dict[str, str]:
    if not isinstance(delay, datetime):
        return {"delay": as_text("delay", delay)}
    if delay.utcoffset() is None:
        raise ValueError("delay needs a time zone, as in datetime.now(timezone.utc)")
    return {"enqueue_at": delay.isoformat()}


def _write_flow(item: NewItem, fields: dict[str, Any]) -> None:
    if item.tenant != "":
        fields["tenant"] = item.tenant
    if item.group != "":
        fields["group"] = item.group
    if item.unique_key != "":
        fields["unique_key"] = item.unique_key
    if item.unique is not None:
        fields["unique"] = _write_unique(item.unique)
    if item.replace:
        fields["replace"] = True
    if item.max_delay is not None:
        fields["max_delay"] = as_text("max_delay", item.max_delay)
    if item.replace or fields.get("unique", item.unique_key and "waiting") == "waiting":
        # Previous release: its nodes take an absent field for false, so true is sent too.
        fields["protect_started"] = item.protect_started


def _write_unique(unique: str | Duration) -> str:
    if isinstance(unique, str) and unique in ("waiting", "done"):
        return unique
    if isinstance(unique, str | bool):
        raise ValueError(f"unique must be 'waiting', 'done', seconds or a timedelta, not {unique!r}")
    return as_text("unique", unique)
