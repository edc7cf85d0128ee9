"""The checkpoints of one job, as a node stores them, for the test helpers."""

from concurrent.futures import Future

from ._attempt import Key
from ._connection import Json
from ._errors import QueratorError
from ._node_checks import RefusedError, require

_CHECKPOINTS_MAX = 10_000
_BYTES_MAX = 16 << 20


class FakeCheckpoints:
    """Its owner serializes the calls."""

    def __init__(self) -> None:
        self.stored: dict[Key, Json] = {}
        self._bytes = 0

    def write(self, fields: Json, signal: bool = False) -> Json:
        """Executes `queue.checkpoint` or `queue.signal`."""
        name, value, timed_out = fields["name"], fields.get("value", ""), fields.get("timed_out", False)
        require(0 < len(name.encode()) <= 256, "name is invalid; must have 1 to 256 bytes")
        key = (name, signal or timed_out)
        if (old := self.stored.get(key, {})) and not fields.get("replace"):
            return old
        size = self._bytes + len(value.encode()) - len(old.get("value", "").encode())
        require(
            old or len(self.stored) < _CHECKPOINTS_MAX,
            "name is invalid; an item can have up to 10,000 checkpoints",
        )
        require(size <= _BYTES_MAX, "value is invalid; the checkpoints of an item can have up to 16 MiB")
        self._bytes = size
        self.stored[key] = {
            "name": name,
            "value": value,
            "signal": key[1],
            "rejected": fields.get("rejected", False),
            "timed_out": timed_out,
        }
        return {**self.stored[key], "created": True}

    def send(self, call: str, fields: Json) -> "Future[Json]":
        """Executes a call of a step."""
        if call == "queue.checkpoints":
            return answered({"items": list(self.stored.values())})
        try:
            return answered(self.write(fields))
        except RefusedError as error:
            raise QueratorError(str(error), 400) from None


def answered(answer: Json) -> "Future[Json]":
    future: Future[Json] = Future()
    future.set_result(answer)
    return future
