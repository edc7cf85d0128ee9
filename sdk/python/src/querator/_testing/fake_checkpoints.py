"""The checkpoints of one job, as a node stores them, for the test helpers."""

from collections import Counter
from concurrent.futures import Future
from datetime import UTC, datetime

from .._base import Json
from .._base.errors import QueratorError
from .._client.node_checks import RefusedError, require
from .._steps.checkpoints import BYTES_MAX, NAME_BYTES_MAX, RECORDS_MAX, Key, size_of

LEASE_FIELDS = {"has_checkpoints": True}
"""What a node adds to a leased item in a queue with `keep`."""


class FakeCheckpoints:
    """Its owner serializes the calls."""

    def __init__(self) -> None:
        self.stored: dict[Key, Json] = {}
        # Sent signals and the records of workers have separate allowances.
        self._counts: Counter[bool] = Counter()
        self._bytes: Counter[bool] = Counter()

    def write(self, fields: Json, signal: bool = False, now: float = 0) -> Json:
        """Executes `queue.checkpoint` or `queue.signal`."""
        name, number, loop = fields["name"], fields.get("round", 0), fields.get("loop", "")
        require(0 < len(name.encode()) <= NAME_BYTES_MAX, "name is invalid; must have 1 to 256 bytes")
        key = (name, signal or fields.get("timed_out", False))
        old = self.stored.get(key, {})
        if loop:
            self._require_round(loop, number)
        if old and not loop and number > old["round"] and not old["finished"]:
            self._require_round(name, number - 1)
            for each in [each for each, record in self.stored.items() if record["loop"] == name]:
                self._counts[False] -= 1
                self._bytes[False] -= size_of(self.stored.pop(each))
        elif old and not fields.get("replace"):
            return old
        self._reserve(signal, size_of(fields) - size_of(old), is_new=not old)
        flags = {flag: fields.get(flag, False) for flag in ("rejected", "timed_out", "finished")}
        self.stored[key] = {
            "name": name,
            "value": fields.get("value", ""),
            "signal": key[1],
            "loop": loop,
            "round": number,
            "at": datetime.fromtimestamp(now, UTC).isoformat(),
            **flags,
        }
        return {**self.stored[key], "created": True}

    def _require_round(self, loop: str, number: int) -> None:
        record = self.stored.get((loop, False), {})
        require(
            record.get("round") == number and not record["finished"],
            f"round is invalid; the loop is not in round {number}",
        )

    def _reserve(self, signal: bool, growth: int, is_new: bool) -> None:
        require(
            not is_new or self._counts[signal] < RECORDS_MAX,
            "name is invalid; an item can have up to 10,000 checkpoints",
            limit="checkpoints",
        )
        # The step that crosses the limit is stored, because it has already run.
        needed = growth if signal else 1
        require(
            growth <= 0 or self._bytes[signal] + needed <= BYTES_MAX,
            "value is invalid; the checkpoints of an item can have up to 16 MiB",
            limit="bytes",
        )
        self._counts[signal] += is_new
        self._bytes[signal] += growth

    def send(self, call: str, fields: Json, now: float = 0) -> Future[Json]:
        """Executes a call of a step."""
        if call == "queues.info":
            return answered({})
        if call == "queue.checkpoints":
            return answered({"items": list(self.stored.values())})
        try:
            return answered(self.write(fields, now=now))
        except RefusedError as error:
            raise QueratorError(str(error), 400, details=error.details) from None


def answered(answer: Json) -> Future[Json]:
    future: Future[Json] = Future()
    future.set_result(answer)
    return future
