"""Failure handlers, on a node and in a `Simulation`."""

import asyncio
import json
from contextlib import ExitStack
from dataclasses import dataclass

import httpx
import pytest
from support import error_of, until

from querator import Again, Client, NewItem, QueratorError, Reject, Tasks, current_item
from querator.testing import FakeQueue, Simulation, run_item

SETTINGS = {"keep": 600, "max_attempts": 2, "retry_delay": 0.001}


@dataclass
class Hold:
    number: int


class Shop:
    """Tasks whose worker starts at `serve`."""

    def __init__(self, tasks, dead_queue, start):
        self.tasks, self.dead_queue, self._start = tasks, dead_queue, start
        self._run = None

    def serve(self):
        self._run = self._start(self.tasks)

    def reaches(self, job, phase):
        self._run(1)
        until(lambda: job.phase() == phase)

    def handler_of(self, job, phase="completed", other_than=""):
        self._run(1)
        until(lambda: self.tasks.client.find(job.queue, job.id).handler_job not in ("", other_than))
        handler = self.tasks.job(self.tasks.client.find(job.queue, job.id).handler_job)
        self.reaches(handler, phase)
        return handler

    def redrive(self, job, **options):
        client = self.tasks.client
        redrive = client.redrive(self.dead_queue, ids=[job.id], **options)
        until(lambda: redrive.done or client.get_redrive(self.dead_queue).done)
        return redrive if redrive.done else client.get_redrive(self.dead_queue)


@pytest.fixture(params=["node", "simulation"])
def shop(request):
    def on_node(tasks):
        stack.enter_context(tasks.worker(grace=0))
        return lambda _: None

    def simulated(tasks):
        return stack.enter_context(Simulation(tasks)).run

    if request.param == "node":
        make_tasks, dead_queue = map(request.getfixturevalue, ("make_tasks", "queue"))
        made = Shop(make_tasks(**SETTINGS), dead_queue, on_node)
    else:
        made = Shop(Tasks("shop", **SETTINGS), "shop-dead", simulated)
    with ExitStack() as stack:
        yield made


@pytest.mark.parametrize("reason", ["rejected", "attempts", "cancelled"])
def test_the_handler_gets_the_failure_the_arguments_and_the_steps(shop, reason):
    seen = []

    @shop.tasks.task
    def order(hold: Hold, note: str = "none") -> None:
        item = current_item()
        item.once("reserve", lambda: hold, returns=Hold)
        item.once("mail", lambda: None)
        if reason == "cancelled":
            item.wait_for("approval")
        item.once("charge", lambda: decline(Reject if reason == "rejected" else OSError))

    def decline(kind):
        raise kind("no money")

    @order.on_failure(final=False)
    def undo(failed):
        item = current_item()
        seen.append((failed.id, failed.reason, "no money" in failed.error, failed.arguments))
        seen.append((failed.saved("reserve", returns=Hold), failed.saved("charge", "no value")))
        seen.append((failed.finished("mail"), failed.finished("charge"), failed.step_key("charge")))
        seen.append((item.kind, item.parent, item.tenant, item.group, item.saved("reserve")))

    shop.serve()
    job = order.using(tenant="acme", group="g").enqueue(Hold(7))
    if reason == "cancelled":
        shop.reaches(job, "waiting_for_signal")
        job.cancel("no money")
    shop.handler_of(job)

    assert seen == [
        (job.id, reason, True, {"hold": Hold(7), "note": "none"}),
        (Hold(7), "no value"),
        (True, False, f"{job.id}/charge"),
        ("order.on_failure", job.id, "acme", "", None),
    ]


