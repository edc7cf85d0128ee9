"""Registers failure handlers in the definition of their queue when a worker starts."""

import json
from collections.abc import Collection, Mapping

from .._base import Json
from .._base.errors import QueratorError
from .._base.log import warn
from .._transport.connection import MakeCall

HANDLER_SUFFIX = ".on_failure"


async def register(call: MakeCall, queue: str, finals: Mapping[str, bool], info: Json | None) -> None:
    """Raises unless the queue is known to have the handlers. `info` is `None` if it could not be read."""
    stored = _by_kind(info)
    wanted = {kind: (kind + HANDLER_SUFFIX, final) for kind, final in finals.items()}
    if not (changed := {kind: each for kind, each in wanted.items() if stored.get(kind) != each}):
        return
    entries = [{"kind": kind, "final": finals[kind]} for kind in changed]
    try:
        await call("queues.put", {"queue_name": queue, "failure_handlers": entries})
    except QueratorError as error:
        if error.temporary:
            raise
        message = f"cannot register the failure handlers of the queue {queue!r}: {error}"
        raise QueratorError(message + _advice(error, entries), error.code, details=error.details) from None
    for kind in sorted(changed.keys() & stored.keys()):
        message = "the worker changed a failure handler"
        warn(message, queue=queue, kind=kind, old=stored[kind], new=changed[kind])


def warn_of_unserved(queue: str, kinds: Collection[str], info: Json | None) -> None:
    """The handlers stay registered, because a newer worker may have added them in a rolling deploy."""
    stored = _by_kind(info).items()
    if unserved := [handler for kind, (handler, _) in stored if kind in kinds and handler not in kinds]:
        message = "this worker lacks failure handlers that the queue has for its tasks"
        warn(f"{message}; import them, or apply remove: true", queue=queue, handlers=unserved)


def _by_kind(info: Json | None) -> dict[str, tuple[str, bool]]:
    entries = (info or {}).get("failure_handlers", ())
    return {each.get("kind", ""): (each["handler"], each.get("final", False)) for each in entries}


def _advice(error: QueratorError, entries: list[Json]) -> str:
    if error.code == 403:
        return (
            "; give the API key the permissions queue.create and queue.update, or give it queue.stats and "
            f"add this to the queue in the file for querator apply: failure_handlers: {json.dumps(entries)}"
        )
    return ""
