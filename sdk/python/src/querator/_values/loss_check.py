"""A value arrives as it was sent, or is refused with the path of the part that would change.

The sender decodes its own JSON as the receiver will, and compares the two values.
"""

import dataclasses
import functools
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from enum import Enum
from itertools import chain
from typing import Any, NamedTuple

from .._base.parts import read_value
from . import pydantic_models
from .declared_types import LISTS, Options, base_of, has_fields, options_at, options_of, require_json_type
from .job_handles import is_handle
from .stored_values import read_typed
from .type_check import SCALARS
from .type_errors import misfit_of
from .unknown_fields import drop_retired, may_be_converted, unknown_fields

UNDECLARED: Any = object()
"""Stands for the type of a value that only its receiver declares, such as a signal."""

_DECLARE = "declare its type in an annotation, in returns= or in a dataclass, or convert it to plain JSON"
_ZONE = (
    "send it with a fixed offset, as astimezone(timezone.utc) gives, or set named_zones=True on the task "
    "for a ZoneInfo outside a pydantic model"
)

_Path = tuple[Any, ...]


class Loss(NamedTuple):
    path: str
    why: str
    remedy: str = _DECLARE

    def __str__(self) -> str:
        return f"{self.path} would not arrive as it was sent: {self.why}; {self.remedy}"


def is_certain(value: object, wanted: Any) -> bool:
    """Whether the value needs no check, because it is plain JSON that no type converts."""
    if type(value) in SCALARS:
        return wanted is Any or wanted is type(value) or wanted is UNDECLARED
    if wanted is not Any:
        return False
    level: list[Any] = [value]
    # It takes one level of nesting at a time, so that its loops run in C. An encoded value has no cycle.
    while kinds := set(map(type, level)) - SCALARS:
        dicts = [each for each in level if type(each) is dict] if dict in kinds else []
        lists = [each for each in level if type(each) is list] if list in kinds else []
        if not kinds <= {dict, list} or not set(map(type, chain.from_iterable(dicts))) <= {str}:
            return False
        level = [*chain.from_iterable(map(dict.values, dicts)), *chain.from_iterable(lists)]
    return True


def own_type(value: object) -> Any:
    """A dataclass or a model declares its own fields. So does a list of them."""
    if type(value) is list and value and _field_names(value[0]):
        generic: Any = list
        return generic[own_type(value[0])]
    if not _field_names(value):
        return Any
    try:
        require_json_type(type(value), handles=True)
    except NameError, TypeError, AttributeError, SyntaxError:  # It can then only arrive as a dict.
        return Any
    return type(value)


def loss_in(sent: object, text: str, wanted: Any, root: str) -> Loss | None:
    """Like `find_loss`, for a sender that has no other use for the decoded value."""
    if is_certain(sent, wanted):
        return None
    wanted = own_type(sent) if wanted is UNDECLARED else wanted
    try:
        received = read_typed(text, wanted)
    except Exception as error:  # A validator of the type can raise anything.
        return Loss(root, misfit_of(error, root), "correct the value or its annotation")
    return find_loss(sent, text, received, wanted, root)


def find_loss(
    sent: object,
    text: str,
    received: object,
    wanted: Any,
    root: str,
    retired: Sequence[str] = (),
    ignore_unknown_fields: bool = False,
) -> Loss | None:
    """`text` is the JSON of `sent`, and `received` is that text decoded as `wanted`."""
    comparison = _Comparison(wanted, root)
    try:
        loss = comparison.compare(sent, received, ())
    except Exception as error:  # It runs the `__eq__` and the properties of the user's classes.
        return Loss(root, f"comparing it has raised {type(error).__name__}", "convert it to simpler data")
    if not loss and comparison.may_drop_fields and not ignore_unknown_fields and has_fields(wanted):
        parsed = drop_retired(read_value(text), wanted, retired)
        for path in unknown_fields(parsed, options_of(wanted), root):
            return Loss(path, "its type has no such field", "add the field to the type, or leave it out")
    return loss


