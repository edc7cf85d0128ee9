"""One call of a checkpoint method: its place in the workflow, and its reads and writes."""

import asyncio
import copy
import inspect
import os
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager, nullcontext
from contextvars import ContextVar
from typing import TYPE_CHECKING, Any, NoReturn

from .._base import Json
from .._base.current_job import running_item
from .._base.error_text import leaves_of, note_caught
from .._base.errors import QueratorError, exceeds_limit
from .._base.log import warn_of
from .._base.parts import read_value
from .._base.verdicts import Reject
from .._values.payloads import to_json
from .attempt_state import Suspended, shielded
from .checkpoints import FRESH, LOOP_PREFIX, ROUND_PREFIX, Journal, Key, Round, prefixed
from .earlier_steps import EarlierStep, time_of
from .replay_order import Moment, Turns
from .step_errors import StepErrors
from .thread_steps import has_reached
from .unread_rejections import require_all_read

if TYPE_CHECKING:
    from .item import Item


class RunningStep:
    """One run of a step's function."""

    unwound = False
    """The attempt has ended inside the step, so what the step returns or raises is not its outcome."""
    has_returned = False
    has_inner_calls = False
    dropped_call: str | None = None
    """The name of an async call that the function has made and never awaited."""

    def __init__(self, call: StepCall, name: str) -> None:
        self.call = call
        self.name = name
        self.outermost: str = call.enclosing.outermost if call.enclosing else call.stored_name(name)
        """The stored name of this step, or of the outermost step that contains it."""
        self.inner_errors: list[Exception] = []
        """The errors of the steps inside it. The first becomes its own, whatever its function catches."""
        self.is_stray = not call.enclosing and running_item() is not call.item
        self.stray_errors: list[Exception] = []
        """The errors of the stray steps that have failed while it ran."""

    def inner_error(self) -> Exception | None:
        if self.inner_errors:
            return self.inner_errors[0]
        for error in self.stray_errors:
            if has_reached(error, self):
                return error
        return None

    async def run(self, function: Callable[[], object]) -> object:
        call, journal, value = self.call, self.call.journal, None
        token, outer = in_step.set(self), journal.blocking_step
        owns_threads = call.is_in_handlers_thread()
        if owns_threads:
            journal.blocking_step = self, threading.enumerate()
        try:
            value = await resolved(call, function())
            if self.has_inner_calls:
                await self._finish_inner_steps()
        except BaseException as error:
            if self.inner_error() is None or not _is_unwinding(error):
                raise
        finally:
            in_step.reset(token)
            if owns_threads:
                journal.blocking_step = outer
            if call.item.cancelled == "max-runtime":
                message = "a step ran past max_runtime, so it is not stored and will run again"
                warn_of(call.item, f"{message}; raise max_runtime or divide the step", step=self.name)
            if self.unwound:
                call.unwind()
        with call.attempt.lock:
            inner_error = self.inner_error()
            self.has_returned = inner_error is None
        if inner_error is not None:
            note_caught(inner_error, f"the step {self.name!r} caught or ignored that of an inner step")
            raise inner_error
        return value

    async def _finish_inner_steps(self) -> None:
        """Once this step is stored, no replay reaches the steps inside it."""
        while running := self.call.attempt.running_in(self):
            await self.call.answer(running[0])
        if self.dropped_call is not None:
            self.call.reject_unawaited(self.dropped_call)
        if self.inner_error() is None and not self.unwound:
            require_all_read(self.call, self)


def _is_unwinding(error: BaseException) -> bool:
    return any(isinstance(each, Suspended) for each in leaves_of(error))


def _cancel_again(cancel: asyncio.CancelledError) -> None:
    task = asyncio.current_task()
    assert task, "only a task can be cancelled"
    task.uncancel()  # A task counts its cancellations.
    task.cancel(*cancel.args)


async def resolved(call: StepCall, value: object) -> object:
    """Awaits what a function of the handler has returned."""
    if not inspect.isawaitable(value):
        return value
    if call.blocking:
        if inspect.iscoroutine(value):
            value.close()
        call.fail(TypeError("the function is async; use await item.once_async, gather_async or loop_async"))
    return await value


in_step: ContextVar[RunningStep | None] = ContextVar("querator_step", default=None)
in_round: ContextVar[Round | None] = ContextVar("querator_round", default=None)


