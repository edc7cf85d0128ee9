"""Tasks and their job handles."""

import asyncio
import json
import re
import sys
import uuid
from dataclasses import dataclass
from datetime import date
from pathlib import Path

import httpx
import pytest
from support import output_of, running, until

from querator import (
    Client,
    Dead,
    Done,
    Item,
    JobCancelled,
    NewItem,
    QueratorError,
    Tasks,
    Worker,
    current_item,
)
from querator.testing import FakeQueue, Simulation, run_item

tasks = Tasks("shop", keep=600)


@tasks.task(max_attempts=2, retry_delay=100)
def invoice(order: int, due: date | None = None) -> "Invoice":
    return Invoice(order * order // order, due)


@dataclass
class Invoice:
    order: int
    due: date | None


@tasks.task(name="close-day", cron="0 2 * * *", arguments={"orders": [1, 2]})
async def close_day(orders: list[int]) -> Done:
    count = await current_item().gather_async("invoices", map(invoice.item, orders), combine=len)
    return Done(count, then=[invoice.using(alias="summary").item(99)])


@pytest.fixture
def simulation():
    with Simulation(tasks) as started:
        yield started


@pytest.fixture
def missing(client):
    yield (name := f"py-{uuid.uuid4()}")
    for each in (name, f"{name}-dead"):
        client.delete_queue(each, force=True)


def test_arguments_and_results_keep_their_types(simulation):
    job = invoice.using(delay=60).using(tenant="acme").enqueue(17, date(2030, 1, 2))
    sent = NewItem({"order": 17, "due": "2030-01-02"}, kind="invoice", delay=60, tenant="acme")
    assert (simulation.fake.items("shop"), job.status()) == ([sent], "scheduled")
    with pytest.raises(TimeoutError, match="still scheduled"):
        job.result()
    simulation.run()
    assert job.result() == invoice.job(job.id).result() == invoice(17, date(2030, 1, 2))


def test_a_task_can_be_periodic_a_part_a_follow_up_and_an_outbox_row(simulation):
    run = simulation.client.run_schedule("shop", "close-day")
    simulation.fake.add_outbox_row(invoice.using(alias="web").outbox_row(5))
    simulation.run()
    assert tasks.job(run.id).result() == 2
    assert [invoice.job(alias=each).result().order for each in ("summary", "web")] == [99, 5]
    assert run_item(tasks, invoice.outbox_row(5)).output == Done(Invoice(5, None))


def test_everything_can_be_awaited(simulation):
    async def check():
        first, second = await tasks.enqueue_all_async(map(invoice.item, (1, 2)))
        day = await close_day.enqueue_async([])
        assert await first.reschedule_async(60)
        assert (await first.signal_async("note", "hello")).created
        assert simulation.fake.signals("shop", first.id) == {"note": "hello"}
        assert await second.cancel_async("no") == await second.status_async() == "cancelled"
        await simulation.run_async()
        assert (await first.result_async(), await day.result_async()) == (Invoice(1, None), 0)
        with pytest.raises(JobCancelled):
            await second.result_async()

    asyncio.run(check())


def test_a_task_has_its_own_back_off_and_limit():
    first, last, after_crash = (run_item(tasks, invoice.item(0), attempts=n) for n in (1, 2, 3))
    assert (first.action, last.action, after_crash.action) == ("retry", "reject", "reject")
    assert 90 <= first.delay <= 100
    assert re.match("ZeroDivisionError.*in invoice", last.error, re.DOTALL)
    assert "has used its 2 attempts" in after_crash.error


def test_a_task_replaces_only_its_own_jobs(simulation, caplog):
    invoice.using(group="order").enqueue(1)
    for orders in ([1], [2]):
        close_day.using(group="order", replace=True).enqueue(orders)
    assert [each.payload for each in simulation.fake.items("shop")] == [{"order": 1}, {"orders": [2]}]
    assert [invoice.using(unique_key="7").enqueue(7).duplicate for _ in "12"] == [False, True]
    assert simulation.fake.items("shop")[-1].unique_key == "invoice:7"
    assert caplog.text == ""


def test_an_unknown_kind_is_given_back(caplog):
    for worker in (tasks, Worker("shop", {"old": repr})):
        verdict = run_item(worker, NewItem({}, kind="new"))
        assert (verdict.action, verdict.delay) == ("release", 30)
    assert "kind='new'" in caplog.text


@pytest.mark.parametrize("arguments", [{}, {"order": "17"}, {"order": 1, "due": "soon"}])
def test_wrong_arguments_are_refused_by_the_producer_and_the_worker(arguments):
    for method in (invoice.item, invoice.outbox_row):
        with pytest.raises(TypeError, match="wrong arguments for the task 'invoice'"):
            method(**arguments)
    assert run_item(tasks, NewItem(arguments, kind="invoice")).action == "reject"


def test_wrong_definitions_fail_at_import():
    def takes_item(item: Item): ...
    def takes_set(numbers: set[int]): ...

    for function, options, message in [
        (lambda: 1, {"name": "invoice"}, "'test_tasks' already has a task named 'invoice'"),
        (lambda *numbers: 1, {"name": "x"}, "by name"),
        (lambda day: 1, {"name": "x", "cron": "@daily"}, "missing a required argument: 'day'.*arguments="),
        (lambda day: 1, {"name": "x", "cron": "@daily", "arguments": (1,)}, "given by name"),
        (takes_item, {}, "current_item"),
        (takes_set, {}, "wrong type for 'numbers'"),
    ]:
        with pytest.raises((TypeError, ValueError), match=message):
            tasks.task(**options)(function)


def test_errors_name_the_replacements_for_celery_methods(simulation):
    with pytest.raises(AttributeError, match="'delay'; use enqueue"):
        invoice.delay(1)
    with pytest.raises(AttributeError, match="'revoke'; use cancel"):
        invoice.enqueue(1).revoke()


def test_a_producer_creates_a_queue_and_only_a_worker_changes_it(client, missing):
    def fail():
        attempts.append(current_item().attempts)
        raise OSError("down")

    def limit():
        return client.call("queues.info", {"queue_name": missing}).get("max_attempts", 0)

    attempts = []
    old, new = (Tasks(missing, client=client, keep=600, max_attempts=n) for n in (4, 0))
    job = asyncio.run(old.task(fail).enqueue_async())
    new.task(max_attempts=3, retry_delay=0.001, cron="0 0 29 2 *")(fail).using(delay=3600).enqueue()
    assert (limit(), client.list_schedules(missing)) == (4, [])
    with new.worker(), pytest.raises(Dead, match="OSError: down"):
        job.result(60)
    assert (limit(), attempts) == (0, [1, 2, 3])
    assert [each.name for each in client.list_schedules(missing)] == ["fail"]


def test_more_attempts_than_the_queue_allows_stop_the_worker(client, missing):
    own = Tasks(missing, client=client)
    own.task(name="eager", max_attempts=11)(lambda: 1)
    with pytest.raises(ValueError, match="max_attempts=11, but its queue allows 10"):
        own.worker().run()


def test_a_worker_that_may_not_declare_warns_and_works(url, client, queue, caplog):
    class WorkOnly(httpx.AsyncHTTPTransport):
        async def handle_async_request(self, request):
            if request.url.path.startswith("/v1/queue."):
                return await super().handle_async_request(request)
            return httpx.Response(403, json={"code": 403, "message": "access denied"})

    own = Tasks(queue, client=Client(url, transport=WorkOnly()))
    own.task(name="add", max_attempts=2, every=3600)(lambda a=0: a + 1)
    client.call(
        "queue.produce", {"queue_name": queue, "items": [{"kind": "add", "utf8": json.dumps({"a": 1})}]}
    )
    with own.worker() as worker:
        until(lambda: worker.counts.completed)
    assert "cannot declare the queue" in caplog.text
    assert "cannot declare the schedule 'add'" in caplog.text


def test_a_strict_fake_needs_keep_for_results():
    job = Tasks("q", client=Client(transport=FakeQueue(strict=True))).task(name="one")(lambda: 1).enqueue()
    with pytest.raises(QueratorError, match="keep"):
        job.result()


def test_wrong_programs_fail_mypy():
    """Strict mypy also fails for an `ignore` comment that suppresses nothing."""
    with running(
        sys.executable, "-m", "mypy", "tests/typed_program.py", cwd=Path(__file__).parents[2]
    ) as mypy:
        mypy.wait(600)
        output_of(mypy)


def test_arguments_of_plain_types_are_named_ordered_and_checked():
    @Tasks("plain").task
    def label(text: str, copies: int = 1, *, bold: bool = False) -> None: ...

    assert list(label.item("ü", bold=True, copies=2).payload.values()) == ["ü", 2, True]
    for args, kwargs, error in [
        (("a", 1, True), {}, "too many positional"),
        (("a",), {"text": "b"}, "multiple values"),
        (("a",), {"italic": True}, "unexpected keyword"),
        ((), {"copies": 1}, "missing a required"),
        (("a", True), {}, "must be int"),
        (("\ud800",), {}, "surrogates"),
    ]:
        with pytest.raises(TypeError, match=error):
            label.item(*args, **kwargs)
