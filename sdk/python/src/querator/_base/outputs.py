"""What a handler can return."""

from collections.abc import Iterable
from dataclasses import KW_ONLY, dataclass
from typing import Any, Generic, TypeVar, cast

from .durations import Duration
lazy from .._client.items import NewItem

S_co = TypeVar("S_co", covariant=True)


@dataclass
class Done:
    """Return it to complete the item with a result or with follow-ups."""

    result: Any = None
    """Up to 64 KiB of JSON, for `Client.result` or for the item's parent."""
    _: KW_ONLY
    then: Iterable[NewItem] = ()
    """Up to 10,000 items, which are added exactly once if this worker completes the item."""
    _type = cast(object, None)  # The return annotation of a task. Without an annotation, this is not a field.
    _is_implied = False  # A task has returned only the result.

    def __post_init__(self) -> None:
        self.then = list(self.then)


@dataclass
class Split:
    """Return it to add parts. The handler gets the item again, at the next `step`, when all have ended."""

    parts: Iterable[NewItem]
    """Up to 10,000 items."""
    _: KW_ONLY
    memo: Any = None
    """Up to 4 KiB of JSON, which the next step reads as `item.memo`."""
    timeout: Duration | None = None
    """How long to wait for the parts. Default: the queue's `expire_timeout`."""
    require_success: bool = False
    """A part that is dead-lettered does not count as ended, so the item waits until you redrive that part."""

    def __post_init__(self) -> None:
        self.parts = list(self.parts)


@dataclass(frozen=True)
class Again(Generic[S_co]):
    """Return it from the function of `Item.loop` to run another round."""

    state: S_co
    """The next round's argument, which is up to 1 MiB of JSON."""


@dataclass(kw_only=True)
class Gather(Split):
    """The split of `Item.gather`."""

    name: str
