"""Puts off an enqueue until the caller's transactions have committed."""

from collections.abc import Callable
from functools import partial

from django.db import connections, transaction


def open_transactions() -> list[str]:
    """The databases in which this thread is inside `atomic`."""
    return [each.alias for each in connections.all(initialized_only=True) if each.in_atomic_block]


def after_commits(databases: list[str], action: Callable[[], None]) -> None:
    """Runs the action after the last of these transactions has committed, unless one is rolled back."""
    pending = set(databases)

    def committed(database: str) -> None:
        pending.discard(database)
        if not pending:
            action()

    for database in databases:
        transaction.on_commit(partial(committed, database), using=database)
