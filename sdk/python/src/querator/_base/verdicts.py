"""What a handler can decide about its item."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Literal

from .durations import Duration, seconds
from .error_text import describe, leaves_of, safe_str, stack_trace, with_caught_note, without_credentials
from .outputs import Done, Split
from .step_failure import StepFailure

_ERROR_BYTES_MAX = 2000
_HOLD_SECONDS_MIN = 1
_HOLD_SECONDS_MAX = 3600


class RetryLater(Exception):
    """Raise it to have the item retried after `delay`. The attempt counts."""

    def __init__(self, delay: Duration, reason: str = "") -> None:
        super().__init__(delay, reason)
        self.delay = seconds("delay", delay)
        self.reason = reason


class GiveBack(Exception):
    """Raise it to release the item. The attempt does not count.

    Without a delay, the item keeps its place, unless it has checkpoints and no group.
    """

    _hold = False  # A subclass may have its own `hold`, and may skip `__init__`.

    def __init__(self, delay: Duration = 0, *, hold: bool = False) -> None:
        """With `hold`, the item's partition delivers nothing to any worker for `delay`.

        Use it with `retry_after` when a provider answers 429. A hold lasts from a second to an hour, and the
        worker also releases the items of that partition that it has not started. The hold ends early if
        the partition moves to another node, or if its owner restarts.
        """
        super().__init__(delay)
        self.delay = seconds("delay", delay)
        if hold:
            self._hold = True


class Reject(Exception):
    """Raise it to move the item to the dead-letter queue. A queue without one deletes the item."""

    failure: StepFailure | None
    """The error behind a step's rejection: its last error, or the cause in `raise Reject(reason) from error`.
    Otherwise it is `None`."""
    _stored = False  # See `stored_rejection`.
    _logged = False  # Django has already logged the failure as an error.

    def __init__(self, reason: str) -> None:
        super().__init__(reason)

    if not TYPE_CHECKING:  # A class attribute would become the default of a subclass's field of that name.

        def __getattr__(self, name: str) -> object:
            if name == "failure":
                return None
            return getattr(super(), "__getattr__", self.__getattribute__)(name)


class Unreadable(GiveBack):
    """This worker's code cannot read what the job has stored, but the code of another worker may."""

    def __init__(self, delay: float, reason: str, if_fresh: Reject | None) -> None:
        super().__init__(delay)
        self.reason = reason
        self.if_fresh = if_fresh
        """Replaces this ending if the job has stored no step."""


class ReturnedFailure(Exception):
    """The handler has returned a failure instead of raising it. The failure's exception is the cause."""


class SignalTimeout(Reject):
    """A signal did not arrive in time. Unless the handler catches this, the item is rejected."""


def stored_rejection(reason: str, kind: type[Reject] = Reject) -> Reject:
    """A `Reject` that every replay raises again, unlike one that the handler's own code raises."""
    rejection = kind(reason)
    rejection._stored = True
    return rejection


@dataclass(frozen=True)
class Verdict:
    """What the worker tells the node when a handler has ended."""

    action: Literal["complete", "retry", "release", "reject", "split"]
    delay: float | None = None
    """Seconds. A retry without a delay follows the queue's back-off."""
    error: str = ""
    cause: BaseException | None = field(default=None, compare=False)
    """The exception, if the handler failed or rejected the item."""
    output: Done | Split | None = field(default=None, compare=False)
    """What the handler returned, if it has a result, follow-ups or parts."""
    hold: bool = False
    """The release also stops the partition's deliveries for `delay`."""


@dataclass(frozen=True)
class Counts:
    """What became of a worker's items."""

    completed: int
    """Includes splits and waits."""
    retried: int
    released: int
    """Includes cancelled jobs."""
    rejected: int
    lost: int
    """The lease ran out, or no node confirmed the result. Such items can be delivered again."""


def error_text(verdict: Verdict) -> str:
    """The error as a node stores it. That of a retry includes the traceback."""
    text = verdict.error.encode(errors="replace")
    if verdict.action == "retry" and verdict.cause is not None:
        text += stack_trace(verdict.cause, _ERROR_BYTES_MAX - len(text)).encode(errors="replace")
    return text[:_ERROR_BYTES_MAX].decode(errors="ignore").replace("\0", " ")


def hold_seconds(verdict: Verdict) -> float:
    return min(max(verdict.delay or 0, _HOLD_SECONDS_MIN), _HOLD_SECONDS_MAX) if verdict.hold else 0


def verdict_of(raised: BaseException) -> Verdict:
    """Never raises. An exception group whose members all ask for the same action gets that action."""
    try:
        verdict = _requested(raised)
    except BaseException:  # Any attribute of an exception can be a property that raises.
        verdict = Verdict("retry", error=f"{type(raised).__name__}: {safe_str(raised)}", cause=raised)
    return replace(verdict, error=without_credentials(verdict.error))


def _requested(raised: BaseException) -> Verdict:
    leaves = leaves_of(raised)
    delay = max(_delay(each) for each in leaves)
    if all(isinstance(each, RetryLater) for each in leaves):
        reasons = _joined(getattr(each, "reason", "") for each in leaves)
        return Verdict("retry", delay, with_caught_note(reasons, raised))
    if all(isinstance(each, GiveBack) for each in leaves):
        reason = raised.reason if isinstance(raised, Unreadable) else ""
        holds = any(getattr(each, "_hold", False) for each in leaves)
        return Verdict("release", delay or None, reason, hold=holds)
    if all(isinstance(each, Reject) for each in leaves):
        return Verdict("reject", error=_joined(leaves), cause=raised)
    return Verdict("retry", error=describe(raised), cause=raised)


def _delay(error: BaseException) -> float:
    """A subclass may have replaced `__init__`, and so skipped its check."""
    try:
        return seconds("delay", error.delay) if isinstance(error, RetryLater | GiveBack) else 0
    except AttributeError, ValueError:
        return 0


def _joined(reasons: Iterable[object]) -> str:
    return "; ".join(dict.fromkeys(filter(None, map(safe_str, reasons))))
