"""Keeps a loop without a type from erasing a field that newer code has added to its state.

Such a loop knows the fields of its initial state, and those that its own function has added. A checkpoint
lists the latter, each with a hash of that function. The hash does not cover the functions that it calls, so
a field counts only if the function itself names it.
"""

import hashlib
import inspect
from collections.abc import Callable, Iterator
from types import CodeType
from typing import Any

from .._values.payloads import to_json
from .._values.type_errors import unknown_problem
from .step_call import StepCall
from .unreadable_jobs import leave

_PREFIX = "querator:fields:"
_MARKS_MAX = 100


def fields_of(state: object) -> set[str]:
    return set(state) if isinstance(state, dict | frozendict) else set()


class LoopFields:
    def __init__(self, call: StepCall, name: str, body: Callable[[Any], object], initial: object) -> None:
        self._call, self._name, self._declared = call, name, fields_of(initial)
        function = inspect.unwrap(getattr(body, "func", body))
        self._parts = list(_parts_of(getattr(function, "__code__", None)))
        code = ascii((self._parts, sorted(map(str, self._declared))))
        self._hash = hashlib.sha256(code.encode()).hexdigest()[:16]

    def require_known(self, dropped: set[str]) -> None:
        """Unknown fields are not carried over, because the round may mean to drop them."""
        marks = self._marks()
        if erased := {each for each in dropped - self._declared if self._mark(each) not in marks}:
            advice = "copy it to the next state, name it in the initial state, or annotate the state"
            problem = f"{unknown_problem(erased)}, and would erase it ({advice})"
            leave(self._call, f"the loop {self._name!r}", problem)

    async def record(self, added: set[str]) -> None:
        """It must precede the write of the state that has these fields."""
        if named := (added - self._declared).intersection(self._parts):
            marks = self._marks()
            if new := sorted(set(map(self._mark, named)).difference(marks)):
                value = to_json((marks + new)[-_MARKS_MAX:])
                await self._call.write(_PREFIX + self._name, value=value, replace=True)

    def _marks(self) -> list[str]:
        return self._call.stored_value(_PREFIX + self._name) or []

    def _mark(self, field: str) -> str:
        return f"{self._hash}:{field}"


def _parts_of(code: object) -> Iterator[str]:
    """The instructions, names and strings of a function. Its source file may be absent, or newer."""
    if isinstance(code, CodeType):
        yield from _parts_of((code.co_code.hex(), code.co_names, code.co_consts))
    elif isinstance(code, tuple):
        for each in code:
            yield from _parts_of(each)
    elif isinstance(code, str):
        yield code
