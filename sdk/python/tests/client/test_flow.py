import asyncio
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import httpx
import pytest
from support import Tap, stored, until

from querator import AsyncClient, Client, Flow, NewItem, QueratorError, Schedule, Tenant, Worker
from querator.testing import FakeQueue


def produce_unique(client, queue):
    first = client.produce(queue, 1, tenant="a", group="g", unique=timedelta(hours=1))
    for unique in ("waiting", "done", 3600):
        again = client.produce(queue, 2, tenant="a", group="g", unique=unique)
        assert (again.id, again.duplicate) == (first.id, True)
    assert not client.produce(queue, 3, tenant="b", group="g", unique="done").duplicate
    assert not client.produce(queue, 4, tenant="a", group="g", replace=True, max_delay=60).duplicate
    with pytest.raises(QueratorError, match="group is invalid"):
        client.produce(queue, 5, unique="done")
    with pytest.raises(ValueError, match="'waiting', 'done'"):
        client.produce(queue, 6, group="g", unique=True)


def test_a_node_and_the_fake_keep_the_same_unique_items(client, queue):
    seen, fake = [], FakeQueue()
    produce_unique(client, queue)
    with Client(transport=fake) as faked:
        produce_unique(faked, queue)
    with Worker(queue, seen.append, client=client):
        until(lambda: not stored(client, queue))
    for items in (seen, fake.items(queue)):
        assert sorted((each.tenant, each.group, each.payload) for each in items) == [
            ("a", "g", 4),
            ("b", "g", 3),
        ]


def test_each_caller_of_one_call_learns_of_its_own_duplicate(url, queue):
    async def produce():
        async with AsyncClient(url, transport=tap) as client:
            return await asyncio.gather(*(client.produce(queue, 0, group=g, unique="done") for g in "aaba"))

    tap = Tap()
    assert [each.duplicate for each in asyncio.run(produce())] == [False, True, False, True]
    assert len(tap.calls) == 1


def test_a_new_flow_leaves_the_other_settings(client, queue):
    name = f"{queue}-limited"
    tenants = {"": Tenant(max_leased=2), "a": Tenant(weight=3, rate=0.5, burst=2, paused=True)}
    flow = Flow(max_leased=9, rate=2.5, burst=4, group_batch=3, patience=90, tenants=tenants)
    client.create_queue(name, dead_queue=queue, flow=flow)
    try:
        assert client.get_flow(name) == flow
        client.set_flow(name, Flow())
        assert client.get_flow(name) == Flow(tenants={"a": Tenant(paused=True)})
        client.set_flow(name, Flow(tenants={"a": Tenant(paused=False)}))
        assert client.get_flow(name) == Flow(tenants={"a": Tenant()})
        info = client.call("queues.info", {"queue_name": name})
        assert (info["dead_queue"], info["max_attempts"]) == (queue, 10)
    finally:
        client.delete_queue(name)


def test_a_schedule_is_put_run_listed_and_deleted(client, queue):
    leap = Schedule("leap", NewItem(1), cron="0 12 29 2 *", time_zone="Asia/Tokyo", catch_up=60, jitter=1)
    first = client.put_schedule(queue, leap).next[0]
    assert first > datetime.now(UTC)
    assert (first.month, first.day, first.hour) == (2, 29, 3)
    client.put_schedule(queue, Schedule("often", NewItem(2), every=90, overlap="allow", paused=True))

    runs = [client.run_schedule(queue, "leap") for _ in range(2)]
    assert [run.skipped for run in runs] == [False, True]
    assert stored(client, queue) == [runs[0].id]

    client.delete_schedule(queue, "leap")
    assert [(each.name, each.every, each.paused) for each in client.list_schedules(queue)] == [
        ("often", 90, True)
    ]


def test_putting_a_schedule_again_keeps_its_pause(url, queue):
    schedule = Schedule("nightly", NewItem(1), cron="@daily")
    with Client(url) as client:
        client.put_schedule(queue, replace(schedule, name="other", paused=True))
        states = [
            client.put_schedule(queue, replace(schedule, paused=p)) for p in (None, True, None, False, None)
        ]
    assert [each.paused for each in states] == [False, True, True, False, False]


class LosingAComplete(Tap):
    async def handle_async_request(self, request):
        if request.url.path.endswith("complete"):
            return await super().handle_async_request(request)
        return await httpx.AsyncHTTPTransport.handle_async_request(self, request)


@pytest.mark.usefixtures("no_cancel_checks")
def test_a_group_does_not_go_on_behind_an_item_that_somebody_else_gave_back(url, client, queue):
    def handle(item):
        seen.append(item.payload)
        if len(seen) == 1:
            client.call("queue.release", {"queue_name": queue, "ids": [item.id], "delay": "1h"})

    seen = []
    client.set_flow(queue, Flow(group_batch=2))
    client.produce_all(queue, [NewItem(1, group="g"), NewItem(2, group="g")])
    with (
        Client(url, transport=LosingAComplete(lose=1)) as losing,
        Worker(queue, handle, client=losing) as worker,
    ):
        until(lambda: worker.counts.completed)
    assert seen == [1]


@pytest.mark.parametrize("tenants", [[Tenant()], {"acme": {"weight": 3}}])
def test_tenants_of_another_type_are_refused(client, tenants):
    with pytest.raises(TypeError, match="tenants must be"):
        client.create_queue("never", flow=Flow(tenants=tenants))
