"""Serves a worker's liveness and readiness probes."""

import asyncio
import re
import socket
from collections.abc import Callable
from contextlib import closing, suppress
from http import HTTPStatus

from .._transport.http import close_in_forks

_PORT_MAX = 65535
_REQUEST_SECONDS = 5
_CONNECTIONS_MAX = 100


def health_address(health: int | str) -> tuple[str, int]:
    match = re.fullmatch(r"(?:\[(.+)\]:|([^:]*):)?([0-9]{1,5})", str(health))
    if not match or int(match[3]) > _PORT_MAX:
        raise ValueError(f"health must be a port such as 8080, or '127.0.0.1:8080', not {health!r}")
    return match[1] or match[2] or "", int(match[3])


class HealthServer:
    """Binds its port at once, so that a port that is in use fails the worker's start."""

    def __init__(self, host: str, port: int) -> None:
        dual_stack = not host and socket.has_dualstack_ipv6()
        family = socket.AF_INET6 if dual_stack or ":" in host else socket.AF_INET
        try:
            self._socket = socket.create_server((host, port), family=family, dualstack_ipv6=dual_stack)
        except OSError as error:
            raise ValueError(f"cannot serve the health probes on {host}:{port}: {error}") from error
        close_in_forks(self, self._socket)
        self.port: int = self._socket.getsockname()[1]
        self._connections = 0

    async def start(self, problem: Callable[[], str]) -> asyncio.Server:
        """Answers on the worker's loop, so the probes also fail if that loop is frozen."""

        async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            self._connections += 1
            with closing(writer), suppress(OSError, EOFError, asyncio.LimitOverrunError):
                if self._connections <= _CONNECTIONS_MAX:
                    async with asyncio.timeout(_REQUEST_SECONDS):
                        request = await reader.readuntil(b"\r\n\r\n")
                    writer.write(_response(request, problem()))
            self._connections -= 1

        return await asyncio.start_server(answer, sock=self._socket)


def _response(request: bytes, problem: str) -> bytes:
    match = re.match(rb"(?:GET|HEAD) /health/(live|ready)[ ?]", request)
    if not match:
        status, body = HTTPStatus.NOT_FOUND, "use GET /health/live or GET /health/ready\n"
    elif problem in ("stuck", "cannot-start") or (problem and match[1] == b"ready"):
        status, body = HTTPStatus.SERVICE_UNAVAILABLE, f"{problem}\n"
    else:
        status, body = HTTPStatus.OK, "ok\n"
    head = f"HTTP/1.1 {status.value} {status.phrase}\r\nContent-Type: text/plain\r\n"
    head += f"Content-Length: {len(body)}\r\nConnection: close\r\n\r\n"
    return (head if request.startswith(b"HEAD ") else head + body).encode()
