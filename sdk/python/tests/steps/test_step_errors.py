"""The errors of steps, where Python has more cases than tests/replay.json."""

import asyncio
import functools
import threading
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import contextmanager, suppress
from dataclasses import dataclass

import pytest
from worlds import Effects, simulated

from querator import Dead, Done, NewItem, Reject, RetryLater, Tasks, Worker, current_item, outbox_row
from querator.testing import Simulation, run_item


@pytest.mark.parametrize("make", [Tasks, Worker, functools.partial(outbox_row, payload=1)])
def test_the_removed_option_strict_is_refused(make):
    with pytest.raises(TypeError, match=r"unexpected keyword argument 'strict'$"):
        make("jobs", strict=True)


def test_a_caught_error_is_the_handlers_own_for_retry_on_and_middleware(caplog):
    tasks, error, seen = Tasks("jobs"), KeyError("bill"), []

    @contextmanager
    def watch(item):
        try:
            yield
        except Exception as raised:
            seen.append(raised)
            raise

    @tasks.task(retry_on=OSError)
    def order():
        with suppress(KeyError):
            current_item().once("bill", Effects().step("bill", error))
        current_item().save("cursor", 1)

    verdict = run_item(tasks, order.item(), middleware=[watch])
    assert (verdict.action, verdict.cause, seen) == ("reject", error, [error])
    assert "give the step attempts and catch Reject" in caplog.text


def test_optional_steps_get_all_their_attempts(world):
    def handle(item):
        for name in "abcde":
            with suppress(Reject):
                item.once(name, effects.step(name, OSError()), attempts=2)
        return Done(item.attempts)

    effects = Effects()
    assert world(handle).result() == 1
    assert "".join(effects) == "aabbccddee"


@pytest.mark.parametrize(
    ("options", "error", "delays"),
    [({}, OSError(), [10, 20, 25]), ({"retry_delay": 2}, OSError(), [2, 4, 8]), ({}, RetryLater(7), [7] * 3)],
)
def test_a_step_follows_the_back_off(options, error, delays):
    tasks, times = Tasks("jobs", keep=600, retry_delay=10, retry_delay_max=25), []

    def fail():
        times.append(current_item()._attempt.clock())
        raise error

    order = tasks.task(name="order", **options)(lambda: current_item().once("a", fail, attempts=4))
    with Simulation(tasks) as simulation:
        order.enqueue()
        simulation.run()
    assert [times[n + 1] - times[n] for n in range(3)] == pytest.approx(delays, rel=0.101)


@pytest.mark.parametrize("attempts", [None, 1])
def test_no_fallback_follows_a_cancelled_step(attempts):
    async def handle(item):
        try:
            await asyncio.wait_for(item.once_async("card", asyncio.Event().wait, attempts=attempts), 0.01)
        except TimeoutError:
            await item.once_async("invoice", effects.step("invoice"))

    effects = Effects()
    verdict = run_item(handle, 0)
    assert (verdict.action, effects) == ("retry", [])
    assert "put a timeout or a race inside" in verdict.error
    assert "attempts" not in verdict.error


@pytest.mark.parametrize("attempts", [None, 2])
def test_a_task_group_does_not_cancel_the_steps_beside_a_failed_one(attempts, caplog):
    async def handle(item):
        async def slow():
            effects.append("slow")
            await asyncio.sleep(0.02)
            await item.once_async("inner", effects.step("inner"))

        async def branch():
            await item.once_async("slow", slow)
            await item.once_async("next", effects.step("next"))

        async with asyncio.TaskGroup() as group:
            group.create_task(branch())
            group.create_task(item.once_async("card", effects.step("card", OSError()), attempts=attempts))

    effects = Effects()
    simulated(handle).result()
    assert effects == ["slow", "card", "inner", "next", "card"]
    assert "tried to continue" not in caplog.text


def test_the_log_names_a_failed_step_that_has_no_attempts(caplog):
    invoice = Effects().step("invoice", OSError())
    simulated(lambda item: item.once("invoice", invoice)).result()
    assert any("error of a step" in line and "invoice" in line for line in caplog.messages)


def test_a_task_group_can_wait_and_gather(world, caplog):
    async def handle(item):
        if item.part is None:
            async with asyncio.TaskGroup() as group:
                group.create_task(item.pause_async("nap", 0.01))
                for name in "ab":
                    group.create_task(item.gather_async(name, [NewItem(0)]))

    world(handle).result()
    assert "handler failed" not in caplog.text


def test_a_thread_that_a_step_starts_belongs_to_that_step(world):
    def handle(item):
        def outer():
            with ThreadPoolExecutor(1) as pool:
                wait([pool.submit(item.once, "inner", effects.step("inner", *[KeyError()] * 9))])

        try:
            item.once("outer", outer, attempts=4)
        except Reject as rejection:
            return Done(rejection.failure.type)

    effects = Effects()
    assert (world(handle).result(), effects) == ("KeyError", ["inner"] * 4)


def test_an_error_in_a_thread_that_nobody_joins_fails_the_attempt():
    def handle(item):
        def charge():
            started.set()
            raise OSError("declined")

        pool.submit(item.once, "charge", charge)
        started.wait(60)

    started = threading.Event()
    with ThreadPoolExecutor(1) as pool:
        assert run_item(handle, 0).error.startswith("OSError: declined\n")


