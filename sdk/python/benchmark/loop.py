"""Measures whether a late round of a loop costs more than round 100, and whether its job's storage grows.

One job runs all rounds. Each round has a step and a pause. In the measured rounds, the job is leased again.
The exit status is 1 if the time of a round grows by more than half, or if the job's records grow.
"""

import argparse
import os
import statistics
import sys
import time
from dataclasses import dataclass, field
from itertools import pairwise

import psycopg
from compare import started_servers
from load import PAYLOAD
from servers import Servers, processor_seconds

from querator import Again, Client, Item, Worker

PAUSE_SECONDS = 0.1
"""The pause of the warm-up, the measured rounds, and one in `WINDOW` others. The rest end at once."""
WINDOW = 100
"""This many rounds are measured, around the round of interest."""
WARM_UP_JOBS = 20
SLOWDOWN_MAX = 1.5
TIMEOUT_SECONDS = 24 * 3600
STORAGE = "SELECT count(*), sum(length(key) + length(value)) FROM querator.state WHERE key LIKE %s"


@dataclass
class Window:
    """What the rounds around `middle` have cost."""

    middle: int
    servers: Servers
    times: list[float] = field(default_factory=list)
    processor: list[float] = field(default_factory=list)
    leases: set[str] = field(default_factory=set)
    records: int = 0
    size: int = 0

    def note(self, number: int, item: Item[int]) -> None:
        first, last = self.middle - WINDOW // 2, self.middle + WINDOW // 2
        if first <= number <= last:
            self.times.append(time.perf_counter())
            self.leases.add(item.id)
        if number in (first, last):
            self.processor.append(processor_seconds(os.getpid(), *self.servers.querator.pids))
        if number == last:
            with psycopg.connect(self.servers.postgres.url) as database:
                [(self.records, self.size)] = database.execute(STORAGE, [f"{item.origin}%"])

    def milliseconds(self) -> float:
        """The median time of a round, without its pause."""
        return 1000 * (statistics.median(b - a for a, b in pairwise(self.times)) - PAUSE_SECONDS)

    def row(self) -> str:
        processor = 1000 * (self.processor[-1] - self.processor[0]) / WINDOW
        return (
            f"| {self.middle:,} | {self.milliseconds():.1f} | {processor:.1f} "
            f"| {len(self.leases) / len(self.times):.2f} | {self.records} | {self.size} |"
        )


def run(client: Client, queue: str, lengths: list[int], windows: list[Window]) -> None:
    """Runs one job for each number of rounds in `lengths`."""

    def handle(item: Item[int]) -> None:
        def poll(number: int) -> Again[int] | None:
            item.once("fetch", lambda: PAYLOAD)
            is_measured = any(abs(number - each.middle) <= WINDOW // 2 for each in windows)
            waits = is_measured or not windows or number % WINDOW == 0
            item.pause("interval", PAUSE_SECONDS if waits else 0)
            for window in windows:
                window.note(number, item)
            return Again(number + 1) if number < item.payload else None

        item.loop("poll", poll, 1)

    client.put_queue(queue, keep=3600)
    with Worker(queue, handle, client=client, concurrency=len(lengths)):
        for job in [client.produce(queue, rounds) for rounds in lengths]:
            client.result(queue, job.id, timeout=TIMEOUT_SECONDS)


def main() -> None:
    parser = argparse.ArgumentParser("benchmark/run loop", description=__doc__)
    parser.add_argument("--round", type=int, default=10_000, help="the late round")
    parser.add_argument("--warm-up", type=int, default=6000, help="how many rounds other jobs run first")
    options = parser.parse_args()
    if options.round < 2 * WINDOW:
        parser.error(f"--round must be at least {2 * WINDOW}")
    with started_servers() as servers, Client(servers.querator.url) as client:
        early, late = Window(100, servers), Window(options.round, servers)
        run(client, "warm-up", [options.warm_up // WARM_UP_JOBS] * WARM_UP_JOBS, [])
        run(client, "loop", [options.round + WINDOW // 2], [early, late])
    print("| Round | Time without the pause, ms | CPU, ms | Leases per round | Records | Bytes |")
    print("|---:|---:|---:|---:|---:|---:|", early.row(), late.row(), sep="\n")
    if min(len(early.leases), len(late.leases)) < WINDOW // 2:
        sys.exit("most pauses were over before the job could wait; use an idle machine")
    if late.milliseconds() > SLOWDOWN_MAX * early.milliseconds() or late.records > early.records:
        sys.exit("the late round costs more than the early one")


if __name__ == "__main__":
    main()