@pytest.mark.parametrize("final", [False, True])
def test_a_redrive_waits_for_the_handler_and_resumes_only_what_was_not_undone(shop, final):
    effects = []

    @shop.tasks.task
    def order() -> None:
        current_item().once("reserve", lambda: effects.append("reserve"))
        raise Reject("a bug")

    @order.on_failure(final=final)
    async def undo(failed):
        await current_item().wait_for_async("go")
        await asyncio.sleep(0)  # This does not wait. It only works on an event loop.
        effects.append(failed.finished("reserve"))

    shop.serve()
    job = order.enqueue()
    first = shop.handler_of(job, "waiting_for_signal")
    shop.reaches(job, "dead")

    assert shop.redrive(job, resume=False).kept_not_resumable == 1
    first.signal("go")
    shop.reaches(first, "completed")
    if final:
        with pytest.raises(QueratorError, match="ended"):
            job.signal("approval")
        assert shop.redrive(job).kept_not_resumable == 1
    assert shop.redrive(job, resume=not final).moved == 1

    shop.handler_of(job, "waiting_for_signal", other_than=first.id)
    assert effects == ["reserve", True, *["reserve"] * final]


def test_a_job_gets_new_step_keys_after_it_was_undone(shop):
    keys = []

    @shop.tasks.task
    def order() -> None:
        current_item().once("charge", lambda: keys.append(current_item().step_key("charge")))
        raise Reject("a bug")

    order.on_failure(final=True)(lambda failed: keys.append(failed.step_key("charge")))
    shop.serve()
    job = order.enqueue()
    first = shop.handler_of(job)
    shop.reaches(job, "dead")
    assert shop.tasks.client.call("storage/items.find", {"queue_name": job.queue, "id": job.id})["item"][
        "undone"
    ]

    shop.redrive(job, resume=False)

    shop.handler_of(job, other_than=first.id)
    assert keys == [f"{job.id}/charge"] * 2 + [f"{job.id}.1/charge"] * 2


def test_the_key_of_a_step_in_a_loop_needs_the_name_of_that_loop(shop):
    keys = []

    @shop.tasks.task
    def order() -> None:
        def book(count):
            current_item().once("seat", lambda: None)
            if count == 1:
                keys.append(current_item().step_key("seat"))
                raise Reject("sold out")
            return Again(count + 1)

        current_item().loop("seats", book, 0)

    @order.on_failure(final=False)
    def undo(failed):
        keys.append(failed.step_key("seat", loop="seats"))
        failed.step_key("seat")

    shop.serve()
    job = order.enqueue()

    assert "loop='seats'" in error_of(shop.handler_of(job, "dead"))
    assert keys == [f"{job.id}/seats/2/seat"] * 2
    assert shop.tasks.client.redrive(shop.dead_queue, parent=job.id).moved == 0


def test_a_handler_whose_failed_job_was_restarted_does_not_get_defaults(shop):
    bugs = ["a bug"]

    @shop.tasks.task
    def order() -> None:
        if bugs:
            current_item().once("reserve", lambda: 1)
            raise Reject(bugs[0])

    @order.on_failure(final=False)
    def undo(failed):
        if bugs:
            raise Reject(bugs[0])
        failed.saved("reserve", None)

    shop.serve()
    job = order.enqueue()
    handler = shop.handler_of(job, "dead")
    assert shop.tasks.client.find(job.queue, handler.id).handler_job == ""
    shop.reaches(job, "dead")
    bugs.clear()
    shop.redrive(job, resume=False)
    shop.reaches(job, "completed")

    shop.redrive(handler)

    shop.reaches(handler, "dead")
    until(lambda: "cannot read the steps of the failed job" in error_of(handler))


def test_a_job_is_not_restarted_while_its_final_handler_is_dead(shop):
    order = shop.tasks.task(name="order")(lambda: 1 / 0)
    order.on_failure(final=True)(lambda _: 1 / 0)
    shop.serve()
    job = order.enqueue()
    shop.handler_of(job, "dead")
    shop.reaches(job, "dead")

    assert shop.redrive(job, resume=False).kept_not_resumable == 1


