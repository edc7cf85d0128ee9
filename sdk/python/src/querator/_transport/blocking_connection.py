"""Makes the calls of `Client` in the caller's thread, without an event loop."""

import inspect
import time
from collections.abc import Coroutine
from typing import Any, cast

import httpx

from .blocking_http import BlockingTransport
from .connection import Connection
from .http_messages import Request, Response
from .httpx_adapters import BridgedHttpxTransport, HttpxTransport
from .settings import Settings


def finish[T](work: Coroutine[Any, Any, T]) -> T:
    """Runs a coroutine that blocks instead of suspending. This lets both clients share their retry logic."""
    try:
        work.send(None)
    except StopIteration as ended:
        return cast(T, ended.value)
    work.close()
    raise RuntimeError("a blocking call tried to wait for an event loop")


class BlockingConnection(Connection):
    """Its coroutines never suspend; run them with `finish`. Thread-safe."""

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        self._http = _blocking_transport(settings)

    async def close(self) -> None:
        self._http.close()

    async def _fetch(self, request: Request) -> Response:
        return self._http.fetch(request)

    async def _pause(self, seconds: float) -> None:
        time.sleep(seconds)


def _blocking_transport(settings: Settings) -> BlockingTransport | HttpxTransport | BridgedHttpxTransport:
    given = settings.transport
    if given is None:
        return BlockingTransport(settings.tls)
    if not isinstance(given, httpx.BaseTransport) or (
        isinstance(given, httpx.AsyncBaseTransport) and _may_suspend(given)
    ):
        return BridgedHttpxTransport(given)
    return HttpxTransport(given)


def _may_suspend(transport: httpx.AsyncBaseTransport) -> bool:
    """Whether the user has added async code to a transport that has both interfaces, such as `FakeQueue`."""
    if isinstance(transport, httpx.MockTransport):
        handler = transport.handler
        if inspect.iscoroutinefunction(handler) or inspect.iscoroutinefunction(type(handler).__call__):
            return True
    methods = {"handle_request", "handle_async_request"}
    latest = next(vars(each) for each in type(transport).__mro__ if methods & vars(each).keys())
    return "handle_request" not in latest
