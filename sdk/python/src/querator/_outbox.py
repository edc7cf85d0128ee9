"""Rows for the outbox table."""

from collections.abc import Mapping
from datetime import datetime
from typing import Literal, TypedDict

from ._attributes import Attributes
from ._durations import Duration
from ._items import NewItem, write_item
from ._payloads import to_json
from ._producing import require_queue_name, traced
from ._telemetry import current_trace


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
) -> OutboxRow:
    """Returns a row to insert into the outbox table in your own transaction.

    The item is added to its queue if and only if that transaction commits. `NewItem` explains the arguments.
    The row carries the trace of the current span. This function contacts neither a database nor a node.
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
    )
    options = write_item(item)
    if trace := current_trace():
        options["headers"] = traced(options.get("headers", {}), trace)
    kind_column, payload_column = options.pop("kind", None), options.pop("utf8", None)
    return OutboxRow(queue=queue, kind=kind_column, payload=payload_column, options=to_json(options))
