"""No thread, process or task takes another job for its own."""

import asyncio
import contextvars
import multiprocessing
import sys
from concurrent.futures import ProcessPoolExecutor

import pytest
from support import output_of, running

from querator import current_item
from querator.testing import run_item, run_item_async

SHARED_POOL = """
import asyncio, contextvars, threading
from concurrent.futures import ThreadPoolExecutor
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from querator import NewItem, current_item, outbox_row
from querator.testing import run_item

trace.set_tracer_provider(TracerProvider())
pool, log_field = ThreadPoolExecutor(1), contextvars.ContextVar("log_field", default="none")

def look():
    try:
        tenant = current_item().tenant
    except LookupError as error:
        tenant = "advice" if "copy_context().run" in str(error) else "none"
    return f"{tenant} {log_field.get()} {'traceparent' in str(outbox_row('q', 0))}"

async def look_async():
    return look()

def handle(item):
    log_field.set(item.tenant)
    print(pool.submit(look).result())
    print(pool.submit(asyncio.run, look_async()).result())
    print(pool.submit(contextvars.copy_context().run, look).result())
    if item.tenant == "a":  # The second job runs while the first is still running.
        second = threading.Thread(target=run_item, args=(handle, NewItem(0, tenant="b")))
        second.start()
        second.join()

run_item(handle, NewItem(0, tenant="a"))
log_field.set("outside")
threading.Thread(target=lambda: print(log_field.get())).start()
"""


def test_a_pools_thread_inherits_nothing_from_the_job_that_starts_it():
    with running(sys.executable, "-X", "thread_inherit_context=1", "-c", SHARED_POOL) as process:
        lines = output_of(process).splitlines()
    nothing = ["advice none False"] * 2
    assert lines == [*nothing, "a a True", *nothing, "b b True", "outside"]


def test_a_background_task_loses_its_item_when_the_job_ends():
    async def serve(requests):
        await requests.get()
        return current_item()

    async def main():
        requests, servers = asyncio.Queue(), []
        await run_item_async(lambda _: servers.append(asyncio.create_task(serve(requests))), 0)
        requests.put_nowait("from another job")
        await servers[0]

    with pytest.raises(LookupError, match="copy_context"):
        asyncio.run(main())


def test_a_copied_context_has_its_item_only_during_the_job():
    def handle(item):
        contexts.append(contextvars.copy_context())
        assert contexts[0].run(current_item) is item

    contexts = []
    assert run_item(handle, 0).action == "complete"
    with pytest.raises(LookupError):
        contexts[0].run(current_item)


def current_origin():
    return current_item().origin


@pytest.mark.filterwarnings("ignore:This process:DeprecationWarning")
def test_a_forked_pool_does_not_keep_the_job_that_starts_it():
    with ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as pool:
        verdict = run_item(lambda _: pool.submit(current_origin).result(), 0)
    assert isinstance(verdict.cause, LookupError)
