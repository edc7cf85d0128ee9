"""A Django app with a backend for `django.tasks`, its worker command, and the outbox model.

It needs Django 6.
"""

import django

from ._middleware import close_old_connections

__all__ = ["close_old_connections"]

if django.VERSION >= (6, 0):
    from ._backend import QueratorBackend

    __all__ += ["QueratorBackend"]
