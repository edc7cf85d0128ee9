"""Decides what depends on the limits of a worker's queues."""

import asyncio
import math
import time
from typing import Any

from .._base import Json
from .._base.errors import QueratorError
from .._steps.item import Item
from .._transport.connection import Call, Connection
from .options import Plan

_AGE_SECONDS_MAX = 60
_CALL_SECONDS = 2
_SPARE_ATTEMPTS = 2


class QueueLimits:
    """Reads a queue's limits only when needed, and at most once a minute. Owned by the worker's loop."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._lookups: dict[str, tuple[float, asyncio.Task[Json]]] = {}

    async def of_failure(self, item: Item[Any], is_rejected: bool) -> tuple[int | None, bool]:
        """Returns the number of a failed item's last attempt, and whether that attempt blocks its group.

        The number is 0 if retries are not limited, and `None` if the worker cannot find out.
        """
        info = await self._info(item.queue) if item.group or not is_rejected else None
        blocks_group = bool(item.group and info and info.get("strict_order"))
        if is_rejected:
            return item.attempts, blocks_group
        if info is None:
            return None, False
        return int(info.get("max_attempts", 0)) if info.get("count_retries") else 0, blocks_group

    async def last_attempt_to_prefetch(self, plan: Plan) -> float:
        """Returns the highest attempt that may wait for a handler, which is 0 if none may.

        A prefetched item counts against its queue's limits, and loses an attempt if its worker dies.
        """
        attempts = [limit for each in plan.declarations for limit in each.max_attempts.values()]
        for each in plan.queues:
            info = await self._info(each.queue)
            if info is None or any(map(info.get("flow", {}).get, ("rate", "max_leased", "tenants"))):
                return 0
            attempts.append(info.get("max_attempts", 0))
        return max(min(filter(None, attempts), default=math.inf) - _SPARE_ATTEMPTS, 0)

    async def _info(self, queue: str) -> Json | None:
        return (await self.settings(queue)).get("info")

    async def settings(self, queue: str) -> Json:
        """Has the queue's definition as `info`, or else says whether the call is `forbidden`."""
        now = time.monotonic()
        if queue not in self._lookups or now >= self._lookups[queue][0]:
            self._lookups[queue] = (now + _AGE_SECONDS_MAX, asyncio.create_task(self._look_up(queue)))
        return await asyncio.shield(self._lookups[queue][1])

    async def _look_up(self, queue: str) -> Json:
        try:
            info = await self._connection.send(Call("queues.info", {"queue_name": queue}), _CALL_SECONDS)
        except QueratorError as error:  # A worker does not need the permission for this call.
            return {"forbidden": error.code == 403}
        return {"info": info}
