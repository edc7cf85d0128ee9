import os

from load import URL
from pool_jobs import work

from querator import Client, Tasks

plain, awaiting = (Tasks(os.environ["BENCHMARK_QUEUE"], client=Client(URL)) for _ in range(2))
plain.task(work)


@awaiting.task(name="work")
async def work_async(iterations: int) -> None:
    work(iterations)