@pytest.mark.parametrize("payload", [{"utf8": '{"number": "x"}'}, {"utf8": "{", "encoding": "json"}])
def test_the_handler_runs_for_arguments_that_do_not_fit(shop, payload):
    seen = []

    @shop.tasks.task
    def order(number: int) -> None: ...

    @order.on_failure(final=False)
    def undo(failed):
        seen.append((failed.reason, failed.finished("reserve"), current_item().data.decode()))
        print(failed.arguments)

    shop.serve()
    request = {"queue_name": shop.tasks.queue, "items": [{"kind": "order", **payload}]}
    job = shop.tasks.job(shop.tasks.client.call("queue.produce", request)["ids"][0])

    assert "cannot decode the payload" in error_of(shop.handler_of(job, "dead"))
    assert seen == [("rejected", False, payload["utf8"])]


def test_the_handler_finds_the_state_of_a_loop_and_the_steps_of_its_last_round(shop):
    seen = []

    @shop.tasks.task
    def order() -> None:
        def book(count):
            current_item().once("seat", lambda: f"seat {count}")
            if count == 2:
                raise Reject("sold out")
            return Again(count + 1)

        current_item().loop("seats", book, 0)

    order.on_failure(final=False)(
        lambda it: seen.append((it.saved("seats"), it.finished("seats"), it.saved("seat")))
    )
    shop.serve()
    shop.handler_of(order.enqueue())

    assert seen == [(2, False, "seat 2")]


def test_a_simulation_runs_the_handlers_of_expired_jobs_and_cancelled_parts_through_replays():
    tasks, seen = Tasks("shop", keep=600, expire_timeout=60), []

    @tasks.task
    def part(name: str) -> None:
        current_item().once("reserve", lambda: name)
        current_item().wait_for("never")

    @tasks.task
    def order() -> None:
        current_item().gather("parts", [part.using(group="g").item("first")])

    @part.on_failure(final=False)
    def undo(failed):
        current_item().once(f"undo-{failed.saved('reserve')}", lambda: seen.append(failed.reason))

    with Simulation(tasks, crash_after_steps=True, compare_replays=True) as simulation:
        job = order.enqueue()
        simulation.run(0)
        part.using(group="g").enqueue("blocked")
        deleted = part.using(delay=3600).enqueue("deleted")
        simulation.client.call("storage/items.delete", {"queue_name": "shop", "ids": [deleted.id]})
        simulation.run(61)
        job.cancel()
        simulation.run(0)

    assert seen == ["expired", "cancelled"]


def tasks_with_handler(final=False, **options):
    tasks = Tasks("shop", **options)
    order = tasks.task(name="order")(lambda: None)
    order.on_failure(final=final)(lambda _: None)
    return tasks, order


def test_mistakes_in_a_definition_are_refused():
    tasks, order = tasks_with_handler()
    other = tasks.task(name="other")(lambda: None)

    with pytest.raises(ValueError, match="already has a failure handler"):
        order.using(priority=1).on_failure(final=False)(lambda _: None)
    with pytest.raises(ValueError, match="a failure handler already has the name"):
        tasks.task(name="order.on_failure")(lambda: None)
    with pytest.raises(TypeError, match="takes one Failed"):
        other.on_failure(final=False)(lambda: None)
    with pytest.raises(TypeError, match="takes one Failed"):
        other.on_failure(final=False)(True)
    with pytest.raises(TypeError, match=r"remove its @tasks\.task"):
        other.on_failure(final=False)(order)
    tasks.worker()
    with pytest.raises(RuntimeError, match="before you create the task's worker"):
        other.on_failure(final=False)(lambda _: None)
    assert "names no failed job" in run_item(tasks, NewItem({}, kind="order.on_failure")).error


@pytest.mark.parametrize("on_node", [True, False])
def test_a_worker_does_not_start_in_a_queue_without_keep(request, on_node):
    if on_node:
        tasks = Tasks(request.getfixturevalue("queue"), client=request.getfixturevalue("client"))
    else:
        tasks = Tasks("shop", client=Client(transport=FakeQueue()))
    tasks.task(name="order")(lambda: None).on_failure(final=False)(lambda _: None)

    with pytest.raises(QueratorError, match=r"cannot register the failure handlers .*keep"):
        tasks.worker().run(exclusive_signals=True)


