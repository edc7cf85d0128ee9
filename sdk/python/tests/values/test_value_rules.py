"""A value arrives as it was sent or is refused, and a job that cannot be read waits for other code."""

import os
import random
import re
from contextlib import nullcontext
from dataclasses import dataclass, field, make_dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import IntEnum
from typing import Any, TypedDict
from uuid import UUID
from zoneinfo import ZoneInfo

import httpx
import pytest
from pydantic import BaseModel, ConfigDict, Field
from support import error_of, until

from querator import Again, Client, Done, Item, Reject, Tasks, Worker, current_item
from querator.testing import Simulation, run_item

SEED = int(os.environ.get("SEED", 0))
BERLIN = datetime(2027, 1, 1, 0, 30, tzinfo=ZoneInfo("Europe/Berlin"))
ROUTES = ["argument", "step", "state", "saved", "result"]


class Level(IntEnum):
    LOW = 1


@dataclass
class Line:
    price: Any


@dataclass
class Cart:
    lines: list[int] = field(init=False)

    def __post_init__(self):
        self.lines = []


class Account(BaseModel):
    note: str = Field("", exclude=True)


class Row(TypedDict):
    id: int


def changed(value, **attributes):
    vars(value).update(attributes)
    return value


def send(route, wanted, value, **options):
    """Returns a list with the value that has arrived in a replay, or the text of the refusal."""
    tasks, arrived = Tasks("jobs", keep=600), []

    def argument(value: wanted):
        arrived[:] = [value]

    def step():
        argument(current_item().once("a", lambda: value, returns=wanted))

    def state():
        current_item().loop("a", argument, value)

    def saved():
        current_item().saved("a", None, returns=wanted)
        current_item().save("a", value)
        argument(current_item().saved("a", None, returns=wanted))

    def result() -> wanted:
        return value

    task = tasks.task(**options)(locals()[route])
    with Simulation(tasks, crash_after_steps=True) as simulation:
        try:
            job = task.enqueue(value) if route == "argument" else task.enqueue()
        except TypeError as error:
            return str(error)
        simulation.run()
        if job.status() == "dead":
            return error_of(job)
        return [job.result()] if route == "result" else arrived


@pytest.mark.parametrize("route", ROUTES)
@pytest.mark.parametrize(
    ("wanted", "value", "path"),
    [
        (Any, {"rows": [{"at": date(2030, 1, 2)}]}, ".rows[0].at"),
        (dict[str, Any], {"total": Decimal("9.5")}, ".total"),
        (Any, [Line(1)], "[0]"),
        (Any, {"by": {1: "a"}}, ".by"),
        (Line, Line((1, 2)), ".price"),
        (Line, Line(Level.LOW), ".price"),
        (Line, {"price": Decimal(1)}, ".price"),
        (Line, changed(Line(1), paid=True), ".paid"),
        (Cart, changed(Cart(), lines=[1]), ".lines"),
        (Account, Account(note="a"), ".note"),
        (Row, {"id": 1, "name": "a"}, ".name"),
        (list[float], [2**53 + 1], "[0]"),
        (list[datetime], [BERLIN], "[0]"),
    ],
)
def test_a_value_that_would_change_is_refused_with_its_path(route, wanted, value, path):
    assert f"{path} would not arrive as it was sent" in send(route, wanted, value)


def generate(rng, depth=0):
    """Returns a type, a value, and whether the type declares all of the value."""
    leaves = [
        None,
        True,
        rng.getrandbits(70),
        rng.random(),
        "2030-01-02",
        "ü\n",
        Decimal("1.10"),
        Level.LOW,
        b"\xff",
    ]
    leaves += [UUID(int=7), timedelta(seconds=rng.random()), BERLIN.date(), BERLIN.astimezone(UTC)]
    if depth == 3 or rng.random() < 0.25:
        wanted, is_declared = type(value := rng.choice(leaves)), True
    else:
        inner, part, is_declared = generate(rng, depth + 1)
        record = make_dataclass("Record", [("part", inner)])
        shapes = [(list[inner], [part, part]), (tuple[int, inner], (1, part)), (record, record(part))]
        shapes += [(dict[str, inner], {"a": part}), (dict[int, inner], {1: part})]
        wanted, value = rng.choice(shapes)
    return (Any, value, False) if rng.random() < 0.2 else (wanted, value, is_declared)


@pytest.mark.parametrize("route", ROUTES)
def test_a_random_value_arrives_unchanged_or_is_refused(route):
    refused = 0
    for seed in range(SEED, SEED + 60):
        wanted, value, is_declared = generate(random.Random(seed))
        outcome = send(route, wanted, value)
        if isinstance(outcome, str) and not is_declared:
            refused += 1
        else:
            assert repr(outcome) == repr([value]), f"SEED={seed} {wanted}"
    assert refused


