"""Rows for the outbox table."""

import json
from collections.abc import Mapping
from datetime import datetime
from typing import Literal, TypedDict

from .._base import Json
from .._base.durations import Duration
from .._base.telemetry import current_trace
from .._values.attributes import Attributes
from .._values.payloads import to_json
from .items import NewItem, write_item
from .node_checks import BODY_BYTES_MAX, RefusedError, check_outbox_item
from .producing import require_queue_name, traced

_TOO_LARGE = (
    "an outbox row can have up to 5 MB; "
    "base64 adds a third to a binary payload; store large files elsewhere and send their address"
)


class OutboxRow(TypedDict):
    """The values of a row in the outbox table, by the names of their columns."""

    queue: str
    kind: str | None
    payload: str | None
    """JSON. It is `None` for a payload of bytes, which `options` then contains."""
    options: str
    """A JSON object with the item's other fields."""


def outbox_row(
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
) -> OutboxRow:
    """Returns a row to insert into the outbox table in your own transaction.

    The item is added to its queue if and only if that transaction commits. `NewItem` explains the arguments.
    The row carries the trace of the current span. This function contacts neither a database nor a node.

    It raises `ValueError` for a row that every node would refuse, and for a row above 5 MB. To wait for the
    job or to cancel it, pass `alias=new_alias()`.
    """
    require_queue_name(queue)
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
    return write_row(queue, item)


def write_row(queue: str, item: NewItem) -> OutboxRow:
    options = write_item(item, queue)
    if trace := current_trace():
        options["headers"] = traced(options.get("headers", {}), trace)
    kind_column, payload_column = options.pop("kind", None), options.pop("utf8", None)
    row = OutboxRow(queue=queue, kind=kind_column, payload=payload_column, options=to_json(options))
    try:
        check_outbox_item(queue, read_row(row))
    except RefusedError as error:
        raise ValueError(str(error)) from None
    if (size := sum(len(str(each or "").encode()) for each in row.values())) > BODY_BYTES_MAX:
        raise ValueError(f"{_TOO_LARGE}; this row has {size} bytes")
    return row


def read_row(row: OutboxRow) -> Json:
    """Returns the QueueProduceItem that a node makes of a row. A row can have numbers in place of text."""
    options = row["options"] or "{}"  # The driver has already parsed a column of a JSON type.
    parsed = json.loads(options) if isinstance(options, str) else options
    given = {**parsed, "kind": row["kind"] and str(row["kind"]), "utf8": row["payload"]}
    fields = {name: each for name, each in given.items() if each is not None}
    for name in fields.keys() & {"group", "tenant", "reference", "unique_key", "utf8"}:
        fields[name] = _as_text(fields[name])
    if headers := fields.get("headers"):
        fields["headers"] = {name: _as_text(each) for name, each in headers.items() if each is not None}
    if str(fields.get("priority")).isdecimal():
        fields["priority"] = int(fields["priority"])
    return fields


def _as_text(value: object) -> str:
    return value if isinstance(value, str) else to_json(value)
