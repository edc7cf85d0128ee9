"""Keeps middleware from completing an item by returning the handler's error, or unfinished work."""

from collections.abc import Generator
from contextlib import AbstractContextManager
from types import GeneratorType
from typing import Any

from .._base.returned_values import error_in


def checked(manager: Any) -> Any:
    """Python suppresses the error if `__exit__` returns any true value, or if a `@contextmanager` returns."""
    if type(manager).__module__ == "contextlib" and type(getattr(manager, "gen", None)) is GeneratorType:
        manager.gen = _checked_generator(manager.gen)  # `contextlib` drops what the generator returns.
        return manager
    return _CheckedExit(manager) if isinstance(manager, AbstractContextManager) else manager


def _checked_generator(generator: Generator[object, None, object]) -> Generator[object, None, object]:
    return _check((yield from generator))


class _CheckedExit:
    def __init__(self, manager: AbstractContextManager[object, Any]) -> None:
        self._manager = manager

    def __enter__(self) -> object:
        return self._manager.__enter__()

    def __exit__(self, *raised: Any) -> object:
        return _check(self._manager.__exit__(*raised))


def _check(returned: object) -> object:
    if (error := error_in(returned)) is not None:
        raise error
    return returned
