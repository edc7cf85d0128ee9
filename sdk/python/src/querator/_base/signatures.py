"""Inspects the user's functions, whose annotations can name something that does not exist at run time.

By default, `inspect` evaluates all of a function's annotations, and raises `NameError` for a class that is
defined further down or imported only for a type checker. Here, such a name becomes a `ForwardRef`.
"""

import functools
import inspect
from annotationlib import Format, get_annotations
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any


def is_routine(function: object) -> bool:
    """Whether it is a function or a method. `inspect` also counts a partial, because that has `__get__`."""
    return inspect.isroutine(function) and not isinstance(function, functools.partial)


def signature_of(function: Callable[..., object], follow_wrapped: bool = True) -> inspect.Signature:
    return inspect.signature(function, follow_wrapped=follow_wrapped, annotation_format=Format.FORWARDREF)


@contextmanager
def resolving_annotations(subject: str) -> Iterator[None]:
    """Adds the subject and the remedy to the `NameError` of an annotation that the SDK needs."""
    try:
        yield
    except NameError as error:
        raise NameError(
            f"{subject} has an annotation that is unknown at run time: {error}; import that name outside "
            "`if TYPE_CHECKING`, with `lazy from` if the import is circular"
        ) from error


def annotations_of(function: Callable[..., object]) -> dict[str, Any]:
    """It also works for wrappers such as `functools.cache`, which have no `__annotations__`."""
    return get_annotations(function, format=Format.FORWARDREF)
