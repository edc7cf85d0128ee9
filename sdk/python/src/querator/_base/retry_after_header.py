"""Reads the header `Retry-After`."""

import math
import re
import time
from contextlib import suppress
from datetime import UTC, datetime
lazy from email.utils import parsedate_to_datetime

from .durations import YEAR, Duration, seconds

_NUMBER = re.compile(r"([0-9]+(?:\.[0-9]+)?) ?(?:s|seconds?)?")
_SEPARATOR = re.compile(r"(?:(?<=[0-9Z])|(?<=GMT)), *")
"""Separates repeated values. The comma in a date follows the name of a day instead."""
_UNIX_SECONDS_MIN = 1e9
"""Numbers from this on are times since 1970, because no server asks for a delay of 30 years."""
_UNIX_MILLIS_MIN = 1e12


def retry_after(value: str | None, *, default: Duration = 60, date: str | None = None) -> float:
    """Returns the seconds that a `Retry-After` header asks you to wait, from one second to a year.

    It reads seconds, HTTP dates, ISO 8601 times, and Unix times in seconds or milliseconds. Of several
    values, the longest wait counts. An absent or unreadable value gives `default`. Pass the response's `Date`
    header as `date` to compare a time with the server's clock instead of yours.
    """
    fallback, server_time = seconds("default", default), _time_of(date or "")
    now = math.floor(time.time()) if server_time is None else server_time
    waits = (_wait_of(each.strip(), now) for each in _SEPARATOR.split(value or ""))
    longest = max((each for each in waits if each is not None), default=None)
    return fallback if longest is None else math.ceil(min(max(longest, 1), YEAR.total_seconds()))


def _wait_of(text: str, now: int) -> float | None:
    if not (number := _NUMBER.fullmatch(text)):
        return None if (then := _time_of(text)) is None else then - now
    given = float(number[1])
    if given < _UNIX_SECONDS_MIN:
        return given
    return (given if given < _UNIX_MILLIS_MIN else given / 1000) - now


def _time_of(text: str) -> int | None:
    """Returns whole seconds since 1970. An HTTP date without a zone is in UTC, but an ISO time needs one."""
    with suppress(ValueError):
        parsed = datetime.fromisoformat(text)
        return math.floor(parsed.timestamp()) if parsed.tzinfo else None
    with suppress(ValueError, OverflowError):
        parsed = parsedate_to_datetime(text)
        return math.floor(parsed.replace(tzinfo=parsed.tzinfo or UTC).timestamp())
    return None
