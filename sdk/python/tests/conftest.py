import os
import uuid
from contextlib import ExitStack

import pytest
from worlds import World, simulated

from querator import Client, Tasks, Worker
from querator._worker import work_loop
from querator.testing import local_node


@pytest.fixture(scope="session")
def url():
    if given := os.environ.get("QUERATOR_TEST_URL"):
        yield given
    elif os.environ.get("QUERATOR_COMMAND"):
        with local_node() as started:
            yield started
    else:
        pytest.skip("set QUERATOR_TEST_URL or QUERATOR_COMMAND")


@pytest.fixture(scope="session")
def client(url):
    with Client(url) as client:
        yield client


@pytest.fixture
def queue(client):
    name = f"py-{uuid.uuid4()}"
    client.create_queue(name, dead_queue="", retry_delay=0.001)
    yield name
    client.delete_queue(name, force=True)


@pytest.fixture
def no_cancel_checks(monkeypatch):
    """Keeps a stalled handler from causing the `queue.extend` call that checks for a cancel."""
    monkeypatch.setattr(work_loop, "_CANCEL_CHECK_SECONDS", 3600)


@pytest.fixture
def received(monkeypatch):
    """The items that have reached a worker. A node counts an item as leased before its response arrives."""

    def record(self, leases):
        receive(self, leases)
        items.extend(lease.item for lease in leases)

    items, receive = [], work_loop.WorkLoop._receive
    monkeypatch.setattr(work_loop.WorkLoop, "_receive", record)
    return items


@pytest.fixture(params=["node", "simulation", "crashes"])
def world(request):
    if request.param != "node":
        yield lambda handler, **options: simulated(handler, request.param == "crashes", options)
        return
    client, queue = map(request.getfixturevalue, ("client", "queue"))

    def start(handler, **options):
        started = World(client, queue)
        stack.enter_context(Worker(queue, handler, client=client, **options))
        return started

    with ExitStack() as stack:
        yield start


@pytest.fixture
def make_tasks(client, queue):
    """Returns a function that makes `Tasks` with these queue settings. Their results are kept."""
    name = f"{queue}-tasks"

    def make(**settings):
        settings = {"keep": 3600, "retry_delay": 0.001, "dead_queue": queue} | settings
        client.put_queue(name, **settings)
        return Tasks(name, client=client)

    yield make
    client.delete_queue(name, force=True)
