"""The retry settings of one task, which the worker enforces because a node only knows those of the queue."""

import random
from dataclasses import dataclass, replace

from ._verdicts import Verdict, error_text

_DOUBLINGS_MAX = 64


@dataclass(frozen=True)
class Retries:
    max_attempts: int | None
    delay: float | None
    delay_max: float

    def apply(self, verdict: Verdict, attempt: int) -> Verdict:
        if verdict.action != "retry":
            return verdict
        if self.max_attempts and attempt >= self.max_attempts:
            return Verdict("reject", error=error_text(verdict), cause=verdict.cause)
        if self.delay is None or verdict.delay is not None:
            return verdict
        delay = self.delay * 2 ** min(attempt - 1, _DOUBLINGS_MAX)
        return replace(verdict, delay=min(delay, self.delay_max) * random.uniform(0.9, 1))
