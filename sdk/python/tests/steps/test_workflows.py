from contextlib import suppress
from datetime import UTC, datetime

import pytest

from querator import Client, Dead, Done, Gone, NewItem, Part, Reject, Split, Worker
from querator.testing import FakeQueue, run_item


@pytest.fixture
def keeping(client, queue):
    client.put_queue(queue, keep=60)
    return queue


def test_a_refused_follow_up_fails_the_attempt(client, keeping):
    def handle(item):
        if item.attempts == 1:
            return Done(then=[NewItem(1, queue="no-such-queue")])
        return Done([each.error for each in item.failures])

    with Worker(keeping, handle, client=client):
        errors = client.result(keeping, client.produce(keeping, 0).id, timeout=30)
    assert errors == ["then is invalid; no such queue named 'no-such-queue'"]


def test_an_async_handler_reads_its_parts(client, keeping):
    async def handle(item):
        if item.part == 1:
            raise Reject("odd")
        if item.part is not None:
            return Done(item.payload)
        if item.step == 0:
            return Split(map(NewItem, "abc"), memo={"n": 3})
        return Done([item.memo, item.parts.ok, [each.result or each.error async for each in item.parts]])

    with Worker(keeping, handle, client=client):
        result = client.result(keeping, client.produce(keeping, 0).id, timeout=30)
    assert result == [{"n": 3}, False, ["a", "odd", "c"]]


def test_the_parts_of_a_kept_job_can_still_be_read_after_it_has_ended(client, keeping):
    joined = []

    def handle(item):
        if item.part is not None:
            return Done(item.payload)
        return joined.append(item) if item.step else Split(map(NewItem, "ab"))

    with Worker(keeping, handle, client=client):
        client.result(keeping, client.produce(keeping, 0).id, timeout=30)
        assert [each.result for each in joined[0].parts] == ["a", "b"]


def test_an_item_without_a_result_raises(client, keeping):
    def reject(item):
        raise Reject("never")

    job = client.produce(keeping, 0)
    with pytest.raises(TimeoutError, match="still waiting"):
        client.result(keeping, job.id, timeout=0.1)
    with Worker(keeping, reject, client=client), pytest.raises(Dead, match=r"\(rejected\): never"):
        client.result(keeping, job.id, timeout=30)


def test_run_item_continues_a_split():
    def handle(item):
        return Done(sum(each.result for each in item.parts) + item.memo) if item.step else Split([])

    assert run_item(handle, 0).action == "split"
    assert run_item(handle, 0, step=1, memo=1, parts=[Part(0, 2), Part(1, 3)]).output == Done(6)
    assert run_item(lambda _: Done(object()), 0).action == "reject"


def test_the_fake_has_results_and_subscriptions():
    fake = FakeQueue()
    with Client(transport=fake) as client:
        with pytest.raises(Gone):
            client.result("reports", "id")
        fake.set_result("reports", {"pages": 2})
        assert client.result("reports", "id") == {"pages": 2}

        client.subscribe("events", to="mail", kinds=["order.*"])
        assert [(each.name, each.kinds) for each in client.list_subscriptions("events")] == [
            ("mail", ("order.*",))
        ]
        client.unsubscribe("events", "mail")
        assert client.list_subscriptions("events") == []


def test_a_warning_of_the_node_is_logged(client, queue, caplog):
    client.put_queue(f"{queue}-events", topic=True, keep=60)
    client.subscribe(f"{queue}-events", to=queue, since=datetime(2020, 1, 1, tzinfo=UTC))
    assert "kept for only 1m" in caplog.text


def test_a_wait_escapes_a_retry_loop():
    def handle(item):
        for attempt in range(3):
            attempts.append(attempt)
            with suppress(Exception):
                return item.wait_for("approval")
        return None

    attempts = []
    assert (run_item(handle, 1).action, attempts) == ("split", [0])
