"""Nested and broken exceptions of handlers, and refusals that do not come from a node."""

import asyncio
import sys

import httpx
import pytest
from support import Tap, stored, until

from querator import Client, GiveBack, NewItem, Reject, RetryLater, Verdict, Worker
from querator.testing import run_item


class UnprintableError(Exception):
    def __str__(self):
        raise RuntimeError


class Throttled(RetryLater):
    def __init__(self):
        pass


def caused(error, cause):
    error.__cause__ = cause
    return error


def verdict_of(error):
    def handle(_):
        raise error

    return run_item(handle, 1)


def verdict_of_tasks(*errors):
    async def fail(error):
        raise error

    async def handle(_):
        async with asyncio.TaskGroup() as tasks:
            for error in errors:
                tasks.create_task(fail(error))

    return run_item(handle, 1)


def test_the_error_names_its_causes():
    error = verdict_of(caused(RuntimeError("upload failed"), OSError("disk full"))).error
    assert error == "RuntimeError: upload failed; caused by OSError: disk full"
    assert "disk full" in verdict_of(caused(ValueError("x" * 9000), OSError("disk full"))).error[:2000]


def test_a_cycle_of_causes_ends():
    first = KeyError(1)
    assert verdict_of(caused(first, caused(KeyError(2), first))).error == "KeyError: 1; caused by KeyError: 2"


def test_the_error_names_the_members_of_a_group():
    verdict = verdict_of_tasks(KeyError("customer"), Reject("never"))
    assert verdict.action == "retry"
    assert "KeyError: 'customer'" in verdict.error
    assert "never" in verdict.error


@pytest.mark.parametrize(
    ("errors", "verdict"),
    [
        ([Reject("never")], Verdict("reject", error="never")),
        ([RetryLater(5, "busy"), RetryLater(9, "busy")], Verdict("retry", 9, "busy")),
        ([GiveBack()], Verdict("release")),
    ],
)
def test_a_group_of_one_kind_of_verdict_counts_as_that_verdict(errors, verdict):
    assert verdict_of_tasks(*errors) == verdict


def test_broken_exceptions_still_give_a_verdict():
    assert verdict_of(Reject(UnprintableError())) == Verdict("reject", error="<unprintable Reject>")
    assert verdict_of(RetryLater(1, UnprintableError())).delay == 1
    assert "UnprintableError" in verdict_of(UnprintableError()).error
    assert verdict_of(Throttled()).action == "retry"


def test_sys_exit_in_a_handlers_own_task_fails_only_its_item(client, queue):
    async def leave():
        sys.exit(1)

    async def handle(item):
        if item.attempts == 1:
            await asyncio.create_task(leave())

    client.produce_all(queue, [NewItem(1)])
    with Worker(queue, handle, client=client) as worker:
        until(lambda: worker.counts.completed)
    assert worker.counts.retried == 1


@pytest.mark.parametrize("code", [401, 403, 404])
@pytest.mark.usefixtures("no_cancel_checks")
def test_a_proxys_refusal_neither_ends_the_worker_nor_loses_a_result(url, client, queue, code):
    class Refusing(Tap):
        async def handle_async_request(self, request):
            if request.url.path in refused:
                return await super().handle_async_request(request)
            refused.add(request.url.path)
            return httpx.Response(code, text="<html>blocked</html>")

    refused = set()
    client.produce(queue, 1)
    with Worker(queue, repr, client=Client(url, transport=Refusing())) as worker:
        until(lambda: worker.counts.completed or worker.counts.lost)
    assert (worker.counts.completed, stored(client, queue), len(refused)) == (1, [], 2)
