"""What `Tasks(strict=True)` refuses, other tasks tolerate with one warning for each cause."""

import functools
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from .log import warn, warn_of
from .verdicts import GiveBack

if TYPE_CHECKING:
    from .._steps.item import Item

_LOGGED_CHARACTERS_MAX = 500


def refuse_or_warn(strict: bool, problem: Exception) -> None:
    """Raises the problem if `strict`. Its text identifies the cause, so it must not name a job or a value."""
    if strict:
        raise problem
    warn_once("strict mode would refuse this", problem=str(problem))


def give_back_or_warn(item: Item[Any], unknown: Sequence[str], delay: float) -> None:
    """Leaves a strict job with unknown arguments to a newer worker, which may know them."""
    cause, names = "the task does not know these arguments", ", ".join(unknown)[:_LOGGED_CHARACTERS_MAX]
    if item._strict:
        warn_of(item, f"{cause}; the job is given back", kind=item.kind, arguments=names, delay=delay)
        raise GiveBack(delay)
    message = f"{cause}; strict mode would give the job back"
    warn_once(message, queue=item.queue, kind=item.kind, arguments=names)


@functools.lru_cache(maxsize=1024)
def warn_once(message: str, **values: str) -> None:
    warn(message, None, **values)


def warn_of_cause(message: str, kind: str, cause: str, problem: str) -> None:
    """Logs only the first `problem` of each cause, because the name of a step may differ in every job."""
    warn_once(message, kind=kind, problem=_first_problem(kind, cause).setdefault("text", problem))


@functools.lru_cache(maxsize=1024)
def _first_problem(_kind: str, _cause: str) -> dict[str, str]:
    return {}
