"""Tasks that are outside `tasks.py`, and are defined in unusual ways."""

from django.tasks import task


def double(number):
    return 2 * number


renamed = task(double)


@task(backend="dummy")
def triple(number):
    return 3 * number
