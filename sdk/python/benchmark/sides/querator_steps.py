"""Jobs of five steps. The queue keeps finished jobs with their checkpoints, as DBOS does."""

import sys

from load import CONCURRENCY, STEPS, URL, Counter, produce_with_short_backlog

from querator import Client, Tasks, current_item

role, style = sys.argv[1:]
tasks, counter = Tasks(f"steps-{style}", keep=3600, client=Client(URL)), Counter()


@tasks.task
def job(payload: str) -> None:
    for number in range(STEPS):
        value = current_item().once(f"step-{number}", lambda: payload)
    counter.count(value)


@tasks.task
async def async_job(payload: str) -> None:
    for number in range(STEPS):
        value = await current_item().once_async(f"step-{number}", lambda: payload)
    counter.count(value)


if role == "work":
    tasks.worker(concurrency=CONCURRENCY).run()
else:
    produce_with_short_backlog(job.enqueue if style == "threads" else async_job.enqueue)
