"""Measures how long a produce and a signal take to reach an idle worker, one job at a time."""

import statistics
import time
from queue import SimpleQueue

from load import PAYLOAD

from querator import Client, Item, Worker

QUEUE = "signals"
IDLE_SECONDS = 0.005
"""Gives the worker time to send its next lease request."""
TIMEOUT_SECONDS = 60
TITLES = (
    "From `produce` until the handler starts",
    "From `signal` until the handler starts",
    "From `signal` until `wait_for` returns",
)

times: SimpleQueue[float] = SimpleQueue()


def handle(item: Item[str]) -> None:
    started = time.perf_counter()
    try:
        item.wait_for("approval")
    finally:  # The times are passed on last, so that the main thread does not wake up during a measurement.
        ended = time.perf_counter()
        times.put(started)
        times.put(ended)


def milliseconds_since(began: float) -> list[float]:
    """Waits for a delivery, and returns when its handler started and ended."""
    return [1000 * (times.get(timeout=TIMEOUT_SECONDS) - began) for _ in range(2)]


def measure_job(client: Client) -> list[float]:
    time.sleep(IDLE_SECONDS)
    began = time.perf_counter()
    job = client.produce(QUEUE, PAYLOAD)
    produced, _ = milliseconds_since(began)
    while client.find(QUEUE, job.id).status == "leased":
        time.sleep(0.001)
    time.sleep(IDLE_SECONDS)
    began = time.perf_counter()
    client.signal(QUEUE, job.id, "approval", PAYLOAD)
    signalled = milliseconds_since(began)
    client.result(QUEUE, job.id, timeout=TIMEOUT_SECONDS)
    return [produced, *signalled]


def measure_jobs(client: Client, seconds: float) -> list[list[float]]:
    jobs: list[list[float]] = []
    end = time.monotonic() + seconds
    while time.monotonic() < end or len(jobs) < 2:
        jobs.append(measure_job(client))
    return jobs


def report_latencies(url: str, seconds: float) -> None:
    """Warms up for `seconds`, measures for as long again, and prints a table."""
    with Client(url) as client:
        client.put_queue(QUEUE, keep=3600)
        with Worker(QUEUE, handle, client=client):
            measure_jobs(client, seconds)
            jobs = measure_jobs(client, seconds)
    produce = statistics.median(job[0] for job in jobs)
    print(f"\n| {len(jobs):,} jobs | median, ms | 90th percentile, ms | median relative to a produce |")
    print("|---|---:|---:|---:|")
    for title, values in zip(TITLES, zip(*jobs, strict=True), strict=True):
        median, high = statistics.median(values), statistics.quantiles(values, n=10, method="inclusive")[-1]
        print(f"| {title} | {median:.2f} | {high:.2f} | {median / produce:.2f} |")