@dataclasses.dataclass(slots=True)
class _Comparison:
    """Looks up the declared type of a part only if that part has changed."""

    wanted: Any
    root: str
    may_drop_fields: bool = False

    def compare(self, sent: Any, received: Any, path: _Path) -> Loss | None:
        kind = type(sent)
        if isinstance(sent, (dict, frozendict)) and isinstance(received, (dict, frozendict)):
            return self._compare_dicts(sent, received, path)
        if isinstance(sent, (list, tuple)) and isinstance(received, (list, tuple)):
            if len(sent) > len(received) or (kind is type(received) and len(sent) < len(received)):
                return self._changed(path)
            if (
                kind is not type(received)
                and isinstance(sent, tuple)
                and not self._declares(path, *LISTS, type(received))
            ):
                return self._converted(sent, received, path)
            return self._compare_all(zip(range(len(sent)), sent, received, strict=False), path)
        if names := _field_names(received):
            return self._compare_records(sent, received, names, path)
        if isinstance(sent, datetime) and isinstance(received, datetime):
            if _zone_of(sent) != _zone_of(received):
                return self._loss(path, "its named time zone would be lost", _ZONE)
            return None if sent.isoformat() == received.isoformat() else self._changed(path)
        if kind is type(received):
            # A decimal NaN is not equal to itself.
            is_same = sent == received or is_handle(kind) or repr(sent) == repr(received)
            return None if is_same else self._changed(path)
        return (
            None
            if self._is_declared_conversion(sent, received, path)
            else self._converted(sent, received, path)
        )

    def _compare_all(self, parts: Iterable[tuple[Any, Any, Any]], path: _Path) -> Loss | None:
        for place, sent, received in parts:
            if type(sent) in SCALARS and type(sent) is type(received) and sent == received:
                continue
            if loss := self.compare(sent, received, (*path, place)):
                return loss
        return None

    def _compare_dicts(
        self, sent: Mapping[Any, Any], received: Mapping[Any, Any], path: _Path
    ) -> Loss | None:
        parts = [(str(key), each, received[key]) for key, each in sent.items() if key in received]
        if len(parts) < len(sent):
            self.may_drop_fields = True
            for key in sent:
                if key not in received and not isinstance(key, str):
                    return self._loss(path, f"a key of type {type(key).__name__} would become text")
        return self._compare_all(parts, path)

    def _compare_records(self, sent: Any, received: Any, names: tuple[str, ...], path: _Path) -> Loss | None:
        if type(sent) is type(received):
            self.may_drop_fields |= pydantic_models.is_model(sent)  # A serializer can add fields.
            names += tuple(getattr(sent, "__pydantic_extra__", None) or ())
            if len(attributes := getattr(sent, "__dict__", ())) > len(names):
                for name in attributes:
                    if not (name.startswith("_") or hasattr(type(sent), name) or hasattr(received, name)):
                        return self._loss((*path, name), "it would be dropped", "make it a field")
            for name in names:  # `_compare_all` would need a list for each record.
                before, after = getattr(sent, name), getattr(received, name)
                is_same = type(before) in SCALARS and type(before) is type(after) and before == after
                if not is_same and (loss := self.compare(before, after, (*path, name))):
                    return loss
            return None
        if not self._is_declared_conversion(sent, received, path):
            return self._converted(sent, received, path)
        self.may_drop_fields = True
        given = sent if isinstance(sent, (dict, frozendict)) else {}
        return self._compare_all(
            [(each, given[each], getattr(received, each)) for each in names if each in given], path
        )

    def _is_declared_conversion(self, sent: Any, received: Any, path: _Path) -> bool:
        if sent == received:
            return not isinstance(sent, Enum) or self._declares(path, type(received))
        return not isinstance(received, float) and may_be_converted(sent, self._options(path))

    def _options(self, path: _Path) -> Options:
        return functools.reduce(options_at, path, options_of(self.wanted))

    def _declares(self, path: _Path, *types: Any) -> bool:
        return any(base_of(each) in types for each in self._options(path))

    def _converted(self, sent: object, received: object, path: _Path) -> Loss:
        return self._loss(
            path, f"its type would change from {type(sent).__name__} to {type(received).__name__}"
        )

    def _changed(self, path: _Path) -> Loss:
        return self._loss(path, "decoding gives another value", "make its class restore the value unchanged")

    def _loss(self, path: _Path, why: str, remedy: str = _DECLARE) -> Loss:
        places = "".join(f"[{each}]" if isinstance(each, int) else f".{each}" for each in path)
        return Loss((self.root + places).removeprefix("."), why, remedy)


def _zone_of(time: datetime) -> str:
    """It is empty for a fixed offset."""
    return str(time.tzinfo) if time.tzinfo and time.tzinfo.utcoffset(None) is None else ""


def _field_names(value: object) -> tuple[str, ...]:
    kind: Any = type(value)
    return _fields_of_class(kind)


@functools.lru_cache(maxsize=1024)
def _fields_of_class(kind: Any) -> tuple[str, ...]:
    if dataclasses.is_dataclass(kind) and not is_handle(kind):
        return tuple(each.name for each in dataclasses.fields(kind))
    return tuple(getattr(kind, "model_fields", ())) if pydantic_models.is_model(kind) else ()
