"""The parts of an item that has split."""

import asyncio
import json
from collections.abc import AsyncIterator, Callable, Iterator
from concurrent.futures import Future
from dataclasses import dataclass, field
from typing import Any

Page = dict[str, Any]
FetchPage = Callable[[int], "Future[Page]"]


@dataclass(frozen=True)
class Part:
    """A part that has ended."""

    number: int
    """Its place in the split, from 0."""
    result: Any = None
    """What its handler passed to `Done`."""
    reason: str = ""
    """Why it failed: `attempts`, `expired`, `rejected`, `cancelled`, `no_queue` or `removed`, or empty."""
    error: str = ""
    origin: str = ""

    @property
    def ok(self) -> bool:
        return not self.reason


@dataclass
class Parts:
    """The parts of an item's last split. `for` or `async for` yields those that have ended, in order."""

    total: int = 0
    completed: int = 0
    failed: int = 0
    _fetch: FetchPage | None = field(default=None, repr=False, compare=False)

    @property
    def ok(self) -> bool:
        """Whether all parts completed in time. It is also true before the first split."""
        return self.completed == self.total

    def __iter__(self) -> Iterator[Part]:
        pivot, left = 0, self.completed + self.failed
        while left > 0 and self._fetch and (page := _read_page(self._fetch(pivot).result())):
            yield from page
            pivot, left = page[-1].number + 1, left - len(page)

    async def __aiter__(self) -> AsyncIterator[Part]:
        pivot, left = 0, self.completed + self.failed
        while (
            left > 0 and self._fetch and (page := _read_page(await asyncio.wrap_future(self._fetch(pivot))))
        ):
            for part in page:
                yield part
            pivot, left = page[-1].number + 1, left - len(page)


def read_value(text: str) -> Any:
    """Parses a result or memo. One that is not JSON, such as a program's output, stays text."""
    try:
        return json.loads(text) if text else None
    except ValueError, RecursionError:
        return text


def _read_page(page: Page) -> list[Part]:
    return [
        Part(
            each.get("part", 0),
            read_value(each.get("result", "")),
            each.get("reason", ""),
            each.get("error", ""),
            each.get("origin", ""),
        )
        for each in page.get("items", ())
    ]
