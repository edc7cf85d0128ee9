"""Schedules, by which a queue adds an item again and again."""

from dataclasses import KW_ONLY, dataclass, replace
from datetime import datetime
from typing import Literal

from .._base import Json
from .._base.durations import Duration, as_text, parse, parse_time, seconds
from .._base.errors import QueratorError
from .._transport.connection import MakeCall
from .items import NewItem, write_item

_SETTINGS = ("name", "cron", "every", "time_zone", "item", "overlap", "catch_up", "jitter", "note")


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
    """How late a run may be after the queue was unavailable. Default: an hour."""
    jitter: Duration | None = None
    """Each run is up to so much later."""
    paused: bool | None = None
    """`True` pauses the schedule and `False` resumes it. By default an existing schedule keeps its state."""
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
    """Runs that were left out because the queue was unavailable."""
    skipped: int
    """Runs that added nothing because of `overlap`."""


@dataclass(frozen=True)
class ScheduleRun:
    """What `run_schedule` did."""

    id: str
    skipped: bool
    """Nothing was added because of `overlap`. `id` is that of the earlier item."""


def checked_run_options(overlap: str | None, catch_up: Duration | None, jitter: Duration | None) -> Json:
    """Returns the options that a task has given, as arguments for `Schedule`."""
    if overlap not in (None, "skip", "queue", "allow"):
        raise ValueError(f"overlap must be 'skip', 'queue' or 'allow', not {overlap!r}")
    if catch_up is not None and (isinstance(catch_up, bool) or seconds("catch_up", catch_up) < 1):
        raise ValueError(f"catch_up must be a duration of 1 second or more, not {catch_up!r}")
    if jitter is not None:
        seconds("jitter", jitter)
    options = {"overlap": overlap, "catch_up": catch_up, "jitter": jitter}
    return {name: value for name, value in options.items() if value is not None}


def with_stored_run_options(schedule: Schedule, stored: Json) -> Schedule:
    """Keeps the options that the schedule omits, because an operator may have set them."""
    kept: Json = {name: parse(stored[name]) for name in ("catch_up", "jitter") if stored.get(name)}
    kept["overlap"] = stored.get("overlap")
    return replace(schedule, **{name: each for name, each in kept.items() if getattr(schedule, name) is None})


async def put(call: MakeCall, queue: str, schedule: Schedule) -> ScheduleState:
    return read_state(await put_fields(call, queue, schedule))


async def put_fields(call: MakeCall, queue: str, schedule: Schedule) -> Json:
    """Returns the schedule as the node has stored it."""
    fields = _write_schedule(queue, schedule)
    if schedule.paused is None:
        # Previous release: its nodes resume a schedule without this.
        fields["keep_paused"] = True
    else:
        fields["paused"] = schedule.paused
    return await call("schedules.put", fields)


async def set_paused(call: MakeCall, queue: str, name: str, paused: bool) -> ScheduleState:
    if not (stored := await _stored(call, queue, name)):
        raise QueratorError(f"the queue {queue!r} has no schedule {name!r}", 400)
    return read_state(
        await call("schedules.put", settings_of(stored) | {"queue_name": queue, "paused": paused})
    )


def settings_of(stored: Json) -> Json:
    """The fields of a listed schedule that `schedules.put` takes."""
    return {each: stored[each] for each in (*_SETTINGS, "paused") if each in stored}


async def _stored(call: MakeCall, queue: str, name: str) -> Json:
    """Empty if there is no such schedule."""
    listed = await call("schedules.list", {"queue_name": queue, "pivot": name, "limit": 1})
    return next((each for each in listed.get("items", ()) if each["name"] == name), {})


def _write_schedule(queue: str, schedule: Schedule) -> Json:
    fields: Json = {"queue_name": queue, "item": write_item(schedule.item, queue)}
    for name in ("name", "cron", "time_zone", "overlap", "note"):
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
        next=[parse_time(each) for each in fields.get("next", ())],
        last_at=parse_time(fields["last_at"]) if "last_at" in fields else None,
        last_id=fields.get("last_id", ""),
        missed=int(fields.get("missed", 0)),
        skipped=int(fields.get("skipped", 0)),
    )


def read_run(fields: Json) -> ScheduleRun:
    return ScheduleRun(fields.get("id", ""), fields.get("skipped", False))
