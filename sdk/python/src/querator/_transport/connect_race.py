"""Opens a TCP connection to an address that may lead to several machines.

A load balancer may send a connection to a machine that is lost, and the kernel's retransmissions take the
same route. So after a second, four more attempts start in each second while the earlier ones stay open, and
the first to connect wins. An address has failed when its first attempt has failed.

With one of three machines lost, five attempts would still fail one new client in 243.
"""

import asyncio
import contextlib
import itertools
import os
import selectors
import socket
import time
from collections import deque
from collections.abc import Sequence
from typing import Any

from .._base.threads import in_thread
from .http_messages import Origin

_SECOND_ATTEMPT_SECONDS = 1.0
_NEXT_ATTEMPT_SECONDS = 0.25
_ATTEMPTS_MAX = 16

_Address = tuple[socket.AddressFamily, socket.SocketKind, int, str, Any]
"""An entry of `socket.getaddrinfo`."""


def connect(origin: Origin, timeout: float) -> socket.socket:
    """The blocking form of `connect_async`. `timeout` is for all attempts together."""
    untried = deque(_alternate_families(_resolve(origin)))
    deadline, next_round, rounds = time.monotonic() + timeout, 0.0, 1
    with contextlib.closing(_Race(OSError(f"{origin.host} has no address"))) as race:
        while untried or race.first_attempts:
            if (now := time.monotonic()) >= deadline:
                raise TimeoutError("timed out")
            if untried:
                if not race.start(untried.popleft(), is_first=True):
                    continue
                next_round = now + (_NEXT_ATTEMPT_SECONDS if untried else _SECOND_ATTEMPT_SECONDS)
            elif now >= next_round:
                for address in race.first_attempts.values():
                    race.start(address, is_first=False)
                rounds += 1
                next_round = now + _NEXT_ATTEMPT_SECONDS if rounds < _ATTEMPTS_MAX else deadline
            if connected := race.take_winner(min(next_round, deadline) - now):
                connected.settimeout(timeout)
                return connected
        raise race.failure


class _Race:
    """The open attempts of one blocking call."""

    def __init__(self, failure: OSError) -> None:
        self.failure = failure
        """Why the latest address has failed."""
        self.first_attempts: dict[socket.socket, _Address] = {}
        self._attempts: list[socket.socket] = []
        self._selector = selectors.DefaultSelector()

    def start(self, address: _Address, is_first: bool) -> bool:
        """Returns false if the attempt has failed at once."""
        try:
            self._attempts.append(attempt := _new_socket(address))
            with contextlib.suppress(BlockingIOError):
                attempt.connect(address[4])
        except OSError as error:
            if is_first:
                self.failure = error
            return False
        self._selector.register(attempt, selectors.EVENT_WRITE, attempt)
        if is_first:
            self.first_attempts[attempt] = address
        return True

    def take_winner(self, seconds: float) -> socket.socket | None:
        """Waits until an attempt ends, or for `seconds`."""
        for key, _ in self._selector.select(seconds):
            ended: socket.socket = key.data
            self._selector.unregister(ended)
            if not (code := ended.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)):
                self._attempts.remove(ended)
                return ended
            if self.first_attempts.pop(ended, None):
                self.failure = OSError(code, os.strerror(code))
        return None

    def close(self) -> None:
        self._selector.close()
        for loser in self._attempts:
            loser.close()


async def connect_async(origin: Origin) -> socket.socket:
    """Also races the host's addresses against each other, as in RFC 8305. The caller limits the time."""
    untried = deque(_alternate_families(await _resolve_async(origin)))
    failure: BaseException = OSError(f"{origin.host} has no address")
    attempts: set[asyncio.Task[socket.socket]] = set()
    first_attempts: dict[asyncio.Task[socket.socket], _Address] = {}
    ended: set[asyncio.Task[socket.socket]] = set()
    rounds = 1
    try:
        while untried or first_attempts:
            if untried:
                address = untried.popleft()
                attempts.add(first := asyncio.create_task(_attempt(address)))
                first_attempts[first] = address
            elif not ended and rounds < _ATTEMPTS_MAX:
                attempts.update(asyncio.create_task(_attempt(each)) for each in first_attempts.values())
                rounds += 1
            delay = _NEXT_ATTEMPT_SECONDS if untried or rounds > 1 else _SECOND_ATTEMPT_SECONDS
            ended, _ = await asyncio.wait(attempts, timeout=delay, return_when=asyncio.FIRST_COMPLETED)
            for attempt in ended:
                attempts.remove(attempt)
                if not (error := attempt.exception()):
                    return attempt.result()
                if first_attempts.pop(attempt, None):
                    failure = error
        raise failure
    finally:
        for loser in attempts:
            if not loser.cancel() and not loser.cancelled() and not loser.exception():
                loser.result().close()


async def _attempt(address: _Address) -> socket.socket:
    opened = _new_socket(address)
    try:
        await asyncio.get_running_loop().sock_connect(opened, address[4])
    except BaseException:
        opened.close()
        raise
    return opened


def _new_socket(address: _Address) -> socket.socket:
    opened = socket.socket(*address[:3])
    opened.setblocking(False)
    opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return opened


def _resolve(origin: Origin, flags: int = 0) -> Sequence[_Address]:
    return socket.getaddrinfo(origin.host, origin.port, type=socket.SOCK_STREAM, flags=flags)


async def _resolve_async(origin: Origin) -> Sequence[_Address]:
    with contextlib.suppress(socket.gaierror):  # An IP address needs no lookup, and so no thread.
        return _resolve(origin, socket.AI_NUMERICHOST)
    try:
        return await asyncio.get_running_loop().getaddrinfo(origin.host, origin.port, type=socket.SOCK_STREAM)
    except RuntimeError:
        # asyncio resolves names in an executor, which Python shuts down when the main thread ends.
        return await in_thread(lambda: _resolve(origin))


def _alternate_families(addresses: Sequence[_Address]) -> list[_Address]:
    families: dict[int, list[_Address]] = {}
    for address in addresses:
        families.setdefault(address[0], []).append(address)
    return [each for row in itertools.zip_longest(*families.values()) for each in row if each]
