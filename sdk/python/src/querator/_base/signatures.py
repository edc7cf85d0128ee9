"""Inspects the user's functions, whose annotations can name something that does not exist at run time.

By default, `inspect` evaluates all of a function's annotations, and raises `NameError` for a class that is
defined further down or imported only for a type checker. Here, such a name becomes a `ForwardRef`.
"""

import functools
import inspect
from annotationlib import Format, get_annotations
from collections.abc import Callable
from typing import Any


def is_routine(function: object) -> bool:
    """Whether it is a function or a method. `inspect` also counts a partial, because that has `__get__`."""
    return inspect.isroutine(function) and not isinstance(function, functools.partial)


def signature_of(function: Callable[..., object], follow_wrapped: bool = True) -> inspect.Signature:
    return inspect.signature(function, follow_wrapped=follow_wrapped, annotation_format=Format.FORWARDREF)


def annotations_of(function: Callable[..., object]) -> dict[str, Any]:
    """It also works for wrappers such as `functools.cache`, which have no `__annotations__`."""
    return get_annotations(function, format=Format.FORWARDREF)
