"""Steps and cursors. Waits, joins and loops build on these functions.

Every attempt runs the handler from its first line. A step claims its name, and looks it up in the job's
checkpoints (`Journal`). A stored outcome is returned or raised. Otherwise the step runs, its outcome
is stored, and only then does the handler get it, decoded from the stored text. The first run and a replay
therefore see the same thing, and a crash repeats only the steps that were running. Steps are matched by name
and not by position, so they can run concurrently, and a deploy can add one. In asyncio, `Turns` hands out
concurrent outcomes in the order in which they were stored.

An outcome is a value or a `Reject`. Any other error is not replayed, so no step may follow from it. For
example, `reserve` is stored, `charge` times out, and the handler catches that and calls `invoice`. That call
is refused, and the next attempt replays `reserve` and runs `charge` again. `StepErrors` has this rule.

A wait or a failure leaves the handler as an exception, which the handler could catch. The ending is therefore
recorded in the attempt first, and `conclude` applies it after the running steps have ended.

A replay skips everything inside a stored step or a finished round. So a step's value is not stored if an
inner step has failed, and a loop advances only after its round has ended. The same coroutines serve threads
and asyncio: in a blocking `StepCall`, they block and never suspend.
"""

import math
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from .._base import Json
from .._base.log import warn_of
from .._base.verdicts import Reject
from .._values.loss_check import UNDECLARED
from .._values.stored_values import require_json_type
from .accepted_signals import record_accepted
from .checkpoints import require_name
from .policy import require_retired
from .step_call import RunningStep, StepCall
from .step_errors import Rejected
from .step_values import Codec, value_type
from .transactions import ask_for_transaction, require_no_transaction
from .unread_rejections import require_none_lost
from .wait_order import store_places


async def once(
    call: StepCall,
    name: str,
    function: Callable[[], object],
    returns: Any,
    attempts: int | None,
    retired: Sequence[str],
) -> Any:
    require_retired(retired)
    if not callable(function):
        raise TypeError(f"a step is a function, such as lambda: charge(order), not {function!r}")
    if attempts is not None and (type(attempts) is not int or attempts < 1):
        raise ValueError(f"attempts must be a whole number from 1, not {attempts!r}")
    if call.item.cancelled and call.item.cancel_message is None:
        message = "a step does not run because its attempt has ended"
        warn_of(call.item, f"{message}; a retry resumes from the stored steps", step=name)
    elif call.item.cancelled:
        message = "a step does not run because its job is cancelled"
        warn_of(call.item, f"{message}; clean up without a step, or in a failure handler", step=name)
    wanted = value_type(call, function, returns)
    with call.attempt.running(call.round, nested=True, outer=call.enclosing):
        await begin(call, name)
        with repeatable(call):
            call.journal.errors.failed_records.replay(call, name)
            return await run_step(call, name, function, Codec(call, name, wanted, retired), attempts)


async def save(call: StepCall, name: str, value: object) -> None:
    await begin(call, name, reusable=True)
    require_no_transaction(call)
    # What `saved` declares also says how the value will be read.
    codec = Codec(call, name, call.journal.saved_types.get(name, UNDECLARED), kind="saved value")
    await call.write(name, value=codec.write(value), replace=True)


async def saved(call: StepCall, name: str, default: object, returns: Any, retired: Sequence[str]) -> Any:
    require_retired(retired)
    if returns:
        require_json_type(returns, handles=True)
        call.journal.saved_types[name] = returns
    await call.load()
    if not (stored := call.stored(name) or call.outside_rounds().stored(name)):
        return default
    call.journal.reach(stored["name"])
    return Codec(call, name, returns or Any, retired, "saved value").read(stored)


async def begin(call: StepCall, name: str, signal: bool = False, reusable: bool = False) -> None:
    """Starts any call that shows that the handler has continued."""
    require_name(name)
    call.require_own_process()
    call.item.raise_if_cancelled()
    if not call.enclosing:
        call.journal.errors.failed_records.note_call(call, name)
    if call.blocking and not call.is_in_handlers_thread():
        call.journal.uses_threads = True
    call.claim(name, signal, reusable)
    if call.attempt.async_calls:
        call.attempt.async_calls.require_none_dropped(call)
    if call.journal.thread_rejections:
        require_none_lost(call)
    await call.load()
    if call.journal.trail.length and not signal:
        call.journal.reach(call.stored_name(name))
    if call.attempt.observer and not call.enclosing and not reusable:
        await call.attempt.observer.reached(call, name)


@contextmanager
def repeatable(call: StepCall) -> Iterator[None]:
    """Frees the name of a step that ends without an outcome."""
    try:
        yield
    except BaseException as error:
        if not isinstance(error, Reject):
            call.release_names()
        raise


async def run_step(
    call: StepCall, name: str, function: Callable[[], object], codec: Codec, attempts: int | None = None
) -> Any:
    if not (stored := call.stored(name)):
        call.item.raise_if_cancelled()
        require_no_transaction(call)
        if call.attempt.observer:
            function = call.attempt.observer.function_of(call, name, function)
        with _room_for(call, name):
            if call.journal.unrecorded_signals:
                await record_accepted(call)
            if call.turns and call.turns.has_new_places:
                await store_places(call)
            if call.turns and call.turns.replayed:  # A branch with stored steps must not fall behind.
                await call.turns.of_step(math.inf)
                call.item.raise_if_cancelled()
            stored = await call.write(name, **await _execute(call, name, function, codec, attempts))
    position = call.position_of(name)
    with call.attempt.lock:
        call.journal.trail.note_outcome(position, bool(stored.get("rejected")))
    if stored.get("rejected"):
        await call.take_turn(stored, position)
    value = codec.read(stored)  # A value that does not fit ends the attempt before another step can start.
    await call.take_turn(stored, position)
    return value


@contextmanager
def _room_for(call: StepCall, name: str) -> Iterator[None]:
    with call.attempt.lock:
        is_full = call.journal.is_full()
        call.journal.unstored_steps += 1
    try:
        if is_full:
            call.reject(
                f"the step {name!r} cannot start, because the job's checkpoints are full and its value "
                "cannot be stored; use item.loop, or store large data elsewhere"
            )
        yield
    finally:
        with call.attempt.lock:
            call.journal.unstored_steps -= 1


async def _execute(
    call: StepCall, name: str, function: Callable[[], object], codec: Codec, attempts: int | None
) -> Json:
    """Runs the function, and returns the fields of the step's record."""
    step = RunningStep(call, name)
    value = await call.journal.errors.execute(step, function, attempts)
    call.item.raise_if_cancelled()  # The step may have returned before its work was complete.
    if isinstance(value, Rejected):
        return {"value": value.text, "rejected": True}
    assert not step.inner_errors, "the error of an inner step is also that of its outer step"
    # A session can begin its transaction with its first statement.
    ask_for_transaction(
        call,
        f"move the transaction into the step, and close its session there; the step {name!r} has run without "
        "being stored, so check what it has committed before a redrive runs it again",
    )
    return {"value": codec.write(value)}
