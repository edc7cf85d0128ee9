"""Encodes and decodes the values of steps. A step that has succeeded never looks failed to its handler."""

import json
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, NoReturn

from .._base import Json
from .._base.outputs import Again
from .._base.parts import read_value
from .._base.step_failure import read_failure
from .._base.verdicts import Reject, stored_rejection
from .._values.declared_types import has_fields, has_handle, options_of
from .._values.job_handles import HANDLE_KEY, mentions_handle, read_handle
from .._values.loss_check import UNDECLARED, find_loss, is_certain, own_type
from .._values.payloads import parse_for, write_handles
from .._values.stored_values import (
    annotation_of,
    argument_type,
    read_typed,
    require_json_type,
    return_type,
    write_value,
)
from .._values.type_check import convert
from .._values.type_errors import misfit_of, unknown_problem
from .._values.unknown_fields import drop_retired, erased_fields, lacks_fields, unknown_fields
from .checkpoints import ATTEMPTS_PREFIX, FRESH, prefixed
from .step_call import StepCall
from .unread_rejections import watched
from .unreadable_jobs import leave


def value_type(call: StepCall, function: Callable[..., object], returns: Any = None) -> Any:
    """The type of what `function` returns. It is checked before the function has had an effect."""
    with suppress(NameError, TypeError):  # `return_type` reports these.
        if mentions_handle(returns or annotation_of(function, "return")):
            return Any
    if not returns:
        return _annotated(call, return_type, function)
    require_json_type(returns, handles=True)
    return returns


def parameter_type(call: StepCall, function: Callable[..., object]) -> Any:
    return _annotated(call, argument_type, function)


def _annotated(call: StepCall, read: Callable[[Any], Any], function: Callable[..., object]) -> Any:
    try:
        return read(function)
    except TypeError as error:
        call.reject(str(error))


@dataclass(slots=True)
class Codec:
    """Writes and reads the values that are stored under one name."""

    call: StepCall
    name: str
    wanted: Any
    retired: Sequence[str] = ()
    kind: str = "step"
    is_state: bool = False
    """Unknown fields at the top of a loop's state are carried over to the next round."""
    carried: Json | None = None
    _checked: tuple[str, object] | None = None
    """The last text that was written, and its decoded value. It saves decoding the text twice."""

    def write(self, value: object) -> str:
        call, name, policy = self.call, self.name, self.call.attempt.policy
        if isinstance(value, Again):
            call.reject_unstorable(name, "return Again from the loop's function, and not from a step")
        wanted = Any if self.wanted is UNDECLARED else self.wanted
        try:
            try:
                text = write_value("checkpoint", value, wanted, policy.named_zones)
            except TypeError:  # Few values have handles, so the others are not searched.
                text = write_value("checkpoint", write_handles(value), wanted, policy.named_zones)
            if not is_certain(value, wanted):
                self._check(value, text)
            if self.carried and text.startswith("{"):
                text = write_value("checkpoint", self.carried | json.loads(text))
        except Exception as error:
            call.reject_unstorable(name, error)
        return text or "null"

    def _check(self, value: object, text: str) -> None:
        wanted = own_type(value) if self.wanted is UNDECLARED else self.wanted
        try:
            received = _decode(text, wanted, self.retired)
        except Exception:
            if self.kind == "saved value":
                raise
            return  # The value is stored, so that its step is not repeated. `read` then rejects the job.
        self._checked = text, received
        if loss := find_loss(value, text, received, wanted, "value", self.retired):
            raise TypeError(str(loss))

    def read(self, stored: Json) -> Any:
        call, text = self.call, stored.get("value", "")
        if stored.get("rejected"):
            raise watched(call, self.name, self._rejection(text))
        checked, self._checked = self._checked, None
        if checked and checked[0] == text:
            return checked[1]
        is_fresh = FRESH in stored
        try:
            value = _decode(text, self.wanted, self.retired)
            unknown = [] if is_fresh or self.wanted is Any else self._unknown(text, value)
        except Exception as error:
            if not is_fresh:
                self._unreadable(misfit_of(error, "value"))
            call.reject(
                f"the step {self.name!r} has run, but its value does not fit its type: {error}; "
                "correct the type, and redrive the job"
            )
        if unknown:
            self._unreadable(unknown_problem(unknown))
        return value

    def _unknown(self, text: str, value: object) -> list[str]:
        if not has_fields(self.wanted):
            return []
        options = options_of(self.wanted)
        parsed = drop_retired(read_value(text), self.wanted, self.retired)
        if self.is_state and isinstance(parsed, dict):
            self.carried = {name: parsed.pop(name) for name in erased_fields(parsed, options)}
            if self.carried and lacks_fields(parsed, value, options):  # A deploy has renamed a field.
                return list(self.carried)
        return list(unknown_fields(parsed, options))

    def _unreadable(self, problem: str) -> NoReturn:
        leave(self.call, f"the {self.kind} {self.name!r}", problem)

    def _rejection(self, text: str) -> Reject:
        rejection = stored_rejection(text)
        record = self.call.stored_value(prefixed(ATTEMPTS_PREFIX, self.name)) or {}
        # The record may describe an earlier error than the one that has rejected the step.
        if record.get("rejection") == text and "failure" in record:
            rejection.failure = read_failure(record["failure"])
        return rejection


def _decode(text: str, wanted: Any, retired: Sequence[str]) -> Any:
    if f'"{HANDLE_KEY}":' in text and (wanted is Any or has_handle(wanted)):
        parsed = json.loads(text, object_hook=read_handle)
    elif retired:
        parsed = parse_for(text.encode(), wanted)
    else:
        return read_typed(text, wanted)
    return convert(drop_retired(parsed, wanted, retired), wanted)
