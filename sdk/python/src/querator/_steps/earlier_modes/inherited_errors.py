"""Replays the caught errors that an earlier mode has stored, and never stores or withdraws one."""

from typing import TYPE_CHECKING

from ..._base.error_text import describe, leaves_of
from ..._base.verdicts import GiveBack, Reject
from . import caught_errors
from .state import State

if TYPE_CHECKING:
    from ..step_call import StepCall


class InheritedErrors:
    def __init__(self) -> None:
        self._state = State()

    def replay(self, call: StepCall, name: str) -> None:
        caught_errors.raise_stored_error(self._state, call, name)

    def note_call(self, call: StepCall, name: str) -> None:
        if self._state.inexact_copy:
            caught_errors.note_next_call(self._state, call, name)

    def require_caught(self, call: StepCall, raised: BaseException) -> None:
        """Rejects the job if a copy has escaped, because every retry would end in the same way."""
        leaves = [each for each in leaves_of(raised) if not isinstance(each, Reject | GiveBack)]
        escaped = {id(raised), *map(id, leaves), *(id(each.__cause__) for each in leaves)}
        for copies in self._state.errors.values():
            for each in copies:
                if id(each.error) in escaped:
                    call.reject(
                        f"the step {each.step!r} cannot run again, because an earlier attempt has caught its "
                        f"error and continued ({describe(each.error)}); catch that error, or restart the job"
                    )
