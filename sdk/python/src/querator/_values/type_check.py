"""Checks parsed JSON, such as a payload, against a declared type, and converts it to that type."""

import contextlib
import dataclasses
import json
import re
from collections.abc import Callable
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from types import UnionType
from typing import Any, Literal, get_args, get_origin

from . import pydantic_models
from .declared_types import (
    LISTS,
    MAPS,
    has_decimal,
    has_fields,
    is_named_tuple,
    is_record,
    layout,
    options_of,
    tuple_types,
    underlying,
)
from .job_handles import is_handle
from .text_types import FROM_TEXT, PATHS
from .type_errors import located, misfit_of, noted

SCALARS = frozenset((str, int, float, bool, type(None)))
_DROPPED_FIELD_COST = 1000
_ANY_OBJECT = (dict, dict[str, Any])


class AmbiguousPayloadError(LookupError):
    """The handler's type is at fault, not the item, so the item is retried instead of rejected."""


def convert(value: Any, wanted: Any) -> Any:
    if isinstance(value, dict) and wanted in _ANY_OBJECT:
        return value
    return _convert(value, wanted, "payload")


def _convert(value: Any, wanted: Any, path: str) -> Any:
    if wanted is type(value) and wanted not in (list, dict):
        return value
    if isinstance(value, dict) and isinstance(wanted, type) and is_record(wanted):
        return convert_record(value, wanted, path)
    wanted = underlying(wanted)
    base, arguments = get_origin(wanted) or wanted, get_args(wanted)
    if base is UnionType:
        return _best_fitting(value, options_of(*arguments), path)
    if base is Decimal and type(value) is int:
        return Decimal(value)
    if isinstance(value, str) and base in FROM_TEXT:
        return built(path, base, FROM_TEXT[base], value)
    element = arguments[-1] if arguments else Any
    if isinstance(value, list) and base in LISTS:
        return [_convert(each, element, f"{path}[{index}]") for index, each in enumerate(value)]
    if isinstance(value, dict) and base in MAPS:
        if arguments and arguments[0] is not str:
            value = {_key(name, arguments[0], path): each for name, each in value.items()}
        entries = {name: _convert(each, element, f"{path}.{name}") for name, each in value.items()}
        return frozendict(entries) if base is frozendict else entries
    if isinstance(value, list) and (base is tuple or is_named_tuple(base)):
        return _tuple(value, wanted, path)
    if isinstance(value, dict) and is_record(base):
        return convert_record(value, wanted, path)
    value = _with_floats(value)
    if wanted in (Any, object, type(value)) or (base is Literal and value in arguments):
        return value
    if is_handle(base) and isinstance(value, base):
        return value
    if pydantic_models.is_model(base):
        return built(path, base, pydantic_models.load, base, json.dumps(value))
    if isinstance(base, type(Enum)) or (base is float and type(value) is int):
        return built(path, base, wanted, value)
    expected = wanted.__name__ if isinstance(wanted, type) else wanted
    raise ValueError(f"{path} must be {expected}, not {type(value).__name__}")


def built(path: str, wanted: Any, build: Callable[..., object], *arguments: object) -> Any:
    try:
        return build(*arguments)
    except Exception as error:
        located(error, path, wanted)
        raise


def _key(text: str, wanted: Any, path: str) -> Any:
    try:
        return _convert(text, wanted, f"a key of {path}")
    except ValueError:
        if not re.fullmatch("0|-?[1-9][0-9]*", text):
            raise
    return _convert(int(text), wanted, f"a key of {path}")


def _tuple(value: list[Any], wanted: Any, path: str) -> Any:
    types = tuple_types(wanted) or (get_args(wanted)[:1] or (Any,)) * len(value)
    if not 0 <= len(types) - len(value) <= len(getattr(wanted, "_field_defaults", ())):
        raise ValueError(f"{path} must have {len(types)} elements, not {len(value)}")
    elements = [_convert(each, types[index], f"{path}[{index}]") for index, each in enumerate(value)]
    return wanted(*elements) if is_named_tuple(wanted) else tuple(elements)


