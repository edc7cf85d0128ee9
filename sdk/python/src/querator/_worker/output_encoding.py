"""Encodes a `Done` or `Split` where its handler runs, so that what cannot be sent fails only that attempt."""

import json
from collections.abc import Iterable
from typing import Any

from .._base import Json
from .._base.durations import as_text
from .._base.log import warn_once
from .._base.outputs import Done, Gather, Split
from .._base.telemetry import Carrier
from .._base.verdicts import Reject
from .._client.items import NewItem, write_item
from .._client.producing import traced
from .._steps.item import Item
from .._values.loss_check import UNDECLARED, loss_in
from .._values.stored_values import HALF_A_CHARACTER, write_value

_ITEMS_MAX = 10_000


def write_output(output: Done | Split, trace: Carrier, item: Item[Any]) -> Json:
    """Returns the request fields."""
    if isinstance(output, Split):
        return _write_split(output, trace, item)
    result = _write_result(output, item)
    fields: Json = {"result": result} if result else {}
    if output.then and (then := _write_items(output.then, trace)):
        fields["then"] = then
    return fields


def _write_result(done: Done, item: Item[Any]) -> str:
    try:
        return _write_or_reject(item, "result", done.result, done._type or UNDECLARED)
    except Reject:
        if item._attempt.keeps_result:
            raise
    warn_once(
        "a result that cannot be stored is dropped, because its queue keeps no results",
        type=type(done.result).__name__,
    )
    return ""


def _write_or_reject(item: Item[Any], name: str, value: object, wanted: Any = Any) -> str:
    policy, is_read = item._attempt.policy, item._attempt.keeps_result or name == "memo"
    try:
        text = write_value(name, value, Any if wanted is UNDECLARED else wanted, policy.named_zones)
        if is_read and (loss := loss_in(value, text, wanted, name)):
            raise TypeError(str(loss))
        return text
    except (TypeError, ValueError, RecursionError) as error:  # A retry would repeat the work, and fail again.
        raise Reject(
            f"{type(error).__name__}: {error}; the task has run, but its {name} cannot be stored"
        ) from error


def _write_split(split: Split, trace: Carrier, item: Item[Any]) -> Json:
    fields = {"memo": _write_or_reject(item, "memo", split.memo), "parts": _write_items(split.parts, trace)}
    fields["require_success"] = bool(split.require_success)
    if isinstance(split, Gather):
        fields["gather"] = split.name
    if split.timeout is not None:
        fields["timeout"] = as_text("timeout", split.timeout)
    return {name: each for name, each in fields.items() if each}


def _write_items(items: Iterable[NewItem], trace: Carrier) -> object:
    written = [write_item(each) for each in items]
    if len(written) > _ITEMS_MAX:
        raise ValueError(f"a handler can return up to {_ITEMS_MAX} follow-ups or parts, not {len(written)}")
    try:
        for fields in written if trace else ():
            fields["headers"] = traced(fields.get("headers", {}), trace)
        # The copy holds none of the handler's objects, which could fail in a call that other items share.
        return written and json.loads(json.dumps(written, ensure_ascii=False, allow_nan=False).encode())
    except UnicodeEncodeError:
        raise ValueError(f"a follow-up or part contains {HALF_A_CHARACTER}") from None
