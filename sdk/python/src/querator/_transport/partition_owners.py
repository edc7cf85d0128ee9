"""Learns from responses which node owns a partition and how to reach it, so that calls are not forwarded."""

import random
import secrets
import time
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from .http_messages import Response

Partition = tuple[str, int]

PARTITIONS_MAX = 4096
NODES_MAX = 256
_ID_CHARS_MAX = 64
_AVOID_SECONDS = 1.0
_AVOID_SILENT_SECONDS = 30.0
_OWNER_CALLS = ("queue.complete", "queue.retry", "queue.extend", "queue.release", "queue.checkpoint.batch")
_LEASE_CALLS = ("queue.lease", "queue.next")


class Route(NamedTuple):
    url: str
    """One of the configured URLs. Responses never supply a URL or a key."""
    key: str = ""
    """A random key by which a load balancer picks the node, or empty if any node will do."""


def partition_of(name: str, fields: Mapping[str, Any]) -> Partition | None:
    """Returns the partition whose owner executes a call, or None if any node can execute it."""
    if name in _OWNER_CALLS or (name == "queue.next" and any(map(fields.get, ("ids", "done", "failed")))):
        return _named_in(fields)
    return None


class Owners:
    """While there is no route to an owner, each call tries a new one, and the response says where it leads.

    Threads may race on it harmlessly, because any node accepts any call.
    """

    def __init__(self, urls: Sequence[str]) -> None:
        self._owners: dict[Partition, str] = {}
        self._routes: dict[str, Route] = {}
        self._avoided_until = dict.fromkeys(urls, 0.0)

    def route(self, partition: Partition | None, default_url: str) -> Route:
        owner = partition and self._owners.get(partition)
        if not owner:
            return Route(default_url)
        now = time.monotonic()
        known = self._routes.get(owner)
        if known and self._avoided_until[known.url] <= now:
            return known
        usable = [url for url, until in self._avoided_until.items() if until <= now]
        return Route(random.choice(usable or [default_url]), secrets.token_hex(4))

    def answered(
        self,
        name: str,
        partition: Partition | None,
        route: Route,
        response: Response,
        answer: Mapping[str, Any],
    ) -> None:
        self._avoided_until[route.url] = 0.0
        if route.key and _is_id(response.node) and self._routes.get(response.node) != route:
            self._forget(route)
            put_bounded(self._routes, response.node, route, NODES_MAX)
        if response.owner and (placed := _named_in(answer) if name in _LEASE_CALLS else partition):
            self.learn(placed, response.owner)

    def learn(self, partition: Partition, owner: str) -> None:
        if _is_id(owner):
            put_bounded(self._owners, partition, owner, PARTITIONS_MAX)

    def failed(self, partition: Partition | None, route: Route, silent: bool) -> None:
        """Also forgets the owner, so that the next attempt goes to the default URL."""
        self._avoided_until[route.url] = time.monotonic() + (
            _AVOID_SILENT_SECONDS if silent else _AVOID_SECONDS
        )
        self._forget(route)
        if partition:
            self._owners.pop(partition, None)

    def _forget(self, route: Route) -> None:
        for node, known in self._routes.copy().items():
            if known == route:
                self._routes.pop(node, None)


def _named_in(message: Mapping[str, Any]) -> Partition | None:
    queue, index = message.get("queue_name"), message.get("partition", 0)
    return (queue, index) if isinstance(queue, str) and isinstance(index, int) else None


def _is_id(text: str) -> bool:
    return 0 < len(text) <= _ID_CHARS_MAX


def put_bounded[K, V](entries: dict[K, V], key: K, value: V, size_max: int) -> None:
    """Starts over when full, because later responses bring back the entries that are still in use."""
    if len(entries) >= size_max and key not in entries:
        entries.clear()
    entries[key] = value
