"""A replay skips the steps inside a stored step, so that step must not hide one that has not finished."""

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress

import pytest
from worlds import Effects, simulated

from querator import Dead, Reject


@pytest.fixture
def pool():
    with ThreadPoolExecutor(1) as pool:
        pool.submit(int).result()
        yield pool


@pytest.mark.parametrize("has_fallback", [False, True])
@pytest.mark.parametrize("in_thread", [False, True])
def test_a_step_cannot_swallow_an_error_from_an_older_pool(world, pool, has_fallback, in_thread):
    def handle(item):
        def pay():
            try:
                pool.submit(item.once, "card", effects.step("card", OSError())).result()
            except OSError:
                if has_fallback:
                    item.once("invoice", effects.step("invoice"))

        if in_thread:
            with ThreadPoolExecutor(1) as other:
                other.submit(item.once, "pay", pay).result()
        else:
            item.once("pay", pay)
        item.once("ship", effects.step("ship"))

    effects = Effects()
    world(handle).result()
    assert effects == ["card", "card", "ship"]


@pytest.mark.parametrize("attempts", [None, 2])
def test_a_job_cannot_complete_without_a_step_whose_error_stayed_in_a_future(pool, attempts):
    def handle(item):
        def card():
            item.once("card", effects.step("card", OSError()), attempts=attempts)

        item.once("pay", lambda: len(wait([pool.submit(card)])))
        if is_repaired:
            card()

    effects, is_repaired = Effects(), False
    job = simulated(handle)
    with pytest.raises(Dead, match=r"'card' has failed .* 'pay' was stored without it.*copy_context"):
        job.result()
    is_repaired = True
    job.redrive()
    job.result()
    assert effects == ["card", "card"]


def test_a_round_cannot_end_without_such_a_step():
    def handle(item):
        def instalment(_):
            with ThreadPoolExecutor(1) as pool:
                pool.submit(int).result()
                item.once("pay", lambda: len(wait([pool.submit(item.once, "card", lambda: 1 / 0)])))

        item.loop("instalments", instalment, 0)

    with pytest.raises(Dead, match="card' has failed and has not run again"):
        simulated(handle).result()


def test_a_step_beside_a_failed_one_in_a_pool_runs_once(pool):
    def handle(item):
        def mail():
            assert is_charging.wait(60)
            item.once("mail", effects.step("mail", OSError()))

        def card():
            effects.append("card")
            is_charging.set()
            wait([mailed])

        mailed = pool.submit(mail)
        item.once("card", card)
        mailed.result()

    effects, is_charging = Effects(), threading.Event()
    simulated(handle).result()
    assert effects == ["card", "mail", "mail"]


def test_a_handler_recovers_from_the_last_error_in_an_older_pool(pool):
    def handle(item):
        try:
            item.once("pay", lambda: pool.submit(item.once, "card", lambda: 1 / 0).result(), attempts=1)
        except Reject:
            item.once("invoice", effects.step("invoice"))

    effects = Effects()
    simulated(handle).result()
    assert effects == ["invoice"]


def test_a_step_waits_for_its_running_inner_steps():
    async def card():
        await asyncio.sleep(0.02)
        effects.step("card", OSError())()

    async def handle(item):
        async def pay():
            coupon = item.once_async("coupon", effects.step("coupon", Reject("expired")))
            with suppress(Reject):
                await asyncio.gather(item.once_async("card", card), coupon)

        await item.once_async("pay", pay)
        await item.once_async("ship", effects.step("ship"))

    effects = Effects()
    simulated(handle).result()
    assert effects == ["coupon", "card", "card", "ship"]


def test_a_job_cannot_complete_without_an_inner_step_that_started_late():
    async def handle(item):
        async def pay():
            started.append(asyncio.create_task(item.once_async("card", lambda: 1 / 0)))

        started = []
        await item.once_async("pay", pay)
        await asyncio.gather(*started)

    with pytest.raises(Dead, match="'card' has failed and has not run again"):
        simulated(handle).result()


@pytest.mark.filterwarnings("ignore:coroutine .* was never awaited")
def test_a_redrive_runs_an_inner_step_whose_await_was_forgotten():
    async def handle(item):
        async def pay():
            card = item.once_async("card", effects.step("card"))
            if is_repaired:
                await card

        await item.once_async("pay", pay)

    effects, is_repaired = Effects(), False
    job = simulated(handle)
    with pytest.raises(Dead, match="'card' was never awaited"):
        job.result()
    is_repaired = True
    job.redrive()
    job.result()
    assert effects == ["card"]


def test_no_fallback_follows_a_cancelled_inner_step_while_the_attempt_is_failing():
    async def handle(item):
        async def pay():
            try:
                await asyncio.wait_for(item.once_async("card", asyncio.Event().wait), 0.01)
            except TimeoutError:
                await item.once_async("invoice", effects.step("invoice"))

        mail = effects.step("mail", OSError())
        await asyncio.gather(item.once_async("pay", pay), item.once_async("mail", mail))

    effects = Effects()
    with pytest.raises(Dead, match="'card' was interrupted"):
        simulated(handle).result()
    assert "invoice" not in effects


@pytest.mark.parametrize(("error", "attempts"), [(OSError(), None), (OSError(), 2), (Reject("no"), None)])
def test_a_task_group_inside_a_step_lets_its_other_steps_finish(error, attempts):
    async def hotel():
        effects.append("hotel")
        await asyncio.sleep(0.02)

    async def handle(item):
        async def book():
            with suppress(Exception):
                async with asyncio.TaskGroup() as group:
                    group.create_task(item.once_async("hotel", hotel))
                    group.create_task(item.once_async("card", effects.step("card", error), attempts=attempts))

        await item.once_async("book", book)

    effects = Effects()
    simulated(handle).result()
    assert effects == ["hotel", "card"] + ([] if isinstance(error, Reject) else ["card"])


def test_a_step_in_a_pool_cannot_hide_an_error_that_stayed_in_a_future(pool):
    def handle(item):
        def pay():
            wait([pool.submit(item.once, "card", lambda: 1 / 0)])

        with ThreadPoolExecutor(1) as other:
            other.submit(item.once, "pay", pay).result()

    with pytest.raises(Dead, match=r"'card' has failed .* 'pay' was stored without it"):
        simulated(handle).result()
