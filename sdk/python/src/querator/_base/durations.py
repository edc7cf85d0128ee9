"""Converts the API's durations, such as `1m30s`, and its times."""

import functools
import re
from datetime import datetime, timedelta

Duration = float | timedelta

YEAR = timedelta(days=365)
_UNITS = {"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600}
_PART = re.compile(rf"([\d.]+)({'|'.join(_UNITS)})")


def seconds(name: str, duration: Duration, longest: timedelta = YEAR) -> float:
    value = duration.total_seconds() if isinstance(duration, timedelta) else duration
    if not isinstance(value, int | float) or not 0 <= value <= longest.total_seconds():
        limit = f"{longest // timedelta(hours=1):,} hours" if longest.seconds else f"{longest.days:,} days"
        raise ValueError(f"{name} must be seconds or a timedelta from 0 to {limit}, not {duration!r}")
    return value


def positive_seconds(name: str, duration: Duration) -> float:
    value = seconds(name, duration)
    if value == 0:
        raise ValueError(f"{name} must be more than 0 seconds")
    return value


def as_text(name: str, duration: Duration, longest: timedelta = YEAR) -> str:
    return f"{round(seconds(name, duration, longest) * 1000)}ms"


@functools.lru_cache(maxsize=64)
def parse(text: str) -> float:
    """Returns the seconds of a duration in an answer; 0 for a negative one."""
    if text.startswith("-"):
        return 0
    return sum(float(number) * _UNITS[unit] for number, unit in _PART.findall(text))


def parse_time(text: str) -> datetime:
    """Reads an RFC 3339 time, to the microsecond."""
    return datetime.fromisoformat(text)
