"""`GiveBack(hold=True)`, and the queue setting `strict_order`, on a node and in a `Simulation`."""

import asyncio
import json
import os
import pickle

import pytest
from support import Tap, until

from querator import Client, GiveBack, NewItem, QueratorError, Reject, Tasks, Verdict, Worker
from querator._base.verdicts import verdict_of
from querator._worker.handlers import Result
from querator._worker.processes.protocol import read_result, write_result
from querator.testing import FakeQueue, Simulation, local_node, run_item


def test_a_verdict_holds_only_if_asked_to():
    class OwnHold(GiveBack):
        hold = True

    holding = pickle.loads(pickle.dumps(GiveBack(5, hold=True)))
    assert verdict_of(ExceptionGroup("", [GiveBack(9), holding])) == Verdict("release", 9, hold=True)
    assert not any(verdict_of(each).hold for each in (GiveBack(5), OwnHold(5)))


def test_a_child_process_passes_the_hold_on():
    verdict = Verdict("release", 5, hold=True)
    assert read_result(json.loads(json.dumps(write_result(verdict, Result())))).verdict == verdict


def hold_an_hour(_):
    raise GiveBack(3600, hold=True)


def hold_in_a_task_group():
    raise ExceptionGroup("", [GiveBack(3600, hold=True)])


@pytest.mark.parametrize("attempts", [None, 1, 3])
@pytest.mark.parametrize(
    "handle",
    [
        lambda item, n: item.once("a", lambda: hold_an_hour(item), attempts=n),
        lambda item, n: item.once("a", hold_in_a_task_group, attempts=n),
        lambda item, n: item.once_async("a", lambda: hold_an_hour(item), attempts=n),
        lambda item, n: item.once(
            "a", lambda: item.once("b", lambda: hold_an_hour(item), attempts=n), attempts=n
        ),
        lambda item, n: item.loop("a", lambda _: item.once("b", lambda: hold_an_hour(item), attempts=n), 0),
    ],
    ids=["step", "task group", "async step", "inner step", "loop"],
)
def test_a_step_keeps_its_hold(attempts, handle):
    worker = Worker("q", lambda item: handle(item, attempts))
    assert run_item(worker, 0) == Verdict("release", 3600, hold=True)


def test_a_hold_beats_the_plain_release_of_a_concurrent_step():
    async def handle(item):
        async def give_back():
            await holding.wait()
            releasing.set()
            raise GiveBack(1)

        async def hold():
            holding.set()
            await releasing.wait()
            hold_an_hour(item)

        holding, releasing = asyncio.Event(), asyncio.Event()
        await asyncio.gather(
            *(item.once_async(each.__name__, each, attempts=3) for each in (give_back, hold))
        )

    assert run_item(Worker("q", handle), 0) == Verdict("release", 3600, hold=True)


@pytest.mark.skipif(not os.environ.get("QUERATOR_COMMAND"), reason="set QUERATOR_COMMAND")
def test_a_hold_stops_the_deliveries_of_other_items():
    # A hold ends when its partition moves, and the shared cluster rebalances when other tests delete queues.
    with local_node() as url, Client(url) as client:
        client.create_queue("q")
        client.produce_all("q", map(NewItem, range(2)))
        with Worker("q", hold_an_hour, client=client, concurrency=1) as worker:
            until(lambda: worker.counts.released)
        lease = {"queue_name": "q", "client_id": "other", "batch_size": 1, "request_timeout": "50ms"}
        with pytest.raises(QueratorError) as raised:
            client.call("queue.lease", lease)
        assert (raised.value.reason, client.queue_stats("q").waiting) == ("no-items", 1)


def test_the_later_end_of_two_holds_wins_in_a_simulation():
    def handle(items):
        calls.append([item.payload for item in items])
        for item in items:
            if item.payload and not item.releases:
                item.fail(GiveBack(item.payload, hold=True))

    calls = []
    simulation = Simulation(Worker("q", handle, batch_size=2))
    simulation.client.produce_all("q", map(NewItem, [30, 10, 0]))
    simulation.run(29)
    assert calls == [[30, 10]]
    simulation.run(1)
    assert calls[1:] == [[30, 10], [0]]


def test_strict_order_is_sent_only_if_it_is_given(url, queue):
    tap = Tap()
    with Client(url, transport=tap) as client:
        client.put_queue(queue, max_attempts=0)
        client.put_queue(queue, strict_order=True)
        client.update_queue(queue, lease_timeout=5)
        assert client.call("queues.info", {"queue_name": queue})["strict_order"]
        client.update_queue(queue, strict_order=False)
        client.create_queue(queue, strict_order=True)
    assert [each["strict_order"] for each in tap.calls if "strict_order" in each] == [True, False, True]


@pytest.mark.parametrize("batch_size", [None, 5])
def test_the_log_says_that_a_job_blocks_its_group(client, queue, caplog, batch_size):
    def reject(_):
        raise Reject("bad")

    client.update_queue(queue, strict_order=True)
    grouped, plain = client.produce_all(queue, [NewItem(1, group="g"), NewItem(2)])
    with Worker(queue, reject, client=client, batch_size=batch_size) as worker:
        until(lambda: worker.counts.rejected == 2)
    errors = {each.querator["id"]: each.msg for each in caplog.records if each.levelname == "ERROR"}
    assert errors == {
        grouped.id: "job failed and blocks its group: %s",
        plain.id: "job failed permanently: %s",
    }


@pytest.mark.parametrize("error", [Reject("bad"), ValueError("bad")])
def test_a_simulation_leaves_a_blocked_group_for_a_fix(error):
    def release(is_fixed):
        tasks = Tasks("q", keep=60, max_attempts=2, expire_timeout=10, strict_order=True)

        @tasks.task
        def apply(name: str) -> None:
            if name == "a2" and not is_fixed:
                failures.append(name)
                raise error
            applied.append(name)

        apply.on_failure(final=False)(lambda failed: applied.append("failure handler"))
        return tasks

    applied, failures = [], []
    simulation = Simulation(release(is_fixed=False))
    names = ("a1", "a2", "a3", "b1")
    jobs = simulation.client.produce_all("q", [NewItem({"name": n}, kind="apply", group=n[0]) for n in names])
    simulation.run()
    assert applied == ["a1", "b1"]
    assert "bad" in simulation.client.find("q", jobs[1].id).error
    failures.clear()
    simulation.run(600)
    assert len(failures) == 10
    simulation.deploy(release(is_fixed=True))
    simulation.run()
    assert applied == ["a1", "b1", "a2", "a3"]


@pytest.mark.parametrize("other", ["topic", "drop_expired"])
def test_the_fake_refuses_strict_order_as_a_node_does(client, queue, other):
    errors = set()
    for each in (client, Client(transport=FakeQueue())):
        with pytest.raises(QueratorError, match="strict_order is invalid") as raised:
            each.put_queue(f"{queue}-new", dead_queue="", strict_order=True, **{other: True})
        errors.add(str(raised.value))
    assert len(errors) == 1
