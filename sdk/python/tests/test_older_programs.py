"""Rare uses of payloads, transports and signals that programs rely on."""

import asyncio
from dataclasses import dataclass, field

import httpx
from support import output_of, program, typed, until

from querator import Client, Item, Worker
from querator.testing import FakeQueue, run_item


@dataclass
class Mail:
    to: str = "ada"
    subject: str = ""


@dataclass
class Text:
    to: str
    length: int = field(init=False)


def test_a_partial_object_that_fits_two_members_of_a_union_is_the_first():
    seen = []
    run_item(typed(Mail | Text, seen), {"to": "bob"})
    assert seen == [Mail("bob")]


def test_a_dataclass_with_only_defaults_can_stand_for_its_instance():
    seen = []
    run_item(typed(Mail, seen), Mail)
    assert seen == [Mail()]


def test_a_test_double_can_await():
    class Slow(FakeQueue):
        async def handle_async_request(self, request):
            await asyncio.sleep(0)
            return await super().handle_async_request(request)

        __call__ = handle_async_request

    fake = Slow()
    for transport in fake, httpx.MockTransport(fake):
        with Client(transport=transport) as client:
            client.produce("q", 1)
    assert len(fake.items("q")) == 2


def test_exclusive_signals_all_count_and_do_not_reach_the_program(url, client, queue):
    client.produce(queue, 1)
    source = """
        def handle(item):
            os.kill(os.getpid(), signal.SIGTERM)
            os.kill(os.getpid(), signal.SIGINT)
            item.sleep(600)

        signal.signal(signal.SIGTERM, lambda *_: sys.exit(3))
        worker = Worker(QUEUE, handle, concurrency=1, grace=600)
        worker.run(exclusive_signals=True)
        print("released", worker.counts.released)
    """
    with program(source, url, queue) as process:
        assert output_of(process).endswith("released 1\n")


def test_a_worker_can_read_text_as_json_and_report_no_stack_traces(client, queue):
    def fail_once(item: Item[int]):
        if not item.error:
            raise ValueError("once")
        seen.append((item.payload, item.error))

    seen = []
    client.call("queue.produce", {"queue_name": queue, "items": [{"utf8": "42"}]})
    with Worker(queue, fail_once, client=client, stack_traces=False):
        until(lambda: seen)
    assert seen == [(42, "ValueError: once")]
