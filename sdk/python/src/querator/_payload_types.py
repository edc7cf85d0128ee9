"""Inspects the type that a handler declares for its payload."""

import dataclasses
import functools
import itertools
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from types import NoneType, UnionType
from typing import Any, ClassVar, Literal, Union, get_args, get_origin, get_type_hints, is_typeddict
from uuid import UUID

from ._durations import parse_time
from ._pydantic import is_model, written_fields

FROM_TEXT: dict[object, Callable[[str], object]] = {
    datetime: parse_time,
    date: date.fromisoformat,
    Decimal: Decimal,
    UUID: UUID,
}
LISTS = (list, Sequence)
MAPS = (dict, Mapping)
UNIONS = (Union, UnionType)
_PLAIN = (str, int, float, bool, NoneType)


def is_record(wanted: Any) -> bool:
    """Whether it is a dataclass or a `TypedDict`."""
    return is_typeddict(wanted) or dataclasses.is_dataclass(wanted)


@functools.lru_cache(maxsize=1024)
def field_types(record: type) -> dict[str, Any]:
    return {
        name: _resolved(hint, record.__module__)
        for name, hint in get_type_hints(record).items()
        if hint is not dataclasses.KW_ONLY and get_origin(hint) is not ClassVar
    }


@functools.lru_cache(maxsize=1024)
def layout(record: Any) -> tuple[dict[str, Any], frozenset[str], list[str]]:
    """The types of the fields, the required keys of a `TypedDict`, and the fields with `init=False`."""
    if is_typeddict(record):
        return field_types(record), record.__required_keys__, []
    return field_types(record), frozenset(), [f.name for f in dataclasses.fields(record) if not f.init]


def _resolved(hint: Any, module: str) -> Any:
    """Python 3.10 leaves the name in `list["Order"]` a string."""
    if isinstance(hint, str):
        return getattr(sys.modules[module], hint, hint)
    base = Union if isinstance(hint, UnionType) else get_origin(hint)
    if base in (Union, *LISTS, *MAPS) and get_args(hint):
        generic: Any = base
        return generic[tuple(_resolved(each, module) for each in get_args(hint))]
    return hint


def _parts(wanted: Any, within: tuple[object, ...] = ()) -> Iterator[Any]:
    """The type and all types inside it, except those inside pydantic models."""
    if wanted not in within:
        yield wanted
        base = get_origin(wanted) or wanted
        inner = (
            field_types(wanted).values() if is_record(base) else () if base is Literal else get_args(wanted)
        )
        for each in inner:
            yield from _parts(each, (*within, wanted))


@functools.lru_cache(maxsize=1024)
def has_decimal(wanted: Any) -> bool:
    return Decimal in _parts(wanted)


@functools.lru_cache(maxsize=1024)
def has_fields(wanted: Any) -> bool:
    """Whether decoding may drop fields that the type does not know."""
    return any(is_record(part) or is_model(part) for part in _parts(wanted))


def require_decodable(wanted: Any) -> None:
    """Refuses a type that no payload fits, before items are rejected for it."""
    for part in () if wanted is bytes else _parts(wanted):
        base, arguments = get_origin(part) or part, get_args(part)
        if base in UNIONS:
            _require_distinct(arguments)
        elif not (
            base in (Any, object, Literal, *_PLAIN, *FROM_TEXT, *LISTS)
            or (base in MAPS and arguments[:1] in ((), (str,)))
            or is_record(base)
            or is_model(base)
            or isinstance(base, type(Enum))
        ):
            raise TypeError(f"JSON cannot be decoded as {part!r}; use a pydantic model for this payload")


def _require_distinct(options: tuple[Any, ...]) -> None:
    records = [each for each in options if dataclasses.is_dataclass(each) or is_model(each)]
    for first, second in itertools.combinations(records, 2):
        if _shape(first) == _shape(second):
            raise TypeError(
                f"{first.__name__} and {second.__name__} have the same fields, so their JSON is the same; "
                "give each a field with its own Literal, or use a kind and a handler for each"
            )


def _shape(record: Any) -> object:
    if hasattr(record, "__post_init__"):  # Its checks may accept what the other type's checks refuse.
        return record
    return written_fields(record) if is_model(record) else field_types(record)
