"""Stores what the next attempt needs, after the handler and its steps have ended."""

from contextlib import suppress
from typing import Any

from .._base.outputs import Gather
from .accepted_signals import warn_of_changed
from .attempt_state import Suspended, Wait
from .item import Item
from .joins import keep_last_results
from .step_call import StepCall
from .unreached_steps import warn_of_unreached
from .unread_rejections import require_all_read
from .unreadable_jobs import settle_unreadable


async def conclude(item: Item[Any], raised: BaseException | None, blocking: bool) -> BaseException | None:
    """Returns the exception that counts as the handler's. An `ending` of the attempt overrides it."""
    call, attempt = StepCall(item, blocking), item._attempt
    if not (item.cancelled or attempt.is_concluded):
        attempt.is_concluded = True
        warn_of_changed(call)
        with suppress(Suspended):  # The attempt's ending has the reason.
            raised = await call.journal.errors.settle(call, raised)
            if isinstance(attempt.ending, Gather):
                await keep_last_results(call)
            elif raised is None and attempt.ending is None:
                require_all_read(call)
                if attempt.async_calls:
                    attempt.async_calls.require_all_awaited(call)
                await warn_of_unreached(call)
            # A wait stops other threads at any point, so they may yet reach their steps.
            is_settled = call.journal.trail.has_advanced and not call.journal.uses_threads
            if isinstance(attempt.ending, Wait | Gather) and is_settled:
                await warn_of_unreached(call)
        with suppress(Suspended):
            await settle_unreadable(call)
    if not attempt.observer:  # The tracebacks would keep the handler's variables in a reference cycle.
        call.journal.errors.take_errors()
    attempt.async_calls = None
    call.journal.thread_rejections.clear()
    call.journal.turns.clear()
    return raised
