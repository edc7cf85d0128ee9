"""`FakeQueue` behaves as a node does."""

import pytest

from querator import Client, Done, NewItem, Push, QueratorError, Schedule
from querator.testing import FakeQueue, run_item


def refusals(client, call):
    """The messages with which a node and the fake refuse a call."""
    messages = []
    for each in (client, Client(transport=FakeQueue())):
        with pytest.raises(QueratorError) as raised:
            call(each)
        assert raised.value.code == 400
        messages.append(str(raised.value))
    return messages


@pytest.mark.parametrize(
    "options",
    [
        {"headers": {"X-Id": "1"}},
        {"headers": {"id": "\0"}},
        {"headers": {"id": "ü" * 2048}},
        {"kind": "a\0"},
        {"priority": 0},
        {"tenant": "t" * 501},
        {"unique_key": "k" * 501},
        {"unique": "done"},
        {"group": "g", "unique": 25 * 3600},
        {"group": "g", "max_delay": 1},
        {"idempotency_key": "k" * 257},
    ],
    ids=lambda options: "-".join(options),
)
def test_it_refuses_the_items_that_a_node_refuses(client, queue, options):
    of_node, of_fake = refusals(client, lambda each: each.produce(queue, 1, **options))
    assert of_node.startswith(of_fake)


def test_it_refuses_a_key_that_came_with_other_items(client, queue):
    of_node, of_fake = refusals(
        client, lambda each: [each.produce(queue, n, idempotency_key="k") for n in (1, 2)]
    )
    assert of_node == of_fake


@pytest.mark.parametrize(
    "schedule",
    [
        Schedule("s", NewItem(1)),
        Schedule("s", NewItem(1), cron="* * *"),
        Schedule("s", NewItem(1), every=0.5),
        Schedule("s", NewItem(1, delay=1), every=60),
        Schedule("s", NewItem(1, unique_key="k"), every=60),
        Schedule("s", NewItem(1, headers={"A": ""}), every=60),
    ],
)
def test_it_refuses_the_schedules_that_a_node_refuses(client, queue, schedule):
    of_node, of_fake = refusals(client, lambda each: each.put_schedule(queue, schedule))
    assert of_node.partition(";")[0] == of_fake.partition(";")[0]


def test_it_skips_the_items_that_a_node_skips(client, queue):
    items = [
        NewItem("charge", group="order"),
        NewItem("receipt", group="order", unique_key="receipt"),
        NewItem("again", group="order", unique_key="receipt"),
        NewItem("no group", unique_key="receipt"),
        NewItem("again", unique_key="receipt", unique="done"),
        NewItem("no key", group="order", unique="waiting"),
        NewItem("other kind", group="order", unique="waiting", kind="other"),
        NewItem("again", group="order", unique="done"),
    ]
    for each in (client, Client(transport=FakeQueue())):
        duplicates = [produced.duplicate for produced in each.produce_all(queue, items)]
        assert duplicates == [False, False, True, False, True, False, False, True]


def test_it_records_schedules_and_accepts_declarations():
    fake, nightly = FakeQueue(), Schedule("nightly", NewItem({"a": 1}, kind="k"), cron="0 2 * * *", jitter=5)
    with Client(transport=fake) as client:
        assert [client.put_queue("q") for _ in range(2)] == ["created", "unchanged"]
        client.put_schedule("q", Schedule("paused", NewItem(1), every=60))
        client.pause_schedule("q", "paused")
        assert client.put_schedule("q", Schedule("paused", NewItem(2), every=60)).paused
        client.delete_schedule("q", "paused")
        client.put_schedule("q", nightly)
    assert (fake.schedules("q"), fake.items("q")) == ([nightly], [])


def test_a_strict_fake_runs_the_start_up_code_and_refuses_a_misspelt_queue():
    fake, push = FakeQueue(strict=True), Push(url="https://shop.example/hook", timeout=5)
    with Client(transport=fake) as client:
        client.put_queue("hooks")
        assert client.put_push("hooks", push).startswith("whsec_")
        assert (client.put_push("hooks", push), fake.push("hooks")) == (None, push)
        with pytest.raises(QueratorError, match="no such queue named 'hoks'"):
            client.produce("hoks", 1)


def test_run_item_refuses_a_result_that_a_node_refuses():
    assert run_item(lambda _: Done("x" * 100_000), 0).error.startswith("ValueError: result is invalid")
