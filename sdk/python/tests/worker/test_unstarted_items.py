"""A worker releases an item instead of starting it if its lease has run out, or if a hold covers it."""

import asyncio
import json
import time

import httpx
import pytest
from support import until

from querator import Client, GiveBack, Worker
from querator._worker.lease_extension import LeaseKeeper
from querator._worker.prefetch import Prefetch
from querator.testing import run_batch


@pytest.fixture(autouse=True)
def no_timeouts(monkeypatch):
    """On a slow machine, the worker would release or lose items for other reasons."""
    monkeypatch.setattr("querator._worker.work_loop.SLOT_WAIT_SECONDS", 3600)
    monkeypatch.setattr("querator._worker.prefetch._WAIT_SECONDS_MAX", 3600)
    monkeypatch.setattr("querator._worker.lease_extension._INTERVAL_SECONDS_MIN", 3600)


class Node(httpx.AsyncBaseTransport):
    """Gives each response to one lease call. A function as a response is awaited first."""

    def __init__(self, *responses):
        self.responses, self.releases, self.holds = list(responses), [], []
        self.released = asyncio.Event()

    async def handle_async_request(self, request):
        verb, body = request.url.path.rpartition(".")[2], json.loads(request.content)
        if verb == "lease":
            response = self.responses.pop(0) if self.responses else await asyncio.sleep(0.01, {})
            return httpx.Response(200, json=await response(self) if callable(response) else response)
        if verb == "release":
            self.releases += body["ids"]
            if "hold" in body:
                self.holds.append(body["hold"])
            else:
                self.released.set()
        return httpx.Response(200, json={})


def item(name, left="1h", **more):
    return {"id": name, "lease_left": left, **more}


def items(*leased, partition=0):
    return {"items": leased, "partition": partition}


def run(node, count, act=lambda _: None, **options):
    """Returns the ids of the items that have started, once `count` items are completed or released."""

    def handle(given):
        for each in given if isinstance(given, list) else [given]:
            started.append(each.id)
            act(each)

    started = []
    with Worker("q", handle, client=Client(transport=node), **{"concurrency": 1} | options) as worker:
        until(lambda: len({*started, *node.releases}) == count)
    assert worker.counts.lost == 0
    return started


def watch_leases(monkeypatch):
    leases = []
    for name in ("take", "take_for_batches"):
        take = getattr(LeaseKeeper, name)
        monkeypatch.setattr(
            LeaseKeeper, name, lambda self, new, take=take: (leases.extend(new), take(self, new))
        )
    return leases


def hold_at_a(given):
    if given.id == "a":
        raise GiveBack(600, hold=True)


both_kinds = pytest.mark.parametrize("batch_size", [None, 5])


@both_kinds
def test_an_item_that_arrives_without_a_lease_is_released_with_the_rest_of_its_group(batch_size):
    node = Node(items(item("a1", group="a"), item("a2", "0s", group="a"), item("a3", group="a"), item("b")))
    assert run(node, 4, batch_size=batch_size) == ["a1", "b"]
    assert node.releases == ["a2", "a3"]


@pytest.mark.parametrize(("batch_size", "group"), [(None, ""), (None, "g"), (5, "")])
def test_a_lease_that_runs_out_in_a_frozen_worker(monkeypatch, batch_size, group):
    def freeze(given):
        if given.id == "a":
            leases[1].deadline = time.monotonic()
            if batch_size:
                raise OSError  # The second item waits for its half of the batch.

    leases = watch_leases(monkeypatch)
    node = Node(items(item("a", group=group), item("b", group=group)))
    assert (set(run(node, 2, freeze, batch_size=batch_size)), node.releases) == ({"a"}, ["b"])


def test_a_long_poll_is_no_pause_and_the_wall_clock_is_ignored():
    async def late(_):
        return await asyncio.sleep(1.1, items(item("a", "1s", lease_deadline="2020-01-01T00:00:00Z")))

    assert run(Node(late), 1) == ["a"]


