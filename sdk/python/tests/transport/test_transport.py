"""Both transports against servers that answer as proxies may."""

import asyncio
import shutil
import socket
import ssl
import subprocess
import threading
import time
from contextlib import asynccontextmanager, closing, contextmanager, suppress

import httpx
import pytest

from querator import AsyncClient, Client, QueratorError, TlsFiles
from querator._transport import blocking_http, http
from querator._transport.http_messages import Request, Response, ResponseReader

OK = b"HTTP/1.1 200 OK\r\n"
WHOLE = OK + b"content-length: 2\r\n\r\n{}"


@pytest.fixture(params=[False, True], ids=["async", "blocking"])
def blocking(request):
    return request.param


@asynccontextmanager
async def serving(answer, *, blocking=False, hang_up=False, server_tls=None, client_tls=None):
    """Yields a function that makes a call, and a task for each connection."""

    async def serve(reader, writer):
        connections.append(asyncio.current_task())
        with closing(writer), suppress(asyncio.IncompleteReadError, ConnectionError):
            while await reader.readuntil(b"body"):
                writer.write(answer)
                if hang_up:
                    return

    async def call(pool=60, read=60):
        url = f"{'https' if server_tls else 'http'}://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        request = Request("POST", url, {}, b"body", pool, read)
        return (
            await (asyncio.to_thread(transport.fetch, request) if blocking else transport.fetch(request))
        ).body

    connections = []
    with closing(await asyncio.start_server(serve, "127.0.0.1", 0, ssl=server_tls)) as server:
        transport = (blocking_http.BlockingTransport if blocking else http.Transport)(client_tls)
        try:
            yield call, connections
        finally:
            transport.close() if blocking else await transport.close()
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
        (WHOLE + WHOLE.replace(b"{}", b"[]"), False, 2),
        (WHOLE + b"no HTTP", False, 2),
    ],
)
def test_reads_an_answer_and_keeps_the_connection_if_it_can(answer, hang_up, connections, blocking):
    assert connections_of_two_calls(answer, hang_up=hang_up, blocking=blocking) == connections


@pytest.mark.parametrize("answer", [b"", OK, WHOLE[:-1], b"no HTTP\r\n\r\n", b"HTTP/1.1 100\r\n\r\n"])
def test_a_broken_answer_is_an_error(answer, blocking):
    with pytest.raises((httpx.ReadError, httpx.RemoteProtocolError)):
        connections_of_two_calls(answer, hang_up=True, blocking=blocking)


CHUNKED = OK + b"Transfer-Encoding: chunked\r\n\r\n"


@pytest.mark.parametrize(
    ("answer", "reusable"),
    [
        (WHOLE, True),
        (b"HTTP/1.1 103 Early Hints\r\nlink: x\r\n\r\n" + WHOLE, True),
        (b"HTTP/1.1 200\r\nContent-Length:2 \r\nx-content-length: 9\r\n\r\n{}", True),
        (OK + b"upgrade: h2\r\nconnection: upgrade\r\ncontent-length: 2\r\n\r\n{}", True),
        (CHUNKED + b"01;name=value\r\n{\r\n1\r\n}\r\n0\r\ntrailer: x\r\n\r\n", True),
        (OK + b"Connection: keep-alive, Close\r\ncontent-length: 2\r\n\r\n{}", False),
        (WHOLE.replace(b"1.1", b"1.0"), False),
    ],
)
def test_reads_a_response_wherever_it_is_split(answer, reusable):
    for size in range(1, len(answer) + 1):
        reader = ResponseReader()
        *before, last = [reader.feed(answer[at : at + size]) for at in range(0, len(answer), size)]
        assert (any(before), last, reader.reusable) == (False, Response(200, b"{}"), reusable)


@pytest.mark.parametrize(
    "answer",
    [
        OK + b"content-length: 2\r\ncontent-length: 3\r\n\r\n{}",
        OK + b"content-length: 2\r\ncontent-length: 2\r\n\r\n{}",
        OK + b"content-length: 1000000000000\r\n\r\n{}",
        OK + b"content-length: -2\r\n\r\n{}",
        OK + b"transfer-encoding: gzip, chunked\r\n\r\n",
        CHUNKED + b"-1\r\n",
        CHUNKED + b"1\r\n{}\r\n",
        OK + b"x" * 70_000,
        b"HTTP/1.1 101 Switching\r\nupgrade: h2\r\nconnection: upgrade\r\n\r\n",
    ],
    ids=range(9),
)
def test_refuses_a_response_whose_end_is_not_clear(answer):
    with pytest.raises(httpx.RemoteProtocolError):
        ResponseReader().feed(answer)


