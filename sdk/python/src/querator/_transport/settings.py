"""What a client needs to reach the nodes."""

import os
import re
import ssl
from collections.abc import Sequence
from dataclasses import dataclass, field

import httpx

from .._base.durations import Duration, positive_seconds
from .tls import TlsFiles


@dataclass(frozen=True)
class Settings:
    urls: tuple[str, ...]
    api_key: str = field(repr=False)
    timeout: float
    tls: ssl.SSLContext | TlsFiles | None
    transport: httpx.AsyncBaseTransport | httpx.BaseTransport | None
    fails_fast: bool
    """A produce gives up early if no node accepts connections."""

    def async_transport(self) -> httpx.AsyncBaseTransport | None:
        if isinstance(self.transport, httpx.BaseTransport) and not isinstance(
            self.transport, httpx.AsyncBaseTransport
        ):
            raise TypeError(
                "AsyncClient and Worker need an async transport, such as httpx.AsyncHTTPTransport"
            )
        return self.transport


class Configured:
    """The constructor that both clients share."""

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        *,
        api_key: str | None = None,
        timeout: Duration | None = None,
        tls: ssl.SSLContext | TlsFiles | None = None,
        transport: httpx.AsyncBaseTransport | httpx.BaseTransport | None = None,
    ) -> None:
        """Connects on first use.

        - `url`: a load balancer, or nodes to fail over between, as a list or separated by commas. Default:
          `QUERATOR_URL`, else `http://localhost:2319`.
        - `api_key`: default: `QUERATOR_API_KEY`.
        - `timeout`: how long a call is repeated, up to 10 minutes. A produce that shares its call with later
          ones can take twice as long. Default: a minute, except that a produce fails once no node has
          accepted a connection for 5 seconds. A timeout that you give applies to that case, too.
        - `tls`: for a private certificate authority or a client certificate. `TlsFiles` picks up renewals.
        - `transport`: replaces the built-in HTTP connections, for example by `querator.testing.FakeQueue`.
          Proxy variables are ignored; for a forward proxy, give `httpx.HTTPTransport(proxy=...)`.
          `AsyncClient` and `Worker` need an async transport, such as `httpx.AsyncHTTPTransport`, and each
          needs its own instance. `Client` accepts an async transport, too, and runs it in a thread.
          A transport that may have connections raises `RuntimeError` outside the process that first used it,
          so create it after a `fork`.
        """
        if url is None:
            url = os.environ.get("QUERATOR_URL") or "http://localhost:2319"
        urls = tuple(each.strip().rstrip("/") for each in (url.split(",") if isinstance(url, str) else url))
        if not urls or not all(_is_node(each) for each in urls):
            raise ValueError("url must look like http://localhost:2319, without a user name or a query")
        key = (os.environ.get("QUERATOR_API_KEY", "") if api_key is None else api_key).strip()
        if not re.fullmatch("[!-~]*", key):
            raise ValueError("api_key must be printable ASCII without blanks")
        if not isinstance(transport, httpx.AsyncBaseTransport | httpx.BaseTransport | None):
            raise TypeError(
                "transport must come from the package httpx, such as httpx.AsyncHTTPTransport, or extend one "
                f"of its base transports; found {type(transport).__module__}.{type(transport).__name__}"
            )
        fails_fast = timeout is None
        timeout = positive_seconds("timeout", 60 if timeout is None else timeout)
        if timeout > 600:
            raise ValueError("timeout must be 600 seconds or less, since nodes forget idempotency keys")
        self._settings = Settings(urls, key, timeout, tls, transport, fails_fast)
        self._closed = False
        self._reset()

    def _as[C: Configured](self, kind: type[C]) -> C:
        """Returns a client of the other kind with the same settings."""
        other = kind.__new__(kind)
        other._settings, other._closed = self._settings, False
        other._reset()
        return other

    def _reset(self) -> None:
        """Sets up the state of a client that has no connection yet."""
        raise NotImplementedError


def _is_node(text: str) -> bool:
    try:
        url = httpx.URL(text)
    except httpx.InvalidURL:
        return False
    extras = url.userinfo or url.query or url.fragment
    return url.scheme in ("http", "https") and bool(url.host) and (url.port or 0) < 65536 and not extras
