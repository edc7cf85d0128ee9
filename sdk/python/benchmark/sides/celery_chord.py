"""A chord with Redis as the broker and the result backend, and with late acknowledgements."""

from celery import Celery, chord
from load import PAYLOAD, URL

app = Celery(broker=URL, backend=URL)
app.conf.update(
    task_acks_late=True,
    result_backend_thread_safe=True,  # Otherwise, each task's greenlet opens its own connection.
    worker_prefetch_multiplier=64,
    worker_disable_rate_limits=True,
    worker_enable_remote_control=False,
)


@app.task(name="part")
def part(payload: str) -> int:
    return 1


@app.task(name="add")
def add(results: list[int]) -> int:
    return sum(results)


def join(parts: int) -> int:
    result = chord(part.s(PAYLOAD) for _ in range(parts))(add.s())
    # By default, `get` asks Redis for every unfinished part each time that one part ends.
    return int(result.get(timeout=600, follow_parents=False))


VARIANTS = {"Celery chord": join}
