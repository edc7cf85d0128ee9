"""Checkpoints. Tests with the fixture `world` run on a node, in a `Simulation`, and in one that crashes."""

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from decimal import Decimal

import httpx
import pytest
from support import until
from worlds import World, simulated

from querator import Client, Dead, Done, JobCancelled, NewItem, Reject, SignalTimeout, Worker
from querator.testing import run_item


@dataclass
class Hold:
    amount: Decimal


def saga(effects):
    def order(item):
        hold = item.once("reserve", lambda: effects.append("reserve") or item.payload)
        try:
            if not item.wait_for("approval", timeout=3 * 86400, default=False):
                raise Reject("not approved")
            item.once("charge", lambda: effects.append("charge"))
        except Reject:
            item.once("release", lambda: effects.append(f"release {hold}"))
            raise
        item.pause("cooling-off", 14 * 86400)
        item.once("survey", lambda: effects.append("survey"))

    return order


def test_an_approved_saga_sleeps_and_can_be_cancelled(world):
    job = world(saga(effects := []))
    job.reaches("waiting_for_signal")
    assert job.signal("approval", True).created
    assert job.signal("approval", False).value is True
    job.reaches("sleeping")
    job.client.cancel(job.queue, job.id, reason="changed my mind")
    with pytest.raises(JobCancelled, match="changed my mind"):
        job.result()
    assert effects == ["reserve", "charge"]


@pytest.mark.parametrize("crashes", [False, True])
def test_a_simulation_skips_days(crashes):
    job = simulated(saga(effects := []), crashes)
    job.signal("approval", True)
    job.run(13 * 86400)
    assert effects == ["reserve", "charge"]
    job.result()
    assert effects == ["reserve", "charge", "survey"]

    with pytest.raises(Dead, match="not approved"):
        simulated(saga(effects := []), crashes).result()
    assert effects == ["reserve", "release 17"]


def test_crashes_reveal_an_effect_outside_a_step():
    def careless(item):
        effects.append("mail")
        item.save("phase", "started")
        item.once("step", lambda: effects.append("step"))

    effects = []
    simulated(careless, crashes=True).result()
    assert effects == ["mail", "mail", "step", "mail"]


def test_training_continues_at_its_cursor(world):
    def train(item):
        for epoch in range(item.saved("epoch", 0), 20):
            if epoch == 7 and item.attempts == 1:
                raise MemoryError
            epochs.append(epoch)
            item.save("epoch", epoch + 1)

    epochs = []
    world(train).result()
    assert epochs == list(range(20))


def test_values_and_rejections_are_the_same_in_every_attempt(world):
    def decline():
        declines.append(1)
        raise Reject("declined")

    def annotated() -> Hold:
        return Hold(Decimal("1.10"))

    def handle(item):
        with pytest.raises(Reject, match="declined"):
            item.once("card", decline)
        typed = item.once("typed", lambda: annotated(), returns=Hold)
        seen.append((typed, item.once("annotated", annotated), item.once("plain", lambda: ["1.10", ""])))
        assert item.attempts > 1

    seen, declines = [], []
    world(handle).result()
    assert seen == 2 * [(annotated(), annotated(), ["1.10", ""])]
    assert declines == [1]


def test_a_late_signal_learns_that_the_timeout_won(world):
    async def handle(item):
        with pytest.raises(SignalTimeout):
            await item.wait_for_async("late", timeout=0.2)
        return Done([*await item.wait_for_any_async(["late", "no", "yes"]), item.attempts])

    job = world(handle)
    job.signal("yes", {"by": "ada"})
    assert job.result() == ["yes", {"by": "ada"}, 1]
    assert job.signal("late", 1).timed_out


def test_the_earliest_of_several_signals_wins(world):
    job = world(lambda item: item.wait_for("go") and Done([*item.wait_for_any(["a", "b", "c"])]))
    for name in ("b", "c", "a", "go"):
        job.signal(name, name.upper())
    assert job.result() == ["b", "B"]


def test_waits_and_steps_can_start_together(world):
    async def handle(item):
        async def remind():
            await item.pause_async("patience", 0.3)
            await item.once_async("remind", lambda: effects.append("remind"))

        ask = item.once_async("ask", lambda: effects.append("ask"))
        await asyncio.gather(item.wait_for_async("answer"), remind(), ask)

    effects = []
    job = world(handle)
    job.run(1)
    until(lambda: len(effects) == 2)
    job.signal("answer", None)
    job.result()
    assert sorted(effects) == ["ask", "remind"]