def _with_floats(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: _with_floats(each) for name, each in value.items()}
    if isinstance(value, list):
        return [_with_floats(each) for each in value]
    return float(value) if isinstance(value, Decimal) else value


def _best_fitting(value: Any, options: tuple[Any, ...], path: str) -> Any:
    """Among records, the one whose fields match best wins. Otherwise the first option that fits wins."""
    fits: list[Any] = []
    problems = []
    if any(map(has_decimal, options)) and not _has_text(value):
        # A Decimal is produced as a string, so a number becomes one only if no other option fits.
        options = tuple(sorted(options, key=lambda each: has_decimal(each) and not has_fields(each)))
    for option in options:
        if (fits and not has_fields(option)) or _would_change(value, option, options):
            continue
        try:
            fits.append(_convert(value, option, path))
        except (ValueError, TypeError, ArithmeticError) as problem:
            problems.append((str(problem), misfit_of(problem, "payload")))
        else:
            if not has_fields(option):
                break
    if not fits:
        texts, misfits = zip(*problems, strict=True)
        raise noted(ValueError("; or ".join(texts)), "; or ".join(misfits))
    if len(fits) == 1:
        return fits[0]
    best, second, *_ = sorted(fits, key=lambda each: _distance(value, each))
    # A record is written with all its fields, so only an exact match can have been produced as the second.
    if _distance(value, second) == 0 and best != second:
        names = f"{type(best).__name__} and {type(second).__name__}"
        raise AmbiguousPayloadError(
            f"{path} fits {names} equally well; give each a field with its own Literal"
        )
    return best


def _has_text(value: Any) -> bool:
    if isinstance(value, dict | list):
        return any(map(_has_text, value.values() if isinstance(value, dict) else value))
    return isinstance(value, str)


def _would_change(value: Any, option: Any, options: tuple[Any, ...]) -> bool:
    """Whether the option accepts the value, but another option represents it exactly."""
    if option in PATHS:  # It would accept any text, and turn the `//` of a URL into `/`.
        return str in options
    if option is float:
        return type(value) is int and int in options
    return (
        option is datetime and date in options and isinstance(value, str) and len(value) == len("2030-01-01")
    )


def _distance(value: Any, converted: Any) -> int:
    """Counts the fields that the conversion has dropped and, with less weight, those that it has added."""
    if pydantic_models.is_model(converted):
        converted = converted.model_dump(by_alias=True)
    elif dataclasses.is_dataclass(converted):
        converted = {each.name: getattr(converted, each.name, None) for each in dataclasses.fields(converted)}
    if isinstance(value, list) and isinstance(converted, list):
        return sum(map(_distance, value, converted, strict=False))
    if not (isinstance(value, dict) and isinstance(converted, dict | frozendict)):
        return 0
    kept = value.keys() & converted.keys()
    own = _DROPPED_FIELD_COST * (len(value) - len(kept)) + len(converted) - len(kept)
    return own + sum(_distance(value[name], converted[name]) for name in kept)


def convert_record(value: dict[str, Any], wanted: Any, path: str) -> Any:
    """Drops unknown fields. A caller that must not lose them asks `unknown_fields` first."""
    types, required, later = layout(wanted)
    if required and (missing := sorted(required - value.keys())):
        raise ValueError(f"{path} lacks {', '.join(missing)}")
    given = {
        name: part
        if type(part := value[name]) is each and each in SCALARS
        else _convert(part, each, f"{path}.{name}")
        for name, each in types.items()
        if name in value and name not in later
    }
    try:
        record = wanted(**given)
    except Exception as error:
        located(error, path, wanted)
        raise
    # A class with `__post_init__` computes its own `init=False` fields.
    if later and not hasattr(wanted, "__post_init__"):
        for name in value.keys() & later:
            # Such a field often holds a placeholder of another type, such as None. It keeps its default.
            with contextlib.suppress(ValueError, TypeError, ArithmeticError, AmbiguousPayloadError):
                object.__setattr__(record, name, _convert(value[name], types[name], f"{path}.{name}"))
    return record
