"""A step's error ends the attempt, whatever the handler catches. It can recover only from a stored `Reject`.

The record `querator:attempts:STEP` counts the errors of a step with `attempts`, and describes the last error.
"""

import sys
from collections.abc import Callable
from typing import TYPE_CHECKING, NamedTuple, NoReturn

from .._base import Json
from .._base.error_text import describe, leaves_of, note_caught, safe_str, storable_text, without_credentials
from .._base.log import warn_of
from .._base.step_failure import StepFailure, failure_of, write_failure
from .._base.verdicts import GiveBack, Reject, RetryLater, Verdict, verdict_of
from .._values.payloads import to_json
from .attempt_state import StepRetry, Suspended
from .checkpoints import ATTEMPTS_PREFIX, prefixed
from .failed_records import FailedRecords
from .retries import step_delay
from .thread_steps import STRAY, enter, note_error, require_none_skipped

if TYPE_CHECKING:
    from .step_call import RunningStep, StepCall

_DIAGNOSES_MAX = 10


class Rejected(NamedTuple):
    """The outcome of a step that is stored as a `Reject`."""

    text: str


class _FailedStep(NamedTuple):
    call: StepCall
    name: str
    error: Exception
    failure: StepFailure


class StepErrors:
    """The errors of one attempt. The attempt's lock guards changes."""

    def __init__(self) -> None:
        self._failed: list[_FailedStep] = []
        self._interruption: Exception | None = None
        self.failed_records = FailedRecords()

    async def execute(
        self, step: RunningStep, function: Callable[[], object], attempts: int | None
    ) -> object:
        """Runs the step's function, and returns its value or `Rejected`."""
        call, name, handled = step.call, step.name, sys.exc_info()[1]
        if (rejection := _record(call, name).get("rejection")) is not None:
            return Rejected(rejection)  # A crash came between the two writes of the rejection.
        outer_steps = enter(step)
        try:
            return await step.run(function)
        except Reject as own:
            call.item.raise_if_cancelled()
            return await _reject(call, name, own, handled)
        except Exception as error:
            failure = failure_of(error, call.attempt.policy.failure_body, handled)
            failed = _FailedStep(call, name, error, failure)
            if not attempts:
                self._fail(*failed)
            if stray := note_error(step, error, outer_steps):
                await _write(call, name, _described(failed, stray))
            if attempts:
                call.item.raise_if_cancelled()
                return await _count(failed, attempts)
            raise
        except BaseException as interruption:
            self.interrupt(call, name, interruption)
            raise
        finally:
            with call.attempt.lock:
                del call.journal.running_steps[step]

    def interrupt(self, call: StepCall, name: str, cause: BaseException) -> None:
        """Nobody knows whether an interrupted step has had its effect, so no fallback may follow it."""
        # An enclosing step would still be stored after the attempt has ended.
        has_ended = not call.enclosing and (call.attempt.has_failed_step or call.attempt.ending is not None)
        if not (has_ended or call.item.cancelled or isinstance(cause, Suspended)):
            error = RuntimeError(
                f"the step {name!r} was interrupted by {type(cause).__name__}; put a timeout or a race "
                "inside the step's function, and let concurrent steps finish, as asyncio.gather does"
            )
            self._interruption = self._interruption or error
            self._fail(call, name, error, failure_of(error, with_body=False))

    def _fail(self, call: StepCall, name: str, error: Exception, failure: StepFailure) -> None:
        """The error becomes that of the enclosing step, unless that has already succeeded."""
        with call.attempt.lock:
            if (outer := call.enclosing) and not outer.has_returned:
                outer.inner_errors.append(error)
            else:
                self._failed.append(_FailedStep(call, name, error, failure))
                call.attempt.has_failed_step = True

    async def settle(self, call: StepCall, raised: BaseException | None) -> BaseException | None:
        """The handler and its steps have ended. Returns the exception that counts as the handler's."""
        if self._failed:
            raised = await self._end_with_error(call, raised)
        if raised is not None:
            self.failed_records.require_caught(call, raised)
        elif call.attempt.ending is None:
            self.failed_records.note_call(call, "")
            require_none_skipped(call)
        return raised

    async def _end_with_error(self, call: StepCall, raised: BaseException | None) -> BaseException:
        attempt, first = call.attempt, self._failed[0]
        own = _without_unwinding(raised)
        continued = raised is None or (own is None and attempt.has_refused_call)
        if continued:
            if first.error is not self._interruption:  # `attempts` would not help, and it has its own advice.
                note_caught(first.error, f"the handler caught or ignored that of {first.name!r}")
            warn_of(
                call.item,
                "the handler tried to continue after a step failed, but a step's error ends the attempt; "
                "to recover, give the step attempts and catch Reject",
                step=first.name,
            )
        for each in self._failed[:_DIAGNOSES_MAX]:
            if not isinstance(each.error, GiveBack | RetryLater):
                if not continued:
                    warn_of(call.item, "the attempt ends with the error of a step", step=each.name)
                record = _described(each) | ({"continued": True} if continued else {})
                await call.within(each.call.round).write_diagnosis(
                    prefixed(ATTEMPTS_PREFIX, each.name), record
                )
        if isinstance(attempt.ending, StepRetry) or not isinstance(attempt.ending, Exception):
            attempt.ending = None
        return first.error if own is None else own

    def take_errors(self) -> dict[str, Exception]:
        """Returns and forgets the errors that the handler has received, by the stored name of their step."""
        failed, self._failed = self._failed, []
        return {each.call.stored_name(each.name): each.error for each in failed}


