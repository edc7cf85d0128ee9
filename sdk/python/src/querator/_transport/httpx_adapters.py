"""Adapts the httpx transports that users pass to a client."""

import asyncio
import os
from contextlib import closing

import httpx

from .._base.threads import LoopThread, require_native_threads
from .http_messages import Request, Response
from .sockets import CONNECT_SECONDS_MAX

_CLOSE_SECONDS = 10


def _converted(request: Request) -> httpx.Request:
    """An `httpx.Client` on top of the transport would only add cookies and a log line for each call."""
    connect = min(request.timeout, CONNECT_SECONDS_MAX)
    timeouts = {"connect": connect, "pool": request.timeout, "write": request.wait, "read": request.wait}
    return httpx.Request(
        request.method,
        request.url,
        headers=request.headers,
        content=request.body,
        extensions={"timeout": timeouts},
    )


def _received(response: httpx.Response, body: bytes) -> Response:
    node, owner = response.headers.get("querator-node", ""), response.headers.get("querator-owner", "")
    return Response(response.status_code, body, node, owner, response.headers.get("querator-next-key", ""))


def _claim(transport: httpx.BaseTransport | httpx.AsyncBaseTransport) -> None:
    """Binds a transport to this process. Processes that share a connection read each other's responses."""
    in_memory = httpx.MockTransport | httpx.WSGITransport | httpx.ASGITransport
    if isinstance(transport, in_memory) or getattr(transport, "_querator_in_memory", False):
        return
    # The owner is stored on the transport, because several clients may share it.
    owner = vars(transport).setdefault("_querator_process", os.getpid())
    if owner != os.getpid():
        raise RuntimeError(
            f"this {type(transport).__name__} was first used in process {owner}, and its connections cannot "
            "be shared across a fork; create the transport and its client after the fork"
        )


class HttpxTransport:
    def __init__(self, transport: httpx.BaseTransport) -> None:
        _claim(transport)
        self._transport = transport

    def fetch(self, request: Request) -> Response:
        response = self._transport.handle_request(_converted(request))
        if response.is_closed:
            return _received(response, response.content)
        with closing(response):
            return _received(response, response.read())

    def close(self) -> None:
        self._transport.close()


class AsyncHttpxTransport:
    def __init__(self, transport: httpx.AsyncBaseTransport) -> None:
        _claim(transport)
        self._transport = transport

    async def fetch(self, request: Request) -> Response:
        response = await self._transport.handle_async_request(_converted(request))
        try:
            return _received(response, await response.aread())
        finally:
            await response.aclose()

    async def close(self) -> None:
        await self._transport.aclose()


class BridgedHttpxTransport:
    """Lets `Client` use an async transport, by running it on an event loop in a thread of its own."""

    def __init__(self, transport: httpx.AsyncBaseTransport) -> None:
        if asyncio._get_running_loop():  # Green threads can run one event loop, but not a second one.
            require_native_threads("An async transport", "Give the client an httpx.HTTPTransport instead.")
        self._transport = AsyncHttpxTransport(transport)
        self._thread = LoopThread("querator-client")

    def fetch(self, request: Request) -> Response:
        answer = asyncio.run_coroutine_threadsafe(self._transport.fetch(request), self._thread.loop)
        try:
            return answer.result(request.timeout + request.wait)
        except TimeoutError as error:
            raise httpx.ReadTimeout("timed out") from error
        finally:
            answer.cancel()

    def close(self) -> None:
        try:
            asyncio.run_coroutine_threadsafe(self._transport.close(), self._thread.loop).result(
                _CLOSE_SECONDS
            )
        finally:
            self._thread.stop()

    def __del__(self) -> None:
        if thread := getattr(self, "_thread", None):
            thread.stop()
