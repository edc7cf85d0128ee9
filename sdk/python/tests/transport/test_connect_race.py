"""Both transports behind a load balancer that sends some connections to a lost machine."""

import asyncio
import socket
import sys
import threading
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import httpx
import pytest

from querator._transport import blocking_http, connect_race, http
from querator._transport.http_messages import Request

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="relies on the size of Linux's backlog")


@pytest.fixture
def lost():
    """A listener with a full backlog, which drops every SYN."""
    with (
        socket.create_server(("127.0.0.1", 0), backlog=0) as listener,
        socket.create_connection(listener.getsockname()),
    ):
        yield listener


@pytest.fixture
def refusing():
    with socket.socket() as bound:
        bound.bind(("127.0.0.1", 0))
        yield bound


@pytest.fixture
def healthy():
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            self.wfile.write(b"HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 2\r\n\r\n{}")

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        yield server.socket
        server.shutdown()


@pytest.fixture
def route(monkeypatch):
    """Sends each attempt to the next listener, or to the last. Returns the sockets of the attempts."""

    def route(*listeners):
        def redirected(attempt, _):
            attempts.append(attempt)
            connect(attempt, listeners[min(len(attempts), len(listeners)) - 1].getsockname())

        attempts, connect = [], socket.socket.connect
        monkeypatch.setattr(socket.socket, "connect", redirected)
        return attempts

    return route


@pytest.fixture(params=[False, True], ids=["async", "blocking"])
def fetch(request):
    def fetch(listener, timeout=60, host="127.0.0.1"):
        call = Request("GET", f"http://{host}:{listener.getsockname()[1]}", {}, b"", timeout, 60)
        if not request.param:
            return asyncio.run(http.Transport(None).fetch(call)).body
        with closing(blocking_http.BlockingTransport(None)) as transport:
            return transport.fetch(call).body

    return fetch


def closed(attempts):
    return [each.fileno() < 0 for each in attempts]


def test_a_healthy_address_gets_one_attempt(fetch, route, healthy):
    attempts = route(healthy)
    assert (fetch(healthy), len(attempts)) == (b"{}", 1)


def test_a_later_attempt_wins_although_another_was_refused(fetch, route, lost, refusing, healthy):
    attempts = route(lost, refusing, healthy)
    assert (fetch(healthy), closed(attempts)) == (b"{}", [True] * 3)


@pytest.mark.parametrize("recovers", [True, False], ids=["connects", "is refused"])
def test_the_first_attempt_stays_open(fetch, route, lost, refusing, recovers):
    class Second:
        def getsockname(self):
            threading.Thread(target=serve if recovers else lost.close, daemon=True).start()
            return refusing.getsockname()

    def serve():
        lost.accept()[0].close()
        with lost.accept()[0] as connection:
            connection.recv(65536)
            connection.sendall(b"HTTP/1.1 200 OK\r\n\r\n{}")

    route(lost, Second(), refusing)
    if recovers:
        assert fetch(lost) == b"{}"
    else:
        with pytest.raises(httpx.ConnectError, match="Errno 111"):
            fetch(lost)


def test_a_refusal_is_not_repeated(fetch, route, refusing):
    attempts = route(refusing)
    with pytest.raises(httpx.ConnectError, match="Errno 111"):
        fetch(refusing)
    assert closed(attempts) == [True]


def test_the_timeout_is_for_all_attempts_together(fetch, route, lost):
    attempts = route(lost)
    with pytest.raises(httpx.ConnectError, match=r"timed out|TimeoutError"):
        fetch(lost, timeout=1.2)
    assert set(closed(attempts)) == {True}


def test_starts_at_most_sixteen_attempts(fetch, monkeypatch, route, lost):
    class Sixteenth:
        def getsockname(self):
            threading.Timer(0.2, lost.close).start()
            return address

    address = lost.getsockname()
    monkeypatch.setattr(connect_race, "_SECOND_ATTEMPT_SECONDS", 0.001)
    monkeypatch.setattr(connect_race, "_NEXT_ATTEMPT_SECONDS", 0.001)
    attempts = route(*[lost] * 15, Sixteenth())
    with pytest.raises(httpx.ConnectError, match="Errno 111"):
        fetch(lost)
    assert closed(attempts) == [True] * 16


def test_tries_the_next_address_while_a_silent_one_stays_open(fetch, monkeypatch, lost, refusing, healthy):
    def connect(attempt, address):
        attempts.append(attempt)
        states.append(closed(attempts))
        real_connect(attempt, address)

    def resolve(*_, flags=0, **__):
        if flags & socket.AI_NUMERICHOST:
            raise socket.gaierror
        listeners = refusing, lost, healthy
        return [(socket.AF_INET, socket.SOCK_STREAM, 0, "", each.getsockname()) for each in listeners]

    monkeypatch.setattr(socket, "getaddrinfo", resolve)
    attempts, states, real_connect = [], [], socket.socket.connect
    monkeypatch.setattr(socket.socket, "connect", connect)
    assert fetch(healthy, host="localhost") == b"{}"
    assert (len(attempts), states[-1][1], closed(attempts)) == (3, False, [True] * 3)


def test_a_cancellation_closes_every_attempt(route, lost):
    async def cancel():
        url = f"http://127.0.0.1:{lost.getsockname()[1]}"
        call = asyncio.create_task(http.Transport(None).fetch(Request("GET", url, {}, b"", 60, 60)))
        while len(attempts) < 2 and not call.done():
            await asyncio.sleep(0.01)
        call.cancel()
        with suppress(asyncio.CancelledError):
            await call
        await asyncio.sleep(0)
        return set(closed(attempts))

    attempts = route(lost)
    assert asyncio.run(cancel()) == {True}
