"""Encodes and decodes the values of steps. A step that has succeeded never looks failed to its handler."""

import json
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from ._handles import HANDLE_KEY, mentions_handle, read_handle
from ._journal import Json
from ._outputs import Again
from ._payload_types import has_handle
from ._payloads import convert, write_handles
from ._step_call import StepCall
from ._values import annotation_of, argument_type, read_typed, require_json_type, return_type, write_value
from ._verdicts import stored_rejection

_OLD_NODE_BYTES_MAX = 64 << 10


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


def _annotated(call: StepCall, read: Callable[[Any, bool], Any], function: Callable[..., object]) -> Any:
    try:
        return read(function, call.item._strict)
    except TypeError as error:
        call.reject(str(error))


def encode(call: StepCall, name: str, value: object, wanted: Any = Any) -> str:
    if isinstance(value, Again):
        call.reject_unstorable(name, "return Again from the loop's function, and not from a step")
    try:
        try:
            text = write_value("checkpoint", value, wanted)
        except TypeError:  # Few values have handles, so the others are not searched.
            text = write_value("checkpoint", write_handles(value), wanted)
    except Exception as error:
        call.reject_unstorable(name, error)
    if not fits_node(call, text):
        call.reject_unstorable(name, "a value of more than 64 KiB needs Querator 0.5.0 on every node")
    return text or "null"


def fits_node(call: StepCall, text: str) -> bool:
    return call.attempt.can_loop or len(text.encode()) <= _OLD_NODE_BYTES_MAX


def outcome(call: StepCall, name: str, stored: Json, wanted: Any) -> Any:
    text = stored.get("value", "")
    if stored.get("rejected"):
        raise stored_rejection(text)
    try:
        if f'"{HANDLE_KEY}":' in text and (wanted is Any or has_handle(wanted)):
            return convert(json.loads(text, object_hook=read_handle), wanted)
        return read_typed(text, wanted)
    except Exception as error:
        call.reject(
            f"the step {name!r} has run, but its value does not fit its type: {error}; "
            "correct the type, and redrive the job"
        )
