"""The retry settings of one task, which the worker enforces because a node only knows those of the queue."""

import random
from dataclasses import dataclass, replace

from .._base import Json
from .._base.durations import parse
from .._base.error_text import members
from .._base.verdicts import GiveBack, Reject, RetryLater, ReturnedFailure, Verdict, error_text

_DOUBLINGS_MAX = 64

ErrorTypes = type[BaseException] | tuple[type[BaseException], ...]


def require_error_types(given: ErrorTypes) -> tuple[type[BaseException], ...]:
    types = tuple(given) if isinstance(given, tuple | list) else (given,)
    if not all(isinstance(each, type) and issubclass(each, BaseException) for each in types):
        raise TypeError(f"retry_on must be exception classes, such as (ConnectionError,), not {given!r}")
    return types


@dataclass(frozen=True)
class Retries:
    max_attempts: int | None
    delay: float | None
    delay_max: float
    retry_on: tuple[type[BaseException], ...] | None = None

    def apply(self, verdict: Verdict, attempt: int, by_task: bool = True) -> Verdict:
        """Without `by_task`, the worker or a step has ended the attempt, so `retry_on` does not apply."""
        if verdict.action != "retry":
            return verdict
        is_unlisted = by_task and verdict.cause is not None and not self._lists(verdict.cause)
        if is_unlisted or (self.max_attempts and attempt >= self.max_attempts):
            return Verdict("reject", error=error_text(verdict), cause=verdict.cause)
        if self.delay is None or verdict.delay is not None:
            return verdict
        return replace(verdict, delay=_back_off(attempt, self.delay, 2, self.delay_max))

    def _lists(self, error: BaseException) -> bool:
        if self.retry_on is None or isinstance(error, (*self.retry_on, RetryLater, GiveBack)):
            return True
        if isinstance(error, ReturnedFailure):
            cause = error.__cause__
            return cause is None or isinstance(cause, Reject) or self._lists(cause)
        inner = members(error)
        return bool(inner) and all(map(self._lists, inner))


def step_delay(errors: int, of_task: Retries | None, queue: Json) -> float:
    """The back-off after a step's error. A node applies none, because the job is given back."""
    if of_task and of_task.delay is not None:
        return _back_off(errors, of_task.delay, 2, of_task.delay_max)
    first = parse(queue.get("retry_delay", "1s"))
    longest = parse(queue.get("retry_delay_max") or queue.get("expire_timeout", "1h"))
    return _back_off(errors, first, queue.get("retry_factor", 2), longest)


def _back_off(errors: int, first: float, factor: float, longest: float) -> float:
    return min(first * factor ** min(errors - 1, _DOUBLINGS_MAX), longest) * random.uniform(0.9, 1)
