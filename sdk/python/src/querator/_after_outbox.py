"""Lets a call by alias see the outbox rows that were committed before it."""

from collections.abc import Awaitable, Callable
from typing import Any, TypeVar

from ._connection import Json, MakeCall
from ._errors import QueratorError

T = TypeVar("T")


async def after_outbox(call: MakeCall, calls: Callable[..., Awaitable[T]], *arguments: Any) -> T:
    """Runs `calls`, and adds `after_outbox` to its first call, unless a node is older than 0.6.0."""
    is_first = True

    async def waiting(name: str, fields: Json) -> Json:
        nonlocal is_first
        if is_first:
            is_first = False
            try:
                return await call(name, {**fields, "after_outbox": True})
            except QueratorError as error:
                if "after_outbox" not in str(error):
                    raise
        return await call(name, fields)

    return await calls(waiting, *arguments)
