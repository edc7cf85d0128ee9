"""Workflows of five steps, with `worker_concurrency` and a `DBOSClient`, as DBOS's queue tutorial advises."""

import sys
import threading

from dbos import DBOS, DBOSClient, EnqueueOptions
from load import CONCURRENCY, STEPS, URL, Counter, produce_with_short_backlog

POLLING_SECONDS = 0.05
"""A poll fills only the free slots, so the default of one second would allow only 50 jobs per second."""

role, style = sys.argv[1:]
schema, counter = f"dbos_{style}", Counter()


@DBOS.step()
def step(payload: str) -> str:
    return payload


@DBOS.workflow(name="threads")
def job(payload: str) -> None:
    for _ in range(STEPS):
        value = step(payload)
    counter.count(value)


@DBOS.step()
async def async_step(payload: str) -> str:
    return payload


@DBOS.workflow(name="asyncio")
async def async_job(payload: str) -> None:
    for _ in range(STEPS):
        value = await async_step(payload)
    counter.count(value)


if role == "produce":
    client = DBOSClient(system_database_url=URL, dbos_system_schema=schema)
    options: EnqueueOptions = {"queue_name": "steps", "workflow_name": style}
    produce_with_short_backlog(lambda payload: client.enqueue(options, payload))
else:
    DBOS(config={"name": "benchmark", "system_database_url": URL, "dbos_system_schema": schema})
    DBOS.launch()
    DBOS.register_queue("steps", worker_concurrency=CONCURRENCY, polling_interval_sec=POLLING_SECONDS)
    if role == "work":
        threading.Event().wait()
    DBOS.destroy()
