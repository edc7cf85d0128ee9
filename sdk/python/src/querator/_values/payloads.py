"""Converts between payloads and bytes."""

import contextlib
import dataclasses
import functools
import json
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from typing import Any, get_args
from uuid import UUID
from zoneinfo import ZoneInfo

from . import pydantic_models
from .declared_types import (
    MAPS,
    Options,
    base_of,
    field_types,
    has_decimal,
    is_basic,
    options_at,
    options_of,
)
from .job_handles import HANDLE_KEY, HANDLE_KINDS
from .text_types import declared_text
from .type_check import built, convert

PAYLOAD_RULE = "a payload is bytes, JSON, a dataclass or a pydantic model; "
_raw_decode = json.JSONDecoder().raw_decode


def _as_json(value: Any) -> object:
    if isinstance(value, type) and not _has_only_defaults(value):
        raise TypeError(f"a payload is an instance, not the class {value.__name__}")
    if hasattr(value, "model_dump"):
        return pydantic_models.dump(value)
    if dataclasses.is_dataclass(value):
        return _fields_of(value)
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, Decimal | UUID):
        return str(value)
    raise TypeError(f"{PAYLOAD_RULE}found {type(value).__name__}")


def _has_only_defaults(record: type) -> bool:
    """Such a dataclass is written like an instance with those defaults."""
    return dataclasses.is_dataclass(record) and all(
        field.default is not dataclasses.MISSING for field in dataclasses.fields(record)
    )


@functools.lru_cache(maxsize=1024)
def _field_names(record: Any) -> tuple[str, ...]:
    return tuple(field.name for field in dataclasses.fields(record))


def _fields_of(record: Any) -> dict[str, Any]:
    kind: Any = record if isinstance(record, type) else record.__class__
    fields = {name: getattr(record, name) for name in _field_names(kind)}
    for name, options in _fields_that_need_types(record.__class__).items():
        if name in fields:
            fields[name] = _writable(fields[name], options)
    return fields


@functools.lru_cache(maxsize=1024)
def _fields_that_need_types(record: type) -> dict[str, Options]:
    try:
        return {name: options_of(each) for name, each in field_types(record).items() if not is_basic(each)}
    except NameError, TypeError, AttributeError, SyntaxError:  # A producer needs no valid annotations.
        return {}


def writable(value: object, wanted: Any) -> Any:
    """Prepares a value for `to_json`, which refuses the types that only an annotation can restore."""
    return value if wanted is Any or is_basic(wanted) else _writable(value, options_of(wanted))


def _writable(value: object, options: Options) -> object:
    if options and isinstance(value, list | tuple):
        return [_writable(each, options_at(options, index)) for index, each in enumerate(value)]
    if options and isinstance(value, dict | frozendict):
        keys = options_of(*(key for each in options if base_of(each) in MAPS for key in get_args(each)[:1]))
        return {
            _writable_key(key, keys): _writable(each, options_at(options, str(key)))
            for key, each in value.items()
        }
    return declared_text(value, options)


def write_handles(value: object) -> object:
    """Replaces the handles of jobs in a step's value with their stored form."""
    if isinstance(value, list | tuple):
        return [write_handles(each) for each in value]
    if isinstance(value, dict | frozendict):
        return {name: write_handles(each) for name, each in value.items()}
    for kind in HANDLE_KINDS.values():
        if isinstance(value, kind.handle_class):
            return {HANDLE_KEY: kind.write(value)}
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return write_handles(_fields_of(value))
    return value


def _writable_key(key: object, options: Options) -> object:
    if isinstance(key, Enum | date | Decimal | UUID) and type(key) in options:
        return _as_json(key)
    return declared_text(key, options)


to_json = json.JSONEncoder(
    ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=_as_json
).encode


def _as_json_with_zone(value: Any) -> object:
    if isinstance(value, datetime) and isinstance(value.tzinfo, ZoneInfo) and value.tzinfo.key:
        return f"{value.isoformat()}[{value.tzinfo.key}]"
    return _as_json(value)


to_json_with_zones = json.JSONEncoder(
    ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=_as_json_with_zone
).encode


def decode(data: bytes, encoding: str, wanted: Any) -> Any:
    if wanted is bytes:
        return data
    is_json = encoding == "json" or encoding.partition(";")[0].strip().lower().endswith("json")
    if not is_json and wanted in (Any, object):
        return data if encoding == "bytes" else data.decode() if encoding == "text" else _guess(data)
    if not is_json and wanted is str:
        return data.decode()
    if wanted is Any:
        return _parse(data)
    if pydantic_models.is_model(wanted):
        return built("payload", wanted, pydantic_models.load, wanted, data)
    try:
        return convert(parse_for(data, wanted), wanted)
    except ValueError:
        if not is_json:  # Plain text also fits types such as `str | None`, an enum or `UUID`.
            with contextlib.suppress(ValueError, ArithmeticError):
                return convert(data.decode(), wanted)
        raise


def _parse(data: bytes) -> Any:
    """Compact UTF-8, which all SDKs write, needs neither a guess of its encoding nor a search for spaces."""
    try:
        value, end = _raw_decode(text := data.decode())
        if end == len(text):
            return value
    except ValueError:
        pass
    return json.loads(data) if data else None


def parse_for(data: bytes, wanted: Any) -> Any:
    """Returns the input of `convert`. A float would round the digits of a `Decimal`."""
    return json.loads(data, parse_float=Decimal) if data and has_decimal(wanted) else _parse(data)


def _guess(data: bytes) -> Any:
    """Only an object or an array is taken for JSON, because `007` and `true` may well be plain text."""
    try:
        text = data.decode()
    except UnicodeDecodeError:
        return data
    if not text.lstrip("\ufeff \t\r\n").startswith(("{", "[")):
        return text or None
    try:
        return json.loads(data)
    except ValueError, RecursionError:
        return text
