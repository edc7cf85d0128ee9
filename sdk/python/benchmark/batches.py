"""Compares a batch worker with workers for single items, and then with inserts that use no queue.

Each side drains a new queue of 100-byte JSON objects in a new process. The sides take turns.

The part `cost` has empty handlers and a node that keeps its items in memory. It measures the worker's
processor time after the warm-up. The part `memory` measures the batch worker's peak resident memory.

In the part `inserts`, two threads store 1,000 events in PostgreSQL with each idempotent statement. They get
the events from a list in memory, or as checked dataclasses from a queue. The durable queue is in the same
PostgreSQL.
"""

import argparse
import json
import statistics
import subprocess
import sys
import uuid
from collections import defaultdict
from typing import NamedTuple

import psycopg
from compare import HERE, spread, started_servers
from servers import Server, Servers, processor_seconds
from sides.batch_worker import BATCH_SIZE, Measurement, click_json

from querator import Client

PARTS = ("cost", "memory", "inserts")
BATCHES = {"batch_size": BATCH_SIZE, "concurrency": 2}
SINGLES = {
    f"{style}, concurrency {concurrency}, prefetch {prefetch:,}": (
        style,
        {"concurrency": concurrency, "prefetch": prefetch},
    )
    for style in ("threads", "asyncio")
    for concurrency, prefetch in ((50, 0), (50, 300), (500, 1000))
}
COST_SIDES = SINGLES | {f"{style}, batches": (style, BATCHES) for style in ("threads", "asyncio")}
TABLE = "CREATE TABLE clicks (id bigint PRIMARY KEY, visitor bigint NOT NULL, path text NOT NULL)"


class Drain(NamedTuple):
    worker: Measurement
    server_seconds: float
    """The processor time of the node and of PostgreSQL, for each item, including the warm-up."""


def drain(servers: Servers, node: Server | None, warm_up: int, items: int, **side: object) -> Drain:
    """Without a node, the side's process makes up its items."""
    queue, total = f"clicks-{uuid.uuid4()}", warm_up + items
    if node:
        fill(node, queue, total)
    pids = (*(node.pids if node else ()), *(servers.postgres.pids if "database" in side else ()))
    before = processor_seconds(*pids)
    setup = {"url": node and node.url, "queue": queue, "warm_up": warm_up, "total": total, **side}
    command = (sys.executable, str(HERE / "sides/batch_worker.py"), json.dumps(setup))
    output = servers.start("worker", *command, env={}, stdout=subprocess.PIPE).communicate()[0]
    if not output:
        servers.fail("worker", "failed")
    return Drain(Measurement(*json.loads(output)), (processor_seconds(*pids) - before) / total)


def fill(node: Server, queue: str, count: int) -> None:
    with Client(node.url) as client:
        client.create_queue(queue)
        for start in range(0, count, BATCH_SIZE):
            numbers = range(start, min(start + BATCH_SIZE, count))
            items = [{"encoding": "json", "utf8": click_json(each)} for each in numbers]
            client.call("queue.produce", {"queue_name": queue, "items": items})


def compare_costs(servers: Servers, options: argparse.Namespace) -> None:
    rates = defaultdict(list)
    for _ in range(options.rounds):
        for name, (style, settings) in COST_SIDES.items():
            arguments = (servers, servers.querator_in_memory, options.warm_up, options.items)
            worker = drain(*arguments, style=style, settings=settings).worker
            rates[name].append(worker.items / worker.processor_seconds)
            print(f"{name}: {rates[name][-1]:,.0f} items per processor second", file=sys.stderr)
    best = max(statistics.median(rates[name]) for name in SINGLES)
    print("| | Items per processor second, median (range) | Ratio to the best for single items |")
    print("|---|---:|---:|")
    for name, each in rates.items():
        print(f"| {name} | {spread(each)} | {statistics.median(each) / best:.2f} |")


def compare_memory(servers: Servers, options: argparse.Namespace) -> None:
    print("\n| Backlog | Peak resident memory of the batch worker, MB |\n|---:|---:|")
    for backlog in (options.warm_up + options.items, 4 * (options.warm_up + options.items)):
        worker = drain(
            servers, servers.querator_in_memory, 0, backlog, style="threads", settings=BATCHES
        ).worker
        print(f"| {backlog:,} | {worker.peak_bytes / 1e6:.1f} |")


def compare_inserts(servers: Servers, options: argparse.Namespace) -> None:
    nodes = {
        "No queue": None,
        "Queue in memory": servers.querator_in_memory,
        "Durable queue": servers.querator,
    }
    side = {"style": "inserts", "settings": BATCHES, "database": servers.postgres.url}
    drains = defaultdict(list)
    with psycopg.connect(servers.postgres.url, autocommit=True) as database:
        for _ in range(options.rounds):
            for name, node in nodes.items():
                database.execute(TABLE)
                drains[name].append(drain(servers, node, options.warm_up, options.items, **side))
                [(rows,)] = database.execute("SELECT count(*) FROM clicks")
                if rows != options.warm_up + options.items:
                    sys.exit(f"the side {name!r} has stored {rows:,} events")
                database.execute("DROP TABLE clicks")
    rates = {name: [one.worker.items / one.worker.seconds for one in each] for name, each in drains.items()}
    print(
        "\n| | Rows/s, median (range) | Ratio within a round | Worker µs/row | Node and PostgreSQL µs/row |"
    )
    print("|---|---:|---:|---:|---:|")
    for name, each in drains.items():
        ratios = [own / direct for own, direct in zip(rates[name], rates["No queue"], strict=True)]
        worker = statistics.median(1e6 * one.worker.processor_seconds / one.worker.items for one in each)
        server = statistics.median(1e6 * one.server_seconds for one in each)
        print(f"| {name} | {spread(rates[name])} | {spread(ratios, 2)} | {worker:.1f} | {server:.1f} |")


def main() -> None:
    parser = argparse.ArgumentParser("benchmark/run batches", description=__doc__)
    parser.add_argument("--items", type=int, default=50_000, help="how many are measured; default: 50000")
    parser.add_argument("--warm-up", type=int, default=20_000, help="how many come first; default: 20000")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=PARTS, help="default: all")
    options = parser.parse_args()
    if options.rounds < 1 or options.warm_up < 0 or options.items < 10 * BATCH_SIZE:
        parser.error(
            f"--rounds must be at least 1, --warm-up at least 0, and --items at least {10 * BATCH_SIZE}"
        )
    parts = {"cost": compare_costs, "memory": compare_memory, "inserts": compare_inserts}
    with started_servers() as servers:
        for part in options.parts:
            parts[part](servers, options)


if __name__ == "__main__":
    main()
