"""Gathers the produces of several threads into one call, without a background thread.

The first caller for a queue sends its own items. Callers that arrive meanwhile wait in line. When the sender
has its result, it wakes the first caller in line, which sends the items of all that wait.
"""

import threading
import time
from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import cast

from .._base.errors import QueratorError
from .._transport.blocking_connection import BlockingConnection, finish
from .._transport.connection import Call
from .batching import WAITING_MAX, Entry, may_blame_one, overloaded, take
from .items import Produced
from .producing import CALL_BYTES_MAX, Share, entry_of, produce_call, send_produce

_REJOIN_SECONDS_MAX = 0.002


class _Caller:
    """A thread inside `produce`. It uses plain locks, which are cheap and which gevent replaces."""

    __slots__ = ("awake", "gone", "result", "wake")

    def __init__(self) -> None:
        self.result: list[Produced] | Exception | None = None
        self.gone = False
        self.wake = threading.Lock()
        """Released when the caller has a result or is to send."""
        self.awake = threading.Lock()
        """Released when the caller leaves."""
        self.wake.acquire()
        self.awake.acquire()

    def cancelled(self) -> bool:
        return self.gone

    def set_result(self, result: list[Produced] | Exception) -> None:
        self.result = result

    set_exception = set_result


_Entry = Entry[Share, list[Produced], _Caller]


@dataclass
class _Batch:
    entries: list[_Entry]
    call: Call | None = None
    """Kept, so that another caller can repeat it under the same idempotency key."""


@dataclass
class _Line:
    """The callers for one queue. Only `sender` changes `batches`."""

    sender: _Caller
    batches: deque[_Batch] = field(default_factory=deque)
    waiting: deque[_Entry] = field(default_factory=deque)

    def next_sender(self) -> _Caller | None:
        for entries in (*(batch.entries for batch in self.batches), self.waiting):
            for entry in entries:
                if not entry.answer.gone:
                    return entry.answer
        return None


class ThreadProducer:
    """Keeps one call under way for each queue. `_lock` guards the lines, and is never held during I/O."""

    def __init__(self, connection: BlockingConnection, timeout: float) -> None:
        self._connection = connection
        # The deadline of a call is that of its last item, which may have joined one timeout later.
        self._wait_seconds = 2 * timeout + 1
        self._lock = threading.Lock()
        self._lines: dict[str, _Line] = {}
        self._answered: deque[_Caller] = deque(maxlen=1000)

    def produce(self, share: Share) -> list[Produced]:
        caller = _Caller()
        try:
            line = self._join(share, caller)
            if line.sender is not caller and not caller.wake.acquire(timeout=self._wait_seconds):
                raise QueratorError(f"another thread's call for '{share.queue}' did not end", 0, "unknown")
            while caller.result is None:
                self._send_next(line, caller)
        finally:
            self._leave(share.queue, caller)
        if isinstance(caller.result, Exception):
            raise caller.result
        return caller.result

    def produce_alone(self, share: Share) -> list[Produced]:
        """Takes no lock and waits for no other caller."""
        return finish(send_produce(self._connection, produce_call(self._connection, [share]), [share]))[0]

    def _join(self, share: Share, caller: _Caller) -> _Line:
        entry = entry_of(share, caller)
        with self._lock:
            line = self._lines.get(share.queue)
            if line is None:
                line = self._lines[share.queue] = _Line(caller)
            elif len(line.waiting) >= WAITING_MAX:
                raise overloaded(share.queue)
            line.waiting.append(entry)
        return line

    def _leave(self, queue: str, caller: _Caller) -> None:
        """Also runs when the caller is interrupted, as by Ctrl-C or `gevent.Timeout`."""
        with self._lock:
            caller.gone = True
            if (line := self._lines.get(queue)) and line.sender is caller:
                if successor := line.next_sender():
                    line.sender = successor
                    successor.wake.release()
                else:
                    del self._lines[queue]
        caller.awake.release()

    def _send_next(self, line: _Line, sender: _Caller) -> None:
        if not line.batches:
            self._let_callers_rejoin()
            with self._lock:
                line.batches.append(_Batch(take(line.waiting, CALL_BYTES_MAX)))
        batch = line.batches[0]
        entries, shares = batch.entries, [entry.value for entry in batch.entries]
        if batch.call:
            batch.call.uncertain = True  # Its first sender was interrupted.
        batch.call = batch.call or produce_call(self._connection, shares)
        results: Sequence[list[Produced] | QueratorError]
        try:
            results = finish(send_produce(self._connection, batch.call, shares))
        except QueratorError as error:
            if (half := len(entries) // 2) and may_blame_one(error):
                line.batches[0] = _Batch(entries[half:])
                line.batches.appendleft(_Batch(entries[:half]))
                return
            results = cast(Sequence[list[Produced] | QueratorError], [error] * len(entries))
        line.batches.popleft()
        for entry, result in zip(entries, results, strict=True):
            entry.answer.result = result
            if entry.answer is not sender and not entry.answer.gone:
                self._answered.append(entry.answer)
                entry.answer.wake.release()

    def _let_callers_rejoin(self) -> None:
        """Yields the GIL to the threads that just got a result, so that their next items join this call."""
        deadline = time.monotonic() + _REJOIN_SECONDS_MAX
        while self._answered:
            with self._lock:
                caller = self._answered.popleft() if self._answered else None
            if caller and not caller.gone:
                caller.awake.acquire(timeout=max(deadline - time.monotonic(), 0))