@pytest.mark.parametrize(
    ("start", "endless"),
    [
        (OK, b"name: value\r\n"),
        (b"", b"HTTP/1.1 100 Continue\r\n\r\n"),
        (CHUNKED + b"1;", b"x"),
        (CHUNKED + b"1\r\n{\r\n0\r\n", b"trailer: x\r\n"),
    ],
    ids=["headers", "interim responses", "chunk extension", "trailers"],
)
def test_only_a_body_can_be_long(start, endless):
    reader, body = ResponseReader(), b"x" * 100_000
    assert reader.feed(OK + b"content-length: 200000\r\n\r\n" + body) is None
    assert reader.feed(body) == Response(200, body * 2)

    assert reader.feed(start + endless) is None
    with pytest.raises(httpx.RemoteProtocolError, match="over 65536 bytes"):
        reader.feed(endless * 70_000)


def test_an_interrupt_passes_through_the_parser():
    class Interrupted(ResponseReader):
        def on_body(self, body):
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        Interrupted().feed(WHOLE)


def test_does_not_trust_a_connection_that_was_idle_for_long(monkeypatch, blocking):
    monkeypatch.setattr(blocking_http if blocking else http, "IDLE_SECONDS_MAX", 0)
    assert connections_of_two_calls(WHOLE, blocking=blocking) == 2


def test_bounds_its_calls_and_their_time(monkeypatch):
    async def errors():
        async with serving(OK + b"\r\n{") as (call, _):
            calls = call(read=0.2), call(pool=0.01), call(read=0.01)
            return [type(each) for each in await asyncio.gather(*calls, return_exceptions=True)]

    monkeypatch.setattr(http, "_CALLS_MAX", 1)
    assert asyncio.run(errors()) == [httpx.ReadTimeout, httpx.PoolTimeout, httpx.ReadTimeout]


@pytest.fixture
def contexts(tmp_path):
    if not shutil.which("openssl"):
        pytest.skip("needs openssl")

    def contexts(name):
        command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        options = f"-subj /CN={name} -keyout key -out certificate -addext subjectAltName={name}"
        subprocess.run(f"{command} {options}".split(), cwd=tmp_path, check=True)
        server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        server.load_cert_chain(tmp_path / "certificate", tmp_path / "key")
        return {
            "server_tls": server,
            "client_tls": ssl.create_default_context(cafile=tmp_path / "certificate"),
        }

    return contexts


def test_checks_the_servers_certificate(contexts, blocking):
    right = contexts("IP:127.0.0.1") | {"blocking": blocking}
    assert connections_of_two_calls(WHOLE, **right) == 1
    assert connections_of_two_calls(OK + b"\r\n{}", hang_up=True, **right) == 2
    for wrong in (right | {"client_tls": None}, contexts("DNS:other") | {"blocking": blocking}):
        with pytest.raises(httpx.ConnectError, match="CERTIFICATE_VERIFY_FAILED"):
            connections_of_two_calls(WHOLE, **wrong)


@contextmanager
def raw_server(serve):
    """Yields the port of a server that calls `serve` with each connection, one after the other."""

    def accept():
        with suppress(OSError):  # The test has ended.
            while True:
                with listener.accept()[0] as connection, suppress(OSError):
                    serve(connection)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=accept, daemon=True).start()
        yield listener.getsockname()[1]
        listener.shutdown(socket.SHUT_RDWR)


def produce(blocking, url, payload=1, **options):
    async def produce_async():
        async with AsyncClient(url, **options) as client:
            await client.produce("q", payload)

    if not blocking:
        return asyncio.run(produce_async())
    with Client(url, **options) as client:
        return client.produce("q", payload)


