"""Reads the checkpoints `querator:failed:N:STEP`, which stored jobs have and this SDK never writes.

Such a record describes the error of the Nth call of a step. The handler has caught that error and continued,
perhaps with a fallback, so the step must not run again. The call raises a copy of the error instead, which is
built without importing a module or calling `__init__`. The value `null` stands for no record.
"""

import sys
from collections import Counter
from contextlib import suppress
from types import MemberDescriptorType
from typing import TYPE_CHECKING, Any, NamedTuple, NoReturn

from .._base import Json
from .._base.error_text import describe, leaves_of, safe_str
from .._base.verdicts import GiveBack, Reject
from .checkpoints import prefixed

if TYPE_CHECKING:
    from .step_call import StepCall


class FailedRecords:
    """The copies that one attempt has raised. The attempt's lock guards changes."""

    def __init__(self) -> None:
        self._counts: Counter[str] = Counter()
        self._copies: list[tuple[str, Exception]] = []
        self._expected: tuple[str, str] | None = None
        """The step whose copy has another class than its error, and the call that has followed the error."""

    def replay(self, call: StepCall, step: str) -> None:
        """Raises the copy if this call of the step has a record."""
        number = self._counts[call.stored_name(step)] + 1
        if record := call.stored_value(prefixed(f"querator:failed:{number}:", step)):
            copy = read_error(record)
            with call.attempt.lock:
                self._counts[call.stored_name(step)] = number
                self._copies.append((step, copy.error))
                if not copy.same_class and "next" in record:
                    self._expected = step, record["next"]
            raise copy.error

    def note_call(self, call: StepCall, name: str) -> None:
        """A copy with another class may have reached another `except`, which shows in the next call."""
        with call.attempt.lock:
            expected, self._expected = self._expected, None
        if expected and expected[1] != name:
            call.reject(
                f"the handler failed on an incomplete copy of the error of the step {expected[0]!r} "
                f"({expected[1]!r} no longer follows it); import the error's class, or restart the job"
            )

    def require_caught(self, call: StepCall, raised: BaseException) -> None:
        """Rejects the job if a copy has escaped, because every retry would end in the same way."""
        leaves = [each for each in leaves_of(raised) if not isinstance(each, Reject | GiveBack)]
        escaped = {id(raised), *map(id, leaves), *(id(each.__cause__) for each in leaves)}
        for step, error in self._copies:
            if id(error) in escaped:
                call.reject(
                    f"the step {step!r} cannot run again, because an earlier attempt has caught its error "
                    f"and continued ({describe(error)}); catch that error, or restart the job"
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


def _slots(error: BaseException) -> list[str]:
    """The attributes that are not in `__dict__`, such as `errno`."""
    return [
        name
        for each in type(error).__mro__
        for name, member in vars(each).items()
        if isinstance(member, MemberDescriptorType) and not name.startswith("__")
    ]
