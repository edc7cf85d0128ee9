"""A durable queue and late acknowledgements. The other settings are for speed."""

import os

from celery import Celery
from load import URL
from pool_jobs import work

app = Celery(broker=URL)
app.conf.update(
    task_default_queue=os.environ["BENCHMARK_QUEUE"],
    task_acks_late=True,
    task_ignore_result=True,
    worker_disable_rate_limits=True,
    worker_enable_remote_control=False,
)
app.task(name="work")(work)
