"""Schedules, by which a queue adds an item again and again."""

import re
from dataclasses import KW_ONLY, dataclass
from datetime import datetime
from typing import Literal

from ._connection import Json
from ._durations import Duration, as_text, parse
from ._items import NewItem, write_item


@dataclass(frozen=True)
class Schedule:
    """Adds an item at the times of `cron`, or of `every`."""

    name: str
    item: NewItem
    _: KW_ONLY
    cron: str = ""
    """Five fields, such as `0 2 * * *`, or `@hourly`, `@daily` and so on."""
    every: Duration | None = None
    """A second or more."""
    time_zone: str = ""
    """Of `cron`, such as `Europe/Berlin`. Default: UTC."""
    overlap: Literal["skip", "queue", "allow"] | None = None
    """While the last item is not done: add none (the default), let one wait, or add it regardless."""
    catch_up: Duration | None = None
    """How late a run may be after nobody served the queue. Default: an hour."""
    jitter: Duration | None = None
    """Each run is up to so much later."""
    paused: bool = False
    note: str = ""


@dataclass(frozen=True)
class ScheduleState:
    """When a schedule runs, and what it has done."""

    name: str
    cron: str
    every: float | None
    """Seconds."""
    time_zone: str
    paused: bool
    note: str
    next: list[datetime]
    """The next ten times; none while it is paused."""
    last_at: datetime | None
    """The time of the last run that added an item."""
    last_id: str
    missed: int
    """Times that passed while nobody served the queue."""
    skipped: int
    """Runs that added nothing because of `overlap`."""


@dataclass(frozen=True)
class ScheduleRun:
    """What `run_schedule` did."""

    id: str
    skipped: bool
    """Nothing was added because of `overlap`. `id` is that of the earlier item."""


def write_schedule(queue: str, schedule: Schedule) -> Json:
    fields: Json = {"queue_name": queue, "item": write_item(schedule.item)}
    for name in ("name", "cron", "time_zone", "overlap", "paused", "note"):
        if value := getattr(schedule, name):
            fields[name] = value
    for name in ("every", "catch_up", "jitter"):
        if (duration := getattr(schedule, name)) is not None:
            fields[name] = as_text(name, duration)
    return fields


def read_state(fields: Json) -> ScheduleState:
    return ScheduleState(
        name=fields["name"],
        cron=fields.get("cron", ""),
        every=parse(fields["every"]) if "every" in fields else None,
        time_zone=fields.get("time_zone", ""),
        paused=fields.get("paused", False),
        note=fields.get("note", ""),
        next=[_time(each) for each in fields.get("next", ())],
        last_at=_time(fields["last_at"]) if "last_at" in fields else None,
        last_id=fields.get("last_id", ""),
        missed=int(fields.get("missed", 0)),
        skipped=int(fields.get("skipped", 0)),
    )


def read_run(fields: Json) -> ScheduleRun:
    return ScheduleRun(fields.get("id", ""), fields.get("skipped", False))


def _time(text: str) -> datetime:
    """Python 3.10 reads neither `Z` nor nanoseconds."""
    return datetime.fromisoformat(re.sub(r"(\.\d{6})\d+", r"\1", text).replace("Z", "+00:00"))
