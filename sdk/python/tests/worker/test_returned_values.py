"""A handler that returns a failure or unfinished work does not complete its item."""

import asyncio
import gc
import itertools
from concurrent.futures import Future, wait
from contextlib import contextmanager, nullcontext

import pytest

from querator import Done, GiveBack, NewItem, Reject, RetryLater, Tasks
from querator.testing import Simulation, run_batch, run_item


def future(error=None):
    done = Future()
    done.set_exception(error) if error else done.set_result(1)
    return done


async def work():
    pass


async def lines():
    yield 1


def in_handler(make):
    return run_item(lambda _: make(), 0)


def in_async_handler(make):
    async def handle(_):
        return make()

    return run_item(handle, 0)


def in_done(make):
    return run_item(lambda _: Done(make()), 0)


def in_task(make):
    tasks = Tasks("shop")
    return run_item(tasks, tasks.task(name="job")(lambda: make()).item())


def in_batch(make):
    return run_batch(lambda _: make(), [0])[0]


def in_middleware(make):
    @contextmanager
    def catching(_):
        try:
            yield
        except ZeroDivisionError:
            return make()

    return run_item(lambda _: 1 / 0, 0, middleware=[catching])


def in_exit(make):
    class Catching(nullcontext):
        def __exit__(self, *_):
            return make()

    return run_item(lambda _: 1 / 0, 0, middleware=[Catching])


everywhere = pytest.mark.parametrize(
    "run", [in_handler, in_async_handler, in_done, in_task, in_batch, in_middleware, in_exit]
)
LAMBDA_FAILURES = {"batchItemFailures": [{"itemIdentifier": "m-17"}]}


@everywhere
def test_only_done_makes_a_list_of_failed_items_a_result(run):
    verdict = run(lambda: LAMBDA_FAILURES)
    assert (verdict.action, "m-17" in verdict.error) == (
        ("complete", False) if run is in_done else ("retry", True)
    )
    assert ("Done(value)" in verdict.error) == (run in (in_handler, in_async_handler, in_task))


def test_a_task_can_return_done_with_data_that_looks_like_a_failure():
    assert in_task(lambda: Done(LAMBDA_FAILURES)).action == "complete"


@pytest.mark.parametrize("run", [in_middleware, in_exit])
def test_middleware_can_suppress_an_error(run):
    assert run(lambda: True).action == "complete"


@everywhere
@pytest.mark.parametrize(
    ("returned", "first"),
    [
        (OSError("disk full"), "OSError: disk full"),
        ([1, OSError("disk full"), KeyError()], "OSError: disk full"),
        ((OSError("disk full"),), "OSError: disk full"),
        ({OSError("disk full")}, "OSError: disk full"),
        ({"a": 1, "b": OSError("disk full")}, "OSError: disk full"),
        ([future(), future(OSError("disk full"))], "OSError: disk full"),
        (wait([future(OSError("disk full"))]), "OSError: disk full"),
        ([{"status": "rejected", "reason": OSError("disk full")}], "OSError: disk full"),
        (GiveBack(5), "GiveBack"),
        (GiveBack, "GiveBack"),
        (Reject("no card"), "no card"),
    ],
)
def test_a_returned_failure_fails_the_call(run, returned, first):
    verdict = run(lambda: returned)
    assert verdict.action == "retry"
    assert first in verdict.error
    assert ("item.fail(error)" if run is in_batch else "raise error") in verdict.error


@everywhere
@pytest.mark.filterwarnings("error")
@pytest.mark.parametrize(
    "make",
    [
        lambda: [work(), work()],
        lambda: {"a": work(), "b": OSError()},
        lambda: (each for each in "ab"),
        lambda: map(print, "ab"),
        lambda: [filter(print, "ab")],
        lambda: itertools.starmap(print, ["ab"]),
        lambda: [future(), Future()],
        lines,
    ],
)
def test_unfinished_work_rejects_the_item(run, make):
    verdict = run(make)
    gc.collect(0)
    assert verdict.action == "reject"
    assert "returned unfinished work" in verdict.error


def test_an_async_handler_must_await_its_last_call():
    assert in_async_handler(work).action == "reject"
    assert in_handler(work).action == "complete"


class Cursor:
    def _refuse(self, *_):
        raise AssertionError("the value was used")

    __iter__ = __next__ = __len__ = __bool__ = _refuse


class LazyList(list):
    __iter__ = Cursor._refuse


@pytest.mark.parametrize("run", [in_handler, in_batch])
def test_other_values_are_harmless(run):
    list(used := (each for each in "ab"))
    asyncio.run(awaited := work())
    for returned in (
        Cursor(),
        [Cursor(), used, awaited, future()],
        LazyList([1]),
        {"batchItemFailures": []},
        {"status": "rejected", "reason": "low credit score"},
    ):
        assert run(lambda returned=returned: returned).action == "complete"


def test_a_returned_failure_splits_a_batch():
    async def store(item):
        if item.payload == 2:
            raise OSError("disk full")

    async def handle(items):
        return await asyncio.gather(*map(store, items), return_exceptions=True)

    assert [each.action for each in run_batch(handle, range(4))] == [
        "complete",
        "complete",
        "retry",
        "complete",
    ]


def test_unfinished_work_rejects_a_batch_without_splitting_it():
    def handle(items):
        calls.append(len(items))
        return map(print, items)

    calls = []
    assert ([each.action for each in run_batch(handle, range(4))], calls) == (["reject"] * 4, [4])


@pytest.mark.parametrize(("error", "action"), [(ConnectionError(), "retry"), (KeyError(), "reject")])
def test_retry_on_applies_to_the_returned_error(error, action):
    tasks = Tasks("shop")
    job = tasks.task(name="job", retry_on=ConnectionError)(lambda: [error])
    assert run_item(tasks, job.item()).action == action


@pytest.mark.parametrize("returned", [LAMBDA_FAILURES, GiveBack(), RetryLater(5), Reject("no card")])
def test_retry_on_applies_to_no_other_returned_failure(returned):
    tasks = Tasks("shop")
    job = tasks.task(name="job", retry_on=ConnectionError)(lambda: returned)
    assert run_item(tasks, job.item()).action == "retry"


def test_a_task_whose_result_nobody_keeps_is_retried_too():
    tasks, results = Tasks("shop"), [None, [OSError()]]
    tasks.task(name="job")(lambda: results.pop())
    simulation = Simulation(tasks)
    simulation.client.produce_all("shop", [NewItem({}, kind="job")])
    simulation.run()
    assert results == []
