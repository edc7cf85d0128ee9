"""Stores an exception as JSON, and restores it without importing a module or calling `__init__`."""

import re
import sys
from contextlib import suppress
from types import MemberDescriptorType
from typing import Any, NamedTuple, NoReturn

from ..._base import Json
from ..._base.error_text import members, safe_str, storable_text
from ..._base.step_failure import status_and_code
from ..._values.payloads import to_json

_RECORD_BYTES_MAX = 32_000
_VALUE_BYTES_MAX = 8000
# These are headers, and the fields in which AWS repeats a request's credentials.
_CREDENTIALS = re.compile(
    r"(proxy-)?authorization|(set-)?cookie|x-[\w-]*(key|token)|token-\d|canonicalrequest(bytes)?",
    re.IGNORECASE,
)


class Copy(NamedTuple):
    error: Exception
    same_class: bool


class _LostValue:
    """Replaces an attribute that is not JSON. Using it fails, so a replay cannot take another branch.

    Only the `known` status and code inside it can be read.
    """

    def __init__(self, known: Json) -> None:
        vars(self).update({name: _restored(each) for name, each in known.items()})

    def __getitem__(self, name: str) -> object:
        return getattr(self, str(name))

    def get(self, name: str, _default: object = None) -> object:
        return self[name]

    def _refuse(self, *_: object) -> NoReturn:
        raise RuntimeError("this attribute of the step's error was not stored, because it is not plain JSON")

    __bool__ = __eq__ = __hash__ = __getattr__ = _refuse

    def __repr__(self) -> str:
        return "<not stored>"


def _restored(known: object) -> object:
    return _LostValue(known) if isinstance(known, dict) else known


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


def _slots(error: BaseException) -> list[str]:
    """The attributes that are not in `__dict__`, such as `errno`."""
    return [
        name
        for each in type(error).__mro__
        for name, member in vars(each).items()
        if isinstance(member, MemberDescriptorType) and not name.startswith("__")
    ]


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


def read_error(record: Json) -> Copy:
    """Uses the nearest base class if the error's own class is not loaded or cannot be built."""
    inner = [read_error(each) for each in record.get("members", ())]
    for name in (record["type"], *record.get("bases", ())):
        if classes := _loaded_classes(name):
            with suppress(Exception):
                error = _build(classes[-1], record, [each.error for each in inner])
                is_same = name == record["type"] and len(classes) == 1
                return Copy(error, is_same and all(each.same_class for each in inner))
    return Copy(Exception(record["message"]), False)


def _build(kind: type[Exception], record: Json, inner: list[Exception]) -> Exception:
    message = record["message"]
    if safe_str(error := _instance(kind, record, inner)) == message:
        return error
    # The class computes its text from something that was not stored.
    namespace = {"__module__": kind.__module__, "__str__": lambda _: message}
    return _instance(type(kind.__name__, (kind,), namespace), record, inner)


def _instance(kind: type[Exception], record: Json, inner: list[Exception]) -> Exception:
    arguments = record.get("args", [record["message"]])
    builtin: Any = next(each for each in kind.__mro__ if each.__module__ == "builtins")
    error: Exception = builtin.__new__(kind, *([*arguments, inner] if inner else ()))
    object.__setattr__(error, "args", tuple(arguments))
    lost, slots = dict.fromkeys(record.get("lost", ()), _LostValue({})), _slots(error)
    known = {name: _restored(each) for name, each in record.get("known", {}).items()}
    for name, value in (lost | known | record.get("attributes", {})).items():
        if name in slots:
            object.__setattr__(error, name, value)
        else:
            vars(error)[name] = value
    return error


def _loaded_classes(name: str) -> list[type[Exception]]:
    """A function or a library such as botocore can make several classes of the same name."""
    module, _, simple_name = name.rpartition(".")
    found: Any = getattr(sys.modules.get(module), "__dict__", {}).get(simple_name)
    if issubclass(type(found), type) and issubclass(found, Exception):
        return [found]
    classes: list[type[Exception]] = [Exception]
    for each in classes:
        classes += type.__subclasses__(each)
    return [each for each in dict.fromkeys(classes) if _name_of(each) == name]


def _name_of(kind: type) -> str:
    return f"{kind.__module__}.{kind.__qualname__}"
