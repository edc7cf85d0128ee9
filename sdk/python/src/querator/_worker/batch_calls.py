"""Decides which items each call of a batch handler gets, and what becomes of them. It does no I/O.

If a call with the items a, b, c and d raises because of d, the calls are abcd, ab, cd, c and d. Only d fails.
Items are identified by their position in the batch.
"""

from collections.abc import Callable, Iterable, Sequence
from typing import Any, cast

from .._base.telemetry import Carrier
from .._base.verdicts import Verdict, hold_seconds
from .._steps.item import Item
from .batch_item import BatchItem
from .handlers import Result

COMPLETED = Result()
RELEASED = Result(Verdict("release"))

_TIME_OUTS_MAX = 11
"""Halving needs this many calls to find one item among 1,000."""


class BatchCall:
    """One call of a handler. Two threads read its dicts, so they are replaced and never changed in place."""

    def __init__(self, items: dict[int, BatchItem], is_first: bool) -> None:
        self.items = items
        self.is_first = is_first
        """A later call has new copies of the items."""
        self.refused: dict[int, Result] = {}
        """The outcomes of the items that the handler cannot take."""
        self.marks: dict[int, Result] = {}

    def refuse(self, refused: dict[int, Result]) -> None:
        """Keeps these items, and the later items of their groups, from the handler."""
        blocked, kept = set(), {}
        for position, item in self.items.items():
            if position in refused:
                blocked.add((item.tenant, item.group))
            elif not item.group or (item.tenant, item.group) not in blocked:
                kept[position] = item
        self.refused, self.items = refused, kept


class BatchCalls:
    """The calls and outcomes of one batch. Owned by the thread that starts the calls."""

    def __init__(self, items: Sequence[Item[Any]]) -> None:
        self.count = 0
        """How many calls were made."""
        self.trace: Carrier = {}
        """The span of the latest call."""
        self.on_hold: Callable[[int, float], object] | None = None
        """Gets the partition and the seconds as soon as an outcome asks for a hold."""
        self._items = cast(list[BatchItem], list(items))
        self._data = [item.data for item in items]
        self._outcomes: dict[int, Result] = {}
        self._pending: list[Sequence[int]] = [range(len(items))]
        """The items of the calls to come. The next call is last."""
        self._blocked_after: dict[tuple[str, str], int] = {}
        """For each group, its first item that will not be completed."""
        self._time_outs = 0

    def next_call(self) -> BatchCall | None:
        while self._pending:
            positions = self._pending.pop()
            if self._outcomes:
                positions = [
                    each for each in positions if each not in self._outcomes and not self._waits(each)
                ]
            if not positions:
                continue
            self.count += 1
            if self.count > 1:
                for position in positions:
                    self._items[position] = self._items[position]._for_next_call(self._data[position])
            return BatchCall({each: self._items[each] for each in positions}, is_first=self.count == 1)
        return None

    def end(self, call: BatchCall, result: Result) -> None:
        """Gives the items of an ended call their outcomes, or plans a call for each half of them."""
        self.end_without_outcome(call, result.trace)
        positions, verdict = list(call.items), result.verdict
        if verdict.action == "complete":
            self._outcomes.update(dict.fromkeys(positions, COMPLETED))
            for position, mark in call.marks.items():
                self.decide([position], mark)
            if held := {self._items[at].partition for at, mark in call.marks.items() if mark.verdict.hold}:
                self.release_open(lambda position: self._items[position].partition in held)
        elif verdict.action == "release" or verdict.delay is not None:
            self.decide(self._open(), result)
        elif len(positions) == 1:
            self.decide(positions, result)
        else:
            middle = (len(positions) + 1) // 2
            self._pending += positions[middle:], positions[:middle]

    def end_without_outcome(self, call: BatchCall, trace: Carrier) -> None:
        """Ends a call that was interrupted. Only the items that it has refused get an outcome."""
        self.trace = trace
        for position, refusal in call.refused.items():
            self.decide([position], refusal)

    def end_timed_out(self, call: BatchCall, result: Result) -> None:
        """Like `end`, but ends the batch after several time-outs, because every call may hang."""
        self.end(call, result)
        self._time_outs += 1
        if self._time_outs >= _TIME_OUTS_MAX:
            self._pending.clear()

    def decide(self, positions: Iterable[int], result: Result) -> None:
        """Gives items an outcome other than completion, which replaces any earlier one."""
        for position in positions:
            self._outcomes[position] = result
            item = self._items[position]
            if result.verdict.hold and self.on_hold:
                self.on_hold(item.partition, hold_seconds(result.verdict))
            if item.group:
                group = item.tenant, item.group
                self._blocked_after[group] = min(position, self._blocked_after.get(group, position))

    def release_open(self, is_wanted: Callable[[int], bool]) -> None:
        """Keeps items that have no outcome yet from all further calls."""
        self.decide(filter(is_wanted, self._open()), RELEASED)

    def outcomes(self) -> list[Result]:
        """Ends the batch, and returns an outcome for each item. Those that have none yet are released."""
        if len(self._outcomes) < len(self._items):
            self.decide(self._open(), RELEASED)
        outcomes = [self._outcomes[each] for each in range(len(self._items))]
        if self._blocked_after:
            return [RELEASED if self._waits(position) else each for position, each in enumerate(outcomes)]
        return outcomes

    def _open(self) -> list[int]:
        return [each for each in range(len(self._items)) if each not in self._outcomes]

    def _waits(self, position: int) -> bool:
        """Whether the item must wait for an earlier item of its group."""
        item = self._items[position]
        return self._blocked_after.get((item.tenant, item.group), position) < position
