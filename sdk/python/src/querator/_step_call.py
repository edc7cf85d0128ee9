"""One call of a checkpoint method: its place in the workflow, and its reads and writes."""

from __future__ import annotations

import copy
import threading
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, NoReturn, TypeVar

from ._attempt import Suspended, running_item, shielded
from ._errors import QueratorError
from ._journal import LOOP_PREFIX, ROUND_PREFIX, Journal, Json, Key, Round, prefixed
from ._parts import read_value
from ._verdicts import Reject

if TYPE_CHECKING:
    from ._items import Item

T = TypeVar("T")

_LIMIT_ERRORS = ("name is invalid;", "value is invalid;")


@dataclass
class RunningStep:
    call: StepCall
    outermost: str
    """The stored name of this step, or of the outermost step that contains it."""
    unwound: bool = False
    """The attempt has ended inside the step, so what the step returns or raises is not its outcome."""


in_step: ContextVar[RunningStep | None] = ContextVar("querator_step", default=None)
in_round: ContextVar[Round | None] = ContextVar("querator_round", default=None)


class StepCall:
    """With `blocking`, its coroutines block instead of suspending. Names belong to the caller's round."""

    def __init__(self, item: Item[Any], blocking: bool) -> None:
        self.item = item
        self.attempt = item._attempt
        self.blocking = blocking
        with self.attempt.lock:
            self.journal = self.attempt.journal = self.attempt.journal or Journal()
        step = in_step.get()
        self.enclosing: RunningStep | None = step if step and step.call.item is item else None
        self.round: Round | None = self.enclosing.call.round if self.enclosing else self._callers_round()
        self._claimed: list[Key] = []

    def _callers_round(self) -> Round | None:
        if (inherited := in_round.get()) and inherited.journal is self.journal:
            return inherited
        if not (current := self.journal.round) or running_item.get(None) is self.item:
            return None
        # A new thread does not inherit the context of the thread that starts it.
        if current.older_threads is None or threading.current_thread() in current.older_threads:
            self.reject(
                f"cannot tell whether this thread belongs to the loop {current.loop!r}; run its function "
                "with contextvars.copy_context().run, and note that loops cannot be nested or concurrent"
            )
        return current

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
            records = await self._list(self.journal.pages)
            with self.attempt.lock:
                if not self.attempt.loaded:
                    for each in records:
                        self.journal.put((each["name"], each.get("signal", False)), each)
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
            if stored.get("round", 0) != request.get("round", 0):
                self.fail(RuntimeError(f"the node has stored {name!r} for another round; is it too old?"))
            with self.attempt.lock:
                self.journal.put((request["name"], "timed_out" in fields), stored)
        return stored

    async def answer(self, future: Future[T]) -> T:
        return future.result() if self.blocking else await shielded(future)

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
                if str(error).startswith(_LIMIT_ERRORS):
                    self.reject_unstorable(name, error)
                self.fail(error)

    def reject_unstorable(self, name: str, problem: object) -> NoReturn:
        """Each retry would repeat the step's effect and fail again."""
        self.reject(f"the step {name!r} has run, but its value cannot be stored: {problem}")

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
