"""Compares the Python SDK with Celery, Dramatiq and Procrastinate. All sides are durable.

In one process, 16 threads or tasks each add one job of 100 bytes at a time. A worker in another process runs
50 jobs at a time. A round lasts from the first job added to the last job done. The sides take turns.

The sides `tasks-*` and `celery-results*` also store a result of 100 bytes for each job, and have their own
table. After the last round, the stored results are counted, and some are read.
"""

import argparse
import os
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from importlib.metadata import version
from pathlib import Path
from typing import NamedTuple

from load import CONCURRENCY, PROGRESS, STALL_SECONDS
from servers import Server, Servers, processor_seconds, stop

HERE = Path(__file__).resolve().parent
PEER_WARM_UP_SECONDS = 1


class Recipe(NamedTuple):
    title: str
    server: str
    producer: str
    worker: str
    """The arguments of `python -m`."""
    prepare: str = ""
    backend: str = ""
    """The server that stores the results, if the jobs have any."""


CELERY = f"celery --app with_celery worker --pool gevent --concurrency {CONCURRENCY}"
CELERY += " --without-gossip --without-mingle --without-heartbeat"
DRAMATIQ = f"dramatiq with_dramatiq --processes 1 --threads {CONCURRENCY}"
RECIPES = {
    "threads": Recipe(
        "Querator, threads", "querator", "querator_threads", "querator querator_threads:worker"
    ),
    "asyncio": Recipe(
        "Querator, asyncio", "querator", "querator_asyncio", "querator querator_asyncio:worker"
    ),
    "celery": Recipe(f"Celery {version('celery')}, RabbitMQ", "rabbitmq", "with_celery", CELERY),
    "dramatiq": Recipe(f"Dramatiq {version('dramatiq')}, RabbitMQ", "rabbitmq", "with_dramatiq", DRAMATIQ),
    "dramatiq-redis": Recipe(f"Dramatiq {version('dramatiq')}, Redis", "redis", "with_dramatiq", DRAMATIQ),
    "procrastinate": Recipe(
        f"Procrastinate {version('procrastinate')}, PostgreSQL",
        "postgres",
        "with_procrastinate",
        "with_procrastinate work",
        "with_procrastinate prepare",
    ),
}
RECIPES |= {
    f"tasks-{style}": Recipe(
        f"Querator tasks, {style}",
        "querator",
        f"querator_tasks produce {style}",
        f"querator_tasks work {style}",
        backend="querator",
    )
    for style in ("threads", "asyncio")
}
RECIPES |= {
    name: Recipe(
        f"Celery {version('celery')}, {broker}, results in Redis",
        broker.lower(),
        "celery_results",
        CELERY.replace("with_celery", "celery_results"),
        backend="redis",
    )
    for name, broker in (("celery-results", "RabbitMQ"), ("celery-results-redis", "Redis"))
}


class Round(NamedTuple):
    """Jobs per second, and microseconds of processor time per job."""

    rate: float
    producer: float
    worker: float
    server: float


