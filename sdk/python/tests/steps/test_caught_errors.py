"""Handlers that catch the error of a step, and steps with `attempts`."""

import asyncio
import json
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext, suppress
from decimal import Decimal

import pydantic
import pytest
from worlds import Declined, Effects, simulated

from querator import Dead, Done, GiveBack, Reject, RetryLater, Tasks, current_item
from querator.testing import Simulation, run_item


def pay(item, effects, error=None):
    """Falls back to the bank. A second attempt with the card would succeed."""
    try:
        item.once("card", effects.step("card", error or Declined(code=402)))
    except Exception as caught:
        item.once("bank", effects.step("bank"))
        return caught


def test_a_fallback_pays_once(world):
    def handle(item):
        error = pay(item, effects)
        item.once("ship", effects.step("ship", OSError()))
        item.wait_for("delivered")
        if item.attempts == 1:
            raise RetryLater(0)
        return Done([type(error) is Declined, str(error), error.code])

    effects = Effects()
    job = world(handle)
    job.reaches("waiting_for_signal")
    job.signal("delivered", None)
    assert job.result() == [True, "declined", 402]
    assert effects == ["card", "bank", "ship", "ship"]


@pytest.mark.parametrize("crashes", [False, True])
@pytest.mark.parametrize("replacement", [None, RetryLater(1), GiveBack()])
def test_raising_after_an_alert_retries_only_that_step(crashes, replacement):
    def handle(item):
        pay(item, effects)
        try:
            item.once("ship", effects.step("ship", OSError()))
        except OSError as error:
            item.once("alert", effects.step("alert"))
            raise replacement or error  # noqa: B904

    effects = Effects()
    simulated(handle, crashes, compare_replays=True).result()
    assert effects == ["card", "bank", "ship", "alert", "ship"]


def test_raising_after_a_wait_retries_the_step_unless_a_fallback_has_run():
    def back_off(item):
        try:
            item.once("card", effects.step("card", OSError()))
        except OSError:
            item.pause("back-off", 1)
            raise

    def fall_back(item):
        error = pay(item, effects)
        item.pause("nap", 1)
        raise error

    effects = Effects()
    simulated(back_off).result()
    assert effects == ["card", "card"]
    effects.clear()
    with pytest.raises(Dead, match="'card' cannot run again"):
        simulated(fall_back).result()
    assert effects == ["card", "bank"]


def test_a_step_with_steps_inside_can_be_tried_again():
    def handle(item):
        def outer():
            item.once("first", effects.step("first"))
            item.once("second", effects.step("second", OSError()))

        with suppress(OSError):
            item.once("outer", outer)
        item.once("outer", outer)

    effects = Effects()
    simulated(handle, crashes=True).result()
    assert effects == ["first", "second", "second"]


def test_an_uncaught_error_just_before_a_concurrent_wait_is_retried():
    async def handle(item):
        await asyncio.gather(item.once_async("ask", effects.step("ask", OSError())), item.wait_for_async("a"))

    effects = Effects()
    simulated(handle).reaches("waiting_for_signal")
    assert effects == ["ask", "ask"]


@pytest.mark.parametrize("style", ["threads", "threads in a step", "asyncio"])
def test_one_retry_runs_all_failed_steps_of_a_fan_out(style):
    def work(n):
        return effects.step(n, *[OSError()] * (n % 2))

    def in_threads(item):
        with ThreadPoolExecutor(2) as pool:
            futures = [pool.submit(item.once, str(n), work(n)) for n in range(20)]
        return [each.result() for each in futures]

    async def in_tasks(item):
        steps = (item.once_async(str(n), work(n)) for n in range(20))
        for error in filter(None, await asyncio.gather(*steps, return_exceptions=True)):
            raise error

    effects, handlers = Effects(), {"threads": in_threads, "asyncio": in_tasks}
    simulated(handlers.get(style, lambda item: item.once("all", lambda: in_threads(item)))).result()
    assert len(effects) == 30


def test_an_error_that_the_handler_collects_only_after_a_wait_is_retried():
    def handle(item):
        with ThreadPoolExecutor() as pool:
            mail = pool.submit(item.once, "mail", effects.step("mail", OSError()))
        item.once("ship", effects.step("ship"))
        item.pause("nap", 1)
        mail.result()

    effects = Effects()
    simulated(handle).result()
    assert effects == ["mail", "ship", "mail"]


def test_a_later_fan_out_that_fails_keeps_the_fallback_of_an_earlier_one():
    async def handle(item):
        card = item.once_async("card", effects.step("card", OSError()))
        if any(await asyncio.gather(card, return_exceptions=True)):
            await item.once_async("bank", effects.step("bank"))
        await asyncio.gather(
            item.once_async("ship", effects.step("ship", OSError())), item.once_async("a", int)
        )

    effects = Effects()
    simulated(handle).result()
    assert effects == ["card", "bank", "ship", "ship"]


ERRORS = [
    KeyError("name"),
    FileNotFoundError(2, "No such file", "a.txt"),
    json.JSONDecodeError("Expecting value", "{", 1),
    subprocess.CalledProcessError(3, ["ffmpeg"], output="text"),
    RetryLater(5, "busy"),
    ExceptionGroup("several", [OSError("a"), Declined(code=1)]),
]


