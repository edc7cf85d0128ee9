"""Converts between the arguments of a task and its payload, following the function's annotations."""

import inspect
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Any, TypedDict, get_args, get_origin, get_type_hints

from ._connection import Json
from ._items import Item
from ._outputs import Done, Split
from ._payloads import decode, to_json
from ._values import require_json_type


class TaskTypes:
    """The parameters and the result type of a function. Thread-safe."""

    def __init__(self, name: str, function: Callable[..., object]) -> None:
        self._name = name
        self._function = function
        self._signature = inspect.signature(function)
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"the task {name!r} must return its result instead of yielding")
        for each in self._signature.parameters.values():
            if each.kind not in (each.POSITIONAL_OR_KEYWORD, each.KEYWORD_ONLY):
                raise TypeError(
                    f"the task {name!r} gets its arguments by name, so it cannot have *args, **kwargs or /"
                )
        parameters = self._signature.parameters.values()
        self._names = {each.name for each in parameters}
        self._positional = [each.name for each in parameters if each.kind == each.POSITIONAL_OR_KEYWORD]
        self._required = {each.name for each in parameters if each.default is each.empty}
        with suppress(NameError):  # An annotation may name a class that the module defines further down.
            self.resolve()

    def resolve(self) -> None:
        """Raises if an annotation is unknown, or is a type that JSON cannot carry."""
        _ = self._hints

    @property
    def result(self) -> Any:
        return self._hints.get("return", Any)

    def write(self, args: Sequence[object], kwargs: Mapping[str, object]) -> Json:
        """Returns the payload. It raises `TypeError` for arguments that a worker would reject."""
        try:
            payload = self._bind(args, kwargs)
            if not self._is_plain(payload):
                self.read(to_json(payload).encode())
        except (TypeError, ValueError, ArithmeticError) as error:
            raise TypeError(f"wrong arguments for the task {self._name!r}: {error}") from None
        return payload

    def read(self, data: bytes) -> Json:
        """Returns the arguments. Unknown ones are ignored, so that producers can be newer than workers."""
        arguments: Json = decode(data or b"{}", "json", self._payload)
        if not arguments.keys() >= self._required:
            self._signature.bind(**arguments)  # Raises an error that names the missing argument.
        return arguments

    def _bind(self, args: Sequence[object], kwargs: Mapping[str, object]) -> Json:
        """Names the arguments, in the order of the parameters. Only errors need the slow `Signature.bind`."""
        given = dict(zip(self._positional, args, strict=False), **kwargs)
        if len(given) < len(args) + len(kwargs) or not self._required <= set(given) <= self._names:
            self._signature.bind(*args, **kwargs)
        return (
            {name: given[name] for name in self._signature.parameters if name in given} if kwargs else given
        )

    def _is_plain(self, payload: Json) -> bool:
        """Whether each argument has exactly its declared type, and is certain to survive JSON."""
        for name, value in payload.items():
            kind = type(value)
            if kind is not self._hints.get(name) or not (
                value.isascii() if kind is str else kind in (int, bool)
            ):
                return False
        return True

    @cached_property
    def _payload(self) -> Any:
        record: Any = TypedDict
        types = {name: self._hints.get(name, Any) for name in self._signature.parameters}
        return record("an object of named arguments", types, total=False)

    @cached_property
    def _hints(self) -> Json:
        hints = get_type_hints(self._function)
        returned = hints.get("return")
        if any(each in (Done, Split) for each in (returned, *get_args(returned))):
            del hints["return"]
        for name, hint in hints.items():
            if Item in (hint, get_origin(hint)):
                raise TypeError(f"the task {self._name!r} cannot take an Item; call current_item() inside it")
            try:
                require_json_type(hint)
            except TypeError as error:
                raise TypeError(f"the task {self._name!r} has a wrong type for {name!r}: {error}") from None
        return hints
