"""Checks that a job's steps do not depend on where its handler was restarted.

A `History` records what a job does in a `Simulation`. Each `Replay` then runs the handler again with all
outcomes known, so no step runs and no finished wait ends the handler. The first replay starts without cursors
and loop states, and thus runs straight through. The others start after a write of such a value. Crashes at
other points need no replay of their own, because a step returns the same whether or not it was stored.
"""

import asyncio
import json
import math
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from typing import Any

from .._base import Json
from .._base.verdicts import Verdict
from .._steps.checkpoints import ACCEPTED, LOOP_PREFIX, PLACES, ROUND_PREFIX, UNREACHED, UNREADABLE, Key
from .._steps.item import Item
from .._steps.step_call import StepCall, in_step
from .fake_checkpoints import answered

_REPLAYED_CALLS_MAX = 50_000
_DELAY_TURNS = 5
_DELAY_SECONDS = 0.01
_ADVICE = (
    "use item.loop instead of a cursor, and put races and values that change, such as the time, into a step"
)

Function = Callable[[], object]


class History:
    """What one job has done in all its attempts, including its finished rounds."""

    def __init__(self) -> None:
        self.outcomes: dict[Key, Json] = {}
        self.states: list[tuple[Json, str]] = []
        """Each write of a cursor or of a loop's state, with the step that made it, if any."""
        self.calls: dict[str, int] = {}
        """For each step and wait, how many states had been written when the job first reached it."""
        self.errors: dict[str, Exception] = {}
        self.uses_threads = False
        self.splits_by_hand = False
        """The handler has returned a `Split`, so it cannot run straight through."""
        self._thread = threading.current_thread()

    async def reached(self, call: StepCall, name: str) -> None:
        self.calls.setdefault(call.stored_name(name), len(self.states))
        self.uses_threads |= self.is_other_thread()

    def function_of(self, call: StepCall, name: str, function: Function) -> Function:
        return function

    def is_other_thread(self) -> bool:
        return threading.current_thread() is not self._thread

    def note_write(self, request: Json, stored: Json) -> None:
        name = request["name"]
        if name in (UNREADABLE, UNREACHED, ACCEPTED):
            return
        if name == PLACES:  # A job drops the places of its finished rounds.
            earlier = json.loads(self.outcomes.get((name, False), {}).get("value", "[]"))
            places = dict(earlier + json.loads(stored["value"]))
            stored = {**stored, "value": json.dumps(list(places.items()))}
        elif name.startswith(LOOP_PREFIX) or (request.get("replace") and "querator:attempts:" not in name):
            step = in_step.get()
            self.states.append((stored, step.outermost if step else ""))
            return
        self.outcomes[name, stored["signal"]] = stored

    def note_errors(self, item: Item[Any]) -> None:
        """A handler can replace a step's error with its own `Reject`. Replays need that error again."""
        journal = item._attempt.journal
        self.errors = journal.errors.take_errors() if journal else {}

    def replays(self, verdict: Verdict) -> Iterator[Replay]:
        """`verdict` is that of the job's latest attempt."""
        has_ended = verdict.action != "split"
        # A wait stops other threads at any point, so their steps are only known at the end.
        if not self.calls or self.splits_by_hand or (self.uses_threads and not has_ended):
            return
        starts = [0, *(index + 1 for index, (_, step) in enumerate(self.states) if not step)]
        stride = math.ceil(len(starts) * (len(self.calls) + len(starts)) / _REPLAYED_CALLS_MAX)
        for start in starts[::stride]:
            yield Replay(self, verdict.action, start)
        if has_ended:
            yield from (Replay(self, verdict.action, 0, delayed) for delayed in (0, 1))


class Replay:
    """Starts after `start` states were written. To reveal races, the even or odd calls can be `delayed`."""

    def __init__(self, history: History, action: str, start: int, delayed: int | None = None) -> None:
        self._history = history
        self._action = action
        self._start = start
        self._delayed = delayed
        self._calls: set[str] = set()
        self._difference = ""
        self._saved_by_step: dict[str, list[Json]] = {}
        for state, step in history.states[start:]:
            self._saved_by_step.setdefault(step, []).append(state)

    def prepare(self, item: Item[Any], signals: list[Json]) -> None:
        states = [state for state, _ in self._history.states[: self._start]]
        listing = {"items": [*signals, *self._history.outcomes.values(), *states]}
        to_queue = item._attempt.send

        def send(call: str, fields: Json) -> Future[Json]:
            if fields.get("of_failed_job"):
                return to_queue(call, fields)
            return answered(listing if call == "queue.checkpoints" else fields)

        item._attempt.send = send
        item._attempt.observer, item._attempt.gather = self, ""
        item._attempt.is_comparison = True

    async def reached(self, call: StepCall, name: str) -> None:
        stored_name = call.stored_name(name)
        if stored_name not in self._history.calls:
            self._stop(call, f"reaches {_shown(stored_name)}, which the job has skipped")
        with call.attempt.lock:
            is_delayed = len(self._calls) % 2 == self._delayed
            self._calls.add(stored_name)
            for state in self._saved_by_step.pop(stored_name, ()):
                call.journal.put((state["name"], False), state)
        if is_delayed and self._history.is_other_thread():
            time.sleep(_DELAY_SECONDS)
        elif is_delayed and not call.blocking:
            for _ in range(_DELAY_TURNS):
                await asyncio.sleep(0)

    def function_of(self, call: StepCall, name: str, function: Function) -> Function:
        def repeat_error() -> None:
            if (stored_name := call.stored_name(name)) in self._history.errors:
                raise self._history.errors[stored_name]
            self._stop(call, f"runs {_shown(stored_name)} again, which was interrupted")

        return repeat_error

    def _stop(self, call: StepCall, difference: str) -> None:
        self._difference = self._difference or difference
        call.reject(difference)

    def check(self, replayed: Verdict) -> None:
        if difference := self._difference or self._other_difference(replayed):
            states = self._history.states[: self._start]
            how = (
                f"restarts after storing {_shown(states[-1][0]['name'])}"
                if states
                else "runs straight through"
            )
            raise AssertionError(f"a replay differs: if the handler {how}, it {difference}; {_ADVICE}")

    def _other_difference(self, replayed: Verdict) -> str:
        if replayed.action != self._action and replayed.error:
            return f"fails ({replayed.error})"
        for name, states in self._history.calls.items():
            if states >= self._start and name not in self._calls:
                return f"skips {_shown(name)}"
        return "" if replayed.action == self._action else f"ends with the action {replayed.action!r}"


def _shown(stored_name: str) -> str:
    return repr(stored_name.removeprefix(ROUND_PREFIX).removeprefix(LOOP_PREFIX))
