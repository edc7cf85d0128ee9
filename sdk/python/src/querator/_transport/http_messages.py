"""HTTP/1.1 without I/O, for the blocking and the async transport.

The SDK sends a few kinds of request and reads short responses. httpx and urllib3 take two to three times as
much processor time for a call, and `http.client` has no asyncio interface. `tools/http_cost.py` measures it.
"""

import functools
from typing import NamedTuple

import httptools
import httpx

_HEAD_BYTES_MAX = 65536
_LENGTH_DIGITS_MAX = 12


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
    """Reads the responses of one connection. httptools parses them, and calls the methods `on_...`."""

    def __init__(self) -> None:
        self.reusable = False
        """The last response is complete, and the connection can carry another request."""
        self._parser = httptools.HttpResponseParser(self)
        self._headers: dict[bytes, bytes] = {}
        self._body: list[bytes] = []
        self._ends_with_connection = False
        self._head_bytes = 0
        """The bytes since the last piece of a body, so that chunk sizes and trailers have a bound too."""
        self._response: Response | None = None

    def feed(self, data: bytes) -> Response | None:
        """Returns the response once it is complete. Empty `data` means that the connection was closed."""
        self._head_bytes += len(data)
        self._parse(data)
        self._check_limits()
        if not data and self._ends_with_connection:
            self.on_message_complete()
        response, self._response = self._response, None
        if response:
            self._head_bytes = 0
        elif not data:
            raise httpx.ReadError("the connection was closed")
        return response

    def _parse(self, data: bytes) -> None:
        try:
            self._parser.feed_data(data)
        except httptools.HttpParserCallbackError as error:
            # The callbacks raise only what a signal handler raises in them, such as `KeyboardInterrupt`.
            raise error.__context__ or error from None
        except (httptools.HttpParserError, httptools.HttpParserUpgrade) as error:
            self.reusable = False
            if not self._response:
                raise httpx.RemoteProtocolError(f"the response is not valid HTTP/1.1: {error}") from error

    def _check_limits(self) -> None:
        if self._head_bytes > _HEAD_BYTES_MAX:
            raise httpx.RemoteProtocolError(f"the response has over {_HEAD_BYTES_MAX} bytes of headers")
        if len(length := self._headers.get(b"content-length", b"")) > _LENGTH_DIGITS_MAX:
            raise httpx.RemoteProtocolError(f"the response is too long: {length!r} bytes")
        if (encoding := self._headers.get(b"transfer-encoding", b"chunked")).lower() != b"chunked":
            raise httpx.RemoteProtocolError(f"the response's transfer encoding is not chunked: {encoding!r}")

    def on_message_begin(self) -> None:
        self.reusable, self._headers = False, {}

    def on_header(self, name: bytes, value: bytes) -> None:
        self._headers.setdefault(name.lower(), value.strip())

    def on_headers_complete(self) -> None:
        headers = self._headers
        self._ends_with_connection = b"content-length" not in headers and b"transfer-encoding" not in headers

    def on_body(self, body: bytes) -> None:
        self._body.append(body)
        self._head_bytes = 0

    def on_message_complete(self) -> None:
        """Skips an interim response, and any that follows the answer."""
        status, header = self._parser.get_status_code(), self._headers.get
        if status >= 200 and not self._response:
            self.reusable = self._parser.should_keep_alive()
            self._response = Response(
                status,
                b"".join(self._body),
                header(b"querator-node", b"").decode("latin-1"),
                header(b"querator-owner", b"").decode("latin-1"),
                header(b"querator-next-key", b"").decode("latin-1"),
            )
        self._body, self._ends_with_connection = [], False
