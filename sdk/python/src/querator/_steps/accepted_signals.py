"""Tells a signal that its sender got wrong from one whose type a deploy has changed since the job took it.

The first step after a signal records that the signal has fitted. Only that record gives a job back. The
stored steps prove nothing, because they may also have followed from the signal's `Reject`.
"""

from .._base.log import warn_of
from .._values.payloads import to_json
from .checkpoints import ACCEPTED
from .step_call import StepCall
from .unreadable_jobs import leave

_NAMED_MAX = 100


def accept(call: StepCall, signal: str) -> None:
    if signal not in _recorded(call):
        with call.attempt.lock:
            call.journal.unrecorded_signals.append(signal)


def refuse(call: StepCall, signal: str, problem: str) -> None:
    """Ends the attempt if the signal has fitted before."""
    if signal in _recorded(call):
        leave(call, f"the signal {signal!r}", problem)
    with call.attempt.lock:
        call.journal.refused_signals[signal] = problem


async def record_accepted(call: StepCall) -> None:
    """Call it before a step runs. Tasks share one write, and so start in the order of their calls."""
    if call.turns:
        async with call.turns.recording:
            await _write(call)
    else:
        await _write(call)


def warn_of_changed(call: StepCall) -> None:
    """Call it when the handler has ended."""
    for signal, problem in call.journal.refused_signals.copy().items():
        if any(each.position > call.journal.positions[signal, True] for each in call.left_behind()):
            message = (
                "a signal does not fit its type, and the handler has not reached the steps that were stored "
                "after it; if a deploy has changed the type, check the job's effects"
            )
            warn_of(call.item, message, signal=signal, problem=problem)


async def _write(call: StepCall) -> None:
    journal = call.journal
    with call.attempt.lock:
        signals = journal.unrecorded_signals.copy()
        is_full = journal.is_full()
    if signals and not is_full:
        names = list(dict.fromkeys([*_recorded(call), *signals]))[-_NAMED_MAX:]
        await call.outside_rounds().write(ACCEPTED, value=to_json(names), replace=True)
    with call.attempt.lock:
        journal.unrecorded_signals = [each for each in journal.unrecorded_signals if each not in signals]


def _recorded(call: StepCall) -> list[str]:
    return call.outside_rounds().stored_value(ACCEPTED) or []
