"""The checks that a node makes on items and schedules, with a node's messages, for fakes and the outbox."""

import json
import re

from .._base import Json
from .._base.durations import parse

_NAME_CHARACTERS_MAX = 500
_HEADERS_BYTES_MAX = 4096
_KEY_BYTES_MAX = 256
BODY_BYTES_MAX = 5_000_000
_UNIQUE_SECONDS_MAX = 24 * 3600
_CRON_FIELDS = 5
_TOO_LARGE = (
    "request body exceeds 5.0MB limit; "
    "JSON carries binary payloads as base64, which adds a third to their size; store large files "
    "elsewhere and send their address, or raise the node's setting http.produce-body-max"
)


class RefusedError(Exception):
    """A node would respond with 400 and this message."""

    def __init__(self, message: str, reason: str = "", **details: str) -> None:
        super().__init__(message)
        self.details = details | ({"reason": reason} if reason else {})


def require(condition: object, message: str, **details: str) -> None:
    if not condition:
        raise RefusedError(message, **details)


def check_request(queue: str, size: int) -> None:
    require(size <= BODY_BYTES_MAX, _TOO_LARGE)
    _check_queue_name(queue)


def check_output(fields: Json) -> None:
    """Checks the follow-ups or parts of a handler, but not whether their queues exist."""
    size = len(json.dumps(fields, ensure_ascii=False, separators=(",", ":")).encode())
    require(size <= BODY_BYTES_MAX, _TOO_LARGE)
    parts = fields.get("parts", [])
    items = fields.get("then") or parts
    for name in (item["queue_name"] for item in items if "queue_name" in item):
        _check_queue_name(name)
    check_produce({"items": items})
    unique = any({"unique", "unique_key", "replace"} & part.keys() for part in parts)
    require(not unique, "parts is invalid; a part cannot be unique")
    if not {"until", "sleep"} & fields.keys():
        require(parse(fields.get("timeout", "1s")) >= 1, "timeout is invalid; cannot be less than '1s'")


def _check_queue_name(name: str) -> None:
    _check_no_nul("queue name", name)
    require(name.strip(), "queue name is invalid; queue name cannot be empty")
    require("~" not in name, f"queue name is invalid; '{name}' cannot contain '~' character")
    require(not re.search(r"\s", name), f"queue name is invalid; '{name}' cannot contain whitespace")


def check_produce(fields: Json) -> None:
    for item in fields["items"]:
        _check_item(item)
        _check_unique(item)
    key = fields.get("idempotency_key", "key")
    require(key.strip(), "idempotency key is invalid; cannot be blank")
    require(
        len(key.encode()) <= _KEY_BYTES_MAX, "idempotency key is invalid; cannot be greater than '256' bytes"
    )


def check_outbox_item(queue: str, item: Json) -> None:
    _check_queue_name(queue)
    check_produce({"items": [item]})
    require(
        "alias" not in item or {"unique", "unique_key", "replace"}.isdisjoint(item),
        "alias is invalid; an outbox row cannot also have 'unique', 'unique_key' or 'replace'",
    )


def check_strict_order(settings: Json) -> None:
    if settings.get("strict_order"):
        require(
            not settings.get("topic"),
            "strict_order is invalid; a topic's items do not fail, set it on the queues that subscribe",
        )
        require(
            not settings.get("drop_expired"),
            "strict_order is invalid; an SQS queue, or another queue with drop_expired, cannot have it",
        )


def check_push(fields: Json) -> None:
    """Whether a node may connect to the address is not checked."""
    url, prefixes = fields.get("url"), fields.get("prefixes", ())
    require(bool(url) != bool(prefixes), "push is invalid; give either 'url' or 'prefixes'")
    for each in prefixes or [url]:
        require(re.match("(?i)https?://", each), "url is invalid; must start with 'http://' or 'https://'")


def check_schedule(fields: Json) -> None:
    """Of a cron expression, only the number of fields is checked. Time zones are not checked."""
    cron, item = fields.get("cron", ""), fields.get("item", {})
    require(fields.get("name", "").strip(), "name is invalid; a schedule needs one, such as 'nightly'")
    require(
        bool(cron) != ("every" in fields),
        "schedule is invalid; give either 'cron', such as '30 2 * * *', or 'every', such as '5m'",
    )
    require(
        not cron or cron.strip().startswith("@") or len(cron.split()) == _CRON_FIELDS,
        "cron is invalid; expected five fields, such as '30 2 * * *'",
    )
    require(
        "every" not in fields or fields.get("time_zone", "") in {"", "UTC", "Etc/UTC"},
        "time_zone is invalid; 'every' counts from midnight UTC, so for local times use 'cron'",
    )
    for name in ("every", "catch_up"):
        require(parse(fields.get(name, "1s")) >= 1, f"{name} is invalid; cannot be less than '1s'")
    require(
        not {"enqueue_at", "delay"} & item.keys(),
        "item is invalid; a schedule says when, so leave out 'enqueue_at' and 'delay'",
    )
    require(
        not {"unique", "replace", "max_delay"} & item.keys(),
        "item is invalid; use 'overlap' in place of 'unique', 'replace' and 'max_delay'",
    )
    require("unique_key" not in item, "item is invalid; use 'overlap' in place of 'unique_key'")
    _check_item(item)
    require(
        fields.get("overlap", "skip") in ("skip", "queue", "allow"),
        "overlap is invalid; must be 'skip', 'queue' or 'allow'",
    )


def _check_item(item: Json) -> None:
    for name in ("kind", "reference", "encoding", "tenant", "group", "unique_key", "alias"):
        _check_no_nul(name, item.get(name, ""))
    require(
        re.fullmatch("[!-~]{0,128}", item.get("alias", "")),
        "alias is invalid; must have 1 to 128 visible ASCII characters",
    )
    require(item.get("priority", 3) in range(1, 6), "priority is invalid; must be between 1 and 5")
    for name in ("tenant", "group", "unique_key"):
        fits = len(item.get(name, "")) <= _NAME_CHARACTERS_MAX
        require(fits, f"{name} is invalid; cannot be greater than '500' characters")
    headers = item.get("headers", {})
    for name, value in headers.items():
        require(
            re.fullmatch("[a-z0-9-]{1,64}", name),
            f"headers is invalid; names have 1 to 64 characters of a-z, 0-9 and '-', not '{name}'",
        )
        _check_no_nul("headers", value)
    size = sum(len(f"{name}{value}".encode()) for name, value in headers.items())
    require(size <= _HEADERS_BYTES_MAX, "headers is invalid; cannot be greater than '4096' bytes")


def _check_unique(item: Json) -> None:
    if "max_delay" in item:
        require(parse(item["max_delay"]) > 0, "max_delay is invalid; cannot be less than '1ms'")
        require(item.get("replace"), "max_delay is invalid; give it together with 'replace'")
    unique = item.get("unique", "")
    require(
        item.get("group") or item.get("unique_key") or not (unique or item.get("replace")),
        "group is invalid; 'unique' and 'replace' need one, which says what items are the same",
    )
    require(
        unique in ("", "waiting", "done") or 0 < parse(unique) <= _UNIQUE_SECONDS_MAX,
        "unique is invalid; a time must be between '1ms' and '24h'",
    )


def _check_no_nul(name: str, text: object) -> None:
    if not isinstance(text, str):
        raise RefusedError(f"{name} is invalid; expected a string, not {text!r}")
    require("\0" not in text, f"{name} is invalid; cannot contain a NUL character")
