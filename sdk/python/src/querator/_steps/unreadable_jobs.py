"""A worker that cannot read what an earlier attempt has stored neither changes nor ends that job.

It gives the job back, and records the reason and the first time in the checkpoint `querator:unreadable`.
"""

from collections.abc import Callable, Iterable, Sequence
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any, NoReturn

from .._base.durations import parse, parse_time
from .._base.log import warn_of
from .._base.step_failure import cut_text
from .._base.verdicts import Reject, Unreadable
from .._values.type_errors import misfit_of, unknown_payload_problem
from .checkpoints import ATTEMPTS_PREFIX, DJANGO_HISTORY, LOOP_PREFIX, UNREADABLE
from .step_call import StepCall

if TYPE_CHECKING:
    from .item import Item


_REASON_BYTES_MAX = 2000
_EXPIRE_TIMEOUT_DEFAULT = "168h"
_ADVICE = (
    "deploy code that can read it: give a new field a default, read a renamed field under its old name too, "
    "or list a field that no job needs as retired"
)


def leave(call: StepCall, subject: str, problem: str, if_fresh: Reject | None = None) -> NoReturn:
    """Ends the attempt, whatever the handler catches."""
    reason = cut_text(f"{subject} does not fit this worker's code: {problem}", _REASON_BYTES_MAX)
    call.fail(Unreadable(call.attempt.policy.unknown_delay, reason, if_fresh))


def leave_unknown_arguments(item: Item[Any], unknown: Sequence[str]) -> NoReturn:
    leave(StepCall(item, blocking=True), "the payload", unknown_payload_problem(unknown))


def read_payload[T](item: Item[Any], read: Callable[..., T], *arguments: object) -> T:
    """Like `decoded`, but a job that has stored steps is given back."""
    try:
        return decoded(read, *arguments)
    except Reject as rejection:
        if item._attempt.had_checkpoints and rejection.__cause__:
            problem = misfit_of(rejection.__cause__, "payload")
            leave(StepCall(item, blocking=True), "the payload", problem, rejection)
        raise


def decoded[T](read: Callable[..., T], *arguments: object) -> T:
    """Returns `read(*arguments)`, and rejects an item whose payload does not fit its type."""
    try:
        return read(*arguments)
    except (ValueError, TypeError, ArithmeticError, RecursionError) as error:
        if type(error).__name__ == "PydanticUserError":  # The model is wrong, not the item.
            raise
        raise Reject(f"cannot decode the payload: {error}") from error


def has_steps(stored_names: Iterable[str]) -> bool:
    return any(
        each not in (UNREADABLE, DJANGO_HISTORY) and not each.startswith(ATTEMPTS_PREFIX)
        for each in stored_names
    )


async def settle_unreadable(call: StepCall) -> None:
    """Writes or clears the record as an attempt ends. Clearing it earlier would restart the deadline."""
    call, attempt = call.outside_rounds(), call.attempt
    if isinstance(ending := attempt.ending, Unreadable):
        rejection = await _record(call, ending) if attempt.has_store else None
        if not rejection:
            warn_of(call.item, f"the job is given back; {_ADVICE}", reason=ending.reason, delay=ending.delay)
            return
        attempt.end(rejection)
    if call.stored_value(UNREADABLE):
        await call.write_diagnosis(UNREADABLE, None)


async def _record(call: StepCall, ending: Unreadable) -> Reject | None:
    """Returns a rejection instead if the job cannot wait for another worker."""
    await call.load()
    stored = {name: each for (name, signal), each in call.journal.records.items() if not signal}
    if ending.if_fresh and not has_steps(stored):
        return ending.if_fresh
    rounds = sum(each.get("round", 0) for name, each in stored.items() if name.startswith(LOOP_PREFIX))
    # A worker can advance the job and crash before it has cleared the record.
    progress = f"{len(stored.keys() - {UNREADABLE})}/{rounds}"
    earlier, now = call.stored_value(UNREADABLE) or {}, call.attempt.clock()
    since = earlier.get("since") if earlier.get("progress") == progress else None
    if not since:
        since = datetime.fromtimestamp(now, UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    elif (queue := await call.queue_settings()) is not None:
        timeout = parse(queue.get("expire_timeout", _EXPIRE_TIMEOUT_DEFAULT))
        if now - parse_time(since).timestamp() >= timeout:
            return Reject(f"no worker could read this job within the queue's expire_timeout: {ending.reason}")
    await call.write_diagnosis(UNREADABLE, {"reason": ending.reason, "since": since, "progress": progress})
    return None