def _without_unwinding(raised: BaseException | None) -> BaseException | None:
    """A task group raises the `Suspended` of its other tasks together with a step's error.

    The rejection of another step then does not count, because the handler could not compensate for it.
    """
    leaves = [] if raised is None else leaves_of(raised)
    own = [each for each in leaves if not isinstance(each, Suspended)]
    if len(own) == len(leaves):
        return raised
    return next((each for each in own if not (isinstance(each, Reject) and each._stored)), None)


def _record(call: StepCall, name: str) -> Json:
    return call.stored_value(prefixed(ATTEMPTS_PREFIX, name)) or {}


def _described(failed: _FailedStep, stray: Json | None = None) -> Json:
    earlier = _record(failed.call, failed.name)
    stray = stray or earlier.get(STRAY)
    return {
        **({STRAY: stray} if stray else {}),
        "count": earlier.get("count", 0),
        "error": storable_text(describe(failed.error)),
        "failure": write_failure(failed.failure),
    }


async def _write(call: StepCall, name: str, record: Json) -> None:
    await call.write(prefixed(ATTEMPTS_PREFIX, name), value=to_json(record), replace=True)


async def _reject(call: StepCall, name: str, own: Reject, handled: BaseException | None) -> Rejected:
    text = storable_text(without_credentials(safe_str(own)))
    source = own if own.__cause__ is None else own.__cause__
    if isinstance(source, Reject):
        failure = source.failure if source._stored else None
    else:
        failure = failure_of(source, call.attempt.policy.failure_body, handled)
    if failure:
        await _write(call, name, _described(_FailedStep(call, name, own, failure)) | {"rejection": text})
    return Rejected(text)


async def _count(failed: _FailedStep, attempts: int) -> Rejected:
    """Returns the step's rejection after its last attempt. An earlier error gives the job back."""
    call, name, error, _ = failed
    if (requested := verdict_of(error)).action == "release":
        call.fail(GiveBack(requested.delay or 0, hold=requested.hold))
    record = _described(failed)
    count = record["count"] = record["count"] + 1
    if count >= attempts:
        warn_of(call.item, "a step failed in its last attempt, and is rejected", error, step=name)
        used = "1 attempt" if count == 1 else f"{count} attempts"
        rejected = Rejected(f"the step {name!r} failed after {used}: {record['error']}")
        await _write(call, name, record | {"rejection": rejected.text})
        return rejected
    await _write(call, name, record)
    return await _retry(failed, count, requested)


async def _retry(failed: _FailedStep, count: int, requested: Verdict) -> NoReturn:
    call, name, error, _ = failed
    if (delay := requested.delay) is None:
        delay = step_delay(count, call.attempt.policy.retries, await call.queue_settings() or {})
    warn_of(
        call.item,
        "a step failed, and will run again",
        requested.cause,
        step=name,
        errors=count,
        delay=round(delay, 3),
    )
    retry = StepRetry(delay)
    retry.__cause__ = error
    call.fail(retry)
