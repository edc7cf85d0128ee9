"""Stores an exception as JSON."""

import re
from contextlib import suppress
from typing import Any

from ..._base import Json
from ..._base.error_text import members, safe_str, storable_text
from ..._base.step_failure import status_and_code
from ..._values.payloads import to_json
from ..failed_records import _name_of, _slots

_RECORD_BYTES_MAX = 32_000
_VALUE_BYTES_MAX = 8000
# These are headers, and the fields in which AWS repeats a request's credentials.
_CREDENTIALS = re.compile(
    r"(proxy-)?authorization|(set-)?cookie|x-[\w-]*(key|token)|token-\d|canonicalrequest(bytes)?",
    re.IGNORECASE,
)


def write_error(error: BaseException) -> Json:
    """Never raises. `complete` says whether the record has everything but the traceback and the cause."""
    own, *bases = (_name_of(each) for each in type(error).__mro__ if issubclass(each, Exception))
    message = safe_str(error)
    brief: Json = {"type": own, "bases": bases, "message": storable_text(message), "complete": False}
    if known := status_and_code(error):
        brief |= {"known": known}
    with suppress(Exception):  # Any attribute of an exception can be a property that raises.
        record = brief | _details(error)
        record["complete"] = record["complete"] and record["message"] == message
        if len(to_json(record).encode()) <= _RECORD_BYTES_MAX:
            return record
    return brief


def _details(error: BaseException) -> Json:
    values = dict(vars(error))
    if inner := [write_error(each) for each in members(error)]:
        details: Json = {"args": error.args[:1], "members": inner}
    else:
        details = {"args": error.args} if _is_storable(list(error.args)) else {}
        values |= {name: value for name in _slots(error) if (value := getattr(error, name, None)) is not None}
    attributes = {name: _without_credentials(value) for name, value in values.items() if _is_storable(value)}
    if (
        values.get("hide_parameters") is True
    ):  # SQLAlchemy keeps them in the error, and only does not print them.
        attributes.pop("params", None)
    lost = sorted(values.keys() - attributes.keys())
    complete = bool(details) and not lost and all(each["complete"] for each in inner)
    return details | {"attributes": attributes, "lost": lost, "complete": complete}


def _without_credentials(value: object) -> object:
    if isinstance(value, dict):
        return {
            name: "<not stored>" if _CREDENTIALS.fullmatch(name) else _without_credentials(each)
            for name, each in value.items()
        }
    return list(map(_without_credentials, value)) if isinstance(value, list) else value


def _is_storable(value: object) -> bool:
    try:
        return _is_plain(value) and len(to_json(value).encode()) <= _VALUE_BYTES_MAX
    except RecursionError, ValueError:
        return False


def _is_plain(value: Any) -> bool:
    """Whether JSON returns the value unchanged."""
    if type(value) is dict:
        return all(type(name) is str and _is_plain(each) for name, each in value.items())
    if type(value) is list:
        return all(map(_is_plain, value))
    return value is None or type(value) in (str, int, float, bool)
