"""Tracks which job the current thread or asyncio task is handling."""

from contextvars import ContextVar
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from .._steps.item import Item

running_item: ContextVar[Item[Any]] = ContextVar("querator_item")
in_batch_handler: ContextVar[bool] = ContextVar("querator_batch", default=False)
