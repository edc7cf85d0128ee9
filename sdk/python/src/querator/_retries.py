"""The retry settings of one task, which the worker enforces because a node only knows those of the queue."""

import random
from dataclasses import dataclass, replace

from ._error_text import members
from ._verdicts import GiveBack, RetryLater, Verdict, error_text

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
        delay = self.delay * 2 ** min(attempt - 1, _DOUBLINGS_MAX)
        return replace(verdict, delay=min(delay, self.delay_max) * random.uniform(0.9, 1))

    def _lists(self, error: BaseException) -> bool:
        if self.retry_on is None or isinstance(error, (*self.retry_on, RetryLater, GiveBack)):
            return True
        inner = members(error)
        return bool(inner) and all(map(self._lists, inner))
