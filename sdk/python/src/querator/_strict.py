"""What `Tasks(strict=True)` refuses, other tasks tolerate with one warning for each cause."""

import functools

from ._log import warn


def refuse_or_warn(strict: bool, problem: Exception) -> None:
    """Raises the problem if `strict`. Its text identifies the cause, so it must not name a job or a value."""
    if strict:
        raise problem
    warn_once("strict mode would refuse this", problem=str(problem))


@functools.lru_cache(maxsize=1024)
def warn_once(message: str, **values: str) -> None:
    warn(message, None, **values)
