"""Connects the rules for caught errors to the steps."""

from collections.abc import Callable
from typing import TYPE_CHECKING
from weakref import WeakSet

from ..._base.error_text import describe, safe_str, storable_text
from ..._base.strictness import warn_once
from ..._base.verdicts import Reject, verdict_of
from ..._values.payloads import to_json
from ..checkpoints import ATTEMPTS_PREFIX, Round, prefixed
from ..error_rules import ErrorRule, Rejected, after_last_attempt
from . import caught_errors
from .state import State

if TYPE_CHECKING:
    from ..step_call import RunningStep, StepCall

_CAUGHT_INSIDE = (
    'a step continued after the error of an inner step, which fails both with strict="0.6"; '
    "give the inner step attempts and catch Reject"
)


class CaughtErrors(ErrorRule):
    def __init__(self) -> None:
        self._state = State()
        self._with_inner_errors: WeakSet[RunningStep] = WeakSet()

    async def execute(
        self, step: RunningStep, function: Callable[[], object], attempts: int | None
    ) -> object:
        call, state = step.call, self._state
        state.has_run_step = True
        errors_before = state.error_count
        try:
            value = await step.run(function)
        except Reject as rejection:
            return Rejected(storable_text(safe_str(rejection)))
        except Exception as error:
            await caught_errors.withdraw_inner_errors(state, call, error, errors_before)
            if attempts:
                call.item.raise_if_cancelled()
                return await _count_error(call, step.name, error, attempts)
            if call.enclosing:
                self._with_inner_errors.add(call.enclosing)
            else:
                caught_errors.note_error(state, call, step.name, error)
            raise
        if step.has_inner_calls and step in self._with_inner_errors:
            warn_once(_CAUGHT_INSIDE, queue=call.item.queue, kind=call.item.kind)
        return value

    def replay(self, call: StepCall, name: str) -> None:
        caught_errors.raise_stored_error(self._state, call, name)

    def note_call(self, call: StepCall, name: str) -> None:
        caught_errors.note_next_call(self._state, call, name)

    async def flush(self, call: StepCall) -> None:
        await caught_errors.store_errors(self._state, call)

    def note_progress(self, call: StepCall, steps: int = 0, waits: int = 0) -> None:
        with call.attempt.lock:
            self._state.successes += steps
            self._state.waits += waits

    def forget(self, finished: Round) -> None:
        for name, is_signal in finished.keys:
            if not is_signal:
                self._state.errors.pop(name, None)

    async def settle(self, call: StepCall, raised: BaseException | None) -> BaseException | None:
        await caught_errors.settle_errors(self._state, call, raised)
        return raised

    def take_errors(self) -> dict[str, Exception]:
        state = self._state
        errors = {name: of_step[-1].error for name, of_step in state.errors.items()}
        state.errors.clear()
        state.unstored_errors.clear()
        state.failed_branch = state.inexact_copy = None
        return errors


async def _count_error(call: StepCall, name: str, error: Exception, attempts: int) -> Rejected:
    """Returns the step's rejection after its last attempt. An earlier error ends the job's attempt."""
    if verdict_of(error).action == "release":
        call.fail(error)
    counter = prefixed(ATTEMPTS_PREFIX, name)
    count, text = (call.stored_value(counter) or {}).get("count", 0) + 1, storable_text(describe(error))
    if count < attempts and not call.attempt.is_last:
        await call.write(counter, value=to_json({"count": count, "error": text}), replace=True)
        call.fail(error)
    return after_last_attempt(call, name, error, count)
