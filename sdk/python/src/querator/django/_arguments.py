"""Compares the arguments of a call with the task's function, and with what JSON can carry."""

from __future__ import annotations

import functools
import inspect
import json
from annotationlib import Format
from collections.abc import Callable, Sequence
from typing import Any

from django.tasks import Task

from .._base.signatures import signature_of
from .._values.payloads import to_json
from .._values.unknown_fields import changes
from ._records import Call


def check_arguments(task: Task[..., Any], call: Call) -> None:
    """Refuses what would arrive changed, and what even a worker with this code would give back."""
    sent = [*call.args, *call.kwargs.values()]
    received = json.loads(to_json(sent))
    problems = [f"it does not take {name}" for name in unknown_arguments(task, call)]
    if sent != received:
        problems += changes(sent, received, (), "arguments")
    if problems:
        raise TypeError(f"wrong arguments for the task {task.module_path!r}: {problems[0]}")


def unknown_arguments(task: Task[..., Any], call: Call) -> list[str]:
    parameters = _parameters(task.func)
    unknown = (
        [] if parameters.varkw else sorted(call.kwargs.keys() - {*parameters.args, *parameters.kwonlyargs})
    )
    if _has_surplus(task, call):
        unknown.append(f"args[{len(parameters.args) - task.takes_context}]")
    return unknown


def drop_retired(task: Task[..., Any], call: Call, retired: Sequence[str]) -> None:
    """Drops only what the function does not take. Of the positional arguments, those are the last ones."""
    if retired:
        for name in set(unknown_arguments(task, call)).intersection(retired):
            call.kwargs.pop(name, None)
        while f"args[{len(call.args) - 1}]" in retired and _has_surplus(task, call):
            call.args.pop()


def _has_surplus(task: Task[..., Any], call: Call) -> bool:
    """Whether the call has more positional arguments than the function."""
    parameters = _parameters(task.func)
    return not parameters.varargs and len(call.args) > len(parameters.args) - task.takes_context


def require_arguments(task: Task[..., Any], call: Call) -> None:
    """Raises `TypeError` for a missing argument, unless a decorator of the task could supply it."""
    function: Any = task.func
    while _only_enters_context(function):
        function = function.__wrapped__
    context = [None] if task.takes_context else []
    signature_of(function, follow_wrapped=False).bind(*context, *call.args, **call.kwargs)


def _only_enters_context(function: Any) -> bool:
    return (
        hasattr(function, "__wrapped__")
        and getattr(function, "__globals__", {}).get("__name__") == "contextlib"
    )


@functools.lru_cache(maxsize=1024)
def _parameters(function: Callable[..., object]) -> inspect.FullArgSpec:
    """Looks through the decorators that take only `*args` and `**kwargs`, such as `transaction.atomic`."""
    own = inspect.getfullargspec(function, annotation_format=Format.FORWARDREF)
    wrapped = getattr(function, "__wrapped__", None)
    return _parameters(wrapped) if inspect.isfunction(wrapped) and not (own.args or own.kwonlyargs) else own