def test_a_with_block_does_not_begin_without_the_handlers():
    tasks, _ = tasks_with_handler(client=Client(transport=FakeQueue()))

    async def enter():
        async with tasks.worker():
            entered.append("async")

    entered = []
    with pytest.raises(QueratorError, match="cannot register"), tasks.worker():
        entered.append("plain")
    with pytest.raises(QueratorError, match="cannot register"):
        asyncio.run(enter())
    assert not entered


@pytest.mark.long
def test_a_worker_registers_again_when_its_queue_is_back(make_tasks, client, caplog):
    tasks = make_tasks(keep=60)
    tasks.task(name="order")(lambda: None).on_failure(final=False)(lambda _: None)

    with tasks.worker(grace=0):
        client.delete_queue(tasks.queue, force=True)
        until(lambda: "does not exist" in caplog.text)
        client.create_queue(tasks.queue, keep=60)

        until(lambda: client.call("queues.info", {"queue_name": tasks.queue}).get("failure_handlers"))


def test_a_fake_refuses_a_handler_without_a_kind_or_with_push_delivery():
    client = Client(transport=FakeQueue())

    def put(queue, kind):
        client.call("queues.put", {"queue_name": queue, "keep": "1h", "failure_handlers": [{"kind": kind}]})

    def push(queue):
        client.call("push.put", {"queue_name": queue, "url": "https://shop.invalid"})

    put("handled", "order")
    push("pushed")
    with pytest.raises(QueratorError, match="needs the kind"):
        put("handled", "")
    with pytest.raises(QueratorError, match="a pushed queue cannot have"):
        put("pushed", "order")
    with pytest.raises(QueratorError, match="a pushed queue cannot have"):
        push("handled")


class Guarded(FakeQueue):
    """Counts the requests that have failure handlers, and can refuse them."""

    refusal = None
    writes = 0

    async def handle_async_request(self, request):
        if "failure_handlers" in json.loads(request.content):
            self.writes += 1
            if self.refusal:
                code, reason = self.refusal
                return httpx.Response(
                    code, json={"code": code, "message": "no", "details": {"reason": reason}}
                )
        return await super().handle_async_request(request)


def declare(fake, tasks):
    Client(transport=fake)._run_calls(tasks.worker()._plan.declarations[0].apply)


@pytest.mark.parametrize(
    ("refusal", "advice"),
    [
        ((403, "no-permission"), r'apply: failure_handlers: \[{"kind": "order", "final": true}\]'),
        ((400, ""), "cannot register the failure handlers of the queue 'shop'"),
    ],
)
def test_a_worker_writes_only_what_differs_and_fails_if_it_cannot(refusal, advice):
    fake = Guarded()
    declare(fake, tasks_with_handler(keep=60)[0])
    fake.refusal = refusal

    declare(fake, tasks_with_handler(keep=60)[0])

    assert fake.writes == 1
    with pytest.raises(QueratorError, match=advice):
        declare(fake, tasks_with_handler(final=True, keep=60)[0])


def test_a_producer_registers_nothing_and_an_older_worker_removes_nothing(caplog):
    fake = Guarded(strict=True)
    tasks, order = tasks_with_handler(keep=60, client=Client(transport=fake))
    order.enqueue()
    assert fake.writes == 0
    declare(fake, tasks)
    older = Tasks("shop", keep=60)
    older.task(name="order")(lambda: None)

    declare(fake, older)

    assert len(tasks.client.call("queues.info", {"queue_name": "shop"})["failure_handlers"]) == 1
    assert "lacks failure handlers" in caplog.text


@pytest.mark.parametrize(
    "register",
    [
        lambda task: task.on_failure(print),
        lambda task: task.on_failure(),
        lambda task: task.on_failure(final="no"),
        lambda task: task.on_failure(print, final=True),
    ],
)
def test_a_handler_must_say_whether_it_is_final(register):
    with pytest.raises(
        TypeError, match=r"final=True\) if it undoes steps.*final=False\) if it undoes nothing"
    ):
        register(Tasks("shop", keep=60).task(name="order")(lambda: None))
