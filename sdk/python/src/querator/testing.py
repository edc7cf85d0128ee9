"""Tests for your handlers and producers."""

import asyncio
import os
import shutil
import socket
import subprocess
import tempfile
import time
import uuid
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, cast

import httpx

from ._base import Json
from ._base.parts import Page, Part, Parts, read_value
from ._base.telemetry import Telemetry
from ._base.verdicts import Verdict
from ._client.items import NewItem, write_item
from ._client.node_checks import RefusedError, check_output
from ._client.outbox import OutboxRow, read_row
from ._steps.item import Item
from ._tasks.task import TaskItem
from ._tasks.tasks import Tasks
from ._testing.fake_batches import in_batches, outcomes_of, outcomes_of_async
from ._testing.fake_checkpoints import LEASE_FIELDS, FakeCheckpoints
from ._testing.fake_queue import FakeQueue, payload_bytes
from ._testing.simulation import Simulation
from ._values.payloads import to_json
from ._worker.batch_handlers import BatchHandlers
from ._worker.handlers import BatchHandler, Handler, Handlers, Middleware, Result
from ._worker.worker import Worker

__all__ = [
    "FakeQueue",
    "Simulation",
    "local_node",
    "run_batch",
    "run_batch_async",
    "run_item",
    "run_item_async",
]

_START_SECONDS = 120
_STOP_SECONDS = 10


def run_item(
    handler: Handler | Mapping[str, Handler] | Worker | Tasks,
    payload: object,
    *,
    attempts: int = 1,
    middleware: Sequence[Middleware] = (),
    queue: str | None = None,
    step: int = 0,
    memo: object = None,
    parts: Sequence[Part] = (),
    checkpoints: Mapping[str, object] | None = None,
    signals: Mapping[str, object] | None = None,
) -> Verdict:
    """Runs a plain or async handler as a worker would, without a network.

    The payload is encoded and decoded on the way. It can also be a `NewItem`, the `item` of a task, or an
    outbox row. Pass a `Worker` or `Tasks` as `handler` to use its routing and middleware. The item then comes
    from `queue`, by default from the queue of its task or row, or else from the worker's first queue.

    To test a later step, pass `step`, `memo` and the `parts` that have ended. The verdict's `output` is the
    `Done` or `Split` that the handler returned. `checkpoints` and `signals` are the values that the job has
    stored, by name. A handler that waits gets the action `split`. A `Simulation` runs a job to its end,
    and also runs failure handlers.
    """
    handlers, item = _prepared(handler, middleware, payload, attempts, queue)
    _continue(item, step, memo, parts)
    _store(item, checkpoints or {}, signals or {})
    return handlers.limited(item, _checked(handlers.run(item, asyncio.run)))


async def run_item_async(
    handler: Handler | Mapping[str, Handler] | Worker | Tasks,
    payload: object,
    *,
    attempts: int = 1,
    middleware: Sequence[Middleware] = (),
    queue: str | None = None,
    step: int = 0,
    memo: object = None,
    parts: Sequence[Part] = (),
    checkpoints: Mapping[str, object] | None = None,
    signals: Mapping[str, object] | None = None,
) -> Verdict:
    """`run_item` for async tests."""
    handlers, item = _prepared(handler, middleware, payload, attempts, queue)
    _continue(item, step, memo, parts)
    _store(item, checkpoints or {}, signals or {})
    return handlers.limited(item, _checked(await handlers.run_async(item)))


def run_batch(
    handler: BatchHandler | Mapping[str, BatchHandler] | Worker,
    payloads: Iterable[object],
    *,
    attempts: int = 1,
    queue: str | None = None,
) -> list[Verdict]:
    """Runs a plain or async batch handler as a worker would, and returns a verdict for each payload.

    Each payload can also be a `NewItem`. All items of one handler form one batch, whatever the worker's
    `batch_size` is. If the handler raises, it is called again with each half. `run_item` explains `queue`.
    """
    handlers, items = _prepared_batch(handler, payloads, attempts, queue)
    outcomes: dict[Item[Any], Result] = {}
    for batch in _by_handler(handlers, items):
        outcomes.update(zip(batch, outcomes_of(handlers, batch), strict=True))
    return [outcomes[item].verdict for item in items]


async def run_batch_async(
    handler: BatchHandler | Mapping[str, BatchHandler] | Worker,
    payloads: Iterable[object],
    *,
    attempts: int = 1,
    queue: str | None = None,
) -> list[Verdict]:
    """`run_batch` for async tests."""
    handlers, items = _prepared_batch(handler, payloads, attempts, queue)
    outcomes: dict[Item[Any], Result] = {}
    for batch in _by_handler(handlers, items):
        outcomes.update(zip(batch, await outcomes_of_async(handlers, batch), strict=True))
    return [outcomes[item].verdict for item in items]


