"""The checked settings of a worker."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from .._base.telemetry import Telemetry
from .._transport.settings import Settings

if TYPE_CHECKING:
    from .._tasks.declaration import Declaration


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
    prefetch: int
    cancel_grace: float
    health: tuple[str, int] | None
    processes: ProcessPlan | None = None
    prefetches_by_default: bool = False
    """The user has not asked for prefetching, so it applies only where the queues' limits allow it."""
    declarations: list[Declaration] = field(default_factory=list)
    batch_size: int = 0
    """It is 0 unless the handlers take batches."""
    batch_wait: float = 0


def require_batch_options(plan: Plan) -> None:
    """Refuses the settings that a batch worker cannot have."""
    if plan.batch_size and plan.processes:
        raise ValueError("a batch worker cannot use child processes; start several workers instead")
    if plan.batch_size and plan.prefetch:
        raise ValueError("a batch worker cannot prefetch; raise batch_size or concurrency instead")
