"""A `Simulation` runs batch workers."""

import asyncio

import pytest

from querator import Item, NewItem, Reject, Worker
from querator.testing import Simulation


@pytest.mark.parametrize("is_async", [False, True])
def test_batches_the_due_jobs_with_one_of_each_group_and_bisects(is_async):
    async def store(items):
        calls.append([item.payload for item in items])
        if "bad" in calls[-1]:
            raise Reject("bad")

    calls = []
    simulation = Simulation(Worker("q", store, batch_size=3, batch_wait=300), compare_replays=True)
    items = [NewItem("a1", group="a"), NewItem("a2", group="a"), NewItem("late", delay=5)]
    jobs = simulation.client.produce_all("q", [*items, *map(NewItem, ["b", "bad", "c"])])

    asyncio.run(simulation.run_async()) if is_async else simulation.run()

    assert calls == [["a1", "b", "bad"], ["a1", "b"], ["bad"], ["c"], ["a2"], ["late"]]
    states = [simulation.client.find("q", each.id).status for each in jobs]
    assert states == ["completed"] * 4 + ["dead", "completed"]


def test_a_worker_rejects_an_undecodable_job():
    def store(items: list[Item[int]]): ...

    simulation = Simulation(Worker("q", store, batch_size=3))
    jobs = simulation.client.produce_all("q", map(NewItem, [1, "x"]))
    simulation.run()
    assert [simulation.client.find("q", each.id).status for each in jobs] == ["completed", "dead"]
