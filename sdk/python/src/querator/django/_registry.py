"""Finds a task by the `kind` of a job. Anyone who may produce chooses that text, so it is never imported."""

from __future__ import annotations

import functools
import importlib
import inspect
import sys
import traceback
from collections.abc import Callable
from typing import Any, TypeGuard
from weakref import WeakKeyDictionary

from django.conf import settings
from django.tasks import Task
from django.tasks.exceptions import InvalidTask
from django.utils.module_loading import autodiscover_modules

_validated: dict[str, Task[..., Any]] = {}
_ambiguous: set[str] = set()
"""The paths that several functions share, as `f` and `transaction.atomic(f)` do."""
_defined_in: WeakKeyDictionary[Callable[..., object], str] = WeakKeyDictionary()


def register(task: Task[..., Any]) -> None:
    """Remembers a task that its module may not have under the function's name, such as `task(send_mail)`."""
    if task.func in _defined_in:
        return
    _defined_in[task.func] = _importing_module()
    if _validated.setdefault(task.module_path, task) is not task:
        _ambiguous.add(task.module_path)
        if _variable(task.module_path) is task.func:
            _validated[task.module_path] = task


def _importing_module() -> str:
    frames = (frame for frame, _ in traceback.walk_stack(inspect.currentframe()))
    return next(
        (each.f_globals.get("__name__", "") for each in frames if each.f_code.co_name == "<module>"), ""
    )


@functools.cache
def discover(imports: tuple[str, ...]) -> None:
    """Imports the `tasks` module of each app, the URL configuration with its views, and `imports`."""
    autodiscover_modules("tasks")
    for name in (getattr(settings, "ROOT_URLCONF", None), *imports):
        if isinstance(name, str):
            importlib.import_module(name)


def kind_of(task: Task[..., Any]) -> str:
    """Returns the `module_path`. If that names another function, it returns the task's variable."""
    path = task.module_path
    named, is_found = _variable(path), _is_same(find(path), task)
    if is_found and (named is task.func or _is_task(named)):
        return path
    for module in (task.func.__module__, _defined_in.get(task.func, "")):
        for name, value in _variables(module).copy().items():
            if module != "__main__" and _is_same(value, task):
                return f"{module}.{name}"
    if is_found:
        return path
    raise InvalidTask(
        f"Another task also has the path {path!r}. Assign this task to a variable at the top level of a "
        "module, or define it with a function of its own."
    )


def find(kind: str) -> Task[..., Any] | None:
    named, validated = _variable(kind), _validated.get(kind)
    if _is_task(named):
        return named
    return validated if validated and (validated.func is named or kind not in _ambiguous) else None


def _variable(path: str) -> object:
    module, _, name = path.rpartition(".")
    return _variables(module).get(name)


def _variables(module: str) -> dict[str, object]:
    return getattr(sys.modules.get(module), "__dict__", {})


def _is_task(value: object) -> TypeGuard[Task[..., Any]]:
    return issubclass(type(value), Task)  # `isinstance` would evaluate a lazy object.


def _is_same(value: object, task: Task[..., Any]) -> bool:
    return _is_task(value) and value.func is task.func and value.takes_context == task.takes_context
