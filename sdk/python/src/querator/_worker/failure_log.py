"""Logs failed attempts. A job's last failure is an error, so that tools such as Sentry report it."""

from contextvars import Context
from dataclasses import replace
from typing import Any

from .._base.error_text import with_causes
from .._base.log import about, log_error, warn_of
from .._base.verdicts import Reject, Verdict
from .._steps.item import Item
from .handlers import Handlers, Result


def judge(item: Item[Any], verdict: Verdict, handlers: Handlers, stack_traces: bool) -> Verdict:
    """Logs a handler's failure as a warning, and returns the verdict under the task's retry settings."""
    if verdict.action == "reject":
        warn_of(item, "item rejected", error=verdict.error)
    elif verdict.cause is not None:
        warn_of(item, "handler failed", verdict.cause)
    limited = handlers.limited(item, verdict)
    return limited if stack_traces else replace(limited, error=verdict.error, cause=None)


def log_if_last(item: Item[Any], result: Result, attempts_max: int | None, blocks_group: bool) -> None:
    """Takes the result as the handler gave it. For a rejected job, `attempts_max` is its own attempt.

    With `blocks_group`, the queue's `strict_order` keeps the job alive.
    """
    failure = result.verdict
    if isinstance(failure.cause, Reject) and failure.cause._logged:
        return
    if attempts_max is None and failure.delay is None:
        message = "job failed, possibly for the last time"
    elif attempts_max and item.attempts >= attempts_max:
        message = "job failed and blocks its group" if blocks_group else "job failed permanently"
    else:
        return
    error, _, stack = failure.error.partition("\n")
    context = result.context or Context()  # It holds the tags and breadcrumbs that the handler gave Sentry.
    stack = stack if failure.cause is None else ""
    context.run(log_error, message, failure.cause, stack, **about(item), error=error)


def free_variables(result: Result | None) -> None:
    """Frees the variables of a handler that has raised an exception.

    An exception and the frames in its traceback refer to each other. The garbage collector would free them
    only much later, because it counts objects and not bytes.
    """
    while result and result.raised:
        for each in with_causes(result.raised.pop()):
            BaseException.with_traceback(each, None)