class Side:
    """A producer process and a worker process, which stay up between rounds."""

    def __init__(self, name: str, recipe: Recipe, servers: Servers) -> None:
        self.name, self.recipe, self._servers = name, recipe, servers
        self.rounds: list[Round] = []
        self._added = 0
        self._server: Server = getattr(servers, self.recipe.server)
        self._backend: Server = getattr(servers, self.recipe.backend or self.recipe.server)
        self._progress = servers.folder / f"{name}.progress"
        self._progress.write_bytes(bytes(PROGRESS.size))
        if self.recipe.prepare and self._python(self.recipe.prepare).wait():
            servers.fail(name, "could not be prepared")
        self._worker = self._python(self.recipe.worker)
        self._producer = self._python(self.recipe.producer, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def _python(self, arguments: str, **options: int) -> subprocess.Popen[str]:
        environment = {
            "BENCHMARK_URL": self._server.url,
            "BENCHMARK_BACKEND_URL": self._backend.url,
            "BENCHMARK_PROGRESS": str(self._progress),
            "PYTHONPATH": os.pathsep.join((str(HERE), str(HERE / "sides"))),
        }
        command = (sys.executable, "-m", *arguments.split())
        return self._servers.start(self.name, *command, env=environment, **options)

    def run(self, seconds: float) -> Round:
        assert self._producer.stdin
        assert self._producer.stdout
        before, began = self._processor_seconds(), time.time()
        print(seconds, file=self._producer.stdin, flush=True)
        if not (answer := self._producer.stdout.readline()):
            self._servers.fail(self.name, "failed to produce")
        jobs = int(answer)
        self._added += jobs
        ended = self._await_last_job()
        used = (now - then for now, then in zip(self._processor_seconds(), before, strict=True))
        return Round(jobs / (ended - began), *(1e6 * each / jobs for each in used))

    def verify_results(self) -> None:
        """The producer checks the results when its input ends, and prints how many are stored."""
        if self._producer.communicate()[0].strip() != str(self._added):
            self._servers.fail(self.name, f"did not store the results of its {self._added} jobs")
        print(f"{self.name} has stored all {self._added:,} results", file=sys.stderr)

    def stop(self) -> None:
        stop(self._producer)
        stop(self._worker)

    def _processor_seconds(self) -> list[float]:
        groups = ((self._producer.pid,), (self._worker.pid,), self._server.pids + self._backend.pids)
        return [processor_seconds(*pids) for pids in groups]

    def _await_last_job(self) -> float:
        waiting_since = time.time()
        while True:
            time.sleep(0.05)
            done, last = PROGRESS.unpack(self._progress.read_bytes())
            if done == self._added:
                return float(last)
            if done > self._added or time.time() - max(last, waiting_since) > STALL_SECONDS:
                self._servers.fail(self.name, f"did {done} of {self._added} jobs")


def spread(values: list[float], digits: int = 0) -> str:
    return f"{statistics.median(values):,.{digits}f} ({min(values):,.{digits}f} to {max(values):,.{digits}f})"


def report(sides: list[Side]) -> None:
    print("| | jobs/s, median (range) | producer µs/job | worker µs/job | server µs/job |")
    print("|---|---:|---:|---:|---:|")
    for side in sides:
        rates, *costs = zip(*side.rounds, strict=True)
        medians = " | ".join(f"{statistics.median(each):,.0f}" for each in costs)
        print(f"| {side.recipe.title} | {spread(list(rates))} | {medians} |")
    if peers := [side for side in sides if side.recipe.server != "querator"]:
        best = max(peers, key=lambda side: statistics.median(each.rate for each in side.rounds))
        print(f"\nRatio to the best peer ({best.recipe.title}) within a round:")
        for side in (each for each in sides if each not in peers):
            ratios = [own.rate / peer.rate for own, peer in zip(side.rounds, best.rounds, strict=True)]
            print(f"- {side.recipe.title}: {spread(ratios, 2)}")


def parse_options(command: str, description: str, recipes: dict[str, Recipe]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog=command, description=description)
    parser.add_argument("--rounds", type=int, default=5, help="default: 5")
    parser.add_argument("--seconds", type=float, default=3, help="how long a round adds jobs; default: 3")
    parser.add_argument("--warm-up", type=float, default=30, help="seconds for the node's JVM; default: 30")
    parser.add_argument("--sides", nargs="+", choices=recipes, default=list(recipes), help="default: all")
    options = parser.parse_args()
    if options.rounds < 1 or not options.seconds > 0 or not options.warm_up > 0:
        parser.error("--rounds, --seconds and --warm-up must be more than 0")
    return options


@contextmanager
def started_servers() -> Iterator[Servers]:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # Stops the servers.
    with tempfile.TemporaryDirectory(prefix="querator-python-") as folder, Servers(Path(folder)) as servers:
        os.chmod(folder, 0o711)  # Under root, PostgreSQL runs as another user.
        yield servers


def compare(recipes: dict[str, Recipe], options: argparse.Namespace, servers: Servers) -> None:
    sides = [Side(name, recipes[name], servers) for name in dict.fromkeys(options.sides)]
    own = [side for side in sides if side.recipe.server == "querator"]
    for side in sides:
        print(f"warming up {side.name}", file=sys.stderr)
        side.run(options.warm_up / len(own) if side in own else PEER_WARM_UP_SECONDS)
    for number in range(options.rounds):
        for side in sides if number % 2 else reversed(sides):
            side.rounds.append(side.run(options.seconds))
            print(f"round {number + 1}, {side.name}: {side.rounds[-1].rate:,.0f} jobs/s", file=sys.stderr)
    keeping = [side for side in sides if side.recipe.backend]
    for side in keeping:
        side.verify_results()
    if plain := [side for side in sides if side not in keeping]:
        report(plain)
    if keeping:
        print("\nWith stored results:\n")
        report(keeping)
    for side in sides:
        side.stop()


def main() -> None:
    options = parse_options("benchmark/run", __doc__, RECIPES)
    with started_servers() as servers:
        compare(RECIPES, options, servers)


if __name__ == "__main__":
    main()
