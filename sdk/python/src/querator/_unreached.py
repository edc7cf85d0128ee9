"""A stored step that a completed job has not reached lies on a path that an earlier attempt took.

It may have undone work. This only warns, because a step that a deploy has removed looks the same.
"""

import math
import re

from ._journal import DJANGO_HISTORY, FRESH, LOOP_PREFIX, NESTED, UNREACHED
from ._log import warn_of
from ._step_call import StepCall

_NAMED_MAX = 10
_SDK_RECORD = re.compile(r"(querator|deadline|first):|[0-9a-f]{64}$")
"""The name of a record that is too long is hashed, so it may be one of the SDK's too."""


async def note_nesting(call: StepCall) -> None:
    """Comes before a call inside a step. A replay skips such calls, so the first one leaves a record."""
    journal, key = call.journal, (call.stored_name(NESTED), False)
    with call.attempt.lock:
        is_first = key not in journal.records and journal.nesting != key
        journal.nesting = key
    if is_first and not journal.is_full(with_signals=not call.attempt.can_loop):
        await call.write(NESTED, value="null")


async def warn_of_unreached(call: StepCall) -> None:
    """The job completes, or the call's round does."""
    journal, prefix = call.journal, call.stored_name("")
    loop = LOOP_PREFIX + call.round.loop if call.round else ""
    with call.attempt.lock:
        first_inner = journal.positions.get((call.stored_name(NESTED), False), math.inf)
        names = [
            key[0].removeprefix(prefix)
            for key in (journal.keys_of(call.round) if call.round else journal.records)
            if not (key[1] or key in journal.names or key in journal.read or FRESH in journal.records[key])
            and journal.records[key].get("loop", "") == loop
            and not first_inner < journal.positions[key] < journal.last_replayed
        ]
    if steps := sorted(each for each in names if each != DJANGO_HISTORY and not _SDK_RECORD.match(each)):
        warn_of(
            call.item,
            "the handler completed without reaching a stored step; unless a deploy has removed it, put what "
            "decides the handler's path into a step, and undo steps only after a Reject",
            steps=", ".join(steps[:_NAMED_MAX]),
        )
        await call.outside_rounds().write_diagnosis(UNREACHED, {"steps": steps[:_NAMED_MAX]})
