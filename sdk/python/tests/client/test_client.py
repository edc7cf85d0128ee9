import asyncio
import inspect
import multiprocessing
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

import httpx
import pytest
from support import Script, Tap, stored, until

from querator import AsyncClient, Client, NewItem, QueratorError
from querator._client import batching
from querator.testing import FakeQueue


def together(client, queue, options):
    async def produce():
        async with client:
            return await asyncio.gather(
                *(client.produce(queue, 1, **each) for each in options), return_exceptions=True
            )

    return asyncio.run(produce())


def test_gathers_in_order_and_gives_each_caller_its_id(url, client, queue):
    tap = Tap()
    produced = together(AsyncClient(url, transport=tap), queue, [{}] * 1200)
    assert [len(call["items"]) for call in tap.calls] == [1000, 200]
    assert [each.id for each in produced] == stored(client, queue)


def test_gathers_what_threads_produce(url, queue):
    tap = Tap()
    with Client(url, transport=tap) as client, ThreadPoolExecutor(16) as pool:
        ids = list(pool.map(lambda n: client.produce(queue, n).id, range(200)))
        assert len(tap.calls) < 200
        assert [ids[int(item["utf8"])] for call in tap.calls for item in call["items"]] == stored(
            client, queue
        )


def test_a_bad_item_fails_its_caller_only(url, client, queue):
    first, refused, unsendable, last = together(
        AsyncClient(url), queue, [{}, {"headers": {"A B": "x"}}, {"kind": "\ud800"}, {}]
    )
    assert "headers is invalid" in str(refused)
    assert isinstance(unsendable, UnicodeError)
    assert stored(client, queue) == [first.id, last.id]


def test_a_produce_whose_answer_is_lost_is_stored_once(url, queue):
    with Client(url, transport=Tap(lose=1)) as client:
        produced = client.produce(queue, 1)
        assert (stored(client, queue), produced.repeated) == ([produced.id], False)


def test_an_item_with_its_own_key_shares_no_call(url, client, queue):
    produced = together(AsyncClient(url), queue, [{}, {"idempotency_key": "k"}] * 2)
    assert (produced[3].id, produced[3].repeated) == (produced[1].id, True)
    assert len(stored(client, queue)) == 3


def test_creates_a_queue_once_and_schedules_items(client, queue):
    assert not client.create_queue(queue)
    later = timedelta(days=3)
    client.produce_all(queue, [NewItem(1, delay=later), NewItem(2, delay=datetime.now(UTC) + later)])
    assert len(client.call("storage/scheduled.list", {"queue_name": queue})["items"]) == 2


def test_a_long_list_says_what_is_stored_and_can_be_sent_again_with_its_key(client, queue):
    items = [NewItem(n) for n in range(2500)]
    refused = NewItem(1, group="x" * 5000)
    with pytest.raises(QueratorError, match=r"first 2000 items are stored, .* next ones are not") as failure:
        client.produce_all(queue, [*items, refused], idempotency_key="k")
    assert (failure.value.details["stored"], failure.value.outcome) == ("2000", "unknown")

    produced = client.produce_all(queue, items, idempotency_key="k")
    assert [each.repeated for each in produced] == [True] * 2000 + [False] * 500
    assert client.queue_stats(queue).waiting == len({each.id for each in produced}) == 2500


def test_works_after_fork(client, queue):
    child = multiprocessing.get_context("fork").Process(target=client.produce, args=(queue, 1), daemon=True)
    child.start()
    child.join(60)
    assert len(stored(client, queue)) == 1


def test_an_async_client_outlives_its_loop(url, client, queue):
    shared = AsyncClient(url)
    assert [asyncio.run(shared.produce(queue, n)).id for n in range(2)] == stored(client, queue)


@pytest.mark.parametrize("transport", [FakeQueue(), Script((200, {}))])
def test_a_forgotten_client_leaves_no_thread(transport):
    before = set(threading.enumerate())
    Client(transport=transport).produce("q", 1)
    until(lambda: set(threading.enumerate()) <= before)


