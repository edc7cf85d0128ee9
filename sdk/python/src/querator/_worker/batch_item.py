"""The item that a batch handler receives."""

import binascii
from collections.abc import Callable
from typing import Any, NoReturn

from .._base import Json
from .._base.parts import Parts
from .._base.threads import Latch
from .._steps.attempt_state import Attempt
from .._steps.item import RARE_FIELDS, Item, read_rare_fields
from .._steps.policy import Policy

_LEASE_STATE = {"cancel_message", "parts", "_attempt", "_in_test", "_on_progress", "_progress", "_wake"}
"""The attributes that the worker or a test helper sets, and that all calls share."""


class _OnFirstUse:
    """Like `functools.cached_property`, but threads that race for it get the same value."""

    def __init__(self, create: Callable[[BatchItem], object]) -> None:
        self._create = create

    def __set_name__(self, _: type, name: str) -> None:
        self._name = name

    def __get__(self, item: BatchItem | None, _: type) -> Any:
        return self if item is None else vars(item).setdefault(self._name, self._create(item))


def _new_attempt(item: BatchItem) -> Attempt:
    attempt = Attempt(item._fields)
    attempt.policy = item._policy
    return attempt


class BatchItem(Item[Any]):
    """It has no steps, and creates the attributes that most handlers never use only on demand."""

    _fields: Json
    _policy: Policy
    _mark: Exception | None = None

    headers: Any = _OnFirstUse(lambda item: dict(item._fields.get("headers", ())))
    attributes: Any = _OnFirstUse(lambda _: {})
    parts: Any = _OnFirstUse(lambda _: Parts())
    _attempt: Any = _OnFirstUse(_new_attempt)
    _wake: Any = _OnFirstUse(lambda _: Latch())

    def fail(self, error: Exception) -> None:
        if not isinstance(error, Exception):
            raise TypeError(f"fail takes an exception, such as Reject('unknown user'), not {error!r}")
        self._mark = error

    def _call(self, blocking: bool) -> NoReturn:
        raise RuntimeError("a batch handler cannot use steps or waits")

    def _for_next_call(self, data: bytes) -> BatchItem:
        """Reads the item again, so that neither the changes nor the time-out of a call affect the next."""
        item = read_batch_item(self._policy, self.queue, self.partition, self._fields)
        item.data = data
        vars(item).update({name: each for name, each in vars(self).copy().items() if name in _LEASE_STATE})
        if self.cancelled:
            item._wake = Latch()
        return item


def read_batch_item(policy: Policy, queue: str, partition: int, fields: Json) -> BatchItem:
    """Like `read_item`. It skips the constructor, so every other field has the default of its class."""
    item = object.__new__(BatchItem)
    item.payload = None
    item.data = binascii.a2b_base64(fields.get("bytes", ""))
    item.queue = queue
    item.partition = partition
    item.id = str(fields["id"])
    item.origin = fields.get("origin", item.id)
    item.kind = fields.get("kind", "")
    item.reference = fields.get("reference", "")
    item.encoding = fields.get("encoding", "")
    item.attempts = fields.get("attempts", 1)
    item.releases = fields.get("releases", 0)
    item.error = fields.get("error", "")
    item._fields = fields
    item._policy = policy
    if not RARE_FIELDS.isdisjoint(fields):
        read_rare_fields(item, fields)
    return item
