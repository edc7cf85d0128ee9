"""Inspects the type that a handler declares for its payload."""

import dataclasses
import functools
import itertools
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from types import NoneType, UnionType
from typing import (
    Annotated,
    Any,
    ClassVar,
    Literal,
    get_args,
    get_origin,
    get_type_hints,
    is_typeddict,
)
from uuid import UUID

from .job_handles import is_handle
from .pydantic_models import is_model, types_of_field, written_fields
from .text_types import FROM_TEXT

Options = tuple[Any, ...]
"""The types that a value may have, without unions and aliases."""

LISTS = (list, Sequence, Collection, Iterable)
MAPS = (dict, frozendict, Mapping)
_BASIC = (
    Any,
    object,
    Literal,
    str,
    int,
    float,
    bool,
    NoneType,
    datetime,
    date,
    Decimal,
    UUID,
    list,
    Sequence,
)
_KEYS = (Any, object, Literal, str, int, *FROM_TEXT)
_QUALIFIERS = ("Required", "NotRequired", "ReadOnly")


def base_of(wanted: Any) -> Any:
    return get_origin(wanted) or wanted


def is_record(wanted: Any) -> bool:
    """Whether it is a dataclass or a `TypedDict`."""
    return _is_typed_dict(wanted) or dataclasses.is_dataclass(wanted)


def _is_typed_dict(wanted: Any) -> bool:
    """Unlike `typing.is_typeddict`, this also knows those of `typing_extensions`."""
    return isinstance(wanted, type) and hasattr(wanted, "__required_keys__")


def is_named_tuple(wanted: Any) -> bool:
    return isinstance(wanted, type) and hasattr(wanted, "_fields") and issubclass(wanted, tuple)


def underlying(wanted: Any) -> Any:
    """The type behind a `NewType`, a `type` statement, `Annotated` or the qualifier of a `TypedDict` key."""
    if isinstance(wanted, type):
        return wanted
    if type(wanted).__name__ == "NewType":
        return underlying(wanted.__supertype__)
    if type(wanted).__name__ == "TypeAliasType":
        return underlying(wanted.__value__)
    if get_origin(wanted) is Annotated or _qualifier(wanted) in _QUALIFIERS:
        return underlying(get_args(wanted)[0])
    return NoneType if wanted is None else wanted


def _qualifier(hint: Any) -> object:
    return getattr(get_origin(hint), "_name", None)


def options_of(*types: Any) -> Options:
    found: list[Any] = []
    for each in map(underlying, types):
        found += options_of(*get_args(each)) if get_origin(each) is UnionType else [each]
    return tuple(found)


def options_at(options: Options, place: str | int) -> Options:
    """The types that are declared for the value with this name in an object, or this index in an array."""
    found: list[Any] = []
    for each in options:
        base, arguments = base_of(each), get_args(each)
        if base in (MAPS if isinstance(place, str) else LISTS):
            found += arguments[-1:] or [Any]
        elif isinstance(place, int):
            if base is tuple or is_named_tuple(base):
                fixed = tuple_types(each)
                found += fixed[place : place + 1] if fixed else arguments[:1] or [Any]
        elif is_model(base):
            found += map(_if_resolvable, types_of_field(base, place))
        elif is_record(base) and place in field_types(base):
            found.append(field_types(base)[place])
    return options_of(*found)


def _if_resolvable(wanted: Any) -> Any:
    """pydantic also resolves local names and type variables, so its fields can have types that we cannot."""
    try:
        list(_parts(wanted))
    except NameError, TypeError:
        return Any
    return wanted


def tuple_types(wanted: Any) -> tuple[Any, ...]:
    """The types of a tuple's elements. It is empty for a tuple of any length."""
    if is_named_tuple(base := base_of(wanted)):
        return tuple(field_types(base).get(name, Any) for name in base._fields)
    return () if ... in get_args(wanted) else get_args(wanted)


@functools.lru_cache(maxsize=1024)
def field_types(record: type) -> dict[str, Any]:
    return {
        name: _normalized(hint)
        for name, hint in get_type_hints(record).items()
        if hint is not dataclasses.KW_ONLY and get_origin(hint) is not ClassVar
    }


