"""A deploy can change the type of a signal that a job has already taken."""

from dataclasses import dataclass

import pytest
from worlds import Effects, simulated

from querator import Reject
from querator._blocking import finish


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
    job = simulated(handler, worker_options={"strict": "0.6"})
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
