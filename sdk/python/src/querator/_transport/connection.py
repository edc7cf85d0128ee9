"""Sends calls, fails over between nodes, and repeats what is safe to repeat."""

import asyncio
import json
import math
import random
import re
import ssl
import time
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from typing import Any

import httpx

from .._base import Json
from .._base.durations import as_text, parse
from .._base.errors import Outcome, QueratorError
from .._base.log import warn
from .http import Transport
from .http_messages import Request, Response
from .httpx_adapters import AsyncHttpxTransport
from .idempotency_keys import NextKeys
from .partition_owners import Owners, Partition, Route, partition_of
from .settings import Settings

MakeCall = Callable[[str, Json], Awaitable[Json]]

ATTEMPT_SECONDS = 10.0
_USER_AGENT = "querator-python/0.9.0"
_UNREACHABLE_SECONDS = 5.0
_BACKOFF_SECONDS_MIN = 0.05
_BACKOFF_SECONDS_MAX = 5.0
_HARMLESS_VERBS = (
    "complete",
    "retry",
    "extend",
    "split",
    "parts",
    "wait",
    "cancel",
    "checkpoint",
    "checkpoints",
    "signal",
    "pause",
    "resume",
    "stats",
    "explain",
    "info",
    "list",
    "find",
    "overview",
    "me",
)
_HARMLESS_CALLS = (
    "queue.checkpoint.batch",
    "queues.put",
    "schedules.put",
    "schedules.delete",
    "subscriptions.put",
    "subscriptions.delete",
    "push.delete",
)
_TIMED_CALLS = (
    "queue.produce",
    "queue.complete",
    "queue.extend",
    "queue.release",
    "queue.split",
    "queue.checkpoint",
    "queue.checkpoint.batch",
)
_CERTIFICATE_ERROR = re.compile(r"CERTIFICATE_VERIFY_FAILED|ALERT_\w*(CERTIFICATE|UNKNOWN_CA)")
_encode = json.JSONEncoder(ensure_ascii=False, separators=(",", ":")).encode


def backoff(failures: int, longest: float = _BACKOFF_SECONDS_MAX) -> float:
    return random.uniform(_BACKOFF_SECONDS_MIN, min(longest, _BACKOFF_SECONDS_MIN * 2 ** min(failures, 10)))


@dataclass
class Call:
    name: str
    fields: Mapping[str, Any]
    traceparent: str = ""
    uncertain: bool = False
    """An attempt has failed that may have taken effect."""
    method: str = "POST"
    persistent: bool = False
    """Finished work is at stake, so it is also repeated after a proxy's refusal or a certificate error."""
    partition: Partition | None = None
    """The partition whose owner executes the call, if the fields do not name it."""
    is_wanted: Callable[[], bool] | None = None
    """The call is no longer sent once this returns false."""
    takes_offer: bool = False
    """The SDK chose the idempotency key. With a caller's key, a gateway may replay one offer to many."""

    @property
    def repeatable(self) -> bool:
        return (
            self.method == "GET"
            or self.name.rpartition(".")[2] in _HARMLESS_VERBS
            or self.name in _HARMLESS_CALLS
            or (self.name == "storage/items.run" and not {"delay", "enqueue_at"}.isdisjoint(self.fields))
            or bool(self.fields.get("idempotency_key"))
        )


def named_call(name: str, fields: Mapping[str, Any] | None) -> Call:
    if not re.fullmatch(r"[a-z]+([./][a-z]+)+", name):
        raise ValueError(f"the name of a call looks like 'queue.stats', not {name!r}")
    return Call(name, fields or {})


class _Outage:
    """For how long every attempt of a client has failed to connect. Threads may race on it harmlessly."""

    def __init__(self) -> None:
        self._began = self._last = -math.inf

    def end(self) -> None:
        self._last = -math.inf

    def seconds_left(self, attempt_began: float) -> float:
        """Notes a failed attempt to connect, and returns how much longer a produce should wait."""
        if attempt_began - self._last > _UNREACHABLE_SECONDS:
            self._began = attempt_began
        self._last = time.monotonic()
        return self._began + _UNREACHABLE_SECONDS - self._last


