"""Gives handlers the same database connections that Django gives requests."""

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from asgiref.sync import SyncToAsync
from django.db import connections

from .._items import Item


@contextmanager
def close_old_connections(_: Item[Any]) -> Iterator[None]:
    """A worker middleware that closes broken and expired database connections before and after a handler.

    A connection that is inside `atomic` stays open, so the middleware also works in a `TestCase`.
    """
    _close_where_queries_run()
    try:
        yield
    finally:
        _close_where_queries_run()


def _close_where_queries_run() -> None:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        _close()
    else:
        # Django runs the queries of async handlers on this one thread, in the order of their submission.
        SyncToAsync.single_thread_executor.submit(_close)


def _close() -> None:
    for connection in connections.all(initialized_only=True):
        if not connection.in_atomic_block:
            connection.close_if_unusable_or_obsolete()
