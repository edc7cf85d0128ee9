"""Makes a replay take the same `except` branch as the attempt in which a step failed.

A step's error is stored when the handler continues with another call, and a replay raises a copy of it. If
the handler's own code fails afterwards, the record is withdrawn, so that the retry runs the step again.
"""

import re
import threading
from typing import TYPE_CHECKING

from ..._base import Json
from ..._base.error_text import cause_of, describe, leaves_of
from ..._base.log import warn_of
from ..._base.parts import read_value
from ..._base.strictness import warn_once
from ..._base.verdicts import GiveBack, Reject
from ..._values.payloads import to_json
from ..checkpoints import prefixed
from ..failed_records import read_error
from .branches import Branch
from .error_copies import write_error
from .state import State, StepError

if TYPE_CHECKING:
    from ..step_call import StepCall

_CAUSES_MAX = 100
_AUXILIARY = re.compile(r"(querator:round:.*?/\d+/)?(querator:(?!round:)|deadline:|first:)")
_CONTINUED = (
    "the handler continued after a step's error, so a replay may take another path; "
    'use strict="0.6", give the step attempts and catch Reject'
)
_RUNS_AGAIN = (
    "a retry will run a failed step again, although later steps have run; "
    "if they undo or replace work, give the step attempts and catch Reject"
)


def raise_stored_error(state: State, call: StepCall, step: str) -> None:
    if record := call.stored_value(_record_name(state, call, step)):
        copy = read_error(record)
        noted = _note(state, call, step, copy.error, record)
        noted.stored, noted.incomplete = True, not (copy.same_class and record["complete"])
        if not copy.same_class:
            state.inexact_copy = noted
        raise copy.error


def note_error(state: State, call: StepCall, step: str, error: Exception) -> None:
    noted = _note(state, call, step, error, write_error(error) | {"final": False})
    noted.beside_wait = bool(call.attempt.waiters) or call.attempt.ending is not None
    with call.attempt.lock:
        state.unstored_errors.append(noted)


def _note(state: State, call: StepCall, step: str, error: Exception, record: Json) -> StepError:
    name = _record_name(state, call, step)
    record = read_value(to_json(record))  # The handler may still change the error's attributes.
    with call.attempt.lock:
        state.error_count += 1
        branch = state.failed_branch = Branch.current(call.blocking, state.failed_branch)
        counts = state.error_count, state.successes, state.waits
        noted = StepError(step, call.round, name, error, record, branch, *counts)
        state.errors.setdefault(call.stored_name(step), []).append(noted)
    return noted


def _record_name(state: State, call: StepCall, step: str) -> str:
    """A handler may try a step again, so each call has its own record."""
    number = len(state.errors.get(call.stored_name(step), ())) + 1
    return prefixed(f"querator:failed:{number}:", step)


def note_next_call(state: State, call: StepCall, name: str) -> None:
    """A copy with another class may have reached another `except`, which shows in the call that follows."""
    if state.unstored_errors:
        warn_once(_CONTINUED, queue=call.item.queue, kind=call.item.kind)
    with call.attempt.lock:
        for each in state.unstored_errors:
            each.record.setdefault("next", name)
        if call.blocking and threading.get_ident() == call.attempt.thread:
            state.failed_branch = None  # The handler has continued after its fan-out.
        copy, state.inexact_copy = state.inexact_copy, None
    if copy and copy.record.get("next", name) != name:
        call.fail(_failed_on_copy(copy, f"{copy.record['next']!r} no longer follows it"))


async def store_errors(state: State, call: StepCall) -> None:
    """Concurrent branches share each write, so that none of them continues before it is durable."""
    for each in list(state.unstored_errors):
        scoped = call.within(each.round)
        request = scoped.request(each.record_name, value=to_json(each.record), replace=True)
        with scoped.calling_node(each.step):
            with call.attempt.lock:
                if each not in state.unstored_errors:
                    continue
                each.write = each.write or call.attempt.send("queue.checkpoint", request)
            stored = await call.answer(each.write)
            with call.attempt.lock:
                if each in state.unstored_errors:
                    each.stored = True
                    state.unstored_errors.remove(each)
                    call.journal.put((request["name"], False), stored)


async def settle_errors(state: State, call: StepCall, raised: BaseException | None) -> None:
    """Decides which errors the next attempt sees. The handler and all of its steps have ended."""
    errors = [each for of_step in state.errors.values() for each in of_step]
    if isinstance(call.attempt.ending, Exception):
        await _store_handled(state, call, raised)
    elif call.attempt.ending is None and raised is None:
        note_next_call(state, call, "")
    elif call.attempt.ending is None and raised is not None:
        await _withdraw(state, call, errors, raised)
        if _has_only_replayed(errors, raised):
            call.fail(GiveBack())
    elif unhandled := _unhandled_beside_wait(errors, raised):
        # The signal that the job would wait for may depend on this step, so the job is retried instead.
        await _withdraw(state, call, errors, unhandled.error)
        call.fail(unhandled.error)
    else:
        for each in errors:
            if not each.record.get("final"):
                await _replace(call, each, each.record | {"final": True})


def _has_only_replayed(errors: list[StepError], raised: BaseException) -> bool:
    """A batch raises only one of its errors in each replay, so such a replay uses no attempt.

    This ends, because the replay stores no error and withdraws one.
    """
    is_open = any(each.error is raised and not each.record.get("final") for each in errors)
    return is_open and all(each.is_copy for each in errors)