@pytest.mark.parametrize("route", ROUTES)
def test_a_task_can_send_named_zones(route):
    times = [BERLIN, datetime(2027, 10, 31, 2, 30, fold=1, tzinfo=BERLIN.tzinfo)]
    assert repr(send(route, list[datetime], times, named_zones=True)) == repr([times])


def test_a_result_must_fit_its_annotation():
    assert "result must be int, not NoneType" in send("result", int, None)


def test_a_signal_is_checked_by_its_sender():
    tasks = Tasks("jobs", keep=600)
    order = tasks.task(name="order")(lambda: current_item().wait_for("paid", returns=Line).price)
    with Simulation(tasks) as simulation:
        job = order.enqueue()
        with pytest.raises(TypeError, match=r"signal\.price would not arrive"):
            job.signal("paid", Line(Decimal(1)))
        job.signal("paid", Line(2))
        simulation.run()
        assert job.result() == 2


@pytest.mark.parametrize(
    ("wanted", "stored", "problem"),
    [
        (Account, {"note": ["private"]}, "value.note is invalid"),
        (list[Level | None], ["private"], "value[0] is not a valid Level"),
        (list[date], ["private"], "value[0] is not a valid date"),
        (list[Line], [{}], "value[0] lacks 'price'"),
        (Account, {"remark": "private"}, "does not know remark"),
    ],
)
@pytest.mark.parametrize("method", ["once", "saved"])
def test_an_unreadable_value_is_reported_with_its_field_and_without_its_data(wanted, stored, problem, method):
    worker = Worker("jobs", lambda item: getattr(item, method)("a", int, returns=wanted))
    verdict = run_item(worker, 0, checkpoints={"a": stored})
    assert (verdict.action, verdict.delay, "private" in verdict.error) == ("release", 30, False)
    assert problem in verdict.error


def test_a_worker_without_tasks_can_retire_a_nested_field():
    order = make_dataclass("Order", [("lines", dict[str, list[Line]])])

    def handle(item: Item[order]):
        return Done(item.payload)

    payload = {"lines": {"tax": [{"price": 1, "tax": 2}]}}
    assert run_item(Worker("jobs", handle), payload).action == "release"
    verdict = run_item(Worker("jobs", handle, retired=["lines.tax"]), payload)
    assert verdict.output == Done(order({"tax": [Line(1)]}))


class Tolerant(BaseModel):
    model_config = ConfigDict(extra="ignore")
    id: int


class RenamedModel(BaseModel):
    id: int
    is_refunded: bool = False


@dataclass
class Renamed:
    id: int
    is_refunded: bool = False


@pytest.mark.parametrize(("wanted", "rounds"), [(Row, 3), (Tolerant, 3), (Renamed, 0), (RenamedModel, 0)])
def test_a_new_field_of_a_state_is_carried_over_unless_it_looks_renamed(wanted, rounds):
    def newer(state):
        current_item().wait_for(f"go-{state['id']}")
        return Again(state | {"id": 9}) if state["id"] == 0 else state["refunded"]

    def older(state: wanted):
        seen.append(state)
        if len(seen) == 3:
            current_item().wait_for("go-9")
        return Again(wanted(id=9))

    def worker(body):
        return Worker("jobs", lambda item: Done(item.loop("a", body, {"id": 0, "refunded": True})))

    seen, simulation = [], Simulation(worker(newer))
    job = simulation.client.produce("jobs", 0)
    simulation.run()
    for body, signal in (older, "go-0"), (newer, "go-9"):
        simulation.deploy(worker(body))
        simulation.client.signal("jobs", job.id, signal)
        simulation.run(60)
    assert (simulation.client.result("jobs", job.id), len(seen)) == (True, rounds)


class WithoutQueueInfo(httpx.AsyncBaseTransport):
    async def handle_async_request(self, request):
        if request.url.path.endswith("queues.info"):
            return httpx.Response(403, json={"code": 403, "message": "forbidden"})
        async with httpx.AsyncHTTPTransport() as transport:
            response = await transport.handle_async_request(request)
            await response.aread()
            return response


@pytest.fixture(params=[None, WithoutQueueInfo()], ids=["allowed", "forbidden"])
def workers_client(request, url):
    with Client(url, transport=request.param) as client:
        yield client