@pytest.mark.parametrize("error", ERRORS, ids=lambda each: type(each).__name__)
def test_a_copy_has_the_class_message_and_attributes(error):
    def handle(item):
        caught = pay(item, effects, error)
        seen.append((type(caught), str(caught), vars(caught), getattr(caught, "errno", None)))
        item.pause("nap", 1)

    effects, seen = Effects(), []
    simulated(handle).result()
    assert seen == [seen[0]] * 2


def test_an_incomplete_copy_rejects_the_job_only_if_the_handler_needs_the_rest():
    def handle(item, reads_code):
        error = pay(item, effects, Declined(code=Decimal(402)))
        if reads_code and error.code != 402:
            item.once("wrong", effects.step("wrong"))
        item.pause("nap", 1)

    effects = Effects()
    simulated(lambda item: handle(item, False)).result()
    effects.clear()
    with pytest.raises(Dead, match="incomplete copy of the error of the step 'card'"):
        simulated(lambda item: handle(item, True)).result()
    assert effects == ["card", "bank"]


@pytest.mark.parametrize("needs_code", [False, True])
def test_a_batch_may_raise_an_incomplete_copy_unless_it_has_skipped_a_fallback(needs_code):
    def handle(item):
        errors = []
        for name in ("a", "b", "c", "card"):
            try:
                item.once(name, effects.step(name, Declined(code=Decimal(402))))
            except Declined as error:
                errors.append(error)
        declined = errors.pop()
        item.once("log", effects.step("log"))
        if needs_code and not isinstance(declined.code, Decimal):
            raise declined
        item.once("bank", effects.step("bank"))
        if errors:
            raise errors[0]

    effects = Effects()
    with pytest.raises(Dead, match="incomplete copy") if needs_code else nullcontext():
        simulated(handle).result()
    assert " ".join(effects) == "a b c card log bank " + ("a" if needs_code else "a b c")


def test_a_copy_of_another_class_cannot_run_another_branch():
    def handle(item):
        try:
            item.once("parse", lambda: pydantic.TypeAdapter(int).validate_python("x"))
        except pydantic.ValidationError:
            item.pause("nap", 1)
        except Exception:
            item.once("wrong", effects.step("wrong"))

    effects = Effects()
    with pytest.raises(Dead, match="incomplete copy"):
        simulated(handle).result()
    assert effects == []


def charge(item, effects, attempts):
    try:
        item.once("charge", effects.step("charge", *[OSError("down")] * 9), attempts=attempts)
    except Exception as error:
        item.once("release", effects.step("release"))
        return Done([type(error) is Reject, str(error)])


@pytest.mark.parametrize(("attempts", "runs"), [(2, 2), (5, 3)])
def test_the_last_attempt_of_the_step_or_of_the_job_is_a_rejection(world, request, attempts, runs):
    effects = Effects()
    result = world(lambda item: charge(item, effects, attempts)).result()
    if request.node.callspec.params["world"] == "crashes":
        runs = attempts  # A simulated crash does not use one of the job's attempts.
    assert effects == ["charge"] * runs + ["release"]
    assert result == [True, f"the step 'charge' failed after {runs} attempts: OSError: down"]


def test_the_last_attempt_of_a_task_is_a_rejection():
    tasks, effects = Tasks("orders", keep=600), Effects()
    order = tasks.task(name="order", max_attempts=2)(lambda: charge(current_item(), effects, 5))
    with Simulation(tasks) as simulation:
        order.enqueue()
        simulation.run()
    assert effects == ["charge", "charge", "release"]


def test_a_queue_that_does_not_count_retries_has_no_last_attempt():
    effects = Effects()
    job = simulated(lambda item: item.once("card", effects.step("card", *[OSError()] * 4), attempts=5))
    job.client.call("queues.update", {"queue_name": job.queue, "count_retries": False})
    job.result()
    assert effects == ["card"] * 5


def test_a_batch_that_raises_its_first_error_needs_one_more_attempt():
    def handle(item):
        errors = []
        for n in range(40):
            try:
                item.once(f"mail-{n}", effects.step(n, *[OSError()] * (n % 2)))
            except OSError as error:
                errors.append(error)
        if errors:
            raise errors[0]
        return Done(item.attempts)

    effects = Effects()
    assert (simulated(handle).result(), len(effects)) == (2, 60)


@pytest.mark.parametrize("rethrows", [False, True])
def test_the_log_warns_if_a_step_will_run_again_after_a_later_step(caplog, rethrows):
    def handle(item):
        if (error := pay(item, effects)) and rethrows:
            raise error

    effects = Effects()
    simulated(handle).result()
    assert ("attempts and catch Reject" in caplog.text) == rethrows


@pytest.mark.parametrize(("message", "advice"), [(None, "a retry resumes"), ("", "clean up without a step")])
def test_the_log_advises_a_cleanup_only_after_a_cancel(caplog, message, advice):
    def handle(item):
        item.cancel_message, item.cancelled = message, "lease-lost"
        item.once("next", list)

    run_item(handle, 0)
    assert advice in caplog.text