def test_close_sends_what_waits_but_not_what_was_cancelled():
    async def produce(client):
        tasks = [asyncio.create_task(client.produce("q", n)) for n in range(3)]
        await asyncio.sleep(0)
        tasks[1].cancel()
        await client.close()
        with pytest.raises(RuntimeError, match="closed"):
            await client.produce("q", 3)

    fake = FakeQueue()
    asyncio.run(produce(AsyncClient(transport=fake)))
    assert fake.items("q") == [NewItem(0), NewItem(2)]


def test_what_waits_is_bounded(monkeypatch):
    monkeypatch.setattr(batching, "WAITING_MAX", 2)
    assert together(AsyncClient(transport=FakeQueue()), "q", [{}] * 3)[2].reason == "overloaded"


@pytest.mark.parametrize(
    ("name", "answer"),
    [
        ("queue.release", (454, {"outcome": "not-executed"})),
        ("queue.complete", (454, {"outcome": "unknown"})),
        ("queue.complete", (453, {"reason": "stopping"})),
    ],
)
def test_repeats_on_another_node(name, answer):
    script = Script(answer, (200, {}))
    Client("http://localhost/a,http://localhost/b", transport=script).call(name)
    assert len({request.url for request in script.requests}) == 2


@pytest.mark.parametrize(
    ("name", "answer"),
    [
        ("queue.release", (454, {"outcome": "unknown"})),
        ("queue.complete", (453, {"reason": "deleted"})),
        ("queue.complete", (400, {})),
    ],
)
def test_does_not_repeat(name, answer):
    with pytest.raises(QueratorError):
        Client(transport=Script(answer, (200, {}))).call(name)


def test_items_of_unknown_outcome_are_not_sent_under_new_keys():
    errors = together(AsyncClient(transport=Script((500, {}), (400, {}), (200, {}))), "q", [{}, {}])
    assert [error.outcome for error in errors] == ["unknown"] * 2


def test_gives_up_when_the_timeout_is_over():
    script = Script((454, {"outcome": "not-executed", "reason": "paused"}))
    with pytest.raises(QueratorError) as raised:
        Client(transport=script, timeout=0.15).call("queue.produce")
    assert (raised.value.reason, raised.value.outcome) == ("paused", "not-executed")


def test_sends_the_key_and_does_not_show_it():
    script = Script((200, {}))
    client = Client(api_key="secret\n", transport=script)
    client.call("access.me")
    assert script.requests[0].headers["authorization"] == "Bearer secret"
    assert "secret" not in repr(vars(client))


@pytest.mark.parametrize(
    ("use", "message"),
    [
        (lambda _: Client("localhost:2319"), "url must"),
        (lambda _: Client(timeout=0), "timeout must"),
        (lambda client: client.produce("q", object()), "a payload is"),
        (lambda client: client.produce("q", 1, delay="5s"), "delay must"),
        (lambda client: client.produce("q", 1, delay=datetime.fromisoformat("2030-01-01")), "time zone"),
        (lambda client: client.produce_all("q", [{}]), "NewItem"),
        (lambda client: client.produce_all("q", [NewItem(1)] * 1000 + [{}]), "NewItem"),
        (lambda client: client.call("../health"), "looks like"),
        (lambda client: client.produce("q", NewItem(1)), "produce_all"),
        (lambda client: client.redrive("dead", limit=0), "limit must"),
        (lambda client: client.set_flow("q", None), "expected Flow"),
        (lambda client: client.get_redrive(""), "dead_queue must"),
        (lambda client: client.queue_stats(""), "name must"),
        (lambda _: AsyncClient(transport=httpx.HTTPTransport()), "async transport"),
    ],
)
def test_refuses_bad_input_before_it_sends_anything(use, message):
    script = Script((200, {}))
    with pytest.raises((ValueError, TypeError), match=message):
        use(Client(transport=script))
    assert not script.requests


def test_both_clients_have_the_same_methods():
    def methods(kind):
        return {name: inspect.signature(each) for name, each in inspect.getmembers(kind) if name[0] != "_"}

    assert methods(Client) == methods(AsyncClient)


def test_a_missing_queue_fails_all_callers_by_one_call(url):
    tap = Tap()
    errors = together(AsyncClient(url, transport=tap), "absent", [{}] * 8)
    assert ([error.code for error in errors], len(tap.calls)) == ([400] * 8, 1)
    with Client(url) as client, pytest.raises(QueratorError, match="queue does not exist"):
        client.produce("absent", 1)
