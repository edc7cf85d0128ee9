"""A step in a thread without the handler's context may run inside another step, or beside it.

If such a *stray* step fails, its error also fails a step whose function has caught it. An error that stays in
a future leaves no such trace, and a replay skips the stray step if it was inside a stored one. Its record
therefore names the steps that may contain it, and the job cannot complete without it.
"""

import traceback
from itertools import islice
from typing import TYPE_CHECKING

from .._base import Json
from .._base.parts import read_value
from .checkpoints import Round

if TYPE_CHECKING:
    from .step_call import RunningStep, StepCall

STRAY = "querator:stray"
"""The first key in the record of a stray step's errors."""
_OUTER_STEPS_MAX = 100


def enter(step: RunningStep) -> list[RunningStep]:
    """Notes a running step, and returns the steps that may contain it if it is stray."""
    running = step.call.journal.running_steps
    with step.call.attempt.lock:
        outer_steps = list(islice(running, _OUTER_STEPS_MAX)) if step.is_stray else []
        running[step] = None
        return outer_steps


def note_error(step: RunningStep, error: Exception, outer_steps: list[RunningStep]) -> Json:
    """Returns the value for `STRAY`, if a replay may skip the step."""
    call = step.call
    with call.attempt.lock:
        if step.is_stray:
            for each in call.journal.running_steps:
                each.stray_errors.append(error)
        elif call.enclosing and call.enclosing.has_returned:
            outer_steps = [call.enclosing]
    names = [each.call.stored_name(each.name) for each in outer_steps]
    return {"step": call.stored_name(step.name), "during": names} if names else {}


def has_reached(error: Exception, step: RunningStep) -> bool:
    """Whether the error was raised again inside the step's function, as `Future.result` does."""
    return any(
        caller.f_code is type(step).run.__code__ and caller.f_locals.get("self") is step
        for frame, _ in traceback.walk_tb(error.__traceback__)
        for caller, _ in traceback.walk_stack(frame)
    )


def require_none_skipped(call: StepCall, finished: Round | None = None) -> None:
    """The job or a round is about to end."""
    records = call.journal.records
    with call.attempt.lock:
        keys = call.journal.keys_of(finished) if finished else records
        texts = [records[name, False].get("value", "") for name, is_signal in keys if not is_signal]
    for stray in (read_value(each)[STRAY] for each in texts if each.startswith(f'{{"{STRAY}":')):
        outer = {name: records[name, False] for name in stray["during"] if (name, False) in records}
        is_handled = any(each.get("rejected") for each in outer.values())
        if outer and not is_handled and (stray["step"], False) not in records:
            call.reject(
                f"the step {stray['step']!r} has failed and has not run again, because "
                f"{next(iter(outer))!r} was stored without it; wait for inner steps, and submit them to a "
                "pool with contextvars.copy_context().run; to resume this job, call that step in the handler"
            )
