"""The client for asyncio."""

import asyncio
import os
import threading
import time
from collections.abc import Callable, Coroutine
from typing import Any, Concatenate

from .._base import Json
from .._transport.connection import AsyncConnection, Call, MakeCall
from .._transport.settings import Configured
from .async_methods import AsyncClientMethods
from .items import Produced
from .producing import Producer, Share


class AsyncClient(Configured, AsyncClientMethods):
    """`Client` for asyncio. It has the same methods, as coroutines. Share one between all tasks.

    If a task is cancelled while it produces, its items may still be stored. An `async with` block closes
    the client.
    """

    def _reset(self) -> None:
        self._settings.async_transport()
        self._local = threading.local()

    async def close(self) -> None:
        """Waits for the items that are being produced, and refuses new calls."""
        self._closed = True
        if getattr(self._local, "owner", None) == (asyncio.get_running_loop(), os.getpid()):
            await self._local.producer.close()

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _repeat(self, call: Call) -> Json:
        return await self._open().connection.repeat(call, time.monotonic() + self._settings.timeout)

    async def _send(self, share: Share) -> list[Produced]:
        answer: asyncio.Future[list[Produced]] = asyncio.Future()
        self._open().add(share, answer)
        return await answer

    async def _run_calls[**P, T](
        self,
        calls: Callable[Concatenate[MakeCall, P], Coroutine[Any, Any, T]],
        *args: P.args,
        **kwargs: P.kwargs,
    ) -> T:
        return await calls(self.call, *args, **kwargs)

    def _open(self) -> Producer:
        """Connections belong to one event loop and process, but a global client outlives both."""
        if self._closed:
            raise RuntimeError("the client is closed")
        owner = (asyncio.get_running_loop(), os.getpid())
        if getattr(self._local, "owner", None) != owner:
            self._local.owner, self._local.producer = owner, Producer(AsyncConnection(self._settings))
        producer: Producer = self._local.producer
        return producer