class Connection(ABC):
    """Stays with one node until it fails, except for calls that belong to an owner. Subclasses do the I/O."""

    def __init__(self, settings: Settings) -> None:
        self._urls = settings.urls
        self._node = random.randrange(len(self._urls))
        self._owners = Owners(self._urls)
        self.next_keys = NextKeys(self._owners)
        self._fails_fast = settings.fails_fast
        self._outage = _Outage()
        self._headers = {
            "content-type": "application/json",
            # Previous release: without `fields=all`, its nodes hide fields and delete a queue that has items.
            "accept": "application/json;fields=all",
            "user-agent": _USER_AGENT,
        }
        if settings.api_key:
            self._headers["authorization"] = f"Bearer {settings.api_key}"

    @abstractmethod
    async def close(self) -> None: ...

    @abstractmethod
    async def _fetch(self, request: Request) -> Response: ...

    @abstractmethod
    async def _pause(self, seconds: float) -> None: ...

    async def repeat(self, call: Call, deadline: float, patience: float = ATTEMPT_SECONDS) -> Json:
        """Sends until the monotonic `deadline`. A node that is silent for `patience` seconds is left."""
        failures = 0
        held: QueratorError | None = None
        untrusted: set[str] = set()
        unreachable: set[str] = set()
        pause_max = min(patience / 2, _BACKOFF_SECONDS_MAX)
        while True:
            if call.is_wanted and not call.is_wanted():
                raise QueratorError("the lease has ended", 0, "unknown" if call.uncertain else "not-executed")
            began = time.monotonic()
            left = max(deadline - began, _BACKOFF_SECONDS_MIN)
            try:
                return await self.send(call, min(left, patience) if call.repeatable else left)
            except QueratorError as error:
                failures += 1
                wait_max = self._wait_max(call, error, began, unreachable)
                call.uncertain |= error.outcome == "unknown"
                if call.uncertain:
                    error.outcome = "unknown"
                if error.reason == "certificate":
                    untrusted.add(error.details.get("url", ""))
                    may_succeed = call.persistent or not untrusted.issuperset(self._urls)
                elif error.reason == "proxy" and call.persistent:
                    may_succeed = error.code != 413
                else:
                    may_succeed = error.temporary and error.reason != "no-items"
                if not may_succeed or wait_max <= 0 or (call.uncertain and not call.repeatable):
                    raise
                if time.monotonic() - began >= patience:
                    patience *= 2  # It may be the network that is slow.
                pause = (
                    0 if failures < len(self._urls) and error.code != 454 else backoff(failures, pause_max)
                )
                if time.monotonic() + pause + _BACKOFF_SECONDS_MIN >= deadline:
                    # A node takes seconds to report a held outbox, so the last attempt usually times out.
                    if held and error.code == 0:
                        held.outcome = error.outcome
                        raise held from error
                    raise
                if error.code == 454 and call.fields.get("alias"):
                    held = error
            await self._pause(min(pause, wait_max))

    def _wait_max(self, call: Call, error: QueratorError, began: float, unreachable: set[str]) -> float:
        """Limits the pause of a produce while no node is up, so that web requests do not pile up."""
        if not (self._fails_fast and call.name == "queue.produce" and error.reason == "unreachable"):
            return math.inf
        unreachable.add(error.details["url"])
        left = self._outage.seconds_left(began)
        return left if unreachable.issuperset(self._urls) else _BACKOFF_SECONDS_MIN

    async def send(self, call: Call, timeout: float) -> Json:
        """Makes one attempt. The call's own `request_timeout` is added to `timeout`."""
        node = self._node
        partition = call.partition or partition_of(call.name, call.fields)
        route = self._owners.route(partition, self._urls[node])
        try:
            response = await self._post(route, call, timeout)
            answer = _read(response)
        except QueratorError as error:
            failed = error.temporary or error.reason in ("certificate", "proxy")
            if failed and error.reason not in ("no-items", "paused", "quota"):
                self._owners.failed(partition, route, silent=error.code == 0)
                if self._node == node and route.url == self._urls[node]:
                    self._node = (node + 1) % len(self._urls)
            raise
        self._owners.answered(call.name, partition, route, response, answer)
        if call.takes_offer:
            self.next_keys.offered(call.fields["queue_name"], response.next_key)
        for warning in answer.get("warnings", ()):
            warn("the node warns", call=call.name, warning=warning)
        return answer

    async def _post(self, route: Route, call: Call, timeout: float) -> Response:
        fields = dict(call.fields)
        wait = timeout + parse(str(fields.get("request_timeout", "")))
        if call.name in _TIMED_CALLS:
            # The node gives up first, so that it can say why.
            fields.setdefault("request_timeout", as_text("timeout", min(timeout * 0.9, 600)))
        headers = {**self._headers, "traceparent": call.traceparent} if call.traceparent else self._headers
        if route.key:
            headers = {**headers, "querator-route": route.key}
        body = _encode(fields).encode() if call.method == "POST" else b""
        request = Request(call.method, f"{route.url}/v1/{call.name}", headers, body, timeout, wait)
        try:
            response = await self._fetch(request)
        except (httpx.RequestError, ssl.SSLError) as error:
            raise _no_answer(route.url, error) from error
        self._outage.end()
        return response


class AsyncConnection(Connection):
    """Owned by one event loop."""

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        given = settings.async_transport()
        self._http = AsyncHttpxTransport(given) if given else Transport(settings.tls)

    async def close(self) -> None:
        await self._http.close()

    async def _fetch(self, request: Request) -> Response:
        return await self._http.fetch(request)

    async def _pause(self, seconds: float) -> None:
        await asyncio.sleep(seconds)


def _no_answer(url: str, error: Exception) -> QueratorError:
    text = str(error) or type(error).__name__
    if _CERTIFICATE_ERROR.search(text):
        message = (
            f"a TLS certificate was not accepted for {url}: {text}; "
            "pass your certificate authority, and any client certificate, as `tls=TlsFiles(...)`"
        )
        return QueratorError(message, details={"reason": "certificate", "url": url})
    message = f"no answer from {url}: {text}"
    if isinstance(error, httpx.ConnectError | httpx.ConnectTimeout):
        return QueratorError(message, details={"reason": "unreachable", "url": url})
    return QueratorError(message, 0, "not-executed" if isinstance(error, httpx.PoolTimeout) else "unknown")


def _read(response: Response) -> Json:
    code = response.status
    try:
        answer = json.loads(response.body)
    except ValueError:
        answer = None
    if isinstance(answer, dict) and code == 200:
        return answer
    if (
        not isinstance(answer, dict)
        or answer.get("code") != code
        or not isinstance(answer.get("details", {}), dict)
    ):
        text = response.body[:100].decode(errors="replace")
        page = f"HTTP {code} from something that is not Querator: {text!r}"
        answer = {"message": page, "details": {"reason": "proxy"}}
    details = answer.get("details", {})
    refused = details.get("outcome") == "not-executed" or (
        "outcome" not in details and (code == 501 or (300 <= code < 500 and code != 454))
    )
    outcome: Outcome = "not-executed" if refused else "unknown"
    message = "; ".join(filter(None, (answer.get("message"), details.get("advice"))))
    raise QueratorError(message, code, outcome, details)