def test_gather_waits_until_a_required_part_is_redriven(world, request):
    def total(holds: list[Hold]) -> Decimal:
        return sum(each.amount for each in holds)

    def handle(item):
        if item.part is None:
            parts = (NewItem(n) for n in range(5))
            return Done(
                [str(item.gather("a", parts, combine=total, require_success=True)), item.gather("b", [])]
            )
        ran.append(item.part)
        if item.part == 3 and ran.count(3) == 1:
            raise Reject("bug")
        return Done(Hold(Decimal(item.payload)))

    def open_parts():
        return [(each.number, each.state, each.error) for each in job.client.open_parts(job.queue, job.id)]

    ran = []
    job = world(handle)
    job.reaches("waiting_for_parts")
    until(lambda: open_parts() == [(3, "dead", "bug")])
    [part] = job.client.open_parts(job.queue, job.id)
    if request.node.callspec.params["world"] == "node":
        # A node lists a part as dead while it is still on its way to the dead-letter queue.
        until(lambda: job.client.find(part.dead_queue, part.origin).status == "waiting")
    job.client.redrive(part.dead_queue, parent=job.id)
    assert job.result() == ["10", []]
    assert sorted(ran) == [0, 1, 2, 3, 3, 4]


def test_a_handler_can_continue_after_a_failed_gather(world):
    async def handle(item):
        if item.part is not None:
            return Done(1 / item.payload)
        with pytest.raises(Reject, match="1 of 2 parts of 'first' failed; part 1: ZeroDivisionError"):
            await item.gather_async("first", map(NewItem, (1, 0)))
        return Done(await item.gather_async("second", map(NewItem, (1, 2)), combine=sum))

    assert world(handle).result() == 1.5


@pytest.mark.parametrize(("resume", "runs"), [(None, 1), (False, 2)])
def test_a_redrive_resumes_unless_it_is_told_to_restart(world, resume, runs):
    def handle(item):
        item.once("charge", lambda: charges.append(1))
        if not fixed:
            raise Reject("bug")

    charges, fixed = [], False
    job = world(handle)
    job.reaches("dead")
    fixed = True
    assert job.redrive(ids=[job.id], resume=resume).not_found == ()
    job.reaches("completed")
    assert len(charges) == runs


def test_a_wait_cannot_be_swallowed_and_middleware_sees_a_return():
    @contextmanager
    def transaction(_):
        yield
        effects.append("commit")

    def handle(item):
        with suppress(BaseException):
            item.wait_for("approval")
        with suppress(BaseException):
            item.once("charge", lambda: effects.append("charge"))
        return Done("too early")

    effects = []
    assert run_item(handle, 0, middleware=[transaction]).action == "split"
    assert run_item(handle, 0, signals={"approval": 1}, checkpoints={"charge": 1}).action == "complete"
    assert effects == ["commit"]


def test_a_step_on_another_thread_is_stored_before_the_wait():
    def slow():
        effects.append("slow")
        assert waiting.wait(60)

    def handle(item):
        step = pool.submit(item.once, "slow", slow)
        until(lambda: effects)
        try:
            item.pause("nap", 60)
        finally:
            waiting.set()
        step.result()

    effects, waiting = [], threading.Event()
    with ThreadPoolExecutor() as pool:
        simulated(handle).result()
    assert effects == ["slow"]


def test_a_task_group_does_not_cancel_a_step_because_of_a_wait():
    async def slow():
        effects.append("began")
        for _ in range(10):
            await asyncio.sleep(0)
        effects.append("ended")

    async def handle(item):
        branches = [item.once_async("slow", slow), item.pause_async("nap", 400 * 86400)]
        async with asyncio.TaskGroup() as group:
            for each in branches:
                group.create_task(each)

    effects = []
    simulated(handle).result()
    assert effects == ["began", "ended"]


@pytest.mark.parametrize("value", [object(), "x" * 2**20, float("nan")], ids=["object", "large", "nan"])
def test_a_value_that_cannot_be_stored_rejects_the_job_without_compensation(value):
    def handle(item):
        with suppress(Reject):
            item.once("charge", lambda: value)

    verdict = run_item(handle, 0)
    assert verdict.action == "reject"
    assert "the step 'charge' has run, but its value cannot be stored" in verdict.error


@pytest.mark.parametrize(
    ("handler", "message"),
    [
        (lambda item: item.once("a", int, attempts=0), "a whole number from 1"),
        (lambda item: item.loop("a", 5, 0), "a loop needs a function"),
        (lambda item: item.once("", int), "1 to 256 bytes"),
        (lambda item: item.once("a", 5), "a step is a function"),
        (lambda item: item.once("a", lambda: asyncio.sleep(0)), "once_async"),
        (lambda item: item.once("a", lambda: item.pause("b", 1)), "a step cannot wait"),
        (lambda item: item.pause("a", "1h"), "seconds or a timedelta"),
        (lambda item: item.wait_for_any("ab"), "a list of 1 to 32 signal names"),
    ],
)
def test_a_mistake_fails_the_attempt(handler, message):
    verdict = run_item(handler, 0)
    assert verdict.action == "retry"
    assert message in verdict.error


def test_a_gather_whose_name_keeps_changing_rejects_the_job():
    with pytest.raises(Dead, match="changes in every attempt, and was last 'g3'"):
        simulated(lambda item: item.gather(f"g{item.step}", [])).result()


def test_on_a_node_no_step_runs_without_keep(client, queue):
    effects, job = [], client.produce(queue, 0)
    with Worker(queue, lambda item: item.once("a", lambda: effects.append(1)), client=client):
        until(lambda: "keep" in client.find(queue, job.id).error.partition("\n")[0])
    assert effects == []


