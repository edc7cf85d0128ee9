"""What one attempt knows about its job's checkpoints. The stored names are the same in all SDKs."""

import hashlib
import itertools
from asyncio import AbstractEventLoop
from concurrent.futures import Future
from dataclasses import dataclass, field
from threading import Thread
from typing import TYPE_CHECKING, Any

from .._base import Json
from .earlier_steps import EarlierStep, Trail

if TYPE_CHECKING:
    from .replay_order import Turns
    from .step_call import RunningStep
    from .step_errors import StepErrors
    from .unread_rejections import ThreadRejection

Key = tuple[str, bool]
"""The name of a checkpoint, and whether it is a signal."""

NAME_BYTES_MAX = 256
RECORDS_MAX = 10_000
BYTES_MAX = 16 << 20
LOOP_PREFIX = "querator:loop:"
ROUND_PREFIX = "querator:round:"
ATTEMPTS_PREFIX = "querator:attempts:"
UNREADABLE = "querator:unreadable"
UNREACHED = "querator:unreached"
ACCEPTED = "querator:accepted"
PLACES = "querator:places"
DJANGO_HISTORY = "django.tasks"
FRESH = "fresh"
"""Marks a record in the journal that this attempt has written."""


def prefixed(prefix: str, name: str) -> str:
    """The name of a record that belongs to a step. A name that would be too long is hashed."""
    whole = (prefix + name).encode()
    return prefix + (name if len(whole) <= NAME_BYTES_MAX else hashlib.sha256(whole).hexdigest())


def key_of_step(origin: str, undone_runs: int, round_label: str, name: str) -> str:
    """A final failure handler may have revoked the keys of a run, so the next run gets new ones."""
    run = f"{origin}.{undone_runs}" if undone_runs else origin
    return f"{run}/{round_label}/{name}" if round_label else f"{run}/{name}"


def require_name(name: str, bytes_max: int = NAME_BYTES_MAX) -> None:
    """A name that the node refuses must be noticed before its step has had an effect."""
    if not isinstance(name, str) or not name.strip() or "\0" in name or len(name.encode()) > bytes_max:
        raise ValueError(f"the name of a step or signal must be 1 to {bytes_max} bytes of text, not {name!r}")


def is_sent(record: Json | None) -> bool:
    """Whether it is a signal that somebody has sent, as opposed to a record that a worker has written."""
    return bool(record and record.get("signal") and not record.get("timed_out"))


def size_of(record: Json) -> int:
    return len(record.get("value", "").encode())


@dataclass(eq=False)
class Round:
    """One round of a loop."""

    journal: Journal
    loop: str
    number: int
    older_threads: frozenset[Thread] | None
    """Any other thread belongs to the loop. With `None`, a thread's context is the only evidence."""
    ended: bool = False
    keys: set[Key] = field(default_factory=set)
    """The names that the round has used."""

    @property
    def label(self) -> str:
        return f"{self.loop}/{self.number}"


class Journal:
    """The attempt's lock guards changes. A job without steps has no journal."""

    def __init__(self, errors: StepErrors) -> None:
        self.errors = errors
        self.pages: dict[str, Future[Json]] = {}
        """Concurrent steps share the calls that list the checkpoints."""
        self.records: dict[Key, Json] = {}
        self.positions: dict[Key, int] = {}
        """The places of the records in the order of their first writes, in which a node lists them too."""
        self.trail = Trail()
        self.uses_threads = False
        self.turns: dict[AbstractEventLoop, Turns] = {}
        self.names: dict[Key, bool] = {}
        """The names that this attempt has used, and whether each can be used again."""
        self.refused_signals: dict[str, str] = {}
        """Why each signal does not fit its type."""
        self.unrecorded_signals: list[str] = []
        """The signals that have fitted their types, until a step records that."""
        self.gathers: set[str] = set()
        """The gathers that the handler has called, even if the job was already waiting."""
        self.gathers_in_threads = False
        self.round: Round | None = None
        """The round of the loop that is running."""
        self.unstored_steps = 0
        self.saved_types: dict[str, Any] = {}
        """By name, the types that the handler has declared in `saved`."""
        self.blocking_step: tuple[RunningStep, list[Thread]] | None = None
        """The step that the handler's own thread is running, and the threads that are older than it."""
        self.running_steps: dict[RunningStep, None] = {}
        """The oldest comes first."""
        self.thread_rejections: dict[RunningStep | Round | None, list[ThreadRejection]] = {}
        """The rejections that were raised in other threads, by the step or round that must read them."""
        self._next_position = itertools.count()
        self._written_count = 0
        self._written_bytes = 0
        self._by_round: dict[tuple[str, int], set[Key]] = {}

    def put(self, key: Key, record: Json) -> None:
        self._count(self.records.get(key), -1)
        self._count(record, 1)
        if key not in self.positions:
            self.positions[key] = next(self._next_position)
        self.records[key] = record
        if record.get("loop"):
            self._by_round.setdefault((record["loop"], record["round"]), set()).add(key)

    def put_earlier(self, record: Json) -> None:
        """Adds a record with which the attempt begins."""
        self.put(key := (record["name"], record.get("signal", False)), record)
        loop = record.get("loop", "").removeprefix(LOOP_PREFIX)
        name = key[0].removeprefix(f"{ROUND_PREFIX}{loop}/{record['round']}/") if loop else key[0]
        self.trail.add(EarlierStep(name, self.positions[key], record))

    def reach(self, stored_name: str) -> None:
        self.trail.reach(self.positions.get((stored_name, False), -1))

    def keys_of(self, scope: Round) -> set[Key]:
        return self._by_round.get((LOOP_PREFIX + scope.loop, scope.number), set())

    def forget(self, finished: Round) -> None:
        assert finished.ended, "a round's records are needed until it has ended"
        for key in self._by_round.pop((LOOP_PREFIX + finished.loop, finished.number), ()):
            self._count(self.records.pop(key), -1)
            self.trail.reach(self.positions.pop(key))
        for key in finished.keys:
            self.names.pop(key, None)

    def is_full(self) -> bool:
        return self._written_count + self.unstored_steps >= RECORDS_MAX or self._written_bytes >= BYTES_MAX

    def _count(self, record: Json | None, sign: int) -> None:
        if record and not is_sent(record):
            self._written_count += sign
            self._written_bytes += sign * size_of(record)
            assert min(self._written_count, self._written_bytes) >= 0, "a record was subtracted twice"
