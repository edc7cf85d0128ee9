"""Tasks that are outside `tasks.py`, and are defined in unusual ways."""

from django.db import connection, transaction
from django.tasks import task


def double(number):
    return 2 * number


renamed = task(double)


@task(backend="dummy")
def triple(number):
    return 3 * number


def is_in_transaction():
    return connection.in_atomic_block


atomic = task(transaction.atomic(is_in_transaction))
plain = task(is_in_transaction)
