"""Remembers where among the steps the handler saw the end of each concurrent wait.

The wait's own records cannot say that. A pause stores only its deadline, and an attempt does not see a signal
that arrives while it runs. The places are stored before the next step runs, because until then no effect
depends on them.

The record is a list of pairs: the stored names of a wait, and of the latest step that the handler had got
before it. A rejection that was held back from its task group counts as a wait.
"""

from .._base.log import warn_once
from .._values.payloads import to_json
from .checkpoints import PLACES, ROUND_PREFIX
from .replay_order import Place, Turns
from .step_call import StepCall

_BYTES_MAX = 64 << 10
"""The record is written again before each step, so it stays far below the limit of a value."""


def place_of(call: StepCall, wait: str) -> Place | None:
    """The place that an earlier attempt has stored."""
    name = call.stored_name(wait)
    for rank, (each, step) in enumerate(_entries(call, call.turns) if call.turns else ()):
        if each == name:
            return Place(rank, call.journal.positions.get((step, False), -1))
    return None


def note_place(call: StepCall, turns: Turns, wait: str) -> None:
    """Call it when the handler sees the end of a wait that has no place yet."""
    if call.attempt.ending or call.attempt.has_failed_step:  # The stored steps may have been refused.
        return
    entries, own_round = _entries(call, turns), call.stored_name("")
    if call.round:
        entries = [e for e in entries if e[0].startswith(own_round) or not e[0].startswith(ROUND_PREFIX)]
    entries = [*entries, [call.stored_name(wait), turns.latest_step[1]]]
    if len(to_json(entries).encode()) > _BYTES_MAX:
        message = (
            "a job has too many concurrent waits to store their order, so its replays may get another one"
        )
        warn_once(message, kind=call.item.kind)
    else:
        turns.places, turns.has_new_places = entries, True


async def store_places(call: StepCall) -> None:
    """Call it before an effect. Tasks share their writes, and so start in the order of their calls."""
    if not (turns := call.turns):
        return
    async with turns.recording:
        entries = turns.places
        with call.attempt.lock:
            is_full = call.journal.is_full()
        if turns.has_new_places and not is_full:
            await call.outside_rounds().write(PLACES, value=to_json(entries), replace=True)
        turns.has_new_places = turns.places is not entries


def _entries(call: StepCall, turns: Turns) -> list[list[str]]:
    if turns.places is None:
        turns.places = call.outside_rounds().stored_value(PLACES) or []
    return turns.places