def test_an_untrusted_certificate_fails_after_one_attempt_on_each_node(contexts, blocking):
    def serve(connection):
        attempts.append(connection)
        tls.wrap_socket(connection, server_side=True).close()

    attempts, tls = [], contexts("IP:127.0.0.1")["server_tls"]
    with raw_server(serve) as port, pytest.raises(QueratorError, match="certificate") as raised:
        produce(blocking, f"https://127.0.0.1:{port}/a,https://127.0.0.1:{port}/b")
    assert (raised.value.outcome, raised.value.reason, len(attempts)) == ("not-executed", "certificate", 2)


def test_new_connections_use_renewed_tls_files(contexts, blocking, tmp_path, caplog):
    def renew(name, *files):
        contexts(f"DNS:{name}")
        server.load_verify_locations(tmp_path / "certificate")
        for file in files:
            shutil.copy(tmp_path / file, tmp_path / f"client-{file}")

    def serve(connection):
        with server.wrap_socket(connection, server_side=True) as secured:
            presented.append(secured.getpeercert()["subjectAltName"][0][1])
            while not secured.recv(65536).endswith(b"body"):
                pass
            secured.sendall(OK + b"connection: close\r\ncontent-length: 2\r\n\r\n{}")

    async def calls(port):
        request = Request("POST", f"https://127.0.0.1:{port}", {}, b"body", 60, 60)
        transport = (blocking_http.BlockingTransport if blocking else http.Transport)(files)
        for change in changes:
            change()
            await (asyncio.to_thread(transport.fetch, request) if blocking else transport.fetch(request))

    presented, server = [], contexts("IP:127.0.0.1")["server_tls"]
    server.verify_mode = ssl.CERT_REQUIRED
    ca = shutil.copy(tmp_path / "certificate", tmp_path / "ca")
    renew("old", "certificate", "key")
    files = TlsFiles(ca=ca, certificate=tmp_path / "client-certificate", key=tmp_path / "client-key")
    changes = [
        lambda: None,
        lambda: renew("new", "certificate"),
        lambda: None,
        lambda: (tmp_path / "client-key").unlink(),
        lambda: shutil.copy(tmp_path / "key", tmp_path / "client-key"),
    ]
    with raw_server(serve) as port:
        asyncio.run(calls(port))

    assert presented == ["old", "old", "old", "old", "new"]
    assert caplog.text.count("cannot use the changed TLS files") == 2


def test_unusable_tls_files_are_refused_at_once(tmp_path):
    with pytest.raises(FileNotFoundError):
        TlsFiles(ca=tmp_path / "missing")
    with pytest.raises(ValueError, match="needs a certificate"):
        TlsFiles(key=tmp_path / "key")


def test_a_server_that_trickles_bytes_does_not_prolong_the_timeout(blocking):
    def serve(connection):
        connection.sendall(OK + b"content-length: 100000\r\n\r\n")
        while True:
            connection.sendall(b" ")
            time.sleep(0.01)

    def after_the_request(connection):
        connection.recv(65536)
        serve(connection)

    with raw_server(after_the_request) as port, pytest.raises(QueratorError, match="timed out"):
        produce(blocking, f"http://127.0.0.1:{port}", timeout=0.3)


def test_the_blocking_client_reads_a_refusal_that_comes_before_the_request_is_sent():
    def serve(connection):
        connection.recv(1000)
        connection.sendall(b"HTTP/1.1 413 Too Large\r\ncontent-length: 0\r\n\r\n")

    with raw_server(serve) as port, pytest.raises(QueratorError, match="HTTP 413"):
        produce(True, f"http://127.0.0.1:{port}", "x" * 20_000_000)


def test_the_blocking_client_notices_that_an_idle_connection_was_closed():
    def serve(connection):
        connection.recv(65536)
        connection.sendall(WHOLE)
        connection.close()
        closed.release()

    closed = threading.Semaphore(0)
    with raw_server(serve) as port, Client(f"http://127.0.0.1:{port}") as client:
        for _ in range(2):
            assert client.call("queues.create") == {}  # This call is never repeated.
            assert closed.acquire(timeout=60)


def test_a_transport_of_another_package_is_refused():
    foreign = type("HTTPTransport", (), {"__module__": "httpx2", "handle_request": print})
    with pytest.raises(TypeError, match=r"from the package httpx, .* found httpx2.HTTPTransport"):
        Client(transport=foreign())
