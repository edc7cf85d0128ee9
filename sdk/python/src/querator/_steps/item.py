"""The item that a handler receives."""

import binascii
import threading
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Generic, Literal, TypeVar

from .._base.durations import Duration, parse_time, seconds
from .._base.parts import Parts, read_value
from .._base.threads import Latch
from .._client.items import Cancelled, Failure
from .._values.attributes import Attribute, read_attributes
from .attempt_state import Attempt
from .step_methods import StepMethods

T = TypeVar("T")

CancelReason = Literal["lease-lost", "stopping", "max-runtime"]

_PROGRESS_BYTES_MAX = 256
_OPTIONAL_FIELDS = (
    "priority",
    "tenant",
    "group",
    "message_id",
    "step",
    "parent_queue",
    "parent",
    "part",
    "alias",
)
RARE_FIELDS = frozenset((*_OPTIONAL_FIELDS, "failures", "attributes", "memo", "parts"))


@dataclass(eq=False)
class Item(StepMethods, Generic[T]):
    """A leased item. Annotate a handler's parameter as `Item[Email]` to get a checked `Email` as payload."""

    payload: T
    """The decoded payload.

    `T` can be `bytes`, `str`, a pydantic model, a dataclass, a `TypedDict` or a JSON type. Fields can also be
    unions, literals, enums, tuples, a `frozendict`, a `NewType`, `datetime`, `date`, `timedelta`, `Decimal`,
    `UUID`, `Path` and `bytes`. An item that does not fit is rejected.

    A union gets the member whose fields match best, so its members must not have identical fields. A
    dataclass field with `init=False` gets its value from the payload if the value fits, unless the class has
    a `__post_init__`. Tuples arrive as lists and dict keys as strings, unless the type says otherwise, as
    `dict[int, str]` does.

    Without `T` it is what the producer sent: parsed JSON, bytes or text. If the producer named no `encoding`,
    a JSON object or array is parsed, other UTF-8 is a `str`, and anything else is `bytes`.
    """
    data: bytes = field(repr=False)
    """The payload as it was stored."""
    queue: str
    partition: int
    id: str
    """Changes with each retry."""
    origin: str
    """The id that the producer got. It never changes, so use it to recognise work that is already done."""
    kind: str
    reference: str
    encoding: str
    headers: Mapping[str, str]
    attempts: int
    """1 on the first delivery."""
    releases: int
    """How often the item was given back."""
    error: str
    """Why the previous attempt failed."""
    priority: int = field(default=3, kw_only=True)
    """From 1, which is leased first, to 5."""
    tenant: str = field(default="", kw_only=True)
    group: str = field(default="", kw_only=True)
    attributes: Mapping[str, Attribute] = field(default_factory=dict, kw_only=True, repr=False)
    """The typed values that the producer set (SQS: message attributes)."""
    message_id: str = field(default="", kw_only=True)
    """The `MessageId` in the SQS API. Empty unless the item has attributes or the queue has SQS settings."""
    step: int = field(default=0, kw_only=True)
    """How often the item has split."""
    memo: Any = field(default=None, kw_only=True)
    """The memo of the last `Split`."""
    parts: Parts = field(default_factory=Parts, kw_only=True)
    """The parts of the last `Split`, with their results."""
    parent_queue: str = field(default="", kw_only=True)
    """For a follow-up, a part or a subscription's copy, the queue of the item that it came from."""
    parent: str = field(default="", kw_only=True)
    """The origin of that item."""
    part: int | None = field(default=None, kw_only=True)
    """For a part, its place in the split, from 0."""
    failures: Sequence[Failure] = field(default=(), kw_only=True)
    """In a queue with `keep`, the last ten failed attempts, oldest first."""
    cancelled: CancelReason | None = None
    """`lease-lost`, `stopping` or `max-runtime` once the handler should stop. Its result is then ignored."""
    cancel_message: str | None = field(default=None, kw_only=True)
    """The reason, possibly empty, once somebody has cancelled the job. `cancelled` is then `lease-lost`."""
    alias: str = field(default="", kw_only=True)
    _attempt: Attempt = field(default_factory=Attempt, kw_only=True, repr=False)
    _in_test: bool = field(default=False, init=False, repr=False)
    _wake: threading.Event | Latch = field(default_factory=threading.Event, repr=False)

    _progress: str = field(default="", repr=False)
    _on_progress: Callable[[], object] | None = field(default=None, repr=False)

    def progress(self, text: str) -> None:
        """Reports progress, such as `3/12`, without waiting. The latest text is sent once a second."""
        data = str(text).replace("\0", " ").encode(errors="replace")
        self._progress = data[:_PROGRESS_BYTES_MAX].decode(errors="ignore")
        if notify := self._on_progress:
            notify()

    def fail(self, error: Exception) -> None:
        """In a batch handler, gives this item the outcome that raising `error` has in other handlers.

        `error` can also be a `Reject`, `RetryLater` or `GiveBack`. The last error counts, and only if the
        handler then returns. Skip the later items of this item's group, because they are delivered again.
        """
        raise RuntimeError("fail is only for batch handlers; raise the error instead")

    def raise_if_cancelled(self) -> None:
        """Raises `Cancelled` if the handler should stop. Call it between the steps of a plain handler."""
        if self.cancelled:
            raise Cancelled(self.cancelled)

    def sleep(self, duration: Duration) -> None:
        """Like `time.sleep`, but raises `Cancelled` as soon as the handler should stop."""
        self._wake.wait(seconds("duration", duration))
        self.raise_if_cancelled()

    def _cancel(self, reason: CancelReason) -> None:
        self.cancelled = reason
        self._wake.set()


def read_item(queue: str, partition: int, fields: Mapping[str, Any]) -> Item[Any]:
    """Reads a QueueLeaseItem. The payload is decoded later, where the handler runs."""
    # Python matches keyword arguments one by one, which is slow for so many fields.
    item: Item[Any] = Item(
        None,
        binascii.a2b_base64(fields.get("bytes", "")),
        queue,
        partition,
        fields["id"],
        fields.get("origin", fields["id"]),
        fields.get("kind", ""),
        fields.get("reference", ""),
        fields.get("encoding", ""),
        fields.get("headers", {}),
        fields.get("attempts", 1),
        fields.get("releases", 0),
        fields.get("error", ""),
        failures=[],
        _attempt=Attempt(fields),
        _wake=Latch(),
    )
    if not RARE_FIELDS.isdisjoint(fields):
        read_rare_fields(item, fields)
    return item


def read_rare_fields(item: Item[Any], fields: Mapping[str, Any]) -> None:
    for name in _OPTIONAL_FIELDS:
        if name in fields:
            setattr(item, name, fields[name])
    if "failures" in fields:
        item.failures = list(map(_read_failure, fields["failures"]))
    if "attributes" in fields:
        item.attributes = read_attributes(fields["attributes"])
    if "memo" in fields:
        item.memo = read_value(fields["memo"])
    if counts := fields.get("parts"):
        item.parts = Parts(counts.get("total", 0), counts.get("completed", 0), counts.get("failed", 0))


def _read_failure(fields: Mapping[str, Any]) -> Failure:
    return Failure(fields.get("attempt", 0), parse_time(fields["at"]), fields.get("error", ""))
