"""Compares a worker's child processes with Celery's prefork pool, for empty and for CPU-bound jobs.

All sides are durable, and acknowledge a job after it has run. In each round, a worker is suspended while a
backlog is stored, and is then timed until its last handler has run. The sides take turns.
"""

import argparse
import os
import signal
import statistics
import subprocess
import sys
import time
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from importlib.metadata import version
from typing import NamedTuple

from celery import Celery
from compare import HERE, spread, started_servers
from load import CONCURRENCY, PRODUCERS, STALL_SECONDS
from servers import Servers, processor_seconds, stop

from querator import Client, NewItem

CPU_ITERATIONS = 300_000
FIRST_JOBS = 10


class Recipe(NamedTuple):
    title: str
    server: str
    worker: str
    """The arguments of `python -m`."""
    sdk: str = ""
    """The folder of another version of the SDK."""


def querator(flags: str) -> Recipe:
    return Recipe(f"Querator, `{flags}`", "querator", f"querator pool_querator:plain {flags}")


def celery(broker: str, multiplier: int) -> Recipe:
    return Recipe(
        f"Celery {version('celery')} on {broker}, 2 processes, prefetch multiplier {multiplier}",
        broker.lower(),
        f"celery --app pool_celery worker --pool prefork --concurrency 2 --prefetch-multiplier {multiplier}"
        " --without-gossip --without-mingle --without-heartbeat",
    )


# A multiplier of 1 holds as many jobs as `--prefetch 0`, and 64 about as many as Querator's default.
EMPTY = [
    celery("RabbitMQ", 64),
    celery("RabbitMQ", 4),
    celery("RabbitMQ", 1),
    celery("Redis", 4),
    querator("--processes 2"),
    querator("--processes 2 --prefetch 0"),
]
CPU_BOUND = [querator("--processes 1"), querator("--processes 2"), celery("RabbitMQ", 4)]


def querator_producer(url: str, queue: str, iterations: int) -> Callable[[int], None]:
    client, item = Client(url), NewItem({"iterations": iterations}, kind="work")
    client.put_queue(queue)

    def add(jobs: int) -> None:
        for left in range(jobs, 0, -1000):
            client.produce_all(queue, [item] * min(left, 1000))

    return add


def celery_producer(url: str, queue: str, iterations: int) -> Callable[[int], None]:
    app = Celery(broker=url, broker_transport_options={"confirm_publish": True}, task_default_queue=queue)

    def add(jobs: int) -> None:
        with ThreadPoolExecutor(PRODUCERS) as pool:
            list(pool.map(lambda _: app.send_task("work", [iterations]), range(jobs)))

    return add


class Side:
    """A worker that stays up between rounds."""

    def __init__(self, recipe: Recipe, iterations: int, servers: Servers) -> None:
        self.recipe, self._servers, self._queue = recipe, servers, uuid.uuid4().hex
        url = getattr(servers, recipe.server).url
        producer = querator_producer if recipe.server == "querator" else celery_producer
        self._add = producer(url, self._queue, iterations)
        self._progress = servers.folder / f"{self._queue}.progress"
        self._progress.touch()
        environment = {
            "BENCHMARK_URL": url,
            "BENCHMARK_QUEUE": self._queue,
            "BENCHMARK_PROGRESS": str(self._progress),
            "PYTHONPATH": os.pathsep.join(filter(None, (recipe.sdk, str(HERE), str(HERE / "sides")))),
        }
        self.worker = servers.start(
            self._queue, sys.executable, "-m", *recipe.worker.split(), env=environment
        )
        self._added, self._rate = 0, 0.0
        for seconds in (0, 0, 0.3):  # These rounds wait for the worker, and find the size of a round.
            self.run(seconds)

    def run(self, seconds: float) -> tuple[float, float]:
        """Returns the jobs per second, and the worker's microseconds of processor time per job."""
        jobs = max(round(self._rate * seconds), FIRST_JOBS)
        self.worker.send_signal(signal.SIGSTOP)
        self._add(jobs)
        self._added += jobs
        used, began = processor_seconds(self.worker.pid), time.monotonic()
        self.worker.send_signal(signal.SIGCONT)
        while (done := self._progress.stat().st_size) != self._added:
            if done > self._added or time.monotonic() - began > seconds + STALL_SECONDS:
                self._servers.fail(self._queue, f"({self.recipe.title}) did {done} of {self._added} jobs")
            time.sleep(0.005)
        self._rate = jobs / (time.monotonic() - began)
        return self._rate, 1e6 * (processor_seconds(self.worker.pid) - used) / jobs


def compare(title: str, sides: list[Side], options: argparse.Namespace, warm_up: float = 0) -> None:
    warm_at = time.monotonic() + warm_up
    while time.monotonic() < warm_at:
        for side in (each for each in sides if each.recipe.server == "querator"):
            side.run(options.seconds)
    rounds: dict[Side, list[tuple[float, float]]] = {side: [] for side in sides}
    for number in range(options.rounds):
        for side in sides if number % 2 else reversed(sides):
            rounds[side].append(side.run(options.seconds))
    print(f"\n| {title} | jobs/s, median (range) | ratio to the first row | worker µs/job |")
    print("|---|---:|---:|---:|")
    for side in sides:
        rates, costs = zip(*rounds[side], strict=True)
        ratios = [rate / first for rate, (first, _) in zip(rates, rounds[sides[0]], strict=True)]
        cells = [spread(list(rates), 1), spread(ratios, 2), f"{statistics.median(costs):,.0f}"]
        print(f"| {side.recipe.title} | {' | '.join(cells)} |", flush=True)
        stop(side.worker)


def compare_with_commit(options: argparse.Namespace, servers: Servers) -> None:
    archive = subprocess.check_output(["git", "archive", options.against, "src"], cwd=HERE.parent)
    subprocess.run(["tar", "xf", "-"], input=archive, cwd=servers.folder, check=True)
    versions = {options.against: str(servers.folder / "src"), "This checkout": ""}
    for title, tasks, warm_up in (("Threads", "plain", options.warm_up), ("asyncio", "awaiting", 1)):
        worker = f"querator pool_querator:{tasks} --concurrency {CONCURRENCY}"
        sides = [Side(Recipe(name, "querator", worker, sdk), 0, servers) for name, sdk in versions.items()]
        compare(title, sides, options, warm_up)


def main() -> None:
    parser = argparse.ArgumentParser(prog="benchmark/run processes", description=__doc__)
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    parser.add_argument("--seconds", type=float, default=1.5, help="the length of a round; default: 1.5")
    parser.add_argument("--warm-up", type=float, default=45, help="seconds for the node's JVM; default: 45")
    parser.add_argument(
        "--against", metavar="COMMIT", help="instead, compare workers without processes with that commit's"
    )
    parser.add_argument("--cpu-only", action="store_true", help="leave out the empty jobs")
    options = parser.parse_args()
    if options.rounds < 1 or not options.seconds > 0:
        parser.error("--rounds and --seconds must be more than 0")
    with started_servers() as servers:
        if options.against:
            compare_with_commit(options, servers)
            return
        if not options.cpu_only:
            compare("Empty jobs", [Side(each, 0, servers) for each in EMPTY], options, options.warm_up)
        sides = [Side(each, CPU_ITERATIONS, servers) for each in CPU_BOUND]
        compare("CPU-bound jobs", sides, options, options.warm_up if options.cpu_only else 0)


if __name__ == "__main__":
    main()
