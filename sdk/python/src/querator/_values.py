"""Writes results, memos, checkpoints and signals as JSON, and reads them as the declared types."""

import inspect
import json
from collections.abc import Callable
from typing import Any, get_type_hints

from ._parts import read_value
from ._payload_types import require_decodable
from ._payloads import PAYLOAD_RULE, decode, to_json

HALF_A_CHARACTER = "half of a surrogate pair, as in a text that was cut inside an emoji"
_KIB_MAX = {"result": 64, "memo": 4, "checkpoint": 64, "signal": 64}
_RULES = {
    name: f"a {name} is up to {size} KiB of JSON, such as text, a dict or a dataclass"
    for name, size in _KIB_MAX.items()
}


def write_value(name: str, value: object) -> str:
    """Encodes a `result`, `memo`, `checkpoint` or `signal`. `None` becomes an empty text."""
    rule = _RULES[name]
    try:
        text = "" if value is None else to_json(value)
        size = len(text.encode())
    except TypeError as error:
        raise TypeError(f"{rule}; {str(error).removeprefix(PAYLOAD_RULE)}") from None
    except UnicodeEncodeError:
        raise ValueError(f"{rule}; found {HALF_A_CHARACTER}") from None
    except ValueError as error:
        raise ValueError(f"{rule}; {error}") from None
    if size > _KIB_MAX[name] * 1024:
        limit = f"{name} is invalid; cannot be greater than '{_KIB_MAX[name] * 1024}' bytes"
        advice = "store large data elsewhere, and return its address"
        raise ValueError(f"{limit}: {rule}, but this one has {size} bytes; {advice}")
    return text


def read_typed(text: str, wanted: Any) -> Any:
    """Like `read_value`, but raises `ValueError` or `TypeError` if the value does not fit `wanted`."""
    if wanted is Any:
        return read_value(text)
    try:
        json.loads(text)
    except ValueError:
        text = to_json(text or None)
    return decode(text.encode(), "json", wanted)


def require_json_type(wanted: Any) -> None:
    if wanted is bytes:  # Only a whole payload can be bytes.
        raise TypeError("JSON cannot hold bytes; pass text, such as base64 or the address of a file")
    require_decodable(wanted)


def return_type(function: Callable[..., object]) -> Any:
    """The annotation of the result, or `Any` if there is none that JSON can be decoded as."""
    return _annotation(function, "return") if inspect.isroutine(function) else Any


def argument_type(function: Callable[..., object]) -> Any:
    """Like `return_type`, for the first parameter."""
    if not inspect.isroutine(function) or not getattr(function, "__annotations__", None):
        return Any
    return _annotation(function, next(iter(inspect.signature(function).parameters), ""))


def _annotation(function: Callable[..., object], name: str) -> Any:
    try:
        wanted = get_type_hints(function).get(name, Any)
        require_json_type(wanted)
    except (NameError, TypeError):
        return Any
    return wanted
