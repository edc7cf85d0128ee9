"""Reads plain data from the errors of HTTP and database clients, without importing any of them."""

import errno
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, fields
from typing import Any

from . import Json
from .error_text import safe_str, with_causes, without_credentials

_STATUS_PATHS = (
    "response.status_code",  # requests, httpx
    "response.ResponseMetadata.HTTPStatusCode",  # botocore
    "response.status",
    "status_code",
    "http_status",
    "status",  # urllib, aiohttp
)
_CODE_PATHS = (
    "response.Error.Code",  # botocore
    "orig.sqlstate",  # SQLAlchemy, whose own code names a page of its manual
    "orig.pgcode",
    "orig.sqlite_errorname",
    "sqlstate",  # psycopg, asyncpg
    "diag.sqlstate",
    "pgcode",
    "sqlite_errorname",
    "code",
)
# requests and httpx set `_content` once they have read the body. Their public properties could read a stream.
_BODY_PATHS = ("response._content", "http_body", "body")
_USER_INFO = re.compile(r"(?<=://)[^/\s]*@")
_QUERY = re.compile(r"(/[^\s/?]*)\?\S*[^\s'\")]")
_NAME_BYTES_MAX = 200
_MESSAGE_BYTES_MAX = 2000
_BODY_BYTES_MAX = 16384


@dataclass(frozen=True)
class StepFailure:
    """The error behind a step's `Reject`. It is the same in the first run and in every replay."""

    type: str = ""
    """The name of the error's class, such as `HTTPError`."""
    message: str = ""
    """Its text, without the user info and query of URLs, and without SQLAlchemy's statement."""
    status: int | None = None
    """The HTTP status of the error, or of its nearest cause that has one."""
    code: str | None = None
    """A code such as the SQLSTATE `23505`, `ECONNREFUSED` or `NoSuchKey`."""
    body: str | None = None
    """With the option `failure_body`, the first 16 KiB of the response, if the client has read it."""


def read_failure(stored: Json) -> StepFailure:
    return StepFailure(
        **{each.name: stored[each.name] for each in fields(StepFailure) if each.name in stored}
    )


def write_failure(failure: StepFailure) -> Json:
    return {name: each for name, each in vars(failure).items() if each is not None}


def failure_of(error: BaseException, with_body: bool, handled: BaseException | None = None) -> StepFailure:
    """`handled` is the error in whose `except` block the step ran. Python chains it, but it is no cause."""
    unrelated = set() if handled is None else set(map(id, with_causes(handled)))
    chain = [each for each in with_causes(error) if each is error or id(each) not in unrelated]
    # httpcore hides the cause of its errors, and has it as their argument.
    chain += [
        part
        for each in chain
        for args in _found(each, ["args"], tuple)
        for part in args
        if isinstance(part, OSError)
    ]
    statuses = (status for each in chain for status in _found(each, _STATUS_PATHS, int))
    code = next((code for each in chain for code in _codes(each)), None)
    bodies = (body for each in chain for body in _found(each, _BODY_PATHS, str | bytes))
    body = next(bodies, None) if with_body else None
    message = without_credentials(safe_str(error).partition("\n[SQL: ")[0])
    return StepFailure(
        cut_text(type(error).__name__, _NAME_BYTES_MAX),
        cut_text(_QUERY.sub(r"\1", _USER_INFO.sub("", message)), _MESSAGE_BYTES_MAX),
        next((int(each) for each in statuses if 100 <= each < 600), None),
        None if code is None else cut_text(code, _NAME_BYTES_MAX),
        None if body is None else cut_text(body, _BODY_BYTES_MAX),
    )


def cut_text(text: str | bytes, bytes_max: int) -> str:
    text = text if isinstance(text, str) else text[:bytes_max].decode(errors="replace")
    return text.replace("\0", " ").encode(errors="replace")[:bytes_max].decode(errors="ignore")


def _codes(error: BaseException) -> Iterator[str]:
    for code in _found(error, _CODE_PATHS, int | str):
        yield code if isinstance(code, str) else str(int(code))
    # The numbers in the errors of ssl and of the resolver are not those of the operating system.
    if isinstance(error, OSError) and type(error).__module__ == "builtins":
        for number in _found(error, ["errno"], int):
            yield errno.errorcode.get(number, str(number))


def _found(error: BaseException, paths: Sequence[str], kind: Any) -> Iterator[Any]:
    for path in paths:
        value: Any = error
        try:
            for name in path.split("."):
                value = value.get(name) if isinstance(value, dict) else getattr(value, name, None)
        except Exception:  # Any attribute of an exception can be a property that raises.
            continue
        if isinstance(value, kind) and not isinstance(value, bool):
            yield value
