"""The typed methods for updating a queue, statistics and redrive."""

import asyncio
from datetime import timedelta

import pytest
from support import stored, until

from querator import (
    AsyncClient,
    Client,
    Flow,
    NewItem,
    QueratorError,
    RedriveCount,
    Reject,
    RetryLater,
    Schedule,
    Tasks,
    Tenant,
    Worker,
)


class Awaiting:
    """Makes each call of an `AsyncClient` in an event loop of its own."""

    def __init__(self, url):
        self.url = url

    def __getattr__(self, name):
        async def call(*arguments, **options):
            async with AsyncClient(self.url) as client:
                return await getattr(client, name)(*arguments, **options)

        return lambda *arguments, **options: asyncio.run(call(*arguments, **options))


@pytest.fixture(params=["Client", "AsyncClient"])
def admin(request, url, client):
    return client if request.param == "Client" else Awaiting(url)


@pytest.fixture
def source(client, queue):
    """A queue with an awkward name, whose dead-letter queue is `queue`."""
    name = f"{queue}/../ü?#%"
    client.create_queue(name, dead_queue=queue, flow=Flow(rate=1000))
    yield name
    client.delete_queue(name, force=True)


def test_an_update_changes_only_what_it_names(admin, queue, source):
    def info():
        return admin.call("queues.info", {"queue_name": source}) | {"updated_at": ""}

    before = info()
    admin.update_queue(source, lease_timeout=90)
    assert info() == before | {"lease_timeout": "1m30s"}
    admin.update_queue(source, dead_queue="", max_attempts=0)
    assert not any(info().get(name) for name in ("dead_queue", "max_attempts", "count_retries"))


def test_counts_the_items_of_a_queue(admin, source):
    admin.produce_all(source, [NewItem(1), NewItem(2), NewItem(3, delay=3600)])
    until(lambda: admin.queue_stats(source).waiting == 2)
    stats = admin.queue_stats(source)
    assert (stats.leased, stats.scheduled, stats.due_soon, stats.drain_seconds) == (0, 1, 0, None)
    with pytest.raises(QueratorError, match="does not exist"):
        admin.queue_stats("absent")


def test_a_created_queue_keeps_its_dead_items(client, queue):
    def reject(item):
        raise Reject(item.payload)

    name = f"{queue}-kept"
    client.create_queue(name)
    client.produce(name, "a")
    with Worker(name, reject, client=client):
        until(lambda: client.call("queues.info", {"queue_name": name}).get("dead_queue"))
    until(lambda: len(stored(client, f"{name}-dead")) == 1)
    for each in (name, f"{name}-dead"):
        client.delete_queue(each, force=True)


def test_pauses_and_resumes_a_schedule_without_changing_it(admin, queue):
    def listed():
        return admin.call("schedules.list", {"queue_name": queue})["items"]

    item = NewItem({"a": 1}, kind="k", headers={"h": "v"}, priority=2)
    admin.put_schedule(queue, Schedule("leap", item, cron="0 0 29 2 *", time_zone="Asia/Tokyo", note="n"))
    before = listed()
    assert admin.pause_schedule(queue, "leap").paused
    assert not admin.resume_schedule(queue, "leap").paused
    assert listed() == before
    with pytest.raises(QueratorError, match="has no schedule 'a'"):
        admin.pause_schedule(queue, "a")


def test_previews_runs_and_stops_a_redrive(admin, client, queue, source):
    def reject(item):
        raise Reject(item.payload)

    client.produce_all(source, [NewItem(error, kind="k") for error in ["a"] * 30 + ["b"]])
    with Worker(source, reject, client=client):
        until(lambda: len(stored(client, queue)) == 31)
    assert admin.get_redrive(queue) is None
    preview = admin.preview_redrive(queue)
    assert (preview.total, preview.counts) == (31, [RedriveCount("k", "a", 30), RedriveCount("k", "b", 1)])

    started = admin.redrive(queue, error="b", limit=5)
    until(lambda: admin.get_redrive(queue).done)
    ended = admin.get_redrive(queue)
    assert (ended.id, ended.moved, ended.stopped, len(stored(client, source))) == (started.id, 1, False, 1)

    admin.redrive(queue, rate=1)
    admin.stop_redrive(queue)
    until(lambda: admin.get_redrive(queue).stopped)


