"""Notices a step's `Reject` that ends in a future or in a thread, without the handler having seen it."""

import inspect
import threading
import traceback
import weakref
from concurrent.futures import Future, wait
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from .._base.verdicts import Reject
from .checkpoints import Round

if TYPE_CHECKING:
    from .step_call import RunningStep, StepCall

_UNWINDING_SECONDS_MAX = 1


@dataclass(slots=True)
class _FutureState:
    future: weakref.ref[Future[Any]]
    has_failed: bool = False
    is_read: bool = False


class _WatchedFuture(Future[Any]):
    """`result` and `exception` both read `_exception`, even if they were waiting before the watch began."""

    watch: _FutureState

    @property
    def _exception(self) -> Any:
        self.watch.is_read = self.watch.has_failed
        return vars(self)["_exception"]

    @_exception.setter
    def _exception(self, error: BaseException | None) -> None:
        self.watch.has_failed = True
        vars(self)["_exception"] = error


@dataclass(slots=True)
class ThreadRejection:
    description: str
    thread: int
    trace: _FutureState | Reject
    """In a thread without a future, the traceback shows who has caught the rejection."""

    def future(self) -> Future[Any] | None:
        return self.trace.future() if isinstance(self.trace, _FutureState) else None

    def has_ended_thread(self) -> bool:
        if isinstance(self.trace, _FutureState):
            return self.trace.has_failed
        caught = self.trace.__traceback__
        return caught is not None and caught.tb_frame.f_globals is vars(threading)


def watched(call: StepCall, name: str, rejection: Reject) -> Reject:
    """Returns the rejection, which the caller is about to raise."""
    if call.blocking and not call.is_in_handlers_thread():
        noted = ThreadRejection(
            f"{name!r} ({rejection})", threading.get_ident(), _watch_future() or rejection
        )
        with call.attempt.lock:
            call.journal.thread_rejections.setdefault(call.enclosing or call.round, []).append(noted)
    return rejection


def _watch_future() -> _FutureState | None:
    """`ThreadPoolExecutor` has no public way to get the future of the function that is running."""
    for frame, _ in traceback.walk_stack(inspect.currentframe()):
        if frame.f_globals.get("__name__") == "concurrent.futures.thread":
            future: Any = getattr(frame.f_locals.get("self"), "future", None)
            if isinstance(future, Future) and future.__class__ is Future:
                vars(future)["watch"] = _FutureState(weakref.ref(future))
                future.__class__ = _WatchedFuture
            if isinstance(future, _WatchedFuture):
                return future.watch
    return None


def require_none_lost(call: StepCall) -> None:
    """Comes before the handler's next call. A future that still exists can be read later."""
    if call.is_in_handlers_thread():
        _require_read(call, call.journal.thread_rejections.get(call.enclosing or call.round, []), False)


def require_all_read(call: StepCall, scope: RunningStep | Round | None = None) -> None:
    """The handler, a round or the function of a step has returned."""
    if rejections := call.journal.thread_rejections.pop(scope, None):
        if call.blocking:  # A rejection may still be on its way to its future.
            futures = [each.future() for each in rejections if each.thread != threading.get_ident()]
            wait([each for each in futures if each], _UNWINDING_SECONDS_MAX)
        _require_read(call, rejections, True)


def _require_read(call: StepCall, rejections: list[ThreadRejection], has_returned: bool) -> None:
    # `pool.map` and a loop over futures end at their first rejection, which then stands for the others.
    if any(isinstance(each.trace, _FutureState) and each.trace.is_read for each in rejections):
        return
    for each in rejections:
        if each.has_ended_thread() and (has_returned or not each.future()):
            call.reject(
                f"nobody has read the rejection of {each.description}; call result() on its future, "
                "or catch Reject in its thread"
            )
