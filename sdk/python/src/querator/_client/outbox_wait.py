"""Lets a call by alias see the outbox rows that were committed before it."""

from collections.abc import Awaitable, Callable
from typing import Any

from .._base import Json
from .._transport.connection import MakeCall


async def after_outbox[T](call: MakeCall, calls: Callable[..., Awaitable[T]], *arguments: Any) -> T:
    """Runs `calls`, and adds `after_outbox` to its first call."""
    is_first = True

    async def waiting(name: str, fields: Json) -> Json:
        nonlocal is_first
        if is_first:
            is_first = False
            fields = {**fields, "after_outbox": True}
        return await call(name, fields)

    return await calls(waiting, *arguments)
