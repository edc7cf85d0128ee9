"""Encodes a `Done` or `Split` where its handler runs, so that what cannot be sent fails only that attempt."""

import json
from collections.abc import Iterable

from ._connection import Json
from ._durations import as_text
from ._items import NewItem, write_item
from ._outputs import Done, Split
from ._payloads import PAYLOAD_RULE, to_json
from ._producing import traced
from ._telemetry import Carrier

_KIB_MAX = {"result": 64, "memo": 4}
_ITEMS_MAX = 10_000
_HALF_A_CHARACTER = "half of a surrogate pair, as in a text that was cut inside an emoji"


def write_output(output: Done | Split, trace: Carrier) -> Json:
    """Returns the request fields."""
    fields: Json
    if isinstance(output, Done):
        fields = {"result": write_value("result", output.result), "then": _write_items(output.then, trace)}
    else:
        fields = {"memo": write_value("memo", output.memo), "parts": _write_items(output.parts, trace)}
        if output.timeout is not None:
            fields["timeout"] = as_text("timeout", output.timeout)
    return {name: each for name, each in fields.items() if each}


def write_value(name: str, value: object) -> str:
    """Encodes a `result` or a `memo`. `None` becomes an empty text."""
    rule = f"a {name} is up to {_KIB_MAX[name]} KiB of JSON, such as text, a dict or a dataclass"
    try:
        text = "" if value is None else to_json(value)
        size = len(text.encode())
    except TypeError as error:
        raise TypeError(f"{rule}; {str(error).removeprefix(PAYLOAD_RULE)}") from None
    except UnicodeEncodeError:
        raise ValueError(f"{rule}; found {_HALF_A_CHARACTER}") from None
    except ValueError as error:
        raise ValueError(f"{rule}; {error}") from None
    if size > _KIB_MAX[name] * 1024:
        limit = f"{name} is invalid; cannot be greater than '{_KIB_MAX[name] * 1024}' bytes"
        advice = "store large data elsewhere, and return its address"
        raise ValueError(f"{limit}: {rule}, but this one has {size} bytes; {advice}")
    return text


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
        raise ValueError(f"a follow-up or part contains {_HALF_A_CHARACTER}") from None
