"""Pauses and waits for signals."""

import math
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from typing import Any, NoReturn

from .._base import Json
from .._base.durations import Duration, parse_time
from .._base.outputs import Gather
from .._base.verdicts import Reject, SignalTimeout, stored_rejection
from .._values.payloads import to_json
from .._values.stored_values import read_typed, require_json_type
from .._values.type_errors import misfit_of
from .accepted_signals import accept, refuse
from .attempt_state import SIGNALS_MAX, Suspended, Wait
from .checkpoints import Key, is_sent, prefixed, require_name
from .earlier_steps import time_of
from .replay_order import Moment
from .run_or_replay import begin
from .step_call import StepCall
from .unread_rejections import watched
from .wait_order import note_place, place_of


async def pause(call: StepCall, name: str, duration: Duration | datetime, signal: str | None) -> bool | None:
    if signal is not None:
        require_name(signal)
    await begin_wait(call, name)
    woken = prefixed("querator:woken:", name)
    if not call.stored(woken):
        is_new = not call.stored(name)
        deadline = await _deadline(call, name, duration)
        arrived = call.signal(signal) if signal else None
        # A pause with a place has ended, even if this worker's clock is behind.
        if call.attempt.clock() < deadline and not is_sent(arrived) and not place_of(call, name):
            await suspend(call, Wait([signal] if signal and not arrived else [], deadline))
        if signal:
            if is_new and not arrived:  # A loop of very short pauses never starts another attempt.
                await call.load_new_signals()
            await call.write(woken, value=to_json(is_sent(call.signal(signal))))
        else:
            await _take_turn(call, name, (call.stored_name(name), False), deadline)
    if signal:
        await _take_turn(call, name, (call.stored_name(woken), False))
    return bool(call.stored_value(woken)) if signal else None


async def wait_for(call: StepCall, name: str, timeout: Duration | None, default: object, returns: Any) -> Any:
    require_json_type(wanted := returns or (bool if isinstance(default, bool) else Any))
    await begin_wait(call, name, signal=True)
    arrived = await _first_signal(call, [name], timeout)
    await _take(call, [name])
    await _take_turn(call, prefixed("deadline:", name), (name, True))
    if not arrived:
        if default is ...:
            reason = f"the signal {name!r} did not arrive in time"
            raise watched(call, name, stored_rejection(reason, SignalTimeout))
        return default
    try:
        value = read_signal(call.journal.records[name, True], wanted)
    except Reject as rejection:
        refuse(call, name, misfit_of(rejection.__cause__ or rejection, "value"))
        raise
    accept(call, name)
    return value


async def wait_for_any(call: StepCall, names: Sequence[str], timeout: Duration | None) -> tuple[str, Any]:
    if isinstance(names, str) or not 1 <= len(names) <= SIGNALS_MAX:
        raise ValueError(f"names must be a list of 1 to {SIGNALS_MAX} signal names, not {names!r}")
    for name in names:
        require_name(name)
    step = prefixed("first:", ",".join(names))
    await begin_wait(call, step)
    if not call.stored(step):
        await call.write(step, value=to_json(await _first_signal(call, names, timeout)))
    winner = call.stored_value(step)
    await _take(call, [winner] if winner else names)
    await _take_turn(call, step, (call.stored_name(step), False))
    if not winner:
        reason = f"none of the signals {list(names)} arrived in time"
        raise watched(call, names[0], stored_rejection(reason, SignalTimeout))
    return winner, read_signal(call.journal.records[winner, True], Any)


async def begin_wait(call: StepCall, name: str, signal: bool = False) -> None:
    if call.enclosing:
        raise RuntimeError(f"a step cannot wait, because it would run again; move {name!r} out of it")
    with call.attempt.running(call.round, nested=True):
        await begin(call, name, signal)


async def suspend(call: StepCall, ending: Wait | Gather) -> NoReturn:
    if not call.blocking:
        await call.attempt.let_others_proceed()
    while call.turns and call.turns.holds:  # A task group's rejection may cancel this wait.
        await call.attempt.let_others_proceed()
    call.attempt.end(ending)
    if not call.blocking:
        await call.attempt.let_others_proceed()  # Their waits are merged with this one.
    raise Suspended


async def _take_turn(call: StepCall, wait: str, key: Key, time: float | None = None) -> None:
    """Returns when the handler may see the end of a wait, which this record has decided."""
    if call.turns and (record := call.journal.records.get(key)):
        place = place_of(call, wait)
        await call.turns.of_wait(Moment(time or time_of(record), call.journal.positions[key]), place)
        if not (place or call.turns.is_alone()):
            note_place(call, call.turns, wait)


async def _first_signal(call: StepCall, names: Sequence[str], timeout: Duration | None) -> str | None:
    """Returns the name of the earliest signal, or `None` after the timeout. Otherwise the job waits."""
    if sent := [(name, True) for name in names if is_sent(call.signal(name))]:
        if len(sent) > 1:  # A node lists the signals in the order of their arrival.
            sent.sort(key=list(call.journal.records).index)
        return sent[0][0]
    if not (missing := [name for name in names if not call.signal(name)]):
        return None
    step = prefixed("deadline:", ",".join(names))
    deadline = math.inf if timeout is None else await _deadline(call, step, timeout)
    if call.attempt.clock() < deadline:
        await suspend(call, Wait(missing, deadline))
    for name in missing:
        if not (await call.outside_rounds().write(name, timed_out=True)).get("timed_out"):
            return name
    return None


async def _take(call: StepCall, signals: Sequence[str]) -> None:
    """Ends a wait. A signal belongs to one round, or else one approval would approve all rounds."""
    outside, label = call.outside_rounds(), call.round and call.round.label
    for signal in signals:
        taken = prefixed("querator:taken:", signal)
        if label and not outside.stored(taken):
            await outside.write(taken, value=to_json(label))
        if (owner := outside.stored_value(taken)) != label:
            call.reject(
                f"the signal {signal!r} is used twice: round {owner} has already taken it; put a number from "
                "the loop's state into the signal's name, or use pause with signal for a reminder"
            )


def read_signal(stored: Json, wanted: Any) -> Any:
    try:
        return read_typed(stored.get("value", ""), wanted)
    except (ValueError, TypeError, ArithmeticError) as error:
        raise stored_rejection(f"cannot decode the signal {stored['name']!r}: {error}") from error


async def _deadline(call: StepCall, name: str, wait: Duration | datetime) -> float:
    stored = call.stored(name) or await call.write(name, value=to_json(_end_of(wait, call.attempt.clock())))
    return parse_time(read_typed(stored.get("value", ""), str)).timestamp()


def _end_of(wait: Duration | datetime, now: float) -> str:
    if not isinstance(wait, datetime):
        seconds = wait.total_seconds() if isinstance(wait, timedelta) else wait
        if not isinstance(seconds, int | float) or not 0 <= seconds < math.inf:
            raise ValueError(f"the time to wait must be seconds or a timedelta from 0, not {wait!r}")
        wait = datetime.fromtimestamp(now + seconds, UTC)
    if wait.utcoffset() is None:
        raise ValueError("the end of a pause needs a time zone, as in datetime.now(timezone.utc)")
    return wait.astimezone(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")
