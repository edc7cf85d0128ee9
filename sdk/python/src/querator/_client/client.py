"""The client for threads."""

import os
import threading
import time
from collections.abc import Callable, Coroutine
from typing import Any, Concatenate

from .._base import Json
from .._transport.blocking_connection import BlockingConnection, finish
from .._transport.connection import Call, MakeCall
from .._transport.settings import Configured, Settings
from .items import Produced
from .methods import ClientMethods
from .producing import Share
from .thread_batching import ThreadProducer

_CLOSE_POLL_SECONDS = 0.005


class _Session:
    """What a client has in one process."""

    def __init__(self, settings: Settings) -> None:
        self.connection = BlockingConnection(settings)
        self.producer = ThreadProducer(self.connection, settings.timeout)
        self.callers: list[int] = []
        """The thread of each call that is under way."""


class Client(Configured, ClientMethods):
    """Produces items and makes other calls. Share one between all threads.

    A call runs in the caller's thread, without an event loop or a background thread. The client therefore
    works after `fork`, under gevent, in signal handlers and in `atexit` functions. A `transport` of
    your own works only in the process that first used it.

    Failed calls are repeated where that is safe. Methods raise `QueratorError` once that no longer helps.
    A `with` block closes the client.
    """

    def _reset(self) -> None:
        # By process id, because servers such as uWSGI fork without running Python's fork hooks.
        self._sessions: dict[int, _Session] = {}

    def close(self) -> None:
        """Waits for the calls under way, and refuses new ones."""
        self._closed = True
        if session := self._sessions.pop(os.getpid(), None):
            while set(session.callers) - {threading.get_ident()}:
                time.sleep(_CLOSE_POLL_SECONDS)
            finish(session.connection.close())

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _send(self, share: Share) -> list[Produced]:
        session, thread = self._begin()
        try:
            if session.callers.count(thread) > 1:  # A signal handler has interrupted this thread's call.
                return session.producer.produce_alone(share)
            return session.producer.produce(share)
        finally:
            session.callers.remove(thread)

    def _run_calls[**P, T](
        self,
        calls: Callable[Concatenate[MakeCall, P], Coroutine[Any, Any, T]],
        *args: P.args,
        **kwargs: P.kwargs,
    ) -> T:
        return finish(calls(self._call_without_suspending, *args, **kwargs))

    async def _call_without_suspending(self, name: str, fields: Json) -> Json:
        return self.call(name, fields)

    def _repeat(self, call: Call) -> Json:
        session, thread = self._begin()
        try:
            return finish(session.connection.repeat(call, time.monotonic() + self._settings.timeout))
        finally:
            session.callers.remove(thread)

    def _begin(self) -> tuple[_Session, int]:
        """Registers a call. It takes no lock, which a fork or a signal could leave locked."""
        if not self._closed:
            process, thread = os.getpid(), threading.get_ident()
            session = self._sessions.get(process) or self._sessions.setdefault(
                process, _Session(self._settings)
            )
            session.callers.append(thread)
            if not self._closed:
                return session, thread
            session.callers.remove(thread)
        raise RuntimeError("the client is closed")