class StepCall:
    """With `blocking`, its coroutines block instead of suspending. Names belong to the caller's round."""

    def __init__(self, item: Item[Any], blocking: bool) -> None:
        self.item = item
        self.attempt = item._attempt
        self.blocking = blocking
        self.journal: Journal = self.attempt.journal or self._new_journal()
        self.enclosing: RunningStep | None = self._callers_step()
        self.round: Round | None = self.enclosing.call.round if self.enclosing else self._callers_round()
        self._claimed: list[Key] = []
        self._has_waited = False
        self.turns = None if blocking else self._callers_turns()
        """Threads get their outcomes in any order."""
        if self.enclosing:
            self.enclosing.has_inner_calls = True

    def _new_journal(self) -> Journal:
        journal = Journal(StepErrors())
        with self.attempt.lock:
            self.attempt.journal = self.attempt.journal or journal
            return self.attempt.journal

    def _callers_turns(self) -> Turns:
        loop, known = asyncio.get_running_loop(), self.journal.turns
        turns = known.get(loop) or known.setdefault(loop, Turns(loop, self.journal.trail))
        turns.note_caller()
        return turns

    def _callers_step(self) -> RunningStep | None:
        if (inherited := in_step.get()) and inherited.call.item is self.item:
            return inherited
        if not (running := self.journal.blocking_step) or running_item() is self.item:
            return None
        step, older_threads = running
        return None if threading.current_thread() in older_threads else step

    def _callers_round(self) -> Round | None:
        if (inherited := in_round.get()) and inherited.journal is self.journal:
            return inherited
        if not (current := self.journal.round) or running_item() is self.item:
            return None
        # A new thread does not inherit the context of the thread that starts it.
        if current.older_threads is None or threading.current_thread() in current.older_threads:
            self.reject(
                f"cannot tell whether this thread belongs to the loop {current.loop!r}; run its function "
                "with contextvars.copy_context().run, and note that loops cannot be nested or concurrent"
            )
        return current

    def is_in_handlers_thread(self) -> bool:
        return self.blocking and threading.get_ident() == self.attempt.thread

    def require_own_process(self) -> None:
        """A forked process has a copy of the item, but not the worker's thread that makes its calls."""
        if os.getpid() != self.attempt.process:
            raise RuntimeError(
                "checkpoints cannot be used in a process that the handler has started; call the pool "
                "inside a step, as in item.once(name, lambda: pool.submit(work).result())"
            )

    def outside_rounds(self) -> StepCall:
        """The same call, for the records that outlast a round."""
        return self.within(None)

    def within(self, scope: Round | None) -> StepCall:
        other = copy.copy(self)
        other.round = scope
        return other

    def stored_name(self, name: str) -> str:
        return prefixed(f"{ROUND_PREFIX}{self.round.label}/", name) if self.round else name

    def claim(self, name: str, signal: bool = False, reusable: bool = False) -> None:
        """Rejects the job if the name is in use, because the second step would get the first one's value."""
        key, names = (name if signal else self.stored_name(name), signal), self.journal.names
        if not self.enclosing or self.enclosing.unwound:  # A step that is finishing can still save.
            self.attempt.require_open()
        elif self.enclosing.inner_error() is not None:
            self.attempt.has_refused_call = True
            raise Suspended
        if self.round and self.round.ended and not self.enclosing:
            self.reject(f"{name!r} cannot start, because its round has ended; wait for it inside the round")
        with self.attempt.lock:
            is_used = key in names and not (reusable and names[key])
            if key not in names:
                names[key] = reusable
                self._note_claim(key)
        if is_used:
            self.reject(
                f"the name {name!r} is used twice in one attempt; "
                "use item.loop, or add a number or an id to the name"
            )

    def _note_claim(self, key: Key) -> None:
        self._claimed.append(key)
        if self.enclosing:
            self.enclosing.call._note_claim(key)
        elif self.round:
            self.round.keys.add(key)

    def release_names(self) -> None:
        """Lets the handler try a failed step again, including the steps inside it."""
        with self.attempt.lock:
            for key in self._claimed:
                self.journal.names.pop(key, None)

    async def load(self) -> None:
        if not self.attempt.loaded:
            self.require_own_process()
            with self.turns.loading() if self.turns else nullcontext():
                records = await self._list(self.journal.pages)
            with self.attempt.lock:
                if not self.attempt.loaded:
                    for each in records:
                        self.journal.put_earlier(each)
                    self.attempt.loaded = True

    async def load_new_signals(self) -> None:
        records = await self._list({})
        with self.attempt.lock:
            for each in records:
                if each.get("signal"):
                    self.journal.put((each["name"], True), each)

    async def _list(self, pages: dict[str, Future[Json]]) -> list[Json]:
        records: list[Json] = []
        pivot = ""
        while True:
            with self.calling_node():
                with self.attempt.lock:
                    if pivot not in pages:
                        pages[pivot] = self.attempt.send("queue.checkpoints", {"pivot": pivot})
                page = await self.answer(pages[pivot])
            records += page.get("items", ())
            if not (pivot := page.get("next", "")):
                return records

    def stored(self, name: str) -> Json | None:
        return self.journal.records.get((self.stored_name(name), False))

    def stored_value(self, name: str) -> Any:
        return read_value((self.stored(name) or {}).get("value", ""))

    def signal(self, name: str) -> Json | None:
        return self.journal.records.get((name, True))

    def request(self, name: str, **fields: object) -> Json:
        """The fields of `queue.checkpoint`."""
        if self.round:
            fields |= {"loop": LOOP_PREFIX + self.round.loop, "round": self.round.number}
        return {"name": self.stored_name(name), "releases": self.item.releases, **fields}

    async def write(self, name: str, **fields: object) -> Json:
        request = self.request(name, **fields)
        with self.calling_node(name):
            stored = await self.answer(self.attempt.send("queue.checkpoint", request))
            if stored.get("value") == fields.get("value"):
                stored = {**stored, FRESH: True}
            with self.attempt.lock:
                self.journal.put((request["name"], "timed_out" in fields), stored)
        return stored

    async def write_diagnosis(self, name: str, record: Json | None) -> None:
        """Stores why the attempt ends. A write that fails must not change how it ends."""
        if self.stored(name) or not self.journal.is_full():
            request = self.request(name, value=to_json(record), replace=True)
            try:
                await self.answer(self.attempt.send("queue.checkpoint", request))
            except QueratorError as error:
                warn_of(self.item, "cannot store why the attempt has ended", name=name, error=str(error))

    async def queue_settings(self) -> Json | None:
        """The declared settings if the worker may not read the real ones, or `None` if no node answered."""
        with self.calling_node():
            answer = await self.answer(self.attempt.send("queues.info", {}))
        return self.attempt.policy.declared if answer.get("forbidden") else answer.get("info")

    async def answer[T](self, future: Future[T]) -> T:
        self._has_waited = not future.done()
        return future.result() if self.blocking else await shielded(future)

    def left_behind(self) -> list[EarlierStep]:
        """The stored steps that the handler has not reached."""
        return [] if self.attempt.is_comparison else self.journal.trail.left_behind()

    def position_of(self, name: str) -> int:
        return self.journal.positions[self.stored_name(name), False]

    async def take_turn(self, stored: Json, position: int) -> None:
        """Returns when the handler may get the outcome of a step."""
        if not self.turns:
            return
        is_replayed = position < self.journal.trail.length
        if is_replayed or not (self._has_waited and self.turns.may_skip()):
            self.turns.replayed += is_replayed
            try:
                await self.turns.of_step(position)
            except asyncio.CancelledError as cancel:
                if self.item.cancelled or not is_replayed:
                    raise
                # Every replay would be interrupted here, so the task gets its outcome before it is cancelled.
                await self.take_turn(stored, position)
                _cancel_again(cancel)
            finally:
                self.turns.replayed -= is_replayed
        self.turns.latest_step = max(self.turns.latest_step, (position, stored["name"]))
        if stored.get("rejected"):
            self.turns.note_rejection(Moment(time_of(stored), position))

    @contextmanager
    def calling_node(self, name: str = "") -> Iterator[None]:
        """Ends the attempt if a call fails. The handler would mistake the error for a failed step."""
        with self.attempt.running(self.round, nested=True):
            try:
                yield
            except Exception as error:
                self.item.raise_if_cancelled()
                if not isinstance(error, QueratorError):
                    raise
                if exceeds_limit(error):
                    self.reject_unstorable(name, error)
                self.fail(error)

    def reject_unstorable(self, name: str, problem: object) -> NoReturn:
        """Each retry would repeat the step's effect and fail again."""
        self.reject(f"the step {name!r} has run, but its value cannot be stored: {problem}")

    def reject_unawaited(self, name: str) -> NoReturn:
        self.reject(f"the step or wait {name!r} was never awaited; add await, and redrive the job")

    def reject(self, reason: str) -> NoReturn:
        """Rejects the job, whatever the handler catches."""
        self.fail(Reject(reason))

    def fail(self, error: Exception) -> NoReturn:
        self.attempt.end(error)
        self.unwind()

    def unwind(self) -> NoReturn:
        if self.enclosing:
            self.enclosing.unwound = True
        raise Suspended
