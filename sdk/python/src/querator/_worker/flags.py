"""The flags that `python -m querator` and Django's `querator_worker` command share."""

import argparse
import os
import re
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from .._base.durations import positive_seconds, seconds
from .._client.batching import ITEMS_MAX
from .health import health_address
from .options import ProcessPlan, checked_prefetch, require_batch_options
from .worker import Worker

_UNITS = {"b": 1, "kb": 10**3, "mb": 10**6, "gb": 10**9, "kib": 2**10, "mib": 2**20, "gib": 2**30}
_MEMORY_BYTES_MIN = 10**7


def add_flags(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--prefetch", type=int, help="jobs to lease in advance (default: automatic)")
    add("--processes", type=int, metavar="N", help="run the jobs in N child processes instead of threads")
    add("--max-jobs-per-process", type=int, metavar="N", help="replace a process after N jobs")
    add(
        "--max-memory-per-process",
        metavar="SIZE",
        help="replace a process that uses more memory after a job, such as 500MB",
    )
    add(
        "--cancel-grace",
        type=float,
        metavar="SECONDS",
        help="how long a cancelled task has to end before its process is killed (default: 5)",
    )
    add(
        "--start-timeout",
        type=float,
        metavar="SECONDS",
        help="replace a process that takes longer to import the application (default: no limit)",
    )
    add("--health", metavar="[HOST:]PORT", help="serve /health/live and /health/ready")


def apply_flags(worker: Worker, flags: Mapping[str, Any], loader: str, *arguments: object) -> None:
    """Changes the worker's settings. A child calls `loader(*arguments)` to get the same worker."""
    plan = worker._plan
    if flags["health"] is not None:
        plan = replace(plan, health=health_address(flags["health"]))
    if flags["cancel_grace"] is not None:
        plan = replace(plan, cancel_grace=seconds("--cancel-grace", flags["cancel_grace"]))
    count, jobs, memory = flags["processes"], flags["max_jobs_per_process"], flags["max_memory_per_process"]
    timeout = flags.get("start_timeout")
    if count is not None:
        _require_valid(count, jobs, flags["concurrency"])
        memory_bytes = None if memory is None else _bytes(str(memory))
        start_seconds = None if timeout is None else positive_seconds("--start-timeout", timeout)
        processes = ProcessPlan(loader, arguments, jobs, memory_bytes, start_seconds)
        plan = replace(plan, concurrency=count, processes=processes)
    elif jobs is not None or memory is not None:
        raise ValueError("--max-jobs-per-process and --max-memory-per-process need --processes")
    elif timeout is not None:
        raise ValueError("--start-timeout needs --processes")
    if flags["prefetch"] is not None:
        plan = replace(plan, prefetch=checked_prefetch(flags["prefetch"]))
    require_batch_options(plan)
    worker._plan = plan


def _require_valid(count: int, jobs: int | None, concurrency: int | None) -> None:
    if os.name != "posix":
        raise ValueError("--processes needs Linux or macOS; on Windows, use WSL or a container")
    if not 1 <= count <= ITEMS_MAX:
        raise ValueError(f"--processes must be from 1 to {ITEMS_MAX}, not {count}")
    if concurrency not in (None, count):
        raise ValueError("each process runs one job at a time, so use --processes without --concurrency")
    if jobs is not None and jobs < 1:
        raise ValueError(f"--max-jobs-per-process must be at least 1, not {jobs}")


def _bytes(size: str) -> int:
    """The minimum catches a number of kilobytes, which is the unit of Celery's flag."""
    match = re.fullmatch(rf"([0-9]{{1,15}}(?:\.[0-9]+)?) ?({'|'.join(_UNITS)})?", size.lower())
    count = int(float(match[1]) * _UNITS[match[2] or "b"]) if match else 0
    if count < _MEMORY_BYTES_MIN:
        raise ValueError(
            f"--max-memory-per-process must be 10MB or more, such as 500MB or 2GiB, not {size!r}"
        )
    return count
