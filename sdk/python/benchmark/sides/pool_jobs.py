"""The job that all sides of `processes.py` run."""

import os

_done = os.open(os.environ["BENCHMARK_PROGRESS"], os.O_WRONLY | os.O_APPEND)


def work(iterations: int) -> None:
    """Computes while it holds the GIL, and then counts itself by appending a byte to a file."""
    sum(n * n for n in range(iterations))
    os.write(_done, b".")