async def _store_handled(state: State, call: StepCall, raised: BaseException | None) -> None:
    """Stores the errors of branches that wanted to continue when another branch had ended the attempt."""
    thrown = _ids_of(raised)
    for each in list(state.unstored_errors):
        if "next" in each.record and id(each.error) not in thrown and not each.branch.ended_with(each.error):
            await _replace(call, each, each.record)


def _ids_of(raised: BaseException | None) -> set[int]:
    return set() if raised is None else {id(raised), *map(id, leaves_of(raised))}


def _unhandled_beside_wait(errors: list[StepError], raised: BaseException | None) -> StepError | None:
    thrown = _ids_of(raised)
    for each in errors:
        if id(each.error) in thrown or (each.beside_wait and each.may_be_unhandled()):
            return each
    return None


async def _withdraw(state: State, call: StepCall, errors: list[StepError], raised: BaseException) -> None:
    thrown = leaves_of(raised)
    by_id = {id(leaf): each for each in errors for leaf in (each.error, *leaves_of(each.error))}
    rethrown = {by_id[id(each)] for each in thrown if id(each) in by_id}
    own = [each for each in thrown if id(each) not in by_id and not _is_stored_rejection(each)]
    # An error that has left its branch may have been stored because another branch continued.
    if not own and all(not each.is_written or each.branch.has_raised(each.error) for each in rethrown):
        # Only a later step has failed, so the errors outside its fan-out are kept.
        await _store_handled(state, call, raised)
        errors = list(rethrown.union(_failed_beside(errors, {*rethrown})))
    suspects = [each for each in errors if each in rethrown or each.waits == state.waits]
    if incomplete := [each for each in suspects if each.incomplete]:
        if all(isinstance(leaf, Reject) for leaf in thrown):
            return
        if own or not _has_retraced(state, call, incomplete):
            call.fail(_failed_on_copy(incomplete[0], describe(raised)))
    for each in errors:
        is_handled = each.successes < state.successes and not each.branch.has_raised(each.error)
        if each in rethrown and each.record.get("final") and is_handled:
            call.reject(
                f"the step {each.step!r} cannot run again, because the job has handled its error and waited "
                f"({describe(raised)}); give the step attempts"
            )
    causes = (_step_behind(each, by_id) for each in thrown)
    blamed = {by_id.get(id(each)) for each in causes if each is not None}
    blamed.update(_failed_beside(errors, blamed))
    withdrawn = []
    for each in errors:
        is_permanent = each.record.get("final") or each.waits < state.waits
        # If another step is to blame, running this one again would add its effect to that of its fallback.
        # A replay may have ended before it reached the fallback of a copy.
        has_fallback = blamed and each not in blamed and (each.is_copy or each.successes < state.successes)
        if each.is_written and (each in rethrown or not (is_permanent or has_fallback)):
            await _replace(call, each, None)
            withdrawn.append(each)
    if followed := [each for each in withdrawn if each.successes < state.successes]:
        warn_of(call.item, _RUNS_AGAIN, step=followed[0].step)


def _has_retraced(state: State, call: StepCall, copies: list[StepError]) -> bool:
    """Whether the replay has made the calls of the earlier attempts, and has then got further.

    Otherwise, what a copy lacks may have made the handler skip a fallback that has already run.
    """

    def has_called(stored_name: str) -> bool:
        return (stored_name, False) in call.journal.names or stored_name in state.errors

    following = (call.within(each.round).stored_name(each.record.get("next", "")) for each in copies)
    return (
        state.has_run_step
        and all(map(has_called, following))
        and all(signal or has_called(name) or _AUXILIARY.match(name) for name, signal in call.journal.records)
    )


async def withdraw_inner_errors(state: State, call: StepCall, error: Exception, since: int) -> None:
    """Steps that a failed step has run in other threads look like steps of the handler, but are nested."""
    if state.error_count == since or not call.blocking:
        return
    with call.attempt.lock:
        recent = [each for of_step in state.errors.values() for each in of_step if each.number > since]
    by_id = {id(each.error): each for each in recent}
    if not (cause := by_id.get(id(_step_behind(error, by_id)))):
        return
    for each in {cause, *_failed_beside(recent, {cause})}:
        with call.attempt.lock:
            state.errors.pop(call.within(each.round).stored_name(each.step), None)
            state.unstored_errors = [other for other in state.unstored_errors if other is not each]
        if each.is_written:
            await _replace(call, each, None)


def _failed_beside(errors: list[StepError], blamed: set[StepError | None]) -> list[StepError]:
    """A fan-out raises only its first error. The others were stored because its other steps continued."""
    branches = [each.branch for each in blamed if each]
    return [
        each
        for each in errors
        if each.branch.ended_with(each.error) and any(map(each.branch.is_beside, branches))
    ]


def _step_behind(error: BaseException | None, by_id: dict[int, StepError]) -> BaseException | None:
    """The nearest exception in the chain of causes that a step has raised."""
    for _ in range(_CAUSES_MAX):
        if error is None or id(error) in by_id or _is_stored_rejection(error):
            return error
        error = cause_of(error)
    return None


def _is_stored_rejection(error: BaseException) -> bool:
    return isinstance(error, Reject) and error._stored


async def _replace(call: StepCall, noted: StepError, record: Json | None) -> None:
    if noted.write:  # The branch that began this write may have been cancelled.
        with call.calling_node(noted.step):
            await call.answer(noted.write)
    await call.within(noted.round).write(noted.record_name, value=to_json(record), replace=True)


def _failed_on_copy(copy: StepError, problem: str) -> Reject:
    return Reject(
        f"the handler failed on an incomplete copy of the error of the step {copy.step!r} "
        f"({problem[:1000]}); catch the error inside the step, or give the step attempts and catch Reject"
    )
