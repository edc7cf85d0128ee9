"""The options of a task or worker that govern its steps and values."""

import inspect
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from .._base import Json
from .retries import Retries


@dataclass(frozen=True)
class Policy:
    in_transaction: Callable[[], bool] | None = None
    failure_body: bool = False
    named_zones: bool = False
    retired: Sequence[str] = ()
    """The fields of the payload that are ignored."""
    ignore_unknown_fields: bool = False
    retries: Retries | None = None
    unknown_delay: float = 30
    """The delay of a job that is left to a worker with other code."""
    declared: Json = field(default_factory=dict)
    """The queue's settings in the program, for a worker that may not read them from a node."""

    def __post_init__(self) -> None:
        require_retired(self.retired)
        check = self.in_transaction
        if check is not None and (not callable(check) or inspect.iscoroutinefunction(check)):
            raise TypeError(f"in_transaction must be a plain function without parameters, not {check!r}")
        for name in ("failure_body", "named_zones", "ignore_unknown_fields"):
            if not isinstance(value := getattr(self, name), bool):
                raise TypeError(f"{name} must be True or False, not {value!r}")


def require_retired(retired: Sequence[str]) -> None:
    if retired == ():
        return
    if not isinstance(retired, list | tuple) or not all(isinstance(each, str) and each for each in retired):
        raise TypeError(f"retired must be a list of fields, such as ['coupon', 'lines.tax'], not {retired!r}")
