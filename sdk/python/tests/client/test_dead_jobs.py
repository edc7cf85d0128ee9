"""Rerunning a step, cancelling a dead job's parts, and aliases whose job is still in an outbox."""

import asyncio
import json
import threading

import httpx
import pytest
from support import until

from querator import Client, Dead, NewItem, QueratorError, Reject, Tasks, current_item
from querator.testing import FakeQueue, Simulation


@pytest.fixture
def tasks(make_tasks, client):
    return Tasks(make_tasks(retry_delay=0.001).queue, client=client)


@pytest.mark.parametrize("name", ["invoice", "x" * 250])
def test_a_rerun_step_gets_all_its_attempts_again(tasks, queue, name):
    effects = []

    def invoice():
        effects.append("invoice")
        if effects.count("invoice") < 4:
            raise OSError("the VAT id is not valid")

    @tasks.task
    def order() -> None:
        item = current_item()
        item.once("charge", lambda: effects.append("charge"))
        item.loop("months", lambda _: item.once("bill", lambda: item.once(name, invoice, attempts=2)), 0)

    with tasks.worker():
        job = order.enqueue()
        with pytest.raises(Dead, match="after 2 attempts"):
            job.result(60)
        tasks.client.redrive(queue, ids=[job.id], rerun_step=name)
        until(lambda: job.phase() == "completed")

    assert effects == ["charge", *["invoice"] * 4]


@pytest.mark.parametrize("is_async", [False, True])
def test_the_undo_waits_for_a_nested_part_and_no_other_part_starts(tasks, is_async):
    effects, started = [], threading.Event()

    @tasks.task
    def book() -> None:
        started.set()
        try:
            current_item().sleep(600)
        finally:
            effects.append("stopped")

    @tasks.task
    def leg() -> None:
        current_item().gather("bookings", [book.using(group="g").item() for _ in range(3)])

    @tasks.task
    def trip() -> None:
        current_item().gather("legs", [leg.item()], timeout=1)

    def undo(failed):
        started.wait(60)
        failed.cancel_parts()
        effects.append("undone")

    async def undo_async(failed):
        await asyncio.to_thread(started.wait, 60)
        await failed.cancel_parts_async()
        effects.append("undone")

    trip.on_failure(final=True)(undo_async if is_async else undo)
    with tasks.worker(grace=0):
        job = trip.enqueue()
        until(lambda: "undone" in effects)

    assert effects == ["stopped", "undone"]
    assert {part.state for part in tasks.client.open_parts(job.queue, job.id)} <= {"reporting"}


def test_a_late_handler_does_not_cancel_the_redriven_job():
    tasks, broken = Tasks("trips", keep=600), [True]

    @tasks.task
    def trip() -> None:
        current_item().gather("bookings", [NewItem(1, delay=3600)], timeout=5)

    @trip.on_failure(final=False)
    def alert(failed):
        failed.cancel_parts()
        if broken:
            raise Reject("no mail")

    with Simulation(tasks) as simulation:
        job = trip.enqueue()
        simulation.run(10)
        handler, broken = tasks.client.find("trips", job.id).handler_job, []
        assert tasks.client.find("trips", handler).error == "no mail"
        tasks.client.redrive("trips-dead", ids=[job.id, handler], resume=False)
        simulation.run(1)

        assert "cannot cancel the parts" in tasks.client.find("trips", handler).error
        assert job.phase() == "waiting_for_parts"


def test_a_tasks_own_limit_reports_the_expired_lease(tasks):
    @tasks.task(max_attempts=2)
    def order() -> None: ...

    def call(name, **fields):
        return tasks.client.call(name, {"queue_name": tasks.queue, **fields})

    def lease():
        return call("queue.lease", client_id="c", batch_size=1, request_timeout="30s")["items"][0]["id"]

    job = order.enqueue()
    call("queue.retry", items=[{"id": lease(), "error": "first"}])
    call("queue.extend", ids=[lease()], lease_timeout="1ms", exact=True)

    with tasks.worker(), pytest.raises(Dead, match="the lease ran out"):
        job.result(60)


class Recording(FakeQueue):
    def __init__(self):
        super().__init__()
        self.waited = []

    async def handle_async_request(self, request):
        self.waited.append("after_outbox" in json.loads(request.content))
        return await super().handle_async_request(request)


def test_a_handle_by_alias_waits_for_the_outbox():
    fake = Recording()
    tasks = Tasks("aliased-orders", keep=600, client=Client(transport=fake))
    order = tasks.task(name="order")(lambda: None)
    order.using(alias="a").enqueue()
    job = order.job(alias="a")

    def result():
        with pytest.raises(Dead):
            job.result()

    for use in job.status, lambda: job.signal("go"), job.cancel, result:
        fake.waited.clear()
        use()
        assert fake.waited[0]

    assert [order.job(alias=alias).cancel() for alias in "bc"] == ["gone", "gone"]


@pytest.mark.parametrize(("code", "message"), [(400, "after_outbox cannot be used"), (454, "rows are held")])
def test_a_handle_reports_why_it_cannot_wait_for_the_outbox(code, message):
    answers = [httpx.Response(code, json={"code": code, "message": message})]

    def answer(_):
        if not answers:
            raise httpx.ReadTimeout("timed out")
        return answers.pop()

    tasks = Tasks("orders", client=Client(transport=httpx.MockTransport(answer), timeout=1))

    with pytest.raises(QueratorError, match=message):
        tasks.job(alias="a").cancel()
