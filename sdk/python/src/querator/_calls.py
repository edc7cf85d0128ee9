"""The calls of both clients that are not gathered."""

import re
import time
from collections.abc import Mapping
from typing import Any

from ._connection import Call, Connection, Json
from ._durations import Duration, as_text
from ._errors import QueratorError


async def call(connection: Connection, name: str, fields: Mapping[str, Any], timeout: float) -> Json:
    if not re.fullmatch(r"[a-z]+([./][a-z]+)+", name):
        raise ValueError(f"the name of a call looks like 'queue.stats', not {name!r}")
    return await connection.repeat(Call(name, fields), time.monotonic() + timeout)


def queue_info(
    name: str, dead_queue: str, partitions: int, max_attempts: int | None, **durations: Duration
) -> Json:
    if max_attempts is None:
        max_attempts = 10 if dead_queue else 0
    return {
        "queue_name": name,
        "dead_queue": dead_queue,
        "requested_partitions": partitions,
        "max_attempts": max_attempts,
        "count_retries": max_attempts > 0,
        "retry_factor": 2,
        **{field: as_text(field, duration) for field, duration in durations.items()},
    }


def exists_already(error: QueratorError) -> bool:
    return error.reason == "queue-exists"
