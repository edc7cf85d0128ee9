"""The transport against servers that answer as proxies may."""

import asyncio
import shutil
import ssl
import subprocess
from contextlib import asynccontextmanager, closing, suppress

import httpx
import pytest

from querator import _transport

OK = b"HTTP/1.1 200 OK\r\n"
WHOLE = OK + b"content-length: 2\r\n\r\n{}"


@asynccontextmanager
async def serving(answer, *, hang_up=False, server_tls=None, client_tls=None):
    """Yields a function that makes a call, and a task for each connection."""

    async def serve(reader, writer):
        connections.append(asyncio.current_task())
        with closing(writer), suppress(asyncio.IncompleteReadError, ConnectionError):
            while await reader.readuntil(b"body"):
                writer.write(answer)
                if hang_up:
                    return

    async def call(**timeouts):
        url = f"{'https' if server_tls else 'http'}://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        extensions = {"timeout": {"pool": 60, "connect": 60, "read": 60} | timeouts}
        request = httpx.Request("POST", url, content=b"body", extensions=extensions)
        return (await transport.handle_async_request(request)).content

    connections = []
    with closing(await asyncio.start_server(serve, "127.0.0.1", 0, ssl=server_tls)) as server:
        async with _transport.Transport(client_tls) as transport:
            yield call, connections
        await asyncio.wait_for(asyncio.gather(*connections), 60)


def connections_of_two_calls(answer, **options):
    async def count():
        async with serving(answer, **options) as (call, connections):
            assert [await call(), await call()] == [b"{}", b"{}"]
            return len(connections)

    return asyncio.run(count())


@pytest.mark.parametrize(
    ("answer", "hang_up", "connections"),
    [
        (WHOLE, False, 1),
        (b"HTTP/1.1 100 Continue\r\n\r\n" + WHOLE, False, 1),
        (OK + b"transfer-encoding: chunked\r\n\r\n1\r\n{\r\n1\r\n}\r\n0\r\n\r\n", False, 1),
        (OK + b"connection: close\r\ncontent-length: 2\r\n\r\n{}", False, 2),
        (OK + b"\r\n{}", True, 2),
        (WHOLE + b"HTTP/1.1 408 Timeout\r\n\r\n", False, 2),
    ],
)
def test_reads_an_answer_and_keeps_the_connection_if_it_can(answer, hang_up, connections):
    assert connections_of_two_calls(answer, hang_up=hang_up) == connections


@pytest.mark.parametrize("answer", [b"", WHOLE[:-1], b"no HTTP\r\n\r\n"])
def test_a_broken_answer_is_an_error(answer):
    with pytest.raises((httpx.ReadError, httpx.RemoteProtocolError)):
        connections_of_two_calls(answer, hang_up=True)


def test_does_not_trust_a_connection_that_was_idle_for_long(monkeypatch):
    monkeypatch.setattr(_transport, "_IDLE_SECONDS_MAX", 0)
    assert connections_of_two_calls(WHOLE) == 2


def test_bounds_its_calls_and_their_time(monkeypatch):
    async def errors():
        async with serving(OK + b"\r\n{") as (call, _):
            calls = call(read=0.2), call(pool=0.01), call(read=0.01)
            return [type(each) for each in await asyncio.gather(*calls, return_exceptions=True)]

    monkeypatch.setattr(_transport, "_CALLS_MAX", 1)
    assert asyncio.run(errors()) == [httpx.ReadTimeout, httpx.PoolTimeout, httpx.ReadTimeout]


@pytest.mark.skipif(not shutil.which("openssl"), reason="needs openssl")
def test_checks_the_servers_certificate(tmp_path):
    def contexts(name):
        command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test"
        options = f"-keyout key -out certificate -addext subjectAltName={name}"
        subprocess.run(f"{command} {options}".split(), cwd=tmp_path, check=True)
        server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        server.load_cert_chain(tmp_path / "certificate", tmp_path / "key")
        return {
            "server_tls": server,
            "client_tls": ssl.create_default_context(cafile=tmp_path / "certificate"),
        }

    right = contexts("IP:127.0.0.1")
    assert connections_of_two_calls(WHOLE, **right) == 1
    assert connections_of_two_calls(OK + b"\r\n{}", hang_up=True, **right) == 2
    for wrong in (right | {"client_tls": None}, contexts("DNS:other")):
        with pytest.raises(httpx.ConnectError, match="CERTIFICATE_VERIFY_FAILED"):
            connections_of_two_calls(WHOLE, **wrong)
