"""Finds a task by the `kind` of a job. Anyone who may produce chooses that text, so it is never imported."""

from __future__ import annotations

import functools
import importlib
import sys
from typing import Any

from django.conf import settings
from django.tasks import Task
from django.utils.module_loading import autodiscover_modules

_validated: dict[str, Task[..., Any]] = {}


def register(task: Task[..., Any]) -> None:
    """Remembers a task that its module may not have under the function's name, such as `task(send_mail)`."""
    _validated.setdefault(task.module_path, task)


@functools.cache
def discover(imports: tuple[str, ...]) -> None:
    """Imports the `tasks` module of each app, the URL configuration with its views, and `imports`."""
    autodiscover_modules("tasks")
    for name in (getattr(settings, "ROOT_URLCONF", None), *imports):
        if isinstance(name, str):
            importlib.import_module(name)


def find(kind: str) -> Task[..., Any] | None:
    module, _, name = kind.rpartition(".")
    found: Any = getattr(sys.modules.get(module), "__dict__", {}).get(name)
    # `isinstance` would evaluate a lazy object.
    return found if issubclass(type(found), Task) else _validated.get(kind)
