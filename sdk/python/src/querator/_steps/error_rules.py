"""How an attempt treats the errors of its steps, which depends on its strictness."""

from collections.abc import Callable
from typing import TYPE_CHECKING, NamedTuple, Protocol

from .._base.error_text import describe, storable_text
from .._base.log import warn_of
from .checkpoints import Round

if TYPE_CHECKING:
    from .step_call import RunningStep, StepCall


class Rejected(NamedTuple):
    """The outcome of a step that is stored as a `Reject`."""

    text: str


class ErrorRule(Protocol):
    """`StepErrors` is the rule of 0.6. Only the earlier modes need the last three methods."""

    async def execute(
        self, step: RunningStep, function: Callable[[], object], attempts: int | None
    ) -> object:
        """Runs the step's function, and returns its value or `Rejected`."""

    async def settle(self, call: StepCall, raised: BaseException | None) -> BaseException | None:
        """The handler and its steps have ended. Returns the exception that counts as the handler's."""

    def take_errors(self) -> dict[str, Exception]:
        """Returns and forgets the errors that the handler has received, by the stored name of their step."""

    def replay(self, call: StepCall, name: str) -> None:
        """Raises the step's error if an earlier mode has stored it."""

    def note_call(self, call: StepCall, name: str) -> None:
        """The handler has made its next call, or has ended a round."""

    async def flush(self, call: StepCall) -> None:
        """Stores what must be durable before that call proceeds."""
        return

    def note_progress(self, call: StepCall, steps: int = 0, waits: int = 0) -> None:
        """Steps have returned their values, or waits have ended."""
        return

    def forget(self, finished: Round) -> None:
        """The round's checkpoints are discarded. The caller holds the attempt's lock."""
        return


def after_last_attempt(call: StepCall, name: str, error: Exception, count: int) -> Rejected:
    warn_of(call.item, "a step failed in its last attempt, and is rejected", error, step=name)
    used = "1 attempt" if count == 1 else f"{count} attempts"
    text = describe(error, masked=call.attempt.policy.since_0_6)
    return Rejected(f"the step {name!r} failed after {used}: {storable_text(text)}")