@functools.lru_cache(maxsize=1024)
def layout(record: Any) -> tuple[dict[str, Any], frozenset[str], list[str]]:
    """The types of the fields, the required keys of a `TypedDict`, and the fields with `init=False`."""
    if _is_typed_dict(record):
        # With postponed annotations, the class cannot see `NotRequired`.
        hints = get_type_hints(record, include_extras=True)
        optional = {name for name, hint in hints.items() if _qualifier(hint) == "NotRequired"}
        return field_types(record), record.__required_keys__ - optional, []
    return field_types(record), frozenset(), [f.name for f in dataclasses.fields(record) if not f.init]


def _normalized(hint: Any) -> Any:
    """Makes `typing.List[int]` equal to `list[int]`, so that the fields of two records can be compared."""
    base = get_origin(hint)
    if base in (UnionType, tuple, *LISTS, *MAPS) and get_args(hint):
        generic: Any = base
        return generic[tuple(_normalized(each) for each in get_args(hint))]
    return hint


def _parts(wanted: Any, within: tuple[object, ...] = ()) -> Iterator[Any]:
    """The type and all types inside it, except those inside pydantic models and the handles of jobs."""
    if wanted is not ... and wanted not in within:
        yield wanted
        base = base_of(wanted)
        inner: Iterable[Any]
        if underlying(wanted) is not wanted:
            inner = [underlying(wanted)]
        elif is_handle(base):
            inner = ()
        elif is_record(base) or is_named_tuple(base):
            inner = field_types(wanted).values()
        else:
            inner = () if base is Literal else get_args(wanted)
        for each in inner:
            yield from _parts(each, (*within, wanted))


@functools.lru_cache(maxsize=1024)
def has_decimal(wanted: Any) -> bool:
    return Decimal in _parts(wanted)


@functools.lru_cache(maxsize=1024)
def has_fields(wanted: Any) -> bool:
    """Whether decoding may drop fields that the type does not know."""
    return any(is_record(part) or is_model(part) for part in _parts(wanted))


def fields_of_flat_record(wanted: Any) -> frozenset[str]:
    """The names of a record's fields. It is empty for other types, and for a record that contains records."""
    if not isinstance(wanted, type) or not is_record(wanted) or is_model(wanted):
        return frozenset()
    types = field_types(wanted)
    return frozenset() if any(map(has_fields, types.values())) else frozenset(types)


@functools.lru_cache(maxsize=1024)
def is_basic(wanted: Any) -> bool:
    """Whether its values can be written without knowing the type."""
    return all(map(_is_basic_part, _parts(wanted)))


def has_handle(wanted: Any) -> bool:
    return any(map(is_handle, _parts(wanted)))


def _is_basic_part(part: Any) -> bool:
    base = base_of(part)
    return (
        base in (*_BASIC, UnionType)
        or (base in MAPS and get_args(part)[:1] in ((), (str,)))
        or is_typeddict(base)
        or dataclasses.is_dataclass(base)
        or is_model(base)
        or isinstance(base, type(Enum))
    )


def require_decodable(wanted: Any) -> None:
    """Refuses a type that no payload fits, before items are rejected for it."""
    if wanted is not bytes and bytes in options_of(wanted):
        raise TypeError(f"JSON cannot be decoded as {wanted!r}; a binary payload is declared as Item[bytes]")
    require_json_type(wanted)


def require_json_type(wanted: Any, handles: bool = False) -> None:
    """Refuses a type that JSON cannot be decoded as. Only the values of steps can have `handles`."""
    for part in map(underlying, _parts(wanted)):
        base = base_of(part)
        if base is UnionType:
            _require_distinct(options_of(part))
        elif is_handle(base):
            if not handles:
                raise TypeError(f"JSON cannot be decoded as {part!r}; use the job's id")
        elif not (
            _is_basic_part(part)
            or base in (tuple, *FROM_TEXT, *LISTS)
            or (base in MAPS and _is_key(underlying(get_args(part)[0])))
            or is_record(base)
            or is_named_tuple(base)
        ):
            raise TypeError(f"JSON cannot be decoded as {part!r}; use a pydantic model for this payload")


def _is_key(wanted: Any) -> bool:
    return base_of(wanted) in _KEYS or isinstance(wanted, type(Enum))


def _require_distinct(options: Options) -> None:
    texts = [each for each in options if each in (Any, object, str, *FROM_TEXT)]
    if bytes in options and len(texts) > 1:
        raise TypeError(
            "bytes are sent as base64 text, so they cannot share a union with another kind of text"
        )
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
