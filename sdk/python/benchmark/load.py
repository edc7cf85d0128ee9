"""The load that all sides share: what the producer process does, and how the worker counts its jobs."""

import asyncio
import itertools
import mmap
import os
import struct
import sys
import threading
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor

PRODUCERS = 16
CONCURRENCY = 50
STALL_SECONDS = 60
STEPS = 5
BACKLOG_MAX = 4 * CONCURRENCY
PAYLOAD = "x" * 100
PROGRESS = struct.Struct("qd")
"""The number of jobs done, and the time of the last one."""

RESULTS_READ = 50

URL = os.environ.get("BENCHMARK_URL", "")
BACKEND_URL = os.environ.get("BENCHMARK_BACKEND_URL", "")


class Counter:
    """Counts jobs in a memory-mapped file, which the benchmark reads."""

    def __init__(self) -> None:
        with open(os.environ["BENCHMARK_PROGRESS"], "r+b") as file:
            self._shared = mmap.mmap(file.fileno(), PROGRESS.size)
        self._lock = threading.Lock()
        self._done = 0

    def count(self, payload: str) -> None:
        assert payload == PAYLOAD
        with self._lock:
            self._done += 1
            PROGRESS.pack_into(self._shared, 0, self._done, time.time())

    def read(self) -> int:
        """Returns the worker's count, also in another process."""
        return int(PROGRESS.unpack_from(self._shared)[0])


class Results:
    """Checks after the last round that a side has stored a result for each job, and reads some of them."""

    def __init__(self, count: Callable[[], int], read: Callable[[str], object]) -> None:
        self._count, self._read = count, read
        self._ids: list[str] = []

    def expect(self, job_id: str) -> None:
        self._ids.append(job_id)

    def verify(self) -> None:
        deadline = time.monotonic() + STALL_SECONDS
        while (stored := self._count()) != len(self._ids):
            if time.monotonic() > deadline:
                sys.exit(f"expected {len(self._ids)} results, but {stored} are stored")
            time.sleep(0.1)
        for job_id in self._ids[:: -max(stored // RESULTS_READ, 1)]:
            if (result := self._read(job_id)) != PAYLOAD:
                sys.exit(f"expected the payload as the result of {job_id}, but found {result!r}")
        print(stored, flush=True)


def produce_in_threads(add: Callable[[str], object]) -> None:
    """For each line of input, adds jobs for that many seconds, and prints how many."""

    def produce(end: float) -> int:
        added = 0
        while time.monotonic() < end:
            add(PAYLOAD)
            added += 1
        return added

    with ThreadPoolExecutor(PRODUCERS) as pool:
        for seconds in sys.stdin:
            print(sum(pool.map(produce, [time.monotonic() + float(seconds)] * PRODUCERS)), flush=True)


def produce_with_short_backlog(add: Callable[[str], object]) -> None:
    """`produce_in_threads` for jobs that are added much faster than they run, so that rounds stay short."""
    done, numbers = Counter(), itertools.count()

    def add_when_needed(payload: str) -> None:
        number, deadline = next(numbers), time.monotonic() + STALL_SECONDS
        while number - done.read() >= BACKLOG_MAX:
            if time.monotonic() > deadline:
                raise TimeoutError(f"the worker has stalled after {done.read()} jobs")
            time.sleep(0.05)
        add(payload)

    produce_in_threads(add_when_needed)


async def produce_in_tasks(add: Callable[[str], Awaitable[object]]) -> None:
    """`produce_in_threads` for asyncio."""

    async def produce(end: float) -> int:
        added = 0
        while time.monotonic() < end:
            await add(PAYLOAD)
            added += 1
        return added

    while seconds := await asyncio.to_thread(sys.stdin.readline):
        end = time.monotonic() + float(seconds)
        print(sum(await asyncio.gather(*(produce(end) for _ in range(PRODUCERS)))), flush=True)
