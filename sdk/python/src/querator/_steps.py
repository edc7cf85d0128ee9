"""Steps, pauses, signals and joins, built on checkpoints. The stored names are the same in all SDKs."""

from __future__ import annotations

import hashlib
import inspect
import math
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import Future
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import TYPE_CHECKING, Any, NoReturn

from ._attempt import SIGNALS_MAX, Attempt, Json, Key, Suspended, Wait, shielded
from ._durations import Duration, parse_time
from ._error_text import safe_str
from ._errors import QueratorError
from ._outputs import Gather
from ._parts import Part, read_value
from ._payloads import to_json
from ._values import argument_type, read_typed, require_json_type, return_type, write_value
from ._verdicts import Reject, SignalTimeout

if TYPE_CHECKING:
    from ._items import Item, NewItem

_NAME_BYTES_MAX = 256
_REASON_CHARACTERS_MAX = 2000

_LIMIT_ERRORS = ("name is invalid;", "value is invalid;")


@dataclass
class _RunningStep:
    attempt: Attempt
    unwound: bool = False
    """The attempt has ended inside the step, so what the step returns or raises is not its outcome."""


_in_step: ContextVar[_RunningStep | None] = ContextVar("querator_step", default=None)


class Steps:
    """One call of a checkpoint method. With `blocking`, its coroutines block instead of suspending."""

    def __init__(self, item: Item[Any], blocking: bool) -> None:
        self._item = item
        self._attempt = item._attempt
        self._blocking = blocking
        step = _in_step.get()
        self._enclosing = step if step and step.attempt is self._attempt else None

    async def once(self, name: str, function: Callable[[], object], returns: Any) -> Any:
        if not callable(function):
            raise TypeError(f"a step is a function, such as lambda: charge(order), not {function!r}")
        require_json_type(returns := returns or return_type(function))
        with self._attempt.running(nested=bool(self._enclosing)):
            await self._begin((name, False))
            return await self._run(name, function, returns)

    async def save(self, name: str, value: object) -> None:
        await self._begin((name, False), reusable=True)
        await self._write(name, value=write_value("checkpoint", value) or "null", replace=True)

    async def saved(self, name: str, default: object, returns: Any) -> Any:
        await self._load()
        stored = self._stored(name)
        return _outcome(stored, returns or Any) if stored else default

    async def pause(self, name: str, duration: Duration | datetime) -> None:
        await self._begin_wait((name, False))
        deadline = await self._deadline(name, duration)
        if self._attempt.clock() < deadline:
            await self._suspend(Wait([], deadline))

    async def wait_for(self, name: str, timeout: Duration | None, default: object, returns: Any) -> Any:
        await self._begin_wait((name, True))
        if await self._first_signal([name], timeout):
            return self._signal_value(name, returns or Any)
        if default is ...:
            raise SignalTimeout(f"the signal {name!r} did not arrive in time")
        return default

    async def wait_for_any(self, names: Sequence[str], timeout: Duration | None) -> tuple[str, Any]:
        if isinstance(names, str) or not 1 <= len(names) <= SIGNALS_MAX:
            raise ValueError(f"names must be a list of 1 to {SIGNALS_MAX} signal names, not {names!r}")
        for name in names:
            _require_name(name)
        step = _step_name("first", names)
        await self._begin_wait((step, False))
        stored = self._stored(step) or await self._write(
            step, value=to_json(await self._first_signal(names, timeout))
        )
        if winner := read_value(stored.get("value", "")):
            return winner, self._signal_value(winner, Any)
        raise SignalTimeout(f"none of the signals {list(names)} arrived in time")

    async def gather(
        self,
        name: str,
        parts: Iterable[NewItem],
        combine: Callable[[Any], object],
        timeout: Duration | None,
        require_success: bool,
    ) -> Any:
        await self._begin_wait((name, False))
        if stored := self._stored(name):
            return _outcome(stored, return_type(combine))
        if self._attempt.gather != name:
            split = Gather(parts, timeout=timeout, require_success=require_success, name=name)
            self._start_gather(name)
            await self._suspend(split)
        with self._attempt.running():
            with self._calling_node():
                listed = self._item.parts
                ended = list(listed) if self._blocking else [each async for each in listed]
            return await self._run(name, lambda: self._combine(name, ended, combine), return_type(combine))

    def _start_gather(self, name: str) -> None:
        """A node keeps only the results of the last split, so another split would lose them."""
        with self._attempt.lock:
            if (last := self._attempt.gather) and not self._stored(last):
                raise RuntimeError(
                    f"the gather {name!r} cannot start before the gather {last!r} has a result"
                )
            self._attempt.gather = name

    def _combine(self, name: str, ended: list[Part], combine: Callable[[Any], object]) -> object:
        counts = self._item.parts
        if counts.failed:
            causes = (f"; part {each.number}: {each.error or each.reason}" for each in ended if not each.ok)
            raise Reject(f"{counts.failed} of {counts.total} parts of {name!r} failed{next(causes, '')}")
        if not counts.ok:
            raise Reject(f"{counts.total - counts.completed} of {counts.total} parts of {name!r} timed out")
        if len(ended) != counts.total:
            raise RuntimeError(f"expected {counts.total} results for {name!r}, but the node has {len(ended)}")
        results, wanted = [each.result for each in ended], argument_type(combine)
        return combine(results if wanted is Any else read_typed(to_json(results), wanted))

    async def _run(self, name: str, function: Callable[[], object], returns: Any) -> Any:
        if stored := self._stored(name):
            return _outcome(stored, returns)
        self._item.raise_if_cancelled()
        try:
            value = await self._call(function)
        except Reject as rejection:
            self._item.raise_if_cancelled()
            reason = safe_str(rejection)[:_REASON_CHARACTERS_MAX].replace("\0", " ")
            text = reason.encode(errors="replace").decode()
            return _outcome(await self._write(name, value=text, rejected=True), returns)
        except Exception as error:
            # The signal that a concurrent wait needs may depend on this step, so the job is retried instead.
            if not self._enclosing and (self._attempt.waiters or self._attempt.ending is not None):
                self._attempt.end(error)
            raise
        self._item.raise_if_cancelled()  # The step may have returned before its work was complete.
        try:
            text = write_value("checkpoint", value) or "null"
        except Exception as error:
            self._fail(_unstorable(name, error))
        return _outcome(await self._write(name, value=text), returns)

    async def _call(self, function: Callable[[], object]) -> object:
        token = _in_step.set(step := _RunningStep(self._attempt))
        try:
            if not inspect.isawaitable(value := function()):
                return value
            if not self._blocking:
                return await value
            if inspect.iscoroutine(value):
                value.close()
            raise TypeError("the function is async; use await item.once_async or await item.gather_async")
        finally:
            _in_step.reset(token)
            if step.unwound:
                self._unwind()

    @contextmanager
    def _calling_node(self, name: str = "") -> Iterator[None]:
        """Ends the attempt if a call fails. The handler would mistake the error for a failed step."""
        with self._attempt.running(nested=True):
            try:
                yield
            except Exception as error:
                self._item.raise_if_cancelled()
                if not isinstance(error, QueratorError):
                    raise
                self._fail(_unstorable(name, error) if str(error).startswith(_LIMIT_ERRORS) else error)

    def _fail(self, error: Exception) -> NoReturn:
        self._attempt.end(error)
        self._unwind()

    def _unwind(self) -> NoReturn:
        if self._enclosing:
            self._enclosing.unwound = True
        raise Suspended

    async def _first_signal(self, names: Sequence[str], timeout: Duration | None) -> str | None:
        """Returns the name of the earliest signal, or `None` after the timeout. Otherwise the job waits."""
        stored = {name: self._stored(name, signal=True) for name in names}
        if sent := [(name, True) for name, each in stored.items() if each and not each.get("timed_out")]:
            if len(sent) > 1:  # A node lists the signals in the order of their arrival.
                sent.sort(key=list(self._attempt.checkpoints).index)
            return sent[0][0]
        if not (missing := [name for name, each in stored.items() if not each]):
            return None
        step = _step_name("deadline", names)
        deadline = math.inf if timeout is None else await self._deadline(step, timeout)
        if self._attempt.clock() < deadline:
            await self._suspend(Wait(missing, deadline))
        for name in missing:
            if not (await self._write(name, timed_out=True)).get("timed_out"):
                return name
        return None

    def _signal_value(self, name: str, returns: Any) -> Any:
        require_json_type(returns)
        try:
            return read_typed(self._attempt.checkpoints[name, True].get("value", ""), returns)
        except (ValueError, TypeError, ArithmeticError) as error:
            raise Reject(f"cannot decode the signal {name!r}: {error}") from error

    async def _deadline(self, name: str, wait: Duration | datetime) -> float:
        _require_name(name)
        stored = self._stored(name) or await self._write(name, value=to_json(self._end_of(wait)))
        return parse_time(read_typed(stored.get("value", ""), str)).timestamp()

    def _end_of(self, wait: Duration | datetime) -> str:
        if not isinstance(wait, datetime):
            seconds = wait.total_seconds() if isinstance(wait, timedelta) else wait
            if not isinstance(seconds, int | float) or not 0 <= seconds < math.inf:
                raise ValueError(f"the time to wait must be seconds or a timedelta from 0, not {wait!r}")
            wait = datetime.fromtimestamp(self._attempt.clock() + seconds, timezone.utc)
        if wait.utcoffset() is None:
            raise ValueError("the end of a pause needs a time zone, as in datetime.now(timezone.utc)")
        return wait.astimezone(timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")

    async def _suspend(self, ending: Wait | Gather) -> NoReturn:
        if not self._blocking:
            await self._attempt.let_others_proceed()
        self._attempt.end(ending)
        if not self._blocking:
            await self._attempt.let_others_proceed()  # Their waits are merged with this one.
        raise Suspended

    async def _begin_wait(self, key: Key) -> None:
        if self._enclosing:
            raise RuntimeError(f"a step cannot wait, because it would run again; move {key[0]!r} out of it")
        await self._begin(key)

    async def _begin(self, key: Key, reusable: bool = False) -> None:
        _require_name(key[0])
        self._item.raise_if_cancelled()
        with self._attempt.lock:
            if not self._enclosing or self._enclosing.unwound:  # A step that is finishing can still save.
                self._attempt.require_open()
            if key in self._attempt.names and not (reusable and self._attempt.names[key]):
                raise RuntimeError(
                    f"the name {key[0]!r} is used twice in one attempt; in a loop, add a number or an id"
                )
            self._attempt.names[key] = reusable
        await self._load()

    async def _load(self) -> None:
        attempt, pivot = self._attempt, ""
        while not attempt.loaded:
            with self._calling_node():
                with attempt.lock:
                    if pivot not in attempt.pages:
                        attempt.pages[pivot] = attempt.send("queue.checkpoints", {"pivot": pivot})
                page = await self._answer(attempt.pages[pivot])
            for each in page.get("items", ()):
                attempt.checkpoints.setdefault((each["name"], each.get("signal", False)), each)
            if not (pivot := page.get("next", "")):
                attempt.loaded = True

    def _stored(self, name: str, signal: bool = False) -> Json | None:
        return self._attempt.checkpoints.get((name, signal))

    async def _write(self, name: str, **fields: object) -> Json:
        request = {"name": name, "releases": self._item.releases, **fields}
        with self._calling_node(name):
            stored = await self._answer(self._attempt.send("queue.checkpoint", request))
        self._attempt.checkpoints[name, "timed_out" in fields] = stored
        return stored

    async def _answer(self, call: Future[Json]) -> Json:
        return call.result() if self._blocking else await shielded(call)


def _unstorable(name: str, error: Exception) -> Reject:
    """The job is rejected, because each retry would repeat the step's effect and fail again."""
    return Reject(f"the step {name!r} has run, but its value cannot be stored: {error}")


def _step_name(purpose: str, signals: Sequence[str]) -> str:
    """The name of a step that belongs to a wait. A name that would be too long is hashed."""
    name = f"{purpose}:{','.join(signals)}"
    if len(name.encode()) <= _NAME_BYTES_MAX:
        return name
    return f"{purpose}:{hashlib.sha256(name.encode()).hexdigest()}"


def _outcome(stored: Json, returns: Any) -> Any:
    if stored.get("rejected"):
        raise Reject(stored.get("value", ""))
    return read_typed(stored.get("value", ""), returns)


def _require_name(name: str) -> None:
    """A name that the node refuses must be noticed before its step has had an effect."""
    if not isinstance(name, str) or not name.strip() or "\0" in name or len(name.encode()) > _NAME_BYTES_MAX:
        raise ValueError(f"the name of a step or signal must be 1 to 256 bytes of text, not {name!r}")