@both_kinds
def test_a_pause_shortens_the_leases_of_a_response_that_has_waited(monkeypatch, batch_size):
    async def frozen(_):
        monkeypatch.setattr(time, "monotonic", lambda: monotonic() + 29)
        return items(item("expired", "28s"), item("a", "1m"))

    def note_time_left(given):
        left[given.id] = next(each.deadline for each in leases if each.item is given) - time.monotonic()

    monotonic, leases, left = time.monotonic, watch_leases(monkeypatch), {}
    node = Node(frozen, items(item("later", "28s")))
    assert run(node, 3, note_time_left, batch_size=batch_size) == ["a", "later"]
    assert node.releases == ["expired"]
    assert left["a"] <= 31


def test_a_hold_releases_the_prefetched_items_of_its_partition(monkeypatch):
    async def in_flight(node):
        await node.released.wait()
        return items(item("d"))

    def hold_when_all_wait(given):
        until(lambda: len(node.responses) <= 1)
        hold_at_a(given)

    monkeypatch.setattr(Prefetch, "lend", lambda self, free: 20 if len(node.responses) == 4 else 0)
    node = Node(
        items(item("a"), item("b1", group="b"), item("b2", group="b")),
        items(item("c"), partition=1),
        in_flight,
        items(item("resumed")),
    )
    assert run(node, 6, hold_when_all_wait, prefetch=20) == ["a", "c", "resumed"]
    assert (node.releases, node.holds) == (["a", "b1", "b2", "d"], ["600000ms"])


def test_a_hold_releases_the_batches_that_have_not_started():
    node = Node(items(item("a"), item("b"), item("c"), item("d"), item("e")))
    assert run(node, 5, hold_at_a, batch_size=2, batch_wait=300) == ["a"]
    assert node.releases == list("abcde")


def test_a_hold_covers_other_batches_while_its_own_batch_is_reported():
    class SlowToComplete(Node):
        async def handle_async_request(self, request):
            if request.url.path.endswith(".complete"):
                completing.set()
                await may_complete.wait()
            return await super().handle_async_request(request)

    async def during_the_complete(_):
        await completing.wait()
        return items(item("c"), item("d"))

    def hold_or_continue(given):
        if given.id == "a":
            given.fail(GiveBack(600, hold=True))
        elif given.id == "f":
            loops[0].call_soon_threadsafe(may_complete.set)

    async def first(_):
        loops.append(asyncio.get_running_loop())
        return items(item("a"), item("b"))

    loops, completing, may_complete = [], asyncio.Event(), asyncio.Event()
    node = SlowToComplete(first, during_the_complete, items(item("e"), item("f"), partition=1))
    assert run(node, 6, hold_or_continue, batch_size=2, concurrency=3) == list("abef")
    assert node.releases == list("acd")


def test_a_hold_that_is_never_sent_delays_no_release():
    def fail_both(given):
        given.fail(GiveBack(600, hold=given.id == "b"))

    node = Node(items(item("a", group="g"), item("b", group="g")))
    run(node, 2, fail_both, batch_size=2)
    assert (node.releases, node.holds) == (["a", "b"], [])


def test_a_hold_of_one_item_ends_the_calls_of_a_split_batch():
    def handle(batch):
        calls.append([each.payload for each in batch])
        if len(batch) > 1:
            raise OSError
        batch[0].fail(GiveBack(600, hold=True))

    calls = []
    assert [each.action for each in run_batch(handle, [1, 2])] == ["release"] * 2
    assert calls == [[1, 2], [1]]


@both_kinds
def test_a_hold_lasts_at_least_a_second(batch_size):
    def hold(_):
        raise GiveBack(hold=True)

    run(node := Node(items(item("a"))), 1, hold, batch_size=batch_size)
    assert node.holds == ["1000ms"]