def test_on_a_node_all_pages_of_checkpoints_are_read(client, queue):
    async def handle(item):
        steps = (item.once_async(f"s{n}", lambda: ran.append(1) or "x" * 60_000) for n in range(80))
        await asyncio.gather(*steps)
        assert item.attempts > 1

    ran, job = [], World(client, queue)
    with Worker(queue, handle, client=client):
        job.result()
    assert len(ran) == 80


class RefuseOnce(httpx.AsyncHTTPTransport):
    """Refuses the first request of one call, and passes all others to the node."""

    def __init__(self, call, code, reason):
        super().__init__()
        reply = {"code": code, "message": "refused", "details": {"reason": reason}}
        self.refusals = {f"/v1/{call}": httpx.Response(code, json=reply)}

    async def handle_async_request(self, request):
        return self.refusals.pop(request.url.path, None) or await super().handle_async_request(request)


@pytest.mark.parametrize(
    "refusal",
    [
        ("queue.checkpoint", 403, "no-permission"),
        ("queue.checkpoint", 400, "too-old"),
        ("queue.checkpoints", 400, "too-old"),
        ("queue.parts", 403, "no-permission"),
    ],
)
def test_an_error_of_the_node_is_retried_without_compensation(url, client, queue, refusal):
    def handle(item):
        try:
            if item.part is None:
                item.once("charge", int)
                item.gather("ship", [NewItem(1)])
        except Exception as error:
            compensated.append(error)

    compensated, job, transport = [], World(client, queue), RefuseOnce(*refusal)
    with Client(url, transport=transport) as refused, Worker(queue, handle, client=refused):
        job.result()
    assert (compensated, transport.refusals) == ([], {})


def test_a_step_that_a_shutdown_cuts_short_is_not_stored(client, queue):
    def handle(item):
        def copy():
            runs.append(1)
            until(lambda: item.cancelled or len(runs) > 1)
            return "half" if item.cancelled else "all"

        return Done(item.once("copy", copy))

    runs, job = [], World(client, queue)
    # With a free slot, the worker would abort a lease call, which could take the released job.
    with Worker(queue, handle, client=client, grace=0, concurrency=1):
        until(lambda: runs)
    with Worker(queue, handle, client=client):
        assert job.result() == "all"


def test_a_step_that_fails_beside_a_wait_is_retried():
    async def handle(item):
        ask = item.once_async("ask", lambda: asked.append(1 / (item.attempts - 1)))
        await asyncio.gather(item.wait_for_async("answer"), ask, return_exceptions=True)

    asked = []
    simulated(handle).reaches("waiting_for_signal")
    assert asked == [1]


def test_a_gather_beside_a_wait_starts_its_parts():
    async def handle(item):
        if item.part is None:
            await asyncio.gather(item.wait_for_async("ready"), item.gather_async("all", [NewItem(1)]))
        else:
            job.signal("ready", True)

    job = simulated(handle)
    job.result()


def test_a_wait_accepts_the_longest_names():
    job = simulated(lambda item: Done([*item.wait_for_any(["a" * 256, "b"], timeout=60)]))
    job.reaches("waiting_for_signal")
    job.signal("b", 1)
    assert job.result() == ["b", 1]


@pytest.mark.parametrize("deployed", [["new"], ["new", "old"]], ids=["removed", "moved"])
def test_a_deploy_can_remove_or_move_the_gather_in_which_a_job_waits(world, deployed):
    def handle(item):
        if item.part is not None:
            ran.append(item.payload)
            return Done(item.payload)
        return Done([item.gather(name, [NewItem(name)])[0] for name in (deployed if ran else ["old"])])

    ran = []
    assert world(handle).result() == deployed
    assert ran == ["old", "new"]


def test_concurrent_gathers_run_one_after_another(world):
    async def handle(item):
        if item.part is not None:
            ran.append(item.payload)
            return Done(item.payload)
        return Done(await asyncio.gather(*(item.gather_async(name, [NewItem(name)]) for name in "abc")))

    ran = []
    assert world(handle).result() == [["a"], ["b"], ["c"]]
    assert sorted(ran) == ["a", "b", "c"]


def test_a_cancel_ends_the_wait_for_another_job_and_runs_no_step(client, queue, caplog):
    def handle(item):
        try:
            client.result(queue, client.produce(queue, 0, delay=3600).id, timeout=300)
        finally:
            item.once("clean-up", lambda: effects.append(1))

    effects, job = [], World(client, queue)
    with Worker(queue, handle, client=client):
        until(lambda: "use item.gather" in caplog.text)
        client.cancel(queue, job.id)
        until(lambda: "a step does not run" in caplog.text)
    assert effects == []


def test_the_log_explains_a_step_that_exceeds_max_runtime(client, queue, caplog):
    def handle(item):
        item.once("slow", lambda: item.sleep(60))

    World(client, queue)
    with Worker(queue, handle, client=client, max_runtime=0.5, grace=0):
        until(lambda: "raise max_runtime or divide the step" in caplog.text)
