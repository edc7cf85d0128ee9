"""Settings and statistics of queues."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import timedelta
from typing import Literal, cast
from urllib.parse import quote

from .._base import Json
from .._base.durations import YEAR, Duration, as_text
from .._transport.connection import Call, MakeCall
from .flow_control import Flow, write_flow

PutResult = Literal["created", "updated", "unchanged"]

_TIMEOUT_MAX = timedelta(hours=2_562_047)
_LONGEST = {"keep": timedelta(days=3650), "lease_timeout": _TIMEOUT_MAX, "expire_timeout": _TIMEOUT_MAX}
"""The settings for which a node accepts more than a year."""


@dataclass(frozen=True)
class QueueStats:
    """How much work a queue has."""

    waiting: int
    """Items that are ready to be leased."""
    leased: int
    scheduled: int
    """Items that are delayed, or that wait for a retry."""
    due_soon: int
    """Scheduled items that become ready within a minute."""
    oldest_seconds: float
    """How long the first ready item has waited."""
    drain_seconds: float | None
    """How long the waiting items will take at the recent rate. `None` if nothing was completed recently."""
    consumers: int
    """Clients that wait for items or hold some."""
    incomplete: tuple[int, ...]
    """Partitions whose items are not counted yet, for example during a failover."""
    retrying: int = 0
    """Items that have failed and wait for their back-off. They are also in `scheduled` or `waiting`."""


def write_settings(
    dead_queue: str | None,
    partitions: int | None,
    max_attempts: int | None,
    flow: Flow | None,
    strict_order: bool | None,
    **durations: Duration | None,
) -> Json:
    """Returns the fields of a QueueInfo for the settings that are not `None`."""
    fields: Json = {
        name: as_text(name, each, _LONGEST.get(name, YEAR))
        for name, each in durations.items()
        if each is not None
    }
    if dead_queue is not None:
        fields["dead_queue"] = dead_queue
    if partitions is not None:
        fields["requested_partitions"] = partitions
    if max_attempts is not None:
        fields |= {"max_attempts": max_attempts, "count_retries": max_attempts > 0}
    if flow is not None:
        fields["flow"] = write_flow(flow)
    if strict_order is not None:
        fields["strict_order"] = strict_order
    return fields


def write_options(drop_expired: bool | None, tags: Mapping[str, str] | None) -> Json:
    """Like `write_settings`, for the settings that only `put_queue` and `Tasks` take."""
    fields: Json = {} if drop_expired is None else {"drop_expired": drop_expired}
    if tags is not None:
        fields["tags"] = {"entries": dict(tags)}
    return fields


def write_create(name: str, settings: Json) -> Json:
    attempts = 10 if settings.get("dead_queue") else 0
    defaults = {"max_attempts": attempts, "count_retries": True, "retry_factor": 2}
    return {"queue_name": name, **defaults, **settings}


def write_update(info: Json, settings: Json) -> Json:
    """Returns an update of the queue `info`."""
    # Previous release: its nodes clear these fields if an update leaves them out.
    kept = ("queue_name", "dead_queue", "reference", "max_attempts")
    return {name: info[name] for name in kept if name in info} | settings


async def declare(call: MakeCall, name: str, settings: Json) -> PutResult:
    if settings.get("max_attempts") == 0:
        del settings["count_retries"]  # It has no effect without a limit, so it keeps its value.
    return cast(PutResult, (await call("queues.put", {"queue_name": name, **settings}))["result"])


def stats_call(name: str) -> Call:
    if not isinstance(name, str) or not name:
        raise ValueError(f"name must be the name of a queue, not {name!r}")
    # Dots are encoded, too, because a path of only dots would be normalised away.
    return Call(f"backlog/{quote(name, safe='').replace('.', '%2E')}", {}, method="GET")


def read_stats(fields: Json) -> QueueStats:
    return QueueStats(
        waiting=fields.get("waiting", 0),
        leased=fields.get("leased", 0),
        scheduled=fields.get("scheduled", 0),
        due_soon=fields.get("due_soon", 0),
        oldest_seconds=fields.get("oldest_seconds", 0),
        drain_seconds=fields.get("drain_seconds"),
        consumers=fields.get("consumers", 0),
        incomplete=tuple(fields.get("incomplete", ())),
        retrying=fields.get("retrying", 0),
    )
