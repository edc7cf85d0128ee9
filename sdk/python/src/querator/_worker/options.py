"""The checked settings of a worker."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from .._base.telemetry import Telemetry
from .._client.batching import ITEMS_MAX
from .._transport.settings import Settings

if TYPE_CHECKING:
    from .._tasks.declaration import Declaration

_PREFETCH_PER_HANDLER = 64


@dataclass(frozen=True)
class ProcessPlan:
    """The settings of a worker whose handlers run in child processes."""

    loader: str
    """The `module:function` that a child calls in order to get its own copy of the `Worker`."""
    arguments: Sequence[object]
    """The loader's arguments, which must be JSON."""
    jobs_max: int | None
    memory_bytes_max: int | None
    start_seconds: float | None


@dataclass(frozen=True)
class Plan:
    settings: Settings
    queues: Sequence[Telemetry]
    concurrency: int
    grace: float
    max_runtime: float | None
    stack_traces: bool
    prefetch: int | None
    """Without a number, the worker prefetches only where its queues' limits allow it."""
    cancel_grace: float
    health: tuple[str, int] | None
    processes: ProcessPlan | None = None
    declarations: list[Declaration] = field(default_factory=list)
    batch_size: int = 0
    """It is 0 unless the handlers take batches."""
    batch_wait: float = 0

    @property
    def prefetch_max(self) -> int:
        if self.prefetch is not None:
            return self.prefetch
        return 0 if self.batch_size else min(_PREFETCH_PER_HANDLER * self.concurrency, ITEMS_MAX)


def checked_prefetch(prefetch: int | None) -> int | None:
    if prefetch is not None and (type(prefetch) is not int or not 0 <= prefetch <= ITEMS_MAX):
        raise ValueError(f"prefetch must be from 0 to {ITEMS_MAX}, not {prefetch!r}")
    return prefetch


def require_batch_options(plan: Plan) -> None:
    """Refuses the settings that a batch worker cannot have."""
    if plan.batch_size and plan.processes:
        raise ValueError("a batch worker cannot use child processes; start several workers instead")
    if plan.batch_size and plan.prefetch:
        raise ValueError("a batch worker cannot prefetch; raise batch_size or concurrency instead")
