"""Writes results, memos, checkpoints and signals as JSON, and reads them as the declared types."""

import functools
import inspect
import json
from collections.abc import Awaitable, Callable, Coroutine
from types import SimpleNamespace
from typing import Any, NoReturn, get_args, get_origin, get_type_hints

from .._base.parts import read_value
from .._base.signatures import annotations_of, is_routine, signature_of
from .declared_types import require_json_type as require_json_type
from .payloads import PAYLOAD_RULE, decode, to_json, to_json_with_zones, writable
from .type_check import convert

HALF_A_CHARACTER = "half of a surrogate pair, as in a text that was cut inside an emoji"
_KIB_MAX = {"result": 64, "memo": 4, "checkpoint": 1024, "signal": 64}
_RULES = {
    name: f"a {name} is up to {size} KiB of JSON, such as text, a dict or a dataclass"
    for name, size in _KIB_MAX.items()
}


def write_value(name: str, value: object, wanted: Any = Any, named_zones: bool = False) -> str:
    """Encodes a `result`, `memo`, `checkpoint` or `signal`. `None` becomes an empty text."""
    rule, encode = _RULES[name], to_json_with_zones if named_zones else to_json
    try:
        text = "" if value is None else encode(writable(value, wanted))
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
    if wanted is bytes:  # Only a whole payload is stored as raw bytes.
        return convert(json.loads(text), bytes)
    return decode(text.encode(), "json", wanted)


def return_type(function: Callable[..., object]) -> Any:
    """The type of a step's value. An annotation that cannot be applied raises `TypeError`."""
    return _applied_annotation(function, "return")


def argument_type(function: Callable[..., object]) -> Any:
    """Like `return_type`, for the first parameter."""
    if not _annotations(function):
        return Any
    return _applied_annotation(function, next(iter(signature_of(function).parameters), ""))


def annotation_of(function: Callable[..., object], name: str) -> Any:
    """Resolves one annotation, so the others may use names that only a type checker knows."""
    if name not in (annotations := _annotations(function)):
        return Any
    names = getattr(_definition(function), "__globals__", {})
    wanted = get_type_hints(SimpleNamespace(__annotations__={name: annotations[name]}), names)[name]
    if get_origin(wanted) in (Awaitable, Coroutine) and get_args(wanted):
        wanted = get_args(wanted)[-1]
    return Any if wanted is NoReturn else wanted


def _definition(function: Any) -> Any:
    """The function behind decorators, partials, tasks and callable objects."""
    function = inspect.unwrap(function)
    if isinstance(function, functools.partial):
        return _definition(function.func)
    return function if is_routine(function) else inspect.unwrap(type(function).__call__)


def _annotations(function: Callable[..., object]) -> dict[str, object]:
    return annotations_of(function if is_routine(function) else _definition(function))


def _applied_annotation(function: Callable[..., object], name: str) -> Any:
    try:
        if (wanted := annotation_of(function, name)) is not Any:
            require_json_type(wanted, handles=name == "return")
    except (NameError, TypeError) as error:
        raise TypeError(
            f"the {name!r} annotation of {_definition(function).__qualname__} cannot be applied: {error}; "
            "change it, or wrap the function in a lambda"
        ) from None
    return wanted
