"""The transport of `Client`, which makes a call in the caller's thread."""

import contextlib
import socket
import ssl
import time
from collections import defaultdict, deque

import httpx

from .connect_race import connect
from .http_messages import Origin, Request, Response, ResponseReader
from .sockets import CONNECT_SECONDS_MAX, IDLE_MAX, IDLE_SECONDS_MAX
from .tls import Contexts, TlsFiles

_RECEIVE_BYTES = 65536
_REFUSAL_SECONDS = 0.1


class BlockingTransport:
    """Keeps connections open between calls. Thread-safe without a lock: a call takes its connection out."""

    def __init__(self, tls: ssl.SSLContext | TlsFiles | None) -> None:
        self._tls = Contexts(tls)
        self._idle: defaultdict[Origin, deque[_Link]] = defaultdict(deque)

    def fetch(self, request: Request) -> Response:
        idle = self._idle[request.origin]
        link = _usable(idle) or self._connect(request.origin, min(request.timeout, CONNECT_SECONDS_MAX))
        try:
            return link.exchange(request)
        finally:
            if link.reusable and len(idle) < IDLE_MAX:
                idle.append(link)
            else:
                link.close()

    def close(self) -> None:
        """Closes only this process's file descriptors, so it is safe in a forked child."""
        for idle in list(self._idle.values()):
            while link := _pop(idle):
                link.close()

    __del__ = close

    def _connect(self, origin: Origin, timeout: float) -> _Link:
        try:
            if not origin.secure:
                return _Link(connect(origin, timeout))
            context = self._tls.current()
            with connect(origin, timeout) as plain:  # Wrapping detaches it.
                return _Link(context.wrap_socket(plain, server_hostname=origin.host))
        except (OSError, UnicodeError) as error:
            raise httpx.ConnectError(str(error) or type(error).__name__) from error


def _pop(idle: deque[_Link]) -> _Link | None:
    try:
        return idle.pop()
    except IndexError:
        return None


def _usable(idle: deque[_Link]) -> _Link | None:
    while (link := _pop(idle)) and not link.is_usable():
        link.close()
    return link


class _Link:
    """One connection."""

    def __init__(self, connected: socket.socket) -> None:
        self._socket = connected
        self._reader = ResponseReader()
        self.reusable = False
        self._used_at = time.monotonic()

    def is_usable(self) -> bool:
        """An idle connection that has something to read was closed by the server."""
        if time.monotonic() - self._used_at >= IDLE_SECONDS_MAX:
            return False
        try:
            self._socket.settimeout(0)
            self._socket.recv(1)
        except OSError as error:
            return isinstance(error, BlockingIOError | ssl.SSLWantReadError)
        return False

    def close(self) -> None:
        self._socket.close()

    def exchange(self, request: Request) -> Response:
        deadline, self.reusable = time.monotonic() + request.wait, False
        try:
            if refusal := self._send(request, deadline):
                return refusal
            response = self._receive(deadline)
        except TimeoutError as error:
            raise httpx.ReadTimeout("timed out") from error
        except OSError as error:
            raise httpx.ReadError(str(error)) from error
        self.reusable, self._used_at = self._reader.reusable, time.monotonic()
        return response

    def _send(self, request: Request, deadline: float) -> Response | None:
        """Returns the response of a proxy that refused a large request without reading all of it."""
        unsent = memoryview(request.encode())
        try:
            while unsent:
                self._limit(deadline)
                unsent = unsent[self._socket.send(unsent) :]
        except OSError:
            with contextlib.suppress(TimeoutError, ConnectionError, httpx.TransportError):
                return self._receive(time.monotonic() + _REFUSAL_SECONDS)
            raise
        return None

    def _receive(self, deadline: float) -> Response:
        while True:
            self._limit(deadline)
            if response := self._reader.feed(self._socket.recv(_RECEIVE_BYTES)):
                return response

    def _limit(self, deadline: float) -> None:
        """The deadline is for the whole exchange, so a server that trickles bytes cannot prolong it."""
        if (left := deadline - time.monotonic()) <= 0:
            raise TimeoutError
        self._socket.settimeout(left)
