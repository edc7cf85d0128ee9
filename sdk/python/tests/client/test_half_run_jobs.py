"""What producers and operators can do to a workflow that has begun."""

import json
from collections.abc import Callable
from typing import Any

import pytest
from worlds import World

from querator import Done, Item, NewItem, Reject, Tasks, current_item, outbox_row
from querator.testing import Simulation


def test_a_job_that_waits_in_gather_is_neither_rescheduled_nor_replaced() -> None:
    tasks = Tasks("shop", keep=600)

    @tasks.task
    def part() -> None:
        current_item().pause("work", 60)

    @tasks.task
    def order(version: int) -> int:
        current_item().gather("parts", [part.item()])
        return version

    with Simulation(tasks) as simulation:
        first = order.using(unique_key="k").enqueue(1)
        simulation.run(0)

        assert not first.reschedule(0)
        second = order.using(unique_key="k").enqueue(2)
        third = order.using(unique_key="k", replace=True).enqueue(3)

        assert (first.phase(), second.duplicate, second.phase()) == ("waiting_for_parts", False, "gone")
        simulation.run()
        assert (first.result(), third.result()) == (1, 3)


@pytest.mark.parametrize(
    ("protect_started", "phase"), [(None, "sleeping"), (True, "sleeping"), (False, "gone")]
)
def test_tasks_protect_a_sleeping_job_unless_they_opt_out(protect_started: bool | None, phase: str) -> None:
    tasks = Tasks("shop", keep=600)

    @tasks.task
    def remind() -> None:
        current_item().pause("later", 60)

    with Simulation(tasks) as simulation:
        first = remind.using(unique_key="k").enqueue()
        simulation.run(0)

        remind.using(unique_key="k", replace=True, protect_started=protect_started).enqueue()

        assert first.phase() == phase


def test_sends_protect_started_only_where_it_has_an_effect() -> None:
    def sent(**options: Any) -> bool | None:
        return json.loads(outbox_row("q", 1, group="g", **options)["options"]).get("protect_started")

    assert [sent(), sent(unique="done"), sent(unique_key="a", unique=1)] == [None] * 3
    assert [sent(unique_key="b"), sent(replace=True)] == [True] * 2
    assert sent(replace=True, protect_started=False) is False


def test_a_dead_job_stores_a_signal_for_its_resume(world: Callable[..., World]) -> None:
    bugs = ["a bug"]

    def handle(item: Item[Any]) -> Done:
        item.once("reserve", lambda: 1)
        if bugs:
            raise Reject(bugs[0])
        return Done(item.wait_for("approval"))

    job = world(handle)
    job.reaches("dead")

    stored = job.signal("approval", 7)

    assert (stored.created, stored.job_dead) == (True, True)
    assert job.client.find(job.queue, job.id).phase == "dead"
    bugs.clear()
    job.redrive(ids=[job.id])
    job.reaches("completed")
    assert job.result() == 7


@pytest.mark.parametrize(("expire_timeout", "phase"), [(3600, "dead"), (None, "waiting_for_parts")])
def test_a_part_that_expires_in_a_simulation_ends_its_join(expire_timeout: int | None, phase: str) -> None:
    tasks = Tasks("shop", keep=600)

    @tasks.task
    def order() -> None:
        current_item().gather("parts", [NewItem(1, queue="parts")])

    with Simulation(tasks) as simulation:
        simulation.client.put_queue("parts", expire_timeout=expire_timeout)
        job = order.enqueue()

        simulation.run(1000 * 3600)

        assert job.phase() == phase
