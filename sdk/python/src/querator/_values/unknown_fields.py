"""Finds what would be lost on the way from a producer's arguments to those of its task."""

import dataclasses
from collections.abc import Iterator, Sequence
from pathlib import PurePath
from typing import Any

from . import pydantic_models
from .declared_types import (
    LISTS,
    MAPS,
    Options,
    base_of,
    field_types,
    has_fields,
    is_record,
    options_at,
    options_of,
)

_JSON_TYPES = (str, int, float, list, dict, frozendict)


def changes(sent: Any, received: Any, options: Options, path: str) -> Iterator[str]:
    """Describes each value that has arrived as something else. The texts contain no values."""
    if isinstance(sent, dict | frozendict) and isinstance(received, dict | frozendict):
        for key, each in sent.items():
            if key not in received:
                if not isinstance(key, str):
                    yield f"{path} has a key of type {type(key).__name__}, which would arrive as str"
            elif not _is_same_scalar(each, received[key]):
                yield from changes(each, received[key], options_at(options, str(key)), f"{path}[]")
    elif isinstance(sent, list | tuple) and isinstance(received, list | tuple):
        is_list_declared = any(base_of(each) in LISTS for each in options)
        if isinstance(sent, tuple) and isinstance(received, list) and not is_list_declared:
            yield _changed_type(sent, received, path)
        for index, (before, after) in enumerate(zip(sent, received, strict=False)):
            if not _is_same_scalar(before, after):
                yield from changes(before, after, options_at(options, index), f"{path}[]")
    elif type(sent) is type(received):
        for name in _sent_fields(sent):
            inner = options_at(options, name)
            yield from changes(getattr(sent, name), getattr(received, name), inner, f"{path}.{name}")
    elif sent != received and not may_be_converted(sent, options):
        yield _changed_type(sent, received, path)


def _is_same_scalar(sent: object, received: object) -> bool:
    return type(sent) is type(received) and (sent is None or isinstance(sent, (str, int, float)))


def _changed_type(sent: object, received: object, path: str) -> str:
    return f"{path} is of type {type(sent).__name__}, but would arrive as {type(received).__name__}"


def may_be_converted(sent: object, options: Options) -> bool:
    """A producer may pass `"2030-01-02"` for a `date`, or a dict for a dataclass."""
    if bytes in options:  # Text would be taken for base64.
        return False
    if isinstance(sent, PurePath):  # A task that declares `str | Path` takes both for the same file.
        return str in options
    return type(sent) in _JSON_TYPES and type(sent) not in map(base_of, options)


def _sent_fields(value: Any) -> list[str]:
    if dataclasses.is_dataclass(value):
        return [each.name for each in dataclasses.fields(value) if each.init]
    return pydantic_models.sent_fields(type(value)) if pydantic_models.is_model(value) else []


def unknown_fields(value: object, options: Options, path: str = "") -> Iterator[str]:
    """Names the fields of parsed JSON that decoding would drop."""
    if not options or Any in options or object in options:
        return
    if isinstance(value, list):
        alike = options_at(options, 0) if all(base_of(each) in LISTS for each in options) else None
        for index, each in enumerate(value):
            if isinstance(each, list | dict):
                yield from unknown_fields(each, alike or options_at(options, index), f"{path}[]")
    elif isinstance(value, dict):
        records = _records(options)
        declared = field_types(records[0]) if records and not pydantic_models.is_model(records[0]) else {}
        for name, each in value.items():
            if records and name not in declared and not any(_knows(record, name) for record in records):
                yield f"{path}.{name}".removeprefix(".")
            elif isinstance(each, (list, dict)):
                inner = f"{path}.{name}".removeprefix(".") if records else f"{path}[]"
                yield from unknown_fields(each, options_at(options, name), inner)


def erased_fields(value: dict[str, Any], options: Options) -> list[str]:
    """The fields at the top of an object that would be missing if it were decoded and written again."""

    def keeps(record: Any, name: str) -> bool:
        return (
            pydantic_models.keeps(record, name) if pydantic_models.is_model(record) else _knows(record, name)
        )

    records = _records(options)
    return [name for name in value if records and not any(keeps(each, name) for each in records)]


def lacks_fields(parsed: dict[str, Any], decoded: Any, options: Options) -> bool:
    """Whether the type of an object has a field that the object's JSON does not have."""
    if pydantic_models.is_model(decoded):
        return not decoded.model_fields_set >= set(_sent_fields(decoded))
    if dataclasses.is_dataclass(decoded):
        return not parsed.keys() >= set(_sent_fields(decoded))
    return not any(parsed.keys() >= field_types(each).keys() for each in options if is_record(each))


def drop_retired(parsed: Any, wanted: Any, retired: Sequence[str]) -> Any:
    """Removes fields from parsed JSON, and returns it. A path skips lists, and declared dicts of records."""
    for path in retired:
        _drop(parsed, options_of(wanted), path.replace("[]", "").removeprefix(".").split("."))
    return parsed


def _drop(value: object, options: Options, path: list[str]) -> None:
    if isinstance(value, list):
        for index, each in enumerate(value):
            _drop(each, options_at(options, index), path)
    elif isinstance(value, dict):
        if any(base_of(each) in MAPS and has_fields(each) for each in options):
            for name, each in value.items():
                _drop(each, options_at(options, name), path)
        elif len(path) == 1:
            value.pop(path[0], None)
        else:
            _drop(value.get(path[0]), options_at(options, path[0]), path[1:])


def _records(options: Options) -> list[Any]:
    """The record types that an object may have. There are none if it may also have any keys."""
    if any(base_of(each) in (*MAPS, Any, object) for each in options):
        return []
    return [each for each in options if is_record(each) or pydantic_models.is_model(each)]


def _knows(record: Any, name: str) -> bool:
    return (
        pydantic_models.knows(record, name)
        if pydantic_models.is_model(record)
        else name in field_types(record)
    )
