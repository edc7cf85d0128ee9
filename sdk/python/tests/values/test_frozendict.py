"""JSON writes a `frozendict` like a `dict`, although it is no subclass."""

from collections.abc import Mapping
from datetime import date
from enum import StrEnum

import pytest
from worlds import simulated

from querator import Again, Done, Tasks, Worker, current_item
from querator.testing import Simulation, run_item


class Size(StrEnum):
    SMALL = "small"


def test_its_keys_and_values_follow_the_declared_types():
    tasks, seen = Tasks("shop"), []

    @tasks.task
    def store(scans: Mapping[date, bytes]):
        seen.append(scans)

    run_item(tasks, store.item(frozendict({date(2030, 1, 2): b"\xff"})))
    assert seen == [{date(2030, 1, 2): b"\xff"}]


def test_a_value_that_would_arrive_changed_is_refused_with_its_path():
    @Tasks("shop").task
    def store(fields): ...

    with pytest.raises(TypeError, match=r"fields\.size would not arrive as it was sent"):
        store.item(frozendict(size=Size.SMALL))


@pytest.mark.parametrize(("known", "status"), [({}, "scheduled"), ({"refunded": False}, "completed")])
def test_a_loop_without_a_type_erases_only_the_fields_that_it_knows(known, status):
    def body(state):
        if state["id"]:
            return state
        current_item().wait_for("go")
        return Again(frozendict(id=1))

    def worker(initial):
        return Worker("jobs", lambda item: Done(item.loop("a", body, initial)))

    simulation = Simulation(worker({"id": 0, "refunded": True}))
    job = simulation.client.produce("jobs", 0)
    simulation.run()
    simulation.deploy(worker(frozendict(id=0, **known)))
    simulation.client.signal("jobs", job.id, "go")
    simulation.run(1)
    assert simulation.client.find("jobs", job.id).status == status


def test_a_step_can_return_the_handle_of_a_job_in_it():
    def handle(item):
        seen.append(item.once("start", lambda: frozendict(job=tasks.job("17")))["job"].id)

    tasks, seen = Tasks("shop"), []
    simulated(handle).result()
    assert seen == ["17"]


def test_it_can_be_the_declared_type():
    tasks = Tasks("shop", keep=60)

    @tasks.task
    def count(stock: frozendict[str, int], days: frozendict[date, Size] | None) -> frozendict[str, int]:
        seen.extend((stock, days))
        return current_item().once("copy", lambda: stock, returns=frozendict[str, int])

    seen, days = [], frozendict({date(2030, 1, 2): Size.SMALL})
    with Simulation(tasks) as simulation:
        job = count.enqueue({"pens": 3}, days)
        simulation.run()
        seen.append(job.result())
    assert (seen, set(map(type, seen))) == ([{"pens": 3}, days, {"pens": 3}], {frozendict})
    with pytest.raises(TypeError, match=r"stock\.pens must be int"):
        count.item(frozendict(pens="3"), None)
