"""Converts between the arguments of a task and its payload, following the function's annotations."""

import inspect
import json
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Any, TypedDict, get_args, get_origin, get_type_hints

from .._base import Json
from .._base.outputs import Done, Split
from .._base.signatures import resolving_annotations, signature_of
from .._steps.item import Item
from .._steps.policy import Policy
from .._values.declared_types import has_fields, require_json_type
from .._values.loss_check import find_loss
from .._values.payloads import parse_for, to_json, to_json_with_zones, writable
from .._values.type_check import convert
from .._values.unknown_fields import drop_retired, unknown_fields


class TaskTypes:
    """The parameters and the result type of a function. Thread-safe."""

    def __init__(self, name: str, function: Callable[..., object], policy: Policy) -> None:
        self._policy = policy
        self._name = name
        self._function = function
        self._signature = signature_of(function)
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"the task {name!r} must return its result instead of yielding")
        for each in self._signature.parameters.values():
            if each.kind not in (each.POSITIONAL_OR_KEYWORD, each.KEYWORD_ONLY):
                raise TypeError(
                    f"the task {name!r} gets its arguments by name, so it cannot have *args, **kwargs or /"
                )
        parameters = self._signature.parameters.values()
        self._names = {each.name for each in parameters}
        if used := sorted(self._names.intersection(policy.retired)):
            raise ValueError(f"the task {name!r} still has the retired parameter {used[0]!r}; remove it")
        self._positional = [each.name for each in parameters if each.kind == each.POSITIONAL_OR_KEYWORD]
        self._required = {each.name for each in parameters if each.default is each.empty}
        self.defaults = {each.name: each.default for each in parameters if each.default is not each.empty}
        # An annotation may name a class that is defined further down, or a lazy import that is circular.
        with suppress(NameError, ImportError):
            self.resolve()

    def resolve(self) -> None:
        """Raises if an annotation is unknown, or is a type that JSON cannot carry."""
        _ = self._hints

    @property
    def result(self) -> Any:
        return self._hints.get("return", Any)

    def write(self, args: Sequence[object], kwargs: Mapping[str, object]) -> Json:
        """Returns the payload. It raises `TypeError` for arguments that a worker would reject."""
        policy = self._policy
        try:
            arguments = self._bind(args, kwargs)
            if self._is_plain(arguments):
                return arguments
            payload: Json = writable(arguments, self._payload)
            text = (to_json_with_zones if policy.named_zones else to_json)(payload)
            received = self.read(self.parse(text.encode()))
            if loss := find_loss(
                arguments, text, received, self._payload, "", policy.retired, policy.ignore_unknown_fields
            ):
                raise TypeError(str(loss))
        except (TypeError, ValueError, ArithmeticError) as error:
            raise TypeError(f"wrong arguments for the task {self._name!r}: {error}") from None
        return json.loads(text) if policy.named_zones else payload

    def parse(self, data: bytes) -> object:
        """Returns the input of `unknown` and `read`."""
        return drop_retired(parse_for(data or b"{}", self._payload), self._payload, self._policy.retired)

    def unknown(self, parsed: object) -> list[str]:
        """The arguments, and the fields inside arguments, that `read` would drop without permission."""
        if self._policy.ignore_unknown_fields or (
            isinstance(parsed, dict) and parsed.keys() <= self._without_fields
        ):
            return []
        return sorted(set(unknown_fields(parsed, (self._payload,))))

    def read(self, parsed: object) -> Json:
        """Returns the arguments that the function knows."""
        arguments: Json = convert(parsed, self._payload)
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
    def _without_fields(self) -> set[str]:
        return {name for name in self._names if not has_fields(self._hints.get(name, Any))}

    @cached_property
    def _payload(self) -> Any:
        record: Any = TypedDict
        types = {name: self._hints.get(name, Any) for name in self._signature.parameters}
        return record("an object of named arguments", types, total=False)

    @cached_property
    def _hints(self) -> Json:
        with resolving_annotations(f"the task {self._name!r}"):
            return self._checked_hints()

    def _checked_hints(self) -> Json:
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
