"""Compares a join with a Celery chord: one job has many parts, and adds up their results.

A round lasts until the producer has that sum. Each side has one worker process, which runs 50 parts at a
time.
"""

import argparse
import importlib
import math
import os
import sys
import time
from collections.abc import Callable

import load
from compare import CELERY, HERE, spread, started_servers
from servers import Servers

SIDES = {"querator_join": "querator_join", "celery_chord": CELERY.replace("with_celery", "celery_chord")}
"""The module of each side, and the arguments of `python -m` that start its worker."""


def start(servers: Servers, module: str, worker: str) -> dict[str, Callable[[int], int]]:
    """Starts a side's worker, and returns its functions that run one join, by their titles."""
    environment = {
        "BENCHMARK_URL": servers.redis.url,
        "QUERATOR_URL": servers.querator.url,
        "PYTHONPATH": os.pathsep.join((str(HERE), str(HERE / "sides"))),
    }
    servers.start(module, sys.executable, "-m", *worker.split(), env=environment)
    load.URL = servers.redis.url
    os.environ["QUERATOR_URL"] = servers.querator.url
    return importlib.import_module(f"sides.{module}").VARIANTS


def seconds(join: Callable[[int], int], parts: int) -> float:
    began = time.perf_counter()
    if (total := join(parts)) != parts:
        sys.exit(f"expected the sum {parts}, but got {total}")
    return time.perf_counter() - began


def main() -> None:
    parser = argparse.ArgumentParser(prog="benchmark/run join", description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--parts", type=int, default=10_000)
    options = parser.parse_args()
    with started_servers() as servers:
        joins = {name: join for side in SIDES.items() for name, join in start(servers, *side).items()}
        for join in joins.values():
            seconds(join, math.ceil(options.parts / 10))  # Without a JIT compiler, a short warm-up is enough.
        rounds = [[seconds(join, options.parts) for join in joins.values()] for _ in range(options.rounds)]
        for name, times in zip(joins, zip(*rounds, strict=True), strict=True):
            print(f"{name}: {spread(list(times), 2)} s", flush=True)


if __name__ == "__main__":
    main()
    os._exit(0)  # Skips the finalizers of Celery's results, which use the Redis server that has stopped.
