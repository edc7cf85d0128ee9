"""A transport for httpx that puts its parser, h11, straight on asyncio.

The layers of httpx's own transport take most of a call's processor time, which gathered items wait for.
"""

import asyncio
import ssl
import time
from collections import defaultdict
from typing import Any, cast

import h11
import httpx

_CALLS_MAX = 256
_IDLE_MAX = 32
_IDLE_SECONDS_MAX = 5.0
_NEXT_ADDRESS_SECONDS = 0.25


class Transport(httpx.AsyncBaseTransport):
    """Keeps connections open between calls. Owned by one event loop."""

    def __init__(self, tls: ssl.SSLContext | None) -> None:
        self._tls = tls
        self._idle: defaultdict[tuple[str, bytes], list[_Link]] = defaultdict(list)
        self._room = asyncio.Semaphore(_CALLS_MAX)

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        timeouts, idle = request.extensions["timeout"], self._idle[request.url.scheme, request.url.netloc]
        try:
            await asyncio.wait_for(self._room.acquire(), timeouts["pool"] if self._room.locked() else None)
        except asyncio.TimeoutError as error:
            raise httpx.PoolTimeout(f"{_CALLS_MAX} other calls are under way") from error
        try:
            while idle and not idle[-1].is_usable():
                idle.pop().close()
            link = idle.pop() if idle else await self._connect(request.url, timeouts["connect"])
            response = await link.exchange(request, timeouts["read"])
        finally:
            self._room.release()
        idle.append(link)
        if len(idle) > _IDLE_MAX:
            idle.pop(0).close()
        return response

    async def aclose(self) -> None:
        for idle in self._idle.values():
            while idle:
                idle.pop().close()
        await asyncio.sleep(0)  # Sockets are closed in the loop's next turn.

    async def _connect(self, url: httpx.URL, timeout: float) -> "_Link":
        loop, secure = asyncio.get_running_loop(), url.scheme == "https"
        options: dict[str, Any] = {}
        if secure:
            options["ssl"] = self._tls = self._tls or httpx.create_ssl_context()
        if isinstance(loop, asyncio.BaseEventLoop):  # uvloop lacks it.
            options["happy_eyeballs_delay"] = _NEXT_ADDRESS_SECONDS
        host, port = url.raw_host.decode(), url.port or (443 if secure else 80)
        try:
            _, link = await asyncio.wait_for(loop.create_connection(_Link, host, port, **options), timeout)
        except (OSError, asyncio.TimeoutError) as error:
            raise httpx.ConnectError(str(error) or type(error).__name__) from error
        return link


class _Link(asyncio.Protocol):
    """One connection."""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._socket = cast(asyncio.Transport, transport)
        self._http = h11.Connection(h11.CLIENT)
        self._received = asyncio.Event()
        self._failure: httpx.TransportError | None = None
        self._used_at = time.monotonic()

    def data_received(self, data: bytes) -> None:
        if self._http.our_state is h11.IDLE:  # It must not pass for the next call's answer.
            self.close()
        else:
            self._http.receive_data(data)
            self._received.set()

    def connection_lost(self, error: Exception | None) -> None:
        if not (error or self._failure):
            self._http.receive_data(b"")  # That ends a body without a length.
        self._failure = self._failure or httpx.ReadError(str(error or "the connection was closed"))
        self._received.set()

    def eof_received(self) -> None:
        self.connection_lost(None)
        self._socket.abort()  # A proxy that has refused a large request may never read the rest.

    def is_usable(self) -> bool:
        fresh = time.monotonic() - self._used_at < _IDLE_SECONDS_MAX
        return fresh and not self._failure and not self._socket.is_closing()

    def close(self) -> None:
        self._fail(httpx.ReadError("the connection was closed"))

    async def exchange(self, request: httpx.Request, timeout: float) -> httpx.Response:
        """Hangs up if it fails or is cancelled, by which the node learns that nobody waits."""
        timer = asyncio.get_running_loop().call_later(timeout, self._fail, httpx.ReadTimeout("timed out"))
        try:
            head = h11.Request(
                method=request.method, target=request.url.raw_path, headers=request.headers.raw
            )
            parts = (head, h11.Data(request.content), h11.EndOfMessage())
            if not self._failure:
                self._socket.write(b"".join(self._http.send(part) or b"" for part in parts))
            return await self._answer()
        except h11.RemoteProtocolError as error:
            raise self._failure or httpx.RemoteProtocolError(str(error)) from error
        finally:
            timer.cancel()
            if self._http.our_state is self._http.their_state is h11.DONE and not self._http.trailing_data[0]:
                self._http.start_next_cycle()
                self._used_at = time.monotonic()
            else:
                self.close()

    async def _answer(self) -> httpx.Response:
        status, body = 0, []
        while type(event := self._http.next_event()) is not h11.EndOfMessage:
            if type(event) is h11.Response:
                status = event.status_code
            elif type(event) is h11.Data:
                body.append(event.data)
            elif type(event) is not h11.InformationalResponse:
                if self._failure:
                    raise self._failure
                self._received.clear()
                await self._received.wait()
        return httpx.Response(status, content=b"".join(body))

    def _fail(self, error: httpx.TransportError) -> None:
        if not self._failure:
            self._failure = error
            self._received.set()
            self._socket.abort()
