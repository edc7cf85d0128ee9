"""`Item.loop`: rounds whose checkpoints are discarded by the write that starts the next round."""

import functools
import operator
import threading
from collections.abc import Callable, Sequence
from types import UnionType
from typing import Any, get_args, get_origin

from .._base import Json
from .._base.outputs import Again, Done, Split
from .._base.signatures import signature_of
from .._values.declared_types import options_of
from .._values.job_handles import mentions_handle
from .._values.stored_values import annotation_of, require_json_type
from .checkpoints import FRESH, LOOP_PREFIX, Round, require_name
from .loop_fields import LoopFields, fields_of
from .policy import require_retired
from .run_or_replay import begin
from .step_call import StepCall, in_round, resolved
from .step_values import Codec
from .thread_steps import require_none_skipped
from .unreached_steps import warn_of_unreached
from .unread_rejections import require_all_read

_NAME_BYTES_MAX = 128


async def loop(
    call: StepCall, name: str, body: Callable[[Any], object], initial: object, retired: Sequence[str]
) -> Any:
    require_retired(retired)
    require_name(name, _NAME_BYTES_MAX)
    if not callable(body):
        raise TypeError(f"a loop needs a function that takes the state and runs one round, not {body!r}")
    state_type, result_type = _types_of(call, name, body)
    states = Codec(call, name, state_type, retired, "loop", is_state=True)
    results = Codec(call, name, result_type, retired, "loop")
    is_untyped = state_type is Any and isinstance(initial, dict | frozendict)
    known = LoopFields(call, name, body, initial) if is_untyped else None
    older_threads = frozenset(threading.enumerate()) if call.is_in_handlers_thread() else None
    _enter(call, Round(call.journal, name, 0, None))
    try:
        await begin(call, name)
        record = LOOP_PREFIX + name
        stored = call.stored(record) or await call.write(record, value=states.write(initial), round=1)
        while True:
            if stored.get("finished"):
                return results.read(stored)
            current = call.journal.round = Round(call.journal, name, stored["round"], older_threads)
            state = states.read(stored)
            before = fields_of(state)
            returned = await _run_round(call, current, body, state)
            if isinstance(returned, Done | Split):
                call.reject_unstorable(name, "return Done or Split from the handler, after the loop")
            if isinstance(returned, Again):
                if known and isinstance(returned.state, dict | frozendict):
                    if FRESH not in stored and returned.state is not state:
                        known.require_known(before - returned.state.keys())
                    await known.record(returned.state.keys() - before)
                fields: Json = {"value": states.write(returned.state)}
            else:
                if result_type == state_type or type(returned) in options_of(state_type):
                    results.carried = states.carried
                fields = {"value": results.write(returned), "finished": True}
            stored = await call.write(record, round=current.number + 1, **fields)
            with call.attempt.lock:
                call.journal.forget(current)
    finally:
        call.journal.round = None


def _enter(call: StepCall, start: Round) -> None:
    with call.attempt.lock:
        other = call.round or call.journal.round
        if not other and not call.enclosing:
            call.journal.round = start
            return
    place = f"inside or beside {other.loop!r}" if other else "inside a step"
    call.reject(f"the loop {start.loop!r} cannot start {place}; loops cannot be nested or concurrent")


async def _run_round(call: StepCall, current: Round, body: Callable[[Any], object], state: object) -> object:
    token = in_round.set(current)
    try:
        returned = await resolved(call, body(state))
    finally:
        in_round.reset(token)
    current.ended = True
    while running := call.attempt.running_in(current):
        await call.answer(running[0])
    call.item.raise_if_cancelled()
    call.journal.errors.failed_records.note_call(call, current.loop)
    call.attempt.require_open()  # The function may have caught the exception of a wait.
    if call.attempt.async_calls:
        call.attempt.async_calls.require_none_dropped(call)
    require_all_read(call, current)
    require_none_skipped(call, current)
    await warn_of_unreached(call, current)
    return returned


def _types_of(call: StepCall, name: str, body: Callable[[Any], object]) -> tuple[Any, Any]:
    """The types of the state and of the result, from a signature such as `(int) -> Again[int] | bool`."""
    try:
        state = annotation_of(body, next(iter(signature_of(body).parameters), ""))
        returned = annotation_of(body, "return")
        options = get_args(returned) if get_origin(returned) is UnionType else (returned,)
        results = [each for each in options if (get_origin(each) or each) is not Again]
        return _decodable(state), _decodable(functools.reduce(operator.or_, results) if results else Any)
    except (NameError, TypeError) as error:
        call.reject(f"the annotations of the loop {name!r} cannot be applied: {error}")


def _decodable(wanted: Any) -> Any:
    if mentions_handle(wanted):
        return Any
    require_json_type(wanted)
    return wanted