@pytest.mark.filterwarnings("ignore:coroutine .* was never awaited")
@pytest.mark.parametrize(
    "forget", [lambda item: item.once_async("a", int), lambda item: item.pause_async("a", 9)]
)
@pytest.mark.parametrize("continues", [True, False])
def test_a_forgotten_await_rejects_the_job(forget, continues):
    async def handle(item):
        forget(item)
        if continues:
            await item.once_async("ship", effects.step("ship"))

    effects = Effects()
    verdict = run_item(handle, 0)
    assert (verdict.action, "'a' was never awaited" in verdict.error, effects) == ("reject", True, [])


@pytest.mark.parametrize(("looks", "action"), [(True, "complete"), (False, "reject")])
def test_a_rejection_that_nobody_has_looked_at_rejects_the_job(looks, action):
    async def handle(item):
        task = asyncio.create_task(item.once_async("card", Effects().step("card", Reject("declined"))))
        await (asyncio.gather(task, return_exceptions=True) if looks else asyncio.wait([task]))

    assert run_item(handle, 0).action == action


def test_replays_are_compared_after_a_handler_has_rejected_in_place_of_an_error():
    def handle(item):
        try:
            item.once("card", lambda: 1 / 0)
        except ZeroDivisionError as error:
            raise Reject("given up") from error

    with pytest.raises(Dead, match="given up"):
        simulated(handle, compare_replays=True).result()


def test_a_subclass_of_reject_keeps_its_own_failure():
    @dataclass
    class Refused(Reject):
        failure: str
        order: int

    assert (Refused("mine", 1).failure, Reject("why").failure) == ("mine", None)
    assert not hasattr(Reject("why"), "other")


def test_the_longest_delay_of_concurrent_steps_applies():
    async def fail(delay):
        await asyncio.sleep(0)
        raise RetryLater(delay)

    async def handle(item):
        await asyncio.gather(
            *(item.once_async(f"s{n}", lambda n=n: fail(n), attempts=2) for n in (1, 600, 2))
        )

    assert run_item(handle, 0).delay == 600


def test_a_handler_recovers_from_a_rejection_in_a_task_group():
    async def hotel():
        effects.append("hotel")
        await asyncio.sleep(0.02)

    async def handle(item):
        try:
            async with asyncio.TaskGroup() as group:
                group.create_task(item.once_async("card", effects.step("card", Reject("declined"))))
                group.create_task(item.once_async("hotel", hotel))
        except Exception:
            await item.pause_async("nap", 1)
            await item.once_async("undo", effects.step("undo"))

    effects = Effects()
    simulated(handle).result()
    assert effects == ["card", "hotel", "undo"]


def test_a_plain_function_that_wraps_an_async_handler_fails_with_the_error_of_its_step(world):
    job = world(lambda item: item.once_async("card", lambda: 1 / 0))
    with pytest.raises(Dead, match=r"\(attempts\): ZeroDivisionError"):
        job.result()


def test_the_last_attempt_of_a_step_is_a_rejection(world):
    def handle(item):
        try:
            item.once("charge", effects.step("charge", *[OSError("down")] * 9), attempts=5)
        except Exception as error:
            item.once("release", effects.step("release"))
            return Done([type(error) is Reject, str(error)])

    effects = Effects()
    assert world(handle).result() == [True, "the step 'charge' failed after 5 attempts: OSError: down"]
    assert effects == ["charge"] * 5 + ["release"]


def test_an_uncaught_error_just_before_a_concurrent_wait_is_retried():
    async def handle(item):
        await asyncio.gather(item.once_async("ask", effects.step("ask", OSError())), item.wait_for_async("a"))

    effects = Effects()
    simulated(handle).reaches("waiting_for_signal")
    assert effects == ["ask", "ask"]


@pytest.mark.parametrize(("message", "advice"), [(None, "a retry resumes"), ("", "clean up without a step")])
def test_the_log_advises_a_cleanup_only_after_a_cancel(caplog, message, advice):
    def handle(item):
        item.cancel_message, item.cancelled = message, "lease-lost"
        item.once("next", list)

    run_item(handle, 0)
    assert advice in caplog.text


def with_long_cause():
    error = OSError("é" * 3000)
    error.__cause__ = ValueError("é" * 3000)
    return error


@pytest.mark.parametrize("make_error", [OSError, with_long_cause, lambda: RetryLater(0, "busy")])
@pytest.mark.parametrize("has_fallback", [False, True])
def test_a_job_that_dies_after_a_caught_error_says_so(world, make_error, has_fallback):
    def handle(item):
        try:
            item.once("card", Effects().step("card", make_error()))
        except Exception:
            if has_fallback:
                item.once("invoice", list)

    with pytest.raises(Dead) as dead:
        world(handle).result()

    note = "that of 'card' and tried to continue. To recover, give that step attempts and catch Reject"
    assert dead.value.error.count(note) == 1


@pytest.mark.parametrize("attempts", [None, 1])
def test_a_job_that_dies_after_a_step_has_caught_an_inner_error_says_so(attempts):
    def handle(item):
        def pay():
            with suppress(ZeroDivisionError):
                item.once("card", lambda: 1 / 0)

        item.once("pay", pay, attempts=attempts)

    with pytest.raises(Dead, match="the step 'pay' caught or ignored that of an inner step"):
        simulated(handle).result()


def test_an_error_that_nobody_has_caught_has_no_such_note():
    assert (
        run_item(lambda item: item.once("card", lambda: 1 / 0), 0).error
        == "ZeroDivisionError: division by zero"
    )