def _prepared_batch(
    handler: BatchHandler | Mapping[str, BatchHandler] | Worker,
    payloads: Iterable[object],
    attempts: int,
    queue: str | None,
) -> tuple[BatchHandlers, list[Item[Any]]]:
    if isinstance(handler, Worker):
        handlers = handler._handlers
    else:
        handlers = BatchHandlers([Telemetry("", queue or "test")])
        handlers.add_all(handler)
    if not isinstance(handlers, BatchHandlers):
        raise TypeError("this worker has no batch_size; test it with run_item")
    if queue and queue not in handlers.queues:
        raise ValueError(f"the worker has only the queues {handlers.queues}")
    written = (write_item(each if isinstance(each, NewItem) else NewItem(each)) for each in payloads)
    return handlers, [_leased(handlers, fields, attempts, queue) for fields in written]


def _by_handler(handlers: Handlers, items: list[Item[Any]]) -> list[list[Item[Any]]]:
    return in_batches(items, lambda item: (handlers.route(item.queue, item.kind), len(items)))


def _checked(result: Result) -> Verdict:
    """An output that a node would refuse fails the attempt, as in a worker."""
    try:
        if result.verdict.output is not None:
            check_output(result.output)
    except RefusedError as error:
        return Verdict("retry", error=str(error), cause=error)
    return result.verdict


def _prepared(
    handler: Handler | Mapping[str, Handler] | Worker | Tasks,
    middleware: Sequence[Middleware],
    payload: object,
    attempts: int,
    queue: str | None,
) -> tuple[Handlers, Item[Any]]:
    if isinstance(payload, dict) and payload.keys() == OutboxRow.__required_keys__:
        fields, queue = read_row(cast(OutboxRow, payload)), queue or payload["queue"]
    else:
        fields = write_item(payload if isinstance(payload, NewItem) else NewItem(payload))
    if isinstance(payload, TaskItem):
        queue = queue or payload.queue
    if isinstance(handler, Tasks):
        handler, middleware = handler.worker(middleware=middleware), ()
    if isinstance(handler, Worker):
        handlers = handler._handlers
        if isinstance(handlers, BatchHandlers):
            raise TypeError("this worker has a batch_size; test it with run_batch")
        if middleware or (queue and queue not in handlers.queues):
            raise ValueError(f"a worker has its own middleware, and only the queues {handlers.queues}")
    else:
        handlers = Handlers([Telemetry("", queue or "test")], middleware)
        handlers.add_all(handler)
    return handlers, _leased(handlers, {**fields, **LEASE_FIELDS}, attempts, queue)


def _leased(handlers: Handlers, fields: Json, attempts: int, queue: str | None) -> Item[Any]:
    item = handlers.read_item(
        queue or handlers.queues[0], 0, {**fields, "id": uuid.uuid4().hex, "attempts": attempts}
    )
    item.data = payload_bytes(fields)
    item._in_test = True
    return item


def _continue(item: Item[Any], step: int, memo: object, parts: Sequence[Part]) -> None:
    def fetch(pivot: int) -> Future[Page]:
        page: Future[Page] = Future()
        written = [{**vars(each), "part": each.number, "result": to_json(each.result)} for each in parts]
        page.set_result({"items": [each for each in written if each["part"] >= pivot]})
        return page

    completed = sum(each.ok for each in parts)
    item.step, item.memo = step, read_value(to_json(memo))
    item.parts = Parts(len(parts), completed, len(parts) - completed, fetch)


def _store(item: Item[Any], steps: Mapping[str, object], signals: Mapping[str, object]) -> None:
    checkpoints = FakeCheckpoints()
    for values, is_signal in ((steps, False), (signals, True)):
        for name, value in values.items():
            checkpoints.write({"name": name, "value": to_json(value)}, is_signal)
    item._attempt.send = checkpoints.send


@contextmanager
def local_node(command: str | None = None) -> Iterator[str]:
    """Runs a real node that keeps its items in memory: `with local_node() as url`.

    `command` is the server's program. Default: `QUERATOR_COMMAND`, else `querator` on the PATH.
    """
    command = command or os.environ.get("QUERATOR_COMMAND") or "querator"
    program = shutil.which(command)
    if program is None:
        raise FileNotFoundError(f"{command!r} was not found; set QUERATOR_COMMAND to the server's program")
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    # Settings of the developer's own node must not apply.
    environment = {name: value for name, value in os.environ.items() if not name.startswith("QUERATOR_")}
    arguments = [os.path.abspath(program), "--storage", "memory", "--listen", address]
    with (
        tempfile.TemporaryDirectory() as folder,
        Path(folder, "log").open("w") as log,
        subprocess.Popen(
            arguments, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
        ) as node,
    ):
        try:
            if not _gets_ready(node, f"http://{address}"):
                raise RuntimeError(f"the node did not start:\n{Path(folder, 'log').read_text()}")
            yield f"http://{address}"
        finally:
            node.terminate()
            with suppress(subprocess.TimeoutExpired):
                node.wait(_STOP_SECONDS)
            node.kill()


def _gets_ready(node: subprocess.Popen[bytes], url: str) -> bool:
    deadline = time.monotonic() + _START_SECONDS
    with httpx.Client(trust_env=False) as http:
        while node.poll() is None and time.monotonic() < deadline:
            with suppress(httpx.TransportError):  # It does not listen yet.
                if http.get(f"{url}/health/ready").is_success:
                    return True
            time.sleep(0.05)
    return False
