"""A busy worker leases items in advance."""

import asyncio
import threading
import time

import pytest
from support import until

from querator import NewItem, Worker
from querator._steps.item import read_item
from querator._transport.connection import AsyncConnection
from querator._worker.lease_extension import Lease
from querator._worker.prefetch import Prefetch
from querator._worker.queue_limits import QueueLimits


@pytest.fixture
def busy(monkeypatch):
    """Each period counts as busy, and no item is overdue, however slow the machine is."""
    end_period = Prefetch.end_period
    monkeypatch.setattr(Prefetch, "was_busy", lambda self, _: time.monotonic() >= self._suspended_until)
    monkeypatch.setattr(Prefetch, "end_period", lambda self, _: end_period(self, self._completed + 100))
    monkeypatch.setattr("querator._worker.prefetch._WAIT_SECONDS_MAX", 3600)


def test_the_extra_slots_follow_the_rate_and_only_free_ones_are_taken_back():
    prefetch, changes = Prefetch(10, 100), []
    for completed, free in [(19, 0), (49, 0), (999, 0), (999, 70), (999, 70)]:
        prefetch.end_period(completed)
        changes.append(prefetch.lend(free))
    assert changes == [0, 30, 70, -70, -30]


def test_processes_prefetch_at_a_lower_rate_while_that_last_attempt():
    prefetch = Prefetch(2, 100, has_processes=True)
    prefetch.end_period(3)
    assert prefetch.lend(0) == 3
    prefetch.attempt_max = 0
    prefetch.end_period(1000)
    assert prefetch.lend(3) == -3


@pytest.mark.parametrize(
    ("settings", "task_attempts", "expected"),
    [({}, None, 8), ({}, 3, 1), ({}, 1, 0), ({"max_attempts": 2}, None, 0), ({"flow": {"rate": 5}}, 3, 0)],
)
def test_default_prefetching_needs_spare_attempts_and_no_limits(
    client, make_tasks, settings, task_attempts, expected
):
    tasks = make_tasks()
    client.call("queues.put", {"queue_name": tasks.queue, "max_attempts": 10} | settings)

    @tasks.task(max_attempts=task_attempts)
    def work() -> None: ...

    async def last_attempt(plan):
        connection = AsyncConnection(plan.settings)
        try:
            return await QueueLimits(connection).last_attempt_to_prefetch(plan)
        finally:
            await connection.close()

    assert asyncio.run(last_attempt(tasks.worker()._plan)) == expected


def test_runs_no_more_handlers_than_its_concurrency(client, queue, busy):
    async def handle(item):
        started.append(item.payload)
        await asyncio.to_thread(proceed.wait, 60)
        running.append(len(started) - len(running))

    client.produce_all(queue, map(NewItem, range(30)))
    started, running, proceed = [], [], threading.Event()
    with Worker(queue, handle, client=client, concurrency=2, prefetch=5) as worker:
        until(lambda: client.queue_stats(queue).leased == 7 and len(started) == 2)
        proceed.set()
        until(lambda: worker.counts.completed == 30)
    assert (sorted(started), max(running)) == (list(range(30)), 2)


def test_a_default_worker_does_not_prefetch_an_item_near_its_last_attempt(client, queue, busy):
    client.put_queue(queue, max_attempts=3)
    client.produce(queue, "second attempt")
    leased = client.call(
        "queue.lease", {"queue_name": queue, "client_id": "a", "batch_size": 1, "request_timeout": "5s"}
    )
    client.produce_all(queue, map(NewItem, range(3)))
    proceed, attempts = threading.Event(), {}

    def handle(item):
        attempts[item.payload] = item.attempts
        proceed.wait(60)

    with Worker(queue, handle, client=client, concurrency=1) as worker:
        until(lambda: client.queue_stats(queue).leased == 4)
        retried = {"id": leased["items"][0]["id"], "delay": "0s"}
        client.call("queue.retry", {"queue_name": queue, "items": [retried]})
        until(lambda: worker.counts.released == 1)
        assert client.queue_stats(queue).leased == 3
        proceed.set()
        until(lambda: worker.counts.completed == 4)
    assert attempts == {0: 1, 1: 1, 2: 1, "second attempt": 2}


@pytest.mark.parametrize("cause", ["stop", "overdue"])
def test_releases_the_items_that_wait(client, queue, busy, received, monkeypatch, cause):
    def handle(item):
        started.append(item)
        item.sleep(600)

    client.produce_all(queue, map(NewItem, range(4)))
    started = []
    with Worker(queue, handle, client=client, concurrency=1, prefetch=3, grace=0) as worker:
        until(lambda: started and len(received) >= 4 and client.queue_stats(queue).leased == 4)
        if cause == "stop":
            worker.stop(grace=600)
        else:
            monkeypatch.setattr("querator._worker.prefetch._WAIT_SECONDS_MAX", 0)
        until(lambda: worker.counts.released >= 3)
    assert len(started) == 1


@pytest.mark.parametrize("name", ["tenant", "group"])
def test_an_item_with_a_tenant_or_group_suspends_it(name):
    prefetch = Prefetch(10, 100)
    prefetch.inspect([Lease(None, read_item("q", 0, {"id": "a", name: "x"}), 60, False)])
    prefetch.end_period(999)
    assert prefetch.lend(0) == 0


def test_a_result_lingers_only_while_items_wait_for_a_handler():
    async def lingers():
        task = asyncio.create_task(prefetch.linger())
        await asyncio.sleep(0)
        waited = not task.done()
        await task
        return waited

    async def work():
        lease = Lease(asyncio.get_running_loop(), read_item("q", 0, {"id": "a"}), 60, False)
        await prefetch.take_handler(lease)
        assert not await lingers()
        waiting = asyncio.create_task(prefetch.take_handler(lease))
        assert await lingers()
        prefetch.free_handler()
        assert await waiting

    prefetch = Prefetch(1, 100)
    prefetch.end_period(100)
    asyncio.run(work())
