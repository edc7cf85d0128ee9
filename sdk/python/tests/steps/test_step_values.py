"""The types and sizes of what a workflow stores."""

from contextlib import suppress
from dataclasses import dataclass
from decimal import Decimal

import pytest
from worlds import Effects, simulated

from querator import Dead, Done, Job, NewItem, Tasks, Worker, current_item
from querator.testing import Simulation, run_item


def run_task(function, **options):
    tasks = Tasks("orders", keep=600)
    task = tasks.task(name="order")(lambda: function(current_item()))
    return run_item(tasks, task.item(), **options)


def test_a_boolean_default_admits_only_booleans():
    def approve(item):
        return item.wait_for("consent", default=False)

    assert "cannot decode the signal" in run_task(approve, signals={"consent": "False"}).error


def test_an_annotation_is_applied_or_refuses_the_step():
    def names() -> dict[int, str]:
        return {1: "one"}

    def unsupported() -> complex:
        pytest.fail("ran")

    assert run_task(lambda item: list(item.once("a", names))).output == Done([1])
    verdict = run_task(lambda item: item.once("a", unsupported))
    assert (verdict.action, "cannot be applied" in verdict.error) == ("reject", True)


def test_a_step_whose_value_does_not_fit_is_neither_undone_nor_repeated():
    def handle(item):
        try:
            item.once("charge", effects.step("charge"), returns=wanted)
        except Exception:
            item.once("undo", effects.step("undo"))

    effects, wanted = Effects(), int
    job = simulated(handle)
    with pytest.raises(Dead, match="'charge' has run, but its value does not fit"):
        job.result()
    wanted = None
    job.redrive()
    job.result()
    assert effects == ["charge"]


def test_a_step_returns_the_handles_of_jobs():
    tasks = Tasks("orders", keep=600)

    @tasks.task
    def price() -> Decimal:
        return Decimal("1.10")

    def several() -> list[Job[Decimal]]:
        return [price.enqueue()]

    @tasks.task
    def order():
        item = current_item()
        handles[:] = [item.once("one", price.enqueue), *item.once("several", several)]
        item.wait_for("approval")

    handles = []
    with Simulation(tasks, crash_after_steps=True) as simulation:
        job = order.enqueue()
        simulation.run()
        assert job.awaited_signals() == ["approval"]
        assert [each.result() for each in handles] == [Decimal("1.10")] * 2
        assert len(simulation.fake.items("orders")) == 3


@dataclass
class Receipt:
    total: Decimal
    signature: bytes
    mail: Job[str] | None


def test_a_step_returns_a_handle_inside_a_dataclass():
    tasks = Tasks("orders", keep=600)
    mail = tasks.task(name="mail")(lambda: "sent")

    def bill() -> Receipt:
        return Receipt(Decimal("1.10"), b"\xff", mail.enqueue())

    @tasks.task
    def order():
        once = current_item().once
        values[:] = once("b", bill), once("c", lambda: bill(), returns=Receipt)

    values = []
    with Simulation(tasks, crash_after_steps=True) as simulation:
        job = order.enqueue()
        simulation.run()
        job.result()
        assert len(values) == 2
        for each in values:
            assert (each.total, each.signature, each.mail.result()) == (Decimal("1.10"), b"\xff", "sent")
        assert len(simulation.fake.items("orders")) == 3


def test_a_step_and_a_gather_can_have_a_mebibyte(world):
    def handle(item):
        if item.part is not None:
            return Done("x" * 60_000)
        text = item.once("text", lambda: "x" * (2**20 - 2))
        return Done([len(text), len("".join(item.gather("parts", [NewItem(0)] * 2)))])

    assert world(handle).result() == [2**20 - 2, 120_000]


def test_a_cursor_that_cannot_be_stored_rejects_the_job():
    def handle(item):
        with suppress(Exception):
            item.save("cursor", "x" * 2**20)

    assert run_item(handle, 0).action == "reject"


@pytest.mark.parametrize(("keep", "status"), [(0, "completed"), (600, "dead")])
def test_a_result_that_cannot_be_stored_does_not_repeat_the_work(keep, status):
    simulation = Simulation(Worker("jobs", lambda _: Done("x" * 70_000)))
    simulation.client.put_queue("jobs", keep=keep)
    job = simulation.client.produce("jobs", 0)
    simulation.run()
    found = simulation.client.find("jobs", job.id)
    assert (found.status, found.attempts) == (status, 1)


def test_signals_take_no_room_from_steps_and_a_full_job_starts_no_step():
    def handle(item):
        for n in range(20):
            item.once(f"s{n}", lambda: ran.append(1) or "x" * 1_000_000)

    ran = []
    verdict = run_item(handle, 0, signals={f"s{n}": "x" * 65_534 for n in range(256)})
    assert "'s17' cannot start, because the job's checkpoints are full" in verdict.error
    assert (verdict.action, len(ran)) == ("reject", 17)
