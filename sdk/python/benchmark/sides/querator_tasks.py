"""Typed tasks, whose results are kept for a day, as Celery's are."""

import asyncio
import sys

from load import CONCURRENCY, URL, Counter, Results, produce_in_tasks, produce_in_threads

from querator import Client, Tasks

role, style = sys.argv[1:]
tasks, counter = Tasks(f"tasks-{style}", keep=24 * 3600, client=Client(URL)), Counter()


@tasks.task
def job(payload: str) -> str:
    counter.count(payload)
    return payload


@tasks.task
async def async_job(payload: str) -> str:
    counter.count(payload)
    return payload


def count_kept() -> int:
    [queue] = tasks.client.call("queue.stats", {"queue_name": tasks.queue})["logicalQueues"]
    return sum(partition.get("kept", 0) for partition in queue["partitions"])


async def add(payload: str) -> None:
    results.expect((await async_job.enqueue_async(payload)).id)


results = Results(count_kept, lambda job_id: tasks.job(job_id).result(timeout=0))
if role == "work":
    tasks.worker(concurrency=CONCURRENCY).run()
elif style == "threads":
    produce_in_threads(lambda payload: results.expect(job.enqueue(payload).id))
    results.verify()
else:
    asyncio.run(produce_in_tasks(add))
    results.verify()
