"""The types that JSON carries as strings."""

import base64
import re
from collections.abc import Callable
from datetime import date, datetime, timedelta
from decimal import Decimal
from pathlib import Path, PosixPath, PurePath, PurePosixPath, PureWindowsPath
from uuid import UUID
from zoneinfo import ZoneInfo

from .._base.durations import parse_time

_NUMBER = r"(-?\d{1,15}(?:\.\d+)?)"
_DURATION = re.compile(
    "(-?)P(?=.)(?:#Y)?(?:#W)?(?:#D)?(?:T(?=.)(?:#H)?(?:#M)?(?:#S)?)?".replace("#", _NUMBER)
)
_UNIT_SECONDS = (365 * 86400, 7 * 86400, 86400, 3600, 60, 1)
PATHS = (Path, PosixPath, PurePath, PurePosixPath, PureWindowsPath)


def _read_time(text: str) -> datetime:
    """Also reads a named zone, as in `2027-01-01T00:30:00+01:00[Europe/Berlin]` (RFC 9557)."""
    if not text.endswith("]"):
        return parse_time(text)
    time, _, zone = text[:-1].partition("[")
    if (instant := parse_time(time)).tzinfo is None:
        raise ValueError(f"a time with a named zone needs an offset, unlike {text!r}")
    try:
        return instant.astimezone(ZoneInfo(zone))
    except KeyError, OSError:
        raise ValueError(f"the time zone {zone!r} is unknown") from None


def _read_duration(text: str) -> timedelta:
    """Reads ISO 8601, as pydantic and Java write it."""
    if not (match := _DURATION.fullmatch(text)):
        raise ValueError(f"a timedelta is written like 'PT90S', not {text!r}")
    sign, *numbers = match.groups("0")
    total = sum(Decimal(number) * unit for number, unit in zip(numbers, _UNIT_SECONDS, strict=True))
    return timedelta(microseconds=round((-total if sign else total) * 1_000_000))


def _write_duration(duration: timedelta) -> str:
    whole, rest = divmod(abs(duration), timedelta(seconds=1))
    fraction = f".{rest.microseconds:06}" if rest else ""
    return f"{'-' if duration.days < 0 else ''}PT{whole}{fraction}S"


FROM_TEXT: dict[object, Callable[[str], object]] = {
    datetime: _read_time,
    date: date.fromisoformat,
    Decimal: Decimal,
    UUID: UUID,
    timedelta: _read_duration,
    bytes: lambda text: base64.b64decode(text, validate=True),
    **{each: each for each in PATHS},
}


def declared_text(value: object, options: tuple[object, ...]) -> object:
    """Writes bytes, a timedelta or a path only if its type is declared. Otherwise it would arrive as text."""
    if isinstance(value, bytes | bytearray) and bytes in options:
        return base64.b64encode(value).decode()
    if isinstance(value, timedelta) and timedelta in options:
        return _write_duration(value)
    if isinstance(value, PurePath) and any(each in options for each in PATHS):
        return str(value)
    return value
