"""A handler must not return without the loser of a race, which would make the job wait."""

import asyncio
import re

import pytest
from support import until
from worlds import Effects, simulated

from querator import Reject


async def first_of_wait(tasks):
    return (await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED))[0].pop().result()


async def first_of_as_completed(tasks):
    return await next(iter(asyncio.as_completed(tasks)))


def racing(first_of, winner, effects, cancels=False):
    async def handle(item):
        other = item.pause_async(winner, 0.05) if winner == "deadline" else item.wait_for_async(winner)
        tasks = [asyncio.create_task(each) for each in (item.wait_for_async("approval"), other)]
        step = "charge" if await first_of(tasks) else "release"
        for each in tasks * cancels:
            each.cancel()
        await item.once_async(step, effects.step(step))
        if cancels:
            await item.wait_for_async("go")

    return handle


@pytest.mark.parametrize("first_of", [first_of_wait, first_of_as_completed])
@pytest.mark.parametrize("winner", ["deadline", "refusal"])
def test_a_race_that_leaves_its_loser_behind_is_refused(world, first_of, winner):
    effects = Effects()
    job = world(racing(first_of, winner, effects))
    job.signal("refusal", False)
    job.run(None)
    until(lambda: job.client.find(job.queue, job.id).status == "dead")
    error = job.client.find(job.queue, job.id).error
    assert re.search("the wait 'approval' .* has lost a race; .* timeout, or use wait_for_any", error)
    assert effects == ["release"]


@pytest.mark.parametrize("first_of", [first_of_wait, first_of_as_completed])
@pytest.mark.parametrize("winner", ["deadline", "refusal"])
def test_a_race_that_cancels_its_loser_keeps_its_winner(world, first_of, winner):
    effects = Effects()
    job = world(racing(first_of, winner, effects, cancels=True))
    job.signal("refusal", False)
    job.run(1)
    until(lambda: effects)
    job.signal("approval", True)
    job.signal("go", True)
    job.result()
    assert effects == ["release"]


@pytest.mark.parametrize("refuser", ["handler", "step", "timeout"])
def test_a_pool_that_cancels_its_waits_after_a_rejection_compensates(world, refuser):
    def refuse():
        raise Reject("no")

    async def handle(item):
        first = item.wait_for_async("a", 0.05) if refuser == "timeout" else item.pause_async("a", 0.05)
        tasks = [asyncio.create_task(each) for each in (first, item.wait_for_async("b"))]
        try:
            await first_of_wait(tasks)
            await item.once_async("check", refuse if refuser == "step" else int)
            refuse()
        except Reject:
            for each in tasks:
                each.cancel()
            await item.once_async("undo", effects.step("undo"))

    effects = Effects()
    world(handle).result()
    assert effects == ["undo"]


def test_waits_that_all_get_to_their_end_are_no_race():
    async def handle(item):
        pending = {asyncio.create_task(item.wait_for_async(name)) for name in "ab"}
        try:
            while pending:
                done, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
                for value in sorted(each.result() for each in done):
                    await item.once_async(value, effects.step(value))
        finally:
            for each in pending:
                each.cancel()

    effects = Effects()
    job = simulated(handle)
    for name in "ba":
        job.reaches("waiting_for_signal")
        job.signal(name, name)
    job.result()
    assert effects == ["b", "a"]


@pytest.mark.parametrize("fork", ["group", "gather"])
def test_a_wait_that_is_cancelled_after_an_error_is_no_race(fork):
    async def refuse():
        await asyncio.sleep(0)
        raise Reject("no")

    async def handle(item):
        try:
            if fork == "group":
                async with asyncio.TaskGroup() as group:
                    group.create_task(item.wait_for_async("approval"))
                    group.create_task(refuse())
            else:
                await asyncio.gather(
                    waiting := asyncio.create_task(item.wait_for_async("approval")), refuse()
                )
        except Exception:
            if fork == "gather":
                waiting.cancel()
            await item.once_async("release", effects.step("release"))

    effects = Effects()
    simulated(handle).result()
    assert effects == ["release"]