def test_a_node_keeps_an_unreadable_job_until_its_queue_would_expire_it(client, workers_client, queue):
    tasks = Tasks(queue, client=workers_client, keep=600, expire_timeout=7200)
    tasks.task(name="order")(lambda: None)
    client.put_queue(queue, keep=600)
    job, hours = tasks.job(client.produce(queue, {"coupon": 1}, kind="order").id), iter(range(9))

    def an_hour_later(item):
        now = 2e9 + next(hours) * 3600
        item._attempt.clock = lambda: now
        attempts.append(item.attempts)
        return nullcontext()

    attempts = []
    with tasks.worker(unknown_kind_delay=0.01, middleware=[an_hour_later]):
        assert re.match("no worker could read this job.*coupon", error_of(job))
    assert attempts == [1, 1, 1]


def test_a_queue_without_keep_still_gives_back_an_unknown_argument(client, queue):
    tasks = Tasks(queue, client=client)
    tasks.task(name="order")(lambda: None)
    client.produce(queue, {"coupon": 1}, kind="order")
    with tasks.worker(unknown_kind_delay=0.01) as worker:
        until(lambda: worker.counts.released >= 2)
    assert worker.counts.retried == worker.counts.rejected == 0


def test_a_failure_handler_waits_for_code_that_can_read_the_failed_job():
    def version(wanted):
        tasks = Tasks("jobs", keep=600)

        @tasks.task
        def order():
            current_item().once("charge", lambda: {"price": 5})
            raise Reject("no stock")

        order.on_failure(final=False)(lambda failed: refunds.append(failed.saved("charge", returns=wanted)))
        return tasks

    refunds, simulation = [], Simulation(version(Row))
    simulation.client.produce("jobs", {}, kind="order")
    simulation.run(60)
    simulation.deploy(version(Line))
    simulation.run()
    assert refunds == [Line(5)]


def test_a_loop_that_returns_its_state_keeps_the_new_fields():
    def last_round(state: Row) -> Row:
        return state

    def worker(body):
        def handle(item):
            result = item.loop("a", body, {"id": 0, "refunded": True})
            item.wait_for("end")
            return Done(result)

        return Worker("jobs", handle)

    newer = worker(lambda _: current_item().wait_for("go"))
    simulation = Simulation(newer)
    job = simulation.client.produce("jobs", 0)
    simulation.run()
    for deployed, signal in (worker(last_round), "go"), (newer, "end"):
        simulation.deploy(deployed)
        simulation.client.signal("jobs", job.id, signal)
        simulation.run()
    assert simulation.client.result("jobs", job.id) == {"id": 0, "refunded": True}


@pytest.mark.parametrize(
    ("older", "initial", "retired", "has_waited"),
    [
        (lambda state: {"id": 1}, {"id": 0}, [], True),
        (lambda state: state | {"id": 1}, {"id": 0}, [], False),
        (lambda state: {"id": 1}, {"id": 0, "refunded": False}, [], False),
        (lambda state: {"id": 1}, {"id": 0}, ["refunded"], False),
    ],
)
def test_a_loop_without_a_type_cannot_erase_a_field_of_newer_code(older, initial, retired, has_waited):
    def worker(advance, initial, retired=()):
        def body(state):
            if state["id"] == 1:
                return state
            current_item().wait_for("go")
            return Again(advance(state))

        return Worker("jobs", lambda item: Done(item.loop("a", body, initial, retired=retired)))

    newer = worker(lambda state: state | {"id": 1, "by": "newer"}, stored := {"id": 0, "refunded": True})
    simulation = Simulation(newer)
    job = simulation.client.produce("jobs", 0)
    simulation.run()
    simulation.client.signal("jobs", job.id, "go")
    for deployed in worker(older, initial, retired), newer:
        simulation.deploy(deployed)
        simulation.run(60)
    expected = {"id": 1, "refunded": True, "by": "newer"} if has_waited else older(stored)
    assert simulation.client.result("jobs", job.id) == expected


def polling(state):
    current_item().pause("wait", 60)
    if state["round"] == 0:
        return Again({"round": 1, "cursor": "a"})
    return Again({"round": 2}) if state["round"] == 1 else state


def older_polling(state):
    current_item().pause("wait", 60)
    current_item().once("cursor", lambda: 0)
    return Again({"round": 2}) if state["round"] == 1 else state


def wrapped(body):
    return lambda state: body(state)


@pytest.mark.parametrize(
    ("adds", "drops", "state"),
    [
        (polling, polling, "completed"),
        (polling, older_polling, "scheduled"),
        (wrapped(polling), wrapped(older_polling), "scheduled"),
    ],
)
def test_only_the_function_that_has_added_a_field_to_a_loop_can_drop_it(adds, drops, state):
    def worker(body):
        return Worker("jobs", lambda item: Done(item.loop("a", body, {"round": 0})))

    simulation = Simulation(worker(adds))
    job = simulation.client.produce("jobs", 0)
    simulation.run(90)
    simulation.deploy(worker(drops))
    simulation.run(200)
    assert simulation.client.find("jobs", job.id).status == state
