"""HTTP/1.1 without I/O, for the blocking and the async transport.

The SDK sends a few kinds of request and reads short responses. httpx and urllib3 take two to three times as
much processor time for a call, and `http.client` has no asyncio interface. `tools/http_cost.py` measures it.
"""

import functools
import re
from collections.abc import Generator
from typing import NamedTuple

import httpx

type _Parsing[T] = Generator[None, None, T]
"""Yields whenever it needs more bytes."""

_HEAD_BYTES_MAX = 65536
_STATUS_LINE = re.compile(rb"http/1\.([01]) (\d{3})\b")
_HEADER = re.compile(
    rb"\r\n(content-length|transfer-encoding|connection|querator-(?:node|owner|next-key)):[ \t]*([^\r]*)"
)
_CHUNK_SIZE = re.compile(rb"([0-9a-fA-F]{1,8})[ \t]*(;.*)?")


class Origin(NamedTuple):
    """Requests with the same origin can share a connection."""

    host: str
    port: int
    secure: bool


class Request(NamedTuple):
    method: str
    url: str
    headers: dict[str, str]
    """The values are printable ASCII."""
    body: bytes
    timeout: float
    """For getting a connection."""
    wait: float
    """For sending the request and receiving the whole response."""

    @property
    def origin(self) -> Origin:
        return _parse_url(self.url)[0]

    def encode(self) -> bytes:
        headers = "".join([f"{name}: {value}\r\n" for name, value in self.headers.items()])
        head = f"{self.method} {_parse_url(self.url)[1]}{headers}content-length: {len(self.body)}\r\n\r\n"
        return head.encode() + self.body


@functools.lru_cache(maxsize=256)
def _parse_url(text: str) -> tuple[Origin, str]:
    """Also returns the rest of the request line, and the `host` header."""
    url = httpx.URL(text)
    secure = url.scheme == "https"
    origin = Origin(url.raw_host.decode(), url.port or (443 if secure else 80), secure)
    return origin, f"{url.raw_path.decode()} HTTP/1.1\r\nhost: {url.netloc.decode()}\r\n"


class Response(NamedTuple):
    status: int
    body: bytes
    node: str = ""
    """The id of the node that answered."""
    owner: str = ""
    """The id of the node that owns the call's partition."""
    next_key: str = ""
    """An idempotency key that the node offers for the next produce, with its partition and owner."""


class ResponseReader:
    """Reads one response, following RFC 9112, section 6.3."""

    def __init__(self) -> None:
        self.reusable = False
        """The response is complete, and the connection can carry another request."""
        self._buffer = bytearray()
        self._closed = False
        self._parsing = self._response()

    def feed(self, data: bytes) -> Response | None:
        """Returns the response once it is complete. Empty `data` means that the connection was closed."""
        self._buffer += data
        self._closed = not data
        try:
            next(self._parsing)
        except StopIteration as ended:
            response: Response = ended.value
            return response
        if self._closed:
            raise httpx.ReadError("the connection was closed")
        return None

    def _response(self) -> _Parsing[Response]:
        status = 100
        while status < 200:
            head = (yield from self._until(b"\r\n\r\n")).lower()
            if not (line := _STATUS_LINE.match(head)):
                raise httpx.RemoteProtocolError(f"the response is not HTTP/1.1: {head[:40]!r}")
            is_current, status = line[1] == b"1", int(line[2])
        headers: dict[bytes, bytes] = {}
        for name, value in _HEADER.findall(head):
            headers[name] = b",".join(dict.fromkeys((headers.get(name, value.strip()), value.strip())))
        body = b"" if status in (204, 304) else (yield from self._body(headers))
        keep_alive = is_current and b"close" not in headers.get(b"connection", b"")
        self.reusable = keep_alive and not self._closed and not self._buffer
        node, owner = headers.get(b"querator-node", b""), headers.get(b"querator-owner", b"")
        next_key = headers.get(b"querator-next-key", b"").decode("latin-1")
        return Response(status, body, node.decode("latin-1"), owner.decode("latin-1"), next_key)

    def _body(self, headers: dict[bytes, bytes]) -> _Parsing[bytes]:
        encoding, length = headers.get(b"transfer-encoding"), headers.get(b"content-length")
        if encoding == b"chunked":
            return (yield from self._chunks())
        if encoding is not None or (length is not None and not re.fullmatch(rb"\d{1,12}", length)):
            raise httpx.RemoteProtocolError(f"the length of the response is not clear: {headers}")
        if length is not None:
            return (yield from self._take(int(length)))
        while not self._closed:
            yield
        return bytes(self._buffer)

    def _chunks(self) -> _Parsing[bytes]:
        chunks: list[bytes] = []
        while match := _CHUNK_SIZE.fullmatch((yield from self._until(b"\r\n"))):
            if not (size := int(match[1], 16)):
                while (yield from self._until(b"\r\n")):  # Skips the trailer fields.
                    pass
                return b"".join(chunks)
            chunks.append((yield from self._take(size)))
            if (yield from self._take(2)) != b"\r\n":
                break
        raise httpx.RemoteProtocolError("the response has a malformed chunk")

    def _until(self, end: bytes) -> _Parsing[bytes]:
        while (index := self._buffer.find(end)) < 0:
            if len(self._buffer) > _HEAD_BYTES_MAX:
                raise httpx.RemoteProtocolError(f"the response has over {_HEAD_BYTES_MAX} bytes of headers")
            yield
        return (yield from self._take(index + len(end)))[:index]

    def _take(self, count: int) -> _Parsing[bytes]:
        while len(self._buffer) < count:
            yield
        taken = bytes(self._buffer[:count])
        del self._buffer[:count]
        return taken
