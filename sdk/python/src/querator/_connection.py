"""Sends calls, fails over between nodes, and repeats what is safe to repeat."""

import asyncio
import functools
import json
import random
import ssl
import time
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import httpx

from ._durations import as_text, parse
from ._errors import Outcome, QueratorError
from ._settings import Settings
from ._transport import Transport

Json = dict[str, Any]

ATTEMPT_SECONDS = 10.0
_CONNECT_SECONDS = 5.0
_BACKOFF_SECONDS_MIN = 0.05
_BACKOFF_SECONDS_MAX = 5.0
_HARMLESS_VERBS = (
    "complete",
    "retry",
    "extend",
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
_HARMLESS_CALLS = ("schedules.put", "schedules.delete")
_TIMED_CALLS = ("queue.produce", "queue.complete", "queue.extend", "queue.release")
_parse_url = functools.lru_cache(maxsize=256)(httpx.URL)


def backoff(failures: int, longest: float = _BACKOFF_SECONDS_MAX) -> float:
    return random.uniform(_BACKOFF_SECONDS_MIN, min(longest, _BACKOFF_SECONDS_MIN * 2 ** min(failures, 10)))


@dataclass
class Call:
    name: str
    fields: Mapping[str, Any]
    traceparent: str = ""
    uncertain: bool = False
    """An attempt has failed that may have taken effect."""

    @property
    def repeatable(self) -> bool:
        return (
            self.name.rpartition(".")[2] in _HARMLESS_VERBS
            or self.name in _HARMLESS_CALLS
            or bool(self.fields.get("idempotency_key"))
        )


class Connection:
    """Stays with one node until that fails. Owned by one event loop."""

    def __init__(self, settings: Settings) -> None:
        self._urls = settings.urls
        self._node = random.randrange(len(self._urls))
        self._headers = {"content-type": "application/json", "accept": "application/json;fields=all"}
        if settings.api_key:
            self._headers["authorization"] = f"Bearer {settings.api_key}"
        # An httpx.AsyncClient on top would only add cookies and a log line for each call.
        self._http = settings.transport or Transport(settings.tls)

    async def repeat(self, call: Call, deadline: float, patience: float = ATTEMPT_SECONDS) -> Json:
        """Sends until the monotonic `deadline`. A node that is silent for `patience` seconds is left."""
        failures = 0
        pause_max = min(patience / 2, _BACKOFF_SECONDS_MAX)
        while True:
            began = time.monotonic()
            left = max(deadline - began, _BACKOFF_SECONDS_MIN)
            try:
                return await self.send(call, min(left, patience) if call.repeatable else left)
            except QueratorError as error:
                failures += 1
                call.uncertain |= error.outcome == "unknown"
                if call.uncertain:
                    error.outcome = "unknown"
                if (
                    not error.temporary
                    or error.reason == "no-items"
                    or (call.uncertain and not call.repeatable)
                ):
                    raise
                if time.monotonic() - began >= patience:
                    patience *= 2  # It may be the network that is slow.
                pause = (
                    0 if failures < len(self._urls) and error.code != 454 else backoff(failures, pause_max)
                )
                if time.monotonic() + pause + _BACKOFF_SECONDS_MIN >= deadline:
                    raise
            await asyncio.sleep(pause)

    async def send(self, call: Call, timeout: float) -> Json:
        """Makes one attempt. The call's own `request_timeout` is added to `timeout`."""
        node = self._node
        try:
            return _read(await self._post(self._urls[node], call, timeout))
        except QueratorError as error:
            if error.temporary and error.reason not in ("no-items", "paused", "quota") and self._node == node:
                self._node = (node + 1) % len(self._urls)
            raise

    async def _post(self, url: str, call: Call, timeout: float) -> httpx.Response:
        fields = dict(call.fields)
        wait = timeout + parse(str(fields.get("request_timeout", "")))
        if call.name in _TIMED_CALLS:
            # The node gives up first, so that it can say why.
            fields.setdefault("request_timeout", as_text("timeout", min(timeout * 0.9, 600)))
        timeouts = {"connect": min(timeout, _CONNECT_SECONDS), "pool": timeout, "write": wait, "read": wait}
        request = httpx.Request(
            "POST",
            _parse_url(f"{url}/v1/{call.name}"),
            headers={**self._headers, "traceparent": call.traceparent} if call.traceparent else self._headers,
            content=json.dumps(fields, ensure_ascii=False, separators=(",", ":")).encode(),
            extensions={"timeout": timeouts},
        )
        try:
            response = await self._http.handle_async_request(request)
            try:
                await response.aread()
            finally:
                await response.aclose()
        except (httpx.RequestError, ssl.SSLError) as error:
            unsent = isinstance(error, httpx.ConnectError | httpx.ConnectTimeout | httpx.PoolTimeout)
            message = f"no answer from {url}: {str(error) or type(error).__name__}"
            raise QueratorError(message, 0, "not-executed" if unsent else "unknown") from error
        return response

    async def close(self) -> None:
        await self._http.aclose()


def _read(response: httpx.Response) -> Json:
    code = response.status_code
    try:
        answer = json.loads(response.content)
    except ValueError:
        answer = None
    if isinstance(answer, dict) and code == 200:
        return answer
    if not isinstance(answer, dict) or answer.get("code") != code:
        answer = {"message": f"HTTP {code} from something that is not Querator: {response.text[:100]!r}"}
    details = answer.get("details", {})
    refused = details.get("outcome") == "not-executed" or (
        "outcome" not in details and (code == 501 or (300 <= code < 500 and code != 454))
    )
    outcome: Outcome = "not-executed" if refused else "unknown"
    message = "; ".join(filter(None, (answer.get("message"), details.get("advice"))))
    raise QueratorError(message, code, outcome, details)
