"""A deploy can change the type of a signal that a job has already taken."""

import asyncio
from dataclasses import dataclass

import pytest
from worlds import Effects, simulated

from querator import Reject
from querator._steps import waits
from querator._transport.blocking_connection import finish


@dataclass
class Before:
    by: str


@dataclass
class After:
    by: str
    level: int


@pytest.fixture(params=["threads", "asyncio"])
def order(request):
    """A job that has got an approval of the old type. Its handler reads that as `order.wanted`."""

    async def call(item, method, *arguments, **options):
        if request.param == "asyncio":
            return await getattr(item, f"{method}_async")(*arguments, **options)
        return getattr(item, method)(*arguments, **options)

    async def handle(item):
        try:
            await call(item, "wait_for", "approval", returns=job.wanted)
            await call(item, "once", "charge", job.effects.step("charge"))
            await call(item, "wait_for", "shipped")
        except Reject:
            await call(item, "once", "release", job.effects.step("release"))
            raise

    handler = handle if request.param == "asyncio" else lambda item: finish(handle(item))
    job = simulated(handler)
    job.effects = Effects()
    job.signal("approval", {"by": "ada"})
    return job


def test_a_job_is_given_back_if_a_signal_that_it_has_taken_no_longer_fits(order, caplog):
    order.wanted = Before
    order.reaches("waiting_for_signal")
    order.wanted = After
    order.signal("shipped", True)
    order.run(1)
    assert "the signal 'approval' does not fit this worker's code" in caplog.text
    order.wanted = Before
    order.result()
    assert order.effects == ["charge"]


def test_a_new_signal_of_the_wrong_type_raises(order):
    order.wanted = After
    order.reaches("dead")
    assert order.effects == ["release"]


def test_a_worker_only_warns_if_the_job_has_no_record_that_its_signal_has_fitted(order, caplog, monkeypatch):
    order.wanted = Before
    with monkeypatch.context() as patch:
        patch.setattr(waits, "accept", lambda *_: None)  # Stored jobs can lack this record.
        order.reaches("waiting_for_signal")
    order.wanted = After
    order.signal("shipped", True)
    order.reaches("dead")
    assert "a signal does not fit its type" in caplog.text


@pytest.mark.parametrize("is_nested", [False, True])
def test_a_job_without_a_record_of_its_signal_finishes_its_compensation(is_nested, monkeypatch):
    def notify(item):
        item.once("notify", effects.step("notify"))
        if is_nested and "failed" not in effects:
            effects.append("failed")
            raise OSError

    def handle(item):
        try:
            item.wait_for("approval", returns=bool)
        except Reject:
            if is_nested:
                item.once("undo", lambda: notify(item))
            else:
                item.save("status", "invalid")
                notify(item)
            item.wait_for("corrected")

    effects = Effects()
    job = simulated(handle, crashes=False)
    job.signal("approval", "yes")
    with monkeypatch.context() as patch:
        patch.setattr(waits, "refuse", lambda *_: None)
        job.run(1)
    assert "notify" in effects
    job.signal("corrected", True)
    job.result()
    assert effects.count("notify") == 1


def test_concurrent_steps_after_a_signal_start_in_the_order_of_their_calls():
    async def handle(item):
        await item.wait_for_async("approval", returns=bool)
        await asyncio.gather(*(item.once_async(name, effects.step(name)) for name in "abc"))

    effects = Effects()
    job = simulated(handle, crashes=False)
    job.signal("approval", True)
    job.result()
    assert effects == ["a", "b", "c"]