def test_counts_retrying_items_and_redrives_by_cause_or_id(admin, client, queue, source):
    def fail(item):
        raise RetryLater(3600) if item.payload == 0 else Reject(f"no order {item.payload}")

    client.produce_all(source, [NewItem(number) for number in range(4)])
    with Worker(source, fail, client=client):
        until(lambda: len(stored(client, queue)) == 3 and admin.queue_stats(source).retrying == 1)

    assert admin.preview_redrive(queue, by_cause=True).counts == [RedriveCount("", "no order <n>", 3)]
    assert admin.preview_redrive(queue, error="order 2", error_match="contains").total == 1
    with pytest.raises(ValueError, match="at least one id"):
        admin.redrive(queue, ids=[])
    first, *others = stored(client, queue)
    admin.redrive(queue, ids=[first])
    until(lambda: stored(client, queue) == others)


def test_put_queue_creates_a_queue_and_then_applies_what_is_given(url, queue):
    name = f"{queue}-put"
    with Client(url) as client:
        results = [
            client.put_queue(name, lease_timeout=5),
            client.put_queue(name),
            client.put_queue(name, max_attempts=3),
        ]
        info = client.call("queues.info", {"queue_name": name})
        for each in (name, f"{name}-dead"):
            client.delete_queue(each)
    assert results == ["created", "unchanged", "updated"]
    assert (info["lease_timeout"], info["max_attempts"], info["dead_queue"]) == ("5s", 3, f"{name}-dead")


def test_put_queue_neither_resumes_tenants_nor_starts_to_delete_items(url, queue):
    name = f"{queue}-put"
    with Client(url) as client:
        client.put_queue(name, flow=Flow(tenants={"a": Tenant(paused=True), "b": Tenant(paused=True)}))
        client.put_queue(name, dead_queue="", flow=Flow(tenants={"a": Tenant(weight=2), "": Tenant(rate=5)}))
        flow = client.get_flow(name)
        info = client.call("queues.info", {"queue_name": name})
        for each in (name, f"{name}-dead"):
            client.delete_queue(each)
    assert flow.tenants == {
        "a": Tenant(weight=2, paused=True),
        "": Tenant(rate=5),
        "b": Tenant(rate=5, paused=True),
    }
    assert info.get("max_attempts", 0) == 0


@pytest.mark.parametrize(
    ("name", "longest", "text"),
    [
        ("keep", timedelta(days=3650), "3,650 days"),
        ("lease_timeout", timedelta(hours=2_562_047), "2,562,047 hours"),
        ("expire_timeout", timedelta(hours=2_562_047), "2,562,047 hours"),
        ("retry_delay_max", timedelta(days=365), "365 days"),
    ],
)
def test_a_duration_has_the_limit_of_the_node(client, queue, name, longest, text):
    client.update_queue(queue, **{"expire_timeout": longest, name: longest})
    client.produce(queue, 1)
    with Worker(queue, repr, client=client, concurrency=1) as worker:
        until(lambda: worker.counts.completed)
    with pytest.raises(ValueError, match=f"{name} must be seconds or a timedelta from 0 to {text}"):
        client.update_queue(queue, **{name: longest + timedelta(seconds=1)})


def test_a_publisher_creates_a_missing_topic(client, queue):
    tasks = Tasks(f"{queue}-topic", client=client, topic=True, keep=60)
    tasks.task(name="clicked")(lambda: None).enqueue()
    assert client.call("queues.info", {"queue_name": tasks.queue})["topic"]
    client.delete_queue(tasks.queue, force=True)
