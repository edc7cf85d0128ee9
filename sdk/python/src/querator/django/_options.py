"""The `OPTIONS` of a backend, and their system checks."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from django.apps import apps
from django.core import checks
from django.core.exceptions import ImproperlyConfigured
from django.db import DEFAULT_DB_ALIAS, connections

from .._base import Json
from .._base.durations import parse
from .._base.errors import QueratorError
from .._client.client import Client
from .._steps.policy import require_retired
from .._tasks.declaration import Declaration
from .._tasks.tasks import Tasks
from .._transport.connection import MakeCall
from .._transport.settings import Settings

_CLIENT_OPTIONS = ("URL", "API_KEY", "TIMEOUT", "TLS")
_OPTIONS = (
    *_CLIENT_OPTIONS,
    "ON_COMMIT",
    "OUTBOX",
    "MAX_ATTEMPTS",
    "QUEUE_SETTINGS",
    "IMPORTS",
    "FAILURE_BODY",
    "RETIRED",
)
_DEFAULT_KEEP = "168h"
_DEFAULT_DELIVERIES = 10

# Django makes a backend for each thread and each async request. They share one pool of connections.
_clients: dict[Settings, Client] = {}


class Options:
    """Raises `ImproperlyConfigured` for invalid options. It contacts neither a node nor a database."""

    def __init__(self, alias: str, given: Mapping[str, Any]) -> None:
        try:
            if unknown := [name for name in given if name not in _OPTIONS]:
                raise ValueError(f"{unknown[0]!r} is not one of the options {', '.join(_OPTIONS)}")
            client = Client(**{name.lower(): given[name] for name in _CLIENT_OPTIONS if name in given})
            self.client = _clients.setdefault(client._settings, client)
            self.outbox = _database(given.get("OUTBOX"))
            self.on_commit = _switch(given, "ON_COMMIT", default=True)
            self.failure_body = _switch(given, "FAILURE_BODY", default=False)
            self.retired = _retired(given.get("RETIRED", {}))
            self.imports = _modules(given.get("IMPORTS", ()))
            self.max_attempts = _attempts(given.get("MAX_ATTEMPTS", 1))
            self._queue_settings = _queue_settings(given.get("QUEUE_SETTINGS", {}), self.max_attempts)
        except (AttributeError, TypeError, ValueError) as error:
            raise ImproperlyConfigured(f"TASKS[{alias!r}]['OPTIONS'] is invalid: {error}") from error

    def declaration(self, queue: str) -> Declaration:
        return _QueueDeclaration(queue, self._queue_settings, attempts=self.max_attempts)

    def check(self) -> Iterator[checks.CheckMessage]:
        if not apps.is_installed("querator.django"):
            hint = "Add 'querator.django' to INSTALLED_APPS."
            if self.outbox:
                yield checks.Error("OUTBOX needs the outbox model.", hint=hint, id="querator.E002")
            else:
                yield checks.Warning("The command querator_worker is missing.", hint=hint, id="querator.W001")
        if self.outbox and connections[self.outbox].vendor not in ("postgresql", "mysql"):
            yield checks.Error(
                f"No node can read an outbox in the database {self.outbox!r}, so its tasks would never run.",
                hint="Use PostgreSQL, MySQL or MariaDB, or remove the option OUTBOX.",
                id="querator.E003",
            )


@dataclass
class _QueueDeclaration(Declaration):
    """Adds the settings that the backend needs, without lowering those that an operator has chosen."""

    attempts: int = 1

    async def create_if_missing(self, call: MakeCall, refusal: QueratorError) -> None:
        await self._for({"max_attempts": _DEFAULT_DELIVERIES}).create_if_missing(call, refusal)

    async def apply(self, call: MakeCall) -> None:
        with self._if_allowed("declare the queue"):
            try:
                queue = await call("queues.info", {"queue_name": self.queue})
            except QueratorError as error:
                await self.create_if_missing(call, error)
            else:
                await self._for(queue).apply(call)

    def _for(self, queue: Json) -> Declaration:
        needed: Json = {} if parse(queue.get("keep") or "0s") else {"keep": _DEFAULT_KEEP}
        if 0 < queue.get("max_attempts", 0) < self.attempts:
            needed["max_attempts"] = self.attempts
        return Declaration(self.queue, needed | self.settings)


def _switch(given: Mapping[str, object], name: str, default: bool) -> bool:
    if not isinstance(value := given.get(name, default), bool):
        raise ValueError(f"{name} must be True or False, not {value!r}")
    return value


def _database(outbox: object) -> str | None:
    if outbox is None or isinstance(outbox, bool):
        return DEFAULT_DB_ALIAS if outbox else None
    if not isinstance(outbox, str) or outbox not in connections:
        raise ValueError(f"OUTBOX must be True or one of the databases {list(connections)}, not {outbox!r}")
    return outbox


def _modules(imports: object) -> tuple[str, ...]:
    if not isinstance(imports, list | tuple) or not all(isinstance(each, str) for each in imports):
        raise ValueError(f"IMPORTS must be a list of module names, not {imports!r}")
    return tuple(imports)


def _retired(given: object) -> Mapping[str, Sequence[str]]:
    if not isinstance(given, Mapping) or not all(isinstance(each, str) for each in given):
        raise ValueError(f"RETIRED must be a dict such as {{'shop.tasks.order': ['coupon']}}, not {given!r}")
    for arguments in given.values():
        require_retired(arguments)
    return given


def _attempts(attempts: object) -> int:
    if type(attempts) is not int or attempts < 1:
        raise ValueError(f"MAX_ATTEMPTS must be a whole number from 1, not {attempts!r}")
    return attempts


def _queue_settings(given: Mapping[str, Any], attempts: int) -> Json:
    if given.get("topic"):
        raise ValueError("the queue of a task cannot be a topic, because a topic has no workers")
    if "in_transaction" in given:
        raise ValueError("in_transaction is not a queue setting; pass it to the backend's method worker")
    try:
        settings = Tasks("any", client=None, **given)._declaration.settings
    except TypeError as error:
        raise ValueError(f"QUEUE_SETTINGS takes the queue settings of querator.Tasks; {error}") from error
    if not parse(settings.get("keep", _DEFAULT_KEEP)):
        raise ValueError("keep in QUEUE_SETTINGS must be above 0, because results need it")
    if 0 < settings.get("max_attempts", 0) < attempts:
        raise ValueError("MAX_ATTEMPTS must not exceed max_attempts in QUEUE_SETTINGS")
    return settings
