"""A Django app with a backend for `django.tasks`, its worker command, and the outbox model.

The backend needs Django 6. The middleware and the model also work with Django 5.2.
"""

import django

from ._middleware import close_old_connections

__all__ = ["close_old_connections"]

if django.VERSION >= (6, 0):
    from ._backend import QueratorBackend

    __all__ += ["QueratorBackend"]
