"""`Item.loop`: rounds whose checkpoints are discarded by the write that starts the next round."""

import functools
import inspect
import operator
import threading
from collections.abc import Callable
from typing import Any, get_args, get_origin

from ._caught_errors import note_next_call, store_errors
from ._handles import mentions_handle
from ._journal import LOOP_PREFIX, Json, Round, require_name
from ._outputs import Again, Done, Split
from ._payload_types import UNIONS
from ._step_call import StepCall, in_round
from ._step_values import encode, outcome
from ._steps import begin, resolved
from ._values import annotation_of, require_json_type

_NAME_BYTES_MAX = 128


async def loop(call: StepCall, name: str, body: Callable[[Any], object], initial: object) -> Any:
    require_name(name, _NAME_BYTES_MAX)
    if not callable(body):
        raise TypeError(f"a loop needs a function that takes the state and runs one round, not {body!r}")
    state_type, result_type = _types_of(call, name, body)
    is_handlers_thread = call.blocking and threading.get_ident() == call.attempt.thread
    older_threads = frozenset(threading.enumerate()) if is_handlers_thread else None
    _enter(call, Round(call.journal, name, 0, None))
    try:
        await begin(call, name)
        if not call.attempt.can_loop:
            call.fail(RuntimeError("item.loop needs Querator 0.5.0 on every node"))
        record = LOOP_PREFIX + name
        stored = call.stored(record) or await call.write(
            record, value=encode(call, name, initial, state_type), round=1
        )
        while True:
            if stored["round"] > 1:
                _note_finished_round(call)
            if stored.get("finished"):
                return outcome(call, name, stored, result_type)
            current = call.journal.round = Round(call.journal, name, stored["round"], older_threads)
            returned = await _run_round(call, current, body, outcome(call, name, stored, state_type))
            if isinstance(returned, Done | Split):
                call.reject_unstorable(name, "return Done or Split from the handler, after the loop")
            if isinstance(returned, Again):
                fields: Json = {"value": encode(call, name, returned.state, state_type)}
            else:
                fields = {"value": encode(call, name, returned, result_type), "finished": True}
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
    note_next_call(call, current.loop)
    call.attempt.require_open()  # The function may have caught the exception of a wait.
    await store_errors(call)
    return returned


def _note_finished_round(call: StepCall) -> None:
    """A replay cannot see the steps and waits of a finished round, so it assumes that there were some."""
    with call.attempt.lock:
        call.journal.successes += 1
        call.journal.waits += 1


def _types_of(call: StepCall, name: str, body: Callable[[Any], object]) -> tuple[Any, Any]:
    """The types of the state and of the result, from a signature such as `(int) -> Again[int] | bool`."""
    try:
        state = annotation_of(body, next(iter(inspect.signature(body).parameters), ""))
        returned = annotation_of(body, "return")
        options = get_args(returned) if get_origin(returned) in UNIONS else (returned,)
        results = [each for each in options if (get_origin(each) or each) is not Again]
        return _decodable(state), _decodable(functools.reduce(operator.or_, results) if results else Any)
    except (NameError, TypeError) as error:
        call.reject(f"the annotations of the loop {name!r} cannot be applied: {error}")


def _decodable(wanted: Any) -> Any:
    if mentions_handle(wanted):
        return Any
    require_json_type(wanted)
    return wanted
