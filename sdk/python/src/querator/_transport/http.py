"""The transport of `AsyncClient` and `Worker`."""

import asyncio
import os
import socket
import ssl
import time
import weakref
from collections import defaultdict
from typing import Any, cast

import httpx

from .connect_race import connect_async
from .http_messages import Origin, Request, Response, ResponseReader
from .sockets import CONNECT_SECONDS_MAX, IDLE_MAX, IDLE_SECONDS_MAX
from .tls import Contexts, TlsFiles

_CALLS_MAX = 256


class Transport:
    """Keeps connections open between calls. Owned by one event loop."""

    def __init__(self, tls: ssl.SSLContext | TlsFiles | None) -> None:
        self._tls = Contexts(tls)
        self._idle: defaultdict[Origin, list[_Link]] = defaultdict(list)
        self._room = asyncio.Semaphore(_CALLS_MAX)

    async def fetch(self, request: Request) -> Response:
        idle = self._idle[request.origin]
        try:
            await asyncio.wait_for(self._room.acquire(), request.timeout if self._room.locked() else None)
        except TimeoutError as error:
            raise httpx.PoolTimeout(f"{_CALLS_MAX} other calls are under way") from error
        try:
            while idle and not idle[-1].is_usable():
                idle.pop().close()
            link = idle.pop() if idle else await self._connect(request.origin, request.timeout)
            response = await link.exchange(request)
        finally:
            self._room.release()
        idle.append(link)
        if len(idle) > IDLE_MAX:
            idle.pop(0).close()
        return response

    async def close(self) -> None:
        for idle in self._idle.values():
            while idle:
                idle.pop().close()
        await asyncio.sleep(0)  # Sockets are closed in the loop's next iteration.

    async def _connect(self, origin: Origin, timeout: float) -> _Link:
        timeout = min(timeout, CONNECT_SECONDS_MAX)
        try:
            return await asyncio.wait_for(self._open(origin), timeout)
        except (OSError, UnicodeError) as error:
            raise httpx.ConnectError(str(error) or type(error).__name__) from error

    async def _open(self, origin: Origin) -> _Link:
        tls: dict[str, Any] = {}
        if origin.secure:
            tls = {"ssl": self._tls.current(), "server_hostname": origin.host}
        connected = await connect_async(origin)
        _, link = await asyncio.get_running_loop().create_connection(_Link, sock=connected, **tls)
        return link


class _Link(asyncio.Protocol):
    """One connection."""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._socket = cast(asyncio.Transport, transport)
        self._reader = ResponseReader()
        self._response: asyncio.Future[Response] | None = None
        self._failure: httpx.TransportError | None = None
        self._used_at = time.monotonic()
        close_in_forks(self, transport.get_extra_info("socket"))

    def data_received(self, data: bytes) -> None:
        if not self._response or self._response.done():
            self.close()  # The data must not be taken for the next call's response.
            return
        try:
            if response := self._reader.feed(data):
                self._response.set_result(response)
        except httpx.TransportError as error:
            self._fail(error)

    def connection_lost(self, error: Exception | None) -> None:
        _open_sockets.pop(self, None)
        if not error:
            self.data_received(b"")
        self._fail(httpx.ReadError(str(error or "the connection was closed")))

    def eof_received(self) -> None:
        self.data_received(b"")
        self.close()  # A proxy that has refused a large request may never read the rest.

    def is_usable(self) -> bool:
        fresh = time.monotonic() - self._used_at < IDLE_SECONDS_MAX
        return fresh and not self._failure and not self._socket.is_closing()

    def close(self) -> None:
        self._fail(httpx.ReadError("the connection was closed"))

    async def exchange(self, request: Request) -> Response:
        """Closes the connection if it fails or is cancelled, so that the node knows that nobody waits."""
        if self._failure:
            raise self._failure
        loop = asyncio.get_running_loop()
        self._response = loop.create_future()
        timer = loop.call_later(request.wait, lambda: self._fail(httpx.ReadTimeout("timed out")))
        try:
            self._socket.write(request.encode())
            return await self._response
        except BaseException:
            self.close()
            raise
        finally:
            timer.cancel()
            self._response, self._used_at = None, time.monotonic()
            # Unsent bytes remain if a proxy has answered before it read the whole request.
            if not self._reader.reusable or self._failure or self._socket.get_write_buffer_size():
                self.close()

    def _fail(self, error: httpx.TransportError) -> None:
        if not self._failure:
            self._failure = error
            if self._response and not self._response.done():
                self._response.set_exception(error)
            self._socket.abort()


_open_sockets: weakref.WeakKeyDictionary[object, socket.socket] = weakref.WeakKeyDictionary()


def close_in_forks(owner: object, opened: socket.socket) -> None:
    _open_sockets[owner] = opened


def _disconnect_child() -> None:
    """A forked child must not keep a long poll open, or the node would lease items to a worker that is gone.

    The descriptors are replaced instead of closed, because the inherited objects close them again later.
    """
    if _open_sockets:
        with open(os.devnull, "rb") as nothing:
            for each in list(_open_sockets.values()):
                if each.fileno() >= 0:
                    os.dup2(nothing.fileno(), each.fileno(), inheritable=False)
        _open_sockets.clear()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_disconnect_child)
