"""Tasks and jobs outside their own handler: by alias, after a failure, or in another process."""

import asyncio
import sys

import pytest
from support import output_of, running, until

from querator import Reject, Tasks, current_item


def test_a_handle_refuses_the_alias_of_another_task(client, queue):
    client.put_queue(queue, keep=600)
    tasks = Tasks(queue, client=client)
    purge, welcome = (tasks.task(name=name)(lambda: 7) for name in ("purge", "welcome"))
    welcome.using(alias="ada", delay=600).enqueue()
    calls = {"cancel": (), "signal": ("go",), "reschedule": (0,), "status": (), "phase": (), "result": (0,)}
    wrong, right = purge.job(alias="ada"), welcome.job(alias="ada")

    async def call_all():
        async with tasks.async_client:
            for name, arguments in calls.items():
                with pytest.raises(LookupError, match="'welcome', not 'purge'"):
                    getattr(wrong, name)(*arguments)
                with pytest.raises(LookupError, match="'welcome', not 'purge'"):
                    await getattr(wrong, f"{name}_async")(*arguments)

    asyncio.run(call_all())
    assert (right.phase(), right.signal("go").created, right.reschedule(0)) == ("delayed", True, True)
    assert purge.job(alias="nobody").cancel() == "gone"
    with tasks.worker():
        assert right.result(60) == tasks.job(alias="ada").result(60) == 7
    with pytest.raises(LookupError):
        wrong.result(60)


def test_a_failure_handler_reads_signals_apart_from_steps(make_tasks, caplog):
    tasks, seen = make_tasks(), []

    @tasks.task
    def order():
        current_item().once("reserve", lambda: 1)
        current_item().wait_for("late", 0, None)
        raise Reject("no stock")

    @order.on_failure(final=False)
    def undo(failed):
        signals = [failed.signal(name, 0, returns=int) for name in ("paid", "late", "reserve")]
        seen.extend([*signals, failed.saved("paid")])

    order.enqueue().signal("paid", 5)
    with tasks.worker():
        until(lambda: seen)
    assert seen == [5, 0, 0, None]
    assert "use failed.signal" in caplog.text


POOLS = """
import multiprocessing, os
from concurrent.futures import ProcessPoolExecutor
from querator import Reject, Tasks, current_item

tasks = Tasks(os.environ["QUEUE"])

@tasks.task
def square(number: int) -> int:
    return number * number

def step_in_fork():
    current_item().once("effect", lambda: open("effect", "w").close())

@tasks.task(max_attempts=1)
def compute(method: str):
    item = current_item()
    with ProcessPoolExecutor(1, multiprocessing.get_context(method)) as pool:
        squares = item.once("squares", lambda: list(pool.map(square.using(delay=1), [2, 3])))
        try:
            item.once("pool", lambda: pool.submit(step_in_fork).result(), attempts=2)
        except Reject as rejection:
            return [squares, rejection.failure.message]
"""


@pytest.mark.parametrize("flags", ["--concurrency 1", "--processes 1"])
def test_a_pool_can_run_a_task_but_no_step(url, make_tasks, tmp_path, flags):
    tasks = make_tasks()
    (tmp_path / "pools.py").write_text(POOLS)
    command = sys.executable, "-m", "querator", "pools:tasks", *flags.split()
    with running(*command, cwd=tmp_path, QUERATOR_URL=url, QUEUE=tasks.queue) as worker:
        for method, refusal in ("fork", "call the pool inside a step"), ("spawn", "no job is running"):
            job = tasks.client.produce(tasks.queue, {"method": method}, kind="compute")
            squares, message = tasks.job(job.id).result(60)
            assert (squares, refusal in message) == ([4, 9], True)
        worker.terminate()
        assert "delay=0.001" in output_of(worker)  # The step's back-off is that of the queue.
    assert not (tmp_path / "effect").exists()
